package org.scoutfs.archive.copy;

import java.io.IOException;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;
import org.scoutfs.archive.rules.FileStatus;
import org.scoutfs.archive.rules.FileStatuses;
import org.scoutfs.archive.space.Staging;
import org.scoutfs.archive.store.ArchiveStore;
import org.scoutfs.archive.store.RecordCheck;
import org.scoutfs.archive.store.StorePosition;
import org.scoutfs.archive.volume.ChangeIndex;
import org.scoutfs.archive.volume.Volume;
import org.scoutfs.archive.volume.VolumeFile;
import org.scoutfs.bulk.FileFacts;
import org.scoutfs.error.FsException;
import org.scoutfs.vfs.ArchiveQueries.SeqEntry;

/**
 * The work of an {@link Archiver} that yields to new changes: filling a new store, checking the records after a
 * restore, and copying what new rules send to the store. It may take months, so it comes in portions of a few seconds.
 * It goes twice through its range of the index of changes: first for the files on the data device, whose space may be
 * needed, and then for all others. Not thread-safe.
 */
final class OldWork {
    private static final long PORTION_NANOS = TimeUnit.SECONDS.toNanos(3);
    private static final long MIN_PORTION_BYTES = 1 << 20;
    private static final long FIRST_PORTION_BYTES = 4 << 20;
    private static final long MAX_PORTION_BYTES = 1 << 30;
    static final int RECENT_FILES = 4096;

    private final Volume volume;
    private final ArchiveStore store;
    private final FileStatuses statuses;
    private final RecordCheck check;
    private final long checksSeq;
    private final Deque<Waiting> queue = new ArrayDeque<>();
    private long portionBytes = FIRST_PORTION_BYTES;
    private @Nullable Range range;

    private record Waiting(long ino, long bytes, boolean online) {}

    /** Files to copy together. */
    record Portion(List<Long> inos, long bytes) {}

    /** The part of the index that the archiver has left behind. */
    private final class Range {
        final long lastSeq;
        final ChangeIndex disk;
        final ChangeIndex rest;

        /**
         * The files on the data device with a lower seq were given to the archiver, and so were all files up to
         * {@code done}.
         */
        long diskSeq;

        SeqEntry done;

        /** The last entry of the batch that is in the queue. */
        @Nullable
        SeqEntry queued;

        Range(SeqEntry done, long diskSeq, long lastSeq) {
            this.done = done;
            this.diskSeq = diskSeq;
            this.lastSeq = lastSeq;
            SeqEntry next = ChangeIndex.after(done.seq(), done.ino());
            this.disk = new ChangeIndex(volume, diskSeq > done.seq() ? new SeqEntry(diskSeq, 0) : next);
            this.rest = new ChangeIndex(volume, next);
        }

        boolean isOnDisk() {
            return diskSeq <= lastSeq;
        }
    }

    /** @param checksSeq see {@link History#checksSeq} */
    OldWork(Staging staging, ArchiveStore store, long checksSeq, StorePosition from) {
        this.volume = staging.volume();
        this.store = store;
        this.statuses = staging.files();
        this.check = new RecordCheck(volume, store);
        this.checksSeq = checksSeq;
        StorePosition.Lead lead = from.lead();
        this.range =
                lead == null ? null : new Range(new SeqEntry(from.seq(), from.ino()), lead.diskSeq(), lead.oldSeq());
    }

    boolean hasRange() {
        return range != null;
    }

    /** Whether the records of the files at this seq have to be checked. */
    boolean checks(long seq) {
        return seq <= checksSeq;
    }

    /** Takes over the index from after an entry up to a seq. */
    void takeRange(SeqEntry done, long lastSeq) {
        range = new Range(done, done.seq(), lastSeq);
    }

    /**
     * Returns the earliest seq of a range after which only a few files have changed. These may have been written since
     * a restore, and should not wait for a pass through all others.
     */
    long recentSeq(long firstSeq, long lastSeq) throws FsException {
        long low = firstSeq;
        long high = lastSeq;
        while (low < high) {
            long middle = (low + high) >>> 1;
            if (volume.changed(new SeqEntry(middle + 1, 0), RECENT_FILES).size() < RECENT_FILES) {
                high = middle;
            } else {
                low = middle + 1;
            }
        }
        return high;
    }

    boolean covers(long seq) {
        return range != null && seq <= range.lastSeq;
    }

    /** Whether files wait for their turn, so that no more should be {@linkplain #add added}. */
    boolean hasQueue() {
        return !queue.isEmpty();
    }

    boolean isLeft() {
        return range != null || !queue.isEmpty();
    }

    /** Whether files on the data device are next. */
    boolean makesRoom() {
        return range != null && range.isOnDisk() || queue.stream().anyMatch(Waiting::online);
    }

    /** Adds files that need no position in the index, because they are found again after a restart. */
    void add(List<Long> inos) throws FsException {
        (inos.isEmpty() ? List.<FileFacts>of() : statuses.facts(inos, (_, _) -> {})).forEach(this::enqueue);
    }

    private void enqueue(FileFacts file) {
        VolumeFile.State state = VolumeFile.State.of(file);
        queue.add(new Waiting(file.ino(), StoreWriter.Item.bytes(state), state.online() > 0));
    }

    /**
     * Returns the next files, which may be none although work {@linkplain #isLeft is left}. The archiver must have them
     * before it asks for a position.
     */
    Portion next() throws FsException, IOException {
        if (queue.isEmpty() && range != null) {
            readBatch(range);
        }
        List<Long> inos = new ArrayList<>();
        long bytes = 0;
        while (!queue.isEmpty() && bytes < portionBytes) {
            bytes += Math.min(MAX_PORTION_BYTES, queue.element().bytes);
            inos.add(queue.remove().ino);
        }
        Range at = range;
        if (queue.isEmpty() && at != null && at.queued != null) {
            if (at.isOnDisk()) {
                at.diskSeq = at.queued.seq();
            } else {
                at.done = at.queued;
            }
            at.queued = null;
        }
        return new Portion(inos, bytes);
    }

    private void readBatch(Range at) throws FsException, IOException {
        boolean onDisk = at.isOnDisk();
        List<SeqEntry> batch = (onDisk ? at.disk : at.rest)
                .next().stream().filter(entry -> entry.seq() <= at.lastSeq).toList();
        if (batch.isEmpty()) {
            at.diskSeq = at.lastSeq + 1;
            range = onDisk ? at : null;
            return;
        }
        Map<Long, FileFacts> files = new HashMap<>();
        statuses.facts(batch.stream().map(SeqEntry::ino).toList(), (_, _) -> {})
                .forEach(file -> files.put(file.ino(), file));
        List<FileFacts> taken = new ArrayList<>();
        List<FileFacts> checked = new ArrayList<>();
        for (SeqEntry entry : batch) {
            FileFacts file = files.get(entry.ino());
            if (file == null && !onDisk) {
                // It has no name or cannot be read, and the archiver finds out which.
                Set<Long> _ = check.check(checks(entry.seq()) ? List.of(entry.ino()) : List.of());
                queue.add(new Waiting(entry.ino(), 0, false));
            } else if (file != null && (!onDisk || file.stat().offlineBlocks() == 0)) {
                taken.add(file);
                checked.addAll(checks(entry.seq()) ? List.of(file) : List.of());
            }
        }
        Set<Long> dropped = check.checkFiles(checked);
        taken.stream()
                .filter(file -> dropped.contains(file.ino())
                        || FileStatus.seenByUser(file).current(store) == null)
                .forEach(this::enqueue);
        at.queued = batch.getLast();
    }

    /**
     * Sizes the next portion by the time for which the archiver has waited for one. It does not wait for large files.
     */
    void took(Portion portion, long nanos) {
        if (portion.bytes > 0 && portion.bytes / portion.inos.size() <= LargeCopies.LARGE_BYTES) {
            long fitting = (long) ((double) portion.bytes * PORTION_NANOS / Math.max(1, nanos));
            portionBytes = Math.clamp(
                    Math.min(fitting, Math.max(portionBytes, 2 * portion.bytes)), MIN_PORTION_BYTES, MAX_PORTION_BYTES);
        }
    }

    /** Returns the position of an archiver that has followed the new changes up to a given one. */
    StorePosition position(StorePosition ofNew) {
        return range == null
                ? ofNew
                : new StorePosition(
                        range.done.seq(),
                        range.done.ino(),
                        ofNew.again(),
                        ofNew.skipped(),
                        new StorePosition.Lead(range.lastSeq, range.diskSeq, ofNew.seq(), ofNew.ino()));
    }
}
