package org.scoutfs.archive.tape.write;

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
import org.scoutfs.archive.space.Pressure;
import org.scoutfs.archive.tape.cartridges.TapeSettings;
import org.scoutfs.archive.tape.status.LibraryReport;
import org.scoutfs.host.HostClock;
import org.scoutfs.host.WallTime;

/**
 * The files between the archiver and the writer of a tape store. A file is in it until the archiver has collected what
 * became of it. All threads.
 */
final class TapeQueue {
    /** So many are a batch, however small they are. */
    private static final int BATCH_FILES = 100_000;

    /** While it has the drive, the writer goes on for so much. Less would stop and start the tape. */
    private static final int MORE_FILES = 5000;

    private final HostClock clock;
    private final Pressure pressure;
    private final long batchBytes;
    private final long waitNanos;

    /** The bytes of each file. */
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

    /** Notes the present size of a file, if it still waits. */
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
            // whole minutes: a status that changes is written
            dueSeconds = Math.ceilDiv(now.seconds() + TimeUnit.NANOSECONDS.toSeconds(nanos), 60) * 60;
        }
        return new LibraryReport.Queues(all.size(), allBytes, dueSeconds, recalls);
    }

    /** Whether a batch is to begin. */
    synchronized boolean isDue(boolean now) {
        return !waiting.isEmpty()
                && (now
                        || waitingBytes >= Math.min(batchBytes, pressure.batchBytes())
                        || waiting.size() >= BATCH_FILES
                        || clock.nanoTime() - waiting.firstEntry().getValue().sinceNanos >= waitNanos);
    }

    /** Whether a writer that has begun is to go on. */
    synchronized boolean hasMore(boolean now) {
        return isDue(now) || waitingBytes >= batchBytes / 8 + 1 || waiting.size() >= MORE_FILES;
    }

    /** Whether a further writer would have a batch of its own. */
    synchronized boolean hasBatch() {
        return waitingBytes >= batchBytes || waiting.size() >= BATCH_FILES;
    }

    synchronized boolean hasWaiting() {
        return !waiting.isEmpty();
    }

    /** All that wait are due from now on. Returns the files in it. */
    synchronized Set<Long> makeDue() {
        waiting.replaceAll((_, file) -> new Waiting(file.item, clock.nanoTime() - waitNanos));
        return new HashSet<>(all.keySet());
    }

    /** The oldest ones: so many, or a few batches' worth. It leaves each of the other drives as much. */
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

    /** Files that were taken and not written are next, and due. */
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

    /** They leave the queue. */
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
