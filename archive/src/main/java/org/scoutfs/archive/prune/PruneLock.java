package org.scoutfs.archive.prune;

import java.io.IOException;
import org.jspecify.annotations.Nullable;
import org.scoutfs.archive.storage.ObjectStorage;
import org.scoutfs.archive.store.ArchiveStore;
import org.scoutfs.error.Errno;
import org.scoutfs.error.FsException;
import org.scoutfs.error.Reason;

/** Keeps a second prune away, which would take a new pack for garbage until its list of moves is written. */
public final class PruneLock implements AutoCloseable {
    public static final String NAME = "prune-lock";

    private final ArchiveStore store;
    private final ObjectStorage.@Nullable Held held;

    private PruneLock(ArchiveStore store, ObjectStorage.@Nullable Held held) {
        this.store = store;
        this.held = held;
    }

    /** For a dry run. */
    static PruneLock none(ArchiveStore store) {
        return new PruneLock(store, null);
    }

    /** A full store may have no room for the lock, and needs prune most: the result is not {@link #isTaken} then. */
    static PruneLock take(ArchiveStore store, Report report) throws FsException, IOException {
        ObjectStorage.Held held;
        try {
            held = store.storage().tryLock(NAME);
        } catch (IOException e) {
            store.checkPresent();
            if (!store.storage().isLocked(NAME)) {
                report.line("packs are not repacked, since nothing can be written to the store: " + Reason.of(e));
                return none(store);
            }
            held = null;
        }
        if (held == null) {
            throw new FsException(
                    Errno.EBUSY,
                    "another prune works on the store " + store.location() + ", or a retire: wait until it has ended");
        }
        return new PruneLock(store, held);
    }

    boolean isTaken() {
        return held != null;
    }

    /** @throws IOException if another prune may run */
    void check() throws IOException {
        if (held == null ? store.storage().isLocked(NAME) : !held.isHeld()) {
            throw new IOException(
                    "another prune may have taken over the store " + store.location() + ": prune again later");
        }
    }

    @Override
    public void close() throws IOException {
        if (held != null) {
            held.close();
        }
    }
}
