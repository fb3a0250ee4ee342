package org.scoutfs.app.archive;

import java.io.IOException;
import org.jspecify.annotations.Nullable;
import org.scoutfs.app.bulk.RestoreMode;
import org.scoutfs.app.bulk.RestoringCommand;
import org.scoutfs.archive.LocalTimes;
import org.scoutfs.archive.past.Past;
import org.scoutfs.error.FsException;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/** {@code scoutfs archive rollback}: sets a tree back to an earlier state, in place. */
@Command(
        name = "rollback",
        description = {
            "Set a directory or file back to how it was at an earlier time. It needs root, and no agent.",
            "It replaces and lists each file that differs, once its archived contents have been read completely, and"
                    + " resets attributes. Later changes of such a file are lost unless they were archived."
        },
        footer = {
            "",
            "Examples:",
            "  scoutfs archive rollback /mnt/volume/projects --to '2026-03-01 18:30' --dry-run",
            "  scoutfs archive rollback /mnt/volume/projects --to 3h --move-later /mnt/volume/later"
        })
final class RollbackCommand extends RestoringCommand {
    @Mixin
    private ArchiveTarget target = new ArchiveTarget();

    @Mixin
    private RestoreSources sources = new RestoreSources();

    @Parameters(paramLabel = "DIR", description = "Roll back this directory or file, which need not exist any more.")
    private String given = "";

    @Option(names = "--to", required = true, paramLabel = "TIME", converter = Moment.class, description = Moment.UP_TO)
    private Moment.@Nullable At to;

    @Option(
            names = "--move-later",
            paramLabel = "DIR",
            description = "Move the names that came later into this directory of the same file system. Otherwise they"
                    + " stay, and are listed.")
    private @Nullable String aside;

    @Override
    protected void restoreAll() throws FsException, IOException {
        try (PastPaths paths = new PastPaths(commandLine(), target, sources)) {
            UserPath path = paths.resolve(given, false);
            if (!path.isReadDirectly()) {
                throw ArchiveTarget.noStore(given);
            }
            path.find(Moment.seconds(to), Past.Purpose.ROLL_BACK, found -> {
                showState(given, found.state());
                long bytes = restore(
                        path.destination(found, null),
                        new RestoreMode(true, true, isDryRun(), aside, 0),
                        paths.clock());
                path.noteRestored(
                        found,
                        bytes,
                        "rollback to " + LocalTimes.text(found.state().unixSeconds()));
            });
        } catch (FsException e) {
            throw UserPath.failure(given, e);
        }
    }
}
