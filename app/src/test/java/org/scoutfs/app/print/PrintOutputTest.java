package org.scoutfs.app.print;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import org.junit.jupiter.api.Test;

class PrintOutputTest {
    private static final String RUN = "12345,1 ";
    private static final String INDENT = "        ";

    private static String list(String runs) throws IOException {
        ByteArrayOutputStream bytes = new ByteArrayOutputStream();
        PrintOutput.RunList list = new PrintOutput(bytes).new RunList();
        for (String run : runs.split("(?<= )", 0)) {
            list.add(run);
        }
        list.end();
        return bytes.toString(StandardCharsets.UTF_8);
    }

    @Test
    void lineEndsWithTheRunThatFillsIt() throws IOException {
        String full = RUN.repeat(8);
        String oneLess = RUN.repeat(7) + "1234,1 ";

        assertThat(list(full)).isEqualTo("  exts: " + full + "\n");
        assertThat(list(full + RUN)).isEqualTo("  exts: " + full + "\n" + INDENT + RUN + "\n");
        assertThat(list(oneLess + RUN)).isEqualTo("  exts: " + oneLess + RUN + "\n");
        assertThat(list(full + oneLess + RUN))
                .as("further lines count one more")
                .isEqualTo("  exts: " + full + "\n" + INDENT + oneLess + "\n" + INDENT + RUN + "\n");
    }
}
