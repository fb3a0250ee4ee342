package org.scoutfs.archive.space;

import java.io.IOException;
import java.io.InterruptedIOException;
import java.lang.foreign.Arena;
import java.lang.foreign.MemorySegment;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.HashMap;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.SequencedMap;
import java.util.Set;
import java.util.concurrent.TimeUnit;
import java.util.function.LongPredicate;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;
import org.scoutfs.archive.backend.ColdObjectException;
import org.scoutfs.archive.backend.DamagedObjectException;
import org.scoutfs.archive.backend.ObjectException;
import org.scoutfs.archive.backend.ObjectStorage;
import org.scoutfs.archive.hosts.ArchiveContext;
import org.scoutfs.archive.rules.FileStatus;
import org.scoutfs.archive.store.ArchiveRecord;
import org.scoutfs.archive.store.ArchiveStore;
import org.scoutfs.archive.store.BatchReader;
import org.scoutfs.archive.store.Copy;
import org.scoutfs.archive.store.CopyAccess;
import org.scoutfs.archive.store.CopyLocation;
import org.scoutfs.archive.store.CopyReader;
import org.scoutfs.archive.store.DamagedCopies;
import org.scoutfs.archive.store.FileComparison;
import org.scoutfs.archive.store.ObjectName;
import org.scoutfs.archive.store.Read;
import org.scoutfs.archive.store.StagedParts;
import org.scoutfs.archive.store.StoreSet;
import org.scoutfs.archive.store.StoredObject;
import org.scoutfs.archive.volume.Volume;
import org.scoutfs.archive.volume.VolumeFile;
import org.scoutfs.bulk.BulkOrder;
import org.scoutfs.bulk.SmallFile;
import org.scoutfs.error.FsException;

/**
 * The last check before a file's contents exist only in its stores: each copy must be durable, be sound, and have the
 * same bytes as the file. A warm copy is read back, except for parts that were just staged from it. A cold copy is
 * checked by the server's checksum, without ordering a restore. A warm copy is also checked that way if its store has
 * that setting.
 *
 * <p>One object checks one batch, which has several small files or a single file. It logs nothing, so it may
 * {@link #run} on another thread before the turn of its files. Not thread-safe.
 */
final class CopyCheck {
    private static final long PART = ArchiveStore.PART_BYTES;

    /** How long the inspection of a pack stays valid for the other files in it. */
    private static final long PACK_NANOS = TimeUnit.SECONDS.toNanos(10);

    /** The maximum number of parts that are examined ahead, to find a run of parts that have to be read. */
    private static final long RUN_PARTS = 128;

    final List<FileStatus> batch;

    /**
     * How many bytes the check reads from each store. It counts as huge, and so waits for its turn, if a file is partly
     * offline, or has a mark of damage that the check may remove.
     */
    final long bytes;

    private final ArchiveContext context;
    private final Volume volume;
    private final StoreSet stores;
    private final Map<ArchiveStore, Inspected> last;
    private final @Nullable List<VolumeFile.Range> freed;
    private final Map<Copy, Finding> findings = new HashMap<>();

    /** The contents with which their files were compared. Stores that have the same name need only one comparison. */
    private final Set<ObjectName> compared = new HashSet<>();

    /** The small files as the data device has them, by inode number; null until they are read. */
    private @Nullable Map<Long, SmallFile> onDevice;

    private boolean hasRun;

    /** What the check has found out about one copy. */
    sealed interface Finding {
        /** The copy is durable and sound, and has the bytes of its file. */
        record Safe() implements Finding {}

        /** The copy is durable and sound, but the data device has other bytes. */
        record Differs(VolumeFile.Range bytes) implements Finding {}

        /** The copy has failed with an {@link ObjectException}, or its store with any other exception. */
        record Failed(IOException why) implements Finding {}

        /** The volume has refused a call for the file. */
        record Refused(FsException why) implements Finding {}

        /** The check has ended early, after a stop request or the failure of another copy of the file. */
        record Unchecked() implements Finding {}
    }

    /**
     * The result of inspecting a durable object.
     *
     * @param accepted whether the server's checksum is accepted instead of reading the object back
     */
    record Inspected(ObjectStorage.Info object, boolean accepted, long nanos) {}

    /** A copy whose object is durable, and whose contents are checked next. */
    private record Candidate(FileStatus file, ArchiveRecord record, Copy copy, Inspected object) {
        /** Whether the file has a mark of damage for this copy. */
        boolean isDamaged() {
            return file.isDamaged(record);
        }
    }

    @FunctionalInterface
    private interface Step {
        void run() throws FsException, IOException, InterruptedException;
    }

    /**
     * Creates the check of a batch. Each file must have a record in all stores of its rule.
     *
     * @param last the latest inspection in each store, which all checks of a releaser share
     * @param freed the ranges to be freed, in ascending order; null for all that are online. Of a file that is partly
     *     offline, only these are read.
     */
    CopyCheck(
            ArchiveContext context,
            Map<ArchiveStore, Inspected> last,
            List<FileStatus> batch,
            @Nullable List<VolumeFile.Range> freed) {
        this.context = context;
        this.volume = context.volume();
        this.stores = context.stores();
        this.last = last;
        this.batch = batch;
        this.freed = freed;
        this.bytes = batch.stream().anyMatch(file -> file.state().offline() > 0 || file.hasDamagedCopy())
                ? Long.MAX_VALUE
                : batch.stream().mapToLong(file -> file.state().size()).sum();
    }

    /** Whether a file is checked together with others. */
    static boolean isSmall(VolumeFile.State state) {
        return state.size() <= BulkOrder.CONTENT_BYTES && state.offline() == 0;
    }

    /** Returns the finding for the copy of one of the files. It runs the check if that has not happened yet. */
    Finding finding(Copy copy) {
        return run().findings.getOrDefault(copy, new Finding.Unchecked());
    }

    /** Checks all copies, store by store. A file whose copy fails is not checked in the further stores. */
    CopyCheck run() {
        if (!hasRun) {
            hasRun = true;
            Set<Long> failed = new HashSet<>();
            stores.all().forEach(store -> new InStore(store, failed).run());
            onDevice = null;
        }
        return this;
    }

    /** The check of the batch's copies in one store. Once the store has failed as a whole, it is not asked again. */
    private final class InStore {
        private final ArchiveStore store;
        private final Set<Long> failed;
        private final Map<String, Inspected> packs = new HashMap<>();
        private @Nullable IOException down;

        /** @param failed the files that have failed; this check adds to them */
        InStore(ArchiveStore store, Set<Long> failed) {
            this.store = store;
            this.failed = failed;
            this.down = stores.whyDown(store);
            Inspected latest = last.get(store);
            if (latest != null) {
                packs.put(latest.object.name(), latest);
            }
        }

        void run() {
            List<Candidate> candidates = inspectAll();
            SequencedMap<Long, BatchReader.Item> items = new LinkedHashMap<>();
            candidates.stream()
                    .filter(CopyCheck.this::isOpened)
                    .forEach(one ->
                            items.put(one.file.ino(), new BatchReader.Item(List.of(one.copy), one.record.size())));
            try (BatchReader<Long, Read> reader = BatchReader.of(stores, CopyAccess.CHECK, items)) {
                for (Candidate one : candidates) {
                    long ino = one.file.ino();
                    attempt(one.copy, ino, () -> check(one, reader.has(ino) ? readBack(one, reader.take(ino)) : null));
                }
            }
        }

        /** Makes the copies durable, and returns those for which that has worked. */
        private List<Candidate> inspectAll() {
            List<Candidate> candidates = new ArrayList<>();
            for (FileStatus file : batch) {
                if (file.wanted().contains(store.id()) && !failed.contains(file.ino())) {
                    ArchiveRecord record = Objects.requireNonNull(file.current(store));
                    Copy copy = new Copy(store, record.location());
                    attempt(
                            copy,
                            file.ino(),
                            () -> candidates.add(new Candidate(file, record, copy, inspect(copy.location()))));
                }
            }
            return candidates;
        }

        /**
         * Inspects the object that holds a copy, and makes it durable. The result for a pack serves its other copies
         * for a few seconds.
         */
        private Inspected inspect(CopyLocation location) throws IOException {
            CopyLocation.Part part = location.in();
            Inspected known = part != null && part.isInPack() ? packs.get(part.object()) : null;
            if (part != null
                    && known != null
                    && part.offset() + part.bytes() <= known.object.bytes()
                    && context.clock().nanoTime() - known.nanos < PACK_NANOS) {
                return known;
            }
            boolean accepts = stores.acceptsChecksum(store);
            Inspected inspected = stores.call(store, () -> {
                store.requireTrusted(location);
                ObjectStorage.Info found = store.inspect(location);
                store.makeDurable(found);
                boolean accepted = !found.cold() && accepts && store.tables().hasWrittenChecksum(found);
                if (!found.cold() && !accepted) {
                    store.staged().refresh(context.nowSeconds());
                }
                return new Inspected(found, accepted, context.clock().nanoTime());
            });
            packs.put(inspected.object.name(), inspected);
            last.put(store, inspected);
            return inspected;
        }

        /** Runs a step for one copy, and turns its failure into the copy's finding. */
        private void attempt(Copy copy, long ino, Step step) {
            Finding failure;
            try {
                if (down != null) {
                    throw down;
                }
                if (!context.isStopped()) {
                    step.run();
                }
                return;
            } catch (IOException e) {
                down = e instanceof ObjectException ? null : e;
                failure = new Finding.Failed(e);
            } catch (FsException e) {
                failure = new Finding.Refused(e);
            } catch (InterruptedException e) {
                Thread.currentThread().interrupt();
                failure = new Finding.Failed(new InterruptedIOException("interrupted while copies were checked"));
            }
            findings.put(copy, failure);
            failed.add(ino);
        }
    }

    /**
     * Whether a copy is opened. That already reads a copy of one part, so it happens only if the part needs reading.
     */
    private boolean isOpened(Candidate one) {
        return !one.object.object.cold()
                && (one.record.size() <= PART ? needsReading(one, 0) : one.isDamaged() || !one.object.accepted);
    }

    /** Whether a part of a warm copy has to be read back. */
    private boolean needsReading(Candidate one, long part) {
        StagedParts staged = one.copy.store().staged();
        return one.isDamaged()
                || !one.object.accepted
                        && !staged.isFresh(one.copy.location(), part, one.object.object, context.nowSeconds());
    }

    /** Reads the rest of a copy back to verify it. Returns its checksums; null if it turns out to be cold. */
    private @Nullable StoredObject readBack(Candidate one, Read read) throws FsException, IOException {
        long size = one.file.state().size();
        try (CopyReader object = read.orThrow()) {
            if (object.size() != size) {
                throw new DamagedObjectException("object " + one.record.object() + " has " + object.size()
                        + " bytes of contents, but the file has " + size);
            }
            if (object.whole() == null) {
                readRanges(one, object);
            }
            return object.table();
        } catch (ColdObjectException e) {
            compareRefused(one.copy);
            return null;
        }
    }

    private void compareRefused(Copy copy) throws IOException {
        last.remove(copy.store());
        stores.run(copy.store(), () -> copy.store().tables().compareRefused(copy.location()));
    }

    private void readRanges(Candidate one, CopyReader object) throws FsException, IOException {
        try (Arena arena = Arena.ofConfined()) {
            MemorySegment buffer = arena.allocate(PART);
            long part = 0;
            for (VolumeFile.Range range : rangesToCheck(one.file)) {
                long end = Math.min(object.endPart(), (range.to() - 1) / PART + 1);
                part = Math.max(part, range.from() / PART);
                readParts(object, part, end, number -> needsReading(one, number), buffer);
                part = Math.max(part, end);
            }
        }
    }

    /** Reads back the parts of a range that {@code reads} selects and that are not holes. */
    private void readParts(CopyReader object, long first, long end, LongPredicate reads, MemorySegment buffer)
            throws IOException {
        long runEnd = first;
        for (long part = object.nextStored(first); part < end && !context.isStopped(); ) {
            for (runEnd = Math.max(runEnd, part); runEnd < end && runEnd - part < RUN_PARTS && reads.test(runEnd); ) {
                runEnd++;
            }
            if (runEnd > part) {
                object.expect(runEnd);
                object.readPart(part, buffer);
            }
            part = object.nextStored(part + 1);
        }
    }

    /**
     * Returns the ranges of a file that have to be checked. Offline parts need no check, because the release cannot
     * lose them.
     */
    private List<VolumeFile.Range> rangesToCheck(FileStatus file) throws FsException {
        long size = file.state().size();
        if (file.state().offline() == 0) {
            return List.of(new VolumeFile.Range(0, size));
        }
        if (freed != null) {
            return freed;
        }
        try (VolumeFile open = volume.open(file.ino(), Volume.Access.READ)) {
            return open.online(0, size);
        }
    }

    /**
     * Ends the check of a copy that has shown no damage.
     *
     * @param table the checksums of the copy; null if it was not read back
     */
    private void check(Candidate one, @Nullable StoredObject table)
            throws FsException, IOException, InterruptedException {
        ArchiveStore store = one.copy.store();
        if (one.isDamaged() && !context.isStopped()) {
            if (table == null || one.file.state().offline() > 0) {
                throw new DamagedObjectException("its copy in " + store.location()
                        + " was found damaged: 'scoutfs archive verify --repair' replaces it");
            }
            // Only a verification removes the note, after it has checked the copies that earlier states need.
            DamagedCopies.keepForStates(volume, store, one.file.ino());
        }
        // The online parts of a partly offline file need no comparison, because they were staged from this copy.
        VolumeFile.Range differs = one.file.state().offline() == 0 && compared.add(one.record.object())
                ? firstDifference(one, table)
                : null;
        // A stop request ends the reading and the comparison early, so they prove nothing.
        if (!context.isStopped()) {
            findings.put(one.copy, differs == null ? new Finding.Safe() : new Finding.Differs(differs));
        }
    }

    /**
     * Compares a file with the checksums of a copy. Equal data versions do not prove equal bytes: a power failure can
     * leave unsynced bytes under the previous version, and the data device can damage them.
     *
     * @return the first range that differs; null if none does
     */
    private VolumeFile.@Nullable Range firstDifference(Candidate one, @Nullable StoredObject table)
            throws FsException, IOException, InterruptedException {
        SmallFile small = onDevice().get(one.file.ino());
        if (small != null && small.version() == one.record.version()) {
            boolean same = table != null && Arrays.equals(table.loaded(), small.contents())
                    || one.record.object().isOf(MemorySegment.ofArray(small.contents()));
            return same ? null : new VolumeFile.Range(0, one.record.size());
        }
        ArchiveStore store = one.copy.store();
        try (VolumeFile file = volume.open(one.file.ino(), Volume.Access.READ_DEVICE)) {
            // Stop if another process releases the file meanwhile, because the read would then wait for a recall.
            return FileComparison.firstDifference(
                    file,
                    () -> table != null ? table : stores.call(store, () -> store.openTable(one.copy.location())),
                    one.record,
                    _ -> !context.isStopped() && file.state().offline() == 0);
        } catch (ColdObjectException e) {
            // Report no difference, because nothing can be compared: the copy is cold, and has no checksums outside
            // cold storage.
            compareRefused(one.copy);
            return null;
        }
    }

    /** Reads the files of a batch of several with one call. The mount leaves out those that have holes. */
    private Map<Long, SmallFile> onDevice() throws FsException {
        if (onDevice == null) {
            List<Long> inos = batch.stream().map(FileStatus::ino).toList();
            List<SmallFile> read = inos.size() > 1 ? volume.readSmall(inos, ArchiveStore.RECORD) : List.of();
            onDevice = read.stream().collect(Collectors.toMap(SmallFile::ino, file -> file, (first, _) -> first));
        }
        return onDevice;
    }
}
