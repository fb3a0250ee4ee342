package org.scoutfs.archive.copy;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.List;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Test;
import org.scoutfs.archive.AdjustableClock;
import org.scoutfs.archive.rules.Rule;
import org.scoutfs.archive.volume.VolumeFile;
import org.scoutfs.format.Timespec;

class SettlingTest {
    private static final long TEBIBYTE = 1L << 40;

    private static long waitSeconds(long size, long blocks) {
        AdjustableClock clock = new AdjustableClock();
        Timespec now = new Timespec(clock.seconds(), 0);
        VolumeFile.State state = new VolumeFile.State(true, size, 1, blocks, 0, now, now);
        Settling settling = new Settling(new CopyOptions(10, false, 1), clock, false);
        return TimeUnit.NANOSECONDS.toSeconds(
                settling.decide(5, state, true, Rule.UNSET, false).waitNanos());
    }

    @Test
    void aFileIsNotHurriedToTapeBeforeItsMountCanNameItsWriter() {
        AdjustableClock clock = new AdjustableClock();
        Timespec written = new Timespec(clock.seconds() - 1, 0);
        VolumeFile.State state = new VolumeFile.State(true, 5 << 20, 1, 1280, 0, written, written);
        for (boolean toTape : List.of(false, true)) {
            Settling settling = new Settling(new CopyOptions(10, false, 1), clock, toTape);
            assertThat(settling.decide(5, state, false, Rule.UNSET, true).waitNanos() > 0)
                    .isEqualTo(toTape);
        }
    }

    @Test
    void holesDoNotMakeAFileWaitLonger() {
        assertThat(waitSeconds(TEBIBYTE, 1)).isEqualTo(10);
        assertThat(waitSeconds(TEBIBYTE, TEBIBYTE / VolumeFile.BLOCK)).isEqualTo(3600);
    }

    @Test
    void aGrowingLogIsNotCopiedAfterEachLineWhileProgramsWait() {
        AdjustableClock clock = new AdjustableClock();
        Timespec written = new Timespec(clock.seconds() - 1, 0);
        VolumeFile.State small = new VolumeFile.State(true, 1, 1, 1, 0, written, written);
        VolumeFile.State state =
                new VolumeFile.State(true, 1L << 30, 1, (1L << 30) / VolumeFile.BLOCK, 0, written, written);
        Settling settling = new Settling(new CopyOptions(60, false, 1), clock, false);
        assertThat(settling.decide(4, small, true, Rule.UNSET, true).waitNanos())
                .isBetween(1L, TimeUnit.SECONDS.toNanos(5));
        assertThat(settling.decide(5, state, true, Rule.UNSET, true).waitNanos())
                .isZero();
        settling.changed(5, true);
        assertThat(settling.decide(5, state, true, Rule.UNSET, true).waitNanos())
                .isBetween(1L, TimeUnit.SECONDS.toNanos(5));
    }
}
