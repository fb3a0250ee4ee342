package org.scoutfs.app.archive;

import org.scoutfs.app.requestfiles.RequestsCommand;
import org.scoutfs.app.usercommands.StateCommand;
import org.scoutfs.app.usercommands.SumsCommand;
import org.scoutfs.app.usercommands.UnpinCommand;
import org.scoutfs.common.command.CommandWithHelp;
import picocli.CommandLine.Command;

/** {@code scoutfs archive}: the parent of all archive subcommands. */
@Command(
        name = "archive",
        description = {
            "Copy changed files into stores, release their space, and stage them when programs need them.",
            "A program that reads, writes or truncates a released file waits until its contents are staged."
        },
        footer = {
            "",
            "Examples:",
            "  scoutfs archive store add -p /mnt/volume cold /mnt/cold",
            "  scoutfs archive settings -p /mnt/volume --release-after 30d --high-water 85",
            "  scoutfs archive run -p /mnt/volume",
            "  scoutfs archive status -p /mnt/volume"
        },
        subcommands = {
            StoreCommand.class,
            SettingsCommand.class,
            RunCommand.class,
            StatusCommand.class,
            VerifyCommand.class,
            ReleaseCommand.class,
            StageCommand.class,
            StateCommand.class,
            SumsCommand.class,
            PinCommand.class,
            UnpinCommand.class,
            RulesCommand.class,
            ExplainCommand.class,
            LogCommand.class,
            LsCommand.class,
            DeletedCommand.class,
            UndeleteCommand.class,
            RequestsCommand.class,
            RestoreCommand.class,
            AdoptCommand.class,
            PruneCommand.class
        })
public final class ArchiveCommand extends CommandWithHelp implements Runnable {
    @Override
    public void run() {
        throw mistake("name what to do: store, settings, run, status, verify, release, stage, state, sums, pin, unpin,"
                + " rules, explain, log, ls, deleted, undelete, requests, restore, adopt, prune");
    }
}
