package org.scoutfs.common.progress;

import java.io.FilterOutputStream;
import java.io.IOException;
import java.io.OutputStream;
import java.io.PrintWriter;
import java.util.Locale;
import org.scoutfs.common.value.ByteSizes;
import org.scoutfs.host.HostClock;

/**
 * How far a long run is: one line, rewritten in place on a terminal, else a new one every few seconds. Nothing is said
 * in the first second. Not thread-safe.
 */
public final class Progress implements AutoCloseable {
    private static final long FIRST_NANOS = 1_000_000_000L;
    private static final long LINES_NANOS = 5_000_000_000L;
    private static final long TERMINAL_NANOS = 200_000_000L;

    /** Where and whether it is said. */
    public enum Form {
        NONE,
        LINES,
        TERMINAL
    }

    /** What is counted. */
    public enum Unit {
        BYTES,
        RULES,
        FILES;

        String amount(long count) {
            return this == BYTES ? ByteSizes.humanSpaced(count) : String.format(Locale.ROOT, "%,d", count);
        }
    }

    private final LiveLine line;
    private final Form form;
    private final HostClock clock;
    private final String what;
    private final Unit unit;
    private final long total;
    private final Runnable atEnd;
    private final long startNanos;
    private long nextNanos;
    private long done;
    private boolean shown;

    /** @param atEnd done when this is closed */
    public Progress(PrintWriter err, Form form, HostClock clock, String what, Unit unit, long total, Runnable atEnd) {
        this.line = new LiveLine(err, form == Form.TERMINAL);
        this.form = form;
        this.clock = clock;
        this.what = what;
        this.unit = unit;
        this.total = total;
        this.atEnd = atEnd;
        this.startNanos = clock.nanoTime();
        this.nextNanos = startNanos + FIRST_NANOS;
    }

    /** So much more is done. */
    public void add(long count) {
        done += count;
        if (form == Form.NONE) {
            return;
        }
        long now = clock.nanoTime();
        if (now - nextNanos >= 0) {
            nextNanos = now + (form == Form.TERMINAL ? TERMINAL_NANOS : LINES_NANOS);
            show(text((now - startNanos) / 1e9));
        }
    }

    private String text(double seconds) {
        StringBuilder text = new StringBuilder(what).append(": ");
        if (total != 0) {
            text.append(String.format(Locale.ROOT, "%.0f%%, ", 100.0 * done / total));
        }
        text.append(unit.amount(done));
        if (total != 0) {
            text.append(" of ").append(unit.amount(total));
        }
        if (unit != Unit.BYTES) {
            text.append(unit == Unit.RULES ? " rules" : " files");
        }
        return text.append(", ")
                .append(unit.amount((long) (done / seconds)))
                .append("/s")
                .toString();
    }

    private void show(String text) {
        shown = true;
        line.show(text);
    }

    /** A stream that counts what is written through it. */
    public OutputStream counting(OutputStream to) {
        return new FilterOutputStream(to) {
            @Override
            public void write(int b) throws IOException {
                out.write(b);
                add(1);
            }

            @Override
            public void write(byte[] bytes, int offset, int length) throws IOException {
                out.write(bytes, offset, length);
                add(length);
            }
        };
    }

    /** Takes the line away. */
    @Override
    public void close() {
        if (shown) {
            line.clear();
        }
        atEnd.run();
    }
}
