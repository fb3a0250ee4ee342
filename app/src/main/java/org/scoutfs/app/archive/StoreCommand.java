package org.scoutfs.app.archive;

import org.scoutfs.common.command.CommandWithHelp;
import picocli.CommandLine.Command;

/** {@code scoutfs archive store}: the parent of the commands that manage a volume's stores. */
@Command(
        name = "store",
        description = {
            "Add, list, configure, retire and give up the stores of a volume.",
            "The volume knows its stores, so other commands need no --store. Agents follow a change within seconds."
        },
        footer = {
            "",
            "Examples:",
            "  scoutfs archive store add -p /mnt/volume cold /mnt/cold",
            "  scoutfs archive store list -p /mnt/volume",
            "  scoutfs archive store retire -p /mnt/volume cold"
        },
        subcommands = {
            StoreAddCommand.class,
            StoreListCommand.class,
            StoreSetCommand.class,
            StoreAcceptCommand.class,
            StoreRetireCommand.class,
            StoreLoseCommand.class,
            StoreAcceptFewerCommand.class,
            StoreConfirmKeyCommand.class,
            StoreRewindCommand.class
        })
final class StoreCommand extends CommandWithHelp implements Runnable {
    @Override
    public void run() {
        throw mistake("name what to do: add, list, set, accept, retire, lose, accept-fewer, confirm-key, rewind");
    }
}
