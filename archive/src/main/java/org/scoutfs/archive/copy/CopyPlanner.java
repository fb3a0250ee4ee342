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
import org.scoutfs.archive.files.FileStatus;
import org.scoutfs.archive.files.FileStatuses;
import org.scoutfs.archive.record.ArchiveRecord;
import org.scoutfs.archive.rules.Exclusion;
import org.scoutfs.archive.stage.Staging;
import org.scoutfs.archive.store.ArchiveStore;
import org.scoutfs.archive.stores.ArchiveContext;
import org.scoutfs.archive.stores.StoreSet;
import org.scoutfs.archive.volume.Volume;
import org.scoutfs.archive.volume.VolumeFile;
import org.scoutfs.bulk.AttributeChange;
import org.scoutfs.error.FsException;

/** Decides for a batch of changed files which of them one store needs now. The thread of the archiver calls it. */
final class CopyPlanner {
    private static final long WRITTEN_NANOS = TimeUnit.SECONDS.toNanos(1);

    private final ArchiveContext context;
    private final Volume volume;
    private final StoreSet stores;
    private final ArchiveStore store;
    private final FileStatuses statuses;
    private final FileResults files;
    private final Settling settling;

    /**
     * The files of a batch: each is either decided or to be copied.
     *
     * @param releasable those of the due files whose copies let them be released
     */
    record Plan(List<StoreWriter.Done> decided, List<StoreWriter.Item> due, List<Long> releasable) {}

    CopyPlanner(Staging staging, ArchiveStore store, FileResults files, Settling settling) {
        this.context = staging.context();
        this.volume = staging.volume();
        this.stores = staging.stores();
        this.store = store;
        this.statuses = staging.files();
        this.files = files;
        this.settling = settling;
    }

    /** The marks of the files that a rule leaves out are durable with the next position. */
    Plan plan(List<Long> inos) throws FsException, IOException {
        Map<Long, FileStatus> found = new HashMap<>();
        statuses.read(inos).forEach(file -> found.put(file.ino(), file));
        Set<Long> unmarked = markExcluded(
                inos.stream().map(found::get).filter(Objects::nonNull).toList());
        Plan plan = new Plan(new ArrayList<>(), new ArrayList<>(), new ArrayList<>());
        for (long ino : inos) {
            FileStatus file = found.get(ino);
            Result result;
            try {
                result = file == null ? unread(ino) : decide(file, unmarked.contains(ino), plan);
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

    /** A mount also opens a file without a name, if a program of its host has that file open. */
    private Result unread(long ino) throws FsException, IOException {
        return files.withFile(ino, Volume.Access.READ, _ -> {
            List<FsException> failures = new ArrayList<>();
            boolean nameless =
                    statuses.facts(List.of(ino), (_, e) -> failures.add(e)).isEmpty() && failures.isEmpty();
            // It may have got its name just now.
            return nameless || statuses.read(ino) != null
                    ? Result.of(Result.Outcome.NAMELESS)
                    : files.failed(ino, "its attributes cannot be read");
        });
    }

    /** Returns the files that could not be marked. They are copied, since they would never be found again. */
    private Set<Long> markExcluded(List<FileStatus> batch) throws FsException {
        List<AttributeChange> marks = batch.stream()
                .filter(file -> file.hasContents() && !file.rule().includes(store.id()))
                .filter(file -> file.current(store) == null && !Exclusion.isMarked(file.facts(), store.id()))
                .map(file -> AttributeChange.add(file.ino(), Exclusion.mark(store.id(), false)))
                .toList();
        Set<Long> unmarked = new HashSet<>();
        if (!marks.isEmpty()) {
            Objects.requireNonNull(statuses.indexes()).change(marks, (ino, _) -> unmarked.add(ino));
        }
        return unmarked;
    }

    /** Returns null after it has added the file to those that are due. */
    private @Nullable Result decide(FileStatus file, boolean unmarked, Plan plan) throws FsException {
        VolumeFile.State state = file.state();
        SumCheck sum = SumCheck.of(statuses.indexes() == null ? null : file.facts());
        if (!file.needsCopyIn(store) && !unmarked) {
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
        // The time to settle that a rule names holds.
        boolean hurried =
                releasable && context.pressure().isUrgent() && file.rule().settleSeconds() < 0;
        Settling.Verdict verdict = StoreWriter.Item.isElsewhere(file, stores)
                ? Settling.Verdict.NOW
                : settling.decide(file.ino(), state, recorded, file.rule().settleSeconds(), hurried);
        if (verdict.waitNanos() > 0) {
            // A file that is being written is due soon after its writer has closed it.
            boolean written =
                    context.pressure().isUrgent() && context.pressure().isWritten(file.ino());
            return Result.waiting(written ? Math.min(verdict.waitNanos(), WRITTEN_NANOS) : verdict.waitNanos());
        }
        plan.due.add(StoreWriter.Item.of(file, !verdict.overdue(), sum.isGiven(), stores));
        // A file that never settles is copied again and again, and never released.
        if (releasable && (!verdict.overdue() || !recorded && Copier.isSmall(state))) {
            plan.releasable.add(file.ino());
        }
        return null;
    }

    /** Whether only the lack of copies keeps a file on the data device. */
    private boolean isReleasable(FileStatus file) {
        return file.state().online() > 0
                && file.rule().releases()
                && file.ruled().pinnedUntil() <= context.nowSeconds()
                && !context.pressure().isWritten(file.ino())
                && file.wanted().stream().allMatch(id -> context.failureOf(id).isEmpty());
    }
}
