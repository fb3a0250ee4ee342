package org.scoutfs.server;

import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;
import org.scoutfs.format.Key;
import org.scoutfs.format.LockName;

/**
 * Something that a mount has to do before another mount can go on.
 *
 * @param token equal for as long as it is the same demand
 */
record Demand(long rid, Object token, Supplier<String> phrase) {
    /** @param lock that it has to give up; null if it has to say which inodes it has open */
    static Demand of(long rid, Object token, @Nullable Key lock) {
        return new Demand(
                rid, token, () -> lock == null ? "its list of open files" : "the lock of " + LockName.of(lock));
    }

    /** A phrase for people. */
    String what() {
        return phrase.get();
    }
}
