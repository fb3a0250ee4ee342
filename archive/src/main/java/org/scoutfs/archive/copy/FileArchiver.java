package org.scoutfs.archive.copy;

import java.io.IOException;
import java.util.Arrays;
import java.util.function.BooleanSupplier;
import org.jspecify.annotations.Nullable;
import org.scoutfs.archive.record.ArchiveRecord;
import org.scoutfs.archive.report.AgentCount;
import org.scoutfs.archive.report.AgentLog;
import org.scoutfs.archive.report.ArchiveTrouble;
import org.scoutfs.archive.store.ArchiveStore;
import org.scoutfs.archive.store.DamagedObjectException;
import org.scoutfs.archive.store.PackWriter;
import org.scoutfs.archive.store.Place;
import org.scoutfs.archive.volume.Volume;
import org.scoutfs.archive.volume.VolumeFile;
import org.scoutfs.common.Failures;
import org.scoutfs.error.Errno;
import org.scoutfs.error.FsException;
import org.scoutfs.host.HostClock;

/** Archives one file, or makes it ready for a pack. All threads. */
public final class FileArchiver {
    /** What became of one file. */
    enum Outcome {
        ARCHIVED,
        /** Read, and to be put into a pack. */
        PACKED,
        /** Nothing to do. */
        CURRENT,
        CHANGED,
        /** It has no name, but may get one without another change of its contents: to look at again. */
        NAMELESS,
        FAILED,
        STOPPED
    }

    /** @param small only if it is {@link Outcome#PACKED} */
    public record Result(Outcome outcome, Packer.@Nullable Small small) {
        static Result of(Outcome outcome) {
            return new Result(outcome, null);
        }

        /** Whether the file is to be looked at again, although no index will show it. */
        boolean isLeft() {
            return outcome == Outcome.FAILED || outcome == Outcome.NAMELESS;
        }
    }

    /** Brings a file back as a whole before it can be copied. */
    @FunctionalInterface
    public interface Stage {
        void stage(long ino) throws FsException, IOException;
    }

    private final Volume volume;
    private final ArchiveStore store;
    private final Copier copier;
    private final Stage stager;
    private final HostClock clock;
    private final AgentLog log;
    private final BooleanSupplier stop;

    FileArchiver(Volume volume, ArchiveStore store, Stage stager, HostClock clock, AgentLog log, BooleanSupplier stop) {
        this.volume = volume;
        this.store = store;
        this.copier = new Copier(store, stop);
        this.stager = stager;
        this.clock = clock;
        this.log = log;
        this.stop = stop;
    }

    boolean isStopped() {
        return stop.getAsBoolean();
    }

    Result archive(long ino) throws FsException, IOException {
        if (isStopped()) {
            return Result.of(Outcome.STOPPED);
        }
        // past the cache: it has the bytes of a write before the volume has them, and their version
        return withFile(ino, Volume.Access.READ_DEVICE, file -> archive(ino, file));
    }

    /** Says in a file in which pack its contents are. */
    Result record(Packer.Packed packed) throws FsException, IOException {
        return withFile(packed.ino(), Volume.Access.READ, file -> record(file, packed.state(), packed.place()));
    }

    /** What is done with an open file. */
    @FunctionalInterface
    private interface Step {
        Result with(VolumeFile file) throws FsException, IOException;
    }

    /**
     * Does something with a file.
     *
     * @throws FsException if the volume does not answer any more; what is wrong with one file only is an outcome
     * @throws IOException if the store does not
     */
    private Result withFile(long ino, Volume.Access access, Step step) throws FsException, IOException {
        try (VolumeFile file = volume.open(ino, access)) {
            return over(ino, step.with(file));
        } catch (FsException e) {
            if (isGone(e)) {
                boolean exists = Arrays.binarySearch(volume.group(ino), ino) >= 0;
                return over(ino, Result.of(exists ? Outcome.NAMELESS : Outcome.CURRENT));
            }
            if (!volume.isAlive()) {
                throw e;
            }
            return failed(ino, Failures.line(e));
        } catch (DamagedObjectException e) {
            return failed(ino, "it is offline, and " + e.getMessage());
        }
    }

    /** Whether an inode cannot be opened because it has no name any more. */
    public static boolean isGone(FsException e) {
        return e.errno() == Errno.ESTALE || e.errno() == Errno.ENOENT;
    }

    /** Nothing keeps this file from the archive any more. */
    Result over(long ino, Result result) {
        log.troubles().over(ArchiveTrouble.ARCHIVING, ino);
        return result;
    }

    private Result failed(long ino, String why) {
        String name = volume.name(ino);
        log.count(AgentCount.FILES_NOT_ARCHIVED, 1);
        log.troubles().report(ArchiveTrouble.ARCHIVING, ino, name + ": " + why);
        log.problem("cannot archive " + name + ", will try again: " + why);
        return Result.of(Outcome.FAILED);
    }

    private Result archive(long ino, VolumeFile file) throws FsException, IOException {
        VolumeFile.State state = file.state();
        if (!needsCopy(ino, file, state)) {
            return Result.of(Outcome.CURRENT);
        }
        // not for blocks beyond the end, which an interrupted truncate leaves offline
        if (state.offline() > 0 && !file.offline(0, state.size()).isEmpty()) {
            stager.stage(ino);
            state = file.state();
        }
        if (copier.isPacked(state)) {
            PackWriter.Encoded object = copier.encode(ino, file, state);
            return object == null ? interrupted() : new Result(Outcome.PACKED, new Packer.Small(ino, state, object));
        }
        Place place = copier.copy(ino, file, state);
        return place == null ? interrupted() : record(file, state, place);
    }

    private Result interrupted() {
        if (isStopped()) {
            return Result.of(Outcome.STOPPED);
        }
        log.count(AgentCount.FILES_CHANGED_WHILE_COPIED, 1);
        return Result.of(Outcome.CHANGED);
    }

    /**
     * The last look. A change right after it makes the record one of an old version, with which nothing can be
     * released.
     */
    private Result record(VolumeFile file, VolumeFile.State state, Place place) throws FsException {
        if (file.state().version() != state.version()) {
            return interrupted();
        }
        file.setRecord(store.recordName(), new ArchiveRecord(store, place, state, clock).text());
        return recorded(state);
    }

    /** Counts a file that says now where its contents are. */
    Result recorded(VolumeFile.State state) {
        log.count(AgentCount.FILES_ARCHIVED, 1);
        log.count(AgentCount.BYTES_ARCHIVED, state.size());
        return Result.of(Outcome.ARCHIVED);
    }

    private boolean needsCopy(long ino, VolumeFile file, VolumeFile.State state) throws FsException {
        if (!state.regular() || state.size() == 0) {
            return false;
        }
        ArchiveRecord record = ArchiveRecord.of(ino, file, store);
        return record == null || !record.covers(state);
    }

    /** Tells whether a file would be archived. */
    void show(long ino) throws FsException {
        try (VolumeFile file = volume.open(ino, Volume.Access.READ)) {
            VolumeFile.State state = file.state();
            if (needsCopy(ino, file, state)) {
                log.plain("would archive " + volume.name(ino) + ", " + state.size() + " bytes");
            }
        } catch (FsException e) {
            if (!isGone(e)) {
                throw e;
            }
        }
    }
}
