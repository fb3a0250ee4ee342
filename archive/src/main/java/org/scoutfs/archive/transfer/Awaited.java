package org.scoutfs.archive.transfer;

import java.util.function.BooleanSupplier;

/** Says whether a program waits for the work of the present thread. Its transfers then go first. */
public final class Awaited {
    private static final ScopedValue<BooleanSupplier> NOW = ScopedValue.newInstance();

    private Awaited() {}

    /** @param awaited is asked before each transfer of the work, since a program may begin to wait later */
    public static void run(BooleanSupplier awaited, Runnable work) {
        ScopedValue.where(NOW, awaited).run(work);
    }

    /** Returns work for another thread, which is awaited whenever that of this thread is. */
    public static Runnable handOver(Runnable work) {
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
