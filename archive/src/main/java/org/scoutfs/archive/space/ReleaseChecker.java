package org.scoutfs.archive.space;

import java.io.IOException;
import java.io.InterruptedIOException;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;
import org.roaringbitmap.longlong.Roaring64Bitmap;
import org.scoutfs.archive.AgentCount;
import org.scoutfs.archive.AgentLog;
import org.scoutfs.archive.ArchiveTrouble;
import org.scoutfs.archive.backend.DamagedObjectException;
import org.scoutfs.archive.backend.ObjectException;
import org.scoutfs.archive.backend.OrderedRequests;
import org.scoutfs.archive.backend.RejectedObjectException;
import org.scoutfs.archive.hosts.ArchiveContext;
import org.scoutfs.archive.hosts.Stamp;
import org.scoutfs.archive.hosts.Stamps;
import org.scoutfs.archive.rules.FileStatus;
import org.scoutfs.archive.rules.RuleBook;
import org.scoutfs.archive.space.CopyCheck.Finding;
import org.scoutfs.archive.space.Releaser.Outcome;
import org.scoutfs.archive.space.Releaser.Result;
import org.scoutfs.archive.store.ArchiveRecord;
import org.scoutfs.archive.store.ArchiveStore;
import org.scoutfs.archive.store.Copy;
import org.scoutfs.archive.store.DamagedCopies;
import org.scoutfs.archive.store.RewrittenObjectException;
import org.scoutfs.archive.store.StoreSet;
import org.scoutfs.archive.store.UnreadableObjectException;
import org.scoutfs.archive.volume.Volume;
import org.scoutfs.archive.volume.VolumeFile;
import org.scoutfs.error.FsException;

/**
 * Runs the {@link CopyCheck}s of a releaser, and decides from the findings whether a file may be released. It reports
 * the files that are refused, and remembers them, so that a bad copy is not read again and again. Not thread-safe.
 */
final class ReleaseChecker {
    /** How long the copies of a refused file are not checked again, unless the file gets new records. */
    private static final long REFUSED_NANOS = TimeUnit.HOURS.toNanos(6);

    private static final int MAX_REFUSED = 10_000;

    private final ArchiveContext context;
    private final Volume volume;
    private final StoreSet stores;
    private final Map<ArchiveStore, CopyCheck.Inspected> inspected = new ConcurrentHashMap<>();
    private final Holds holds;
    private final AgentLog log;
    private final Map<Long, Refusal> refused = new HashMap<>();
    private final boolean dryRun;
    private volatile boolean checking;

    /** The files whose last check has failed. To check them again is no progress, or writers would wait forever. */
    private final Roaring64Bitmap failed = new Roaring64Bitmap();

    /**
     * A remembered refusal.
     *
     * @param untrusted the copy whose medium is suspect, if that was the reason; the refusal ends when the medium is
     *     trusted again, although no record changes
     * @param marked whether the file got a mark of damage; the refusal ends when a verification removes that
     */
    private record Refusal(
            List<ArchiveRecord> records,
            long nanos,
            @Nullable Copy untrusted,
            boolean marked) {}

    ReleaseChecker(ArchiveContext context, Holds holds, boolean dryRun) {
        this.context = context;
        this.volume = context.volume();
        this.stores = context.stores();
        this.holds = holds;
        this.log = context.log();
        this.dryRun = dryRun;
    }

    /** Whether a check is running that may lead to a release. Thread-safe. */
    boolean isChecking() {
        return checking;
    }

    /** Returns the check of a batch, which runs when its first finding is needed. */
    CopyCheck of(List<FileStatus> batch, @Nullable List<VolumeFile.Range> freed) {
        return new CopyCheck(context, inspected, batch, freed);
    }

    /**
     * Returns a helper that checks batches in the background, before their turn comes. This optimization keeps many
     * files in flight, and so releases them into a distant bucket eight times as fast ({@code bench/run archive far}).
     */
    OrderedRequests<CopyCheck, CopyCheck> ahead(List<CopyCheck> checks) {
        return new OrderedRequests<>(
                stores.slowestLink(), checks, check -> dryRun || context.isStopped() ? 0 : check.bytes, CopyCheck::run);
    }

    /** Waits for the check whose turn has come, if it was started ahead. */
    void await(OrderedRequests<CopyCheck, CopyCheck> ahead, int index, CopyCheck check) throws IOException {
        checking = check.batch.stream().anyMatch(file -> !failed.contains(file.ino()));
        try {
            CopyCheck _ = ahead.getIfBegun(index);
        } finally {
            checking = false;
        }
    }

    /**
     * Returns null if a file may be released, as far as the check has covered it; else the result that says why not.
     */
    @Nullable
    Result check(FileStatus file, CopyCheck check, boolean named) throws FsException, IOException {
        checking = !failed.contains(file.ino());
        try {
            Result held = holds.heldByStore(file);
            for (ArchiveStore store : stores.all()) {
                if (held == null && file.wanted().contains(store.id())) {
                    held = checkCopy(file, store, check, named);
                }
            }
            if (held == null) {
                failed.removeLong(file.ino());
            }
            return held == null && context.isStopped() ? Result.kept(0) : held;
        } finally {
            checking = false;
        }
    }

    private @Nullable Result checkCopy(FileStatus file, ArchiveStore store, CopyCheck check, boolean named)
            throws FsException, IOException {
        ArchiveRecord record = Objects.requireNonNull(file.current(store));
        Copy copy = new Copy(store, record.location());
        return switch (dryRun ? inspect(copy) : check.finding(copy)) {
            case Finding.Safe _ -> {
                holds.storeAnswers(store.id());
                yield null;
            }
            case Finding.Differs(VolumeFile.Range bytes) -> differs(file, bytes, named);
            case Finding.Failed(ObjectException why) -> {
                IOException unproved = why instanceof DamagedObjectException ? whyUnproved(store, record) : null;
                yield unproved == null ? unsound(file, store, record, why) : holds.storeDown(store.id(), unproved);
            }
            case Finding.Failed(IOException why) -> {
                rethrowIfOnlyStore(why);
                yield holds.storeDown(store.id(), why);
            }
            case Finding.Refused(FsException why) -> throw why;
            case Finding.Unchecked _ -> Result.kept(0);
        };
    }

    /** A fresh clone has the latest stamp, and lacks the later copies. Returns null if this host sees the store. */
    private @Nullable IOException whyUnproved(ArchiveStore store, ArchiveRecord record) throws FsException {
        try {
            Stamps stamps = context.stamps(store);
            Stamp last = stamps.read();
            if (!dryRun && !last.name().isEmpty() && record.archivedSeconds() >= last.number() - 1) {
                stamps.prove();
            }
            return null;
        } catch (IOException e) {
            return e;
        }
    }

    /** Returns the finding of a dry run, which reads no contents. */
    private Finding inspect(Copy copy) {
        try {
            stores.run(copy.store(), () -> copy.store().inspect(copy.location()));
            return new Finding.Safe();
        } catch (IOException e) {
            return new Finding.Failed(e);
        }
    }

    private Result unsound(FileStatus file, ArchiveStore store, ArchiveRecord record, ObjectException why) {
        if (DamagedCopies.isReplaced(volume, store, record)) {
            return Result.of(Outcome.CHANGED);
        }
        failed.addLong(file.ino());
        if (!dryRun) {
            DamagedCopies.note(volume, store, record, why);
        }
        if (!(why instanceof UnreadableObjectException || why instanceof RewrittenObjectException)) {
            remember(file, new Copy(store, record.location()));
        }
        return refuse(file.ino(), String.valueOf(why.getMessage()), !(why instanceof DamagedObjectException));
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
            log.problem(volume.name(file.ino()) + ": " + what
                    + "; releasing it anyway, so the archived bytes replace them");
            return null;
        }
        remember(file, null);
        return refuse(
                file.ino(),
                what + ", as after a power failure or damage: to keep the bytes on the device, copy the file;"
                        + " to get the archived bytes, run 'scoutfs archive release' on the file",
                true);
    }

    /**
     * Rethrows a store's failure if that is the only store, or if the thread was interrupted. With several stores, the
     * files that do not need that store are still released.
     */
    void rethrowIfOnlyStore(IOException why) throws IOException {
        if (stores.all().size() == 1
                || why instanceof InterruptedIOException
                        && Thread.currentThread().isInterrupted()) {
            throw why;
        }
    }

    /** Whether a file was refused lately, and nothing has changed since. */
    boolean isRefused(FileStatus file) {
        Refusal before = refused.get(file.ino());
        if (before != null
                && before.records.equals(ArchiveRecord.copies(file.facts()))
                && context.clock().nanoTime() - before.nanos < REFUSED_NANOS
                && (!before.marked || DamagedCopies.isAnyMarked(file.facts()))
                && !isLifted(before)) {
            return true;
        }
        refused.remove(file.ino());
        return false;
    }

    /**
     * Remembers that the release of a file was refused.
     *
     * @param bad the copy that has failed its check; null if the file differs from its copies
     */
    private void remember(FileStatus file, @Nullable Copy bad) {
        if (refused.size() < MAX_REFUSED) {
            refused.put(
                    file.ino(),
                    new Refusal(
                            ArchiveRecord.copies(file.facts()),
                            context.clock().nanoTime(),
                            bad == null || !(failureOfTrust(bad) instanceof RejectedObjectException) ? null : bad,
                            bad != null && isMarkedNow(file.ino())));
        }
    }

    private boolean isMarkedNow(long ino) {
        try {
            return volume.indexes().facts(List.of(ino), false, (_, _) -> {}).stream()
                    .anyMatch(DamagedCopies::isAnyMarked);
        } catch (FsException e) {
            return false;
        }
    }

    private boolean isLifted(Refusal refusal) {
        return refusal.untrusted != null && failureOfTrust(refusal.untrusted) == null;
    }

    private @Nullable IOException failureOfTrust(Copy copy) {
        try {
            stores.callBriefly(copy.store(), () -> {
                copy.store().requireTrusted(copy.location());
                return true;
            });
            return null;
        } catch (IOException e) {
            return e;
        }
    }

    /**
     * Counts and logs that a file is not released, and returns its result.
     *
     * @param report whether to list the file among the agent's troubles; false if the store already has a note of the
     *     damage
     */
    Result refuse(long ino, String why, boolean report) {
        String name = volume.name(ino);
        log.count(AgentCount.RELEASES_REFUSED, 1);
        log.problem(name + " is not released: " + why);
        if (report) {
            log.troubles().report(ArchiveTrouble.RELEASING, ino, name + ": " + why);
        }
        return Result.of(Outcome.REFUSED);
    }

    /** Withdraws the reports of files that were refused and are gone, changed or released. */
    void removeObsolete() {
        for (long ino : log.troubles().of(ArchiveTrouble.RELEASING)) {
            if (ino != RuleBook.TROUBLE && isObsolete(ino)) {
                refused.remove(ino);
                log.troubles().clear(ArchiveTrouble.RELEASING, ino);
            }
        }
    }

    private boolean isObsolete(long ino) {
        try (VolumeFile file = volume.open(ino, Volume.Access.READ)) {
            Refusal refusal = refused.get(ino);
            VolumeFile.State state = file.state();
            return state.online() == 0
                    || refusal != null && (!refusal.records.getFirst().covers(state) || isLifted(refusal));
        } catch (FsException e) {
            return Volume.isGone(e);
        }
    }
}
