package org.scoutfs.archive.agent;

import java.io.IOException;
import java.io.InterruptedIOException;
import java.io.PrintWriter;
import java.io.Writer;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import org.jspecify.annotations.Nullable;
import org.scoutfs.archive.AgentLog;
import org.scoutfs.archive.rules.ContentSums;
import org.scoutfs.archive.rules.Exclusion;
import org.scoutfs.archive.rules.FileStatus;
import org.scoutfs.archive.rules.PendingReview;
import org.scoutfs.archive.rules.Rule;
import org.scoutfs.archive.rules.RuleBook;
import org.scoutfs.archive.store.ArchiveRecord;
import org.scoutfs.archive.store.ArchiveSettings;
import org.scoutfs.archive.store.ArchiveStore;
import org.scoutfs.archive.store.History;
import org.scoutfs.archive.store.KnownStore;
import org.scoutfs.archive.store.StorePosition;
import org.scoutfs.archive.volume.ChangeIndex;
import org.scoutfs.archive.volume.CommittedChanges;
import org.scoutfs.archive.volume.Volume;
import org.scoutfs.archive.volume.VolumeFile;
import org.scoutfs.archive.volume.VolumeIndexes;
import org.scoutfs.archive.volume.VolumeIndexes.Marked;
import org.scoutfs.bulk.FileFacts;
import org.scoutfs.catalog.CatalogInode;
import org.scoutfs.catalog.CatalogRecord;
import org.scoutfs.error.FsException;
import org.scoutfs.format.IndexMark;
import org.scoutfs.format.InodeItem;
import org.scoutfs.fs.Modes;

/**
 * The files that a store still lacks: those that have changed since the agent's last pass, and those that the agent
 * could not archive. At most {@link #MAX_SAMPLES} files of each kind are opened, and the totals are extrapolated from
 * them.
 *
 * @param files the number of files: at most {@link #MAX_FILES} changed ones, plus those that could not be archived
 * @param bytes their total size
 * @param diskOnly the space of those that have no copy at all; null for a store that gets no more copies
 * @param oldestSeconds the Unix time of the oldest change, or 0 if there is no file. It is a ctime, because a copied
 *     file may have an older modification time
 * @param more whether there may be more files: counting stopped before the last changed one, or excluded files await a
 *     review
 * @param lacksReleased whether some of the files are released, and have never had a copy in this store. Such files have
 *     fewer copies than their rule asks for, as while a new store is filled
 */
public record ArchiveBacklog(
        long fsid,
        long files,
        long bytes,
        @Nullable DiskOnly diskOnly,
        long oldestSeconds,
        boolean more,
        boolean lacksReleased) {
    static final int MAX_SAMPLES = 1000;
    static final int MAX_FILES = 100_000;
    private static final int BATCH = 1000;

    /** Whether the figures are extrapolated from some of the files. */
    public boolean isEstimate() {
        return files > MAX_SAMPLES;
    }

    /** Returns the words to print before {@link #files}: "at least ", "about ", or nothing if the count is exact. */
    public String qualifier() {
        return more ? "at least " : isEstimate() ? "about " : "";
    }

    /**
     * Returns the backlog of an open store. The result has no files and no {@link #more} only if the store lacks
     * nothing that was committed.
     */
    public static ArchiveBacklog of(Volume volume, ArchiveStore store) throws FsException, IOException {
        KnownStore known = ArchiveSettings.read(volume).store(store.id());
        if (known != null && known.state().isEnded()) {
            // No file waits for a store that gets no more copies.
            return new ArchiveBacklog(volume.fsid(), 0, 0, null, 0, false, false);
        }
        long stable = volume.stableSeq();
        StorePosition position = History.position(volume, store);
        // This is asked first, because a review may make files due and end while they are listed.
        boolean unreviewed = awaitsReview(volume, store);
        Set<Long> due = new LinkedHashSet<>(dueByRule(volume, store));
        due.removeAll(position.again());
        due.addAll(changed(volume, position));
        List<Long> inos = List.copyOf(due);
        Part all = Part.listed(volume, position, inos);
        if (all.files <= MAX_SAMPLES && !all.more) {
            // The index lists only a few files, so those not yet in it are counted too: one that is written
            // continuously may have most of the bytes.
            due.addAll(position.again());
            all = all.plus(unlisted(volume, store, stable, all.files == 0 ? Set.of() : due));
        }
        return all.backlog(
                volume,
                unreviewed && all.files == 0,
                lacksReleased(volume, store, List.copyOf(position.again())) || lacksReleased(volume, store, inos));
    }

    /**
     * Returns whether a sample of the files has a released one that should have a record for the store, and has none.
     */
    private static boolean lacksReleased(Volume volume, ArchiveStore store, List<Long> inos) throws FsException {
        VolumeIndexes indexes = volume.indexes();
        IndexMark excluded = Exclusion.mark(store.id(), false);
        return !inos.isEmpty()
                && indexes.facts(sample(inos), false, (_, _) -> {}).stream()
                        .anyMatch(file -> VolumeFile.State.of(file).offline() > 0
                                && ArchiveRecord.of(file, store) == null
                                && !file.marks(IndexMark.Kind.EXCLUDED).contains(excluded));
    }

    /**
     * Returns at most {@link #MAX_SAMPLES} of the files. The first is always among them, because it has waited longest.
     */
    private static List<Long> sample(List<Long> inos) {
        int step = Math.max(1, Math.ceilDiv(inos.size(), MAX_SAMPLES));
        return IntStream.iterate(0, i -> i < inos.size(), i -> i + step)
                .mapToObj(inos::get)
                .toList();
    }

    /** Returns the files that a rule had excluded from the store, and that the current rules send there. */
    private static List<Long> dueByRule(Volume volume, ArchiveStore store) throws FsException {
        VolumeIndexes indexes = volume.indexes();
        IndexMark due = Exclusion.mark(store.id(), true);
        List<Long> inos = new ArrayList<>();
        for (Marked next = new Marked(due, 0); inos.size() < MAX_FILES; ) {
            List<Marked> batch = indexes.marked(next, BATCH).stream()
                    .filter(entry -> entry.mark().equals(due))
                    .toList();
            if (batch.isEmpty()) {
                break;
            }
            // Files that already have their copy are filtered out, because their mark stays until the agent next
            // reviews the marks.
            indexes.facts(batch.stream().map(Marked::ino).toList(), false, (_, _) -> {}).stream()
                    .map(FileStatus::seenByUser)
                    .filter(file -> file.hasContents() && file.current(store) == null)
                    .forEach(file -> inos.add(file.ino()));
            next = batch.getLast().next();
        }
        return inos;
    }

    private static boolean awaitsReview(Volume volume, ArchiveStore store) throws FsException {
        RuleBook book = RuleBook.of(
                volume,
                new AgentLog(new PrintWriter(Writer.nullWriter()), new PrintWriter(Writer.nullWriter()), false));
        return PendingReview.mayMakeDue(volume, book, store.id());
    }

    static ArchiveBacklog of(Volume volume, StorePosition position) throws FsException {
        return Part.listed(volume, position, changed(volume, position)).backlog(volume, false, false);
    }

    private static List<Long> changed(Volume volume, StorePosition position) throws FsException {
        List<Long> inos = new ArrayList<>();
        ChangeIndex index = new ChangeIndex(volume, ChangeIndex.after(position.seq(), position.ino()), BATCH);
        while (inos.size() < MAX_FILES && inos.addAll(index.nextInos())) {
            // Empty: the loop's condition collects the inodes, up to the end of the index or MAX_FILES.
        }
        return inos;
    }

    /**
     * Counts the unarchived files whose committed changes are not yet in the index of changed files. That index ends
     * before the oldest open transaction of any mount.
     */
    private static Part unlisted(Volume volume, ArchiveStore store, long stableSeq, Set<Long> counted)
            throws FsException, IOException {
        Map<Long, InodeItem> found = new HashMap<>();
        try (CommittedChanges changes = volume.changes()) {
            if (changes != null) {
                changes.read(stableSeq, record -> {
                    if (record.kind() == CatalogRecord.Kind.INODE
                            && found.size() < MAX_FILES
                            && !counted.contains(record.ino())) {
                        CatalogInode inode = CatalogInode.decode(record.value());
                        InodeItem item = inode.item();
                        ArchiveRecord archived = ArchiveRecord.of(record.ino(), inode, store);
                        if (Modes.isRegular(item.mode())
                                && item.size() > 0
                                && item.nlink() > 0
                                && (archived == null || !archived.covers(item))) {
                            found.put(record.ino(), item);
                        }
                    }
                });
            }
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            throw new InterruptedIOException("interrupted while the last changes were read");
        }
        return new Part(
                found.size(),
                found.values().stream().mapToLong(InodeItem::size).sum(),
                Part.of(volume, List.copyOf(found.keySet())).diskOnly,
                found.values().stream()
                        .mapToLong(item -> item.ctime().seconds())
                        .min()
                        .orElse(0),
                found.size() >= MAX_FILES);
    }

    /** The totals of some of the files, with the meanings that they have in the backlog. */
    private record Part(long files, long bytes, DiskOnly diskOnly, long oldest, boolean more) {
        /** Returns the totals of some changed files, and of those that the agent has to try again. */
        static Part listed(Volume volume, StorePosition position, List<Long> inos) throws FsException {
            Part all = of(volume, List.copyOf(position.again())).plus(of(volume, inos));
            long files =
                    all.files + position.unarchivedFiles() - position.again().size();
            boolean more = inos.size() >= MAX_FILES
                    || files == 0 && Math.max(inos.size(), position.again().size()) > MAX_SAMPLES;
            return new Part(files, all.bytes, all.diskOnly, all.oldest, more);
        }

        Part plus(Part other) {
            long first = oldest == 0 || other.oldest == 0 ? oldest + other.oldest : Math.min(oldest, other.oldest);
            return new Part(
                    files + other.files, bytes + other.bytes, diskOnly.plus(other.diskOnly), first, more || other.more);
        }

        ArchiveBacklog backlog(Volume volume, boolean unreviewed, boolean lacksReleased) {
            return new ArchiveBacklog(volume.fsid(), files, bytes, diskOnly, oldest, more || unreviewed, lacksReleased);
        }

        /** Estimates the totals for a list of files from a sample. */
        static Part of(Volume volume, List<Long> inos) throws FsException {
            if (inos.isEmpty()) {
                return new Part(0, 0, DiskOnly.NONE, 0, false);
            }
            List<Long> sample = sample(inos);
            ArchiveSettings settings = ArchiveSettings.read(volume);
            Set<Long> unusable = settings.unusable();
            long files = 0;
            long bytes = 0;
            Map<Set<IndexMark>, Long> diskOnly = new HashMap<>();
            long oldest = Long.MAX_VALUE;
            for (FileFacts facts : volume.indexes().facts(sample, false, VolumeIndexes.Failed.THROW)) {
                FileStatus file = new FileStatus(facts, Rule.UNKNOWN, Set.of(), unusable);
                if (file.hasContents()) {
                    VolumeFile.State state = file.state();
                    files++;
                    bytes += state.size();
                    oldest = Math.min(oldest, state.ctime().seconds());
                    if (file.copies().isEmpty() && !isSummed(facts)) {
                        diskOnly.merge(exclusions(facts), state.online() * VolumeFile.BLOCK, Long::sum);
                    }
                }
            }
            double share = (double) inos.size() / sample.size();
            diskOnly.replaceAll((_, sampled) -> Math.round(sampled * share));
            return new Part(
                    Math.round(files * share),
                    Math.round(bytes * share),
                    new DiskOnly(diskOnly),
                    files == 0 ? 0 : oldest,
                    false);
        }

        /** Whether the total of the files that a rule keeps out of all stores has this one. */
        private static boolean isSummed(FileFacts file) {
            return file.attribute(ContentSums.EXCLUDED) != null;
        }

        private static Set<IndexMark> exclusions(FileFacts file) {
            return file.marks(IndexMark.Kind.EXCLUDED).stream()
                    .filter(mark -> mark.equals(Exclusion.mark(mark.low(), false)))
                    .collect(Collectors.toSet());
        }
    }
}
