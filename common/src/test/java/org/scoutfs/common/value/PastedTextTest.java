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
    void aRemarkNamesTheCharacter() {
        assertThat(PastedText.remark("failed to open '/mnt\u00a0'")).isEqualTo("'\u00a0' is U+00A0, NO-BREAK SPACE");
        assertThat(PastedText.explained("\u2013p")).isEqualTo("\u2013p ('\u2013' is U+2013, EN DASH)");
    }

    @ParameterizedTest
    @ValueSource(strings = {"", "a b\tc\n", "na\u00efve \u20ac \u65e5\u672c \ud83d\ude00", "caf\udce9", "it's \"-\""})
    void ordinaryNamesNeedNone(String name) {
        assertThat(PastedText.remark(name)).isEmpty();
    }
}
