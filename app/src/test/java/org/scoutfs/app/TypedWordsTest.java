package org.scoutfs.app;

import static org.assertj.core.api.Assertions.assertThat;
import static org.scoutfs.app.TypedWords.isName;
import static org.scoutfs.app.TypedWords.leaves;
import static org.scoutfs.app.TypedWords.right;
import static org.scoutfs.app.TypedWords.words;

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
import org.scoutfs.libc.ShownText;
import picocli.CommandLine.Model.ArgSpec;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Model.OptionSpec;

/**
 * Every argument of every command, given as people type and paste: with blanks, no-break spaces, carriage returns,
 * capitals, or nothing at all. The model of the commands says which there are, so a new command is tested as soon as it
 * is in the table.
 */
@Tag("slow")
class TypedWordsTest {
    /** These would do something. */
    private static final Set<String> NOT_RUN = Set.of("demo", "simulate", "support", "help", "completion");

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
                assertThat(said)
                        .as("'%s'", value)
                        .containsAnyOf(nameOf(argument), "'" + ShownText.of(value) + "'", "invalid rule, ");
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
