package org.scoutfs.fuse.restart;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.ArrayList;
import java.util.List;
import java.util.stream.LongStream;
import org.junit.jupiter.api.Test;
import org.scoutfs.error.FsException;
import org.scoutfs.ledger.HeapMemory;
import org.scoutfs.ledger.Ledger;

class ChangeRecordsTest {
    private HeapMemory memory = new HeapMemory();
    private ChangeRecords notes = new ChangeRecords(Ledger.create(memory));

    /** @return how many inodes have lost changes */
    private int crash(long openSeq) throws FsException {
        memory = memory.copy();
        notes = new ChangeRecords(Ledger.of(memory));
        List<Long> lost = new ArrayList<>();
        notes.inherit(openSeq, lost::addAll);
        return lost.size();
    }

    private List<Long> told() {
        return LongStream.range(1, 10).filter(notes::takeLoss).boxed().toList();
    }

    @Test
    void onlyTheOpenTransactionIsLost() throws FsException {
        notes.changed(1, 7);
        notes.changed(2, 7);
        notes.changed(2, 8);
        notes.changed(3, 8);

        assertThat(crash(8)).isEqualTo(2);
        assertThat(told()).containsExactly(2L, 3L);
        assertThat(told()).isEmpty();
    }

    @Test
    void syncWithoutCommitCoversOnlyWhatCameBeforeIt() throws FsException {
        notes.wrote(1, 7);
        notes.wrote(2, 7);
        long first = notes.stamp(1);
        long second = notes.stamp(2);
        notes.wrote(2, 7);
        notes.synced(1, first);
        notes.synced(2, second);

        crash(7);

        assertThat(told()).containsExactly(2L);
    }

    @Test
    void syncWithoutCommitCoversOnlyContents() throws FsException {
        notes.changed(1, 7);
        notes.wrote(1, 7);
        notes.synced(1, notes.stamp(1));

        assertThat(crash(7)).isEqualTo(1);
    }

    @Test
    void earlierLossesGiveWayToNewOnes() throws FsException {
        int most = ChangeRecords.MAX_UNREPORTED;
        LongStream.range(10, 10 + most).forEach(ino -> notes.changed(ino, 7));
        crash(7);
        notes.changed(1, 8);

        crash(8);

        assertThat(told()).containsExactly(1L);
        assertThat(LongStream.range(10, 10 + most).filter(notes::takeLoss).count())
                .isEqualTo(most - 1);
    }

    @Test
    void lossOutlivesFurtherCrashesUntilASyncTellsIt() throws FsException {
        notes.changed(1, 7);
        crash(7);

        assertThat(crash(9)).isZero();

        assertThat(told()).containsExactly(1L);
        crash(9);
        assertThat(told()).isEmpty();
    }
}
