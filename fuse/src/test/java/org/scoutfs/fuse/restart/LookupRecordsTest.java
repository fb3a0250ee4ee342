package org.scoutfs.fuse.restart;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.HashMap;
import java.util.Map;
import java.util.Random;
import org.junit.jupiter.api.Test;
import org.scoutfs.device.Seeds;
import org.scoutfs.error.FsException;
import org.scoutfs.fuse.restart.LookupRecords.Left;
import org.scoutfs.ledger.HeapMemory;
import org.scoutfs.ledger.Ledger;

class LookupRecordsTest {
    private static final long NODE = 5L << 32;

    private HeapMemory memory = new HeapMemory();
    private LookupRecords notes = new LookupRecords(Ledger.create(memory));

    /** @return lookups by node id, as the successor finds them */
    private Map<Long, Long> crash() throws FsException {
        memory = memory.copy();
        notes = new LookupRecords(Ledger.of(memory));
        Map<Long, Long> found = new HashMap<>();
        notes.inherit(count -> found.put(count.node(), count.lookups()));
        return found;
    }

    @Test
    void eachSuccessorFindsWhatTheKernelHas() throws FsException {
        Random random = new Random(Seeds.next("LookupRecordsTest"));
        Map<Long, Long> kernel = new HashMap<>();
        for (int step = 1; step <= 20_000; step++) {
            long node = (1 + random.nextLong(100)) << 32 | random.nextInt(2);
            long had = kernel.getOrDefault(node, 0L);
            if (had == 0 || random.nextBoolean()) {
                notes.give(node);
                kernel.put(node, had + 1);
            } else {
                long left = random.nextLong(had);
                assertThat(notes.forget(node, had - left) == Left.NOTHING).isEqualTo(left == 0);
                kernel.put(node, left);
                kernel.remove(node, 0L);
            }
            if (step % 2000 == 0) {
                assertThat(crash()).isEqualTo(kernel);
            }
        }
    }

    @Test
    void inheritedCountGoesAfterTwoMissesInARow() throws FsException {
        notes.give(NODE);
        notes.give(NODE);
        assertThat(notes.miss(NODE)).as("its own counts are right").isEqualTo(-1);
        crash();

        assertThat(notes.forget(NODE, 1)).isEqualTo(Left.DOUBTFUL);
        assertThat(notes.miss(NODE)).isZero();
        notes.give(NODE);
        assertThat(notes.miss(NODE)).isZero();
        assertThat(notes.miss(NODE)).isEqualTo(2);
        assertThat(crash()).isEmpty();
    }
}
