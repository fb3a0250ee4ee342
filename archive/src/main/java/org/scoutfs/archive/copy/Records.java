package org.scoutfs.archive.copy;

import java.io.IOException;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.concurrent.Callable;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Future;
import java.util.concurrent.FutureTask;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;
import org.scoutfs.archive.AgentCount;
import org.scoutfs.archive.AgentLog;
import org.scoutfs.archive.Event;
import org.scoutfs.archive.Tasks;
import org.scoutfs.archive.copy.Result.Written;
import org.scoutfs.archive.hosts.ArchiveContext;
import org.scoutfs.archive.hosts.Journal;
import org.scoutfs.archive.rules.FileReview;
import org.scoutfs.archive.rules.FileStatus;
import org.scoutfs.archive.rules.Rule;
import org.scoutfs.archive.rules.RuledFile;
import org.scoutfs.archive.store.ArchiveRecord;
import org.scoutfs.archive.store.ArchiveStore;
import org.scoutfs.archive.store.Need;
import org.scoutfs.archive.store.StoreSet;
import org.scoutfs.archive.volume.Volume;
import org.scoutfs.archive.volume.VolumeFile;
import org.scoutfs.bulk.AttributeChange;
import org.scoutfs.bulk.FileFacts;
import org.scoutfs.bulk.NewRecord;
import org.scoutfs.bulk.RecordChange;
import org.scoutfs.error.FsException;
import org.scoutfs.host.HostClock;

/**
 * Sets the records of new copies in one store on their files, with the marks that follow from them. It sets many with
 * one call.
 *
 * <p>A record is set only if the file still has the record that it had when its copy was planned. This process may have
 * hung for days since. Meanwhile another host may have copied, checked and released the file, and prune may have
 * removed the copy of this process as a spare one.
 */
final class Records {
    private static final int BATCH_FILES = 1024;

    /** More threads would only take the processors from the compiler, while they interpret this code. */
    private static final int BATCHES_AT_ONCE = 4;

    /** An interim copy that was planned longer ago is looked up in the store, because prune keeps it for only a day. */
    private static final long RECENT_NANOS = TimeUnit.HOURS.toNanos(1);

    private final Volume volume;
    private final StoreSet stores;
    private final ArchiveStore store;
    private final FileResults files;
    private final ExecutorService threads;
    private final HostClock clock;
    private final AgentLog log;

    private final Map<Long, Planned> planned = new ConcurrentHashMap<>();

    /**
     * The attributes and the rule that a file had when its copy was planned, and the time of that. A bare file had none
     * of the {@link FileFacts#attributes}.
     */
    private record Planned(
            @Nullable String record, @Nullable String interim, boolean bare, Rule rule, long nanos) {}

    Records(ArchiveContext context, ArchiveStore store, FileResults files, ExecutorService threads) {
        this.volume = context.volume();
        this.stores = context.stores();
        this.store = store;
        this.files = files;
        this.threads = threads;
        this.clock = context.clock();
        this.log = context.log();
    }

    /** Notes the present records of a file that is about to be copied. */
    void expect(FileStatus file) {
        planned.put(
                file.ino(),
                new Planned(
                        file.facts().attribute(store.recordName()),
                        file.facts().attribute(ArchiveRecord.interimName(store)),
                        file.facts().attributes().isEmpty(),
                        file.rule(),
                        clock.nanoTime()));
    }

    /** Forgets a file whose copy has ended. */
    void forget(long ino) {
        planned.remove(ino);
    }

    /** Forgets the files that a writer has discarded. */
    void retainFilesOf(StoreWriter writer) {
        planned.keySet().removeIf(ino -> !writer.contains(ino));
    }

    /**
     * Sets the records of the copies, and returns a result for each file. If a file changes right afterwards, its
     * record names an old data version, and cannot be used to release it.
     */
    List<StoreWriter.Done> set(List<Written> copies) throws FsException, IOException, InterruptedException {
        // If something else was mounted at the store's place, the copies may be there.
        store.check(Need.RECORD);
        Deque<Future<Set<Long>>> batches = new ArrayDeque<>();
        Set<Long> recorded = new HashSet<>();
        for (int from = 0; from < copies.size(); from += BATCH_FILES) {
            if (batches.size() == BATCHES_AT_ONCE) {
                recorded.addAll(Tasks.await(batches.remove()));
            }
            List<Written> some = copies.subList(from, Math.min(copies.size(), from + BATCH_FILES));
            batches.add(run(copies.size() > BATCH_FILES, () -> setBatch(some)));
        }
        for (Future<Set<Long>> batch : batches) {
            recorded.addAll(Tasks.await(batch));
        }
        List<StoreWriter.Done> done = new ArrayList<>();
        for (Written copy : copies) {
            Result result = recorded.contains(copy.ino())
                    ? countArchived(copy)
                    : files.withFile(copy.ino(), Volume.Access.READ, file -> setAlone(file, copy));
            done.add(new StoreWriter.Done(copy.ino(), result));
        }
        return done;
    }

    /**
     * Runs work on the executor or, for a few records, on the calling thread, so that it does not wait behind running
     * copies.
     */
    private <T> Future<T> run(boolean inParallel, Callable<T> work) {
        FutureTask<T> task = new FutureTask<>(work);
        if (inParallel && !threads.isShutdown()) {
            threads.execute(task);
        } else {
            task.run();
        }
        return task;
    }

    /**
     * Sets many records at once, and returns the files that got theirs. A sum is often given just after the contents
     * were written. So the facts of a file are read again, unless it had no attributes and the mount finds that it
     * still has none.
     */
    private Set<Long> setBatch(List<Written> copies) throws FsException {
        Map<Long, SumCheck> bare = new HashMap<>();
        for (Written copy : copies) {
            Planned before = planned.get(copy.ino());
            if (before != null && before.bare) {
                bare.put(copy.ino(), SumCheck.of(copy.state().toFacts(copy.ino(), Map.of())));
            }
        }
        Set<Long> recorded = new HashSet<>(setTogether(copies, bare, true));
        List<Long> others = copies.stream()
                .map(Written::ino)
                .filter(ino -> !recorded.contains(ino))
                .toList();
        recorded.addAll(setTogether(copies, SumCheck.of(volume, others), false));
        return recorded;
    }

    private Set<Long> setTogether(List<Written> copies, Map<Long, SumCheck> sums, boolean onlyIfBare)
            throws FsException {
        List<NewRecord> records = new ArrayList<>();
        for (Written copy : copies) {
            SumCheck sum = sums.get(copy.ino());
            Planned before = planned.get(copy.ino());
            if (before == null || sum == null) {
                continue;
            }
            ArchiveRecord record = record(copy, sum);
            if (sum.accepts(record) && !sum.contradictsRecords(record)) {
                RecordChange change =
                        record.replacing(before.record, store, copy.state().version());
                records.add(new NewRecord(change, onlyIfBare, marks(sum.facts(), before.rule, change)));
            }
        }
        return records.isEmpty() ? Set.of() : volume.recordCopies(records);
    }

    private List<AttributeChange> marks(@Nullable FileFacts file, Rule rule, RecordChange record) {
        return file == null
                ? List.of()
                : FileReview.afterCopy(
                        new RuledFile(file.with(record.name(), record.value()), rule),
                        stores.all(),
                        clock.wallTime().seconds());
    }

    private ArchiveRecord record(Written copy, SumCheck sum) {
        return sum.complete(
                new ArchiveRecord(store, copy.copy().location(), copy.state(), clock),
                copy.copy().sha256());
    }

    /**
     * Sets the record of a file that the batch has left out, because the file or its record has changed, or its sum is
     * wrong.
     */
    private Result setAlone(VolumeFile file, Written copy) throws FsException, IOException {
        Planned before = planned.get(copy.ino());
        if (before == null) {
            return Result.of(Result.Outcome.CHANGED);
        }
        VolumeFile.State state = copy.state();
        SumCheck sum = SumCheck.of(volume, copy.ino());
        ArchiveRecord record = record(copy, sum);
        if (sum.contradictsRecords(record)) {
            return files.decayed(copy.ino(), state.version());
        }
        boolean accepted = sum.accepts(record);
        if (accepted && file.replaceRecord(record.replacing(before.record, store, state.version()))) {
            return countArchived(copy);
        }
        if (!Objects.equals(file.record(store.recordName()), before.record) || !setInterim(file, record, before)) {
            // Another process was faster. The archiver checks again whether the file needs a copy.
            return Result.of(Result.Outcome.CHANGED);
        }
        if (!accepted && !sum.lacksSum(record, state) && file.state().version() == state.version()) {
            return files.wrongSum(copy.ino(), sum, record);
        }
        log.count(AgentCount.FILES_CHANGED_WHILE_COPIED, 1);
        return Result.of(Result.Outcome.INTERIM);
    }

    private boolean setInterim(VolumeFile file, ArchiveRecord record, Planned before) throws FsException, IOException {
        if (clock.nanoTime() - before.nanos >= RECENT_NANOS && store.isMissing(record.location())) {
            return false;
        }
        return file.replaceRecord(new RecordChange(
                record.object().ino(), ArchiveRecord.interimName(store), before.interim, record.text()));
    }

    private Result countArchived(Written copy) {
        log.archived(store.id(), copy.state().size());
        new Journal(volume, stores, log)
                .note(
                        Event.Kind.ARCHIVE,
                        Event.NOBODY,
                        copy.ino(),
                        store.id(),
                        copy.state().size());
        return Result.of(Result.Outcome.ARCHIVED);
    }
}
