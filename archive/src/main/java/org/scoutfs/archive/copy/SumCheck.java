package org.scoutfs.archive.copy;

import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import org.jspecify.annotations.Nullable;
import org.scoutfs.archive.store.ArchiveRecord;
import org.scoutfs.archive.store.ArchiveSettings;
import org.scoutfs.archive.store.ArchiveStore;
import org.scoutfs.archive.store.ContentsSum;
import org.scoutfs.archive.store.GivenSum;
import org.scoutfs.archive.volume.Volume;
import org.scoutfs.archive.volume.VolumeFile;
import org.scoutfs.archive.volume.VolumeIndexes;
import org.scoutfs.bulk.AttributeChange;
import org.scoutfs.bulk.FileFacts;
import org.scoutfs.error.FsException;

/** Compares the {@link GivenSum} of a file, as it was just read, with the sum of a copy. */
final class SumCheck {
    private static final SumCheck NONE = new SumCheck(null);

    private final @Nullable FileFacts file;
    private final String given;

    private SumCheck(@Nullable FileFacts file) {
        this.file = file;
        this.given = file == null ? "" : GivenSum.of(file.attribute(FileFacts.GIVEN_SUM));
    }

    static SumCheck of(FileFacts file) {
        return new SumCheck(file);
    }

    static SumCheck of(Volume volume, long ino) throws FsException {
        return of(volume, List.of(ino), VolumeIndexes.Failed.THROW).getOrDefault(ino, NONE);
    }

    /**
     * Returns the checks for several files, by inode number. Files that cannot be read or have no name are left out.
     */
    static Map<Long, SumCheck> of(Volume volume, List<Long> inos) throws FsException {
        return of(volume, inos, (_, _) -> {});
    }

    private static Map<Long, SumCheck> of(Volume volume, List<Long> inos, VolumeIndexes.Failed failed)
            throws FsException {
        Map<Long, SumCheck> checks = new HashMap<>();
        volume.indexes().facts(inos, false, failed).forEach(file -> checks.put(file.ino(), new SumCheck(file)));
        return checks;
    }

    /** Returns the facts that were read; null if the file has no name. */
    @Nullable
    FileFacts facts() {
        return file;
    }

    /** Whether the user has given a valid sum to compare with. */
    boolean isGiven() {
        return GivenSum.isSum(given);
    }

    boolean isMarked() {
        return file != null && file.attribute(GivenSum.WRONG_MARK) != null;
    }

    /** Whether a sum is computed when the file is copied from the volume. It is not if the holes are too large. */
    boolean isSummed(VolumeFile.State state) {
        return ContentsSum.isAffordable(state.size(), holeBytes(state), isGiven());
    }

    private static long holeBytes(VolumeFile.State state) {
        return state.size() - Settling.copiedBytes(state.size(), state.online() + state.offline());
    }

    /**
     * Returns a new record with its sums added. If the sum could not be computed, it is taken from the record of
     * another store.
     */
    ArchiveRecord complete(ArchiveRecord record, String sha256) {
        if (file == null) {
            return record.withSums(sha256, "");
        }
        String sum = !sha256.isEmpty()
                ? sha256
                : ArchiveRecord.copies(file).stream()
                        .filter(other -> other.version() == record.version()
                                && !other.sha256().isEmpty())
                        .map(ArchiveRecord::sha256)
                        .findFirst()
                        .orElse("");
        return record.withSums(sum, given.equals(sum) ? "" : GivenSum.earlier(file, record.version()));
    }

    /**
     * Whether the given sum allows a copy to become the file's record. A released file is always accepted, because it
     * has counted as archived before: each store gets its record, and verification reports a wrong sum.
     */
    boolean accepts(ArchiveRecord copy) {
        return file == null
                || given.isEmpty()
                || given.equals(copy.sha256())
                || given.equals(GivenSum.earlier(file, copy.version()))
                || file.stat().offlineBlocks() > 0
                        && !ArchiveRecord.copies(file).isEmpty();
    }

    /**
     * Returns the interim copy of the present data version if a new copy would be refused for the same wrong sum; else
     * null.
     */
    @Nullable
    ArchiveRecord refusedBefore(ArchiveStore store, VolumeFile.State state) {
        ArchiveRecord interim = file == null
                ? null
                : ArchiveRecord.parseIfOwn(file.attribute(ArchiveRecord.interimName(store)), file.ino(), store);
        return interim != null && interim.covers(state) && !accepts(interim) && !lacksSum(interim, state)
                ? interim
                : null;
    }

    /** Whether a copy has no sum, although a copy made now would get one. */
    boolean lacksSum(ArchiveRecord copy, VolumeFile.State state) {
        return copy.sha256().isEmpty() && isSummed(state);
    }

    /**
     * Whether a usable store already has this data version with other bytes, and none with these. They have then
     * changed on the data device.
     */
    boolean contradictsRecords(ArchiveRecord copy) {
        if (file == null || file.attributes().isEmpty()) {
            return false;
        }
        Set<Long> unusable = ArchiveSettings.unusable(file);
        List<ArchiveRecord> others = ArchiveRecord.copies(file).stream()
                .filter(other ->
                        !unusable.contains(other.store()) && !other.sha256().isEmpty())
                .toList();
        return !others.isEmpty() && others.stream().allMatch(copy::contradicts);
    }

    String whyNot(ArchiveRecord copy) {
        return GivenSum.whyRejected(given, copy.sha256());
    }

    /**
     * Sets or removes the mark that says that the file's given sum is wrong.
     *
     * @param sha256 the real sum of the contents; null removes the mark
     */
    void mark(Volume volume, @Nullable String sha256) throws FsException {
        if (file != null && !Objects.equals(file.attribute(GivenSum.WRONG_MARK), sha256)) {
            volume.indexes()
                    .change(
                            List.of(new AttributeChange(file.ino(), GivenSum.WRONG_MARK, sha256)),
                            VolumeIndexes.Failed.THROW);
        }
    }
}
