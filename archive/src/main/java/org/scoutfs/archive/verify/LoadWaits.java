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
 * Tracks the files that a repair has requested from the agent with the tape drives. It gives up waiting if an
 * administrator has to act first. Not thread-safe.
 */
final class LoadWaits {
    /**
     * How long to wait while no requested file arrives. After that, a cartridge is probably on a shelf, or the drives
     * have failed.
     */
    private static final long TIMEOUT_HOURS = 2;

    private final Staging staging;
    private final MissingAgents agents;
    private final Set<Long> requested = new HashSet<>();
    private long progressNanos;

    LoadWaits(Staging staging) {
        this.staging = staging;
        this.agents = new MissingAgents(staging.clock());
    }

    /**
     * Requests a file from tape.
     *
     * @throws DamagedObjectException if waiting for the file is pointless
     */
    void request(long ino, UnloadedException where) throws FsException, IOException {
        staging.requestLoad(ino);
        if (requested.add(ino)) {
            progressNanos = staging.clock().nanoTime();
        }
        String requestStays = "it was requested from " + where.medium() + ", but ";
        for (ArchiveStore store : staging.stores().all()) {
            if (store.id() == where.store() && agents.isMissing(store)) {
                throw new DamagedObjectException(
                        requestStays + "no agent runs on the host with the drives; start it, and repeat this command");
            }
        }
        if (staging.clock().nanoTime() - progressNanos >= TimeUnit.HOURS.toNanos(TIMEOUT_HOURS)) {
            throw new DamagedObjectException(requestStays + "no file has arrived for " + TIMEOUT_HOURS
                    + " hours; see 'scoutfs status', and repeat this command");
        }
    }

    void arrived(long ino) {
        if (requested.remove(ino)) {
            progressNanos = staging.clock().nanoTime();
        }
    }
}
