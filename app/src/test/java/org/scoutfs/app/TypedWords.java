package org.scoutfs.app;

import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.stream.Stream;
import picocli.CommandLine.Model.ArgSpec;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Model.OptionSpec;
import picocli.CommandLine.Model.PositionalParamSpec;

/** Builds command lines from the model of the commands, so that tests try a new command as soon as it exists. */
public final class TypedWords {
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

    private TypedWords() {}

    public static boolean isName(ArgSpec argument) {
        return !RIGHT.containsKey(argument.paramLabel()) || NAMES.contains(argument.paramLabel());
    }

    static String right(ArgSpec argument) {
        return RIGHT.getOrDefault(argument.paramLabel(), NOWHERE);
    }

    public static Stream<CommandSpec> leaves(CommandSpec from) {
        return from.subcommands().isEmpty()
                ? Stream.of(from)
                : from.subcommands().values().stream().flatMap(line -> leaves(line.getCommandSpec()));
    }

    /** The whole command line with what it needs, and one argument as given. */
    public static String[] words(CommandSpec command, ArgSpec given, String value) {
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
}
