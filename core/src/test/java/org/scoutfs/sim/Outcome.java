package org.scoutfs.sim;

import java.util.SortedMap;
import java.util.TreeMap;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/**
 * How a plan ended.
 *
 * @param finding what is wrong, null if nothing
 * @param changes that were made
 * @param limits how often programs met each documented limit, by its name
 * @param stallNanos the longest stall of a healthy host, by the kind of failure
 * @param events how often each thing has happened to the programs that lock
 */
public record Outcome(
        @Nullable String finding,
        int changes,
        long virtualNanos,
        SortedMap<String, Integer> limits,
        SortedMap<String, Long> stallNanos,
        SortedMap<String, Integer> events) {
    public Outcome(@Nullable String finding, int changes, long virtualNanos, SortedMap<String, Integer> limits) {
        this(finding, changes, virtualNanos, limits, new TreeMap<>(), new TreeMap<>());
    }

    static Outcome of(Plan plan) throws Exception {
        return of(plan, Scenario.SILENT);
    }

    /** @param log is told all that happens */
    static Outcome of(Plan plan, Consumer<String> log) throws Exception {
        return of(new Run(plan, log));
    }

    static Outcome of(Run run) throws Exception {
        String finding = null;
        try {
            run.run();
        } catch (Finding e) {
            finding = e.getMessage();
        } catch (AssertionError e) {
            // the simulation itself has found that nothing can go on, or a thread that failed
            finding = ownFrames(e.toString());
        }
        long nanos = run.virtualNanos();
        try {
            run.close();
        } catch (AssertionError e) {
            finding = finding == null ? "the cluster does not end: " + ownFrames(e.toString()) : finding;
        }
        return new Outcome(finding, run.done(), nanos, new TreeMap<>(), new TreeMap<>(), run.events());
    }

    /** Of the stacks in a message only what is ours. */
    public static String ownFrames(String message) {
        return message.lines()
                .filter(line -> !line.startsWith("    at ") || line.contains("org.scoutfs."))
                .collect(Collectors.joining("\n"));
    }

    @Override
    public String toString() {
        return changes + " changes in " + TimeUnit.NANOSECONDS.toSeconds(virtualNanos) + " s of the cluster, "
                + (finding == null ? "nothing found" : "a finding")
                + (limits.isEmpty() ? "" : "; limits met: " + limits);
    }
}
