package org.scoutfs.common.command;

import java.io.PrintWriter;
import org.jspecify.annotations.Nullable;
import org.scoutfs.libc.ShownText;

/**
 * The standard output and standard error of every command. All text passes {@link ShownText}, so no command can forget
 * it. {@code println} prints exactly one line. The other methods let newlines pass, so a caller that builds lines by
 * itself applies {@link ShownText#of} to the names in them. Tabs always pass. Thread-safe.
 */
public final class ShownWriter extends PrintWriter {
    private final PrintWriter exact;

    public ShownWriter(PrintWriter exact) {
        super(exact, true);
        this.exact = exact;
    }

    /** Returns a writer to the same place that changes nothing: for formats that programs read, and for the cursor. */
    public static PrintWriter exact(PrintWriter writer) {
        return writer instanceof ShownWriter shown ? shown.exact : writer;
    }

    @Override
    public void println(@Nullable String line) {
        super.println(String.valueOf(line).replace("\n", ShownText.of("\n")));
    }

    @Override
    public void write(String text, int offset, int length) {
        exact.write(ShownText.ofLines(text.substring(offset, offset + length)));
    }

    @Override
    public void write(char[] text, int offset, int length) {
        write(new String(text, offset, length));
    }

    @Override
    public void write(int c) {
        write(String.valueOf((char) c));
    }
}
