package org.scoutfs.libc;

import static java.nio.charset.StandardCharsets.ISO_8859_1;
import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.api.Test;

class ShownTextTest {
    @Test
    void leavesWordsOfAllLanguagesAlone() {
        assertThat(ShownText.of("Übung 漢字 עברית 🙂 a b")).isEqualTo("Übung 漢字 עברית 🙂 a b");
    }

    @Test
    void spellsOutWhatCannotBeSeen() {
        assertThat(ShownText.of("a\nb\033[2J\\\u202e\u200b")).isEqualTo("a\\x0ab\\x1b[2J\\\\u{202e}\\u{200b}");
        assertThat(ShownText.of(NameText.decode("a\377".getBytes(ISO_8859_1)))).isEqualTo("a\\xff");
    }
}
