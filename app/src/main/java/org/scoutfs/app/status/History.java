package org.scoutfs.app.status;

import java.util.ArrayList;
import java.util.Arrays;
import java.util.EnumMap;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.TimeUnit;
import org.scoutfs.common.mounts.MountFacts;
import org.scoutfs.format.VolumeLayout;

/** What the mounts of this host did with one volume in the last hour, in steps of half a minute. One thread. */
final class History {
    static final int STEPS = 120;
    static final long STEP_NANOS = TimeUnit.SECONDS.toNanos(30);

    /** Of a longer time without a poll nobody knows when within it something was done. */
    private static final long GAP_NANOS = 2 * STEP_NANOS;

    /** What counts up in a mount. */
    enum Flow {
        OPERATIONS,
        READ,
        WRITTEN;

        private double of(MountFacts mount) {
            return switch (this) {
                case OPERATIONS -> mount.requests();
                case READ -> (double) mount.figure("data_read_blocks") * VolumeLayout.SMALL_BLOCK_SIZE;
                case WRITTEN -> (double) mount.figure("data_write_blocks") * VolumeLayout.SMALL_BLOCK_SIZE;
            };
        }
    }

    /** Half a minute, or the part of it in which somebody looked. */
    private static final class Step {
        private long number = -1;
        private long nanos;
        private final Map<Flow, Double> sums = new EnumMap<>(Flow.class);
    }

    private final Step[] steps = new Step[STEPS];
    private Map<String, Map<Flow, Double>> before = new HashMap<>();
    private long lastNanos;

    History() {
        Arrays.setAll(steps, i -> new Step());
    }

    /** Adds what these mounts of the volume did since the last poll; {@code nanos} never goes back. */
    void add(long nanos, List<MountFacts> mounts) {
        Map<String, Map<Flow, Double>> now = new HashMap<>();
        Map<Flow, Double> done = new EnumMap<>(Flow.class);
        for (MountFacts mount : mounts) {
            Map<Flow, Double> sums = new EnumMap<>(Flow.class);
            for (Flow flow : Flow.values()) {
                sums.put(flow, flow.of(mount));
            }
            now.put(mount.ident(), sums);
            before.getOrDefault(mount.ident(), Map.of())
                    .forEach((flow, sum) ->
                            done.merge(flow, Math.max(0, sums.getOrDefault(flow, 0.0) - sum), Double::sum));
        }
        long passed = nanos - lastNanos;
        if (!done.isEmpty() && passed < GAP_NANOS) {
            Step step = step(nanos);
            step.nanos += passed;
            done.forEach((flow, amount) -> step.sums.merge(flow, amount, Double::sum));
        }
        before = now;
        lastNanos = nanos;
    }

    private Step step(long nanos) {
        long number = Math.floorDiv(nanos, STEP_NANOS);
        Step step = steps[Math.floorMod(number, STEPS)];
        if (step.number != number) {
            step.number = number;
            step.nanos = 0;
            step.sums.clear();
        }
        return step;
    }

    /** Whether everything in it is older than an hour. */
    boolean isOver(long nanos) {
        return nanos - lastNanos > STEPS * STEP_NANOS;
    }

    /** Per second in each step, the oldest first; not a number where nobody looked. */
    Map<Flow, List<Double>> rates(long nanos) {
        long last = Math.floorDiv(nanos, STEP_NANOS);
        Map<Flow, List<Double>> rates = new EnumMap<>(Flow.class);
        for (Flow flow : Flow.values()) {
            List<Double> line = new ArrayList<>();
            for (long number = last - STEPS + 1; number <= last; number++) {
                Step step = steps[Math.floorMod(number, STEPS)];
                boolean known = step.number == number && step.nanos > 0;
                line.add(known ? step.sums.getOrDefault(flow, 0.0) / (step.nanos / 1e9) : Double.NaN);
            }
            rates.put(flow, line);
        }
        return rates;
    }
}
