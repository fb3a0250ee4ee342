package org.scoutfs.archive.release;

import java.io.IOException;
import java.util.List;
import java.util.function.BooleanSupplier;
import java.util.function.LongPredicate;
import org.scoutfs.archive.record.ArchiveRecord;
import org.scoutfs.archive.report.AgentCount;
import org.scoutfs.archive.report.AgentLog;
import org.scoutfs.archive.store.ArchiveStore;
import org.scoutfs.archive.store.DamagedObjectException;
import org.scoutfs.archive.store.StoredObject;
import org.scoutfs.archive.volume.Volume;
import org.scoutfs.archive.volume.VolumeFile;
import org.scoutfs.common.Failures;
import org.scoutfs.error.Counted;
import org.scoutfs.error.FsException;
import org.scoutfs.host.HostClock;
import org.scoutfs.vfs.ArchiveQueries.SeqEntry;

/**
 * Releases files whose present version is in all stores: it looks at the records, and at the objects that they name,
 * and has the volume compare the version once more. Follows the index of changes, which is the order of "least recently
 * changed". One thread.
 */
public final class Releaser {
    private static final int BLOCK = 4096;
    private static final int BATCH = 1024;
    /** A file that is being executed or staged is looked at again so much later. */
    private static final long IN_USE_SECONDS = 60;

    static final SeqEntry BEGIN = new SeqEntry(0, 0);
    private static final SeqEntry END = new SeqEntry(-1L, -1L);

    private final Volume volume;
    private final List<ArchiveStore> stores;
    private final LongPredicate isStaging;
    private final HostClock clock;
    private final AgentLog log;
    private final BooleanSupplier stop;
    private final boolean dryRun;
    /** Where the last release for space ended. */
    private SeqEntry hand = BEGIN;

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
        /** The archive has lost it. */
        REFUSED
    }

    /**
     * @param blocks how many it freed
     * @param keptSeconds how long it will be kept still, if nobody uses it
     */
    public record Result(Outcome outcome, long blocks, long keptSeconds) {
        private static Result of(Outcome outcome) {
            return new Result(outcome, 0, 0);
        }

        private static Result kept(long seconds) {
            return new Result(Outcome.KEPT, 0, seconds);
        }
    }

    /** Is told what became of a file. */
    @FunctionalInterface
    interface Seen {
        /** @return whether to go on */
        boolean goOn(SeqEntry file, Result result);
    }

    /**
     * @param stores all of which have to have a file before it may go
     * @param isStaging whether a file, by inode number, is coming back just now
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
    }

    boolean isStopped() {
        return stop.getAsBoolean();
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
            freed[0] += result.blocks() * BLOCK;
            hand = after(file);
            return freed[0] < bytes;
        };
        SeqEntry start = hand;
        if (releaseBetween(start, END, keepSeconds, enough)) {
            releaseBetween(BEGIN, start, keepSeconds, enough);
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
        SeqEntry from = start;
        while (true) {
            List<SeqEntry> batch = volume.changed(from, BATCH);
            if (batch.isEmpty()) {
                return true;
            }
            for (SeqEntry file : batch) {
                if (!isBefore(file, end)) {
                    return true;
                }
                if (isStopped() || !seen.goOn(file, release(file.ino(), keepSeconds))) {
                    return false;
                }
            }
            from = after(batch.getLast());
            log.progress("released " + Counted.of(log.get(AgentCount.FILES_RELEASED), "file"));
        }
    }

    private static boolean isBefore(SeqEntry a, SeqEntry b) {
        int order = Long.compareUnsigned(a.seq(), b.seq());
        return order < 0 || order == 0 && Long.compareUnsigned(a.ino(), b.ino()) < 0;
    }

    static SeqEntry after(SeqEntry file) {
        return file.ino() == -1L ? new SeqEntry(file.seq() + 1, 0) : new SeqEntry(file.seq(), file.ino() + 1);
    }

    /**
     * Releases one file if that is safe.
     *
     * @param keepSeconds not if it was changed, archived or staged within this time
     */
    public Result release(long ino, long keepSeconds) throws FsException, IOException {
        if (isStaging.test(ino)) {
            return Result.kept(IN_USE_SECONDS);
        }
        try (VolumeFile file = volume.open(ino, Volume.Access.WRITE)) {
            return release(ino, file, keepSeconds);
        } catch (FsException e) {
            return switch (e.errno()) {
                case ESTALE -> Result.of(volume.isOpenable(ino) ? Outcome.CHANGED : Outcome.NOTHING);
                case ENOENT -> Result.of(Outcome.NOTHING);
                case ETXTBSY -> Result.kept(IN_USE_SECONDS);
                default ->
                    throw new FsException(
                            e.errno(), "cannot release " + volume.name(ino) + ": " + Failures.text(e.errno()), e);
            };
        } catch (DamagedObjectException e) {
            log.count(AgentCount.RELEASES_REFUSED, 1);
            log.problem(volume.name(ino) + " is not released: " + e.getMessage());
            return Result.of(Outcome.REFUSED);
        }
    }

    private Result release(long ino, VolumeFile file, long keepSeconds) throws FsException, IOException {
        VolumeFile.State state = file.state();
        if (!state.regular() || state.size() == 0 || state.online() == 0) {
            return Result.of(Outcome.NOTHING);
        }
        long used = state.mtime().seconds();
        for (ArchiveStore store : stores) {
            ArchiveRecord record = ArchiveRecord.of(ino, file, store);
            if (record == null || !record.covers(state)) {
                return Result.of(Outcome.NOT_ARCHIVED);
            }
            used = Math.max(used, Math.max(record.archivedSeconds(), lastUse(store, record, state)));
        }
        long left = used + keepSeconds - clock.wallTime().seconds();
        if (keepSeconds > 0 && left > 0) {
            return Result.kept(left);
        }
        if (dryRun) {
            log.plain("would release " + volume.name(ino) + ", " + state.online() * BLOCK + " bytes");
        } else {
            file.release(state.version());
            log.count(AgentCount.FILES_RELEASED, 1);
            log.count(AgentCount.BYTES_RELEASED, state.online() * BLOCK);
        }
        return new Result(Outcome.RELEASED, state.online(), 0);
    }

    /** Looks whether a store has a sound copy. */
    private static long lastUse(ArchiveStore store, ArchiveRecord record, VolumeFile.State state) throws IOException {
        try (StoredObject object = store.open(record.place())) {
            if (object.size() != state.size()) {
                throw new DamagedObjectException("object " + record.object() + " has " + object.size()
                        + " bytes of contents, the file " + state.size());
            }
            return object.lastUseSeconds();
        }
    }
}
