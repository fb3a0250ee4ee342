package org.scoutfs.archive.retire;

import java.io.IOException;
import java.lang.foreign.MemorySegment;
import java.util.ArrayList;
import java.util.Collection;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import org.jspecify.annotations.Nullable;
import org.scoutfs.archive.copy.Copier;
import org.scoutfs.archive.record.ArchiveRecord;
import org.scoutfs.archive.record.DamagedCopies;
import org.scoutfs.archive.retire.NeededCopies.Needed;
import org.scoutfs.archive.storage.ColdObjectException;
import org.scoutfs.archive.storage.ObjectException;
import org.scoutfs.archive.store.ArchiveStore;
import org.scoutfs.archive.store.CopyLocation;
import org.scoutfs.archive.store.PackWriter;
import org.scoutfs.archive.store.SmallObjects;
import org.scoutfs.archive.store.StoredObject;
import org.scoutfs.archive.stores.Copy;
import org.scoutfs.archive.stores.CopyAccess;
import org.scoutfs.archive.stores.CopyReader;
import org.scoutfs.archive.stores.Inheritance;
import org.scoutfs.archive.stores.StoreSet;
import org.scoutfs.bulk.FileFacts;

/**
 * Does the transfers that give the heir one copy of a retiring store, and notes nothing. All threads, so that many are
 * in flight.
 */
final class CopyTransfers {
    private final StoreSet stores;
    private final ArchiveStore store;
    private final ArchiveStore heir;

    /** What the heir was known to have before: the list of the group, by the keys of the copies. */
    private final Map<String, ArchiveRecord> listed;

    private final Map<Long, FileFacts> files;

    /** The heir's small copies that were read together, and are sound. */
    private final Set<CopyLocation> sound = new HashSet<>();

    private final Set<String> presentPacks = ConcurrentHashMap.newKeySet();

    /** What became of one copy. */
    sealed interface Outcome {}

    /** The heir had a sound copy of these contents. */
    record Found(ArchiveRecord record) implements Outcome {}

    /** The heir has got an object for it, which was read back. */
    record Written(CopyLocation place) implements Outcome {}

    /** It was read, and goes into a pack. */
    record Small(PackWriter.Encoded object) implements Outcome {}

    record Unreadable(IOException why) implements Outcome {}

    /** The heir lacks it, and it was not to be read now. */
    record Postponed() implements Outcome {}

    /** Reads the small copies that the heir may have of a group. */
    CopyTransfers(
            StoreSet stores,
            ArchiveStore store,
            ArchiveStore heir,
            Map<String, ArchiveRecord> listed,
            Map<Long, FileFacts> files,
            Collection<Needed> copies)
            throws IOException {
        this.stores = stores;
        this.store = store;
        this.heir = heir;
        this.listed = listed;
        this.files = files;
        List<CopyLocation> places = copies.stream()
                .filter(copy -> !listed.containsKey(Inheritance.key(copy.record())))
                .flatMap(copy -> copy.twins().stream())
                .map(ArchiveRecord::place)
                .distinct()
                .toList();
        for (SmallObjects neighbours : SmallObjects.group(places)) {
            neighbours.read(heir).forEach(contents -> sound.add(contents.place()));
        }
    }

    /** Returns how many bytes {@link #transfer} will probably move; 0 if it is not worth a thread. */
    long bytes(Needed copy) {
        boolean known = listed.containsKey(Inheritance.key(copy.record()))
                || copy.twins().stream().anyMatch(twin -> sound.contains(twin.place()));
        return known ? 0 : copy.record().size();
    }

    /** @param reads whether the retiring store may be asked for it */
    Outcome transfer(Needed copy, boolean reads) throws IOException {
        FileFacts file = files.get(copy.record().object().ino());
        List<ArchiveRecord> candidates = new ArrayList<>(copy.twins());
        ArchiveRecord before = listed.get(Inheritance.key(copy.record()));
        if (before != null) {
            candidates.addFirst(before);
        }
        for (ArchiveRecord candidate : candidates) {
            if ((file == null || !DamagedCopies.isMarked(file, candidate))
                    && isSound(candidate.place(), candidate.equals(before))) {
                return new Found(candidate);
            }
        }
        return reads ? copy(copy, file) : new Postponed();
    }

    /** @param wasRead whether this or an earlier run has read it back already */
    private boolean isSound(CopyLocation place, boolean wasRead) throws IOException {
        try {
            if (sound.contains(place) || wasRead && presentPacks.contains(place.object())) {
                return true;
            }
            if (heir.inspect(place).name().equals(place.object())) {
                presentPacks.add(place.object());
            }
            if (!wasRead) {
                readBack(place);
            }
            return true;
        } catch (ObjectException e) {
            return false;
        }
    }

    private void readBack(CopyLocation place) throws IOException {
        try (StoredObject object = heir.open(place)) {
            object.readAll();
        } catch (ColdObjectException e) {
            // The server has compared its checksum, and inspect its length.
        }
    }

    private Outcome copy(Needed needed, @Nullable FileFacts file) throws IOException {
        ArchiveRecord record = needed.record();
        CopyLocation place;
        try (CopyReader source = open(needed, file)) {
            if (heir.isPacked() && record.size() <= PackWriter.FILE_BYTES) {
                return readSmall(record, source);
            }
            Copier copier = new Copier(heir, () -> false);
            place = Objects.requireNonNull(copier.copy(record.object().ino(), source, record.mtime(), null))
                    .place();
        } catch (Copier.SourceException e) {
            return new Unreadable(e.why());
        }
        heir.makeDurable(heir.inspect(place));
        readBack(place);
        return new Written(place);
    }

    private static Outcome readSmall(ArchiveRecord record, CopyReader source) {
        try {
            MemorySegment contents = source.readPart(0, MemorySegment.ofArray(new byte[(int) source.size()]));
            return new Small(PackWriter.encode(record.object(), contents));
        } catch (IOException e) {
            return new Unreadable(e);
        }
    }

    /** Any other store with the same contents stands in for a damaged or cold copy. */
    private CopyReader open(Needed needed, @Nullable FileFacts file) throws Copier.SourceException {
        List<Copy> copies = new ArrayList<>();
        needed.places().forEach(place -> copies.add(new Copy(store, place)));
        ArchiveRecord record = file == null ? null : ArchiveRecord.of(file, store);
        if (file != null && record != null && needed.places().contains(record.place())) {
            for (ArchiveStore other : stores.all()) {
                ArchiveRecord twin = other.id() == store.id() ? null : ArchiveRecord.of(file, other);
                if (twin != null && InheritedCopies.isTwin(record, twin)) {
                    copies.add(new Copy(other, twin.place()));
                }
            }
        }
        try {
            return stores.read(copies, CopyAccess.EARLIER);
        } catch (IOException e) {
            throw new Copier.SourceException(e);
        }
    }
}
