package org.scoutfs.archive.copy;

import java.io.IOException;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.Iterator;
import java.util.List;
import java.util.SortedSet;
import java.util.TreeSet;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Future;
import java.util.function.BooleanSupplier;
import org.jspecify.annotations.Nullable;
import org.scoutfs.archive.copy.FileArchiver.Outcome;
import org.scoutfs.archive.copy.FileArchiver.Result;
import org.scoutfs.archive.report.AgentCount;
import org.scoutfs.archive.report.AgentLog;
import org.scoutfs.archive.store.ArchiveStore;
import org.scoutfs.archive.store.StorePosition;
import org.scoutfs.archive.volume.Volume;
import org.scoutfs.error.Counted;
import org.scoutfs.error.FsException;
import org.scoutfs.host.HostClock;
import org.scoutfs.vfs.ArchiveQueries.SeqEntry;

/**
 * Follows the index of changed contents and archives what it finds. One thread calls {@link #pass}; copies run on the
 * threads of an executor.
 *
 * <p>The saved position is behind a file only when the file's record is durable, or the file is gone, is empty, has
 * changed again (and so comes again at a later place), or is in the list to try again. So an end at any moment loses
 * nothing and repeats at most one batch, or one pack of small files.
 */
public final class Archiver implements AutoCloseable {
    private static final int BATCH = 1024;
    /** Files that are being read ahead of the one that is next: at most so many small ones are in memory. */
    private static final int AHEAD = 64;
    /** Small files that are read with one call. */
    private static final int READ_TOGETHER = 16;
    /** Files that get their records with one call. */
    private static final int RECORDED_TOGETHER = 1024;
    /** More than these, and the position waits for them. */
    private static final int AGAIN_MAX = 10_000;
    /** Between two attempts at those. */
    private static final long AGAIN_NANOS = 60_000_000_000L;

    private final Volume volume;
    private final ArchiveStore store;
    private final FileArchiver files;
    private final SmallFiles smallFiles;
    private final Packer packer;
    private final ExecutorService threads;
    private final HostClock clock;
    private final AgentLog log;
    private final BooleanSupplier stop;
    private long nextAgainNanos;
    /** Where the files of a pack that is not complete end; else null, and the saved position counts. */
    private @Nullable StorePosition ahead;

    /** @param packNanos how long a small file may wait for others that share its pack */
    public Archiver(
            Volume volume,
            ArchiveStore store,
            FileArchiver.Stage stage,
            ExecutorService threads,
            HostClock clock,
            AgentLog log,
            BooleanSupplier stop,
            long packNanos) {
        this.volume = volume;
        this.store = store;
        this.files = new FileArchiver(volume, store, stage, clock, log, stop);
        this.smallFiles = new SmallFiles(volume, store, files, threads, clock);
        this.packer = new Packer(store, clock, packNanos);
        this.threads = threads;
        this.clock = clock;
        this.log = log;
        this.stop = stop;
        this.nextAgainNanos = clock.nanoTime();
    }

    /**
     * Archives everything that has changed since the saved position, and what could not be archived before.
     *
     * @return how many files are left to try again
     * @throws FsException if the volume does not answer
     * @throws IOException if the store does not
     */
    public int pass() throws FsException, IOException, InterruptedException {
        boolean done = false;
        try {
            StorePosition position = tryAgain(ahead == null ? store.position() : ahead);
            while (!stop.getAsBoolean() && position.again().size() < AGAIN_MAX) {
                List<SeqEntry> batch = volume.changed(after(position), BATCH);
                if (batch.isEmpty()) {
                    break;
                }
                SortedSet<Long> again = new TreeSet<>(position.again());
                if (!archiveAll(batch.stream().map(SeqEntry::ino).toList(), again)) {
                    break;
                }
                position = reached(
                        new StorePosition(batch.getLast().seq(), batch.getLast().ino(), again));
            }
            if (packer.isDue() && !stop.getAsBoolean()) {
                position = finishPack(position);
            }
            done = true;
            return position.again().size();
        } finally {
            if (!done) {
                close();
            }
        }
    }

    /** Gives up a pack that is not complete: its files come again. */
    @Override
    public void close() throws IOException {
        ahead = null;
        packer.close();
    }

    private StorePosition reached(StorePosition position) throws FsException, IOException {
        if (packer.isEmpty()) {
            return save(position);
        }
        ahead = position;
        return position;
    }

    private StorePosition finishPack(StorePosition position) throws FsException, IOException, InterruptedException {
        SortedSet<Long> again = new TreeSet<>(position.again());
        recordPack(again);
        return save(new StorePosition(position.seq(), position.ino(), again));
    }

    /** @param again is given those that could not be recorded */
    private void recordPack(SortedSet<Long> again) throws FsException, IOException, InterruptedException {
        List<Packer.Packed> packed = packer.finish();
        List<Future<List<Future<Result>>>> running = new ArrayList<>();
        for (int from = 0; from < packed.size(); from += RECORDED_TOGETHER) {
            List<Packer.Packed> some = packed.subList(from, Math.min(packed.size(), from + RECORDED_TOGETHER));
            running.add(threads.submit(() -> smallFiles.record(some)));
        }
        Iterator<Packer.Packed> next = packed.iterator();
        for (Future<List<Future<Result>>> some : running) {
            for (Future<Result> one : await(some)) {
                long ino = next.next().ino();
                if (await(one).isLeft()) {
                    again.add(ino);
                }
            }
        }
    }

    private StorePosition tryAgain(StorePosition position) throws FsException, IOException, InterruptedException {
        if (position.again().isEmpty() || clock.nanoTime() - nextAgainNanos < 0) {
            return position;
        }
        nextAgainNanos = clock.nanoTime() + AGAIN_NANOS;
        SortedSet<Long> again = new TreeSet<>();
        if (!archiveAll(List.copyOf(position.again()), again) || again.equals(position.again())) {
            return position;
        }
        return reached(new StorePosition(position.seq(), position.ino(), again));
    }

    /** First the records, then the position that relies on them. */
    private StorePosition save(StorePosition position) throws FsException, IOException {
        volume.sync();
        store.savePosition(position);
        ahead = null;
        return position;
    }

    /** Where to go on behind a position. */
    public static SeqEntry after(StorePosition p) {
        return p.ino() == -1L ? new SeqEntry(p.seq() + 1, 0) : new SeqEntry(p.seq(), p.ino() + 1);
    }

    /**
     * Archives files, or puts them into a pack, in their order.
     *
     * @param again is given those to look at again
     * @return false if it was to stop before the last one
     */
    private boolean archiveAll(List<Long> inos, SortedSet<Long> again)
            throws FsException, IOException, InterruptedException {
        Deque<Future<List<Future<Result>>>> running = new ArrayDeque<>();
        boolean complete = true;
        int next = 0;
        try {
            for (int done = 0; done < inos.size(); ) {
                while (next < inos.size() && running.size() < AHEAD / READ_TOGETHER) {
                    List<Long> some = inos.subList(next, Math.min(inos.size(), next + READ_TOGETHER));
                    running.add(threads.submit(() -> smallFiles.archive(some)));
                    next += some.size();
                }
                for (Future<Result> one : await(running.remove())) {
                    complete &= take(inos.get(done++), await(one), again);
                }
            }
            return complete;
        } finally {
            running.forEach(some -> some.cancel(false));
        }
    }

    /** @return false if the file was not looked at, since it is to stop */
    private boolean take(long ino, Result result, SortedSet<Long> again)
            throws FsException, IOException, InterruptedException {
        if (result.small() != null) {
            packer.add(result.small());
        }
        if (packer.isFull()) {
            recordPack(again);
        }
        if (result.isLeft()) {
            again.add(ino);
        }
        log.progress("archived " + Counted.of(log.get(AgentCount.FILES_ARCHIVED), "file"));
        return result.outcome() != Outcome.STOPPED;
    }

    /** What a thread of the executor has made, or has thrown. */
    public static <T> T await(Future<T> future) throws FsException, IOException, InterruptedException {
        try {
            return future.get();
        } catch (ExecutionException e) {
            switch (e.getCause()) {
                case FsException fs -> throw fs;
                case IOException io -> throw io;
                case null, default -> throw new IllegalStateException(e);
            }
        }
    }

    /** What a pass would archive, to a line each; changes nothing. */
    public void show() throws FsException, IOException {
        StorePosition position = store.position();
        for (long ino : position.again()) {
            files.show(ino);
        }
        List<SeqEntry> batch = volume.changed(after(position), BATCH);
        while (!batch.isEmpty() && !stop.getAsBoolean()) {
            for (SeqEntry entry : batch) {
                files.show(entry.ino());
            }
            batch = volume.changed(
                    after(new StorePosition(
                            batch.getLast().seq(), batch.getLast().ino(), new TreeSet<>())),
                    BATCH);
        }
    }
}
