package org.scoutfs.archive.release;

import java.io.IOException;
import java.io.InterruptedIOException;
import java.util.HashSet;
import java.util.List;
import java.util.Objects;
import java.util.Set;
import org.jspecify.annotations.Nullable;
import org.scoutfs.archive.files.FileStatus;
import org.scoutfs.archive.pool.ArchiveContext;
import org.scoutfs.archive.pool.Copy;
import org.scoutfs.archive.pool.StoreSet;
import org.scoutfs.archive.record.ArchiveRecord;
import org.scoutfs.archive.record.DamagedCopies;
import org.scoutfs.archive.release.Releaser.Outcome;
import org.scoutfs.archive.release.Releaser.Result;
import org.scoutfs.archive.storage.ObjectException;
import org.scoutfs.archive.store.ArchiveStore;
import org.scoutfs.archive.store.DamagedObjectException;
import org.scoutfs.archive.store.ObjectName;
import org.scoutfs.archive.store.RewrittenObjectException;
import org.scoutfs.archive.store.StoredObject;
import org.scoutfs.archive.store.UnreadableObjectException;
import org.scoutfs.archive.transfer.Ahead;
import org.scoutfs.archive.transfer.ListAhead;
import org.scoutfs.archive.volume.Volume;
import org.scoutfs.archive.volume.VolumeFile;
import org.scoutfs.error.FsException;

/**
 * Runs the {@link CopyCheck} on the copies of a file, and turns any failure into a result and a report. Not
 * thread-safe.
 */
final class CheckResults {
    private final ArchiveContext context;
    private final Volume volume;
    private final StoreSet stores;
    private final CopyCheck check;
    private final Holds holds;
    private final Refusals refusals;
    private final boolean dryRun;
    private volatile boolean checking;

    CheckResults(ArchiveContext context, Holds holds, Refusals refusals, boolean dryRun) {
        this.context = context;
        this.volume = context.volume();
        this.stores = context.stores();
        this.check = new CopyCheck(context);
        this.holds = holds;
        this.refusals = refusals;
        this.dryRun = dryRun;
    }

    /** Whether a check is running. Thread-safe. */
    boolean isChecking() {
        return checking;
    }

    /** Returns a helper that checks the given batches in the background, before their turn comes. */
    Ahead<EarlyChecks> ahead(List<List<FileStatus>> batches) {
        return new Ahead<>(
                stores.slowestLink(),
                new ListAhead<>(
                        batches,
                        batch -> dryRun || context.isStopped() ? 0 : EarlyChecks.bytes(batch),
                        batch -> EarlyChecks.of(context, check, batch)));
    }

    EarlyChecks earlyChecks(Ahead<EarlyChecks> ahead, int index, List<FileStatus> batch) throws IOException {
        checking = true;
        try {
            EarlyChecks early = ahead.take(index);
            if (early != null) {
                return early;
            }
            return batch.size() > 1 && !dryRun && !context.isStopped()
                    ? EarlyChecks.of(context, check, batch)
                    : new EarlyChecks();
        } finally {
            checking = false;
        }
    }

    /**
     * Checks the copies of a file. Returns null if the file, or the given parts of it, may be released; else the result
     * that says why not.
     */
    @Nullable
    Result check(FileStatus file, EarlyChecks early, boolean named, @Nullable List<VolumeFile.Range> parts)
            throws FsException, IOException, InterruptedException {
        checking = true;
        try {
            return checkCopies(file, early, named, parts);
        } finally {
            checking = false;
        }
    }

    private @Nullable Result checkCopies(
            FileStatus file, EarlyChecks early, boolean named, @Nullable List<VolumeFile.Range> parts)
            throws FsException, IOException, InterruptedException {
        Result held = holds.heldByStore(file);
        Set<ObjectName> compared = new HashSet<>();
        for (ArchiveStore store : stores.all()) {
            if (held != null || !file.wanted().contains(store.id())) {
                continue;
            }
            ArchiveRecord record = Objects.requireNonNull(file.current(store));
            try {
                if (dryRun) {
                    stores.call(store, () -> store.inspect(record.location()));
                    continue;
                }
                StoredObject table = check.requireSound(file, store, record, early, parts);
                holds.storeAnswers(store.id());
                VolumeFile.Range differs =
                        compared.add(record.object()) ? check.firstDifference(file, store, record, early, table) : null;
                held = differs == null ? null : differs(file, differs, named);
            } catch (ObjectException e) {
                held = unsound(file, store, record, e);
            } catch (IOException e) {
                rethrowIfOnlyStore(e);
                held = holds.storeDown(store.id(), e);
            }
        }
        return held == null && context.isStopped() ? Result.kept(0) : held;
    }

    private Result unsound(FileStatus file, ArchiveStore store, ArchiveRecord record, ObjectException why) {
        if (DamagedCopies.isReplaced(volume, store, record)) {
            return Result.of(Outcome.CHANGED);
        }
        if (!dryRun) {
            DamagedCopies.note(volume, store, record, why);
        }
        if (!(why instanceof UnreadableObjectException || why instanceof RewrittenObjectException)) {
            refusals.remember(file, new Copy(store, record.location()));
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
            context.log()
                    .problem(volume.name(file.ino()) + ": " + what
                            + "; releasing it anyway, so the archived bytes replace them");
            return null;
        }
        refusals.remember(file, null);
        return refusals.refuse(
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
}
