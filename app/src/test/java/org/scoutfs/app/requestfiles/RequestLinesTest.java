package org.scoutfs.app.requestfiles;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.nio.charset.Charset;
import java.nio.charset.StandardCharsets;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;
import org.scoutfs.common.value.PastedText;
import org.scoutfs.error.FsException;

/** Requests as people write and save them. */
class RequestLinesTest {
    private static List<String> calls(byte[] request) throws FsException {
        return RequestLines.parse(PastedText.decode(request)).stream()
                .map(call -> String.join("|", call.words()))
                .toList();
    }

    @ParameterizedTest
    @ValueSource(strings = {"UTF-8", "UTF-16LE", "UTF-16BE"})
    void eachEncodingOfNotepadWorks(String encoding) throws Exception {
        String text =
                "\ufeff# mine\r\n\r\nStage \"Z:\\th\u00e8se\\a b\"\r\nstage\t\\\\host\\share\\c\\\r\nPIN 2w  d \r\n";
        assertThat(calls(text.getBytes(Charset.forName(encoding))))
                .containsExactly("archive|stage|--no-wait|--|th\u00e8se/a b|c", "archive|pin|--no-wait|--for=2w|--|d");
    }

    @Test
    void pathsStayPaths() throws Exception {
        String text =
                "state a\\b\nstate -\nstate @list\nstate\u00a0--json\nstate 'a'\nstate Z:\\\ndeleted a\ndeleted b";
        assertThat(calls(text.getBytes(UTF_8)))
                .containsExactly(
                        "archive|state|--|a/b|./-|@list|--json|'a'|.",
                        "archive|ls|--deleted|--|a",
                        "archive|ls|--deleted|--|b");
    }

    @ParameterizedTest
    @CsvSource(
            delimiter = '|',
            value = {
                "prune x | line 2 must begin with state",
                "stage | line 2 needs a path",
                "pin x | line 2 needs a span",
                "pin --help x | line 2 needs a span",
                "state smb://host/share/b | line 2 needs a path that begins at the top",
                "state /Volumes/share/b | line 2 needs a path that begins at the top",
                "state Z:\\\\etc | line 2 needs a path that begins at the top",
                "state \"\" | line 2 needs a path",
                "state a/../../b | line 2 has '..'",
                "state ..\\b | line 2 has '..'"
            })
    void aWrongLineIsNamed(String line, String message) {
        assertThatThrownBy(() -> calls(("state a\n" + line).getBytes(UTF_8))).hasMessageStartingWith(message);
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
                .hasMessageContaining("is not UTF-8");
        assertThatThrownBy(() -> calls("# \u00e8\nstate th\u00e8se".getBytes(StandardCharsets.ISO_8859_1)))
                .hasMessage("line 2 is not UTF-8. Save the request as UTF-8");
        assertThatThrownBy(() -> calls("deleted a\n".repeat(101).getBytes(UTF_8)))
                .hasMessageStartingWith("line 101 ");
        assertThatThrownBy(() -> calls("# nothing".getBytes(UTF_8))).hasMessageContaining("has no command");
    }
}
