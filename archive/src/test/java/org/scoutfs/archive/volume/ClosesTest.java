package org.scoutfs.archive.volume;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.List;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.Semaphore;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class ClosesTest {
    @ParameterizedTest
    @CsvSource({
        "5.4.0-200-generic, true",
        "5.15.0, true",
        "4.18.0-553.el8, true",
        "5.16.0, false",
        "6.1.0, false",
        "'', false"
    })
    void onlyEarlyKernelsNeedThem(String kernel, boolean needed) {
        assertThat(Closes.areNeededOn(kernel)).isEqualTo(needed);
    }

    @Test
    @Timeout(60)
    void aCloseThatWaitsForAWriteHoldsUpNobody() throws Exception {
        Closes closes = new Closes();
        Semaphore lockOfInode = new Semaphore(0);
        BlockingQueue<String> closed = new LinkedBlockingQueue<>();

        closes.close(1, () -> {
            lockOfInode.acquireUninterruptibly();
            closed.add("first");
        });
        closes.close(1, () -> closed.add("second"));
        closes.close(2, () -> closed.add("other"));
        assertThat(closed.take()).isEqualTo("other");

        lockOfInode.release();
        assertThat(List.of(closed.take(), closed.take())).containsExactly("first", "second");
    }
}
