package org.scoutfs.lock;

import static java.lang.foreign.ValueLayout.JAVA_LONG;

import com.google.errorprone.annotations.concurrent.GuardedBy;
import java.lang.foreign.MemorySegment;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import org.jspecify.annotations.Nullable;
import org.scoutfs.client.LockMessageHandler;
import org.scoutfs.error.FsException;
import org.scoutfs.format.Key;
import org.scoutfs.format.wire.LockMessage;
import org.scoutfs.format.wire.LockMode;
import org.scoutfs.ledger.Ledger;
import org.scoutfs.ledger.Records;

/**
 * Notes the mount's cluster locks for its successor (spec/fuse/restarts.md#the-same-identity). It stands between the
 * server's messages and the {@link LockClient}. Safe for all threads; its monitor comes before that of a lock.
 *
 * <p>A grant is noted before it is used, and a lowering before it is answered. So a note never says more than the
 * server counts on, and never less than the kernel's caches rest on.
 *
 * <pre>
 * off len field
 *   0   8 mode        as on the wire
 *   8   8 write_seq
 *  16  32 start key
 * </pre>
 */
public final class LockNotes implements LockMessageHandler {
    private static final int WRITE_SEQ = 8;
    private static final int START = 16;

    private final LockClient client;
    private final LockMessageHandler locks;
    private final Records records;

    @GuardedBy("this")
    private final Map<Key, MemorySegment> notes = new HashMap<>();

    private record Demand(LockMessage request, Runnable answer) {}

    /** Invalidations that wait for {@link #release}; null if they do not wait. At most a few for each lock. */
    @GuardedBy("this")
    private @Nullable List<Demand> held;

    /** Gives the client the locks of the predecessor, if there was one. They stay until {@link #release}. */
    public LockNotes(LockClient client, Ledger ledger) {
        this.client = client;
        this.locks = client.messages();
        this.records = ledger.records(Ledger.Area.LOCKS, START + Key.SIZE);
        this.held = ledger.isInherited() ? new ArrayList<>() : null;
        for (MemorySegment record : records.takeInherited()) {
            Key start = Key.read(record, START);
            notes.put(start, record);
            LockMode mode = Objects.requireNonNull(LockMode.of((int) Records.key(record)));
            client.table().inherit(LockRange.of(start), mode, mode.canWrite() ? record.get(JAVA_LONG, WRITE_SEQ) : 0);
        }
    }

    @Override
    public synchronized void granted(LockMessage grant) throws FsException {
        note(grant.key(), grant.newMode(), grant.writeSeq());
        locks.granted(grant);
    }

    @Override
    public void invalidate(LockMessage request, Runnable answer) throws FsException {
        synchronized (this) {
            if (held != null) {
                held.add(new Demand(request, answer));
                return;
            }
        }
        pass(request, answer);
    }

    /**
     * The last commit of the predecessor is done. A mount that got one of its locks before that would read, and keep,
     * what the commit then changes.
     *
     * @throws FsException if the server has demanded the impossible
     */
    public synchronized void release() throws FsException {
        for (Demand demand : Objects.requireNonNullElse(held, List.<Demand>of())) {
            pass(demand.request, demand.answer);
        }
        held = null;
    }

    private void pass(LockMessage request, Runnable answer) throws FsException {
        locks.invalidate(request, () -> {
            lowered(request.key());
            answer.run();
        });
    }

    /** After a shutdown locks are lowered without a word to the caches above: a successor has to do it again. */
    private synchronized void lowered(Key start) {
        ClusterLock lock = client.table().find(start);
        if (!client.isShutdown()) {
            note(start, (lock == null ? LockMode.NULL : lock.mode()).number(), lock == null ? 0 : lock.writeSeq());
        }
    }

    @GuardedBy("this")
    private void note(Key start, int mode, long writeSeq) {
        LockMode known = LockMode.of(mode);
        if (known == null || known == LockMode.NULL) {
            MemorySegment record = notes.remove(start);
            if (record != null) {
                records.free(record);
            }
            return;
        }
        MemorySegment record = notes.computeIfAbsent(start, _ -> records.take());
        start.write(record, START);
        if (known.canWrite()) {
            record.set(JAVA_LONG, WRITE_SEQ, writeSeq);
        }
        Records.publish(record, mode);
    }

    @Override
    public void requestFailed(LockMessage request, FsException failure) {
        locks.requestFailed(request, failure);
    }

    @Override
    public List<LockMessage> recover(Key from, int limit) {
        return locks.recover(from, limit);
    }
}
