package org.scoutfs.filelock;

import java.util.Collections;
import java.util.Set;
import java.util.WeakHashMap;

/** What {@code MistakesTest} puts in the place of calls of the same names. */
public final class WrongLockCalls {
    private static final Set<LockedFile> ONCE_ALONE = Collections.newSetFromMap(new WeakHashMap<>());

    private WrongLockCalls() {}

    /** A mount that was alone with a file stays so. */
    static boolean isUnused(LockedFile file) {
        if (file.alone) {
            ONCE_ALONE.add(file);
        }
        file.alone = ONCE_ALONE.contains(file);
        return file.isUnused();
    }
}
