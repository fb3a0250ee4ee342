package org.scoutfs.app.archive;

import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import org.scoutfs.archive.record.Ownership;
import org.scoutfs.archive.report.AgentLog;
import org.scoutfs.archive.stage.Sources;
import org.scoutfs.archive.store.ArchiveStore;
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
            "The files themselves are not read and stay offline. Cold copies are all ordered at once, and waited for."
                    + " The exit code is 1 if something is damaged or missing."
        },
        footer = {
            "",
            "Examples:",
            "  scoutfs archive verify -p /mnt/volume --store /mnt/tape /mnt/volume/a/file",
            "  scoutfs archive verify -p /mnt/volume --store /mnt/tape --all",
            "  scoutfs archive verify -p /mnt/volume --store /mnt/tape --store /mnt/disks --all --repair"
        })
public final class VerifyCommand extends FilesCommand {
    @Option(
            names = {"-a", "--all"},
            description = "Verify all files of the volume, and the catalog.")
    private boolean all;

    @Option(
            names = {"--repair", "--mend"},
            description = "Make lost and damaged copies anew: from the volume, or from another store that is named.")
    private boolean repair;

    @Override
    boolean isForAll() {
        return all;
    }

    @Override
    boolean run(Volume volume, List<ArchiveStore> stores, Host host, AgentLog log)
            throws FsException, IOException, InterruptedException {
        if (repair) {
            Ownership.requireOwner(volume, stores);
        }
        boolean sound = true;
        Sources sources = new Sources(volume, stores, false);
        List<Verifier> verifiers = new ArrayList<>();
        for (ArchiveStore store : stores) {
            Verifier verifier = new Verifier(volume, store, sources, host.clock(), log, repair);
            if (all) {
                verifier.verifyAll();
            }
            forEachFile((file, ino) -> verifier.verify(ino));
            verifiers.add(verifier);
        }
        // the restores of all stores run meanwhile
        for (int i = 0; i < stores.size(); i++) {
            Verifier verifier = verifiers.get(i);
            verifier.finish();
            log.plain((stores.size() == 1 ? "" : stores.get(i).location() + ": ") + verifier.summary());
            sound &= verifier.damaged() == 0;
        }
        return sound;
    }
}
