package org.scoutfs.archive.copy;

import java.io.IOException;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;
import org.scoutfs.archive.copy.Result.Outcome;
import org.scoutfs.archive.hosts.ArchiveContext;
import org.scoutfs.archive.rules.Exclusion;
import org.scoutfs.archive.rules.FileStatus;
import org.scoutfs.archive.rules.FileStatuses;
import org.scoutfs.archive.space.Staging;
import org.scoutfs.archive.store.ArchiveRecord;
import org.scoutfs.archive.store.ArchiveStore;
import org.scoutfs.archive.store.StoreSet;
import org.scoutfs.archive.volume.Volume;
import org.scoutfs.archive.volume.VolumeFile;
import org.scoutfs.bulk.AttributeChange;
import org.scoutfs.error.FsException;

/**
 * Decides which files of a batch of changed files have to be copied into one store now. Only the archiver's thread
 * calls it.
 */
final class CopyPlanner {
    private static final long WRITTEN_NANOS = TimeUnit.SECONDS.toNanos(1);

    private final ArchiveContext context;
    private final Volume volume;
    private final StoreSet stores;
    private final ArchiveStore store;
    private final FileStatuses statuses;
    private final FileResults files;
    private final Settling settling;
    private final Records records;

    /** For each set of stores that a file of this batch needs: whether all of them work. */
    private final Map<Set<Long>, Boolean> working = new HashMap<>();

    /**
     * The plan for a batch of files.
     *
     * @param decided the files that already have their result, and are not copied now
     * @param due the files to copy
     * @param releasable those of the due files that can be released once they are copied
     */
    record Plan(List<StoreWriter.Done> decided, List<StoreWriter.Item> due, List<Long> releasable) {}

    CopyPlanner(Staging staging, ArchiveStore store, FileResults files, Settling settling, Records records) {
        this.context = staging.context();
        this.volume = staging.volume();
        this.stores = staging.stores();
        this.store = store;
        this.statuses = staging.files();
        this.files = files;
        this.settling = settling;
        this.records = records;
    }

    /**
     * Plans a batch, and marks the files that a rule excludes from the store. These marks become durable with the next
     * saved position.
     */
    Plan plan(List<Long> inos) throws FsException, IOException {
        working.clear();
        Map<Long, FileStatus> found = new HashMap<>();
        statuses.read(inos).forEach(file -> found.put(file.ino(), file));
        Set<Long> unmarked = markExcluded(
                inos.stream().map(found::get).filter(Objects::nonNull).toList());
        Plan plan = new Plan(new ArrayList<>(), new ArrayList<>(), new ArrayList<>());
        for (long ino : inos) {
            FileStatus file = found.get(ino);
            Result result;
            try {
                result = file == null ? resultOfUnreadable(ino) : decide(file, unmarked.contains(ino), plan);
            } catch (FsException e) {
                result = files.withFile(ino, Volume.Access.READ, _ -> {
                    throw e;
                });
            }
            if (result != null) {
                plan.decided.add(new StoreWriter.Done(ino, result));
            }
        }
        return plan;
    }

    /**
     * Returns the result for a file whose status could not be read. Such a file may still open: a mount also opens a
     * file without a name if a program on its host has that file open.
     */
    private Result resultOfUnreadable(long ino) throws FsException, IOException {
        return files.withFile(ino, Volume.Access.READ, _ -> {
            List<FsException> failures = new ArrayList<>();
            boolean nameless =
                    statuses.facts(List.of(ino), (_, e) -> failures.add(e)).isEmpty() && failures.isEmpty();
            // The file may have got a name just now.
            return nameless || statuses.read(ino) != null
                    ? Result.of(Result.Outcome.NAMELESS)
                    : files.failed(ino, "its attributes cannot be read");
        });
    }

    /**
     * Marks the files that a rule excludes from the store. Returns the files that could not be marked; these are tried
     * again, because nothing would find them later.
     */
    private Set<Long> markExcluded(List<FileStatus> batch) throws FsException {
        List<AttributeChange> marks = batch.stream()
                .filter(file -> file.hasContents() && !file.rule().includes(store.id()))
                .filter(file -> file.current(store) == null && !Exclusion.isMarked(file.facts(), store.id()))
                .map(file -> AttributeChange.add(file.ino(), Exclusion.mark(store.id(), false)))
                .toList();
        Set<Long> unmarked = new HashSet<>();
        if (!marks.isEmpty()) {
            statuses.indexes().change(marks, (ino, _) -> unmarked.add(ino));
        }
        return unmarked;
    }

    /**
     * Decides whether a file is copied now. If so, it adds the file to the plan's due files, and returns null; else it
     * returns the file's result.
     */
    private @Nullable Result decide(FileStatus file, boolean unmarked, Plan plan) throws FsException {
        VolumeFile.State state = file.state();
        SumCheck sum = SumCheck.of(file.facts());
        if (unmarked) {
            return files.failed(file.ino(), "its rule leaves out this store, and that cannot be noted on the file");
        }
        if (!file.needsCopyIn(store)) {
            if (!file.hasContents()) {
                sum.mark(volume, null);
            }
            return Result.of(Outcome.CURRENT);
        }
        ArchiveRecord refused = sum.refusedBefore(store, state);
        if (refused != null) {
            return files.wrongSum(file.ino(), sum, refused);
        }
        sum.mark(volume, null);
        boolean recorded = ArchiveRecord.of(file.facts(), store) != null;
        boolean releasable = isReleasable(file);

        // A settling time from a rule is never shortened.
        boolean hurried =
                releasable && context.pressure().isUrgent() && file.rule().settleSeconds() < 0;
        Settling.Verdict verdict = StoreWriter.Item.isElsewhere(file, stores)
                ? Settling.Verdict.NOW
                : settling.decide(file.ino(), state, recorded, file.rule().settleSeconds(), hurried);
        boolean written = context.pressure().isUrgent() && context.pressure().isWritten(file.ino());
        if (written
                && store.layout().needsDrives()
                && state.offline() == 0
                && !Copier.isSmall(state)
                && context.pressure().expectsRoom()) {
            // The file seems to have settled only because its writer waits for space.
            return Result.waiting(WRITTEN_NANOS);
        }
        if (verdict.waitNanos() > 0) {
            // A file that is being written is due soon after its writer has closed it.
            return Result.waiting(written ? Math.min(verdict.waitNanos(), WRITTEN_NANOS) : verdict.waitNanos());
        }
        records.expect(file);
        StoreWriter.Item item = StoreWriter.Item.of(file, !verdict.overdue(), sum.isGiven(), stores);
        plan.due.add(files.isDecayed(file.ino(), state.version()) ? item.fromElsewhere() : item);
        // A file that never settles makes no room: it is copied again and again, and never released.
        if (releasable && (!verdict.overdue() || !recorded && Copier.isSmall(state))) {
            plan.releasable.add(file.ino());
        }
        return null;
    }

    /** Whether the file could be released as soon as it has its copies. */
    private boolean isReleasable(FileStatus file) {
        return file.state().online() > 0
                && file.rule().releases()
                && file.ruled().pinnedUntil() <= context.nowSeconds()
                && !context.pressure().isWritten(file.ino())
                && working.computeIfAbsent(file.wanted(), this::areWorking);
    }

    private boolean areWorking(Set<Long> ids) {
        return ids.stream().allMatch(id -> context.failureOf(id).isEmpty());
    }
}
