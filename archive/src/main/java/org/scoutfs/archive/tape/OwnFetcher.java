package org.scoutfs.archive.tape;

import java.io.IOException;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.BooleanSupplier;
import java.util.function.Consumer;
import org.scoutfs.archive.backend.ObjectStorage;
import org.scoutfs.archive.store.ArchiveStore;
import org.scoutfs.error.Reason;
import org.scoutfs.host.Host;

/**
 * Lets a command fetch the copies that it has ordered from tape itself, for the stores that have their drives on this
 * host and no running agent.
 */
public final class OwnFetcher implements AutoCloseable {
    private static final long POLL_NANOS = TimeUnit.MILLISECONDS.toNanos(500);

    private final Libraries libraries;
    private final List<ObjectStorage.Held> locks = new CopyOnWriteArrayList<>();
    private volatile boolean closed;

    /** @param log also receives the reason if a store cannot be served; reading from that store then fails */
    public OwnFetcher(List<ArchiveStore> stores, TapeAccess access, Host host, Consumer<String> log)
            throws IOException {
        this.libraries = new Libraries(stores, access, host, log);
        JobSite site = new JobSite(stores, libraries, host, null, Map.of(), log);
        for (ArchiveStore store : stores) {
            try {
                begin(site, store);
            } catch (IOException e) {
                log.accept("cannot read from the tapes of " + store.location() + ": " + Reason.of(e));
            }
        }
    }

    private void begin(JobSite site, ArchiveStore store) throws IOException {
        ObjectStorage.Held lock = libraries.has(store) ? store.tryLock() : null;
        if (lock == null) {
            return;
        }
        locks.add(lock);
        AtomicBoolean failed = new AtomicBoolean();
        BooleanSupplier ending = () -> closed || failed.get() || !lock.isHeld();
        Fetcher fetcher = new Fetcher(site, store, ending);
        JobRunner runner = new JobRunner(site, store, ending);
        // The jobs of other commands could outlast this one.
        runner.stopAccepting();
        runner.add(fetcher, "cannot read from tape", site.log().andThen(_ -> failed.set(true)));
        try {
            fetcher.sweep();
        } finally {
            site.host().threads().platform("archive-jobs", () -> serve(site, runner, ending, lock));
        }
    }

    private void serve(JobSite site, JobRunner runner, BooleanSupplier ending, ObjectStorage.Held lock) {
        try {
            try {
                while (!ending.getAsBoolean()) {
                    runner.poll();
                    site.host().clock().sleep(POLL_NANOS);
                }
            } finally {
                // Unlocking makes the files that wait for this fetcher fail now.
                unlock(lock);
            }
        } catch (IOException | InterruptedException e) {
            if (!closed) {
                site.log().accept("cannot read from tape: " + Reason.of(e));
            }
        }
    }

    private void unlock(ObjectStorage.Held lock) throws IOException {
        if (locks.remove(lock)) {
            lock.close();
        }
    }

    @Override
    public void close() throws IOException {
        closed = true;
        libraries.close();
        for (ObjectStorage.Held lock : locks) {
            unlock(lock);
        }
    }
}
