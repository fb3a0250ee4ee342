package org.scoutfs.app.archive;

import java.io.IOException;
import java.util.Comparator;
import java.util.HashMap;
import java.util.HexFormat;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;
import org.scoutfs.archive.catalog.Catalog;
import org.scoutfs.archive.catalog.CatalogState;
import org.scoutfs.archive.catalog.HistoryId;
import org.scoutfs.archive.past.Handover;
import org.scoutfs.archive.store.ArchiveStore;
import org.scoutfs.common.command.Advice;
import org.scoutfs.common.mounts.LocalMounts;
import org.scoutfs.common.mounts.MountFacts;
import org.scoutfs.error.Errno;
import org.scoutfs.error.FsException;
import org.scoutfs.error.Reason;
import org.scoutfs.host.Host;
import org.scoutfs.libc.NameText;

/**
 * Gives stores to a restored volume, unless their current volume is still alive. It counts as alive if it is mounted on
 * this host, if an agent holds a store's lock, or if a catalog gets a new state during the restore. A mount without an
 * agent on another host cannot be detected.
 */
final class StoreTakeover {
    private final Host host;
    private final List<ArchiveStore> stores;

    /** Each store's latest state when the restore began. */
    private final Map<ArchiveStore, Optional<CatalogState>> latest = new HashMap<>();

    /** @throws FsException EBUSY if the volume that owns the stores is still alive */
    StoreTakeover(Host host, List<ArchiveStore> stores) throws FsException, InterruptedException {
        this.host = host;
        this.stores = List.copyOf(stores);
        Map<ArchiveStore, IOException> _ =
                requireVolumeGone("to try a restore beside it use --drill; to replace that volume,"
                        + " stop its agents and unmount it first");
    }

    /**
     * Throws EBUSY if the volume that owns any of the stores is still alive.
     *
     * @return the stores that could not be checked, with the reasons
     */
    private Map<ArchiveStore, IOException> requireVolumeGone(String advice) throws FsException, InterruptedException {
        Map<ArchiveStore, IOException> unknown = new HashMap<>();
        List<MountFacts> mounts = MountFacts.all(MountFacts.RUN);
        for (ArchiveStore store : stores) {
            try {
                String why = whyAlive(store, mounts);
                if (why != null) {
                    throw new FsException(Errno.EBUSY, why, new Advice(advice));
                }
            } catch (IOException e) {
                unknown.put(store, e);
            }
        }
        return unknown;
    }

    private @Nullable String whyAlive(ArchiveStore store, List<MountFacts> mounts) throws IOException {
        if (store.isLocked()) {
            return "an agent archives into " + store.location() + ", so its volume is alive";
        }
        for (MountFacts mount : mounts) {
            if (mount.isSilentMountOf(store.fsid())) {
                return "the volume of " + store.location() + " is mounted on this host as " + mount.ident()
                        + ", whose daemon is slow or hangs";
            }
            // The mount table is checked too, because a daemon still answers for a moment after its volume was
            // unmounted.
            if (mount.fsid().equals(HexFormat.of().toHexDigits(store.fsid()))
                    && LocalMounts.at(NameText.path(mount.mountPoint())) != null) {
                return "the volume of " + store.location() + " is mounted at " + mount.mountPoint();
            }
        }
        Optional<CatalogState> state = Optional.ofNullable(store.catalog(host).latest());
        return latest.computeIfAbsent(store, _ -> state).equals(state)
                ? null
                : "an agent has archived into " + store.location() + " meanwhile, so its volume is alive";
    }

    /**
     * Gives the stores to the restored volume.
     *
     * @param state the state from which the volume was restored
     * @param remarks receives a message for each store that cannot be written
     * @throws FsException EBUSY if the former volume is alive now
     */
    void give(CatalogState state, long fsid, Consumer<String> remarks) throws FsException, InterruptedException {
        Map<ArchiveStore, IOException> failed =
                requireVolumeGone("the stores stay with it, and the new volume can only stage"
                        + " from them, as after --drill; 'scoutfs archive store accept' gives one to the new volume");
        HistoryId history = HistoryId.after(
                latest.values().stream()
                        .flatMap(Optional::stream)
                        .map(CatalogState::history)
                        .max(Comparator.naturalOrder())
                        .orElse(null),
                host);
        for (ArchiveStore store : stores) {
            try {
                if (!failed.containsKey(store)) {
                    List<Catalog> all = stores.stream()
                            .filter(other -> !failed.containsKey(other))
                            .map(other -> other.catalog(host))
                            .toList();
                    Handover.giveToRestored(host, store, state, history, all, fsid);
                }
            } catch (IOException e) {
                failed.put(store, e);
            }
            IOException why = failed.get(store);
            if (why != null) {
                remarks.accept("the new volume can only stage from " + store.location() + ", which cannot be written ("
                        + Reason.of(why) + "). To archive again, add a new store with 'scoutfs archive store add':"
                        + " the agents fill the new one from the old one. Or make it writable, and run"
                        + " 'scoutfs archive store accept'");
            }
        }
    }
}
