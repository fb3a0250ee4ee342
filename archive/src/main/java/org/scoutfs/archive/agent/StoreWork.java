package org.scoutfs.archive.agent;

import com.google.errorprone.annotations.concurrent.GuardedBy;
import java.io.IOException;
import java.util.Locale;
import org.jspecify.annotations.Nullable;
import org.scoutfs.archive.copy.Archiver;
import org.scoutfs.archive.report.AgentLog;
import org.scoutfs.archive.report.ArchiveTrouble;
import org.scoutfs.archive.storage.ColdObjectException;
import org.scoutfs.archive.storage.ObjectStorage;
import org.scoutfs.archive.store.ArchiveStore;
import org.scoutfs.archive.store.StorePosition;
import org.scoutfs.common.ByteSizes;
import org.scoutfs.error.FsException;
import org.scoutfs.error.Reason;
import org.scoutfs.host.HostClock;

/**
 * What a session does with one of its stores: one agent of all archives into it. The thread of the session, but for
 * what says otherwise.
 */
public final class StoreWork implements AutoCloseable {
    private static final long RETRY_NANOS = 10_000_000_000L;

    private final ArchiveStore store;
    private final Archiver archiver;
    private final HostClock clock;
    private final AgentLog log;
    private volatile ObjectStorage.@Nullable Held lock;
    private long notBeforeNanos;

    /** What the log last said of other users' access. */
    @GuardedBy("this")
    private String exposure = "";

    public StoreWork(ArchiveStore store, Archiver archiver, HostClock clock, AgentLog log) {
        this.store = store;
        this.archiver = archiver;
        this.clock = clock;
        this.log = log;
        this.notBeforeNanos = clock.nanoTime();
    }

    ArchiveStore store() {
        return store;
    }

    Archiver archiver() {
        return archiver;
    }

    /** Whether this agent is the one that archives into the store. Any thread. */
    public boolean isHeld() {
        ObjectStorage.Held held = lock;
        return held != null && held.isHeld();
    }

    /** One agent of a store archives. When it ends, another takes over. */
    boolean become() throws IOException {
        ObjectStorage.Held held = lock;
        if (held != null && !held.isHeld()) {
            log.problem("lost touch with " + store.location() + " for so long that another agent may archive into it");
            archiver.close();
            held.close();
            lock = null;
        }
        if (lock == null) {
            lock = store.tryLock();
            if (lock != null) {
                log.info("this agent archives and releases");
            }
        }
        return lock != null;
    }

    /**
     * Archives what has changed, if this agent is the one.
     *
     * @return how many files are left to try again
     */
    public int pass() throws FsException, IOException, InterruptedException {
        if (!become()) {
            return 0;
        }
        // Before each pass, since those of other hosts are known to be dead only after some time.
        long freed = store.removeLeftovers();
        if (freed > 0) {
            log.info("removed " + ByteSizes.humanSpaced(freed) + " that an agent that was killed had begun to write");
        }
        return archiver.pass();
    }

    /** As {@link #pass}; a store that fails is told of, and left alone for a while. */
    void tryPass() throws FsException, InterruptedException {
        if (clock.nanoTime() - notBeforeNanos < 0) {
            return;
        }
        try {
            pass();
            log.troubles().over(ArchiveTrouble.STORE, store.id());
        } catch (IOException e) {
            failed(e);
        }
    }

    private void failed(IOException e) {
        notBeforeNanos = clock.nanoTime() + RETRY_NANOS;
        log.problem("the store " + store.location() + " cannot be used, will try again: " + Reason.of(e));
        log.troubles().storeFails(store.id(), Reason.of(e));
    }

    /**
     * Writes down what the agent says of itself. Any thread.
     *
     * @param agent its name
     * @param who lines that come first
     * @param catalog lines about its catalog
     * @param done lines that follow those about this store
     */
    public void trySaveStatus(String agent, String who, boolean once, String catalog, String done) {
        try {
            StorePosition position = store.position();
            String here = "archives %s\nonce %s\nposition %s\nto_try_again %d\n"
                    .formatted(
                            isHeld(),
                            once,
                            Long.toUnsignedString(position.seq()),
                            position.again().size());
            store.saveStatus(agent, who + here + cold() + catalog + done);
        } catch (IOException e) {
            // the store cannot be written, which the archiving thread tells the log
            log.troubles().storeFails(store.id(), Reason.of(e));
        }
    }

    /** Keeps other users out of the store, or logs why that fails, once for each reason. Any thread. */
    synchronized void keepPrivate() {
        String failure = "chmod does not help";
        try {
            if (!store.exposure().isEmpty()) {
                try {
                    store.makePrivate();
                } catch (IOException e) {
                    store.checkPresent();
                    failure = Reason.of(e);
                }
            }
            String now = store.exposure();
            if (!now.isEmpty() && !now.equals(exposure)) {
                log.problem("cannot make the store private (" + failure + "), so " + ArchiveTrouble.exposed(now));
            }
            exposure = now;
        } catch (IOException e) {
            // the store does not answer, which its next use reports
        }
    }

    /** Objects that come back from cold storage; nothing if there are none. */
    private String cold() {
        long count = 0;
        long since = Long.MAX_VALUE;
        long about = 0;
        for (ColdObjectException object : store.storage().awaited()) {
            count++;
            since = Math.min(since, object.sinceSeconds());
            about = Math.max(about, object.aboutSeconds());
        }
        return count == 0
                ? ""
                : String.format(Locale.ROOT, "cold_objects %d\ncold_since %d\ncold_until %d\n", count, since, about);
    }

    /** Another agent may take over at once, also if the store does not answer now. */
    @Override
    public void close() {
        try (ObjectStorage.Held _ = lock) {
            archiver.close();
        } catch (IOException e) {
            log.problem("what was not finished stays in " + store.location() + " for a while: " + Reason.of(e));
        }
    }
}
