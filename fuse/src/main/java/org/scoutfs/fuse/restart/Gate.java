package org.scoutfs.fuse.restart;

import java.util.Set;
import java.util.concurrent.locks.Condition;
import java.util.concurrent.locks.ReentrantLock;
import org.jspecify.annotations.Nullable;
import org.scoutfs.error.Errno;
import org.scoutfs.fuse.protocol.MalformedRequestException;
import org.scoutfs.fuse.protocol.Opcode;
import org.scoutfs.fuse.protocol.RequestKind;
import org.scoutfs.fuse.protocol.Wire.ReadIn;
import org.scoutfs.fuse.protocol.Wire.SetattrIn;
import org.scoutfs.fuse.protocol.Wire.WriteIn;
import org.scoutfs.fuse.transport.Exchange;
import org.scoutfs.fuse.transport.InFlight;
import org.scoutfs.fuse.transport.Reader;
import org.scoutfs.fuse.transport.ReaderList;
import org.scoutfs.host.CallerThread;
import org.scoutfs.host.CallerThread.EndsBy;
import org.scoutfs.host.WaitCause;

/**
 * Holds requests back before they are executed. One that is held when the process ends is the successor's. Safe for all
 * threads; while it is open a request costs one volatile write and read.
 */
final class Gate {
    /** What is held. Each level holds that of those before it, too. */
    enum Level {
        NOTHING,
        /** Requests that change the volume, but for the next. */
        CHANGES,
        /** What the kernel writes back of mappings: changes and revocations wait for it. */
        WRITE_BACK,
        EVERYTHING
    }

    private final ReaderList readers;
    private final ReentrantLock lock = new ReentrantLock();
    private final Condition changed = lock.newCondition();
    private volatile Level level;
    private volatile Set<Long> failedInos = Set.of();
    private volatile boolean closed;

    Gate(ReaderList readers, Level level) {
        this.readers = readers;
        this.level = level;
    }

    /** Returns when the request may be executed, with 0; or with a negated errno that it is to fail with. */
    int pass(Exchange x) throws MalformedRequestException {
        x.setAdmitted(true);
        while (level != Level.NOTHING && isHeld(x)) {
            x.setAdmitted(false);
            if (fails(x)) {
                return -Errno.EIO.number();
            }
            if (!await(x)) {
                return -Errno.EINTR.number();
            }
            x.setAdmitted(true);
        }
        return 0;
    }

    private boolean isHeld(Exchange x) throws MalformedRequestException {
        RequestKind kind = x.inFlight().type();
        if (isOfConnection(kind)) {
            return false;
        }
        boolean writesBack =
                kind.opcode() == Opcode.WRITE && (x.request().int32(WriteIn.WRITE_FLAGS) & WriteIn.CACHE) != 0;
        Level from = kind.effect() == RequestKind.Effect.READS
                ? Level.EVERYTHING
                : writesBack ? Level.WRITE_BACK : Level.CHANGES;
        if (writesBack) {
            x.stores();
        }
        return level.compareTo(from) >= 0;
    }

    /** These get no reply, so a successor would not find them. */
    private static boolean isOfConnection(RequestKind kind) {
        return kind.has(RequestKind.Trait.FORGETS)
                || kind.opcode() == Opcode.INTERRUPT
                || kind.opcode() == Opcode.NOTIFY_REPLY;
    }

    private boolean fails(Exchange x) throws MalformedRequestException {
        return closed || (failedInos.contains(x.ino()) && locksPages(x));
    }

    /** Whether a notification may wait in the kernel until this request is answered. */
    private static boolean locksPages(Exchange x) throws MalformedRequestException {
        return switch (x.request().opcode()) {
            case Opcode.READ -> (x.request().int32(ReadIn.READ_FLAGS) & ReadIn.LOCKOWNER) == 0;
            case Opcode.WRITE -> (x.request().int32(WriteIn.WRITE_FLAGS) & WriteIn.LOCKOWNER) == 0;
            case Opcode.SETATTR -> (x.request().int32(SetattrIn.VALID) & SetattrIn.VALID_SIZE) != 0;
            default -> false;
        };
    }

    /** Waits for a change of the gate. @return false if the caller is being killed */
    @SuppressWarnings("WaitNotInLoop") // the loop is that of the caller
    private boolean await(Exchange x) throws MalformedRequestException {
        CallerThread.beforeBlocking();
        lock.lock();
        try (CallerThread.Wait _ = CallerThread.waitFor(WaitCause.OPERATION, "a restart of the daemon")) {
            if (!isHeld(x) || fails(x)) {
                return true;
            }
            // The kernel would throw its page away, or keep a file open for ever.
            if (x.inFlight().type().has(RequestKind.Trait.UNAWAITED)
                    || x.isStoring(x.request().unique())) {
                changed.awaitUninterruptibly();
                return true;
            }
            if (CallerThread.begin(EndsBy.KILL, this::wake)) {
                changed.awaitUninterruptibly();
            }
            return !CallerThread.end(EndsBy.KILL);
        } finally {
            lock.unlock();
        }
    }

    void hold(Level newLevel) {
        level = newLevel;
        wake();
    }

    /** Requests that keep pages of these inodes locked fail with EIO instead of being held. */
    void failPages(Set<Long> inos) {
        failedInos = inos;
        wake();
    }

    /** The kernel has let go: nothing waits here any more. */
    void close() {
        closed = true;
        wake();
    }

    private void wake() {
        lock.lock();
        try {
            changed.signalAll();
        } finally {
            lock.unlock();
        }
    }

    /** A request that was let in before its kind was held, and is not answered yet; null if there is none. */
    InFlight.@Nullable View straggler() {
        for (Reader reader : readers.all()) {
            Exchange x = reader.exchange();
            InFlight.View view = x.inFlight().view();
            if (view.unique() == 0 || !x.isAdmitted(view.unique()) || isOfConnection(view.type())) {
                continue;
            }
            // A request that only reads can be left to the successor while it waits.
            boolean counts = view.type().effect() == RequestKind.Effect.READS
                    ? level == Level.EVERYTHING && !reader.isWaiting()
                    : level != Level.CHANGES || !x.isStoring(view.unique());
            if (counts) {
                return view;
            }
        }
        return null;
    }
}
