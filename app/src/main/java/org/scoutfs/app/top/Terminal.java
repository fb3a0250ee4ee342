package org.scoutfs.app.top;

import static java.lang.foreign.ValueLayout.JAVA_SHORT;

import java.io.IOException;
import java.io.PrintWriter;
import java.lang.foreign.Arena;
import java.lang.foreign.MemorySegment;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.ReentrantLock;
import org.jspecify.annotations.Nullable;
import org.scoutfs.common.command.ShownWriter;
import org.scoutfs.common.system.ProcessText;
import org.scoutfs.common.system.Signals;
import org.scoutfs.libc.CFunction;

/**
 * The terminal of this process while {@code top} has it: a screen of its own, and keys without the return key. However
 * the process ends, but for SIGKILL, the terminal is as it was: {@link #close} is also a shutdown hook.
 */
final class Terminal implements AutoCloseable {
    /** No key: the size has changed. */
    static final int RESIZED = -2;

    private static final long TIOCGWINSZ = 0x5413;

    /** How long the end waits for a screen that is just being written: a terminal that was stopped takes nothing. */
    private static final long LAST_WRITE_MS = 200;

    private static final CFunction IOCTL = CFunction.ofInt("ioctl");

    /** Columns and lines. */
    record Size(int columns, int lines) {}

    private final PrintWriter out;

    /** Its settings as stty(1) gives and takes them; empty if there are no keys. */
    private final String before = stty("-g");

    private final BlockingQueue<Integer> keys = new LinkedBlockingQueue<>();
    private final ReentrantLock lock = new ReentrantLock();
    private boolean closed;

    private Terminal(PrintWriter out) {
        this.out = ShownWriter.exact(out);
    }

    /** Null if standard output is none, or one that cannot place a cursor. */
    static @Nullable Terminal open(PrintWriter out) {
        String kind = ProcessText.environment("TERM");
        if (size() == null || kind == null || kind.isEmpty() || kind.equals("dumb")) {
            return null;
        }
        Terminal terminal = new Terminal(out);
        Runtime.getRuntime().addShutdownHook(new Thread(terminal::close, "terminal"));
        terminal.begin();
        return terminal;
    }

    /** That of standard output; null if it is no terminal. */
    static @Nullable Size size() {
        try (Arena call = Arena.ofConfined()) {
            MemorySegment size = call.allocate(8, 2);
            if (IOCTL.call(1, TIOCGWINSZ, size.address()) != 0) {
                return null;
            }
            int lines = Short.toUnsignedInt(size.get(JAVA_SHORT, 0));
            int columns = Short.toUnsignedInt(size.get(JAVA_SHORT, 2));
            return new Size(columns == 0 ? 80 : columns, lines == 0 ? 24 : lines);
        }
    }

    /** Of standard input. What it prints; empty if that is no terminal. */
    private static String stty(String... words) {
        List<String> command = new ArrayList<>(List.of("stty"));
        command.addAll(List.of(words));
        try {
            Process stty = new ProcessBuilder(command)
                    .redirectInput(ProcessBuilder.Redirect.INHERIT)
                    .redirectError(ProcessBuilder.Redirect.DISCARD)
                    .start();
            return new String(stty.getInputStream().readAllBytes(), StandardCharsets.US_ASCII).strip();
        } catch (IOException e) {
            // there is no such program
            return "";
        }
    }

    private void begin() {
        if (!before.isEmpty()) {
            // With a key that stops this process the shell would get a terminal without echo.
            stty("-icanon", "-echo", "min", "1", "time", "0", "susp", "undef");
            Thread.ofPlatform().daemon().name("keys").start(this::readKeys);
        }
        Signals.on("WINCH", () -> keys.add(RESIZED));
        out.print("\033[?1049h\033[?25l");
        out.flush();
    }

    private void readKeys() {
        try {
            for (int key = System.in.read(); key >= 0; key = System.in.read()) {
                keys.add(key);
            }
        } catch (IOException e) {
            // no more keys
        }
    }

    /** The next key, {@link #RESIZED}, or null if none comes in time. */
    @Nullable
    Integer key(long nanos) throws InterruptedException {
        return keys.poll(nanos, TimeUnit.NANOSECONDS);
    }

    /** In place of what was there. @return false if nobody is there any more to see it */
    boolean show(List<String> lines) {
        lock.lock();
        try {
            if (!closed) {
                out.print("\033[H" + String.join("\033[K\r\n", lines) + "\033[K\033[J");
            }
            return !out.checkError();
        } finally {
            lock.unlock();
        }
    }

    @Override
    public void close() {
        boolean free = false;
        try {
            free = lock.tryLock(LAST_WRITE_MS, TimeUnit.MILLISECONDS);
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
        }
        if (!closed) {
            closed = true;
            if (!before.isEmpty()) {
                stty(before);
            }
            if (free) {
                out.print("\033[?25h\033[?1049l");
                out.flush();
            }
        }
        if (free) {
            lock.unlock();
        }
    }
}
