package org.scoutfs.common.progress;

import java.io.PrintWriter;
import org.scoutfs.common.command.ShownWriter;
import org.scoutfs.libc.ShownText;

/** A line that is rewritten in place on a terminal; elsewhere each text is a line of its own. Not thread-safe. */
public final class LiveLine {
    private static final String CLEAR = "\r\033[K";

    private final PrintWriter out;
    private final boolean terminal;

    public LiveLine(PrintWriter out, boolean terminal) {
        this.out = out;
        this.terminal = terminal;
    }

    /** Puts a text in the place of the last one. */
    public void show(String text) {
        if (terminal) {
            ShownWriter.exact(out).print("\r" + ShownText.of(text) + "\033[K");
        } else {
            out.println(text);
        }
        out.flush();
    }

    /** Prints lines that stay, in the place of the one that does not. */
    public void println(String text) {
        ShownWriter.exact(out).println((terminal ? CLEAR : "") + ShownText.ofLines(text));
        out.flush();
    }

    /** Takes the text away. */
    public void clear() {
        if (terminal) {
            ShownWriter.exact(out).print(CLEAR);
            out.flush();
        }
    }
}
