package org.scoutfs.archive.release;

import java.io.IOException;
import java.lang.foreign.MemorySegment;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import org.scoutfs.archive.files.FileStatus;
import org.scoutfs.archive.pool.ArchiveContext;
import org.scoutfs.archive.pool.Copy;
import org.scoutfs.archive.pool.StoreSet;
import org.scoutfs.archive.record.ArchiveRecord;
import org.scoutfs.archive.store.ArchiveStore;
import org.scoutfs.archive.store.CopyLocation;
import org.scoutfs.archive.store.ObjectName;
import org.scoutfs.archive.store.SmallObjects;
import org.scoutfs.archive.store.StoredObject;
import org.scoutfs.archive.volume.VolumeFile;
import org.scoutfs.bulk.BulkOrder;
import org.scoutfs.bulk.SmallFile;
import org.scoutfs.error.FsException;

/**
 * Checks the copies of one batch of files ahead of their turn, on another thread. The copies of small files are read
 * with one request for neighbours in a pack, and the files themselves with one call for many. This optimization
 * releases small files about ten times as fast ({@code bench/run recall}), and keeps many larger ones in flight
 * ({@code bench/run far}). It decides and reports nothing: the {@link CopyCheck} repeats each check that did not pass
 * here. Not thread-safe.
 */
final class EarlyChecks {
    private final Set<Copy> sound = new HashSet<>();
    private final Set<ObjectName> equal = new HashSet<>();

    static boolean isSmall(VolumeFile.State state) {
        return state.size() <= BulkOrder.CONTENT_BYTES && state.offline() == 0;
    }

    /**
     * Returns how many bytes the checks of a batch read from each store. A batch with a partly offline file counts as
     * huge.
     */
    static long bytes(List<FileStatus> batch) {
        boolean whole = batch.stream().allMatch(file -> file.state().offline() == 0);
        return whole ? batch.stream().mapToLong(file -> file.state().size()).sum() : Long.MAX_VALUE;
    }

    /**
     * Checks a batch, which has several small files or a single file. Each file must have a record in all stores of its
     * rule.
     */
    static EarlyChecks of(ArchiveContext context, CopyCheck check, List<FileStatus> batch) {
        EarlyChecks checks = new EarlyChecks();
        try {
            if (batch.size() > 1) {
                checks.checkSmall(context, check, batch);
            } else {
                checks.checkOne(context, check, batch.getFirst());
            }
        } catch (FsException | IOException e) {
            // Ignored: the later check of each file reports the failure.
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
        }
        return checks;
    }

    private static boolean isEarly(ArchiveContext context, FileStatus file, ArchiveStore store) {
        return file.wanted().contains(store.id())
                && !file.isDamaged(Objects.requireNonNull(file.current(store)))
                && !context.stores().isDown(store)
                && !context.stores().isPaused(store);
    }

    private void checkOne(ArchiveContext context, CopyCheck check, FileStatus file)
            throws FsException, IOException, InterruptedException {
        for (ArchiveStore store : context.stores().all()) {
            if (isEarly(context, file, store)) {
                ArchiveRecord record = Objects.requireNonNull(file.current(store));
                StoredObject table = check.requireSound(file, store, record, this, null);
                if (check.firstDifference(file, store, record, this, table) != null || context.isStopped()) {
                    return;
                }
                sound.add(new Copy(store, record.location()));
                equal.add(record.object());
            }
        }
    }

    private void checkSmall(ArchiveContext context, CopyCheck check, List<FileStatus> files) throws FsException {
        Map<ObjectName, byte[]> verified = new HashMap<>();
        for (ArchiveStore store : context.stores().all()) {
            List<CopyLocation> locations = files.stream()
                    .filter(file -> isEarly(context, file, store))
                    .map(file -> Objects.requireNonNull(file.current(store)).location())
                    .toList();
            for (SmallObjects group : SmallObjects.group(locations)) {
                if (!context.stores().isDown(store) && !context.stores().isPaused(store)) {
                    checkGroup(context.stores(), check, store, group, verified);
                }
            }
        }
        Map<Long, SmallFile> contents = new HashMap<>();
        context.volume()
                .readSmall(files.stream().map(FileStatus::ino).toList(), ArchiveStore.RECORD)
                .forEach(file -> contents.put(file.ino(), file));
        for (FileStatus file : files) {
            SmallFile read = contents.get(file.ino());
            for (ArchiveRecord record : read == null ? List.<ArchiveRecord>of() : file.copies()) {
                if (!isEqual(record)
                        && Objects.requireNonNull(read).version() == record.version()
                        && (Arrays.equals(verified.get(record.object()), read.contents())
                                || record.object().isOf(MemorySegment.ofArray(read.contents())))) {
                    equal.add(record.object());
                }
            }
        }
    }

    private void checkGroup(
            StoreSet stores,
            CopyCheck check,
            ArchiveStore store,
            SmallObjects group,
            Map<ObjectName, byte[]> verified) {
        try {
            // Inspecting the last copy shows that the pack is long enough. A copy that prune has moved is checked
            // alone.
            CopyCheck.Inspected pack =
                    check.inspectAndMakeDurable(store, group.locations().getLast());
            if (pack.object().cold()
                    || !pack.object().name().equals(group.locations().getLast().object())) {
                return;
            }
            List<CopyLocation> unread = new ArrayList<>();
            for (CopyLocation location : group.locations()) {
                if (check.needsReading(new Copy(store, location), 0, pack)) {
                    unread.add(location);
                } else {
                    sound.add(new Copy(store, location));
                }
            }
            for (SmallObjects some : SmallObjects.group(unread)) {
                for (SmallObjects.Contents one : stores.call(store, () -> some.read(store))) {
                    sound.add(new Copy(store, one.location()));
                    verified.put(one.location().name(), one.bytes());
                }
            }
        } catch (IOException e) {
            // Ignored: the later check of each file reports the failure.
        }
    }

    /**
     * Whether a copy was made durable and has passed its check. Copies that are known to be damaged are never checked
     * here.
     */
    boolean isSound(Copy copy) {
        return sound.contains(copy);
    }

    /** Whether a file was found to have the bytes of a copy. */
    boolean isEqual(ArchiveRecord record) {
        return equal.contains(record.object());
    }
}
