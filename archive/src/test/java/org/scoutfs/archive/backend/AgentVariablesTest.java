package org.scoutfs.archive.backend;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class AgentVariablesTest {
    @TempDir
    private Path dir;

    private void write(String file, String text) throws IOException {
        Files.writeString(dir.resolve(file), text);
    }

    private Map<String, String> read(String mountPoint) throws IOException {
        return AgentVariables.read(dir, mountPoint, variables -> variables.containsKey("KEY"));
    }

    @Test
    void readsTheSyntaxOfSystemd() throws IOException {
        String text = """
            A=first
            # B=it's a comment
              ; C=comment
            no assignment
             D = a "b" #c\\\\ \t
            E='a\\b "c" ' "d"
            F="a\\"b\\n\\$ \\
            c"
            G=one\\
            two
            H=
            I=old
            I=a/b+c==\
            """;
        for (String variant : List.of(text, "\ufeff" + text.replace("\n", "\r\n"))) {
            write("archive.conf", variant);
            assertThat(read(null))
                    .isEqualTo(Map.of(
                            "A", "first",
                            "D", "a \"b\" #c\\",
                            "E", "a\\b \"c\" d",
                            "F", "a\"b\\n$ c",
                            "G", "onetwo",
                            "H", "",
                            "I", "a/b+c=="));
        }
    }

    @Test
    void anOpenQuoteMovesNoKeyIntoAnotherVariable() throws IOException {
        write("archive.conf", "A=1\nREGION=\"here\nKEY=hush\\");
        assertThat(read(null)).isEqualTo(Map.of("A", "1"));
    }

    @Test
    void theFileOfTheMountLiesOverTheCommonOne() throws IOException {
        write("archive.conf", "KEY=common\nA=1");
        write("archive-mnt-my\\x2dvolume.conf", "KEY=mine");
        assertThat(read("/mnt/my-volume")).isEqualTo(Map.of("KEY", "mine", "A", "1"));
        assertThat(read("/mnt/other")).containsEntry("KEY", "common");
        assertThat(read(null)).containsEntry("KEY", "common");
    }

    @Test
    void withoutAMountTheOnlyFileOfAnInstanceCounts() throws IOException {
        write("archive.conf", "A=1");
        write("archive-a.conf", "KEY=a");
        assertThat(read(null)).isEqualTo(Map.of("KEY", "a", "A", "1"));
        assertThat(read("/b")).isEqualTo(Map.of("A", "1"));
        write("archive-b.conf", "KEY=b");
        assertThat(read(null)).isEqualTo(Map.of("A", "1"));
    }

    @Test
    void aHugeFileIsRefused() throws IOException {
        write("archive.conf", "#".repeat(5 << 20));
        assertThatThrownBy(() -> read("/mnt")).hasMessageContaining("archive.conf has more than the limit of 4 MiB");
    }

    @Test
    void whatCannotBeReadIsPassedOver() throws IOException {
        assertThat(AgentVariables.read(dir.resolve("none"), null, _ -> false)).isEmpty();
        Files.createDirectory(dir.resolve("archive.conf"));
        write("archive-a.conf", "KEY=a");
        assertThat(read("/a")).isEqualTo(Map.of("KEY", "a"));
    }

    @ParameterizedTest
    @CsvSource({"/, -", "/mnt//a_1/, mnt-a_1", "/.a/.b:c, \\x2ea-.b:c", "/my vol-\u00e4, my\\x20vol\\x2d\\xc3\\xa4"})
    void namesInstancesAsSystemdDoes(String mountPoint, String instance) {
        assertThat(AgentVariables.instance(mountPoint)).isEqualTo(instance);
    }
}
