package org.scoutfs.archive.store;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** The words of a record. */
class PlaceTest {
    private static final String DIGEST = "0123456789abcdef".repeat(4);

    @Test
    void textsAreReadAsTheyAreWritten() {
        ObjectName name = new ObjectName(-1L, 0, DIGEST);
        CopyLocation.Part part = new CopyLocation.Part("packs/06b29/a_B=1-2.3", 0, 999_999_999_999_999_999L);

        assertThat(ObjectName.parse(name.toString())).isEqualTo(name);
        assertThat(CopyLocation.Part.parse(part.toString())).isEqualTo(part);
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "",
                ".",
                "1.",
                "..",
                "1..",
                ".1.",
                "1.2",
                "1.2x",
                "01.2.",
                "+1.2.",
                "1.02.",
                "1.+2.",
                "\u0661.2.",
                "1.2.3.",
                "1.2.a",
                "18446744073709551616.1."
            })
    void otherTextsAreNoNames(String start) {
        assertThat(ObjectName.parse(start)).isNull();
        assertThat(ObjectName.parse(start + DIGEST)).isNull();
        assertThat(ObjectName.parse("1.2." + DIGEST.replace('a', 'A'))).isNull();
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "",
                "a",
                "@1+2",
                "a@+2",
                "a@1+",
                "a@1",
                "a+1@2",
                "a b@1+2",
                "\u00e4@1+2",
                "a@-1+2",
                "a@1++2",
                "a@1+1000000000000000000"
            })
    void otherTextsAreNoParts(String text) {
        assertThat(CopyLocation.Part.parse(text)).isNull();
    }
}
