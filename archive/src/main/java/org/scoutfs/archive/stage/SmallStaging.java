package org.scoutfs.archive.stage;

import java.io.IOException;
import java.lang.foreign.MemorySegment;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;
import org.scoutfs.archive.files.FileStatus;
import org.scoutfs.archive.pool.Copy;
import org.scoutfs.archive.pool.CopyAccess;
import org.scoutfs.archive.pool.CopyReader;
import org.scoutfs.archive.pool.StoreSet;
import org.scoutfs.archive.record.ArchiveRecord;
import org.scoutfs.archive.record.DamagedCopies;
import org.scoutfs.archive.report.AgentCount;
import org.scoutfs.archive.report.ArchiveTrouble;
import org.scoutfs.archive.store.ArchiveStore;
import org.scoutfs.archive.store.CopyLocation;
import org.scoutfs.archive.store.DamagedObjectException;
import org.scoutfs.archive.store.SmallObjects;
import org.scoutfs.archive.store.StoredObject;
import org.scoutfs.archive.volume.VolumeFile;
import org.scoutfs.bulk.FileFacts;
import org.scoutfs.bulk.StagedFile;
import org.scoutfs.error.FsException;

/**
 * Stages small files that are neighbours in a pack with one request to the store and one call to the mount. This
 * optimization is about thirty times as fast as a {@link StageJob} for each file ({@code bench/run recall}). It fails
 * no file and orders no restores: a file that stays offline gets a job, which reports the reason. Thread-safe.
 */
public final class SmallStaging {
    /** The maximum number of files in one call to the mount. */
    private static final int CALL_FILES = 512;

    private static final int CALL_BYTES = 2 << 20;

    private final Staging staging;

    SmallStaging(Staging staging) {
        this.staging = staging;
    }

    /**
     * A division of files into pieces of work, in the order of the store.
     *
     * @param batches the groups of files that can each be read with one request from the best store that has them
     * @param singles the files that are in no batch
     */
    record Plan(List<List<OfflineFile>> batches, List<OfflineFile> singles) {}

    Plan plan(List<OfflineFile> files) {
        Map<Long, OfflineFile> left = new LinkedHashMap<>();
        files.forEach(file -> left.put(file.ino(), file));
        List<List<OfflineFile>> batches = new ArrayList<>();
        for (ArchiveStore store : staging.stores().bestFirst(staging.stores().all())) {
            for (SmallObjects group : groups(List.copyOf(left.values()), store)) {
                batches.add(group.locations().stream()
                        .map(location -> Objects.requireNonNull(
                                left.remove(location.name().ino())))
                        .toList());
            }
        }
        return new Plan(
                batches, left.values().stream().sorted(OfflineFile.STORE_ORDER).toList());
    }

    private static List<SmallObjects> groups(List<OfflineFile> files, ArchiveStore store) {
        return SmallObjects.group(files.stream()
                .filter(OfflineFile::simple)
                .map(file -> file.locationIn(store))
                .filter(Objects::nonNull)
                .toList());
    }

    /**
     * Reads and stages one batch of a plan, in the order of the list.
     *
     * @return the files that are still offline
     */
    List<OfflineFile> stage(List<OfflineFile> batch) throws FsException {
        if (!staging.space.hasRoom(batch.stream().mapToLong(OfflineFile::bytes).sum(), StageSpace.Claim.REQUEST)) {
            return batch;
        }
        Map<Long, List<Copy>> copies = new LinkedHashMap<>();
        batch.forEach(file -> copies.put(file.ino(), file.copies()));
        long seconds = staging.clock.wallTime().seconds();
        AtomicBoolean answered = new AtomicBoolean();
        Map<Long, SmallObjects.Contents> read = staging.stores().readSmall(copies, () -> answered.set(true));
        List<OfflineFile> left =
                stage(batch, read, copy -> copy.store().staged().add(copy.location(), 0, seconds));
        for (OfflineFile file : left) {
            if (answered.get() && file.copies().size() > 1 && !read.containsKey(file.ino())) {
                noteDamage(file);
            }
        }
        return left;
    }

    /**
     * Finds the damaged copy of a file that a store's answer has left out. The file's job may begin with another store,
     * and would then never meet it.
     */
    private void noteDamage(OfflineFile file) throws FsException {
        StoreSet stores = staging.stores();
        List<DamagedObjectException> found = new ArrayList<>();
        boolean hasSound = false;
        for (FileFacts facts : staging.files().facts(List.of(file.ino()), (_, _) -> {})) {
            for (ArchiveStore store : file.stores(stores)) {
                ArchiveRecord record = FileStatus.seenByUser(facts).current(store);
                if (record == null || stores.isDown(store) || store.layout().needsDrives()) {
                    continue;
                }
                try (CopyReader copy = stores.read(List.of(new Copy(store, record.location())), CopyAccess.CHECK)) {
                    byte[] buffer = new byte[(int) Math.min(copy.size(), ArchiveStore.PART_BYTES)];
                    MemorySegment _ = copy.readPart(0, MemorySegment.ofArray(buffer));
                    hasSound = true;
                } catch (DamagedObjectException e) {
                    DamagedCopies.note(staging.volume, store, record, e);
                    found.add(e);
                } catch (IOException e) {
                    // The file's job reports why it cannot be read.
                }
            }
        }
        if (hasSound && !found.isEmpty()) {
            staging.logFallback(file.ino(), found.getFirst());
        }
    }

    /**
     * Stages a batch from contents that the caller has already read, by inode number. Returns the files that are still
     * offline.
     */
    public List<OfflineFile> stage(List<OfflineFile> batch, Map<Long, SmallObjects.Contents> read) throws FsException {
        return stage(batch, read, _ -> {});
    }

    private List<OfflineFile> stage(
            List<OfflineFile> batch, Map<Long, SmallObjects.Contents> read, Consumer<Copy> onRead) throws FsException {
        Set<Long> done = new HashSet<>();
        List<Copy> sources = new ArrayList<>();
        List<StagedFile> call = new ArrayList<>();
        long callBytes = 0;
        for (OfflineFile file : batch) {
            SmallObjects.Contents one = read.get(file.ino());
            Copy source = one == null ? null : sourceOf(file, one.location());
            if (one == null || source == null) {
                continue;
            }
            onRead.accept(source);
            MemorySegment contents = MemorySegment.ofArray(one.bytes());
            // A file of only zeros is left to its job, which makes it a hole.
            if (!StoredObject.isZero(contents)) {
                sources.add(source);
                call.add(new StagedFile(file.ino(), source.location().name().version(), contents));
                callBytes += file.bytes();
            }
            if (call.size() == CALL_FILES || callBytes >= CALL_BYTES) {
                done.addAll(write(call));
                call = new ArrayList<>();
                callBytes = 0;
            }
        }
        done.addAll(write(call));
        sources.removeIf(source -> !done.contains(source.location().name().ino()));
        staging.markRecalled(sources);
        return batch.stream().filter(file -> !done.contains(file.ino())).toList();
    }

    private static @Nullable Copy sourceOf(OfflineFile file, CopyLocation read) {
        for (Copy copy : file.copies()) {
            if (read.equals(copy.location())) {
                return copy;
            }
        }
        return null;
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
