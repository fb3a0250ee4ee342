package org.scoutfs.archive.copy;

import java.lang.foreign.MemorySegment;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Future;
import org.scoutfs.archive.copy.FileArchiver.Outcome;
import org.scoutfs.archive.copy.FileArchiver.Result;
import org.scoutfs.archive.record.ArchiveRecord;
import org.scoutfs.archive.store.ArchiveStore;
import org.scoutfs.archive.store.PackWriter;
import org.scoutfs.archive.volume.Volume;
import org.scoutfs.archive.volume.VolumeFile;
import org.scoutfs.bulk.FileRequest;
import org.scoutfs.bulk.SmallFile;
import org.scoutfs.error.FsException;
import org.scoutfs.host.HostClock;
import org.scoutfs.libc.NameText;

/**
 * Archives many small files with one call, where the mount can do that, and has the others archived one by one, each as
 * a task of its own. All threads.
 */
final class SmallFiles {
    private final Volume volume;
    private final ArchiveStore store;
    private final FileArchiver single;
    private final ExecutorService threads;
    private final HostClock clock;

    SmallFiles(Volume volume, ArchiveStore store, FileArchiver single, ExecutorService threads, HostClock clock) {
        this.volume = volume;
        this.store = store;
        this.single = single;
        this.threads = threads;
        this.clock = clock;
    }

    /** @return of each file what it has come to, or will */
    List<Future<Result>> archive(List<Long> inos) throws FsException {
        Map<Long, Result> together = store.isPacked() && !single.isStopped() ? read(inos) : Map.of();
        List<Future<Result>> results = new ArrayList<>();
        for (long ino : inos) {
            Result result = together.get(ino);
            results.add(
                    result == null
                            ? threads.submit(() -> single.archive(ino))
                            : CompletableFuture.completedFuture(single.over(ino, result)));
        }
        return results;
    }

    private Map<Long, Result> read(List<Long> inos) throws FsException {
        Map<Long, Result> results = new HashMap<>();
        for (SmallFile file : volume.small(inos, store.recordName())) {
            VolumeFile.State state = state(file);
            if (Copier.isSmall(state)) {
                results.put(file.ino(), isCurrent(file, state) ? Result.of(Outcome.CURRENT) : pack(file, state));
            }
        }
        return results;
    }

    private static VolumeFile.State state(SmallFile file) {
        int size = file.contents().length;
        int blocks = Math.ceilDiv(size, Copier.BLOCK);
        return new VolumeFile.State(true, size, file.version(), blocks, 0, file.mtime(), file.ctime());
    }

    private boolean isCurrent(SmallFile file, VolumeFile.State state) {
        ArchiveRecord record = ArchiveRecord.parse(NameText.decode(file.attribute()));
        return record != null && record.isFor(file.ino(), store.id()) && record.covers(state);
    }

    private static Result pack(SmallFile file, VolumeFile.State state) {
        PackWriter.Encoded object =
                PackWriter.encode(Copier.version(file.ino(), state), MemorySegment.ofArray(file.contents()));
        return new Result(Outcome.PACKED, new Packer.Small(file.ino(), state, object));
    }

    /** Says in files in which pack their contents are. @return of each what it has come to, or will */
    List<Future<Result>> record(List<Packer.Packed> files) throws FsException {
        List<FileRequest.Item> records = files.stream()
                .map(one -> new FileRequest.Item(one.ino(), one.state().version(), NameText.encode(text(one))))
                .toList();
        Set<Long> recorded = volume.setRecords(store.recordName(), records);
        List<Future<Result>> results = new ArrayList<>();
        for (Packer.Packed one : files) {
            results.add(
                    recorded.contains(one.ino())
                            ? CompletableFuture.completedFuture(single.over(one.ino(), single.recorded(one.state())))
                            : threads.submit(() -> single.record(one)));
        }
        return results;
    }

    private String text(Packer.Packed file) {
        return new ArchiveRecord(store, file.place(), file.state(), clock).text();
    }
}
