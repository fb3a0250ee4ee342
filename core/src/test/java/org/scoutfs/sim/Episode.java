package org.scoutfs.sim;

import java.util.Locale;

/**
 * One failure in a healthy cluster, and the time until the cluster is healthy again.
 *
 * @param target whom it hits
 * @param millis how long it lasts, unless the host is fenced before
 * @param seed decides the details
 */
record Episode(int number, Failure failure, Target target, long millis, long seed) {
    enum Target {
        LEADER,
        /** One that does not lead. */
        MEMBER,
        /** A host without a slot. */
        CLIENT,
        /** A host without programs that does not lead. */
        IDLE_HOST,
        /** A member with the kernel module, whether or not it leads. */
        MODULE_MEMBER,
        /** The host that led before others changed to the kernel module. */
        FIRST_LEADER,
        ALL
    }

    /** Failure and target in words. */
    String kind() {
        return words(failure) + ", " + words(target);
    }

    static String words(Enum<?> constant) {
        return constant.name().toLowerCase(Locale.ROOT).replace('_', ' ');
    }

    @Override
    public String toString() {
        return "%d: %s, for %.1f s".formatted(number, kind(), millis / 1e3);
    }
}
