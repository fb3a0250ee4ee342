package org.scoutfs.common.value;

import static org.assertj.core.api.Assertions.assertThat;

import java.nio.charset.StandardCharsets;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class PastedTextTest {
    @Test
    void whatCannotBeSeenIsTakenOffTheEnds() {
        assertThat(PastedText.strip("\ufeff \u00a0\t1 2\u200b\r\n")).isEqualTo("1 2");
        assertThat(PastedText.strip(" \r")).isEmpty();
        assertThat(PastedText.withPlainBlanks("a\u00a0b\u202fc")).isEqualTo("a b c");
    }

    @Test
    void aFileIsReadAsItWasSaved() {
        assertThat(PastedText.decode("\ufeff\u00e4".getBytes(StandardCharsets.UTF_8)))
                .isEqualTo("\u00e4");
        assertThat(PastedText.decode("\ufeff\u00e4".getBytes(StandardCharsets.UTF_16LE)))
                .isEqualTo("\u00e4");
        assertThat(PastedText.decode("\u00e4".getBytes(StandardCharsets.UTF_16)))
                .isEqualTo("\u00e4");
        assertThat(PastedText.decode("\u00e4".getBytes(StandardCharsets.ISO_8859_1)))
                .isEqualTo("\udce4");
        assertThat(PastedText.decode(new byte[0])).isEmpty();
    }

    @Test
    void aRemarkSaysWhatAndWhere() {
        assertThat(PastedText.remark("failed to open '/mnt\u00a0'"))
                .isEqualTo("there is a no-break space (U+00A0) after '/mnt'");
        assertThat(PastedText.remark("'\ufeff/mnt'")).isEqualTo("there is a byte order mark (U+FEFF) before '/mnt'");
        assertThat(PastedText.remark("'a\r'")).contains("carriage return", "(U+000D) after 'a'");
        assertThat(PastedText.remark("\u00a0")).isEqualTo("there is a no-break space (U+00A0) in it");
        assertThat(PastedText.explained("\u2013p")).isEqualTo("\u2013p (there is an en dash (U+2013) before 'p')");
    }

    @ParameterizedTest
    @ValueSource(strings = {"", "a b\tc\n", "na\u00efve \u20ac \u65e5\u672c \ud83d\ude00", "caf\udce9", "it's \"-\""})
    void ordinaryNamesNeedNone(String name) {
        assertThat(PastedText.remark(name)).isEmpty();
    }
}
