package org.scoutfs.archive.rules;

import java.util.List;
import java.util.Objects;
import java.util.Set;
import java.util.TreeSet;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;
import org.scoutfs.archive.store.ArchiveRecord;
import org.scoutfs.archive.store.ArchiveSettings;
import org.scoutfs.archive.store.ArchiveStore;
import org.scoutfs.archive.store.Copy;
import org.scoutfs.archive.store.DamagedCopies;
import org.scoutfs.archive.store.GivenSum;
import org.scoutfs.archive.store.OfflineContents;
import org.scoutfs.archive.volume.VolumeFile;
import org.scoutfs.bulk.FileFacts;
import org.scoutfs.format.OfflineVersion;

/**
 * Which copies a file has, and which it needs. The status is computed from the facts of the file alone, without asking
 * any store.
 *
 * <p>A copy counts only if it has the present contents, its store is not lost or retired, and it is not known to be
 * damaged.
 *
 * @param wanted the ids of the stores in which the file's rule requires a copy
 * @param unusable the ids of the stores whose copies do not count
 */
public record FileStatus(FileFacts facts, Rule rule, Set<Long> wanted, Set<Long> unusable) {
    /**
     * Returns the status of a file with a known rule.
     *
     * @param all the ids of the stores that get a copy unless the rule names its own
     */
    public static FileStatus of(RuledFile file, Set<Long> all, Set<Long> unusable) {
        return new FileStatus(
                file.facts(),
                file.rule(),
                Objects.requireNonNullElse(file.rule().stores(), all),
                unusable);
    }

    /**
     * Returns the status as far as an ordinary user can know it: without the rule, and without the stores that the rule
     * requires.
     */
    public static FileStatus seenByUser(FileFacts facts) {
        return new FileStatus(facts, Rule.UNKNOWN, Set.of(), ArchiveSettings.unusable(facts));
    }

    public long ino() {
        return facts.ino();
    }

    public VolumeFile.State state() {
        return VolumeFile.State.of(facts);
    }

    /**
     * Whether the file has contents to copy. Empty files and all that are not regular files are kept only in the
     * catalog.
     */
    public boolean hasContents() {
        return facts.stat().isRegular() && facts.stat().size() > 0;
    }

    /**
     * Returns the file's record for one store if it is of the present contents, whether or not that copy counts; else
     * null.
     */
    public @Nullable ArchiveRecord current(ArchiveStore store) {
        ArchiveRecord record = ArchiveRecord.of(facts, store);
        return record != null && record.covers(state()) ? record : null;
    }

    /** Whether the archiver of a store has to copy the file. It replaces a damaged copy only if a repair asks it to. */
    public boolean needsCopyIn(ArchiveStore store) {
        ArchiveRecord copy = current(store);
        return hasContents()
                && rule.includes(store.id())
                && (copy == null || isDamaged(copy) && Exclusion.isMarked(facts, store.id()));
    }

    /** Returns the copies of the present contents that count. */
    public List<ArchiveRecord> copies() {
        return ArchiveRecord.copies(facts).stream().filter(this::counts).toList();
    }

    private boolean counts(ArchiveRecord record) {
        // The copies of a released file count even if they lack the given sum, because they are all that is left.
        return !unusable.contains(record.store())
                && !isDamaged(record)
                && (facts.stat().offlineBlocks() > 0 || !hasOtherSum(record));
    }

    public boolean isDamaged(ArchiveRecord record) {
        return DamagedCopies.isMarked(facts, record);
    }

    /** Whether a copy of the present contents in a usable store is known to be damaged. */
    public boolean hasDamagedCopy() {
        return ArchiveRecord.copies(facts).stream()
                .anyMatch(record -> !unusable.contains(record.store()) && isDamaged(record));
    }

    /**
     * Returns the stores in which the file's rule requires a copy, but that have no record of the present contents, or
     * are not usable.
     */
    public Set<Long> lacking() {
        Set<Long> lacking = new TreeSet<>(wanted);
        ArchiveRecord.copies(facts).stream()
                .filter(record -> !unusable.contains(record.store()))
                .forEach(record -> lacking.remove(record.store()));
        return lacking;
    }

    /**
     * Whether the file's rule requires at least one copy, and each required store has a record of the present contents.
     */
    public boolean isInAllStores() {
        return !wanted.isEmpty() && lacking().isEmpty();
    }

    /**
     * Returns the status by which the file is released. An unchanged file that was staged needs only the copy that it
     * came from.
     *
     * @param lastResort whether that also holds for a file that lacks a copy, or has a damaged one
     */
    public FileStatus forRelease(boolean lastResort) {
        List<ArchiveRecord> copies = copies();
        Set<Long> stores = copies.stream().map(ArchiveRecord::store).collect(Collectors.toSet());
        return copies.stream()
                .filter(copy -> Copy.wasRecalled(facts, copy))
                .filter(copy ->
                        lastResort ? !wanted.isEmpty() : wanted.contains(copy.store()) && stores.containsAll(wanted))
                .map(copy -> withWanted(Set.of(copy.store())))
                .findFirst()
                .orElse(this);
    }

    public FileStatus withWanted(Set<Long> stores) {
        return new FileStatus(facts, rule, stores, unusable);
    }

    /**
     * Whether the file still has the copies that its rule needed in an earlier status: none has since been replaced,
     * found damaged, or given up with its store.
     */
    public boolean keepsCopiesOf(FileStatus earlier, Set<Long> givenUpStores) {
        List<ArchiveRecord> present = ArchiveRecord.copies(facts);
        return ArchiveRecord.copies(earlier.facts).stream()
                .filter(copy -> earlier.wanted.contains(copy.store()))
                .allMatch(copy -> !givenUpStores.contains(copy.store())
                        && (earlier.isDamaged(copy) || !isDamaged(copy))
                        && present.stream()
                                .anyMatch(other -> other.store() == copy.store()
                                        && other.location().equals(copy.location())));
    }

    /** Whether the contents do not have the SHA-256 that a user has given. */
    public boolean hasWrongSum() {
        if (facts.attribute(FileFacts.GIVEN_SUM) == null) {
            return false;
        }
        List<ArchiveRecord> records = ArchiveRecord.copies(facts);
        return records.stream().anyMatch(this::hasOtherSum)
                || records.isEmpty() && facts.attribute(GivenSum.WRONG_MARK) != null;
    }

    private boolean hasOtherSum(ArchiveRecord record) {
        return GivenSum.differs(facts.attribute(FileFacts.GIVEN_SUM), record);
    }

    /** Returns the records, in any store, that have the contents of the offline blocks; none if the file is online. */
    public List<ArchiveRecord> offlineCopies() {
        if (!hasContents() || facts.stat().offlineBlocks() == 0) {
            return List.of();
        }
        List<ArchiveRecord> records = ArchiveRecord.all(facts);
        OfflineContents contents = OfflineContents.of(ino(), facts.attribute(OfflineVersion.NAME), state(), records);
        return records.stream()
                .filter(record -> record.version() == contents.version() || contents.grewSince(record))
                .toList();
    }

    /** Whether the file is offline, and its contents are only in stores that are not usable. */
    public boolean isStranded() {
        List<ArchiveRecord> records = offlineCopies();
        return !records.isEmpty() && records.stream().allMatch(record -> unusable.contains(record.store()));
    }

    /** Returns whether the file's rule is known, and keeps it out of a store. */
    public boolean isBarredFrom(long store) {
        return !rule.includes(store) && !rule.lacksStore() && !rule.name().equals(Rule.UNKNOWN.name());
    }

    /** Returns the stores in use that have a copy of any version, although the rule allows none there. */
    public Set<Long> misplaced() {
        return ArchiveRecord.valid(facts).keySet().stream()
                .map(ArchiveRecord::store)
                .filter(store -> !unusable.contains(store) && isBarredFrom(store))
                .collect(Collectors.toCollection(TreeSet::new));
    }

    public RuledFile ruled() {
        return new RuledFile(facts, rule);
    }
}
