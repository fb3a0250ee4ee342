package org.scoutfs.archive.stage;

import java.io.IOException;
import java.util.function.BooleanSupplier;
import org.scoutfs.archive.report.AgentLog;
import org.scoutfs.archive.store.DamagedObjectException;
import org.scoutfs.archive.volume.Volume;
import org.scoutfs.error.Errno;
import org.scoutfs.error.FsException;
import org.scoutfs.host.HostClock;

/** What all staging of one process on one mount shares. All threads. */
public final class Staging {
    private static final int CHANGES_MAX = 3;

    final Volume volume;
    final HostClock clock;
    final AgentLog log;
    final BooleanSupplier stop;
    final StageSpace space;
    private final Sources sources;

    /** @param stop when true, work ends at the next part of a file */
    public Staging(Volume volume, Sources sources, HostClock clock, AgentLog log, BooleanSupplier stop) {
        this.volume = volume;
        this.sources = sources;
        this.clock = clock;
        this.log = log;
        this.stop = stop;
        this.space = new StageSpace(volume, clock);
    }

    public Sources sources() {
        return sources;
    }

    /**
     * Stages a whole file on the calling thread.
     *
     * @throws org.scoutfs.archive.storage.ObjectException if the archive does not have all of it, or not now
     * @throws FsException if the volume does not take it; ENOSPC if it does not fit; ESTALE if it is gone or changes
     *     all the time
     */
    public void stageNow(long ino) throws IOException, FsException {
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
