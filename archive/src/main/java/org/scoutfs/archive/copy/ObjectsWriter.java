package org.scoutfs.archive.copy;

import java.io.IOException;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.HashMap;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Future;
import java.util.concurrent.TimeUnit;
import java.util.function.BooleanSupplier;
import org.scoutfs.archive.Tasks;
import org.scoutfs.archive.hosts.ArchiveContext;
import org.scoutfs.archive.hosts.Job;
import org.scoutfs.archive.hosts.SharedQueue;
import org.scoutfs.archive.space.Staging;
import org.scoutfs.archive.store.ArchiveStore;
import org.scoutfs.archive.store.PackWriter;
import org.scoutfs.archive.volume.Volume;
import org.scoutfs.archive.volume.VolumeFile;
import org.scoutfs.bulk.SmallFile;
import org.scoutfs.error.FsException;

/**
 * The writer for a store in a directory or a bucket. Files are copied on the threads of an executor, and confirmed in
 * the order in which they were added. Small files are read in groups with one call, and are confirmed when their pack
 * is complete. Large files are copied separately, so that the others do not wait for them. The agents of other hosts
 * take over part of a backlog, and set the records of those files themselves.
 */
final class ObjectsWriter implements StoreWriter {
    /**
     * The last pack of so many bytes does not wait for other files, since one more object adds little to their cost.
     */
    private static final long BURST_BYTES = PackWriter.FULL_BYTES / 2;

    /** How long a small file waits for other files to fill its pack. */
    private static final long PACK_NANOS = TimeUnit.SECONDS.toNanos(30);

    /**
     * The number of files that are taken from the queue at a time to form a group, until it has 512 KiB or 256 files.
     * The small files of a group are read with one call.
     */
    private static final int GROUP_STEP_FILES = 16;

    private static final int GROUPS_PER_BATCH = 32;
    private static final int GROUP_FILES = 256;

    /**
     * The maximum number of groups of files that are being read for copying at once. It limits the number of small
     * files in memory.
     */
    private static final int GROUPS_AHEAD = 4;

    /** The number of the sub-queue of the {@link SharedQueue} in which all but the large files wait. */
    private static final int LINE = 0;

    /** The time between two polls for the end of a large copy. */
    private static final long POLL_NANOS = TimeUnit.MILLISECONDS.toNanos(20);

    private final Staging staging;
    private final Volume volume;
    private final ArchiveStore store;
    private final ExecutorService threads;
    private final BooleanSupplier stop;
    private final ObjectCopies copies;
    private final LargeCopies large;
    private final Packer packer;

    private final SharedQueue<Item> waiting;
    private final Deque<Future<List<Started>>> groups = new ArrayDeque<>();
    private final Deque<Started> started = new ArrayDeque<>();
    private final Set<Long> inFlight = new HashSet<>();
    private final List<Done> done = new ArrayList<>();

    private record Started(long ino, Future<ObjectCopies.Step> step) {}

    /**
     * Creates a writer.
     *
     * @param threadCount the number of threads of the executor
     * @param wake is called when the writer has become {@linkplain #isDue due}
     */
    ObjectsWriter(
            Staging staging,
            ArchiveStore store,
            FileResults files,
            ExecutorService threads,
            int threadCount,
            Runnable wake) {
        ArchiveContext context = staging.context();
        this.staging = staging;
        this.volume = context.volume();
        this.store = store;
        this.threads = threads;
        this.stop = context.stop();
        this.waiting = new SharedQueue<>(
                context, new Job(Job.Kind.COPY, store.id()), new BatchCopies.Items(context.stores(), wake));
        this.copies = new ObjectCopies(staging, store, files);
        this.large = new LargeCopies(copies, waiting, threads, threadCount, wake);
        this.packer = new Packer(store, context.clock(), PACK_NANOS, wake);
    }

    @Override
    public void add(List<Item> files) throws FsException {
        try {
            files.forEach(file -> waiting.add(accept(file), file));
            waiting.share();
        } finally {
            large.start();
        }
    }

    /** Adds files like {@link #add}, but never gives them to another host. */
    void addLocal(List<Item> files) {
        files.forEach(file -> waiting.addLocal(accept(file), file));
        large.start();
    }

    /** Registers a new file, and returns the line of the queue that it belongs in. */
    private int accept(Item file) {
        if (large.accept(file)) {
            done.add(new Done(file.ino(), Result.of(Result.Outcome.IN_FLIGHT)));
            return LargeCopies.LINE;
        }
        inFlight.add(file.ino());
        return LINE;
    }

    @Override
    public boolean wantsMore() {
        return waiting.wantsMore();
    }

    @Override
    public boolean hasBacklog() {
        return !waiting.isEmpty(LargeCopies.LINE) && !waiting.wantsMore();
    }

    @Override
    public boolean isDue() {
        return waiting.hasReturned()
                || (large.hasEnded() || packer.hasEnded()) && !staging.stores().isRetiring(store);
    }

    @Override
    public boolean contains(long ino) {
        return inFlight.contains(ino) || large.contains(ino);
    }

    @Override
    public List<Done> confirmed() throws FsException, IOException, InterruptedException {
        takeReturned();
        waiting.share();
        while (startMore() && (done.isEmpty() || started.element().step.isDone())) {
            Started next = started.remove();
            take(next.ino, Tasks.await(next.step));
        }
        takeLarge();
        confirm(packer.isDue() ? packer.finish() : packer.poll());
        List<Done> results = List.copyOf(done);
        done.clear();
        results.forEach(file -> inFlight.remove(file.ino()));
        return results;
    }

    /**
     * Processes the files that other hosts have returned. A file is done only if it has a current record: it may have
     * changed since, and the archiver has skipped that change. The other files are copied here.
     */
    private void takeReturned() throws FsException {
        List<SharedQueue.Returned<Item>> returned = waiting.takeReturned();
        if (returned.isEmpty()) {
            return;
        }
        Set<Long> current = new HashSet<>();
        try {
            staging.files().read(returned.stream().map(one -> one.file().ino()).toList()).stream()
                    .filter(file -> file.current(store) != null)
                    .forEach(file -> current.add(file.ino()));
        } finally {
            for (SharedQueue.Returned<Item> one : returned) {
                if (current.contains(one.file().ino())) {
                    large.remove(one.file().ino());
                    done.add(new Done(one.file().ino(), Result.of(Result.Outcome.CURRENT)));
                } else {
                    waiting.addLocal(one.line(), one.file());
                }
            }
            large.start();
        }
    }

    /**
     * Starts copying further groups of waiting files, unless there are results to return first. Returns whether a copy
     * is in flight that will end soon.
     */
    private boolean startMore() throws FsException, IOException, InterruptedException {
        if (started.isEmpty() && done.isEmpty()) {
            while (!waiting.isEmpty(LINE) && groups.size() < GROUPS_AHEAD) {
                waiting.share();
                List<Item> group = nextGroup();
                groups.add(threads.submit(() -> start(group)));
            }
            if (!groups.isEmpty()) {
                started.addAll(Tasks.await(groups.remove()));
            }
        }
        return !started.isEmpty();
    }

    private List<Item> nextGroup() {
        List<Item> group = new ArrayList<>();
        long bytes = 0;
        List<Item> more;
        do {
            more = waiting.take(LINE, GROUP_STEP_FILES);
            group.addAll(more);
            bytes += more.stream().mapToLong(Item::bytes).sum();
        } while (more.size() == GROUP_STEP_FILES
                && bytes < store.links().up().batchBytes() / GROUPS_PER_BATCH
                && group.size() < GROUP_FILES);
        return group;
    }

    private List<Started> start(List<Item> group) throws FsException, IOException {
        Map<Long, ObjectCopies.Step> steps = copies.readReleased(group);
        readOnline(group).forEach((ino, small) -> steps.put(ino, new ObjectCopies.Step(null, small)));
        List<Started> all = new ArrayList<>();
        for (Item file : group) {
            ObjectCopies.Step step = steps.get(file.ino());
            all.add(new Started(
                    file.ino(),
                    step == null ? threads.submit(() -> copies.copy(file)) : CompletableFuture.completedFuture(step)));
        }
        return all;
    }

    /**
     * Reads and encodes the small online files of a group with one call. It leaves out those that have to be opened and
     * copied on their own.
     */
    private Map<Long, Packer.Small> readOnline(List<Item> group) throws FsException {
        Map<Long, Item> small = new LinkedHashMap<>();
        group.stream()
                .filter(file -> copies.isPacked(file.state())
                        && file.state().offline() == 0
                        && !file.avoidsDevice()
                        && !stop.getAsBoolean())
                .forEach(file -> small.put(file.ino(), file));
        if (small.isEmpty()) {
            return Map.of();
        }
        Map<Long, Packer.Small> encoded = new HashMap<>();
        for (SmallFile file : volume.readSmall(List.copyOf(small.keySet()), store.recordName())) {
            if (isPackable(Objects.requireNonNull(small.get(file.ino())), file)) {
                encoded.put(file.ino(), Packer.Small.of(file.ino(), VolumeFile.State.of(file), file.contents()));
            }
        }
        return encoded;
    }

    private static boolean isPackable(Item item, SmallFile read) {
        return read.contents().length > 0
                && read.contents().length <= PackWriter.FILE_BYTES
                && (!item.unchanged() || read.version() == item.state().version());
    }

    private void take(long ino, ObjectCopies.Step step) throws IOException {
        if (step.small() == null) {
            done.add(new Done(ino, Objects.requireNonNull(step.result())));
            return;
        }
        inFlight.add(ino);
        packer.add(step.small());
        if (packer.isFull()) {
            confirm(packer.startNext());
        }
    }

    private void takeLarge() throws FsException, IOException, InterruptedException {
        for (LargeCopies.Ended next = large.next(); next != null; next = large.next()) {
            take(next.ino(), Tasks.await(next.step()));
        }
    }

    @Override
    public void flush() throws IOException {
        confirm(packer.finish());
    }

    @Override
    public void caughtUp() throws IOException {
        if (packer.gatheredBytes() >= BURST_BYTES) {
            flush();
        }
    }

    private void confirm(List<Result.Written> packed) {
        packed.forEach(file -> done.add(new Done(file.ino(), new Result(Result.Outcome.WRITTEN, 0, file))));
    }

    @Override
    public boolean await() throws FsException, IOException, InterruptedException {
        takeLarge();
        flush();
        boolean hasFiles = !inFlight.isEmpty() || !large.isEmpty();
        if (hasFiles && done.isEmpty() && waiting.isEmpty(LINE) && started.isEmpty() && groups.isEmpty()) {
            staging.clock().sleep(POLL_NANOS);
        }
        return hasFiles || !done.isEmpty();
    }

    /** Cancels the pending copies and discards the open pack. Large copies keep running. */
    @Override
    public void close() throws IOException {
        groups.forEach(group -> group.cancel(false));
        started.forEach(file -> file.step.cancel(false));
        waiting.clear(LINE);
        groups.clear();
        started.clear();
        inFlight.clear();
        done.clear();
        packer.close();
    }
}
