package org.scoutfs.common.output;

import java.io.PrintWriter;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import org.scoutfs.libc.ShownText;

/**
 * A line of headings, and a line for each row, as RFC 4180 has them. All rows must have the same fields. A text that a
 * spreadsheet would take for a formula gets an apostrophe in front.
 */
final class CsvOutput implements Output, FieldSink {
    private final PrintWriter out;
    private final Map<String, String> cells = new LinkedHashMap<>();
    private boolean hasHeadings;

    CsvOutput(PrintWriter out) {
        this.out = out;
    }

    @Override
    public void row(Row row) {
        cells.replaceAll((_, _) -> "");
        row.fields(this);
        if (!hasHeadings) {
            out.print(String.join(",", cells.keySet()) + "\n");
            hasHeadings = true;
        }
        out.print(String.join(",", cells.values()) + "\n");
    }

    @Override
    public void decoration(String lines) {
        // The rows say it.
    }

    @Override
    public void end() {
        out.flush();
    }

    @Override
    public void text(String name, String value) {
        String shown = ShownText.of(value);
        cells.put(name, '"' + (shown.matches(" *[-=+@].*") ? "'" : "") + shown.replace("\"", "\"\"") + '"');
    }

    @Override
    public void unsigned(String name, long value) {
        cells.put(name, Long.toUnsignedString(value));
    }

    @Override
    public void signed(String name, long value) {
        cells.put(name, Long.toString(value));
    }

    @Override
    public void unknown(String name) {
        cells.put(name, "");
    }

    @Override
    public void flag(String name, boolean value) {
        cells.put(name, Boolean.toString(value));
    }

    @Override
    public void texts(String name, List<String> values) {
        text(name, String.join(" ", values));
    }

    @Override
    public void rows(String name, List<? extends Row> rows) {
        throw new IllegalArgumentException("a cell cannot hold the rows of " + name);
    }
}
