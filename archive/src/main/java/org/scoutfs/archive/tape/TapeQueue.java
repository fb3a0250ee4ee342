package org.scoutfs.archive.tape;

import com.google.errorprone.annotations.concurrent.GuardedBy;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.HashMap;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.SequencedMap;
import java.util.Set;
import java.util.concurrent.TimeUnit;
import org.scoutfs.archive.copy.StoreWriter.Done;
import org.scoutfs.archive.copy.StoreWriter.Item;
import org.scoutfs.archive.volume.Pressure;
import org.scoutfs.host.HostClock;
import org.scoutfs.host.WallTime;

/**
 * The queue of files from the archiver to the writer of a tape store. A file stays in it until the archiver has
 * collected its result. Thread-safe.
 */
final class TapeQueue {
    /** The number of waiting files that makes a batch due, however small they are. */
    private static final int BATCH_FILES = 100_000;

    /**
     * The number of waiting files for which a writer that already has the drive continues. Fewer would make the tape
     * stop and start.
     */
    private static final int MORE_FILES = 5000;

    private final HostClock clock;
    private final Pressure pressure;
    private final long batchBytes;
    private final long waitNanos;

    /** The size in bytes of each file in the queue, by inode number. */
    @GuardedBy("this")
    private final Map<Long, Long> all = new HashMap<>();

    @GuardedBy("this")
    private final SequencedMap<Long, Waiting> waiting = new LinkedHashMap<>();

    @GuardedBy("this")
    private final Deque<Done> done = new ArrayDeque<>();

    @GuardedBy("this")
    private long waitingBytes;

    @GuardedBy("this")
    private long allBytes;

    private record Waiting(Item item, long sinceNanos) {}

    TapeQueue(HostClock clock, TapeSettings settings, Pressure pressure) {
        this.pressure = pressure;
        this.clock = clock;
        this.batchBytes = settings.limits().batchBytes();
        this.waitNanos = TimeUnit.SECONDS.toNanos(settings.waitSeconds());
    }

    synchronized void add(Item item) {
        if (all.putIfAbsent(item.ino(), item.bytes()) == null) {
            allBytes += item.bytes();
            waiting.put(item.ino(), new Waiting(item, clock.nanoTime()));
            waitingBytes += item.bytes();
        }
    }

    /** Updates the size of a file, if it is still waiting. */
    synchronized void resize(long ino, long bytes) {
        if (waiting.containsKey(ino)) {
            long more = bytes - bytesOf(ino);
            all.put(ino, bytes);
            allBytes += more;
            waitingBytes += more;
        }
    }

    @GuardedBy("this")
    private long bytesOf(long ino) {
        return all.getOrDefault(ino, 0L);
    }

    synchronized boolean contains(long ino) {
        return all.containsKey(ino);
    }

    synchronized int size() {
        return all.size();
    }

    synchronized LibraryReport.Queues report(long recalls) {
        long dueSeconds = 0;
        if (!waiting.isEmpty() && !isDue(false)) {
            WallTime now = clock.wallTime();
            long nanos = now.nanos() + waiting.firstEntry().getValue().sinceNanos + waitNanos - clock.nanoTime();
            // Rounded up to whole minutes, because the status is rewritten whenever it changes.
            dueSeconds = Math.ceilDiv(now.seconds() + TimeUnit.NANOSECONDS.toSeconds(nanos), 60) * 60;
        }
        return new LibraryReport.Queues(all.size(), allBytes, dueSeconds, recalls);
    }

    /**
     * Returns whether a batch should begin.
     *
     * @param now whether any waiting file is enough
     */
    synchronized boolean isDue(boolean now) {
        return !waiting.isEmpty()
                && (now
                        || waitingBytes >= Math.min(batchBytes, pressure.batchBytes())
                        || waiting.size() >= BATCH_FILES
                        || clock.nanoTime() - waiting.firstEntry().getValue().sinceNanos >= waitNanos);
    }

    /** Returns whether enough files wait for a writer that is already at work to continue. */
    synchronized boolean hasMore(boolean now) {
        return isDue(now) || waitingBytes >= batchBytes / 8 + 1 || waiting.size() >= MORE_FILES;
    }

    /** Returns whether enough files wait to give an additional writer a batch of its own. */
    synchronized boolean hasBatch() {
        return waitingBytes >= batchBytes || waiting.size() >= BATCH_FILES;
    }

    synchronized boolean hasWaiting() {
        return !waiting.isEmpty();
    }

    /** Makes all waiting files due. Returns the inode numbers of all files in the queue. */
    synchronized Set<Long> makeDue() {
        waiting.replaceAll((_, file) -> new Waiting(file.item, clock.nanoTime() - waitNanos));
        return new HashSet<>(all.keySet());
    }

    /**
     * Takes the oldest waiting files: at most {@code maxFiles}, and at most a few batches' worth of bytes. Leaves an
     * equal share for each of the other drives.
     */
    synchronized List<Item> take(int maxFiles, int drives) {
        long maxBytes = Math.clamp(waitingBytes / drives, batchBytes, 8 * batchBytes);
        List<Item> items = new ArrayList<>();
        for (long bytes = 0; !waiting.isEmpty() && items.size() < maxFiles && bytes <= maxBytes; ) {
            items.add(waiting.pollFirstEntry().getValue().item);
            bytes += bytesOf(items.getLast().ino());
            waitingBytes -= bytesOf(items.getLast().ino());
        }
        return items;
    }

    /** Puts files that were taken but not written back at the front of the queue, and makes them due. */
    synchronized void putBack(List<Item> items) {
        for (Item item : items.reversed()) {
            waiting.putFirst(item.ino(), new Waiting(item, clock.nanoTime() - waitNanos));
            waitingBytes += bytesOf(item.ino());
        }
    }

    synchronized boolean hasDone() {
        return !done.isEmpty();
    }

    synchronized void done(Done file) {
        done.add(file);
    }

    /** Removes finished files from the queue, and returns their results. */
    synchronized List<Done> collect(int maxFiles) {
        List<Done> some = new ArrayList<>();
        while (!done.isEmpty() && some.size() < maxFiles) {
            some.add(done.remove());
            Long left = all.remove(some.getLast().ino());
            allBytes -= left == null ? 0 : left;
        }
        return some;
    }
}
