package org.scoutfs.app.archive;

import java.io.IOException;
import java.util.List;
import org.scoutfs.archive.record.Ownership;
import org.scoutfs.archive.report.AgentLog;
import org.scoutfs.archive.store.ArchiveStore;
import org.scoutfs.archive.verify.Mender;
import org.scoutfs.archive.verify.Verifier;
import org.scoutfs.archive.volume.Volume;
import org.scoutfs.error.FsException;
import org.scoutfs.host.Host;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;

/** {@code scoutfs archive verify}. */
@Command(
        name = "verify",
        description = {
            "Read the archived contents of files from the store, and compare checksums.",
            "The files themselves are not read and stay offline. The exit code is 1 if something is damaged or missing."
        },
        footer = {
            "",
            "Examples:",
            "  scoutfs archive verify -p /mnt/volume --store /mnt/tape /mnt/volume/a/file",
            "  scoutfs archive verify -p /mnt/volume --store /mnt/tape --all",
            "  scoutfs archive verify -p /mnt/volume --store /mnt/tape --store /mnt/disks --all --mend"
        })
public final class VerifyCommand extends FilesCommand {
    @Option(
            names = {"-a", "--all"},
            description = "Verify all files of the volume.")
    private boolean all;

    @Option(
            names = "--mend",
            description = "Make lost and damaged copies anew: from the volume, or from another store that is named.")
    private boolean mend;

    @Override
    boolean isForAll() {
        return all;
    }

    @Override
    boolean run(Volume volume, List<ArchiveStore> stores, Host host, AgentLog log) throws FsException, IOException {
        if (mend) {
            Ownership.requireOwner(volume, stores);
        }
        boolean sound = true;
        for (ArchiveStore store : stores) {
            Verifier verifier = new Verifier(volume, store, log, mend ? new Mender(stores, host.clock()) : null);
            if (all) {
                verifier.verifyAll();
            }
            forEachFile((file, ino) -> verifier.verify(ino));
            log.plain((stores.size() == 1 ? "" : store.location() + ": ") + verifier.summary());
            sound &= verifier.damaged() == 0;
        }
        return sound;
    }
}
