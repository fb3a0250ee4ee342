package org.scoutfs.archive.release;

import java.io.IOException;
import java.lang.foreign.MemorySegment;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import org.scoutfs.archive.files.FileStatus;
import org.scoutfs.archive.record.ArchiveRecord;
import org.scoutfs.archive.storage.ObjectStorage;
import org.scoutfs.archive.store.ArchiveStore;
import org.scoutfs.archive.store.Place;
import org.scoutfs.archive.store.SmallObjects;
import org.scoutfs.archive.stores.ArchiveContext;
import org.scoutfs.archive.stores.Copy;
import org.scoutfs.archive.stores.StoreSet;
import org.scoutfs.archive.volume.VolumeFile;
import org.scoutfs.bulk.BulkOrder;
import org.scoutfs.bulk.SmallFile;
import org.scoutfs.error.FsException;

/**
 * A trick: the copies of small files are read back with one request for neighbours in a pack, and the files themselves
 * with one call for many, which releases them some ten times as fast ({@code bench/recall.sh}). It decides nothing. The
 * {@link CopyCheck} reads by itself whatever is not found here. One thread.
 */
final class SmallReadBack {
    private final Set<Copy> sound = new HashSet<>();
    private final Map<Long, SmallFile> contents = new HashMap<>();

    static boolean isSmall(VolumeFile.State state) {
        return state.size() <= BulkOrder.CONTENT_BYTES && state.offline() == 0;
    }

    /** Reads what it can of some files. The stores of their rules have records of them. */
    void read(ArchiveContext context, CopyCheck check, List<FileStatus> files) throws FsException {
        List<FileStatus> small =
                files.stream().filter(file -> isSmall(file.state())).toList();
        if (small.size() < 2) {
            return;
        }
        StoreSet stores = context.stores();
        for (ArchiveStore store : stores.all()) {
            List<Place> places = small.stream()
                    .filter(file -> file.wanted().contains(store.id()))
                    .map(file -> Objects.requireNonNull(file.current(store)).place())
                    .toList();
            for (SmallObjects group : SmallObjects.group(places)) {
                if (!stores.isDown(store) && !stores.isPaused(store)) {
                    read(stores, check, store, group);
                }
            }
        }
        context.volume()
                .small(small.stream().map(FileStatus::ino).toList(), ArchiveStore.RECORD)
                .forEach(file -> contents.put(file.ino(), file));
    }

    private void read(StoreSet stores, CopyCheck check, ArchiveStore store, SmallObjects group) {
        try {
            // The last one shows that the pack has its length. One that prune has moved is checked alone.
            ObjectStorage.Info pack = check.durable(store, group.places().getLast());
            if (!pack.cold() && pack.name().equals(group.places().getLast().object())) {
                stores.call(store, () -> group.read(store)).forEach(one -> sound.add(new Copy(store, one.place())));
            }
        } catch (IOException e) {
            // The check of each file reports it.
        }
    }

    /** Whether a copy was made durable, and then read back sound. */
    boolean isSound(Copy copy) {
        return sound.contains(copy);
    }

    /** Whether a file was read at the version of a record, and had the bytes of that copy. */
    boolean isEqual(ArchiveRecord record) {
        SmallFile file = contents.get(record.object().ino());
        return file != null
                && file.version() == record.version()
                && record.object().isOf(MemorySegment.ofArray(file.contents()));
    }
}
