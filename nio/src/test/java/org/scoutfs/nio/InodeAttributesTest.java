package org.scoutfs.nio;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.concurrent.TimeUnit;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;
import org.scoutfs.format.Timespec;

class InodeAttributesTest {
    @ParameterizedTest
    @ValueSource(longs = {Long.MIN_VALUE, -1, 1L << 55, Long.MAX_VALUE})
    void anyTimeOfAFileCanBeRead(long seconds) {
        assertThat(InodeAttributes.time(new Timespec(seconds, 0)).to(TimeUnit.SECONDS))
                .isEqualTo(seconds);
    }
}
