package org.scoutfs.common.output;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.PrintWriter;
import java.io.StringWriter;
import java.util.List;
import org.junit.jupiter.api.Test;

class CsvOutputTest {
    @Test
    void aNameStaysOneCellOfText() {
        StringWriter text = new StringWriter();
        Output out = Output.csv(new PrintWriter(text));
        for (String name : List.of("a,\"b\"", "=1+1", "two\nlines")) {
            out.row(to -> {
                to.text("name", name);
                to.unknown("size");
                to.signed("growth", -1);
            });
        }
        out.end();

        assertThat(text.toString().lines())
                .containsExactly("name,size,growth", "\"a,\"\"b\"\"\",,-1", "\"'=1+1\",,-1", "\"two\\x0alines\",,-1");
    }
}
