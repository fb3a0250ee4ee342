package org.scoutfs.counter;

import com.google.errorprone.annotations.concurrent.GuardedBy;
import java.util.EnumMap;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.Supplier;

/**
 * What goes wrong in a mount now, each kind with its last message: for those who look at the mount from outside and do
 * not read its log. Only failures come here, and the first success after them. Safe for all threads.
 */
public final class Troubles {
    @GuardedBy("this")
    private final Map<Trouble, String> now = new EnumMap<>(Trouble.class);

    private final Map<Trouble, Supplier<String>> watched = new ConcurrentHashMap<>();

    Troubles() {}

    /**
     * Has a trouble looked up at each {@link #now}, like a gauge.
     *
     * @param reason as for {@link #report}, or empty while all is well; it must not wait
     */
    public void watch(Trouble trouble, Supplier<String> reason) {
        watched.put(trouble, reason);
    }

    /** @param reason what failed, and why: a phrase for people */
    public synchronized void report(Trouble trouble, String reason) {
        now.put(trouble, reason);
    }

    /** Nothing has to be done about it any more. */
    public synchronized void over(Trouble trouble) {
        now.remove(trouble);
    }

    /** By kind, a copy. */
    public Map<Trouble, String> now() {
        Map<Trouble, String> all = reported();
        watched.forEach((trouble, source) -> {
            String reason = source.get();
            if (!reason.isEmpty()) {
                all.put(trouble, reason);
            }
        });
        return all;
    }

    private synchronized Map<Trouble, String> reported() {
        return new EnumMap<>(now);
    }
}
