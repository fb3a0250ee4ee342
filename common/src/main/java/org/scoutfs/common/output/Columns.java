package org.scoutfs.common.output;

import java.lang.foreign.Arena;
import java.lang.foreign.MemorySegment;
import java.lang.foreign.ValueLayout;
import java.util.ArrayList;
import java.util.List;
import org.scoutfs.libc.CFunction;

/** Text in columns: as wide as what is in them, or of fixed widths for a terminal. */
public final class Columns {
    private static final String GAP = "  ";
    private static final long TIOCGWINSZ = 0x5413;

    private final int[] widths;

    /**
     * Columns for {@link #row}.
     *
     * @param widths columns of a terminal; a negative one stands for a column that is right-aligned, 0 for one that is
     *     as wide as its text
     */
    public Columns(int... widths) {
        this.widths = widths;
    }

    /**
     * A line of cells, each filled up or cut to its width. A gap keeps left-aligned ones off right-aligned ones. Those
     * are numbers, and are never cut: a long one takes the blanks before it but one.
     */
    public String row(Object... cells) {
        StringBuilder row = new StringBuilder();
        for (int i = 0; i < widths.length; i++) {
            int width = Math.abs(widths[i]);
            if (i > 0 && widths[i] < 0 && width(cells[i].toString()) >= width) {
                appendLong(row, cells[i].toString(), width);
                continue;
            }
            String text = width == 0 ? cells[i].toString() : cut(cells[i].toString(), width);
            int rest = Math.max(0, width - width(text));
            row.append(i > 0 && widths[i] >= 0 && widths[i - 1] < 0 ? GAP : "")
                    .repeat(' ', widths[i] < 0 ? rest : 0)
                    .append(text)
                    .repeat(' ', widths[i] < 0 ? 0 : rest);
        }
        return row.toString().stripTrailing();
    }

    private static void appendLong(StringBuilder row, String number, int width) {
        int end = width(row.toString()) + width;
        String before = row.toString().stripTrailing();
        row.setLength(before.length());
        row.repeat(' ', Math.max(1, end - width(before) - width(number))).append(number);
    }

    /** The beginning of a text that takes at most so many columns of a terminal. */
    public static String cut(String text, int width) {
        int columns = 0;
        for (int i = 0; i < text.length(); ) {
            int c = text.codePointAt(i);
            columns += width(c);
            if (columns > width) {
                return text.substring(0, i);
            }
            i += Character.charCount(c);
        }
        return text;
    }

    /** How many columns of a terminal a text takes. */
    public static int width(String text) {
        return text.codePoints().map(Columns::width).sum();
    }

    /** What terminals agree on: East Asian signs and pictures take two columns, marks on other letters none. */
    private static int width(int c) {
        int type = Character.getType(c);
        if (type == Character.NON_SPACING_MARK || type == Character.ENCLOSING_MARK) {
            return 0;
        }
        boolean wide = c >= 0x1100 && c <= 0x115f
                || c >= 0x2e80 && c <= 0xa4cf
                || c >= 0xac00 && c <= 0xd7a3
                || c >= 0xf900 && c <= 0xfaff
                || c >= 0xfe30 && c <= 0xfe6f
                || c >= 0xff00 && c <= 0xff60
                || c >= 0xffe0 && c <= 0xffe6
                || c >= 0x1f300 && c <= 0x1f64f
                || c >= 0x1f680 && c <= 0x1faff
                || c >= 0x20000 && c <= 0x3fffd;
        return wide ? 2 : 1;
    }

    /** Every cell right-aligned in its column and two blanks after each, also at the end of a line. */
    public static String rightAligned(List<List<String>> rows) {
        int[] widths = widths(rows);
        StringBuilder text = new StringBuilder();
        for (List<String> row : rows) {
            for (int i = 0; i < widths.length; i++) {
                text.repeat(' ', widths[i] - row.get(i).length())
                        .append(row.get(i))
                        .append(GAP);
            }
            text.append('\n');
        }
        return text.toString();
    }

    /** A line for each row: every cell left-aligned in its column, two blanks between them, none at the end. */
    public static List<String> leftAligned(List<List<String>> rows) {
        int[] widths = widths(rows);
        List<String> lines = new ArrayList<>();
        for (List<String> row : rows) {
            StringBuilder line = new StringBuilder();
            for (int i = 0; i < widths.length; i++) {
                line.append(row.get(i)).repeat(' ', widths[i] - row.get(i).length() + GAP.length());
            }
            lines.add(line.toString().stripTrailing());
        }
        return lines;
    }

    private static int[] widths(List<List<String>> rows) {
        int[] widths = new int[rows.isEmpty() ? 0 : rows.getFirst().size()];
        for (List<String> row : rows) {
            for (int i = 0; i < widths.length; i++) {
                widths[i] = Math.max(widths[i], row.get(i).length());
            }
        }
        return widths;
    }

    /**
     * Names and values in as many groups side by side as fit, filled downwards: names left-aligned, values
     * right-aligned, two blanks between groups. Each group is as wide as its own longest name and value.
     *
     * @param width columns of the terminal; 0 = one group with a common width
     */
    public static String groups(List<String> names, List<String> values, int width) {
        int count = names.size();
        for (int rows = 1; rows < count && width > 0; rows++) {
            if (totalWidth(names, values, rows) <= width) {
                return layout(names, values, rows);
            }
        }
        return layout(names, values, Math.max(1, count));
    }

    private static int totalWidth(List<String> names, List<String> values, int rows) {
        int total = -GAP.length();
        for (int from = 0; from < names.size(); from += rows) {
            int to = Math.min(names.size(), from + rows);
            total += GAP.length() + widest(names.subList(from, to)) + 1 + widest(values.subList(from, to));
        }
        return total;
    }

    private static String layout(List<String> names, List<String> values, int rows) {
        StringBuilder text = new StringBuilder();
        int count = names.size();
        for (int row = 0; row < Math.min(rows, count); row++) {
            for (int i = row; i < count; i += rows) {
                int from = i - row;
                int to = Math.min(count, from + rows);
                int width = widest(names.subList(from, to)) + 1 + widest(values.subList(from, to));
                int blanks = width - names.get(i).length() - values.get(i).length();
                text.append(i == row ? "" : GAP)
                        .append(names.get(i))
                        .repeat(' ', blanks)
                        .append(values.get(i));
            }
            text.append('\n');
        }
        return text.toString();
    }

    private static int widest(List<String> cells) {
        return cells.stream().mapToInt(String::length).max().orElse(0);
    }

    /** How many fit on the terminal of standard output, else on that of standard input; 0 if both are none. */
    public static int ofTerminal() {
        CFunction ioctl = CFunction.ofInt("ioctl");
        try (Arena arena = Arena.ofConfined()) {
            MemorySegment size = arena.allocate(8, 2);
            for (int fd : new int[] {1, 0}) {
                if (ioctl.call(fd, TIOCGWINSZ, size.address()) == 0) {
                    return Short.toUnsignedInt(size.get(ValueLayout.JAVA_SHORT, 2));
                }
            }
            return 0;
        }
    }
}
