package org.scoutfs.fuse.sim;

import java.lang.reflect.InvocationTargetException;
import java.lang.reflect.Method;
import java.lang.reflect.Proxy;
import java.util.ArrayList;
import java.util.BitSet;
import java.util.List;
import java.util.Set;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import java.util.function.LongSupplier;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import org.scoutfs.error.FsException;
import org.scoutfs.fuse.linux.SystemCalls;
import org.scoutfs.host.HostClock;
import org.scoutfs.sim.Scenario;

/**
 * Stands around system calls and revocations: logs them, and notes the first finding, such as one that takes too long.
 */
final class Watch {
    /**
     * For a system call or a revocation, without the time for which kernels have kept threads from running. A call may
     * wait for several locks, each behind other hosts, and each host for names to run out. With that time it is ten
     * times as long.
     */
    static final long LIMIT_NANOS = TimeUnit.SECONDS.toNanos(10);

    private static final Set<String> UNWATCHED = Set.of("sleep", "compute", "name", "uid");

    private final HostClock clock;
    private final LongSupplier preemptedNanos;
    private final Consumer<String> log;
    private final List<Call> calls = new ArrayList<>();
    private @Nullable String finding;

    /** A call under way. */
    private final class Call {
        private final String who;
        private final Method method;
        private final Object[] arguments;
        private final long beganNanos = clock.nanoTime();
        private final long startNanos = runNanos();

        Call(String who, Method method, Object @Nullable [] arguments) {
            this.who = who;
            this.method = method;
            this.arguments = arguments == null ? new Object[0] : arguments;
        }

        void judge() {
            if (runNanos() - startNanos > LIMIT_NANOS || clock.nanoTime() - beganNanos > 10 * LIMIT_NANOS) {
                found("too long: " + this + " waits for more than " + TimeUnit.NANOSECONDS.toSeconds(LIMIT_NANOS)
                        + " s");
            }
        }

        @Override
        public String toString() {
            return who + " " + method.getName()
                    + Stream.of(arguments).map(Watch::text).collect(Collectors.joining(", ", "(", ")"));
        }
    }

    /** @param preemptedNanos the sum of all kernels */
    Watch(HostClock clock, LongSupplier preemptedNanos, Consumer<String> log) {
        this.clock = clock;
        this.preemptedNanos = preemptedNanos;
        this.log = log;
    }

    boolean isLogging() {
        return !log.equals(Scenario.SILENT);
    }

    void tell(String what) {
        if (isLogging()) {
            log.accept("%11.6f s  %s".formatted(clock.nanoTime() / 1e9, what));
        }
    }

    void found(String what) {
        if (finding == null) {
            tell("FINDING " + what);
            finding = what;
        }
    }

    /** The first one, also among the calls under way. */
    @Nullable
    String finding() {
        calls.forEach(Call::judge);
        return finding;
    }

    /** The same object with all its calls watched. */
    <T> T around(Class<T> type, T target, String who) {
        return type.cast(Proxy.newProxyInstance(
                type.getClassLoader(), new Class<?>[] {type}, (proxy, method, arguments) -> {
                    if (UNWATCHED.contains(method.getName())) {
                        return invoke(target, method, arguments);
                    }
                    Object result = watched(new Call(who, method, arguments), target);
                    return result instanceof SystemCalls.Mapping mapping
                            ? around(SystemCalls.Mapping.class, mapping, who)
                            : result;
                }));
    }

    private @Nullable Object watched(Call call, Object target) throws Throwable {
        calls.add(call);
        if (isLogging()) {
            tell(call + " ...");
        }
        Object result = null;
        try {
            result = invoke(target, call.method, call.arguments);
            return result;
        } catch (Throwable t) {
            result = t instanceof FsException e ? e.errno() : t;
            throw t;
        } finally {
            calls.remove(call);
            if (isLogging()) {
                tell(call + " = " + text(result));
            }
            call.judge();
        }
    }

    /** Throws what the method throws. */
    static @Nullable Object invoke(Object target, Method method, Object @Nullable [] arguments) throws Throwable {
        try {
            return method.invoke(target, arguments);
        } catch (InvocationTargetException e) {
            throw e.getCause() == null ? e : e.getCause();
        }
    }

    /** The clock without the time for which threads had no processor. */
    long runNanos() {
        return clock.nanoTime() - preemptedNanos.getAsLong();
    }

    private static String text(@Nullable Object value) {
        return switch (value) {
            case null -> "done";
            case byte[] bytes -> {
                List<Integer> cells = new ArrayList<>();
                for (int i = 0; i < bytes.length / Cells.BYTES; i++) {
                    cells.add(Cells.value(bytes, i));
                }
                yield cells.toString();
            }
            case long[] bits -> BitSet.valueOf(bits).toString();
            case SystemCalls.Mapping _, AutoCloseable _ -> "done";
            default -> value.toString();
        };
    }
}
