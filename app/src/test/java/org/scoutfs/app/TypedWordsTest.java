package org.scoutfs.app;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.ArrayList;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.stream.Stream;
import org.junit.jupiter.api.Named;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.Arguments;
import org.junit.jupiter.params.provider.MethodSource;
import picocli.CommandLine.Model.ArgSpec;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Model.OptionSpec;
import picocli.CommandLine.Model.PositionalParamSpec;

/**
 * Every argument of every command, given as people type and paste: with blanks, no-break spaces, carriage returns,
 * capitals, or nothing at all. The model of the commands says which there are, so a new command is tested as soon as it
 * is in the table.
 */
@Tag("slow")
class TypedWordsTest {
    private static final String NOWHERE = "/nonexistent/place";

    /** A right value for each kind of argument, by its label. */
    private static final Map<String, String> RIGHT = Map.ofEntries(
            Map.entry("INO", "1025"),
            Map.entry("BLOCK", "0x10"),
            Map.entry("BLOCKS", "1048576"),
            Map.entry("BYTES", "0x10000"),
            Map.entry("VERSION", "2"),
            Map.entry("SEQ", "017"),
            Map.entry("ID", "5"),
            Map.entry("ERRNO", "-5"),
            Map.entry("SECONDS", "30"),
            Map.entry("SECONDS.NANOSECONDS", "1700000000.000000005"),
            Map.entry("TIME", "15h"),
            Map.entry("PERCENT", "80"),
            Map.entry("MS", "100"),
            Map.entry("N", "3"),
            Map.entry("0|1", "1"),
            Map.entry("read|write|change_size", "write"),
            Map.entry("INDEX", "data_seq"),
            Map.entry("FIRST", "1.0.3"),
            Map.entry("LAST", "2.0.3"),
            Map.entry("SHELL", "bash"),
            Map.entry("FIELD", "rid"),
            Map.entry("NR,ADDR,PORT", "0,10.0.0.1,42000"),
            Map.entry("RULE", "7 13,L,- 15,P,S 0,U,- I 1000 C"),
            Map.entry("NAME", "scoutfs.srch.x"),
            Map.entry("OPTION[,OPTION...]", "ro"),
            Map.entry("COMMAND", "stat"));

    /** Labels of names, in which every character counts. */
    private static final Set<String> NAMES = Set.of("NAME", "OPTION[,OPTION...]", "COMMAND", "FIELD");

    /** These would do something. */
    private static final Set<String> NOT_RUN = Set.of("demo", "simulate", "support", "help", "completion", "man-page");

    private static final List<String> WRONG = List.of(
            "",
            " ",
            "\u00a0",
            "\r",
            "x\u00a0y",
            "1 2",
            "99999999999999999999999",
            "-",
            "1,5",
            "0x",
            "\udce9",
            "\u0661");

    /** How often the field of an argument was met. */
    private static final Map<String, Integer> TURNS = new HashMap<>();

    private static boolean isName(ArgSpec argument) {
        return !RIGHT.containsKey(argument.paramLabel()) || NAMES.contains(argument.paramLabel());
    }

    private static String right(ArgSpec argument) {
        return RIGHT.getOrDefault(argument.paramLabel(), NOWHERE);
    }

    private static Stream<CommandSpec> leaves(CommandSpec from) {
        return from.subcommands().isEmpty()
                ? Stream.of(from)
                : from.subcommands().values().stream().flatMap(line -> leaves(line.getCommandSpec()));
    }

    static Stream<Arguments> arguments() {
        return leaves(Main.commandLine().getCommandSpec())
                .flatMap(command -> Stream.concat(command.options().stream(), command.positionalParameters().stream())
                        .filter(argument -> argument.arity().max() > 0)
                        .map(argument -> Arguments.of(
                                Named.of(command.qualifiedName(), command), Named.of(nameOf(argument), argument))));
    }

    private static String nameOf(ArgSpec argument) {
        return argument instanceof OptionSpec option ? option.longestName() : argument.paramLabel();
    }

    /** The whole command line with what it needs, and one argument as given. */
    private static String[] words(CommandSpec command, ArgSpec given, String value) {
        List<String> words = new ArrayList<>(List.of(command.qualifiedName().split(" ")));
        words.removeFirst();
        for (OptionSpec option : command.options()) {
            if (option == given) {
                words.add(option.longestName());
                words.add(value);
            } else if (option.required()) {
                words.add(option.longestName());
                if (option.arity().max() > 0) {
                    words.add(right(option));
                }
            }
        }
        words.add("--");
        int last =
                given instanceof PositionalParamSpec operand ? operand.index().min() : -1;
        for (PositionalParamSpec operand : command.positionalParameters()) {
            if (operand == given) {
                words.add(value);
            } else if (operand.arity().min() > 0 || operand.index().min() < last) {
                words.add(right(operand));
            }
        }
        return words.toArray(String[]::new);
    }

    @ParameterizedTest
    @MethodSource("arguments")
    void aRefusalNamesTheArgumentOrItsValue(CommandSpec command, ArgSpec argument) {
        if (NOT_RUN.contains(command.name())) {
            return;
        }
        // Most arguments come from a mixin that many commands have. Only the first of them gets all values.
        int turn = TURNS.merge(String.valueOf(argument.userObject()), 1, Integer::sum);
        for (String value : turn == 1 ? WRONG : List.of(WRONG.get(turn % WRONG.size()), "")) {
            if (value.equals("-") && command.findOption("--null") != null && argument.isPositional()) {
                // an empty list of paths, which is no mistake
                continue;
            }
            InProcess.Result result = InProcess.run(words(command, argument, value));
            String said = result.out() + result.err();
            assertThat(result.exitCode()).as("%s: %s", value, said).isNotZero();
            assertThat(said)
                    .as("'%s'", value)
                    .doesNotContain("Exception", "null", "\0", "\tat ")
                    .isNotBlank();
            if (!isName(argument) || value.isEmpty() && !argument.paramLabel().equals("FIELD")) {
                assertThat(said).as("'%s'", value).containsAnyOf(nameOf(argument), "'" + value + "'", "invalid rule, ");
            }
        }
    }

    /** What a command makes of its words. */
    private static Map<String, Object> parsed(CommandSpec command, String[] words) {
        Map<String, Object> values = new LinkedHashMap<>();
        var result = Main.commandLineFor(words).parseArgs(words);
        while (result.hasSubcommand()) {
            result = result.subcommand();
        }
        result.matchedArgs().forEach(argument -> values.put(nameOf(argument), argument.getValue()));
        assertThat(result.commandSpec().name()).isEqualTo(command.name());
        return values;
    }

    @ParameterizedTest
    @MethodSource("arguments")
    void aValueIsTheSameHoweverItWasPasted(CommandSpec command, ArgSpec argument) {
        if (isName(argument) || argument.type() == String.class || argument.type() == List.class) {
            return;
        }
        String right = right(argument);
        Map<String, Object> expected = parsed(command, words(command, argument, right));
        List<String> pasted = new ArrayList<>(
                List.of(" " + right, right + "\r", right + "\u00a0", "\ufeff" + right, "\u202f" + right + "\n"));
        pasted.add(right.toLowerCase(java.util.Locale.ROOT));
        pasted.add(right.toUpperCase(java.util.Locale.ROOT));
        for (String value : pasted) {
            assertThat(parsed(command, words(command, argument, value)))
                    .as("'%s'", value)
                    .isEqualTo(expected);
        }
    }
}
