package org.scoutfs.common.system;

import static org.assertj.core.api.Assertions.assertThat;

import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class ProcessTextTest {
    /** Byte e9, which is no UTF-8. */
    private static final String LATIN_1 = "caf\udce9";

    @TempDir
    private Path directory;

    @Test
    void argumentsAreTheLastWordsOfTheCommandLine() throws Exception {
        Path words = directory.resolve("cmdline");
        Files.write(words, "java\0-cp\0x\0Main\0stat\0\0caf\u00e9\0".getBytes(StandardCharsets.ISO_8859_1));

        assertThat(ProcessText.arguments(new String[] {"stat", "", "caf\ufffd"}, words))
                .containsExactly("stat", "", LATIN_1);
        assertThat(ProcessText.arguments(new String[] {"caf\ufffd"}, directory.resolve("none")))
                .containsExactly("caf\ufffd");
    }

    @Test
    void variablesAreWhatTheEnvironmentHas() throws Exception {
        Path words = directory.resolve("environ");
        Files.write(words, "AB=1\0B=caf\u00e9\0".getBytes(StandardCharsets.ISO_8859_1));

        assertThat(ProcessText.environment("B", "caf\ufffd", words)).isEqualTo(LATIN_1);
        assertThat(ProcessText.environment("B", "plain", words)).isEqualTo("plain");
        assertThat(ProcessText.environment("C", null, words)).isNull();
    }

    @Test
    void aProgramGetsExactlyTheseWords() throws Exception {
        List<String> words = List.of("printf", "<%s>", "a b", LATIN_1, "", "\u20ac'\"$x\\", "line\n", LATIN_1 + "\n\n");

        Process process = new ProcessBuilder(ProcessText.command(words)).start();

        assertThat(process.getInputStream().readAllBytes())
                .isEqualTo("<a b><caf\u00e9><><\u00e2\u0082\u00ac'\"$x\\><line\n><caf\u00e9\n\n>"
                        .getBytes(StandardCharsets.ISO_8859_1));
    }

    @Test
    void plainWordsNeedNoShell() {
        List<String> words = List.of("ls", "-l");
        assertThat(ProcessText.command(words)).isSameAs(words);
    }
}
