package org.scoutfs.archive.copy;

import java.io.IOException;
import java.util.Arrays;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import org.jspecify.annotations.Nullable;
import org.scoutfs.archive.AgentCount;
import org.scoutfs.archive.AgentLog;
import org.scoutfs.archive.ArchiveTrouble;
import org.scoutfs.archive.backend.ColdObjectException;
import org.scoutfs.archive.backend.DamagedObjectException;
import org.scoutfs.archive.backend.ObjectException;
import org.scoutfs.archive.copy.Result.Outcome;
import org.scoutfs.archive.space.Staging;
import org.scoutfs.archive.store.ArchiveRecord;
import org.scoutfs.archive.store.ArchiveStore;
import org.scoutfs.archive.store.CopyReader;
import org.scoutfs.archive.store.OfflineContents;
import org.scoutfs.archive.store.UnloadedException;
import org.scoutfs.archive.volume.Volume;
import org.scoutfs.archive.volume.VolumeFile;
import org.scoutfs.common.command.Failures;
import org.scoutfs.error.FsException;
import org.scoutfs.error.Reason;

/** Turns the failure of one file into a {@link Result}, and reports the failure. Thread-safe. */
public final class FileResults {
    private static final String DECAYED =
            "its bytes on the data device differ from those that another store has of the same version. 'scoutfs"
                    + " archive release' keeps the archived bytes; to archive it as it is, replace it with a copy of"
                    + " itself";

    private final Staging staging;
    private final Volume volume;
    private final ArchiveStore store;
    private final AgentLog log;

    /**
     * The files that this object has reported as failed or cold. It withdraws only these reports, and not those for
     * other stores.
     */
    private final Set<Long> reported = ConcurrentHashMap.newKeySet();

    /** The data versions, by inode number, whose bytes on the data device differ from their first copy. */
    private final Map<Long, Long> decayed = new ConcurrentHashMap<>();

    FileResults(Staging staging, ArchiveStore store) {
        this.staging = staging;
        this.volume = staging.volume();
        this.store = store;
        this.log = staging.log();
    }

    /** What is done with an open file. */
    @FunctionalInterface
    public interface Step {
        Result with(VolumeFile file) throws FsException, IOException;
    }

    /**
     * Opens a file and runs a step on it. A failure that concerns only this file is returned as a result.
     *
     * @throws FsException if the volume does not answer any more
     * @throws IOException if the store does not answer
     */
    public Result withFile(long ino, Volume.Access access, Step step) throws FsException, IOException {
        try (VolumeFile file = volume.open(ino, access)) {
            return step.with(file);
        } catch (FsException e) {
            if (Volume.isGone(e)) {
                boolean exists = Arrays.binarySearch(volume.group(ino), ino) >= 0;
                return Result.of(exists ? Outcome.NAMELESS : Outcome.CURRENT);
            }
            if (!volume.isAlive()) {
                throw e;
            }
            return failed(ino, Failures.reason(e));
        } catch (ColdObjectException e) {
            report(ino);
            log.troubles().reportCold(ino, volume.name(ino));
            return Result.of(Outcome.COLD);
        } catch (ObjectException e) {
            return failed(ino, String.valueOf(e.getMessage()));
        }
    }

    private void report(long ino) {
        if (reported.size() < 2 * PendingFiles.MAX_FAILED) {
            reported.add(ino);
        }
    }

    /** Withdraws the reported troubles of a file, because nothing prevents archiving it any more. */
    void clearTroubles(long ino) {
        if (reported.remove(ino)) {
            log.troubles().clear(ArchiveTrouble.ARCHIVING, ino);
            log.troubles().clearCold(ino);
        }
    }

    /**
     * Marks and reports a file whose given sum differs from that of its contents. The file is checked again each
     * minute, because correcting the sum does not show in the index of contents.
     */
    Result wrongSum(long ino, SumCheck sum, ArchiveRecord copy) throws FsException {
        sum.mark(volume, copy.sha256());
        String what = volume.name(ino) + ": " + sum.whyNot(copy);
        if (!reported.contains(ino) || !sum.isMarked()) {
            log.count(AgentCount.FILES_NOT_ARCHIVED, 1);
            log.problem("cannot archive " + what);
        }
        report(ino);
        log.troubles().report(ArchiveTrouble.ARCHIVING, ino, what);
        return Result.of(Outcome.WRONG_SUM);
    }

    /**
     * Reports a file whose new copy differs from the first copy of its data version. The next attempt reads the first
     * copy.
     */
    Result decayed(long ino, long version) {
        if (isDecayed(ino, version) || decayed.size() >= PendingFiles.MAX_FAILED) {
            return failed(ino, DECAYED);
        }
        decayed.put(ino, version);
        log.problem(volume.name(ino) + ": " + DECAYED + ". " + store.location() + " gets the archived bytes");
        return Result.waiting(0);
    }

    boolean isDecayed(long ino, long version) {
        return Objects.equals(decayed.get(ino), version);
    }

    Result failed(long ino, String why) {
        String name = volume.name(ino);
        report(ino);
        log.count(AgentCount.FILES_NOT_ARCHIVED, 1);
        log.troubles().report(ArchiveTrouble.ARCHIVING, ino, name + ": " + why);
        log.problem("cannot archive " + name + ", will try again: " + why);
        return Result.of(Outcome.FAILED);
    }

    /**
     * Whether a file has offline contents. Offline blocks beyond its end, which an interrupted truncate leaves, do not
     * count.
     */
    public static boolean isOffline(VolumeFile file, VolumeFile.State state) throws FsException {
        return state.offline() > 0 && !file.offline(0, state.size()).isEmpty();
    }

    /**
     * Stages a file so that it can be copied. This is needed if it changed while it was offline, because no store has
     * its present contents.
     *
     * @return null if the file is online now; else the result for the file
     */
    public @Nullable Result stageFirst(long ino, VolumeFile file) throws FsException, IOException {
        try {
            staging.stageInBackground(ino);
        } catch (IOException e) {
            return unavailable(ino, e);
        }
        return isOffline(file, file.state()) ? interrupted() : null;
    }

    /** Opens the present contents of a released file in another store. */
    public CopyReader openElsewhere(long ino, VolumeFile file, VolumeFile.State state) throws FsException, IOException {
        OfflineContents contents = new OfflineContents(state.version(), state.size(), state.mtime());
        CopyReader source = staging.openElsewhere(ino, file, contents, store);
        if (!isOf(source, state)) {
            source.close();
            throw new IOException("none of the reachable stores has a copy of its present contents");
        }
        return source;
    }

    /** Whether a reader has the contents that a file has in the given state. */
    static boolean isOf(CopyReader source, VolumeFile.State state) {
        return source.version() == state.version() && source.size() == state.size();
    }

    /**
     * Returns the result for an offline file whose contents cannot be read from another store. Only the file fails, and
     * not this store.
     */
    public Result unavailable(long ino, IOException why) throws FsException, IOException {
        if (decayed.containsKey(ino) && (why instanceof UnloadedException || !(why instanceof ColdObjectException))) {
            try (VolumeFile file = volume.open(ino, Volume.Access.READ)) {
                if (file.state().offline() == 0) {
                    return failed(ino, DECAYED + ". The archived bytes cannot be read now: " + Reason.of(why));
                }
            }
        }
        if (why instanceof UnloadedException) {
            // Tape is read only for stage requests, in their order, so set one. The file is copied when it is online.
            try {
                staging.requestLoadDaily(ino);
            } catch (DamagedObjectException e) {
                return failed(ino, "it is offline, and " + Reason.of(e));
            }
        }
        if (why instanceof ColdObjectException cold) {
            throw cold;
        }
        return failed(ino, "it is offline, and " + Reason.of(why));
    }

    /** Returns the result of a copy that has ended early. */
    public Result interrupted() {
        if (staging.context().isStopped()) {
            return Result.of(Outcome.STOPPED);
        }
        log.count(AgentCount.FILES_CHANGED_WHILE_COPIED, 1);
        return Result.of(Outcome.CHANGED);
    }
}
