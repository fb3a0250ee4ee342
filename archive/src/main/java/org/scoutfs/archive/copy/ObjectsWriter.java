package org.scoutfs.archive.copy;

import java.io.IOException;
import java.lang.foreign.MemorySegment;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Future;
import java.util.concurrent.TimeUnit;
import java.util.function.BooleanSupplier;
import org.jspecify.annotations.Nullable;
import org.scoutfs.archive.report.Tasks;
import org.scoutfs.archive.store.ArchiveStore;
import org.scoutfs.archive.store.PackWriter;
import org.scoutfs.archive.stores.ArchiveContext;
import org.scoutfs.archive.volume.Volume;
import org.scoutfs.archive.volume.VolumeFile;
import org.scoutfs.bulk.SmallFile;
import org.scoutfs.error.FsException;
import org.scoutfs.item.Item;

/**
 * The writer of a store in a directory or a bucket. Files are copied on the threads of an executor, and confirmed in
 * the order in which they were added. Small ones are read many with one call, and wait until their pack is complete.
 * Large ones are copied beside the others, which do not wait for them.
 */
public final class ObjectsWriter implements StoreWriter {
    /** How long a small file waits for others that share its pack. */
    private static final long PACK_NANOS = TimeUnit.SECONDS.toNanos(30);

    /** So many small files are read with one call. */
    private static final int TOGETHER = 16;

    /** So many groups are in flight. That limits the small files in memory. */
    private static final int GROUPS_AHEAD = 4;

    private final Volume volume;
    private final ArchiveStore store;
    private final ExecutorService threads;
    private final BooleanSupplier stop;
    private final ObjectCopies copies;
    private final LargeCopies large;
    private final Packer packer;

    private final Deque<Item> waiting = new ArrayDeque<>();
    private final Deque<Future<List<Started>>> groups = new ArrayDeque<>();
    private final Deque<Started> started = new ArrayDeque<>();
    private final Set<Long> inFlight = new HashSet<>();
    private final List<Done> done = new ArrayList<>();

    private record Started(long ino, Future<ObjectCopies.Step> step) {}

    /** @param threadCount of the executor */
    public ObjectsWriter(
            ArchiveContext context, ArchiveStore store, FileResults files, ExecutorService threads, int threadCount) {
        this.volume = context.volume();
        this.store = store;
        this.threads = threads;
        this.stop = context.stop();
        this.copies = new ObjectCopies(context, store, files);
        this.large = new LargeCopies(copies, threads, threadCount);
        this.packer = new Packer(store, context.clock(), PACK_NANOS);
    }

    @Override
    public void add(List<Item> files) {
        for (Item file : files) {
            if (large.start(file)) {
                done.add(new Done(file.ino(), Result.of(Result.Outcome.IN_FLIGHT)));
            } else {
                waiting.add(file);
                inFlight.add(file.ino());
            }
        }
    }

    @Override
    public boolean contains(long ino) {
        return inFlight.contains(ino) || large.contains(ino);
    }

    @Override
    public List<Done> confirmed() throws FsException, IOException, InterruptedException {
        while (startMore() && (done.isEmpty() || started.element().step.isDone())) {
            Started next = started.remove();
            take(next.ino, Tasks.await(next.step));
        }
        takeLarge(false);
        if (packer.isDue()) {
            flush();
        }
        List<Done> results = List.copyOf(done);
        done.clear();
        results.forEach(file -> inFlight.remove(file.ino()));
        return results;
    }

    /** Returns whether a copy is in flight that ends soon, unless there are results to give first. */
    private boolean startMore() throws FsException, IOException, InterruptedException {
        if (started.isEmpty() && done.isEmpty()) {
            while (!waiting.isEmpty() && groups.size() < GROUPS_AHEAD) {
                List<Item> group = new ArrayList<>();
                while (!waiting.isEmpty() && group.size() < TOGETHER) {
                    group.add(waiting.remove());
                }
                groups.add(threads.submit(() -> start(group)));
            }
            if (!groups.isEmpty()) {
                started.addAll(Tasks.await(groups.remove()));
            }
        }
        return !started.isEmpty();
    }

    private List<Started> start(List<Item> group) throws FsException {
        List<Long> small = group.stream()
                .filter(file -> copies.isPacked(file.state()) && file.state().offline() == 0 && !stop.getAsBoolean())
                .map(Item::ino)
                .toList();
        Map<Long, SmallFile> read = new HashMap<>();
        if (!small.isEmpty()) {
            volume.small(small, store.recordName()).forEach(file -> read.put(file.ino(), file));
        }
        List<Started> all = new ArrayList<>();
        for (Item file : group) {
            Packer.Small packed = pack(file, read.get(file.ino()));
            all.add(new Started(
                    file.ino(),
                    packed == null
                            ? threads.submit(() -> copies.copy(file))
                            : CompletableFuture.completedFuture(new ObjectCopies.Step(null, packed))));
        }
        return all;
    }

    /** Returns null if the file has to be opened. */
    private static Packer.@Nullable Small pack(Item item, @Nullable SmallFile read) {
        if (read == null
                || read.contents().length == 0
                || read.contents().length > PackWriter.FILE_BYTES
                || item.unchanged() && read.version() != item.state().version()) {
            return null;
        }
        VolumeFile.State state = VolumeFile.State.of(read);
        MemorySegment contents = MemorySegment.ofArray(read.contents());
        return new Packer.Small(item.ino(), state, PackWriter.encode(Copier.version(item.ino(), state), contents));
    }

    private void take(long ino, ObjectCopies.Step step) throws IOException {
        if (step.small() == null) {
            done.add(new Done(ino, Objects.requireNonNull(step.result())));
            return;
        }
        inFlight.add(ino);
        packer.add(step.small());
        if (packer.isFull()) {
            flush();
        }
    }

    private void takeLarge(boolean waits) throws FsException, IOException, InterruptedException {
        for (long ino : large.ended(waits)) {
            take(ino, large.take(ino));
        }
    }

    @Override
    public void flush() throws IOException {
        packer.finish().forEach(file -> done.add(new Done(file.ino(), new Result(Result.Outcome.WRITTEN, 0, file))));
    }

    @Override
    public boolean await() throws FsException, IOException, InterruptedException {
        takeLarge(true);
        flush();
        return !done.isEmpty() || !inFlight.isEmpty();
    }

    /** Large copies go on. */
    @Override
    public void close() throws IOException {
        groups.forEach(group -> group.cancel(false));
        started.forEach(file -> file.step.cancel(false));
        waiting.clear();
        groups.clear();
        started.clear();
        inFlight.clear();
        done.clear();
        packer.close();
    }
}
