package org.scoutfs.app.usercommands;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.io.ByteArrayInputStream;
import java.io.IOException;
import java.nio.charset.Charset;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.scoutfs.error.FsException;
import org.scoutfs.libc.NameText;

/** Which paths a list on standard input gives. */
class PathInputTest {
    @TempDir
    private Path dir;

    private static List<String> read(byte[] list, boolean nul) throws FsException, IOException {
        List<String> paths = new ArrayList<>();
        PathInput.forEachTree(List.of("-"), nul, new ByteArrayInputStream(list), paths::add);
        return paths;
    }

    @Test
    void aListMayBeInUtf16() throws Exception {
        for (Charset charset : List.of(StandardCharsets.UTF_16LE, StandardCharsets.UTF_16BE, UTF_8)) {
            assertThat(read("\ufeffgröße\r\n\r\n\u0a0a🎬".getBytes(charset), false))
                    .containsExactly("größe", "\u0a0a🎬");
        }
        assertThatThrownBy(() -> read("a\n".getBytes(StandardCharsets.UTF_16LE), false))
                .hasMessageContaining("UTF-16");
        assertThat(read(new byte[0], false)).isEmpty();
        assertThat(read(new byte[] {-1, -2, 0}, true)).containsExactly(NameText.decode(new byte[] {-1, -2}));
    }

    @Test
    void everyByteOfANameCounts() throws Exception {
        Files.createFile(dir.resolve("a"));
        Files.createFile(dir.resolve("Icon\r"));
        String list = " \t\r\n@a \r\n@Icon\r\n@caf\udce9\n".replace("@", dir + "/");

        assertThat(read(NameText.encode(list), false))
                .containsExactly(dir + "/a ", dir + "/Icon\r", dir + "/caf\udce9");
    }

    @Test
    void whatAListedDirectoryHasIsLeftOut() throws Exception {
        Files.createDirectories(dir.resolve("d/sub"));
        for (String name : List.of("d.txt", "d/f", "d/sub/g")) {
            Files.createFile(dir.resolve(name));
        }
        Files.createSymbolicLink(dir.resolve("d/link"), dir);
        String list = Stream.of("d", "d.txt", "d/f", "d/link/d.txt", "d/missing", "d/../d.txt", "d/sub", "d/sub/g")
                .map(name -> dir + "/" + name + "\n")
                .collect(Collectors.joining());

        assertThat(read(list.getBytes(UTF_8), false))
                .map(path -> path.substring(dir.toString().length() + 1))
                .containsExactly("d", "d.txt", "d/link/d.txt", "d/missing", "d/../d.txt");
    }
}
