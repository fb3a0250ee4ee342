package org.scoutfs.common.progress;

import java.io.PrintWriter;
import java.util.Locale;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;
import java.util.function.LongSupplier;
import java.util.function.Supplier;
import org.scoutfs.libc.ShownText;

/**
 * Says what a command waits for. On a terminal one line tells from the first second on how long already. What is known
 * of the reason comes {@link NowAndThen} in a line that stays, which is all there is where standard error is no
 * terminal. Closing it takes the first line away.
 */
public final class WaitLine implements AutoCloseable {
    private static final long SECOND = TimeUnit.SECONDS.toNanos(1);

    private final LiveLine line;
    private final boolean terminal;
    private final LongSupplier nanoTime;
    private final String text;
    private final Supplier<String> reason;
    private final long startNanos;
    private final NowAndThen reminders = new NowAndThen();
    private boolean closed;
    private boolean shown;
    private String reported = "";

    /**
     * @param text for the line that is rewritten on a terminal
     * @param reason a whole line for people, as much as is known now; empty to say nothing
     */
    WaitLine(PrintWriter err, boolean terminal, LongSupplier nanoTime, String text, Supplier<String> reason) {
        this.line = new LiveLine(err, terminal);
        this.terminal = terminal;
        this.nanoTime = nanoTime;
        this.text = text;
        this.reason = reason;
        this.startNanos = nanoTime.getAsLong();
    }

    /**
     * Runs something that may last.
     *
     * @param text the command and what it waits for
     */
    public static <T, E extends Exception> T during(PrintWriter err, String text, Work<T, E> work) throws E {
        return during(err, text, () -> "scoutfs " + text, work);
    }

    /**
     * As the other.
     *
     * @param reason a whole line that says what is known of it now; empty to say nothing. Asked by another thread
     */
    public static <T, E extends Exception> T during(
            PrintWriter err, String text, Supplier<String> reason, Work<T, E> work) throws E {
        CountDownLatch over = new CountDownLatch(1);
        boolean terminal = ProgressOption.isTerminal(ProgressOption.STDERR);
        try (WaitLine line = new WaitLine(err, terminal, System::nanoTime, text, reason)) {
            // Most commands are over before it does anything.
            Thread.ofPlatform().daemon().name("wait-line").start(() -> line.watch(over));
            return work.run();
        } finally {
            over.countDown();
        }
    }

    /** Prints a line that stays, in place of the one that says how long it waits, which comes again below. */
    public static void println(PrintWriter err, String text) {
        new LiveLine(err, ProgressOption.isTerminal(ProgressOption.STDERR)).println(ShownText.of(text));
    }

    /** What is waited for. */
    @FunctionalInterface
    public interface Work<T, E extends Exception> {
        T run() throws E;
    }

    private void watch(CountDownLatch over) {
        try {
            while (!over.await(SECOND, TimeUnit.NANOSECONDS)) {
                poll();
            }
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
        }
    }

    /** Each second. */
    synchronized void poll() {
        if (closed) {
            return;
        }
        long nanos = nanoTime.getAsLong() - startNanos;
        long seconds = nanos / SECOND;
        if (reminders.isTime(nanos)) {
            remind(seconds);
        }
        if (terminal) {
            shown = true;
            line.show(String.format(Locale.ROOT, "%s, %d s", text, seconds));
        }
    }

    /** A terminal shows the text already, and what was said before. */
    private void remind(long seconds) {
        String now = reason.get();
        if (!terminal && !now.isEmpty()) {
            line.println(String.format(Locale.ROOT, "%s (%d s so far)", now, seconds));
        } else if (!now.isEmpty() && !now.endsWith(text) && !now.equals(reported)) {
            line.println(now);
        }
        reported = now;
    }

    @Override
    public synchronized void close() {
        closed = true;
        if (shown) {
            line.clear();
            shown = false;
        }
    }
}
