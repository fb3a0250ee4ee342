package org.scoutfs.archive.space;

import java.io.IOException;
import java.io.InterruptedIOException;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.concurrent.TimeUnit;
import java.util.function.BooleanSupplier;
import java.util.function.Function;
import java.util.function.LongPredicate;
import java.util.function.ToLongFunction;
import org.jspecify.annotations.Nullable;
import org.scoutfs.archive.AgentCount;
import org.scoutfs.archive.AgentLog;
import org.scoutfs.archive.ArchiveTrouble;
import org.scoutfs.archive.Event;
import org.scoutfs.archive.backend.OrderedRequests;
import org.scoutfs.archive.hosts.ArchiveContext;
import org.scoutfs.archive.hosts.Job;
import org.scoutfs.archive.hosts.SharedQueue;
import org.scoutfs.archive.rules.ContentSums;
import org.scoutfs.archive.rules.FileStatus;
import org.scoutfs.archive.rules.FileStatuses;
import org.scoutfs.archive.rules.Rule;
import org.scoutfs.archive.rules.Stub;
import org.scoutfs.archive.store.ArchiveSettings;
import org.scoutfs.archive.store.ArchiveStore;
import org.scoutfs.archive.store.Copy;
import org.scoutfs.archive.store.StoreSet;
import org.scoutfs.archive.volume.Volume;
import org.scoutfs.archive.volume.VolumeFile;
import org.scoutfs.bulk.AttributeChange;
import org.scoutfs.bulk.FileFacts;
import org.scoutfs.bulk.FileRequest;
import org.scoutfs.common.command.Failures;
import org.scoutfs.error.FsException;
import org.scoutfs.format.IndexMark;
import org.scoutfs.format.SpaceDemand;

/**
 * Releases files that are due and whose present data version is in all stores of their rule. Whether a file is due is
 * decided from its rule, pins and records alone. Only then does the {@link CopyCheck} run, and finally the volume
 * compares the data version once more. Every file needs enough {@link LastingCopies}. Of a file that was staged and has
 * not changed, {@linkplain FileStatus#forRelease only one} is checked. Not thread-safe.
 */
public final class Releaser {
    /** The total size of the small files that are checked together. */
    private static final long BATCH_BYTES = 8 << 20;

    /** The total size of the checked files that are freed together, unless programs wait for space. */
    private static final long FREED_BYTES = 64 << 20;

    /** The time between two commits of freed space while programs wait for space. */
    private static final long COMMIT_NANOS = TimeUnit.MILLISECONDS.toNanos(200);

    /** How long checked files may be freed before their records and their stores are compared again. */
    private static final long DUE_NANOS = TimeUnit.SECONDS.toNanos(5);

    private final ArchiveContext context;
    private final Volume volume;
    private final StoreSet stores;
    private final AgentLog log;
    private final FileStatuses statuses;
    private final boolean dryRun;
    private final Holds holds;
    private final ReleaseChecker checks;
    private final SharedQueue<FileStatus> queue;

    private long committedNanos;

    /** How files that are due are released. */
    private enum Way {
        /** The agents of other hosts may release some of the files. */
        SHARED,
        HERE,
        /** The file was named by an administrator; see {@link #releaseNamed}. */
        NAMED
    }

    /** The outcome of trying to release one file. */
    public enum Outcome {
        RELEASED,
        /** The file has nothing to release on the data device, or is gone. */
        NOTHING,
        /** The file is in use, or was used too recently. */
        KEPT,
        /** The file's present data version is not archived. */
        NOT_ARCHIVED,
        /** One of the file's stores does not answer, or the hosts see different copies of it. The log says which. */
        STORE_DOWN,
        /** The file has too few {@link LastingCopies}. The log says what to do. */
        TOO_FEW_COPIES,
        /** The file's copies are all on tape, and none was read back yet. */
        NOT_READ_BACK,
        /** The file's rule keeps it online. */
        NEVER,
        PINNED,
        /** The file is being executed. */
        EXECUTED,
        /** The file's copy does not have the sum that a user has given. */
        WRONG_SUM,
        /** The file changed while it was being checked or released. */
        CHANGED,
        /** A copy is not sound, or the volume refuses to release the file. The log says why. */
        REFUSED
    }

    /**
     * The result of trying to release one file.
     *
     * @param blocks the number of blocks that were freed
     * @param keptSeconds how much longer the file stays online if it is not used
     */
    public record Result(Outcome outcome, long blocks, long keptSeconds) {
        static Result of(Outcome outcome) {
            return new Result(outcome, 0, 0);
        }

        static Result kept(long seconds) {
            return new Result(Outcome.KEPT, 0, seconds);
        }
    }

    /**
     * Creates a releaser.
     *
     * @param isStaging whether the file with an inode number is being staged right now
     */
    public Releaser(ArchiveContext context, LongPredicate isStaging, boolean dryRun) throws FsException {
        this.context = context;
        this.volume = context.volume();
        this.stores = context.stores();
        this.log = context.log();
        this.statuses = new FileStatuses(context);
        this.dryRun = dryRun;
        this.holds = new Holds(context, isStaging);

        this.checks = new ReleaseChecker(context, holds, dryRun);
        this.queue = new SharedQueue<>(context, Job.RELEASE, new BatchReleases.Items());
        this.committedNanos = context.clock().nanoTime();
    }

    public FileStatuses statuses() {
        return statuses;
    }

    ArchiveContext context() {
        return context;
    }

    /** Whether copies are being checked for a release, here or by the agents of other hosts. Thread-safe. */
    public boolean isChecking() {
        return checks.isChecking() || queue.hasFilesAway();
    }

    /** Returns why files that are due stay online for lack of copies, and the remedy; else empty. Thread-safe. */
    public String shortage() {
        return holds.shortage();
    }

    StoreSet stores() {
        return stores;
    }

    boolean isStopped() {
        return context.isStopped();
    }

    /**
     * Loads the times at which other processes have staged files. Each store has all these times, so a store that is
     * down is skipped.
     */
    void loadUses() throws IOException {
        for (ArchiveStore store : stores.all()) {
            try {
                if (!stores.isDown(store)) {
                    stores.run(store, store.uses()::load);
                }
            } catch (IOException e) {
                checks.rethrowIfOnlyStore(e);
            }
        }
    }

    /** Withdraws the reports of files that were refused and are gone or released. */
    public void removeObsoleteReports() {
        checks.removeObsolete();
    }

    /**
     * Releases one file if that is safe.
     *
     * @param keepSeconds the file stays online if it was changed, archived or staged within this time
     */
    public Result release(long ino, long keepSeconds) throws FsException, IOException {
        return release(ino, keepSeconds, false);
    }

    /**
     * Releases a file that an administrator has named. It is released even if the data device has other bytes than the
     * copy of the same data version.
     */
    Result releaseNamed(long ino) throws FsException, IOException {
        return release(ino, 0, true);
    }

    private Result release(long ino, long keepSeconds, boolean named) throws FsException, IOException {
        FileStatus file = statuses.read(ino);
        if (file == null) {
            return volume.isOpenable(ino)
                    ? checks.refuse(ino, "its attributes cannot be read", true)
                    : Result.of(Outcome.NOTHING);
        }
        return releaseAll(List.of(file), _ -> keepSeconds, Long.MAX_VALUE, named ? Way.NAMED : Way.HERE)
                .getFirst();
    }

    /**
     * Releases those of the given files that are safe to release.
     *
     * @param keep how long a file with a given rule stays online after its last use, or {@link Rule#NEVER}
     * @param bytes the goal; no further files are considered once the due files add up to it
     * @return the results of the files that were considered, in the order of the list
     * @throws IOException if no store answers
     */
    public List<Result> releaseAll(List<FileStatus> files, ToLongFunction<Rule> keep, long bytes)
            throws FsException, IOException {
        return releaseAll(files, keep, bytes, dryRun ? Way.HERE : Way.SHARED);
    }

    /**
     * Releases files like {@link #releaseAll}, but with no goal, regardless of their last use, and without the help of
     * other hosts.
     */
    List<Result> releaseHere(List<FileStatus> files) throws FsException, IOException {
        return releaseAll(files, _ -> 0, Long.MAX_VALUE, Way.HERE);
    }

    private List<Result> releaseAll(List<FileStatus> files, ToLongFunction<Rule> keep, long bytes, Way way)
            throws FsException, IOException {
        Map<Long, Result> results = new HashMap<>();
        List<FileStatus> due = new ArrayList<>();
        int seen = 0;
        for (long dueBytes = 0; seen < files.size() && dueBytes < bytes; seen++) {
            FileStatus file = files.get(seen).forRelease(false);
            Result held = holds.held(file, keep.applyAsLong(file.rule()));
            if (held != null || checks.isRefused(file)) {
                results.put(file.ino(), held != null ? held : Result.of(Outcome.REFUSED));
                continue;
            }
            dueBytes += Holds.freedBlocks(file) * VolumeFile.BLOCK;
            due.add(file);
        }
        if (way == Way.SHARED) {
            releaseShared(due, results);
        } else {
            release(batches(due), way == Way.NAMED, results);
        }
        return files.subList(0, seen).stream()
                .map(file -> Objects.requireNonNull(results.get(file.ino())))
                .toList();
    }

    private void releaseShared(List<FileStatus> due, Map<Long, Result> results) throws FsException, IOException {
        try {
            queue.runAll(
                    due,
                    own -> release(batches(own), false, results),
                    released -> released.forEach(file -> results.put(file.ino(), countReleased(file))));
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            throw new InterruptedIOException("interrupted while other hosts released files");
        }
    }

    /** Divides files into batches to check: small files together, and each other file alone. */
    private static List<List<FileStatus>> batches(List<FileStatus> files) {
        List<List<FileStatus>> batches = new ArrayList<>();
        List<FileStatus> small = new ArrayList<>();
        long smallBytes = 0;
        for (FileStatus file : files) {
            if (!CopyCheck.isSmall(file.state())) {
                batches.add(List.of(file));
                continue;
            }
            if (small.isEmpty() || smallBytes >= BATCH_BYTES) {
                small = new ArrayList<>();
                smallBytes = 0;
                batches.add(small);
            }
            small.add(file);
            smallBytes += file.state().size();
        }
        return batches;
    }

    private void release(List<List<FileStatus>> batches, boolean named, Map<Long, Result> results)
            throws FsException, IOException {
        List<FileStatus> checked = new ArrayList<>();
        long checkedBytes = 0;
        List<CopyCheck> all =
                batches.stream().map(batch -> checks.of(batch, null)).toList();
        try (OrderedRequests<CopyCheck, CopyCheck> ahead = checks.ahead(all)) {
            for (int i = 0; i < all.size(); i++) {
                CopyCheck check = all.get(i);
                // Free the checked files first if the next check was not started ahead, because it may take hours.
                if (!ahead.isBegun(i) || checkedBytes >= (context.pressure().isUrgent() ? BATCH_BYTES : FREED_BYTES)) {
                    freeChecked(checked, results);
                    checked.clear();
                    checkedBytes = 0;
                }
                checks.await(ahead, i, check);
                for (FileStatus file : check.batch) {
                    Result unsafe =
                            isStopped() ? Result.kept(0) : guarded(file, () -> checks.check(file, check, named));
                    if (unsafe == null) {
                        checked.add(file);
                        checkedBytes += file.state().size();
                    } else {
                        results.put(file.ino(), unsafe);
                    }
                }
            }
        }
        freeChecked(checked, results);
    }

    private void freeChecked(List<FileStatus> checked, Map<Long, Result> results) throws FsException, IOException {
        if (checked.isEmpty()) {
            return;
        }
        // This process may be suspended while it frees files. The time doubles so that a slow mount gets to the end,
        // too.
        List<FileStatus> left = checked;
        for (long validNanos = DUE_NANOS; !left.isEmpty(); validNanos *= 2) {
            long end = context.clock().nanoTime() + validNanos;
            left = free(
                    stillDue(left, now -> holds.held(now, 0), results),
                    () -> context.clock().nanoTime() - end < 0,
                    results);
        }
        if (checked.stream()
                        .anyMatch(file -> Objects.requireNonNull(results.get(file.ino())).outcome == Outcome.RELEASED)
                && context.pressure().isUrgent()
                && context.clock().nanoTime() - committedNanos >= COMMIT_NANOS) {
            volume.sync();
            committedNanos = context.clock().nanoTime();
        }
    }

    /**
     * Releases the parts that programs have already read of files that they are still reading, until {@code bytes} are
     * freed. Returns the number of bytes freed.
     */
    public long releaseBehindReaders(long bytes) throws FsException, IOException {
        long freed = 0;
        for (FileStatus read :
                statuses.read(List.copyOf(context.pressure().uses().keySet()))) {
            FileStatus file = read.forRelease(true);
            if (freed < bytes
                    && !CopyCheck.isSmall(file.state())
                    && holds.isOnlyRead(file)
                    && !checks.isRefused(file)) {
                freed += Objects.requireNonNull(guarded(file, () -> releaseRead(file)))
                                .blocks()
                        * VolumeFile.BLOCK;
            }
        }
        return freed;
    }

    private Result releaseRead(FileStatus file) throws FsException, IOException {
        List<SpaceDemand.Use> readers = context.pressure().uses().getOrDefault(file.ino(), List.of());
        try (VolumeFile open = volume.open(file.ino(), Volume.Access.WRITE)) {
            List<VolumeFile.Range> read =
                    ReadParts.of(open, file.state().size(), file.rule().stub(), readers);
            Result unsafe = read.isEmpty()
                    ? Result.of(Outcome.NOTHING)
                    : checks.check(file, checks.of(List.of(file), read), false);
            if (unsafe != null) {
                return unsafe;
            }
            Result changed = Result.of(Outcome.CHANGED);
            if (stillDue(List.of(file), now -> holds.isOnlyRead(now) ? null : changed, new HashMap<>())
                    .isEmpty()) {
                return changed;
            }
            long bytes = 0;
            for (VolumeFile.Range range : read) {
                open.release(file.state().version(), range);
                bytes += range.to() - range.from();
            }
            log.count(AgentCount.BYTES_RELEASED, bytes);
            context.journal().note(Event.Kind.RELEASE, Event.NOBODY, file.ino(), 0, bytes);
            return new Result(Outcome.RELEASED, bytes / VolumeFile.BLOCK, 0);
        }
    }

    @FunctionalInterface
    private interface FileStep {
        @Nullable
        Result run() throws FsException, IOException;
    }

    /** Runs a step on one file, and turns an error of the volume for that file into a result. */
    private @Nullable Result guarded(FileStatus file, FileStep step) throws FsException, IOException {
        try {
            return step.run();
        } catch (FsException e) {
            if (!volume.isAlive()) {
                throw e;
            }
            return switch (e.errno()) {
                case ESTALE -> Result.of(volume.isOpenable(file.ino()) ? Outcome.CHANGED : Outcome.NOTHING);
                case ENOENT -> Result.of(Outcome.NOTHING);
                case ETXTBSY -> new Result(Outcome.EXECUTED, 0, Holds.IN_USE_SECONDS);
                default -> checks.refuse(file.ino(), Failures.reason(e), true);
            };
        }
    }

    /**
     * Returns the checked files that still have the same rule, data version and copies, and that nothing keeps online.
     * They are read again because a check may take hours.
     *
     * @param hold returns what keeps a file online by its present status; null if nothing does
     */
    private List<FileStatus> stillDue(
            List<FileStatus> checked, Function<FileStatus, @Nullable Result> hold, Map<Long, Result> results)
            throws FsException {
        holds.forgetLocalProofs();
        Set<Long> givenUp = givenUpStores();
        Map<Long, FileStatus> latest = new HashMap<>();
        statuses.read(checked.stream().map(FileStatus::ino).toList()).forEach(file -> latest.put(file.ino(), file));
        List<FileStatus> due = new ArrayList<>();
        for (FileStatus file : checked) {
            FileStatus now = latest.get(file.ino());
            Result held = now == null
                    ? Result.of(volume.isOpenable(file.ino()) ? Outcome.CHANGED : Outcome.NOTHING)
                    : hasChanged(file.facts(), now.facts())
                            ? Result.of(Outcome.CHANGED)
                            : now.keepsCopiesOf(file, givenUp)
                                    ? hold.apply(asChecked(now, file, givenUp))
                                    : Result.of(Outcome.NOT_ARCHIVED);
            if (held == null && Objects.requireNonNull(now).rule().equals(file.rule())) {
                due.add(file);
            } else {
                results.put(file.ino(), held != null ? held : Result.of(Outcome.CHANGED));
            }
        }
        return due;
    }

    /** Returns the present status of a file with the stores that were checked, and without those given up since. */
    private static FileStatus asChecked(FileStatus now, FileStatus checked, Set<Long> givenUp) {
        Set<Long> unusable = new HashSet<>(now.unusable());
        unusable.addAll(givenUp);
        return new FileStatus(now.facts(), now.rule(), checked.wanted(), unusable);
    }

    /** Returns the stores whose copies have stopped counting since this process opened them. */
    private Set<Long> givenUpStores() throws FsException {
        Set<Long> ids = ArchiveSettings.read(volume).unusable();
        ids.removeAll(stores.settings().unusable());
        return ids;
    }

    /** Whether a file has a new data version, or has lost its release request, which a stage request withdraws. */
    private static boolean hasChanged(FileFacts before, FileFacts now) {
        return now.version() != before.version()
                || now.marks(IndexMark.Kind.RELEASE).isEmpty()
                        && !before.marks(IndexMark.Kind.RELEASE).isEmpty();
    }

    /**
     * Frees the blocks of checked files. The volume compares each data version once more.
     *
     * @return the files that were not freed in time
     */
    private List<FileStatus> free(List<FileStatus> files, BooleanSupplier inTime, Map<Long, Result> results)
            throws FsException, IOException {
        List<FileRequest.Item> small = files.stream()
                .filter(file -> !dryRun
                        && CopyCheck.isSmall(file.state())
                        && file.rule().stub().equals(Stub.NONE))
                .map(file -> new FileRequest.Item(file.ino(), file.facts().version()))
                .toList();
        Set<Long> together = small.size() < 2 || !inTime.getAsBoolean() ? Set.of() : volume.releaseFiles(small);
        List<AttributeChange> marks = new ArrayList<>();
        List<FileStatus> late = new ArrayList<>();
        for (FileStatus file : files) {
            if (!together.contains(file.ino()) && !inTime.getAsBoolean()) {
                late.add(file);
                continue;
            }
            Result result = together.contains(file.ino())
                    ? countReleased(file)
                    : Objects.requireNonNull(guarded(file, () -> freeAlone(file)));
            results.put(file.ino(), result);
            if (result.outcome == Outcome.RELEASED && !dryRun) {
                // Remove the online mark, which has the time of last use. If the file is staged before its marks are
                // next reviewed, the old time would make it due for release at once.
                file.facts()
                        .marks(IndexMark.Kind.ONLINE)
                        .forEach(mark -> marks.add(AttributeChange.remove(file.ino(), mark)));
                file.facts()
                        .marks(IndexMark.Kind.RELEASE)
                        .forEach(mark -> marks.add(AttributeChange.remove(file.ino(), mark)));
                marks.addAll(Copy.removeRecallMark(file.facts()));
                // Update the file's share of the total of offline bytes now. Otherwise the review of marks would change
                // the file again, and so cause another catalog update.
                marks.addAll(ContentSums.offline(file.facts(), file.state().offline() + result.blocks));
            }
        }
        statuses.indexes().change(marks, statuses.book()::reportFailure);
        return late;
    }

    private Result freeAlone(FileStatus file) throws FsException {
        VolumeFile.State state = file.state();
        if (dryRun) {
            log.plain("would release " + volume.name(file.ino()) + ", " + Holds.freedBlocks(file) * VolumeFile.BLOCK
                    + " bytes");
            return new Result(Outcome.RELEASED, Holds.freedBlocks(file), 0);
        }
        try (VolumeFile open = volume.open(file.ino(), Volume.Access.WRITE)) {
            if (file.rule().stub().equals(Stub.NONE)) {
                open.release(state.version());
            } else {
                open.release(state.version(), file.rule().stub().released(state.size()));
            }
        }
        return countReleased(file);
    }

    private Result countReleased(FileStatus file) {
        log.count(AgentCount.FILES_RELEASED, 1);
        log.count(AgentCount.BYTES_RELEASED, Holds.freedBlocks(file) * VolumeFile.BLOCK);
        log.troubles().clear(ArchiveTrouble.RELEASING, file.ino());
        long user = RequestMarks.asker(file.facts(), IndexMark.Kind.RELEASE);
        long bytes = Math.min(file.state().size(), Holds.freedBlocks(file) * VolumeFile.BLOCK);
        context.journal().note(Event.Kind.RELEASE, user, file.ino(), 0, bytes);
        return new Result(Outcome.RELEASED, Holds.freedBlocks(file), 0);
    }
}
