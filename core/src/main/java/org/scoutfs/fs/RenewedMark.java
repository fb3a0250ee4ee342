package org.scoutfs.fs;

import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;
import org.scoutfs.error.FsException;
import org.scoutfs.host.HostClock;

/**
 * A mark of the root directory that counts only while its owner is alive, and so gets a new serial number every few
 * seconds. Each change takes the lock of the root directory from all hosts, so changes come at most once a second. One
 * thread.
 */
public final class RenewedMark {
    /** A mark that has not changed for so long is that of a process which has died. */
    public static final long STALE_NANOS = TimeUnit.SECONDS.toNanos(30);

    private static final long CHANGE_NANOS = TimeUnit.SECONDS.toNanos(1);

    private final HostClock clock;
    private final Writer writer;
    private String written = "";
    private long writtenNanos;
    private long serial;

    /** Sets the mark, or removes it if the value is null. */
    @FunctionalInterface
    public interface Writer {
        void write(@Nullable String value) throws FsException;
    }

    public RenewedMark(HostClock clock, Writer writer) {
        this.clock = clock;
        this.writer = writer;
    }

    /** Writes a text if that is due; an empty one removes the mark. It has to be called every few seconds. */
    public void update(String text) throws FsException {
        long age = clock.nanoTime() - writtenNanos;
        if (text.isEmpty()) {
            remove();
        } else if (!isSet() || age >= (text.equals(written) ? STALE_NANOS / 3 : CHANGE_NANOS)) {
            writer.write("serial=" + ++serial + " " + text);
            written = text;
            writtenNanos = clock.nanoTime();
        }
    }

    public void remove() throws FsException {
        if (isSet()) {
            // If this fails, the agent that releases removes the mark when it is stale.
            written = "";
            writer.write(null);
        }
    }

    public boolean isSet() {
        return !written.isEmpty();
    }
}
