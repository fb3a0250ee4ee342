package org.scoutfs.common.output;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.api.Test;

class AmountsTest {
    @Test
    void bytesHaveTwoOrThreeDigits() {
        assertThat(Amounts.bytes(0)).isEqualTo("0 B");
        assertThat(Amounts.bytes(999)).isEqualTo("999 B");
        assertThat(Amounts.bytes(1000)).isEqualTo("1.0 KiB");
        assertThat(Amounts.bytes(10_200)).isEqualTo("10 KiB");
        assertThat(Amounts.bytes(Long.MAX_VALUE)).isEqualTo("8.0 EiB");
    }

    @Test
    void durationsAreAsLongAsTheirPlaceAllows() {
        assertThat(Amounts.duration(4_900)).isEqualTo("4 us");
        assertThat(Amounts.duration(1_500_000)).isEqualTo("1.5 ms");
        assertThat(Amounts.duration(119_000_000_000L)).isEqualTo("119 s");
        assertThat(Amounts.duration(120_000_000_000L)).isEqualTo("2 min");
        assertThat(Amounts.shortDuration(3.21)).isEqualTo("3.2s");
        assertThat(Amounts.shortDuration(273_600)).isEqualTo("3d04h");
        assertThat(Amounts.longDuration(-1)).isEqualTo("0 seconds");
        assertThat(Amounts.longDuration(1)).isEqualTo("1 second");
        assertThat(Amounts.longDuration(3 * 86_400)).isEqualTo("3 days");
    }
}
