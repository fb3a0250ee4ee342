package org.scoutfs.app.requestfiles;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.nio.charset.Charset;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;
import org.scoutfs.common.value.PastedText;
import org.scoutfs.error.FsException;
import org.scoutfs.libc.NameText;

/** Requests as people write and save them. */
class RequestLinesTest {
    @TempDir
    private Path top;

    private List<String> calls(byte[] request) throws FsException {
        return RequestLines.parse(PastedText.decode(request), top).stream()
                .map(call -> String.join("|", call.words()))
                .toList();
    }

    @ParameterizedTest
    @ValueSource(strings = {"UTF-8", "UTF-16LE", "UTF-16BE", "windows-1252"})
    void eachEncodingOfNotepadWorks(String encoding) throws Exception {
        String text = (encoding.startsWith("UTF") ? "\ufeff" : "")
                + "# mine\r\n\r\nStage \"Z:\\th\u00e8se\\a b\"\r\nstage\t\\\\host\\share\\c\\\r\nPIN 2w  /d \r\n";
        assertThat(calls(text.getBytes(Charset.forName(encoding))))
                .containsExactly("archive|stage|--no-wait|--|th\u00e8se/a b|c", "archive|pin|--no-wait|--for=2w|--|d");
    }

    @Test
    void pathsStayPaths() throws Exception {
        Files.createFile(top.resolve("a\\b"));
        String text = "state a\\b\nstate -\nstate @list\nstate\u00a0--json\nstate " + top
                + "/x\nstate /\ndeleted a\ndeleted b";
        assertThat(calls(text.getBytes(UTF_8)))
                .containsExactly(
                        "archive|state|--|a\\b|./-|./@list|./--json|x|.",
                        "archive|deleted|--|a",
                        "archive|deleted|--|b");
    }

    @ParameterizedTest
    @CsvSource(
            delimiter = '|',
            value = {
                "prune x | line 2 must begin with state",
                "stage | line 2 needs a path",
                "pin x | line 2 needs a span",
                "pin --help x | line 2 needs a span",
                "state smb://host/share/%2e%2e/b | line 2 has '..'",
                "state a/../../b | line 2 has '..'",
                "state ..\\b | line 2 has '..'"
            })
    void aWrongLineIsNamed(String line, String message) {
        assertThatThrownBy(() -> calls(("state a\n" + line).getBytes(UTF_8))).hasMessageStartingWith(message);
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "/Volumes/archive/d/my notes+",
                "/Volumes/my\\ share/d/my\\ notes\\+",
                "smb://host/archive/d/my%20notes+",
                "'/Volumes/archive/d/my notes+'",
                "d/my\\ notes+"
            })
    void pathsOfMacsAndShellsWorkForDeletedAndPresentFiles(String typed) throws Exception {
        assertThat(RequestPaths.read(typed, top)).isEqualTo("d/my notes+");
        Files.createFile(Files.createDirectory(top.resolve("d")).resolve("my notes+"));
        assertThat(RequestPaths.read(typed, top)).isEqualTo("d/my notes+");
    }

    @Test
    void accentsAreSpelledAsOnTheVolume() throws Exception {
        Files.createDirectories(top.resolve(NameText.path("\u00e9/e\u0300")));
        assertThat(RequestPaths.read("e\u0301/\u00e8/gone", top)).isEqualTo("\u00e9/e\u0300/gone");
    }

    @Test
    void aFileWithTheTypedNameComesFirst() throws Exception {
        for (String name : List.of("a b", "'a b'", "a\\ b", "\u00e9", "e\u0301", "Volumes")) {
            Files.createDirectory(top.resolve(NameText.path(name)));
            assertThat(RequestPaths.read(name, top)).isEqualTo(name);
        }
        assertThat(RequestPaths.read("/Volumes/1", top)).isEqualTo("Volumes/1");
        assertThat(RequestPaths.read("gone\\(old)", top)).isEqualTo("gone/(old)");
    }

    @Test
    void namesThatEditorsMakeGetAnAnswer() {
        assertThat(RequestFile.stem("x.request.txt.txt")).isEqualTo("x");
        assertThat(RequestFile.stem("x.request.rtf")).isEqualTo("x");
        assertThatThrownBy(() -> calls("{\\rtf1 state a}".getBytes(UTF_8))).hasMessageContaining("is rich text");
    }

    @Test
    void aRequestHasLimits() {
        assertThatThrownBy(() -> calls("state a".getBytes(StandardCharsets.UTF_16LE)))
                .hasMessageContaining("is no text");
        assertThatThrownBy(() -> calls("deleted a\n".repeat(101).getBytes(UTF_8)))
                .hasMessageStartingWith("line 101 ");
        assertThatThrownBy(() -> calls("# nothing".getBytes(UTF_8))).hasMessageContaining("has no command");
    }
}
