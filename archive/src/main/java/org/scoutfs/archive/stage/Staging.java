package org.scoutfs.archive.stage;

import java.io.IOException;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.BooleanSupplier;
import org.jspecify.annotations.Nullable;
import org.scoutfs.archive.report.AgentLog;
import org.scoutfs.archive.store.DamagedObjectException;
import org.scoutfs.archive.store.OnTapeException;
import org.scoutfs.archive.store.TapeReader;
import org.scoutfs.archive.volume.Volume;
import org.scoutfs.archive.volume.VolumeIndexes;
import org.scoutfs.bulk.FileFacts;
import org.scoutfs.error.Errno;
import org.scoutfs.error.FsException;
import org.scoutfs.format.IndexMark;
import org.scoutfs.host.HostClock;

/** What all staging of one process on one mount shares. All threads. */
public final class Staging {
    private static final int CHANGES_MAX = 3;
    private static final IndexMark OWN_REQUEST = new IndexMark(IndexMark.Kind.STAGE, 0, TapeRequests.NO_PROGRAM);

    final Volume volume;
    final HostClock clock;
    final AgentLog log;
    final BooleanSupplier stop;
    final StageSpace space;
    final SmallStaging small;

    /** The files that the {@link StageQueue} works on. */
    final Set<Long> requested;

    final TapeRequests tapeRequests;

    private final Sources sources;
    private final DriveReads driveReads;
    private volatile @Nullable VolumeIndexes indexes;
    private volatile boolean indexesKnown;

    /** @param stop when true, work ends at the next part of a file */
    public Staging(Volume volume, Sources sources, HostClock clock, AgentLog log, BooleanSupplier stop) {
        this.volume = volume;
        this.sources = sources;
        this.clock = clock;
        this.log = log;
        this.stop = stop;
        this.space = new StageSpace(volume, clock);
        this.requested = ConcurrentHashMap.newKeySet();
        this.tapeRequests = new TapeRequests(clock);
        this.driveReads = new DriveReads(volume);
        this.small = new SmallStaging(this);
    }

    /** The same, for the thread that has a cartridge in a drive. */
    Staging(Staging others, TapeReader reader) {
        this.volume = others.volume;
        this.sources = others.sources.through(reader);
        this.clock = others.clock;
        this.log = others.log;
        this.stop = others.stop;
        this.space = others.space;
        this.requested = others.requested;
        this.tapeRequests = others.tapeRequests;
        this.driveReads = others.driveReads;
        this.indexes = others.indexes;
        this.indexesKnown = others.indexesKnown;
        this.small = new SmallStaging(this);
    }

    public Volume volume() {
        return volume;
    }

    public HostClock clock() {
        return clock;
    }

    public AgentLog log() {
        return log;
    }

    /** As {@link Volume#indexes}, which does not change while it is mounted. */
    @Nullable
    VolumeIndexes indexes() throws FsException {
        if (!indexesKnown) {
            indexes = volume.indexes();
            indexesKnown = true;
        }
        return indexes;
    }

    OfflineFile offline(FileFacts file) {
        return OfflineFile.of(file, sources.stores());
    }

    public DriveReads driveReads() {
        return driveReads;
    }

    public Sources sources() {
        return sources;
    }

    /**
     * Has the agent with the drives stage a file.
     *
     * @throws DamagedObjectException if it has given up the last such request
     */
    public void requestFromTape(long ino) throws IOException, FsException {
        tapeRequests.request(indexes(), ino, OWN_REQUEST);
    }

    /** As {@link #requestFromTape}, but a request that was given up is repeated only once a day. */
    public void requestDailyFromTape(long ino) throws IOException, FsException {
        tapeRequests.requestDaily(indexes(), ino, OWN_REQUEST);
    }

    /**
     * Stages a whole file on the calling thread. One that is on tape is requested, and is cold until it has come.
     *
     * @throws org.scoutfs.archive.storage.ObjectException if the archive does not have all of it, or not now
     * @throws FsException if the volume does not take it; ENOSPC if it does not fit; ESTALE if it is gone or changes
     *     all the time
     */
    public void stageNow(long ino) throws IOException, FsException {
        try {
            stageUnlessOnTape(ino);
        } catch (OnTapeException e) {
            requestFromTape(ino);
            throw e;
        }
    }

    /** As {@link #stageNow}, and requests nothing. */
    public void stageUnlessOnTape(long ino) throws IOException, FsException {
        StageJob job = new StageJob(this, ino, StageJob.WHOLE);
        for (int changes = 0; ; ) {
            try {
                if (job.slice() != StageJob.Outcome.AGAIN) {
                    break;
                }
            } catch (FsException e) {
                if (e.errno() != Errno.ESTALE || !volume.isOpenable(ino) || ++changes > CHANGES_MAX) {
                    throw e;
                }
            }
        }
        String damage = job.damage();
        if (damage != null) {
            throw new DamagedObjectException(damage);
        }
    }
}
