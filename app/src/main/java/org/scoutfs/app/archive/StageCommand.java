package org.scoutfs.app.archive;

import java.io.IOException;
import java.util.List;
import java.util.concurrent.atomic.AtomicBoolean;
import org.scoutfs.archive.report.AgentLog;
import org.scoutfs.archive.stage.Sources;
import org.scoutfs.archive.stage.StageAll;
import org.scoutfs.archive.stage.Stager;
import org.scoutfs.archive.store.ArchiveStore;
import org.scoutfs.archive.store.DamagedObjectException;
import org.scoutfs.archive.volume.Volume;
import org.scoutfs.common.Failures;
import org.scoutfs.error.FsException;
import org.scoutfs.host.Host;
import org.scoutfs.libc.NameText;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;

/** {@code scoutfs archive stage}. */
@Command(
        name = "stage",
        description = {
            "Bring files back from the archive before programs need them.",
            "No agent has to run for that. The exit code is 1 if the archive lacks a part of a file."
        },
        footer = {"", "Example:", "  scoutfs archive stage -p /mnt/volume --store /mnt/tape /mnt/volume/a/file"})
public final class StageCommand extends FilesCommand {
    @Option(
            names = {"-a", "--all"},
            description = "Bring back all files of the volume.")
    private boolean all;

    @Option(
            names = "--accept-older",
            description = "If a file has changed since it was archived, stage its offline parts from that copy. If"
                    + " something else than the agent has released it, it gets old bytes without an error.")
    private boolean acceptOlder;

    @Override
    boolean isForAll() {
        return all;
    }

    @Override
    boolean run(Volume volume, List<ArchiveStore> stores, Host host, AgentLog log)
            throws FsException, IOException, InterruptedException {
        Sources sources = new Sources(stores, acceptOlder);
        AtomicBoolean complete = new AtomicBoolean(true);
        if (all) {
            complete.set(new StageAll(volume, sources, host.clock(), log).run() == 0);
        }
        forEachFile((file, ino) -> {
            try {
                Stager.stageNow(volume, sources, host.clock(), log, () -> false, ino);
            } catch (DamagedObjectException e) {
                log.problem(NameText.of(file) + ": " + e.getMessage());
                complete.set(false);
            } catch (FsException e) {
                throw new FsException(e.errno(), "cannot bring back " + NameText.of(file) + ": " + Failures.line(e), e);
            }
        });
        return complete.get();
    }
}
