package org.scoutfs.fuse.protocol;

import java.util.Set;

/**
 * What holds for all requests of one opcode: a row of the table of requests ({@code operation.RequestTable}), without
 * its handler.
 *
 * @param name in lower case, for counters and messages
 */
public record RequestKind(int opcode, String name, Mutex mutex, Effect effect, Anew anew, Set<Trait> traits) {
    /** Of no request. */
    public static final RequestKind NONE =
            new RequestKind(0, "none", Mutex.FREE, Effect.READS, Anew.NEVER, Set.of(Trait.NO_CALLER));

    /**
     * How the caller holds the mutex of the request's inode until it is answered, if that is a directory
     * (spec/fuse/kernel-locks.md).
     */
    public enum Mutex {
        FREE,
        /** A LOOKUP holds it only if the kernel has no entry of the name. */
        SHARED,
        /** A rename holds that of its second directory, too. */
        EXCLUSIVE
    }

    /** What an unexpected failure in the middle of the request can leave behind. */
    public enum Effect {
        /** Nothing: the mount goes on. */
        READS,
        /** Half a change of the volume, or of what the mount has open: the mount ends. */
        CHANGES
    }

    /** Whether the request can be given up before it has changed anything, and come again. */
    public enum Anew {
        NEVER,
        /** At ESTALE the kernel begins the whole system call again, once. */
        BY_KERNEL,
        /** It is parked while it waits for offline contents, space or a file lock, and executed again. */
        BY_DAEMON
    }

    /** Properties that few kinds have. */
    public enum Trait {
        /** It may come before the request for whose sake the system call was made. */
        ON_THE_WAY,
        /** It has to find in the file what was stored through mappings before. */
        AFTER_STORES,
        /** It may come while no program uses the mount, so that an umount could succeed. */
        NO_CALLER,
        /** No program waits for the reply, which may go with the next one. */
        UNAWAITED,
        /** It gives lookups back, and has no reply. */
        FORGETS,
        /** The reply has the size of a file. */
        REPORTS_SIZE,
        /** The reply is a part of a listing. */
        LISTS
    }

    public boolean has(Trait trait) {
        return traits.contains(trait);
    }
}
