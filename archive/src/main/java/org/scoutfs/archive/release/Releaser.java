package org.scoutfs.archive.release;

import java.io.IOException;
import java.io.InterruptedIOException;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.TimeUnit;
import java.util.function.BooleanSupplier;
import java.util.function.LongPredicate;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import org.scoutfs.archive.record.ArchiveRecord;
import org.scoutfs.archive.record.DamagedCopies;
import org.scoutfs.archive.report.AgentCount;
import org.scoutfs.archive.report.AgentLog;
import org.scoutfs.archive.report.ArchiveTrouble;
import org.scoutfs.archive.storage.ObjectException;
import org.scoutfs.archive.store.ArchiveStore;
import org.scoutfs.archive.store.DamagedObjectException;
import org.scoutfs.archive.store.UnreadableObjectException;
import org.scoutfs.archive.volume.ChangeIndex;
import org.scoutfs.archive.volume.Volume;
import org.scoutfs.archive.volume.VolumeFile;
import org.scoutfs.common.Failures;
import org.scoutfs.error.Counted;
import org.scoutfs.error.FsException;
import org.scoutfs.host.HostClock;
import org.scoutfs.vfs.ArchiveQueries.SeqEntry;

/**
 * Releases files that are due and whose present version is in all stores. Whether a file is due is decided from its
 * records alone; only then come the {@link CopyCheck}, and the volume's own comparison of the version. Follows the
 * index of changes, which is the order of "least recently changed". One thread.
 */
public final class Releaser {
    /** A file that is being executed or staged is checked again so much later. */
    private static final long IN_USE_SECONDS = 60;

    /** Clocks of hosts may differ by that. A time that is further ahead is wrong, and keeps no file online. */
    private static final long SKEW_SECONDS = 300;

    /** A file that was refused is not read back again for so long, unless it gets other records. */
    private static final long REFUSED_NANOS = TimeUnit.HOURS.toNanos(6);

    private static final int MAX_REFUSED = 10_000;
    private static final SeqEntry END = new SeqEntry(-1L, -1L);

    private final Volume volume;
    private final List<ArchiveStore> stores;
    private final LongPredicate isStaging;
    private final HostClock clock;
    private final AgentLog log;
    private final BooleanSupplier stop;
    private final boolean dryRun;
    private final CopyCheck check;
    private final Map<Long, Refusal> refused = new HashMap<>();

    /** Where the last release for space ended. */
    private SeqEntry hand = ChangeIndex.START;

    private record Refusal(List<ArchiveRecord> records, long nanos) {}

    /** What became of one file. */
    public enum Outcome {
        RELEASED,
        /** Nothing of it is on the data device, or it is gone. */
        NOTHING,
        /** Used too recently. */
        KEPT,
        /** Its present version is not archived. */
        NOT_ARCHIVED,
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
        private static Result of(Outcome outcome) {
            return new Result(outcome, 0, 0);
        }

        private static Result kept(long seconds) {
            return new Result(Outcome.KEPT, 0, seconds);
        }
    }

    /** Gets what became of a file. */
    @FunctionalInterface
    interface Seen {
        /** @return whether to go on */
        boolean goOn(SeqEntry file, Result result);
    }

    /**
     * @param stores all of which have to have a file before it may go
     * @param isStaging whether a file, by inode number, is being staged just now
     */
    public Releaser(
            Volume volume,
            List<ArchiveStore> stores,
            LongPredicate isStaging,
            HostClock clock,
            AgentLog log,
            BooleanSupplier stop,
            boolean dryRun) {
        this.volume = volume;
        this.stores = List.copyOf(stores);
        this.isStaging = isStaging;
        this.clock = clock;
        this.log = log;
        this.stop = stop;
        this.dryRun = dryRun;
        this.check = new CopyCheck(volume, clock, stop);
    }

    boolean isStopped() {
        return stop.getAsBoolean();
    }

    /** Reads when files were staged by other processes. */
    public void loadUses() throws IOException {
        for (ArchiveStore store : stores) {
            store.uses().load();
        }
    }

    /** Withdraws the reports of files that were refused and are gone or released. */
    public void removeObsoleteReports() throws FsException {
        for (long ino : log.troubles().of(ArchiveTrouble.RELEASING)) {
            try (VolumeFile file = volume.open(ino, Volume.Access.READ)) {
                Refusal refusal = refused.get(ino);
                VolumeFile.State state = file.state();
                if (state.online() > 0
                        && (refusal == null || refusal.records.getFirst().covers(state))) {
                    continue;
                }
            } catch (FsException e) {
                if (!Volume.isGone(e)) {
                    continue;
                }
            }
            refused.remove(ino);
            log.troubles().over(ArchiveTrouble.RELEASING, ino);
        }
    }

    /**
     * Releases the least recently changed files until so many bytes are free, or none is left that may go. Goes on
     * where it ended the last time, so that those that are gone already are not opened each time, and then through
     * those before.
     *
     * @return how many bytes
     * @throws FsException if the volume does not answer
     * @throws IOException if the store does not
     */
    public long releaseInOrder(long keepSeconds, long bytes) throws FsException, IOException {
        long[] freed = {0};
        Seen enough = (file, result) -> {
            freed[0] += result.blocks() * VolumeFile.BLOCK;
            hand = ChangeIndex.after(file.seq(), file.ino());
            return freed[0] < bytes;
        };
        SeqEntry start = hand;
        if (releaseBetween(start, END, keepSeconds, enough)) {
            releaseBetween(ChangeIndex.START, start, keepSeconds, enough);
        }
        return freed[0];
    }

    /**
     * Releases all files from a place on that may go, the least recently changed first.
     *
     * @return false if it ended before the last one
     */
    boolean releaseEach(SeqEntry start, long keepSeconds, Seen seen) throws FsException, IOException {
        return releaseBetween(start, END, keepSeconds, seen);
    }

    private boolean releaseBetween(SeqEntry start, SeqEntry end, long keepSeconds, Seen seen)
            throws FsException, IOException {
        ChangeIndex index = new ChangeIndex(volume, start);
        for (List<SeqEntry> batch = index.next(); !batch.isEmpty(); batch = index.next()) {
            for (SeqEntry file : batch) {
                if (!isBefore(file, end)) {
                    return true;
                }
                if (isStopped() || !seen.goOn(file, release(file.ino(), keepSeconds))) {
                    return false;
                }
            }
            log.progress("released " + Counted.of(log.get(AgentCount.FILES_RELEASED), "file"));
        }
        return true;
    }

    private static boolean isBefore(SeqEntry a, SeqEntry b) {
        int order = Long.compareUnsigned(a.seq(), b.seq());
        return order < 0 || order == 0 && Long.compareUnsigned(a.ino(), b.ino()) < 0;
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
        if (isStaging.test(ino)) {
            return Result.kept(IN_USE_SECONDS);
        }
        try (VolumeFile file = volume.open(ino, Volume.Access.WRITE)) {
            return release(ino, file, keepSeconds, named);
        } catch (FsException e) {
            if (!volume.isAlive()) {
                throw e;
            }
            return switch (e.errno()) {
                case ESTALE -> Result.of(volume.isOpenable(ino) ? Outcome.CHANGED : Outcome.NOTHING);
                case ENOENT -> Result.of(Outcome.NOTHING);
                case ETXTBSY -> Result.kept(IN_USE_SECONDS);
                default -> refuse(ino, Failures.line(e), true);
            };
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            throw new InterruptedIOException("interrupted while " + volume.name(ino) + " was checked");
        }
    }

    private Result release(long ino, VolumeFile file, long keepSeconds, boolean named)
            throws FsException, IOException, InterruptedException {
        VolumeFile.State state = file.state();
        if (!state.regular() || state.size() == 0 || state.online() == 0) {
            return Result.of(Outcome.NOTHING);
        }
        List<ArchiveRecord> records = new ArrayList<>();
        for (ArchiveStore store : stores) {
            ArchiveRecord record = ArchiveRecord.of(ino, file, store);
            if (record == null || !record.covers(state)) {
                return Result.of(Outcome.NOT_ARCHIVED);
            }
            records.add(record);
        }
        long now = clock.wallTime().seconds();
        long left = lastUse(ino, state, records, now) + keepSeconds - now;
        if (keepSeconds > 0 && left > 0) {
            return Result.kept(left);
        }
        Refusal before = refused.get(ino);
        if (before != null && before.records.equals(records) && clock.nanoTime() - before.nanos < REFUSED_NANOS) {
            return Result.of(Outcome.REFUSED);
        }
        refused.remove(ino);
        Result unsafe = check(ino, file, state, records, named);
        if (unsafe != null) {
            return unsafe;
        }
        if (dryRun) {
            log.plain("would release " + volume.name(ino) + ", " + state.online() * VolumeFile.BLOCK + " bytes");
        } else {
            file.release(state.version());
            log.count(AgentCount.FILES_RELEASED, 1);
            log.count(AgentCount.BYTES_RELEASED, state.online() * VolumeFile.BLOCK);
            log.troubles().over(ArchiveTrouble.RELEASING, ino);
        }
        return new Result(Outcome.RELEASED, state.online(), 0);
    }

    private long lastUse(long ino, VolumeFile.State state, List<ArchiveRecord> records, long now) {
        return Stream.of(
                        Stream.of(state.mtime().seconds()),
                        records.stream().map(ArchiveRecord::archivedSeconds),
                        stores.stream().map(store -> store.uses().last(ino)))
                .flatMap(times -> times)
                .filter(seconds -> seconds <= now + SKEW_SECONDS)
                .reduce(0L, Math::max);
    }

    /** Null if the file may go. */
    private @Nullable Result check(
            long ino, VolumeFile file, VolumeFile.State state, List<ArchiveRecord> records, boolean named)
            throws FsException, IOException, InterruptedException {
        for (int i = 0; i < stores.size(); i++) {
            ArchiveStore store = stores.get(i);
            ArchiveRecord record = records.get(i);
            try {
                if (dryRun) {
                    store.inspect(record.place());
                    continue;
                }
                check.requireSound(file, state, store, record);
                boolean compared =
                        i > 0 && record.object().equals(records.get(i - 1).object());
                VolumeFile.Range differs = compared ? null : check.firstDifference(state, store, record);
                if (differs != null) {
                    Result unsafe = differs(ino, file, state, differs, named);
                    if (unsafe != null) {
                        remember(ino, records);
                        return unsafe;
                    }
                }
            } catch (ObjectException e) {
                if (!dryRun) {
                    DamagedCopies.note(volume, store, record, e);
                }
                if (!(e instanceof UnreadableObjectException)) {
                    remember(ino, records);
                }
                return refuse(ino, String.valueOf(e.getMessage()), !(e instanceof DamagedObjectException));
            }
        }
        return isStopped() ? Result.kept(0) : null;
    }

    private @Nullable Result differs(
            long ino, VolumeFile file, VolumeFile.State state, VolumeFile.Range bytes, boolean named)
            throws FsException {
        if (file.state().version() != state.version()) {
            return Result.of(Outcome.CHANGED);
        }
        String what = "bytes %d to %d on the data device are not those that were archived at this version"
                .formatted(bytes.from(), bytes.to() - 1);
        if (named) {
            log.problem(volume.name(ino) + ": " + what + "; it gets the archived ones");
            return null;
        }
        return refuse(
                ino,
                what + ", as after a power failure or damage: to keep them, copy the file; to get the archived ones,"
                        + " name it to 'scoutfs archive release'",
                true);
    }

    private void remember(long ino, List<ArchiveRecord> records) {
        if (refused.size() < MAX_REFUSED) {
            refused.put(ino, new Refusal(records, clock.nanoTime()));
        }
    }

    /** @param report false if the store has a note of it */
    private Result refuse(long ino, String why, boolean report) {
        String name = volume.name(ino);
        log.count(AgentCount.RELEASES_REFUSED, 1);
        log.problem(name + " is not released: " + why);
        if (report) {
            log.troubles().report(ArchiveTrouble.RELEASING, ino, name + ": " + why);
        }
        return Result.of(Outcome.REFUSED);
    }
}
