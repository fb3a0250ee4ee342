package org.scoutfs.app.archive;

import org.scoutfs.app.requestfiles.RequestsCommand;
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
            "  scoutfs archive state /mnt/volume/results"
        },
        subcommands = {
            StoreCommand.class,
            SettingsCommand.class,
            RunCommand.class,
            VerifyCommand.class,
            ReleaseCommand.class,
            StageCommand.class,
            StateCommand.class,
            PinCommand.class,
            RulesCommand.class,
            LogCommand.class,
            LsCommand.class,
            UndeleteCommand.class,
            RollbackCommand.class,
            RequestsCommand.class,
            RestoreCommand.class,
            PruneCommand.class,
            ReportCommand.class,
            JournalCommand.class,
            PurgeCommand.class
        })
public final class ArchiveCommand extends CommandWithHelp implements Runnable {
    @Override
    public void run() {
        throw mistake("name what to do: "
                + String.join(", ", commandLine().getSubcommands().keySet()));
    }
}
