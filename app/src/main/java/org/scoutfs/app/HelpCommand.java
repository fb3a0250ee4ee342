package org.scoutfs.app;

import java.util.List;
import org.scoutfs.common.command.ShownWriter;
import picocli.CommandLine;
import picocli.CommandLine.Command;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.ParameterException;
import picocli.CommandLine.Parameters;
import picocli.CommandLine.Spec;

/** {@code scoutfs help}. */
@Command(
        name = "help",
        helpCommand = true,
        description = "Show the most important commands, all commands, or the help of one.",
        footer = {"", "Examples:", "  scoutfs help --all", "  scoutfs help mkfs", "  scoutfs help archive state"})
final class HelpCommand implements Runnable {
    @Spec
    @SuppressWarnings("NullAway.Init") // picocli sets it before run
    private CommandSpec spec;

    @Option(
            names = {"-?", "-h", "--help", "--usage"},
            usageHelp = true,
            description = "Show this help.")
    @SuppressWarnings("UnusedVariable") // picocli acts on it
    private boolean help;

    @Option(names = CommandList.ALL, description = "Show all commands in their groups.")
    private boolean all;

    @Parameters(paramLabel = "COMMAND", description = "A command, and the command within it if it has some.")
    private List<String> names = List.of();

    @Override
    public void run() {
        CommandLine root = spec.root().commandLine();
        CommandLine shown = root;
        for (String name : names) {
            shown = shown.getSubcommands().get(name);
            if (shown == null) {
                throw new ParameterException(root, "Unknown subcommand '" + name + "'.");
            }
        }
        spec.root().findOption(CommandList.ALL).setValue(all);
        shown.usage(ShownWriter.exact(root.getOut()));
    }
}
