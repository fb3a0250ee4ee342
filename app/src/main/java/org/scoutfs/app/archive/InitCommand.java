package org.scoutfs.app.archive;

import java.io.IOException;
import java.util.concurrent.Callable;
import org.scoutfs.archive.report.ArchiveTrouble;
import org.scoutfs.archive.storage.ObjectStorage;
import org.scoutfs.archive.store.ArchiveStore;
import org.scoutfs.archive.store.PlaceInUseException;
import org.scoutfs.archive.store.Storages;
import org.scoutfs.archive.volume.MountedVolume;
import org.scoutfs.archive.volume.Volume;
import org.scoutfs.common.CommandWithHelp;
import org.scoutfs.common.Failures;
import org.scoutfs.error.Errno;
import org.scoutfs.error.FsException;
import org.scoutfs.error.Reason;
import org.scoutfs.host.Host;
import org.scoutfs.libc.NameText;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;

/** {@code scoutfs archive init}. */
@Command(
        name = "init",
        description = {
            "Make an empty directory or bucket the store of a volume.",
            "An agent works only on a directory that was made so. If the file system of the store is not mounted, the"
                    + " agent notices that and waits."
        },
        footer = {"", "Example:", "  scoutfs archive init -p /mnt/volume --store /mnt/tape"})
public final class InitCommand extends CommandWithHelp implements Callable<Integer> {
    @Mixin
    private ArchiveTarget target = new ArchiveTarget();

    @Option(
            names = "--packed",
            description = "Put small files together into objects of 64 MiB, for tapes and for millions of small files."
                    + " Buckets are always packed. Agents of earlier releases refuse such a store.")
    private boolean packed;

    @Override
    public Integer call() throws FsException {
        try (Host host = Host.system();
                Volume volume = new MountedVolume(target.mountPath())) {
            for (String store : target.stores().names()) {
                make(store, host, volume.fsid());
                target.log()
                        .plain("%s is the archive store of the volume with fsid %016x"
                                .formatted(Storages.shown(store), volume.fsid()));
            }
        } catch (IOException e) {
            Errno errno = e instanceof PlaceInUseException ? Errno.EEXIST : Failures.errno(e);
            throw new FsException(errno, "cannot make a store: " + Reason.of(e), e);
        }
        return 0;
    }

    private void make(String store, Host host, long fsid) throws IOException {
        long id = host.random().nextNonZeroLong();
        if (Storages.isBucket(store)) {
            try (ObjectStorage storage = target.stores().storage(store, host)) {
                ArchiveStore.createPacked(storage, id, fsid);
            }
            return;
        }
        if (packed) {
            ArchiveStore.createPacked(NameText.path(store), id, fsid);
        } else {
            ArchiveStore.create(NameText.path(store), id, fsid);
        }
        try (ArchiveStore made = ArchiveStore.open(NameText.path(store), id)) {
            String exposure = made.exposure();
            if (!exposure.isEmpty()) {
                target.log().problem(ArchiveTrouble.exposed(exposure));
            }
        }
    }
}
