package org.scoutfs.archive.release;

import java.io.IOException;
import java.io.InterruptedIOException;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.function.LongPredicate;
import java.util.function.ToLongFunction;
import org.jspecify.annotations.Nullable;
import org.scoutfs.archive.files.FileStatus;
import org.scoutfs.archive.files.FileStatuses;
import org.scoutfs.archive.record.ArchiveRecord;
import org.scoutfs.archive.record.DamagedCopies;
import org.scoutfs.archive.report.AgentCount;
import org.scoutfs.archive.report.AgentLog;
import org.scoutfs.archive.report.ArchiveTrouble;
import org.scoutfs.archive.rules.Rule;
import org.scoutfs.archive.rules.RuleBook;
import org.scoutfs.archive.rules.Stub;
import org.scoutfs.archive.storage.ObjectException;
import org.scoutfs.archive.store.ArchiveStore;
import org.scoutfs.archive.store.DamagedObjectException;
import org.scoutfs.archive.store.ObjectName;
import org.scoutfs.archive.store.RewrittenObjectException;
import org.scoutfs.archive.store.UnreadableObjectException;
import org.scoutfs.archive.stores.ArchiveContext;
import org.scoutfs.archive.stores.Copy;
import org.scoutfs.archive.stores.StoreSet;
import org.scoutfs.archive.volume.Volume;
import org.scoutfs.archive.volume.VolumeFile;
import org.scoutfs.bulk.AttributeChange;
import org.scoutfs.bulk.FileRequest;
import org.scoutfs.cli.command.Failures;
import org.scoutfs.error.FsException;
import org.scoutfs.error.Reason;
import org.scoutfs.format.IndexMark;

/**
 * Releases files that are due and whose present version is in all stores of their rule. Whether a file is due is
 * decided from its rule, pins and records alone; only then come the {@link CopyCheck}, and the volume's own comparison
 * of the version. One thread.
 */
public final class Releaser {
    /** A file that is being executed or staged is checked again so much later. */
    static final long IN_USE_SECONDS = 60;

    /** Small files with so many bytes in all are checked together. */
    private static final long BATCH_BYTES = 8 << 20;

    private final ArchiveContext context;
    private final Volume volume;
    private final StoreSet stores;
    private final AgentLog log;
    private final FileStatuses statuses;
    private final LongPredicate isStaging;
    private final boolean dryRun;
    private final CopyCheck check;
    private final Refusals refusals;

    /** The stores that were reported as down, and have not answered since. */
    private final Set<Long> reportedDown = new HashSet<>();

    /** What became of one file. */
    public enum Outcome {
        RELEASED,
        /** Nothing of it is on the data device, or it is gone. */
        NOTHING,
        /** Used too recently. */
        KEPT,
        /** Its present version is not archived. */
        NOT_ARCHIVED,
        /** One of its stores does not answer. The log says which. */
        STORE_DOWN,
        /** Its rule keeps it online. */
        NEVER,
        PINNED,
        /** It is being executed. */
        EXECUTED,
        /** Its copy does not have the sum that a user has given. */
        WRONG_SUM,
        /** It changed in this moment. */
        CHANGED,
        /** A copy is not sound, or the volume does not release it. The log says why. */
        REFUSED
    }

    /**
     * @param blocks how many it freed
     * @param keptSeconds how long it will be kept still, if it is not used
     */
    public record Result(Outcome outcome, long blocks, long keptSeconds) {
        boolean isPostponed() {
            return outcome == Outcome.KEPT || outcome == Outcome.EXECUTED || outcome == Outcome.STORE_DOWN;
        }

        static Result of(Outcome outcome) {
            return new Result(outcome, 0, 0);
        }

        static Result kept(long seconds) {
            return new Result(Outcome.KEPT, 0, seconds);
        }
    }

    /** @param isStaging whether a file, by inode number, is being staged just now */
    public Releaser(ArchiveContext context, LongPredicate isStaging, boolean dryRun) throws FsException {
        this.context = context;
        this.volume = context.volume();
        this.stores = context.stores();
        this.log = context.log();
        this.statuses = new FileStatuses(context);
        this.isStaging = isStaging;
        this.dryRun = dryRun;
        this.check = new CopyCheck(context);
        this.refusals = new Refusals(context);
    }

    /** For a volume without indexes. */
    public ReleaseWalk walk() {
        return new ReleaseWalk(volume, this, log);
    }

    public FileStatuses statuses() {
        return statuses;
    }

    StoreSet stores() {
        return stores;
    }

    boolean isStopped() {
        return context.isStopped();
    }

    /** Reads when files were staged by other processes. Each store has all that, so one that is down is left out. */
    public void loadUses() throws IOException {
        for (ArchiveStore store : stores.all()) {
            try {
                if (!stores.isDown(store)) {
                    stores.run(store, store.uses()::load);
                }
            } catch (IOException e) {
                requireOthers(e);
            }
        }
    }

    /** Withdraws the reports of files that were refused and are gone or released. */
    public void removeObsoleteReports() {
        refusals.removeObsolete();
    }

    /**
     * Releases one file if that is safe.
     *
     * @param keepSeconds not if it was changed, archived or staged within this time
     */
    public Result release(long ino, long keepSeconds) throws FsException, IOException {
        return release(ino, keepSeconds, false);
    }

    /**
     * For a file that an administrator has named: its copy counts if the data device has other bytes at that version.
     */
    public Result releaseNamed(long ino) throws FsException, IOException {
        return release(ino, 0, true);
    }

    private Result release(long ino, long keepSeconds, boolean named) throws FsException, IOException {
        FileStatus file = statuses.read(ino);
        if (file == null) {
            return volume.isOpenable(ino)
                    ? refusals.refuse(ino, "its attributes cannot be read", true)
                    : Result.of(Outcome.NOTHING);
        }
        return releaseAll(List.of(file), _ -> keepSeconds, Long.MAX_VALUE, named)
                .getFirst();
    }

    /**
     * Releases those of some files for which that is safe.
     *
     * @param keep how long a file of a rule stays after its last use, or {@link Rule#NEVER}
     * @param bytes it ends with the file by which so many are due
     * @return what became of the files, as far as it came
     * @throws IOException if no store answers
     */
    public List<Result> releaseAll(List<FileStatus> files, ToLongFunction<Rule> keep, long bytes)
            throws FsException, IOException {
        return releaseAll(files, keep, bytes, false);
    }

    private List<Result> releaseAll(List<FileStatus> files, ToLongFunction<Rule> keep, long bytes, boolean named)
            throws FsException, IOException {
        Map<Long, Result> results = new HashMap<>();
        List<FileStatus> batch = new ArrayList<>();
        long batchBytes = 0;
        int seen = 0;
        for (long dueBytes = 0; seen < files.size() && dueBytes < bytes; seen++) {
            FileStatus file = files.get(seen);
            Result held = held(file, keep.applyAsLong(file.rule()));
            if (held != null || refusals.holdsFor(file)) {
                results.put(file.ino(), held != null ? held : Result.of(Outcome.REFUSED));
                continue;
            }
            dueBytes += freedBlocks(file) * VolumeFile.BLOCK;
            batch.add(file);
            batchBytes += Math.min(BATCH_BYTES, file.state().size());
            if (batchBytes >= BATCH_BYTES) {
                release(batch, named, results);
                batch.clear();
                batchBytes = 0;
            }
        }
        release(batch, named, results);
        return files.subList(0, seen).stream()
                .map(file -> Objects.requireNonNull(results.get(file.ino())))
                .toList();
    }

    private static long freedBlocks(FileStatus file) {
        return file.rule().stub().freedBlocks(file.state());
    }

    /** Returns why a file is not due, by its status alone; null if it is. */
    private @Nullable Result held(FileStatus file, long keepSeconds) {
        long now = context.nowSeconds();
        if (!file.hasContents() || freedBlocks(file) == 0) {
            return Result.of(Outcome.NOTHING);
        }
        if (!file.rule().releases() || keepSeconds == Rule.NEVER) {
            return Result.of(Outcome.NEVER);
        }
        if (file.ruled().pinnedUntil() > now) {
            return Result.of(Outcome.PINNED);
        }
        if (isStaging.test(file.ino())
                || !file.facts().marks(IndexMark.Kind.STAGE).isEmpty()) {
            return Result.kept(IN_USE_SECONDS);
        }
        if (!file.isInAllStores()) {
            return Result.of(Outcome.NOT_ARCHIVED);
        }
        if (file.hasWrongSum()) {
            return Result.of(Outcome.WRONG_SUM);
        }
        long left = keepSeconds > 0 ? file.ruled().lastUse(stores.all(), now) + keepSeconds - now : 0;
        return left > 0 ? Result.kept(left) : heldByStore(file);
    }

    private @Nullable Result heldByStore(FileStatus file) {
        for (long id : file.wanted()) {
            ArchiveStore store = stores.store(id);
            IOException down = store == null ? stores.whyMissing(id) : stores.whyDown(store);
            if (down != null) {
                return storeDown(id, down);
            }
            if (store == null || file.current(store) == null) {
                return Result.of(Outcome.NOT_ARCHIVED);
            }
        }
        return null;
    }

    private Result storeDown(long store, IOException why) {
        if (reportedDown.add(store)) {
            log.problem("files that need a store which does not answer are not released: " + Reason.of(why));
        }
        return new Result(Outcome.STORE_DOWN, 0, IN_USE_SECONDS);
    }

    /** The failure of the only store ends the work. With several, files that do not need that one go on. */
    private void requireOthers(IOException why) throws IOException {
        if (stores.all().size() == 1
                || why instanceof InterruptedIOException
                        && Thread.currentThread().isInterrupted()) {
            throw why;
        }
    }

    private void release(List<FileStatus> batch, boolean named, Map<Long, Result> results)
            throws FsException, IOException {
        SmallReadBack read = new SmallReadBack();
        if (!dryRun && !isStopped()) {
            read.read(context, check, batch);
        }
        List<FileStatus> checked = new ArrayList<>();
        for (FileStatus file : batch) {
            Result unsafe = isStopped() ? Result.kept(0) : guarded(file, () -> check(file, read, named));
            if (unsafe == null) {
                checked.add(file);
            } else {
                results.put(file.ino(), unsafe);
            }
        }
        free(stillDue(checked, results), results);
    }

    @FunctionalInterface
    private interface FileStep {
        @Nullable
        Result run() throws FsException, IOException, InterruptedException;
    }

    /** Turns what the volume says of one file into a result. */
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
                case ETXTBSY -> new Result(Outcome.EXECUTED, 0, IN_USE_SECONDS);
                default -> refusals.refuse(file.ino(), Failures.line(e), true);
            };
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            throw new InterruptedIOException("interrupted while " + volume.name(file.ino()) + " was checked");
        }
    }

    /** Returns null if the file may go. */
    private @Nullable Result check(FileStatus file, SmallReadBack read, boolean named)
            throws FsException, IOException, InterruptedException {
        Result held = heldByStore(file);
        Set<ObjectName> compared = new HashSet<>();
        for (ArchiveStore store : stores.all()) {
            if (held != null || !file.wanted().contains(store.id())) {
                continue;
            }
            ArchiveRecord record = Objects.requireNonNull(file.current(store));
            try {
                if (dryRun) {
                    stores.call(store, () -> store.inspect(record.place()));
                    continue;
                }
                check.requireSound(file, store, record, read);
                reportedDown.remove(store.id());
                VolumeFile.Range differs =
                        compared.add(record.object()) ? check.firstDifference(file, store, record, read) : null;
                held = differs == null ? null : differs(file, differs, named);
            } catch (ObjectException e) {
                held = unsound(file, store, record, e);
            } catch (IOException e) {
                requireOthers(e);
                held = storeDown(store.id(), e);
            }
        }
        return held == null && isStopped() ? Result.kept(0) : held;
    }

    private Result unsound(FileStatus file, ArchiveStore store, ArchiveRecord record, ObjectException why) {
        if (!dryRun) {
            DamagedCopies.note(volume, store, record, why);
        }
        if (!(why instanceof UnreadableObjectException || why instanceof RewrittenObjectException)) {
            refusals.remember(file, new Copy(store, record.place()));
        }
        return refusals.refuse(file.ino(), String.valueOf(why.getMessage()), !(why instanceof DamagedObjectException));
    }

    private @Nullable Result differs(FileStatus file, VolumeFile.Range bytes, boolean named) throws FsException {
        try (VolumeFile open = volume.open(file.ino(), Volume.Access.READ)) {
            if (open.state().version() != file.facts().version()) {
                return Result.of(Outcome.CHANGED);
            }
        }
        String what = "bytes %d to %d on the data device are not those that were archived at this version"
                .formatted(bytes.from(), bytes.to() - 1);
        if (named) {
            log.problem(volume.name(file.ino()) + ": " + what + "; it gets the archived ones");
            return null;
        }
        refusals.remember(file, null);
        return refusals.refuse(
                file.ino(),
                what + ", as after a power failure or damage: to keep them, copy the file; to get the archived ones,"
                        + " name it to 'scoutfs archive release'",
                true);
    }

    /**
     * Returns the files that still have their rules and versions, and nothing that keeps them: a check may take hours.
     */
    private List<FileStatus> stillDue(List<FileStatus> checked, Map<Long, Result> results) throws FsException {
        Map<Long, FileStatus> latest = new HashMap<>();
        statuses.read(checked.stream().map(FileStatus::ino).toList()).forEach(file -> latest.put(file.ino(), file));
        List<FileStatus> due = new ArrayList<>();
        for (FileStatus file : checked) {
            FileStatus now = latest.get(file.ino());
            Result held = now == null
                    ? Result.of(volume.isOpenable(file.ino()) ? Outcome.CHANGED : Outcome.NOTHING)
                    : now.facts().version() != file.facts().version() ? Result.of(Outcome.CHANGED) : held(now, 0);
            if (held == null && Objects.requireNonNull(now).rule().equals(file.rule())) {
                due.add(file);
            } else {
                results.put(file.ino(), held != null ? held : Result.of(Outcome.CHANGED));
            }
        }
        return due;
    }

    /** The volume compares each version once more. */
    private void free(List<FileStatus> files, Map<Long, Result> results) throws FsException, IOException {
        List<FileRequest.Item> small = files.stream()
                .filter(file -> !dryRun
                        && SmallReadBack.isSmall(file.state())
                        && file.rule().stub().equals(Stub.NONE))
                .map(file -> new FileRequest.Item(file.ino(), file.facts().version(), new byte[0]))
                .toList();
        Set<Long> together = small.size() < 2 ? Set.of() : volume.releaseFiles(small);
        List<AttributeChange> unmarked = new ArrayList<>();
        for (FileStatus file : files) {
            Result result = together.contains(file.ino())
                    ? counted(file)
                    : Objects.requireNonNull(guarded(file, () -> freeAlone(file)));
            results.put(file.ino(), result);
            if (result.outcome == Outcome.RELEASED && !dryRun) {
                // If it is staged before its next review, the old time of use must not make it due at once.
                file.facts()
                        .marks(IndexMark.Kind.ONLINE)
                        .forEach(mark -> unmarked.add(AttributeChange.remove(file.ino(), mark)));
            }
        }
        RuleBook book = statuses.book();
        if (book != null && !unmarked.isEmpty()) {
            book.indexes().change(unmarked, book::failed);
        }
    }

    private Result freeAlone(FileStatus file) throws FsException {
        VolumeFile.State state = file.state();
        if (dryRun) {
            log.plain("would release " + volume.name(file.ino()) + ", " + freedBlocks(file) * VolumeFile.BLOCK
                    + " bytes");
            return new Result(Outcome.RELEASED, freedBlocks(file), 0);
        }
        try (VolumeFile open = volume.open(file.ino(), Volume.Access.WRITE)) {
            if (file.rule().stub().equals(Stub.NONE)) {
                open.release(state.version());
            } else {
                open.release(state.version(), file.rule().stub().released(state.size()));
            }
        }
        return counted(file);
    }

    private Result counted(FileStatus file) {
        log.count(AgentCount.FILES_RELEASED, 1);
        log.count(AgentCount.BYTES_RELEASED, freedBlocks(file) * VolumeFile.BLOCK);
        log.troubles().over(ArchiveTrouble.RELEASING, file.ino());
        return new Result(Outcome.RELEASED, freedBlocks(file), 0);
    }
}
