package org.scoutfs.archive.copy;

import java.io.IOException;
import java.lang.foreign.MemorySegment;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Future;
import org.scoutfs.archive.record.ArchiveRecord;
import org.scoutfs.archive.report.Tasks;
import org.scoutfs.archive.store.ArchiveStore;
import org.scoutfs.archive.store.PackWriter;
import org.scoutfs.archive.volume.Volume;
import org.scoutfs.archive.volume.VolumeFile;
import org.scoutfs.bulk.FileFacts;
import org.scoutfs.bulk.FileRequest;
import org.scoutfs.bulk.SmallFile;
import org.scoutfs.error.FsException;
import org.scoutfs.host.HostClock;
import org.scoutfs.libc.NameText;

/**
 * Runs the work on a list of files on the threads that copy, and gives the results in the order of the list. Small
 * files are read, and get their records, many with one call where the mount can do that. One thread calls.
 */
final class FileBatch {
    /** Files that are being read ahead of the one that is next: at most so many small ones are in memory. */
    private static final int AHEAD = 64;

    /** Small files that are read with one call. */
    private static final int READ_TOGETHER = 16;

    /** Files that get their records with one call. */
    private static final int RECORDED_TOGETHER = 1024;

    private final Volume volume;
    private final ArchiveStore store;
    private final FileArchiver single;
    private final Settling settling;
    private final ExecutorService threads;
    private final HostClock clock;

    /** Gets what became of each file. */
    @FunctionalInterface
    interface Results {
        void of(long ino, Result result) throws FsException, IOException, InterruptedException;
    }

    /** A file, and what it has come to or will. */
    private record Started(long ino, Future<Result> result) {}

    FileBatch(
            Volume volume,
            ArchiveStore store,
            FileArchiver single,
            Settling settling,
            ExecutorService threads,
            HostClock clock) {
        this.volume = volume;
        this.store = store;
        this.single = single;
        this.settling = settling;
        this.threads = threads;
        this.clock = clock;
    }

    /** @param maxBytes as for {@link FileArchiver#archive} */
    void archive(List<Long> inos, long maxBytes, Results results)
            throws FsException, IOException, InterruptedException {
        run(inos, READ_TOGETHER, AHEAD / READ_TOGETHER, some -> startCopies(some, maxBytes), results);
    }

    /** Says in files in which pack their contents are. */
    void record(List<Packer.Packed> files, Results results) throws FsException, IOException, InterruptedException {
        run(files, RECORDED_TOGETHER, Integer.MAX_VALUE, this::startRecords, results);
    }

    @FunctionalInterface
    private interface Start<T> {
        List<Started> on(List<T> some) throws FsException;
    }

    private <T> void run(List<T> all, int together, int ahead, Start<T> start, Results results)
            throws FsException, IOException, InterruptedException {
        Deque<Future<List<Started>>> running = new ArrayDeque<>();
        try {
            for (int next = 0; next < all.size() || !running.isEmpty(); ) {
                for (; next < all.size() && running.size() < ahead; next += together) {
                    List<T> some = all.subList(next, Math.min(all.size(), next + together));
                    running.add(threads.submit(() -> start.on(some)));
                }
                for (Started file : Tasks.await(running.remove())) {
                    results.of(file.ino, Tasks.await(file.result));
                }
            }
        } finally {
            running.forEach(some -> some.cancel(false));
        }
    }

    private List<Started> startCopies(List<Long> inos, long maxBytes) throws FsException {
        Map<Long, Result> together = new HashMap<>();
        if (store.isPacked() && !single.isStopped()) {
            List<SmallFile> small = volume.small(inos, store.recordName());
            Map<Long, SumCheck> sums =
                    SumCheck.of(volume, small.stream().map(SmallFile::ino).toList());
            for (SmallFile file : small) {
                SumCheck sum = sums.get(file.ino());
                if (file.contents().length <= PackWriter.FILE_BYTES && sum != null && !sum.isMarked()) {
                    together.put(file.ino(), pack(file));
                }
            }
        }
        if (store.isTape() && !single.isStopped()) {
            SumCheck.of(volume, inos).forEach((ino, sum) -> {
                FileFacts file = sum.facts();
                if (file != null && isPlain(file) && !sum.isMarked()) {
                    together.put(ino, queue(file, sum));
                }
            });
        }
        List<Started> started = new ArrayList<>();
        for (long ino : inos) {
            Result result = together.get(ino);
            started.add(new Started(
                    ino,
                    result == null
                            ? threads.submit(() -> single.archive(ino, maxBytes))
                            : CompletableFuture.completedFuture(result)));
        }
        return started;
    }

    private static boolean isPlain(FileFacts file) {
        return file.stat().isRegular() && file.stat().size() > 0 && file.stat().offlineBlocks() == 0;
    }

    private Result queue(FileFacts file, SumCheck sum) {
        VolumeFile.State state = VolumeFile.State.of(file);
        ArchiveRecord record = ArchiveRecord.of(file, store);
        if (record != null && record.covers(state)) {
            return Result.of(Result.Outcome.CURRENT);
        }
        Settling.Verdict verdict = settling.decide(file.ino(), state, record != null);
        return verdict.waitNanos() > 0
                ? Result.waiting(verdict.waitNanos())
                : Result.queued(file.ino(), state, !verdict.overdue(), sum.isSummed(state));
    }

    private Result pack(SmallFile file) {
        int size = file.contents().length;
        VolumeFile.State state = new VolumeFile.State(
                true, size, file.version(), Math.ceilDiv(size, VolumeFile.BLOCK), 0, file.mtime(), file.ctime());
        ArchiveRecord record = ArchiveRecord.own(NameText.decode(file.attribute()), file.ino(), store);
        if (record != null && record.covers(state)) {
            return Result.of(Result.Outcome.CURRENT);
        }
        long waitNanos = settling.decide(file.ino(), state, record != null).waitNanos();
        return waitNanos > 0
                ? Result.waiting(waitNanos)
                : Result.packed(
                        file.ino(),
                        state,
                        PackWriter.encode(Copier.version(file.ino(), state), MemorySegment.ofArray(file.contents())));
    }

    private List<Started> startRecords(List<Packer.Packed> files) throws FsException {
        Map<Long, SumCheck> sums =
                SumCheck.of(volume, files.stream().map(Packer.Packed::ino).toList());
        List<FileRequest.Item> records = new ArrayList<>();
        for (Packer.Packed one : files) {
            SumCheck sum = sums.get(one.ino());
            if (sum != null) {
                ArchiveRecord record = sum.complete(
                        new ArchiveRecord(store, one.copy().place(), one.state(), clock),
                        one.copy().sha256());
                if (sum.accepts(record)) {
                    records.add(new FileRequest.Item(one.ino(), one.state().version(), NameText.encode(record.text())));
                }
            }
        }
        Set<Long> recorded = records.isEmpty() ? Set.of() : volume.setRecords(store.recordName(), records);
        List<Started> started = new ArrayList<>();
        for (Packer.Packed one : files) {
            started.add(new Started(
                    one.ino(),
                    recorded.contains(one.ino())
                            ? CompletableFuture.completedFuture(single.recorded(one.state()))
                            : threads.submit(() -> single.record(one))));
        }
        return started;
    }
}
