package org.scoutfs.archive.transfer;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.api.Test;

class MemoryBudgetTest {
    private static final int MIB = 1 << 20;
    private final MemoryBudget budget = new MemoryBudget(64 * MIB);

    private byte[] spare(int bytes) {
        byte[] buffer = budget.borrow(bytes);
        budget.giveBack(buffer);
        return buffer;
    }

    @Test
    void aBufferServesOneBorrowerAtATime() {
        byte[] first = spare(2 * MIB + 100);
        assertThat(first.length).isBetween(2 * MIB + 100, 3 * MIB);
        assertThat(budget.borrow(2 * MIB) == first).isTrue();
        assertThat(budget.borrow(2 * MIB) == first).isFalse();
        assertThat(budget.reservedBytes()).isZero();
    }

    /** An upload fills its buffer to the end, and must not exceed the size of its parts. */
    @Test
    void slotsAndThePartsOfUploadsGetExactlyTheirSize() {
        spare(17 * MIB);
        assertThat(budget.borrow(16 * MIB).length).isEqualTo(16 * MIB);
        spare(5 * MIB);
        assertThat(budget.buffer(4 * MIB).length).isEqualTo(4 * MIB);
    }

    @Test
    void anUploadTakesTheBufferOfALongDownloadIfItCanFillThat() {
        byte[] download = spare(16 * MIB);

        assertThat(budget.borrow(4 * MIB, 15 * MIB) == download).isFalse();
        assertThat(budget.borrow(4 * MIB, 16 * MIB) == download).isTrue();
    }

    @Test
    void aNewBufferReplacesSpareOnesUnlessItIsMuchSmaller() {
        byte[] part = spare(16 * MIB);
        spare(MIB);
        assertThat(spare(16 * MIB) == part).isTrue();
        spare(9 * MIB);
        assertThat(spare(16 * MIB) == part).isFalse();
    }

    @Test
    void reservedMemoryLeavesNoRoomForSpareBuffers() {
        assertThat(budget.reserve(64 * MIB, Long.MAX_VALUE)).isTrue();
        byte[] dropped = spare(MIB);
        assertThat(budget.borrow(MIB) == dropped).isFalse();
    }
}
