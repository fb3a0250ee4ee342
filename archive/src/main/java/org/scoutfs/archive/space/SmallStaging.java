package org.scoutfs.archive.space;

import java.io.IOException;
import java.lang.foreign.MemorySegment;
import java.util.ArrayList;
import java.util.Collection;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.SequencedMap;
import java.util.Set;
import java.util.function.BiConsumer;
import org.scoutfs.archive.AgentCount;
import org.scoutfs.archive.ArchiveTrouble;
import org.scoutfs.archive.Digests;
import org.scoutfs.archive.backend.ColdObjectException;
import org.scoutfs.archive.backend.ObjectException;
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
 * optimization is several times as fast as a {@link StageJob} for each file ({@code bench/run recall}). Thread-safe.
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
        files.forEach(file -> items.put(file.ino(), staging.sources().item(file)));
        return items;
    }

    /**
     * Reads and stages simple files, in the order of the list. It passes over those that have no room, that have
     * changed, or that consist of zeros and so have to become holes.
     *
     * @param failed receives the files that could not be read
     * @return the files that are online now
     */
    Set<Long> stage(List<OfflineFile> batch, BiConsumer<OfflineFile, IOException> failed)
            throws FsException, IOException {
        Set<Long> done = new HashSet<>();
        if (!staging.space.hasRoom(batch.stream().mapToLong(OfflineFile::bytes).sum(), StageSpace.Claim.REQUEST)) {
            return done;
        }
        List<Copy> sources = new ArrayList<>();
        List<StagedFile> call = new ArrayList<>();
        long callBytes = 0;
        int faults = 0;
        try (BatchReader<Long, Read> reader = BatchReader.of(staging.stores(), staging.access, items(staging, batch))) {
            for (int i = 0; i < batch.size() && faults < MAX_FAULTS; i++) {
                OfflineFile file = batch.get(i);
                try (Read read = reader.take(file.ino())) {
                    if (read instanceof Read.Failed(IOException why)) {
                        failed.accept(file, why);
                        faults += why instanceof ObjectException && !(why instanceof ColdObjectException) ? 1 : 0;
                    } else if (add(file, read.orThrow(), call)) {
                        sources.add(Objects.requireNonNull(read.orThrow().last()));
                        callBytes += file.bytes();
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
        staging.markRecalled(sources);
        return done;
    }

    /** Adds a file that was read to the next call, unless it consists of zeros. Returns whether it did. */
    private boolean add(OfflineFile file, CopyReader source, List<StagedFile> call) {
        byte[] contents = source.whole();
        if (contents == null || Digests.isZero(MemorySegment.ofArray(contents))) {
            return false;
        }
        staging.noteRead(file.ino(), source, 0, true);
        return call.add(new StagedFile(file.ino(), source.version(), MemorySegment.ofArray(contents)));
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
                staging.stores().recordUse(file.ino(), seconds);
                staging.log.troubles().clear(ArchiveTrouble.LOST, file.ino());
                staging.log.count(AgentCount.BYTES_STAGED, file.contents().byteSize());
            }
        }
        staging.log.count(AgentCount.FILES_STAGED, done.size());
        return done;
    }
}
