package org.scoutfs.app.tape;

import org.scoutfs.common.command.CommandWithHelp;
import picocli.CommandLine.Command;

/** {@code scoutfs tape}. */
@Command(
        name = "tape",
        description = {"Operate and test tape drives and libraries (experimental).%n", TapeCommand.EXPERIMENTAL},
        footer = {"", "Examples:", "  scoutfs tape status", "  scoutfs tape selftest /dev/sg3"},
        subcommands = {
            StatusCommand.class,
            LabelCommand.class,
            WriteCommand.class,
            SetCommand.class,
            ImportCommand.class,
            ExportCommand.class,
            RepackCommand.class,
            RebuildCommand.class,
            SelftestCommand.class,
            SimulateCommand.class
        })
public final class TapeCommand extends CommandWithHelp implements Runnable {
    static final String EXPERIMENTAL = "Tape is experimental: no real drive has run it.%n";

    @Override
    public void run() {
        throw mistake("name what to do: "
                + String.join(", ", commandLine().getSubcommands().keySet()));
    }
}
