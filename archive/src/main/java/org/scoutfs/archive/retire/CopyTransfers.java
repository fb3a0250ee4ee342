package org.scoutfs.archive.retire;

import java.io.IOException;
import java.lang.foreign.MemorySegment;
import java.util.ArrayList;
import java.util.Collection;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import org.jspecify.annotations.Nullable;
import org.scoutfs.archive.copy.Copier;
import org.scoutfs.archive.files.FileStatuses;
import org.scoutfs.archive.pool.Copy;
import org.scoutfs.archive.pool.CopyAccess;
import org.scoutfs.archive.pool.CopyReader;
import org.scoutfs.archive.pool.Inheritance;
import org.scoutfs.archive.pool.StoreSet;
import org.scoutfs.archive.record.ArchiveRecord;
import org.scoutfs.archive.record.DamagedCopies;
import org.scoutfs.archive.storage.ColdObjectException;
import org.scoutfs.archive.storage.ObjectException;
import org.scoutfs.archive.storage.ObjectStorage;
import org.scoutfs.archive.store.ArchiveStore;
import org.scoutfs.archive.store.CopyLocation;
import org.scoutfs.archive.store.ListedCopies;
import org.scoutfs.archive.store.PackWriter;
import org.scoutfs.archive.store.SmallObjects;
import org.scoutfs.archive.store.StoredObject;
import org.scoutfs.bulk.FileFacts;
import org.scoutfs.common.command.Failures;
import org.scoutfs.error.FsException;

/**
 * Transfers single copies from a retiring store to its heir. The caller records the results. Thread-safe, so that many
 * transfers can be in flight.
 */
final class CopyTransfers {
    private final StoreSet stores;
    private final FileStatuses statuses;
    private final ArchiveStore store;
    private final ArchiveStore heir;

    /**
     * The heir's copies that are already listed for this group of inodes, by the {@link Inheritance#key} of the
     * retiring store's record.
     */
    private final Map<String, ArchiveRecord> listed;

    private final Map<Long, FileFacts> files;

    /** The locations of the heir's small copies that were read in bulk and found intact. */
    private final Set<CopyLocation> sound = new HashSet<>();

    /** The locations of the copies in {@link #listed} that the listings of the heir show. */
    private final Set<CopyLocation> present = new HashSet<>();

    /** The small copies that {@link #readSmall} has read last, by their locations in the retiring store. */
    private volatile Map<CopyLocation, byte[]> small = Map.of();

    /** The result of transferring one copy. */
    sealed interface Outcome {}

    /** The heir already had an intact copy of these contents. */
    record Found(ArchiveRecord record) implements Outcome {}

    /** The copy was written to the heir as an object of its own, and read back. */
    record Written(CopyLocation location) implements Outcome {}

    /** The copy is small and was read into memory. The caller adds it to a pack. */
    record Small(PackWriter.Encoded object) implements Outcome {}

    record Unreadable(IOException why) implements Outcome {}

    /**
     * The heir lacks the copy, but it is left for a later pass, because this pass has ordered enough from cold storage
     * or tape.
     */
    record Postponed() implements Outcome {}

    /** Prepares the transfers for a group of inodes, by checking the small copies that the heir may already have. */
    CopyTransfers(
            StoreSet stores,
            FileStatuses statuses,
            ArchiveStore store,
            ArchiveStore heir,
            Map<String, ArchiveRecord> listed,
            Map<Long, FileFacts> files,
            Collection<Needed> copies,
            ListedCopies ofHeir)
            throws IOException {
        this.stores = stores;
        this.statuses = statuses;
        this.store = store;
        this.heir = heir;
        this.listed = listed;
        this.files = files;
        List<CopyLocation> locations = copies.stream()
                .filter(copy -> !listed.containsKey(Inheritance.key(copy.record())))
                .flatMap(copy -> inHeir(copy, files.get(copy.record().object().ino())).stream())
                .map(ArchiveRecord::location)
                .distinct()
                .toList();
        for (SmallObjects neighbours : SmallObjects.group(locations)) {
            neighbours.read(heir).forEach(contents -> sound.add(contents.location()));
        }
        for (ArchiveRecord record : listed.values()) {
            if (ofHeir.find(record.location()) != ListedCopies.Found.UNKNOWN) {
                present.add(record.location());
            }
        }
    }

    /**
     * Reads the small copies that the heir lacks, with one request for neighbours in a pack. Those that are cold or
     * damaged are left to {@link #transfer}.
     */
    void readSmall(List<Needed> copies) throws IOException {
        small = Map.of();
        Map<CopyLocation, byte[]> read = new HashMap<>();
        for (SmallObjects neighbours : SmallObjects.group(copies.stream()
                .filter(copy -> heir.isPacked() && bytes(copy) > 0)
                .map(copy -> copy.record().location())
                .toList())) {
            neighbours.read(store).forEach(contents -> read.put(contents.location(), contents.bytes()));
        }
        small = read;
    }

    /** Returns how many bytes {@link #transfer} will probably move; 0 if it needs no thread of its own. */
    long bytes(Needed copy) {
        boolean known = small.containsKey(copy.record().location())
                || listed.containsKey(Inheritance.key(copy.record()))
                || inHeir(copy, files.get(copy.record().object().ino())).stream()
                        .anyMatch(twin -> sound.contains(twin.location()));
        return known ? 0 : copy.record().size();
    }

    /**
     * Finds an intact copy in the heir, or else copies it from the retiring store.
     *
     * @param reads whether the retiring store may be read now
     */
    Outcome transfer(Needed copy, boolean reads) throws IOException {
        FileFacts file = file(copy.record());
        List<ArchiveRecord> candidates = new ArrayList<>(inHeir(copy, file));
        ArchiveRecord before = listed.get(Inheritance.key(copy.record()));
        if (before != null) {
            candidates.addFirst(before);
        }
        for (ArchiveRecord candidate : candidates) {
            if ((file == null || !DamagedCopies.isMarked(file, candidate))
                    && isSound(candidate.location(), candidate.equals(before))) {
                return new Found(candidate);
            }
        }
        return reads ? copy(copy, file) : new Postponed();
    }

    private List<ArchiveRecord> inHeir(Needed copy, @Nullable FileFacts file) {
        return copy.twins(file).stream()
                .filter(twin -> twin.store() == heir.id())
                .toList();
    }

    /** A large file is read again, because the heir's agent may have copied it since its group began. */
    private @Nullable FileFacts file(ArchiveRecord record) throws IOException {
        FileFacts known = files.get(record.object().ino());
        if (known == null || record.size() <= PackWriter.FILE_BYTES) {
            return known;
        }
        try {
            return statuses.facts(List.of(known.ino()), (_, _) -> {}).stream()
                    .findFirst()
                    .orElse(known);
        } catch (FsException e) {
            throw new IOException(Failures.reason(e), e);
        }
    }

    /**
     * Returns whether the heir has an intact copy at a location.
     *
     * @param wasRead whether this or an earlier run has already read it back
     */
    private boolean isSound(CopyLocation location, boolean wasRead) throws IOException {
        try {
            if (sound.contains(location) || wasRead && present.contains(location)) {
                return true;
            }
            ObjectStorage.Info _ = heir.inspect(location);
            if (!wasRead) {
                readBack(location);
            }
            return true;
        } catch (ObjectException e) {
            return false;
        }
    }

    private void readBack(CopyLocation location) throws IOException {
        try (StoredObject object = heir.open(location)) {
            object.readAll();
        } catch (ColdObjectException e) {
            heir.tables().compareRefused(location);
        }
    }

    private Outcome copy(Needed needed, @Nullable FileFacts file) throws IOException {
        ArchiveRecord record = needed.record();
        byte[] contents = small.get(record.location());
        if (contents != null) {
            return new Small(PackWriter.encode(record.object(), MemorySegment.ofArray(contents)));
        }
        CopyLocation location;
        try (CopyReader source = open(needed, file)) {
            if (heir.isPacked() && record.size() <= PackWriter.FILE_BYTES) {
                return readSmall(record, source);
            }
            Copier copier = new Copier(heir, () -> false);
            location = Objects.requireNonNull(copier.copy(record.object().ino(), source, record.mtime(), null))
                    .location();
        } catch (Copier.SourceException e) {
            return new Unreadable(e.why());
        }
        heir.makeDurable(heir.inspect(location));
        readBack(location);
        return new Written(location);
    }

    private static Outcome readSmall(ArchiveRecord record, CopyReader source) {
        try {
            MemorySegment contents = source.readPart(0, MemorySegment.ofArray(new byte[(int) source.size()]));
            return new Small(PackWriter.encode(record.object(), contents));
        } catch (IOException e) {
            return new Unreadable(e);
        }
    }

    /** Opens a copy for reading. If it is damaged or cold, any other store with the same contents is read instead. */
    private CopyReader open(Needed needed, @Nullable FileFacts file) throws Copier.SourceException {
        List<Copy> copies = new ArrayList<>();
        needed.locations().forEach(location -> copies.add(new Copy(store, location)));
        for (ArchiveRecord twin : needed.twins(file)) {
            ArchiveStore other = stores.store(twin.store());
            if (other != null && other.id() != store.id()) {
                copies.add(new Copy(other, twin.location()));
            }
        }
        try {
            return stores.read(copies, CopyAccess.EARLIER);
        } catch (IOException e) {
            throw new Copier.SourceException(e);
        }
    }
}
