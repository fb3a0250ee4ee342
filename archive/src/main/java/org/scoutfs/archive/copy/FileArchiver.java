package org.scoutfs.archive.copy;

import java.io.IOException;
import java.lang.foreign.MemorySegment;
import java.util.Arrays;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.BooleanSupplier;
import org.scoutfs.archive.copy.Result.Outcome;
import org.scoutfs.archive.record.ArchiveRecord;
import org.scoutfs.archive.record.OfflineContents;
import org.scoutfs.archive.report.AgentCount;
import org.scoutfs.archive.report.AgentLog;
import org.scoutfs.archive.report.ArchiveTrouble;
import org.scoutfs.archive.stage.Sources;
import org.scoutfs.archive.stage.Staging;
import org.scoutfs.archive.storage.ColdObjectException;
import org.scoutfs.archive.storage.ObjectException;
import org.scoutfs.archive.store.ArchiveStore;
import org.scoutfs.archive.store.DamagedObjectException;
import org.scoutfs.archive.store.OnTapeException;
import org.scoutfs.archive.store.PackWriter;
import org.scoutfs.archive.volume.Volume;
import org.scoutfs.archive.volume.VolumeFile;
import org.scoutfs.cli.command.Failures;
import org.scoutfs.error.FsException;
import org.scoutfs.error.Reason;
import org.scoutfs.host.HostClock;

/**
 * Archives one file, or makes it ready for a pack. What is wrong with that file alone is a {@link Result}. All threads.
 */
final class FileArchiver {
    private final Volume volume;
    private final ArchiveStore store;
    private final Copier copier;
    private final Staging staging;
    private final Settling settling;
    private final HostClock clock;
    private final AgentLog log;
    private final BooleanSupplier stop;

    /** The files that this has reported as failed or cold. Those of other stores are not its to withdraw. */
    private final Set<Long> reported = ConcurrentHashMap.newKeySet();

    FileArchiver(
            Volume volume,
            ArchiveStore store,
            Staging staging,
            Settling settling,
            HostClock clock,
            AgentLog log,
            BooleanSupplier stop) {
        this.volume = volume;
        this.store = store;
        this.copier = new Copier(store, stop);
        this.staging = staging;
        this.settling = settling;
        this.clock = clock;
        this.log = log;
        this.stop = stop;
    }

    boolean isStopped() {
        return stop.getAsBoolean();
    }

    /** @param maxBytes a file with more is not copied, but {@link Outcome#LARGE} */
    Result archive(long ino, long maxBytes) throws FsException, IOException {
        if (isStopped()) {
            return Result.of(Outcome.STOPPED);
        }
        // past the cache: it has the bytes of a write before the volume has them, and their version
        return withFile(ino, Volume.Access.READ_DEVICE, file -> archive(ino, file, maxBytes));
    }

    /** Says in a file in which pack its contents are. */
    Result record(Packer.Packed packed) throws FsException, IOException {
        return withFile(packed.ino(), Volume.Access.READ, file -> record(file, packed.state(), packed.copy()));
    }

    /** What is done with an open file. */
    @FunctionalInterface
    interface Step {
        Result with(VolumeFile file) throws FsException, IOException;
    }

    /**
     * Does something with a file.
     *
     * @throws FsException if the volume does not answer any more
     * @throws IOException if the store does not
     */
    Result withFile(long ino, Volume.Access access, Step step) throws FsException, IOException {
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
            return failed(ino, Failures.line(e));
        } catch (ColdObjectException e) {
            report(ino);
            log.troubles().waitsForCold(ino, volume.name(ino));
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

    /** Nothing keeps this file from the archive any more. */
    void over(long ino) {
        if (reported.remove(ino)) {
            log.troubles().over(ArchiveTrouble.ARCHIVING, ino);
            log.troubles().coldIsOver(ino);
        }
    }

    /** The file is checked again each minute, since the index of contents does not show a corrected sum. */
    private Result wrongSum(long ino, SumCheck sum, ArchiveRecord copy) throws FsException {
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

    Result failed(long ino, String why) {
        String name = volume.name(ino);
        report(ino);
        log.count(AgentCount.FILES_NOT_ARCHIVED, 1);
        log.troubles().report(ArchiveTrouble.ARCHIVING, ino, name + ": " + why);
        log.problem("cannot archive " + name + ", will try again: " + why);
        return Result.of(Outcome.FAILED);
    }

    private Result archive(long ino, VolumeFile file, long maxBytes) throws FsException, IOException {
        VolumeFile.State state = file.state();
        if (!state.regular() || state.size() == 0) {
            if (state.version() != 0) {
                SumCheck.of(volume, ino).mark(volume, null);
            }
            return Result.of(Outcome.CURRENT);
        }
        ArchiveRecord record = ArchiveRecord.of(ino, file, store);
        if (record != null && record.covers(state)) {
            return Result.of(Outcome.CURRENT);
        }
        SumCheck sum = SumCheck.of(volume, ino);
        ArchiveRecord refused = sum.refusedBefore(store, state);
        if (refused != null) {
            return wrongSum(ino, sum, refused);
        }
        sum.mark(volume, null);
        // not for blocks beyond the end, which an interrupted truncate leaves offline
        boolean offline = state.offline() > 0 && !file.offline(0, state.size()).isEmpty();
        boolean elsewhere = offline && staging.sources().cover(ino, file, state);
        Settling.Verdict verdict = elsewhere ? Settling.Verdict.NOW : settling.decide(ino, state, record != null);
        if (verdict.waitNanos() > 0) {
            return Result.waiting(verdict.waitNanos());
        }
        if (!store.isTape()
                && (state.online() + state.offline()) * VolumeFile.BLOCK + sum.hashedHoleBytes(state) > maxBytes) {
            return Result.of(Outcome.LARGE);
        }
        if (elsewhere && !store.isTape()) {
            return fromOtherStore(ino, file, state);
        }
        if (offline && !elsewhere) {
            try {
                staging.stageUnlessOnTape(ino);
            } catch (IOException e) {
                return unavailable(ino, e);
            }
            state = file.state();
            if (!file.offline(0, state.size()).isEmpty()) {
                return interrupted();
            }
        }
        if (store.isTape()) {
            return Result.queued(ino, state, !verdict.overdue(), sum.isSummed(state));
        }
        return fromVolume(ino, file, state, !verdict.overdue(), sum.isGiven());
    }

    /** The store that offline contents have to come from may be another one: this one goes on. */
    Result unavailable(long ino, IOException why) throws FsException, IOException {
        if (why instanceof OnTapeException) {
            // tape is read only in the order of the queue of requests; the file is copied when it is online
            try {
                staging.requestDailyFromTape(ino);
            } catch (DamagedObjectException e) {
                return failed(ino, "it is offline, and " + Reason.of(e));
            }
        }
        if (why instanceof ColdObjectException cold) {
            throw cold;
        }
        return failed(ino, "it is offline, and " + Reason.of(why));
    }

    private Result fromVolume(long ino, VolumeFile file, VolumeFile.State state, boolean unchanged, boolean given)
            throws FsException, IOException {
        if (copier.isPacked(state)) {
            PackWriter.Encoded object = copier.encode(ino, file, state, unchanged);
            return object == null ? interrupted() : Result.packed(ino, state, object);
        }
        Copier.Copied copy;
        try {
            copy = copier.copy(Copier.version(ino, state), file, unchanged, given);
        } catch (IOException e) {
            return refused(ino, state, e);
        }
        return copy == null ? interrupted() : record(file, state, copy);
    }

    /** Released contents go from store to store: through the volume they would fill its data device. */
    private Result fromOtherStore(long ino, VolumeFile file, VolumeFile.State state) throws FsException, IOException {
        Sources.Source source;
        try {
            source = staging.sources()
                    .openElsewhere(ino, file, new OfflineContents(state.version(), state.size(), state.mtime()), store);
        } catch (IOException e) {
            return unavailable(ino, e);
        }
        Copier.Copied copy;
        try (source) {
            if (source.version() != state.version()) {
                return failed(ino, "it is offline, and no store that answers has its present version");
            }
            if (copier.isPacked(state)) {
                MemorySegment contents =
                        source.object().readPart(0, MemorySegment.ofArray(new byte[(int) state.size()]));
                return Result.packed(ino, state, PackWriter.encode(Copier.version(ino, state), contents));
            }
            copy = copier.copyWithSum(ino, source, state.mtime(), state);
        } catch (IOException e) {
            return refused(ino, state, e);
        }
        return copy == null ? interrupted() : record(file, state, copy);
    }

    /** A store that has no room for one large file, or fails at it, may still take the others. */
    private Result refused(long ino, VolumeFile.State state, IOException why) throws IOException {
        if (why instanceof ObjectException || Copier.isSmall(state) || !store.takesObjects()) {
            throw why;
        }
        return failed(ino, "the store " + store.location() + " does not take it: " + Reason.of(why));
    }

    Result interrupted() {
        if (isStopped()) {
            return Result.of(Outcome.STOPPED);
        }
        log.count(AgentCount.FILES_CHANGED_WHILE_COPIED, 1);
        return Result.of(Outcome.CHANGED);
    }

    /** A change right after this makes the record one of an old version, with which nothing can be released. */
    private Result record(VolumeFile file, VolumeFile.State state, Copier.Copied copy) throws FsException {
        long ino = copy.place().name().ino();
        // read again: a sum is often given just after the contents
        SumCheck sum = SumCheck.of(volume, ino);
        ArchiveRecord record = sum.complete(new ArchiveRecord(store, copy.place(), state, clock), copy.sha256());
        boolean accepted = sum.accepts(record);
        if (accepted && record.setIn(volume, file, store, state.version())) {
            return recorded(state);
        }
        file.setRecord(ArchiveRecord.interimName(store), record.text());
        if (!accepted && !sum.lacksSum(record, state) && file.state().version() == state.version()) {
            return wrongSum(ino, sum, record);
        }
        log.count(AgentCount.FILES_CHANGED_WHILE_COPIED, 1);
        return Result.of(Outcome.INTERIM);
    }

    /** Counts a file that says now where its contents are. */
    Result recorded(VolumeFile.State state) {
        log.count(AgentCount.FILES_ARCHIVED, 1);
        log.count(AgentCount.BYTES_ARCHIVED, state.size());
        return Result.of(Outcome.ARCHIVED);
    }

    /** Prints a line if a file would be archived. */
    void show(long ino) throws FsException {
        try (VolumeFile file = volume.open(ino, Volume.Access.READ)) {
            VolumeFile.State state = file.state();
            ArchiveRecord record = ArchiveRecord.of(ino, file, store);
            if (state.regular() && state.size() > 0 && (record == null || !record.covers(state))) {
                log.plain("would archive " + volume.name(ino) + ", " + state.size() + " bytes");
            }
        } catch (FsException e) {
            if (!volume.isAlive()) {
                throw e;
            }
            if (!Volume.isGone(e)) {
                log.problem(volume.name(ino) + ": " + Failures.line(e));
            }
        }
    }
}
