package org.scoutfs.fuse.cache;

import com.google.errorprone.annotations.concurrent.GuardedBy;
import java.util.LinkedHashMap;
import java.util.Map;
import org.scoutfs.counter.Counter;
import org.scoutfs.counter.Counters;
import org.scoutfs.fuse.caller.CallerState;
import org.scoutfs.fuse.protocol.Opcode;
import org.scoutfs.fuse.protocol.RequestKind;
import org.scoutfs.fuse.transport.InFlight;
import org.scoutfs.fuse.transport.Reader;
import org.scoutfs.fuse.transport.ReaderList;

/**
 * Answers of ESTALE, at which the kernel begins the whole system call anew. It does so once; a second ESTALE would
 * reach the program. So no system call is restarted twice: a thread is in another one when a request is answered that
 * comes last in one, or when {@code /proc} says so. Safe for all threads.
 */
final class SyscallRetries {
    private static final int REMEMBERED = 1024;

    private final CallerState callers;
    private final ReaderList readers;
    private final DirectoryNodes directories;
    private final PendingReplies pending;
    private final Counter lookups;

    /** The system call that was restarted last, by thread. */
    @GuardedBy("this")
    private final Map<Integer, String> restarted = new LinkedHashMap<>();

    /** Whether there is any; most of the time there is none. */
    private volatile boolean any;

    SyscallRetries(
            CallerState callers,
            ReaderList readers,
            DirectoryNodes directories,
            PendingReplies pending,
            Counters counters) {
        this.callers = callers;
        this.readers = readers;
        this.directories = directories;
        this.pending = pending;
        this.lookups = counters.get("fuse_lookups_restarted");
    }

    /**
     * Breaks a deadlock. A caller that applies a READDIRPLUS reply waits for each name that another caller is looking
     * up for the first time; that LOOKUP may wait here for a lock whose revocation waits for the first caller. So such
     * LOOKUPs begin anew.
     *
     * <p>Not those of a directory that the kernel has: it is only renewing the name, and would drop it at an error,
     * with all that is mounted below.
     */
    void freeListings() {
        for (Reader reader : readers.all()) {
            InFlight.View view = reader.exchange().inFlight().view();
            if (reader.isWaiting()
                    && view.opcode() == Opcode.LOOKUP
                    && pending.isBeingListed(view.node())
                    && !directories.isAnyAt(view.place())
                    && beginsAnew(view)
                    && reader.restart(view.unique())) {
                lookups.increment();
            }
        }
    }

    /** Whether the caller begins anew when this request is answered with ESTALE; it must be then. */
    boolean beginsAnew(InFlight.View view) {
        String call = view.pid() == 0 || view.type().anew() != RequestKind.Anew.BY_KERNEL
                ? null
                : callers.systemCall(view.pid());
        if (call == null || (view.opcode() == Opcode.LOOKUP && !CallerState.looksUpAnew(call))) {
            return false;
        }
        synchronized (this) {
            String before = restarted.remove(view.pid());
            restarted.put(view.pid(), call);
            if (restarted.size() > REMEMBERED) {
                restarted.remove(restarted.keySet().iterator().next());
            }
            any = true;
            return !call.equals(before);
        }
    }

    /** A request of this thread is answered, and not with ESTALE. */
    void answered(int tid, RequestKind kind) {
        if (any && !kind.has(RequestKind.Trait.ON_THE_WAY)) {
            synchronized (this) {
                restarted.remove(tid);
                any = !restarted.isEmpty();
            }
        }
    }
}
