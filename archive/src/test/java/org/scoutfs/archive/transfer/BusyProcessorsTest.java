package org.scoutfs.archive.transfer;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.scoutfs.archive.transfer.BusyProcessors.Ticks;

class BusyProcessorsTest {
    private long nanos;
    private Ticks ticks = new Ticks(5000, 4000, 300);
    private final BusyProcessors processors = new BusyProcessors(() -> nanos, () -> ticks);

    private boolean after(long ms, long all, long idle, long own) {
        nanos += TimeUnit.MILLISECONDS.toNanos(ms);
        ticks = new Ticks(ticks.all() + all, ticks.idle() + idle, ticks.own() + own);
        return processors.getAsBoolean();
    }

    @ParameterizedTest
    @CsvSource({"100, 5, 50, true", "100, 30, 50, false", "100, 0, 10, false", "0, 0, 0, false"})
    void onlyAFullHostOfWhichThisProcessUsesMuchIsBusy(long all, long idle, long own, boolean busy) {
        assertThat(processors.getAsBoolean()).isFalse();
        assertThat(after(500, all, idle, own)).isEqualTo(busy);
    }

    @Test
    void neitherAMomentNorAPauseBetweenJobsChangesTheAnswer() {
        assertThat(processors.getAsBoolean()).isFalse();
        assertThat(after(500, 100, 0, 50)).isTrue();
        assertThat(after(10, 2, 2, 0)).isTrue();
        assertThat(after(60_000, 12_000, 12_000, 0)).isTrue();
        assertThat(after(500, 100, 50, 20)).isFalse();
    }

    @Test
    void theKernelsTextsAreParsed() {
        String process = "7 (a) b) S 1 7 7 0 -1 4194560 100 0 0 0 30 4 900 900 20 0\n";

        assertThat(Ticks.parse("cpu  1 2 4 8 16 32 64 128 256 512", process)).isEqualTo(new Ticks(255, 24, 34));
        assertThat(Ticks.parse("cpu 1 2", process)).isEqualTo(new Ticks(0, 0, 0));
        assertThat(Ticks.read().own()).isPositive();
    }
}
