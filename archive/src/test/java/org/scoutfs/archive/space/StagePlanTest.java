package org.scoutfs.archive.space;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import org.junit.jupiter.api.Test;
import org.scoutfs.archive.space.StagePlan.Parts;
import org.scoutfs.archive.store.ArchiveStore;
import org.scoutfs.archive.volume.VolumeFile.Range;

class StagePlanTest {
    private static final long PART = ArchiveStore.PART_BYTES;

    /** Returns an offset from hundredths of a part. */
    private static long at(long hundredths) {
        return hundredths * PART / 100;
    }

    private static StagePlan plan(Range... ranges) {
        StagePlan plan = new StagePlan();
        for (Range range : ranges) {
            plan.add(range);
        }
        return plan;
    }

    @Test
    void rangesThatShareAPartAreOne() {
        StagePlan plan = plan(
                new Range(at(10), at(20)),
                new Range(at(30), at(150)),
                new Range(at(190), at(200)),
                new Range(at(200), at(201)));
        assertThat(plan.next(-1)).isEqualTo(new Parts(0, 3));
    }

    @Test
    void goesOnFromWhatIsWaitedFor() {
        StagePlan plan = plan(new Range(at(0), at(300)), new Range(at(500), at(800)));
        assertThat(plan.next(at(650))).isEqualTo(new Parts(6, 8));
        plan.done(new Parts(6, 7));
        assertThat(plan.next(-1)).isEqualTo(new Parts(7, 8));
        // not offline: as if nobody waited
        assertThat(plan.next(at(400))).isEqualTo(new Parts(7, 8));
        plan.done(new Parts(7, 8));
        assertThat(plan.next(at(650))).isEqualTo(new Parts(0, 3));
        plan.done(new Parts(0, 3));
        assertThat(plan.next(-1)).isEqualTo(new Parts(5, 6));
        plan.done(new Parts(5, 6));
        assertThat(plan.isDone()).isTrue();
        assertThat(plan.next(0)).isNull();
    }

    @Test
    void aVeryLargeFileIsOneRange() {
        StagePlan plan = plan(new Range(0, Long.MAX_VALUE));
        plan.done(new Parts(5, Long.MAX_VALUE / PART));
        assertThat(plan.next(-1)).isEqualTo(new Parts(Long.MAX_VALUE / PART, Long.MAX_VALUE / PART + 1));
    }

    @Test
    void whatWasNotGivenCannotBeDone() {
        StagePlan plan = plan(new Range(at(0), at(300)));
        assertThatThrownBy(() -> plan.done(new Parts(2, 4))).isInstanceOf(IllegalArgumentException.class);
    }
}
