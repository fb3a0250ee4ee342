package org.scoutfs.common.command;

import java.nio.file.Path;
import java.util.List;
import java.util.Set;
import org.scoutfs.error.Errno;
import org.scoutfs.error.FsException;
import org.scoutfs.libc.NameText;
import picocli.CommandLine;
import picocli.CommandLine.ExecutionException;
import picocli.CommandLine.Model.ArgSpec;
import picocli.CommandLine.Model.OptionSpec;
import picocli.CommandLine.Model.PositionalParamSpec;
import picocli.CommandLine.ParameterException;
import picocli.CommandLine.ParseResult;

/**
 * Empty words on a command line, as a shell makes them of quoted variables that are not set. For Java an empty path is
 * the working directory, which nobody has meant, so each name of a file must be something. The library fails on words
 * without a character; so they travel through it as a NUL, which no real word can have. It also fails on a lone hyphen,
 * which it takes for an abbreviated option; that gets a NUL before it.
 */
public final class EmptyWords {
    private static final String EMPTY = "\0";
    /** Labels of arguments that are names of files or places, or are looked at only much later. */
    private static final Set<String> NAMES =
            Set.of("PATH", "DIR", "FILE", "STORE", "PLACE", "URL", "REGION", "PROFILE", "CLASS", "DAYS", "TIER");

    private EmptyWords() {}

    /** Runs a command line. */
    public static int execute(CommandLine line, String... words) {
        String[] filled = words.clone();
        for (int i = 0; i < filled.length; i++) {
            if (filled[i].isEmpty() || filled[i].equals("-")) {
                filled[i] = EMPTY + filled[i];
            }
        }
        return line.execute(filled);
    }

    /** Makes a command line take such words. */
    public static void prepare(CommandLine line) {
        line.registerConverter(String.class, EmptyWords::given);
        line.registerConverter(Path.class, text -> NameText.path(given(text)));
        line.setExecutionStrategy(EmptyWords::checkAndRun);
    }

    /** What the user gave. */
    public static String given(String text) {
        return text.replace(EMPTY, "");
    }

    private static int checkAndRun(ParseResult parsed) {
        for (ParseResult at = parsed; at != null; at = at.hasSubcommand() ? at.subcommand() : null) {
            CommandLine line = at.commandSpec().commandLine();
            if (at.isUsageHelpRequested()) {
                // The help has colours on a terminal.
                line.setOut(ShownWriter.exact(line.getOut()));
            }
            for (PositionalParamSpec operand : at.matchedPositionals()) {
                if (isEmptyAmong(operand.stringValues())) {
                    throw new ParameterException(line, text(operand.paramLabel(), operand));
                }
            }
            for (OptionSpec option : at.matchedOptions()) {
                if (isName(option) && isEmptyAmong(option.stringValues())) {
                    String text = Failures.name(line) + ": " + text(option.longestName(), option);
                    throw new ExecutionException(line, text, new FsException(Errno.ENOENT, text));
                }
            }
        }
        return new CommandLine.RunLast().execute(parsed);
    }

    private static boolean isName(ArgSpec argument) {
        return argument.type() == Path.class
                || List.of(argument.auxiliaryTypes()).contains(Path.class)
                || NAMES.contains(argument.paramLabel());
    }

    private static boolean isEmptyAmong(List<String> values) {
        return values.stream().anyMatch(value -> given(value).isEmpty());
    }

    private static String text(String name, ArgSpec argument) {
        return name + " is empty" + (argument.description().length == 0 ? "" : " (" + argument.description()[0] + ")");
    }
}
