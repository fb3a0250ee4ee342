package org.scoutfs.archive.release;

import java.io.IOException;
import java.lang.foreign.Arena;
import java.lang.foreign.MemorySegment;
import java.lang.foreign.ValueLayout;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.function.BooleanSupplier;
import org.jspecify.annotations.Nullable;
import org.scoutfs.archive.record.ArchiveRecord;
import org.scoutfs.archive.rules.RuledFile;
import org.scoutfs.archive.rules.Stub;
import org.scoutfs.archive.storage.ObjectException;
import org.scoutfs.archive.storage.ObjectStorage;
import org.scoutfs.archive.store.ArchiveStore;
import org.scoutfs.archive.store.Place;
import org.scoutfs.archive.store.SmallObjects;
import org.scoutfs.archive.volume.Volume;
import org.scoutfs.archive.volume.VolumeFile;
import org.scoutfs.bulk.BulkOrder;
import org.scoutfs.bulk.FileRequest;
import org.scoutfs.bulk.SmallFile;
import org.scoutfs.error.FsException;

/**
 * Checks and releases small files of packs together: their copies are read back with one request for neighbours, and
 * the files are read and released with one call for many. It proves the same as {@link CopyCheck}, but says nothing of
 * files for which that fails: these are for the calls that take one file. One thread.
 */
final class SmallReleases {
    /** Of the files that are in memory at once. */
    private static final long CHUNK_BYTES = 8 << 20;

    private final Volume volume;
    private final CopyCheck check;
    private final BooleanSupplier stop;

    /** Gives those of some checked files that are still due. */
    @FunctionalInterface
    interface StillDue {
        List<RuledFile> of(List<RuledFile> files) throws FsException;
    }

    SmallReleases(Volume volume, CopyCheck check, BooleanSupplier stop) {
        this.volume = volume;
        this.check = check;
        this.stop = stop;
    }

    /**
     * @param due have records of their versions in the stores of their rules
     * @return those that are released
     */
    List<RuledFile> release(List<RuledFile> due, List<ArchiveStore> stores, StillDue stillDue)
            throws FsException, IOException {
        List<RuledFile> released = new ArrayList<>();
        List<RuledFile> small = due.stream()
                .filter(file -> isSimple(file) && isPacked(file, stores))
                .toList();
        for (int from = 0, to = 0; from < small.size() && !stop.getAsBoolean(); from = to) {
            for (long bytes = 0; to < small.size() && bytes < CHUNK_BYTES; to++) {
                bytes += small.get(to).state().size();
            }
            List<RuledFile> files = small.subList(from, to);
            for (ArchiveStore store : stores) {
                files = sound(files, store);
            }
            files = equal(files, stores);
            released.addAll(files.isEmpty() ? files : release(stillDue.of(files)));
        }
        return released;
    }

    private List<RuledFile> release(List<RuledFile> files) throws FsException {
        Set<Long> done = files.isEmpty()
                ? Set.of()
                : volume.releaseFiles(files.stream()
                        .map(file ->
                                new FileRequest.Item(file.ino(), file.facts().version(), new byte[0]))
                        .toList());
        return files.stream()
                .filter(file -> done.contains(file.ino()) || releaseAlone(file))
                .toList();
    }

    /** For programs, and on mounts that take no batches. */
    private boolean releaseAlone(RuledFile file) {
        try (VolumeFile open = volume.open(file.ino(), Volume.Access.WRITE)) {
            open.release(file.facts().version());
            return true;
        } catch (FsException e) {
            return false;
        }
    }

    private static boolean isSimple(RuledFile file) {
        VolumeFile.State state = file.state();
        return state.size() <= BulkOrder.CONTENT_BYTES
                && state.offline() == 0
                && file.rule().stub().equals(Stub.NONE);
    }

    /** In all its stores: else its other copies would be read here, and again when it is checked alone. */
    private static boolean isPacked(RuledFile file, List<ArchiveStore> stores) {
        return stores.stream()
                .filter(store -> file.rule().includes(store.id()))
                .allMatch(store -> SmallObjects.isGrouped(record(file, store).place()));
    }

    private static ArchiveRecord record(RuledFile file, ArchiveStore store) {
        return Objects.requireNonNull(ArchiveRecord.of(file.facts(), store));
    }

    /** Those that need no copy in a store, or have a durable and sound one. */
    private List<RuledFile> sound(List<RuledFile> files, ArchiveStore store) throws IOException {
        List<Place> places = files.stream()
                .filter(file -> file.rule().includes(store.id()))
                .map(file -> record(file, store).place())
                .toList();
        Set<Place> sound = new HashSet<>();
        for (SmallObjects group : SmallObjects.group(places)) {
            try {
                // the last one shows that the pack has its length; one that prune has moved is checked alone
                ObjectStorage.Info pack = check.durable(store, group.places().getLast());
                if (!pack.name().equals(group.places().getLast().object())) {
                    continue;
                }
                if (pack.cold()) {
                    sound.addAll(group.places());
                } else {
                    group.read(store).forEach(contents -> sound.add(contents.place()));
                }
            } catch (ObjectException e) {
                // reported for each file
            }
        }
        return files.stream()
                .filter(file -> !file.rule().includes(store.id())
                        || sound.contains(record(file, store).place()))
                .toList();
    }

    /** Those that have the bytes of their copies, at the version of their records. */
    private List<RuledFile> equal(List<RuledFile> files, List<ArchiveStore> stores) throws FsException {
        Map<Long, SmallFile> read = new HashMap<>();
        if (!files.isEmpty()) {
            volume.small(files.stream().map(RuledFile::ino).toList(), ArchiveStore.RECORD)
                    .forEach(file -> read.put(file.ino(), file));
        }
        return files.stream()
                .filter(file -> {
                    MemorySegment contents = contents(file, read.get(file.ino()));
                    return contents != null
                            && Objects.requireNonNull(file.rule().among(stores)).stream()
                                    .map(store -> record(file, store).object())
                                    .distinct()
                                    .allMatch(object -> object.isOf(contents));
                })
                .toList();
    }

    /**
     * Null if it has changed or cannot be read.
     *
     * @param read null if the mount has left it out of its batch
     */
    private @Nullable MemorySegment contents(RuledFile file, @Nullable SmallFile read) {
        if (read != null) {
            return read.version() == file.facts().version() ? MemorySegment.ofArray(read.contents()) : null;
        }
        long size = file.state().size();
        try (VolumeFile open = volume.open(file.ino(), Volume.Access.READ_DEVICE);
                Arena arena = Arena.ofConfined()) {
            MemorySegment buffer = arena.allocate(VolumeFile.wholeBlocks(size), VolumeFile.BLOCK);
            // reading what another process has released meanwhile would wait for a recall
            return open.state().offline() == 0 && open.readFully(0, buffer, size)
                    ? MemorySegment.ofArray(buffer.asSlice(0, size).toArray(ValueLayout.JAVA_BYTE))
                    : null;
        } catch (FsException e) {
            return null;
        }
    }
}
