package org.scoutfs.app.print;

import com.google.errorprone.annotations.FormatMethod;
import java.io.IOException;
import java.io.OutputStream;
import java.math.BigInteger;
import java.nio.charset.StandardCharsets;
import java.util.Locale;

/** Text and names to one stream; collects the small pieces of lines. Belongs to one thread. */
final class PrintOutput {
    /** Column at which a list of numbers goes on in a new line. */
    private static final int LIST_COLUMNS = 77;

    private final OutputStream out;

    PrintOutput(OutputStream out) {
        this.out = out;
    }

    void text(String text) throws IOException {
        out.write(text.getBytes(StandardCharsets.ISO_8859_1));
    }

    /** As {@link #formatted}. */
    @FormatMethod
    void format(String format, Object... args) throws IOException {
        text(formatted(format, args));
    }

    /** All numbers are shown without a sign; give one that has a sign as text. */
    @FormatMethod
    static String formatted(String format, Object... args) {
        Object[] unsigned = args.clone();
        for (int i = 0; i < args.length; i++) {
            if (args[i] instanceof Integer number && number < 0) {
                unsigned[i] = Integer.toUnsignedLong(number);
            } else if (args[i] instanceof Long number && number < 0) {
                unsigned[i] = new BigInteger(Long.toUnsignedString(number));
            }
        }
        return String.format(Locale.ROOT, format, unsigned);
    }

    /** Bytes of a name: what is not printable ASCII is shown as a dot, byte by byte. */
    static String shown(byte[] bytes) {
        StringBuilder shown = new StringBuilder(bytes.length);
        for (byte b : bytes) {
            shown.append(b >= ' ' && b <= '~' ? (char) b : '.');
        }
        return shown.toString();
    }

    void flush() throws IOException {
        out.flush();
    }

    /** The runs of an allocator list, wrapped as spec/interfaces/print.md#long-lists says. */
    final class RunList {
        private static final String TITLE = "  exts: ";
        private static final String NEXT_LINE = "\n        ";
        private static final int FULL_COLUMNS = 72;

        private int column = TITLE.length();

        RunList() throws IOException {
            text(TITLE);
        }

        void add(String run) throws IOException {
            if (column >= FULL_COLUMNS) {
                text(NEXT_LINE);
                column = NEXT_LINE.length();
            }
            text(run);
            column += run.length();
        }

        void end() throws IOException {
            text("\n");
        }
    }

    /**
     * A list of {@code pair}s behind a title, wrapped as the reference does: the first word of a further line is not
     * counted.
     */
    final class WrappedList {
        private final String indent;
        private int column;

        WrappedList(String title, String indent) throws IOException {
            this.indent = indent;
            this.column = title.length();
            text(title);
        }

        void add(String word) throws IOException {
            if (column + word.length() > LIST_COLUMNS) {
                text("\n" + indent);
                column = indent.length();
            } else {
                column += word.length();
            }
            text(word);
        }

        /** Ends the list; as in the reference without a newline after a line of one word. */
        void end() throws IOException {
            if (column != indent.length()) {
                text("\n");
            }
        }
    }
}
