package org.scoutfs.app.demo;

import com.google.errorprone.annotations.FormatMethod;
import java.io.Console;
import java.io.IOException;
import java.io.PrintWriter;
import java.util.Locale;
import org.scoutfs.common.progress.LiveLine;
import org.scoutfs.error.FsException;
import org.scoutfs.host.HostClock;

/** One of the stories that the command tells. One thread plays; any thread may print, or close it. */
abstract class Demo implements AutoCloseable {
    final PrintWriter out;
    final HostClock clock;
    final DemoFiles files;
    final boolean terminal = onTerminal();
    private final LiveLine line;
    private boolean over;

    Demo(PrintWriter out, HostClock clock, DemoFiles files) {
        this.out = out;
        this.clock = clock;
        this.files = files;
        this.line = new LiveLine(out, terminal);
    }

    /** JDK 22 to 24 have a console without a terminal; JDK 25 has none again. */
    @SuppressWarnings("SystemConsoleNull")
    private static boolean onTerminal() {
        Console console = System.console();
        return console != null && console.isTerminal();
    }

    /** Makes the volume, unless one is there: EEXIST. */
    abstract void make() throws IOException, FsException;

    /** @throws FsException EIO if a mount does not show what it should */
    abstract void play() throws IOException, FsException, InterruptedException;

    /** Has {@link #play} end soon. Called by another thread. */
    abstract void cancel();

    /** Tells the user how to go on. What is mounted stays so. */
    abstract void leave() throws IOException, FsException;

    /** Unmounts everything. Called once. */
    abstract void unmountAll() throws IOException, FsException;

    /** Removes what was made, once nothing is mounted. */
    void remove() throws IOException {
        files.remove();
    }

    /** What is mounted is the user's from here on. */
    final synchronized void keepMounted() {
        over = true;
    }

    @Override
    public final synchronized void close() throws IOException, FsException {
        if (!over) {
            over = true;
            unmountAll();
        }
    }

    /** Prints a line that stays. */
    @FormatMethod
    final void say(String format, Object... arguments) {
        synchronized (line) {
            line.println(String.format(Locale.ROOT, format, arguments));
        }
    }

    /** Prints a line that the next one replaces, where a terminal can do that. */
    final void show(String text) {
        synchronized (line) {
            line.show(text);
        }
    }

    final double seconds(long sinceNanos) {
        return Math.max(1, clock.nanoTime() - sinceNanos) / 1e9;
    }
}
