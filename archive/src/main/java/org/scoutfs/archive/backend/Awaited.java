package org.scoutfs.archive.backend;

import java.util.function.BooleanSupplier;

/** Tracks whether a program is waiting for the work of the current thread. The transfers of such work have priority. */
public final class Awaited {
    private static final ScopedValue<BooleanSupplier> NOW = ScopedValue.newInstance();

    private Awaited() {}

    /**
     * Runs work on this thread, with a test for whether a program waits for it.
     *
     * @param awaited is called before each transfer of the work, because a program may begin to wait later
     */
    public static void run(BooleanSupplier awaited, Runnable work) {
        ScopedValue.where(NOW, awaited).run(work);
    }

    /** Wraps work for another thread, so that it counts as awaited whenever the work of this thread does. */
    public static Runnable inherit(Runnable work) {
        if (!NOW.isBound()) {
            return work;
        }
        BooleanSupplier awaited = NOW.get();
        return () -> run(awaited, work);
    }

    public static boolean isNow() {
        return NOW.isBound() && NOW.get().getAsBoolean();
    }
}
