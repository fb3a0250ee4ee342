package org.scoutfs.common.command;

import java.io.PrintWriter;
import picocli.CommandLine;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.ParameterException;
import picocli.CommandLine.Spec;

/** What every command has: {@code -?}, {@code --help} and {@code --usage} show its help on standard output. */
public abstract class CommandWithHelp {
    @Option(
            order = HelpLayout.LAST,
            names = {"-?", "--help", "--usage"},
            usageHelp = true,
            description = "Show this help.")
    @SuppressWarnings("UnusedVariable") // picocli acts on it
    private boolean help;

    @Spec
    @SuppressWarnings("NullAway.Init") // picocli sets it before the command runs
    private CommandSpec spec;

    /** This command as it was called. */
    protected final CommandLine commandLine() {
        return spec.commandLine();
    }

    /** Standard output. What {@code println} writes is out at once, in order with standard error. */
    protected final PrintWriter out() {
        return printsExactNames()
                ? ShownWriter.exact(commandLine().getOut())
                : commandLine().getOut();
    }

    /** Whether standard output has names byte for byte, as the commands of the kernel module print them. */
    protected boolean printsExactNames() {
        return false;
    }

    /** Standard error. */
    protected final PrintWriter err() {
        return commandLine().getErr();
    }

    /** For a call that makes no sense. */
    protected final ParameterException mistake(String text) {
        return new ParameterException(commandLine(), text);
    }
}
