package org.scoutfs.common.value;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Numbers of spec/interfaces/commands.md. */
class ByteSizesTest {
    private static final String MAX = "18446744073709551615";

    @ParameterizedTest
    @CsvSource({
        "0,0",
        "00,0",
        "10,10",
        "+10,10",
        "-1," + MAX,
        "-0x10,18446744073709551600",
        MAX + "," + MAX,
        "0x10,16",
        "0XfF,255",
        "0xffffffffffffffff," + MAX,
        "010,8",
        "01777777777777777777777," + MAX,
        "00000000000000000000000000000000010,8"
    })
    void readsWhatCReads(String text, String value) {
        assertThat(Long.toUnsignedString(new ByteSizes.CNumberConverter().convert(text)))
                .isEqualTo(value);
        assertThat(Long.toUnsignedString(new ByteSizes.CSizeConverter().convert(text)))
                .isEqualTo(value);
    }

    @Test
    void aLeadingZeroIsOctalOnlyInCNotation() {
        assertThat(new ByteSizes.NumberConverter().convert("070")).isEqualTo(70);
        assertThat(new ByteSizes.IntConverter().convert("-08")).isEqualTo(-8);
        assertThat(new ByteSizes.RateConverter().convert("010MiB/s")).isEqualTo(10L << 20);
        assertThat(new TimeSpan.OrNumber().convert("010")).isEqualTo(10);

        assertThat(new ByteSizes.CSizeConverter().convert("010G")).isEqualTo(8L << 30);
        assertThat(new ByteSizes.CSizeConverter().convert("0.5K")).isEqualTo(512);
        assertThatThrownBy(() -> new ByteSizes.CNumberConverter().convert("08")).isInstanceOf(BadValue.class);
    }

    @ParameterizedTest
    @CsvSource({
        "1K,1024",
        "1k,1024",
        "1KB,1024",
        "1.5G,1610612736",
        "50.00 MiB,52428800",
        "64.00GB,68719476736",
        "512.00 B,512",
        "0x1B,27",
        "3M,3145728",
        "0x10G,17179869184",
        "010T,10995116277760",
        "2P,2251799813685248",
        "16383P,18445618173802708992",
        "' 64G ',68719476736"
    })
    void suffixesArePowersOf1024(String text, String value) {
        assertThat(Long.toUnsignedString(new ByteSizes.SizeConverter().convert(text)))
                .isEqualTo(value);
    }

    @ParameterizedTest
    @CsvSource({
        "'',invalid 64bit value",
        "x,invalid 64bit value",
        "-,invalid 64bit value",
        "K,invalid 64bit value",
        "--1,invalid 64bit value",
        "18446744073709551616,invalid 64bit value",
        "-18446744073709551616,invalid 64bit value",
        "0x10000000000000000,invalid 64bit value",
        "1X,unknown suffix",
        "1KBB,unknown suffix",
        "1.5,unknown suffix",
        "'1,5G',unknown suffix",
        "16 EiB,size too big",
        "1 2,unknown suffix",
        "0x,unknown suffix",
        "12a,unknown suffix",
        "16384P,size too big",
        "-1K,size too big"
    })
    void saysWhatIsWrongWithASize(String text, String message) {
        assertThatThrownBy(() -> new ByteSizes.SizeConverter().convert(text))
                .isInstanceOf(BadValue.class)
                .hasMessage(message + ": '" + text + "'");
    }

    @ParameterizedTest
    @CsvSource({"''", "1K", "1.5", "1 2", "0x", "12a", "18446744073709551616", "1e3"})
    void saysThatItIsNoNumber(String text) {
        assertThatThrownBy(() -> new ByteSizes.NumberConverter().convert(text))
                .isInstanceOf(BadValue.class)
                .hasMessage("invalid 64bit value: '" + text + "'");
    }

    @ParameterizedTest
    @CsvSource({"2147483647,2147483647", "-1,-1", "-2147483648,-2147483648"})
    void someNumbersAreSmall(String text, int value) {
        assertThat(new ByteSizes.IntConverter().convert(text)).isEqualTo(value);
        assertThatThrownBy(() -> new ByteSizes.IntConverter().convert("2147483648"))
                .hasMessage("invalid 64bit value: '2147483648'");
    }

    @Test
    void onlyTheReferencesSizesLookLikeThose() {
        assertThat(ByteSizes.human(64L << 30)).isEqualTo("64.00GB");
        assertThat(ByteSizes.humanSpaced(64L << 30)).isEqualTo("64.00 GiB");
        assertThat(ByteSizes.humanSpaced(1023)).isEqualTo("1023.00 B");
        assertThat(ByteSizes.humanSpaced(-1)).isEqualTo("16.00 EiB");
    }
}
