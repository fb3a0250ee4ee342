package org.scoutfs.archive.verify;

import java.io.IOException;
import java.lang.foreign.Arena;
import java.lang.foreign.MemorySegment;
import java.util.Optional;
import java.util.function.LongConsumer;
import java.util.function.LongPredicate;
import org.jspecify.annotations.Nullable;
import org.scoutfs.archive.record.ArchiveRecord;
import org.scoutfs.archive.storage.ColdObjectException;
import org.scoutfs.archive.storage.ObjectException;
import org.scoutfs.archive.store.ArchiveStore;
import org.scoutfs.archive.store.ContentsSum;
import org.scoutfs.archive.store.CopyLocation;
import org.scoutfs.archive.store.DamagedObjectException;
import org.scoutfs.archive.store.StoredObject;
import org.scoutfs.archive.store.UnloadedException;
import org.scoutfs.archive.volume.VolumeFile;
import org.scoutfs.bulk.FileFacts;
import org.scoutfs.error.FsException;

/**
 * Verifies the copies of the volume's files, one at a time. A copy that is cold or on tape is only compared with its
 * recorded checksum or index. Not thread-safe.
 */
final class PresentCopies {
    private static final long PART = ArchiveStore.PART_BYTES;

    /**
     * The limit for the holes of a mostly sparse copy whose SHA-256 is recomputed, because hashing zeros takes time
     * that no budget counts. With more holes, only the checksums of the parts are checked.
     */
    private static final long MAX_REHASHED_HOLE_BYTES = 4 * PART;

    private final ArchiveStore store;
    private final SoundCopies sound;
    private final TableRenewal tables;
    private final LongPredicate hadDamage;
    private final boolean restoreCold;
    private long suspect;

    /** @param hadDamage whether a file has a note or a mark of damage */
    PresentCopies(
            ArchiveStore store, SoundCopies sound, TableRenewal tables, LongPredicate hadDamage, boolean restoreCold) {
        this.store = store;
        this.sound = sound;
        this.tables = tables;
        this.hadDamage = hadDamage;
        this.restoreCold = restoreCold;
    }

    /** Returns how many copies on suspect cartridges were checked against the indexes, without being read. */
    long suspect() {
        return suspect;
    }

    /**
     * Verifies one copy by reading it or, if it is cold or on tape, by comparing it.
     *
     * @param record the record that refers to this location; null if there is none
     * @param current whether the record covers the file's current contents
     * @param early the result that {@link #readEarly} has just produced, or null
     * @return whether a damage note for the copy may be removed
     */
    boolean readOrCompare(
            VolumeFile file,
            CopyLocation location,
            @Nullable ArchiveRecord record,
            boolean current,
            @Nullable Read early)
            throws FsException, IOException {
        String expected = record == null ? "" : record.sha256();
        String given = current ? file.record(FileFacts.GIVEN_SUM) : null;
        String sum;
        try {
            sum = read(location, expected, current && (sound.addsSums() || given != null), early);
        } catch (UnloadedException e) {
            return compareWithIndexes(location);
        } catch (ColdObjectException e) {
            if (restoreCold) {
                store.storage().orderRestore(e.name());
                throw e;
            }
            store.tables().compareRefused(location);
            sound.countCompared(location);
            return false;
        }
        if (record != null && current && !sum.isEmpty()) {
            ArchiveRecord complete = record.withSums(sum, record.earlierSum());
            sound.compareGivenSum(given, complete);
            if (expected.isEmpty()) {
                sound.addSum(complete);
            }
        }
        return true;
    }

    /**
     * Checks a copy on tape against the tape store's indexes, without reading it. An intact index does not cancel an
     * earlier read failure.
     *
     * @return whether a damage note for the copy may be removed
     */
    private boolean compareWithIndexes(CopyLocation location) throws IOException {
        store.inspect(location);
        if (isSuspect(location)) {
            if (hadDamage.test(location.name().ino())) {
                store.requireTrusted(location);
            }
            suspect++;
        }
        sound.countCompared(location);
        return true;
    }

    boolean isSuspect(CopyLocation location) throws IOException {
        try {
            store.requireTrusted(location);
            return false;
        } catch (ObjectException e) {
            return true;
        }
    }

    /**
     * A copy that was read and found intact.
     *
     * @param sha256 empty if it is not known
     */
    record Read(CopyLocation location, long size, long dataBytes, String sha256) {}

    /**
     * Reads a copy ahead of time, if its record has a checksum and its checksum table in {@code tables/} need not be
     * rewritten. It records nothing. May be called from any thread.
     *
     * @return empty if the copy must be read again in the normal way, which also reports any error
     */
    static Optional<Read> readEarly(ArchiveStore store, TableRenewal tables, CurrentCopy copy) {
        try {
            if (tables.isStale(copy.place())) {
                return Optional.empty();
            }
            try (StoredObject object = store.open(copy.place())) {
                return Optional.of(read(copy.place(), object, copy.record().sha256(), false, _ -> {}));
            }
        } catch (IOException e) {
            return Optional.empty();
        }
    }

    /**
     * Reads a copy, unless it was read ahead, and counts it as intact.
     *
     * @param expected the expected SHA-256; empty if none is known
     * @param wantsSum whether to compute the SHA-256 even if none is expected
     * @return the SHA-256; empty if it is not known
     */
    private String read(CopyLocation location, String expected, boolean wantsSum, @Nullable Read early)
            throws IOException {
        Read read = early;
        if (read == null || !read.location.equals(location) || !read.sha256.equals(expected)) {
            try (StoredObject object = store.open(location)) {
                object.requireLoaded();
                read = tables.read(
                        location, object, () -> read(location, object, expected, wantsSum, sound::showProgress));
            }
        } else if (location.isInPack()) {
            tables.afterReadInPack(location);
        }
        sound.countRead(location, read.size, read.dataBytes);
        return read.sha256;
    }

    private static Read read(
            CopyLocation location, StoredObject object, String expected, boolean wantsSum, LongConsumer progress)
            throws IOException {
        long stored = object.storedBytes();
        long holes = object.size() - stored;
        boolean summed = expected.isEmpty()
                ? wantsSum && ContentsSum.isAffordable(object.size(), holes, false)
                : holes <= Math.max(stored, MAX_REHASHED_HOLE_BYTES);
        String sum = readAll(object, summed, progress);
        if (summed && !expected.isEmpty() && !expected.equals(sum)) {
            throw new DamagedObjectException("object " + object.where() + " has the SHA-256 " + sum
                    + ", but the file's record says " + expected);
        }
        return new Read(location, object.size(), object.dataBytes(), summed ? sum : expected);
    }

    /** Reads all parts of an object. Returns the SHA-256 of its contents if {@code summed}, and else an empty text. */
    static String readAll(StoredObject object, boolean summed, LongConsumer progress) throws IOException {
        ContentsSum sum = new ContentsSum();
        object.expect(object.endPart());
        try (Arena arena = Arena.ofConfined()) {
            MemorySegment buffer = arena.allocate(Math.min(PART, object.size()));
            for (long part = object.nextStored(0); part < object.endPart(); part = object.nextStored(part + 1)) {
                MemorySegment contents = object.readPart(part, buffer);
                if (summed) {
                    sum.addZeros(part * PART - sum.bytes());
                    sum.add(contents);
                }
                progress.accept(part * PART + contents.byteSize());
            }
        }
        if (summed) {
            sum.addZeros(object.size() - sum.bytes());
        }
        return summed ? sum.text() : "";
    }
}
