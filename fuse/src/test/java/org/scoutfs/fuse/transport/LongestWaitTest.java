package org.scoutfs.fuse.transport;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.concurrent.atomic.AtomicReference;
import java.util.concurrent.locks.Condition;
import java.util.concurrent.locks.Lock;
import org.junit.jupiter.api.Test;
import org.scoutfs.counter.Counters;
import org.scoutfs.error.Errno;
import org.scoutfs.fuse.caller.CallerState;
import org.scoutfs.host.HostClock;
import org.scoutfs.host.HostTimer;
import org.scoutfs.host.WallTime;
import org.scoutfs.libc.ProcessFiles;

/**
 * Where the kernel ends a mount that does not answer in time, a request that waits for offline data is answered before.
 */
class LongestWaitTest {
    private static final long LIMIT_NANOS = 10_000_000_000L;

    /** Time passes only while somebody waits. */
    private static final class WaitingClock implements HostClock {
        private long now = 1;

        @Override
        public long nanoTime() {
            return now;
        }

        @Override
        public long awaitNanos(Lock lock, Condition condition, long nanos) {
            assertThat(nanos).as("somebody has to look at the time").isLessThan(LIMIT_NANOS);
            now += nanos;
            return 0;
        }

        @Override
        public WallTime wallTime() {
            throw new UnsupportedOperationException();
        }

        @Override
        public WallTime coarseWallTime() {
            throw new UnsupportedOperationException();
        }

        @Override
        public void sleep(long nanos) {
            throw new UnsupportedOperationException();
        }

        @Override
        public HostTimer schedule(String name, long delayNanos, Runnable task) {
            throw new UnsupportedOperationException();
        }
    }

    @Test
    void endsBeforeTheKernelEndsTheMount() throws Exception {
        WaitingClock clock = new WaitingClock();
        ParkedRequests requests =
                new ParkedRequests(clock, new CallerState(ProcessFiles.PROC), 16, new Counters(), LIMIT_NANOS);
        Exchange x = new MemorySource(1 << 16).exchange();
        AtomicReference<Parked> place = new AtomicReference<>();
        Parked parked = requests.begin(x, () -> place.get().resume(Errno.EINTR.number()));
        place.set(parked);
        requests.putAside(parked);

        assertThat(requests.take()).isSameAs(parked);
        assertThat(parked.errno).isEqualTo(Errno.EINTR.number());
        assertThat(clock.now).isBetween(LIMIT_NANOS, LIMIT_NANOS + 1_000_000_001);
        requests.begun(parked);

        // It waits again, for another part of the file: the kernel counts from the beginning.
        x.wasAside(clock.now - parked.first);
        Parked again = requests.begin(x, () -> place.get().resume(Errno.EINTR.number()));
        place.set(again);
        requests.putAside(again);
        long before = clock.now;
        assertThat(requests.take()).isSameAs(again);
        assertThat(clock.now - before).isLessThanOrEqualTo(1_000_000_000);
    }
}
