package org.scoutfs.archive.verify;

import java.io.IOException;
import java.util.HashSet;
import java.util.Set;
import java.util.concurrent.TimeUnit;
import org.scoutfs.archive.stage.MissingAgents;
import org.scoutfs.archive.stage.Staging;
import org.scoutfs.archive.store.ArchiveStore;
import org.scoutfs.archive.store.DamagedObjectException;
import org.scoutfs.archive.store.UnloadedException;
import org.scoutfs.error.FsException;

/**
 * The files that a repair has asked the agent with the drives for. It does not wait for what needs an administrator.
 * One thread.
 */
final class LoadWaits {
    /** Without any file coming: a cartridge is on a shelf, or the drives fail. */
    private static final long TIMEOUT_HOURS = 2;

    private final Staging staging;
    private final MissingAgents agents;
    private final Set<Long> requested = new HashSet<>();
    private long progressNanos;

    LoadWaits(Staging staging) {
        this.staging = staging;
        this.agents = new MissingAgents(staging.clock());
    }

    /** @throws DamagedObjectException if it is no use to wait for the file */
    void request(long ino, UnloadedException where) throws FsException, IOException {
        staging.requestLoad(ino);
        if (requested.add(ino)) {
            progressNanos = staging.clock().nanoTime();
        }
        String requestStays = "it was requested from " + where.medium() + ", but ";
        for (ArchiveStore store : staging.stores().all()) {
            if (store.id() == where.store() && agents.isMissing(store)) {
                throw new DamagedObjectException(
                        requestStays + "no agent runs on the host with the drives; start it, and repeat this");
            }
        }
        if (staging.clock().nanoTime() - progressNanos >= TimeUnit.HOURS.toNanos(TIMEOUT_HOURS)) {
            throw new DamagedObjectException(requestStays + "nothing has come for " + TIMEOUT_HOURS
                    + " hours; see 'scoutfs status', and repeat this");
        }
    }

    void arrived(long ino) {
        if (requested.remove(ino)) {
            progressNanos = staging.clock().nanoTime();
        }
    }
}
