package org.scoutfs.archive.transfer;

import static java.nio.charset.StandardCharsets.ISO_8859_1;

import java.io.BufferedReader;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Objects;
import java.util.concurrent.TimeUnit;
import java.util.function.BooleanSupplier;
import java.util.function.LongSupplier;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * Finds out whether the host's processors limit this process: they are hardly idle, and it has a large share of them.
 * Downloads then {@linkplain StoreLink#prefersLongRequests use longer requests}. This optimization takes a twentieth
 * off an agent's time to stage large files from a near bucket ({@code bench/run transfers large}). Thread-safe.
 */
public final class BusyProcessors implements BooleanSupplier {
    public static final BusyProcessors OF_PROCESS = new BusyProcessors(System::nanoTime, Ticks::read);

    /** The kernel counts hundredths of a second. */
    private static final long MIN_INTERVAL_NANOS = TimeUnit.MILLISECONDS.toNanos(200);

    /** A longer time without a question was a pause between two jobs, which says nothing about either. */
    private static final long MAX_INTERVAL_NANOS = TimeUnit.SECONDS.toNanos(2);

    private static final int MAX_IDLE_PERCENT = 10;
    private static final int MIN_OWN_PERCENT = 25;

    private final LongSupplier clock;
    private final Supplier<Ticks> source;
    private @Nullable Ticks last;
    private long lastNanos;
    private boolean busy;

    /** The time of all processors so far, the idle part of it, and the part that this process has used. */
    record Ticks(long all, long idle, long own) {
        private static final Ticks UNKNOWN = new Ticks(0, 0, 0);

        /** These columns of proc_stat(5) are counted from 1. The ones after steal are already part of others. */
        private static final int IDLE = 4;

        private static final int IOWAIT = 5;
        private static final int STEAL = 8;

        /** The place of utime among the fields of proc_pid_stat(5) that follow the name. The next one is stime. */
        private static final int USER_TIME = 11;

        static Ticks read() {
            try (BufferedReader host = Files.newBufferedReader(Path.of("/proc/stat"), ISO_8859_1)) {
                return parse(
                        Objects.requireNonNullElse(host.readLine(), ""),
                        Files.readString(Path.of("/proc/self/stat"), ISO_8859_1));
            } catch (IOException e) {
                return UNKNOWN;
            }
        }

        static Ticks parse(String host, String process) {
            String[] columns = host.split(" +", -1);
            String[] fields =
                    process.substring(process.lastIndexOf(')') + 1).strip().split(" ", -1);
            try {
                long all = 0;
                for (int column = 1; column <= STEAL; column++) {
                    all += Long.parseLong(columns[column]);
                }
                return new Ticks(
                        all,
                        Long.parseLong(columns[IDLE]) + Long.parseLong(columns[IOWAIT]),
                        Long.parseLong(fields[USER_TIME]) + Long.parseLong(fields[USER_TIME + 1]));
            } catch (NumberFormatException | IndexOutOfBoundsException e) {
                return UNKNOWN;
            }
        }
    }

    BusyProcessors(LongSupplier clock, Supplier<Ticks> source) {
        this.clock = clock;
        this.source = source;
    }

    /** Returns false as long as the answer is not known. */
    @Override
    public synchronized boolean getAsBoolean() {
        long nanos = clock.getAsLong();
        if (last == null || nanos - lastNanos >= MIN_INTERVAL_NANOS) {
            Ticks now = source.get();
            if (last != null && nanos - lastNanos <= MAX_INTERVAL_NANOS) {
                long all = now.all - last.all;
                busy = all > 0
                        && 100 * (now.idle - last.idle) <= MAX_IDLE_PERCENT * all
                        && 100 * (now.own - last.own) >= MIN_OWN_PERCENT * all;
            }
            last = now;
            lastNanos = nanos;
        }
        return busy;
    }
}
