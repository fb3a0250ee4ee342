package org.scoutfs.app.metrics;

import java.math.BigDecimal;
import java.util.ArrayList;
import java.util.EnumMap;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/** What one poll has found. One thread. */
final class Samples {
    /** @param ending of the metric's name; only parts of a histogram have one here */
    record Sample(String ending, Labels labels, String value) {}

    private final Map<Metric, List<Sample>> samples = new EnumMap<>(Metric.class);

    List<Sample> of(Metric metric) {
        return samples.getOrDefault(metric, List.of());
    }

    void add(Metric metric, Labels labels, long value) {
        add(metric, "", labels, Long.toString(value));
    }

    void add(Metric metric, Labels labels, boolean value) {
        add(metric, labels, value ? 1 : 0);
    }

    /** Nothing if there is no such value. */
    void addKnown(Metric metric, Labels labels, @Nullable Long value, long unit) {
        if (value != null) {
            add(metric, labels, value * unit);
        }
    }

    void addSeconds(Metric metric, Labels labels, long nanos) {
        add(metric, "", labels, seconds(nanos).toPlainString());
    }

    /** @param value decimal */
    void add(Metric metric, Labels labels, String value) {
        add(metric, "", labels, value);
    }

    /** A histogram: ascending bounds, and one count more; each observation is in one of them. */
    void add(Metric metric, Labels labels, long[] boundsNanos, long[] counts, long sumNanos) {
        long total = 0;
        for (int i = 0; i < counts.length; i++) {
            total += counts[i];
            String bound = i < boundsNanos.length ? bound(boundsNanos[i]) : "+Inf";
            add(metric, "_bucket", labels.with("le", bound), Long.toString(total));
        }
        add(metric, "_sum", labels, seconds(sumNanos).toPlainString());
        add(metric, "_count", labels, Long.toString(total));
    }

    /** Always with a point, as OpenMetrics has it: the text is part of the name of a series. */
    private static String bound(long nanos) {
        BigDecimal seconds = seconds(nanos).stripTrailingZeros();
        return (seconds.scale() <= 0 ? seconds.setScale(1) : seconds).toPlainString();
    }

    private static BigDecimal seconds(long nanos) {
        return BigDecimal.valueOf(nanos, 9);
    }

    private void add(Metric metric, String ending, Labels labels, String value) {
        samples.computeIfAbsent(metric, made -> new ArrayList<>()).add(new Sample(ending, labels, value));
    }
}
