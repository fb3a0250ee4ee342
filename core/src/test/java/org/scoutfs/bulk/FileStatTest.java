package org.scoutfs.bulk;

import static org.assertj.core.api.Assertions.assertThat;

import java.lang.foreign.MemorySegment;
import org.junit.jupiter.api.Test;
import org.scoutfs.format.Timespec;

class FileStatTest {
    @Test
    void eachFieldReadsBackAtAnyOffset() {
        FileStat stat = new FileStat(-1, 2, -3, -4, new Timespec(-5, 6), new Timespec(7, 8), -9, 10, -11, 12, 13, -14);
        MemorySegment bytes = MemorySegment.ofArray(new byte[3 + FileStat.SIZE]);
        stat.write(bytes, 3);
        assertThat(FileStat.read(bytes, 3)).isEqualTo(stat);
    }
}
