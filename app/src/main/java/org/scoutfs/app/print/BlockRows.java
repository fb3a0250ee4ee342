package org.scoutfs.app.print;

import java.io.ByteArrayOutputStream;
import java.io.OutputStream;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.List;
import org.scoutfs.common.output.NamedValues;
import org.scoutfs.common.output.Output;

/**
 * Takes the printed text and gives a row for each block: its title, and the lines that are indented below it. Belongs
 * to one thread.
 */
final class BlockRows extends OutputStream {
    private final Output out;
    private final ByteArrayOutputStream line = new ByteArrayOutputStream();
    private String title = "";
    private List<String> lines = new ArrayList<>();

    BlockRows(Output out) {
        this.out = out;
    }

    @Override
    public void write(int b) {
        if (b == '\n') {
            endLine();
        } else {
            line.write(b);
        }
    }

    private void endLine() {
        String text = line.toString(StandardCharsets.ISO_8859_1);
        line.reset();
        // a title may begin with one blank: trees of mounts have no name
        if (text.startsWith("  ")) {
            lines.add(text.strip());
        } else {
            endBlock();
            title = text.strip();
        }
    }

    private void endBlock() {
        if (!title.isEmpty()) {
            out.row(NamedValues.shownAs(title + "\n").text("block", title).texts("lines", lines));
        }
        lines = new ArrayList<>();
    }

    @Override
    public void close() {
        if (line.size() > 0) {
            endLine();
        }
        endBlock();
        title = "";
        out.end();
    }
}
