package org.scoutfs.archive.space;

import java.io.IOException;
import java.lang.foreign.MemorySegment;
import java.util.ArrayList;
import java.util.Collection;
import java.util.HashMap;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.SequencedMap;
import java.util.Set;
import org.scoutfs.archive.AgentCount;
import org.scoutfs.archive.ArchiveTrouble;
import org.scoutfs.archive.Digests;
import org.scoutfs.archive.Event;
import org.scoutfs.archive.backend.ColdObjectException;
import org.scoutfs.archive.backend.DamagedObjectException;
import org.scoutfs.archive.backend.ObjectException;
import org.scoutfs.archive.hosts.Journal;
import org.scoutfs.archive.store.BatchReader;
import org.scoutfs.archive.store.Copy;
import org.scoutfs.archive.store.CopyReader;
import org.scoutfs.archive.store.Neighbours;
import org.scoutfs.archive.store.Read;
import org.scoutfs.archive.volume.VolumeFile;
import org.scoutfs.bulk.StagedFile;
import org.scoutfs.error.FsException;

/**
 * Stages many small files with one call to the mount. Together with the shared request of {@link Neighbours}, this
 * optimization is several times as fast as a {@link StageJob} for each file ({@code bench/run archive local}).
 * Thread-safe.
 */
final class SmallStaging {
    /** The maximum number of files in one call to the mount. */
    private static final int CALL_FILES = 512;

    private static final int CALL_BYTES = 2 << 20;

    /**
     * The number of damaged or unreadable files after which a batch ends. Its pack is then probably lost, and each
     * further file would keep the others waiting for requests of its own.
     */
    private static final int MAX_FAULTS = 4;

    private final Staging staging;

    SmallStaging(Staging staging) {
        this.staging = staging;
    }

    /** Divides files into batches that can each be read with one request. It leaves out the files that are in none. */
    static List<List<OfflineFile>> batches(Staging staging, List<OfflineFile> files) {
        Map<Long, OfflineFile> simple = new LinkedHashMap<>();
        files.stream().filter(OfflineFile::simple).forEach(file -> simple.put(file.ino(), file));
        return Neighbours.group(staging.stores(), items(staging, simple.values())).stream()
                .map(group -> group.keys().stream().map(simple::get).toList())
                .toList();
    }

    private static SequencedMap<Long, BatchReader.Item> items(Staging staging, Collection<OfflineFile> files) {
        SequencedMap<Long, BatchReader.Item> items = new LinkedHashMap<>();
        files.forEach(file -> items.put(file.ino(), file.item(staging.volume)));
        return items;
    }

    /**
     * Reads and stages {@linkplain OfflineFile#simple simple} files in the order of the list, and returns their results
     * by inode number. A file without a result needs a job: it has no room, has changed, or consists of zeros and so
     * has to become a hole. Or its copies are damaged, and only its present records can show whether it has others.
     */
    Map<Long, RecallResult> stage(List<OfflineFile> files) throws FsException, IOException {
        Map<Long, RecallResult> results = new HashMap<>();
        List<OfflineFile> batch = new ArrayList<>(files);
        batch.removeIf(file -> results.computeIfAbsent(file.ino(), _ -> RecallResult.heldUp(staging, file)) != null);
        if (!staging.space.hasRoom(batch.stream().mapToLong(OfflineFile::bytes).sum(), StageSpace.Claim.REQUEST)) {
            return results;
        }
        Set<Long> done = new HashSet<>();
        List<Copy> sources = new ArrayList<>();
        List<StagedFile> call = new ArrayList<>();
        Map<Long, Long> users = new HashMap<>();
        Map<Long, Long> sizes = new HashMap<>();
        long callBytes = 0;
        int faults = 0;
        try (BatchReader<Long, Read> reader = BatchReader.of(staging.stores(), staging.access, items(staging, batch))) {
            for (int i = 0; i < batch.size() && faults < MAX_FAULTS; i++) {
                OfflineFile file = batch.get(i);
                try (Read read = reader.take(file.ino())) {
                    if (read instanceof Read.Failed(IOException why)) {
                        if (!(why instanceof DamagedObjectException)) {
                            results.put(file.ino(), RecallResult.unavailable(staging, file, why));
                        }
                        faults += why instanceof ObjectException && !(why instanceof ColdObjectException) ? 1 : 0;
                    } else if (read instanceof CopyReader source) {
                        byte[] contents = source.whole();
                        if (contents != null && !Digests.isZero(MemorySegment.ofArray(contents))) {
                            sources.add(OfflineFile.noteRead(staging, file.ino(), source, 0, true));
                            call.add(new StagedFile(file.ino(), source.version(), MemorySegment.ofArray(contents)));
                            callBytes += file.bytes();
                            users.put(file.ino(), file.user());
                            sizes.put(file.ino(), (long) contents.length);
                        }
                    }
                }
                if (call.size() == CALL_FILES || callBytes >= CALL_BYTES) {
                    done.addAll(write(call));
                    call = new ArrayList<>();
                    callBytes = 0;
                }
            }
        }
        done.addAll(write(call));
        sources.removeIf(source -> !done.contains(source.location().name().ino()));
        OfflineFile.markRecalled(staging, sources);
        Journal journal = staging.context().journal();
        for (Copy source : sources) {
            long ino = source.location().name().ino();
            journal.note(
                    Event.Kind.RECALL,
                    users.getOrDefault(ino, Event.NOBODY),
                    ino,
                    source.store().id(),
                    sizes.getOrDefault(ino, 0L));
        }
        done.forEach(ino -> results.put(ino, new RecallResult.Staged()));
        return results;
    }

    private Set<Long> write(List<StagedFile> files) throws FsException {
        long bytes = files.stream()
                .mapToLong(file -> VolumeFile.wholeBlocks(file.contents().byteSize()))
                .sum();
        if (files.isEmpty() || staging.stop.getAsBoolean() || !staging.space.reserve(bytes, StageSpace.Claim.REQUEST)) {
            return Set.of();
        }
        long seconds = staging.clock.wallTime().seconds();
        Set<Long> done = staging.marks.stage(files, seconds);
        for (StagedFile file : files) {
            if (done.contains(file.ino())) {
                staging.stores.all().forEach(store -> store.uses().add(file.ino(), seconds));
                staging.log.troubles().clear(ArchiveTrouble.LOST, file.ino());
                staging.log.count(AgentCount.BYTES_STAGED, file.contents().byteSize());
            }
        }
        staging.log.count(AgentCount.FILES_STAGED, done.size());
        return done;
    }
}
