package org.scoutfs.archive.tape;

import java.io.IOException;
import java.util.List;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.TimeUnit;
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
        for (ArchiveStore store : stores) {
            try {
                begin(store, host, log);
            } catch (IOException e) {
                log.accept("cannot read from the tapes of " + store.location() + ": " + Reason.of(e));
            }
        }
    }

    private void begin(ArchiveStore store, Host host, Consumer<String> log) throws IOException {
        ObjectStorage.Held lock = libraries.has(store) ? store.tryLock() : null;
        if (lock != null) {
            locks.add(lock);
            Fetcher fetcher = new Fetcher(store, libraries, host.clock(), () -> closed || !lock.isHeld());
            try {
                fetcher.sweep();
            } finally {
                host.threads().platform("archive-fetch", () -> serve(fetcher, lock, host, log));
            }
        }
    }

    private void serve(Fetcher fetcher, ObjectStorage.Held lock, Host host, Consumer<String> log) {
        try {
            try {
                while (!closed && lock.isHeld()) {
                    fetcher.poll();
                    host.clock().sleep(POLL_NANOS);
                }
            } finally {
                // Unlocking makes the files that wait for this fetcher fail now.
                unlock(lock);
            }
        } catch (IOException | InterruptedException e) {
            if (!closed) {
                log.accept("cannot read from tape: " + Reason.of(e));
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
