package org.scoutfs.sim;

import java.util.List;
import java.util.Locale;
import java.util.stream.Stream;

/**
 * Something that happens to the cluster.
 *
 * @param number of this step in its plan
 * @param atMillis after the beginning of its round
 * @param node whom it befalls
 * @param other the other end of a partition
 * @param amount writes until a host dies, microseconds for each transfer of a slow disk, which transfers fail (each
 *     so-many-th), or percent that a clock counts of a second
 */
record Fault(int number, long atMillis, Kind kind, int node, int other, int amount) implements Step {
    enum Kind {
        /** A host dies. */
        CRASH,
        /** A host dies right after a write of metadata. */
        CRASH_AT_WRITE,
        /** Nothing passes between two hosts. */
        PARTITION,
        /** One host hears the others, but they do not hear it. */
        MUTE,
        /** All connections of a host break. */
        RESET,
        /** Datagrams vanish, come late and come twice. */
        LOSS,
        /** Transfers of metadata take long. */
        SLOW_DISK,
        /** Some reads of a host fail with EIO, on both devices. */
        READ_ERRORS,
        /** Some writes of a host fail with EIO, and leave a part written. */
        WRITE_ERRORS,
        /** Some flushes of a host fail with EIO, and lose a part of what was written. */
        FLUSH_ERRORS,
        /** No transfer of a host comes back. */
        STALL,
        /** A host stands still, and does not know it when it wakes. */
        PAUSE,
        /** The clock of a host runs too fast or too slowly, and somebody sets its time of day. */
        CLOCK,
        /** All hosts and both disks are without power: what was not flushed is there or not, page by page. */
        POWER,
        /** A file takes all data blocks, until it is removed. */
        FULL,
        /** More hosts mount, and metadata are reserved for them that the volume does not have, until they leave. */
        CROWD,
        /** A mount ends and comes back in the next round. */
        UNMOUNT,
        /** Merges, compactions and commits are due at once. */
        MAINTENANCE,
        /**
         * A daemon or its successor is killed. With an odd amount it goes on writing for so many tenths of a second.
         */
        KILL,
        /** A daemon is killed right after a write of metadata. */
        KILL_AT_WRITE,
        /** A successor starts, the daemon commits and ends, and the successor takes over: nothing may be lost. */
        HAND_OVER;

        /** Only for mounts that keep a ledger. */
        static final List<Kind> RESTARTS = List.of(KILL, KILL_AT_WRITE, HAND_OVER);

        static final List<Kind> OTHERS =
                Stream.of(values()).filter(kind -> !RESTARTS.contains(kind)).toList();

        /** Neither these nor restarts are a reason to fence a mount. */
        static final List<Kind> HARMLESS = List.of(RESET, MAINTENANCE);
    }

    @Override
    public String toString() {
        return "%d: after %d ms: %s of host %d, %d, %d"
                .formatted(number, atMillis, kind.name().toLowerCase(Locale.ROOT), node, other, amount);
    }
}
