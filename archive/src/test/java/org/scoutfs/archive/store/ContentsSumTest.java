package org.scoutfs.archive.store;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.api.Test;

class ContentsSumTest {
    private static final long GIB = 1L << 30;

    @Test
    void largeHolesAreHashedOnlyBesideAsMuchDataOrForAGivenSum() {
        assertThat(ContentsSum.isAffordable(GIB + 1, GIB, false)).isTrue();
        assertThat(ContentsSum.isAffordable(8 * GIB + 1, 8 * GIB, false)).isFalse();
        assertThat(ContentsSum.isAffordable(16 * GIB, 8 * GIB, false)).isTrue();
        assertThat(ContentsSum.isAffordable(8 * GIB + 1, 8 * GIB, true)).isTrue();
    }
}
