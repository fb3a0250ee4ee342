package org.scoutfs.app.archive;

import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import java.util.concurrent.atomic.AtomicLong;
import org.scoutfs.archive.AgentLog;
import org.scoutfs.archive.hosts.ArchiveContext;
import org.scoutfs.archive.space.BulkStage;
import org.scoutfs.archive.space.ReleaseWarning;
import org.scoutfs.archive.store.ArchiveStore;
import org.scoutfs.archive.store.Ownership;
import org.scoutfs.archive.volume.Volume;
import org.scoutfs.common.command.HelpLayout;
import org.scoutfs.error.Counted;
import org.scoutfs.error.FsException;
import org.scoutfs.error.Reason;
import org.scoutfs.format.IndexMark;
import org.scoutfs.libc.NameText;
import picocli.CommandLine.Command;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Option;

/** {@code scoutfs archive stage}: writes the contents of released files back to the data device. */
@Command(
        name = "stage",
        description = {
            "Write the contents of released files back to the data device before programs need them.",
            "Without --store, any user can ask the agent to stage files that they own or may read."
                    + " The requests stay even if the command is stopped. If FILE is -, paths are read from"
                    + " standard input. If no agent runs, root's command runs one until the files are online.",
            "With --store or --all, the command stages the files itself, and needs an agent only for"
                    + " tape. It orders all cold copies at once, and waits for them. The exit code is 1 if the"
                    + " archive lacks a part of a file, or a file does not fit on the data device.",
            "With --all, it warns if a running agent can release the files again."
        },
        footer = {
            "",
            "Examples:",
            "  scoutfs archive stage results",
            "  find . -name '*.dat' -print0 | scoutfs archive stage -0 -",
            "  scoutfs archive stage --store cold /mnt/volume/a/file"
        })
public final class StageCommand extends RequestableCommand {
    @Option(
            names = {"-a", "--all"},
            description = "Stage all files of the volume.")
    private boolean all;

    @Option(
            order = HelpLayout.RARE,
            names = "--accept-older",
            description = "If a file has changed since it was archived, stage its offline parts from that older"
                    + " copy anyway. If something other than the agent released the file, it gets outdated"
                    + " bytes without an error.")
    private boolean acceptOlder;

    @Override
    int runWithoutStore(CommandSpec command, List<Path> named) throws FsException, IOException, InterruptedException {
        return all || acceptOlder ? super.runWithoutStore(command, named) : request(IndexMark.Kind.STAGE, named);
    }

    @Override
    boolean isForAll() {
        return all;
    }

    @Override
    boolean run(ArchiveContext context) throws FsException, IOException, InterruptedException {
        AgentLog log = context.log();
        try (BulkStage stage = new BulkStage(context, acceptOlder)) {
            String warning = warnOfReleases(context, "");
            if (all) {
                stage.addAll();
            }
            AtomicLong found = new AtomicLong();
            forEachFile((file, ino) -> {
                found.incrementAndGet();
                stage.add(ino, NameText.of(file));
            });
            long failed = stage.finish();
            if (failed == 0 && (all || found.get() > 0)) {
                log.info((all ? "all files were" : Counted.of(found.get(), "file was", "files were"))
                        + " staged or already online");
            } else if (failed > 1) {
                log.problem(Counted.of(failed, "file is", "files are") + " not staged");
            }
            // Staging may take days, in which agents start and settings change.
            String _ = warnOfReleases(context, warning);
            return failed == 0;
        } finally {
            saveUses(context.volume(), context.stores().answering(), log);
        }
    }

    /** Prints the warning that an agent can undo {@code --all}, unless it is the one printed before, and returns it. */
    private String warnOfReleases(ArchiveContext context, String printed) throws FsException {
        String warning = all ? ReleaseWarning.of(context) : "";
        if (!warning.isEmpty() && !warning.equals(printed)) {
            context.log().problem(warning);
        }
        return warning;
    }

    private static void saveUses(Volume volume, List<ArchiveStore> stores, AgentLog log) {
        for (ArchiveStore store : stores) {
            try {
                if (Ownership.isOwner(volume, store)) {
                    store.uses().saveForCommand();
                    store.staged().times().saveForCommand();
                }
            } catch (IOException e) {
                log.problem(
                        "the agents may release the staged files again soon, since the time of their staging cannot be"
                                + " saved in "
                                + store.location() + ": " + Reason.of(e));
            }
        }
    }
}
