package org.scoutfs.app.archive;

import java.io.IOException;
import java.util.List;
import java.util.concurrent.Callable;
import org.scoutfs.archive.catalog.CatalogState;
import org.scoutfs.archive.past.Handover;
import org.scoutfs.archive.store.ArchiveSettings;
import org.scoutfs.archive.store.ArchiveStore;
import org.scoutfs.archive.store.Ownership;
import org.scoutfs.archive.store.StoreSet;
import org.scoutfs.archive.volume.MountedVolume;
import org.scoutfs.archive.volume.Volume;
import org.scoutfs.common.command.Advice;
import org.scoutfs.common.command.CommandWithHelp;
import org.scoutfs.common.command.Failures;
import org.scoutfs.error.Errno;
import org.scoutfs.error.FsException;
import org.scoutfs.host.Host;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;

/** {@code scoutfs archive adopt}: makes a mounted volume the owner of a store again. */
@Command(
        name = "adopt",
        description = {
            "Give a store back to the mounted volume that owned it before a restore took it over.",
            "It also gives a restored volume a store that could not be written during the restore."
        },
        footer = {
            "",
            "The volume that owns the store now can still stage from it, but no longer archives into"
                    + " it. The next agent checks all files, and keeps the earlier states of the catalog.",
            "",
            "Example:",
            "  scoutfs archive adopt -p /mnt/volume"
        })
final class AdoptCommand extends CommandWithHelp implements Callable<Integer> {
    @Mixin
    private ArchiveTarget target = new ArchiveTarget();

    @Override
    public Integer call() throws FsException, IOException {
        try (Host host = Host.system();
                Volume volume = MountedVolume.supported(target.mountPath())) {
            target.stores().forMount(target.mountPath());
            ArchiveSettings settings = ArchiveSettings.read(volume);
            StoreSet opened = target.stores().open(host, settings, false);
            List<ArchiveStore> stores =
                    (target.stores().isEmpty() ? opened.requireAny(target.log()::problem) : opened.requireAll()).all();
            if (stores.isEmpty()) {
                throw ArchiveTarget.noStore(target.mountPath());
            }
            for (ArchiveStore store : stores) {
                if (!Ownership.isOwner(volume, store)) {
                    requireAdoptable(volume, store);
                }
            }
            for (ArchiveStore store : stores) {
                if (!Ownership.isOwner(volume, store)) {
                    CatalogState last = store.catalog(host).latest();
                    ArchiveSettings.read(store).extendPastOf(volume, host.clock(), target.log());
                    Handover.giveToMounted(store, volume);
                    if (last != null) {
                        target.log().plain(adviceOnNewerFiles(store, last));
                    }
                }
                target.log().plain(store.location() + " belongs to the volume at " + target.mountPath());
            }
            target.log().plain("restart the agents of this volume");
            return opened.missing().isEmpty() ? 0 : Failures.FAILED;
        }
    }

    /**
     * Returns the advice to check the store for newer files. The volume may have been restored from an older state
     * while this store was unavailable.
     */
    private static String adviceOnNewerFiles(ArchiveStore store, CatalogState last) {
        return ("the last state in %s is of %s. If it has newer files than the volume, copy them within keep-past:"
                        + " 'scoutfs archive ls' and 'restore --path' read it with --at @%d")
                .formatted(store.location(), LogRow.time(last.unixSeconds()), last.unixSeconds());
    }

    private void requireAdoptable(Volume volume, ArchiveStore store) throws FsException, IOException {
        if (!Handover.mayAdopt(volume, store)) {
            throw new FsException(
                    Errno.EPERM,
                    "the volume at " + target.mountPath() + " has not owned " + store.location()
                            + ", and was not restored to replace its owner",
                    new Advice("name the store of this volume, or make one with 'scoutfs archive store add'"));
        }
        if (store.isLocked()) {
            throw new FsException(
                    Errno.EBUSY,
                    "an agent archives into " + store.location(),
                    new Advice("stop the agents of the volume with fsid %016x first".formatted(store.fsid())));
        }
    }
}
