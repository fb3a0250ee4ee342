package org.scoutfs.common.output;

import java.io.PrintWriter;
import org.scoutfs.common.command.ShownWriter;

/** Where a command puts its records, in one form or another. One thread at a time. */
public interface Output {
    /** JSON lines for {@code out}, which it never closes. */
    static Output json(PrintWriter out) {
        return new JsonOutput(ShownWriter.exact(out));
    }

    /** As the reference's commands show it, or JSON lines. Never closes {@code out}. */
    static Output of(PrintWriter out, boolean json) {
        return json ? json(out) : new TextOutput(out);
    }

    /** Comma-separated values for {@code out}, which it never closes. */
    static Output csv(PrintWriter out) {
        return new CsvOutput(out);
    }

    void row(Row row);

    /** Lines that only a person needs: headings and sums over what the rows say already. */
    void decoration(String lines);

    /** All rows were given: whatever is still held back goes out. Called once, also after a failure in the middle. */
    void end();
}
