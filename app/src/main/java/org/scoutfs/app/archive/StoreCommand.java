package org.scoutfs.app.archive;

import org.scoutfs.common.command.CommandWithHelp;
import picocli.CommandLine.Command;

/** {@code scoutfs archive store}: the parent of the commands that manage a volume's stores. */
@Command(
        name = "store",
        description = {
            "Add, configure, retire, give up and take back the stores of a volume.",
            "The volume knows its stores, so other commands need no --store. Agents follow a change within seconds."
        },
        footer = {
            "",
            "Examples:",
            "  scoutfs archive store add -p /mnt/volume cold /mnt/cold",
            "  scoutfs archive store retire -p /mnt/volume cold"
        },
        subcommands = {
            StoreAddCommand.class,
            StoreSetCommand.class,
            StoreAcceptCommand.class,
            StoreRetireCommand.class,
            StoreLoseCommand.class,
            StoreRewindCommand.class
        })
final class StoreCommand extends CommandWithHelp implements Runnable {
    @Override
    public void run() {
        throw mistake("name what to do: "
                + String.join(", ", commandLine().getSubcommands().keySet()));
    }
}
