package org.scoutfs.ledger;

import static java.lang.foreign.ValueLayout.JAVA_LONG;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.assertj.core.api.Assertions.entry;

import java.lang.foreign.MemorySegment;
import java.util.List;
import java.util.stream.LongStream;
import org.junit.jupiter.api.Test;
import org.scoutfs.error.FsException;

class LedgerTest {
    private final HeapMemory memory = new HeapMemory();
    private final Ledger ledger = Ledger.create(memory);

    /** Running daemons have these places. */
    @Test
    void theLayoutStaysAsItIs() {
        assertThat(List.of(Ledger.Word.values()).toString())
                .startsWith("[MAGIC, VERSION, GENERATION, PID, STAGE, RESTARTS_ASKED, RESTARTS_ANSWERED,"
                        + " IN_TOUCH_NANOS, LAST_DEATH_NANOS, EARLIER_DEATH_NANOS, FSID, RID, TERM, FUSE_MINOR,"
                        + " FUSE_FLAGS, FUSE_MAX_WRITE, FUSE_TIMEOUT_SECONDS, FUSE_CONNECTION, RING_ADDRESS");
        assertThat(List.of(Ledger.Text.values()).toString()).startsWith("[OPTIONS, COMMAND, OUTCOME, LAST_WORDS");
        assertThat(List.of(Ledger.Stage.values()).toString()).startsWith("[MOUNTING, SERVING, HANDED_OVER, ENDING");
        assertThat(List.of(Ledger.Area.values()).toString())
                .startsWith("[CONVERSATION, LOCKS, LOOKUPS, HANDLES, CHANGES, REQUESTS, RINGS, NOTIFICATIONS");

        ledger.set(Ledger.Word.RID, 7);
        ledger.set(Ledger.Text.COMMAND, "A");
        Records records = ledger.records(Ledger.Area.LOCKS, 24);
        Records.publish(records.take(), 5);
        Records.publish(records.take(), 6);

        assertThat(memory.words())
                .containsOnly(
                        entry(0L, 0x47444c54554f4353L),
                        entry(8L, 4L),
                        entry(88L, 7L),
                        entry(2L << 16, 1L),
                        entry((2L << 16) + 8, 65L),
                        entry(2L << 40, 2L),
                        entry((2L << 40) + 65536, 5L),
                        entry((2L << 40) + 65536 + 24, 6L));
    }

    @Test
    void successorFindsWhatWasPublishedAndNotFreed() throws FsException {
        Records records = ledger.records(Ledger.Area.HANDLES, 4096);
        for (long key = 1; key <= 100; key++) {
            MemorySegment record = records.take();
            record.set(JAVA_LONG, 8, -key);
            Records.publish(record, key);
            if (key % 2 == 0) {
                records.free(record);
            }
        }
        records.take().set(JAVA_LONG, 8, 1);

        Records found = Ledger.of(memory.copy()).records(Ledger.Area.HANDLES, 4096);
        Records.publish(found.take(), 1000);

        assertThat(found.takeInherited())
                .allMatch(record -> record.get(JAVA_LONG, 8) == -Records.key(record))
                .extracting(Records::key)
                .isEqualTo(LongStream.range(0, 50).mapToObj(i -> 2 * i + 1).toList());
    }

    @Test
    void laterFormatIsRefused() {
        ledger.set(Ledger.Word.VERSION, Ledger.VERSION + 1);

        assertThatThrownBy(() -> Ledger.of(memory)).hasMessageContaining("unmount and mount again");
        assertThatThrownBy(() -> Ledger.of(new HeapMemory())).hasMessageContaining("damaged");
    }

    /** So never two daemons write for one mount. */
    @Test
    void oneHolderOfARoleAtATime() throws FsException {
        LedgerFile old = LedgerFile.create();
        LedgerFile next = LedgerFile.of(old.descriptor());

        assertThat(old.take(LedgerFile.Role.DAEMON)).isTrue();
        assertThat(next.take(LedgerFile.Role.DAEMON)).isFalse();
        assertThat(next.take(LedgerFile.Role.SUCCESSOR)).isTrue();
        old.giveUp(LedgerFile.Role.DAEMON);
        assertThat(next.take(LedgerFile.Role.DAEMON)).isTrue();
    }
}
