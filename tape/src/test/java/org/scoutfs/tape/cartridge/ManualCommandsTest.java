package org.scoutfs.tape.cartridge;

import static java.nio.charset.StandardCharsets.US_ASCII;
import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.scoutfs.host.WallTime;

/** {@link PlainTarTest} runs the commands of the label, and so those of the manual. */
class ManualCommandsTest {
    @Test
    void areThoseOfTheLabel() throws IOException {
        String page = Files.readString(Path.of("../docs/tape.md"));
        String[] blocks =
                page.substring(page.indexOf("## Without this program")).split("```", -1);
        List<String> commands =
                (blocks[1] + blocks[3]).lines().filter(line -> !line.isEmpty()).toList();
        Label label = new Label("store", "A", 1, Label.DEFAULT_BLOCK_BYTES, new WallTime(0, 0));

        assertThat(commands).hasSize(3);
        assertThat(new String(label.block(), US_ASCII).lines().map(String::strip))
                .containsAll(commands);
    }
}
