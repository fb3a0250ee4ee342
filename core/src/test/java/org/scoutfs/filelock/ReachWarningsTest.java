package org.scoutfs.filelock;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.Test;
import org.scoutfs.counter.Trouble;
import org.scoutfs.format.wire.RangeLock;
import org.scoutfs.host.TestHost;

/** How long a mount with local locks is a trouble for another one. */
class ReachWarningsTest {
    @AutoClose
    private final TestHost host = TestHost.create(1);

    private final HeldLocks ranges = new HeldLocks(null, () -> 1000);
    private final ReachWarnings warnings = new ReachWarnings(ranges, host.clock());

    private String after(long nanos) {
        host.advance(nanos);
        return warnings.reason(Trouble.FILE_LOCKS);
    }

    @Test
    void aShortLockIsRememberedForAnHour() {
        warnings.reaches(Reach.SOME);
        assertThat(after(0)).isEmpty();

        warnings.used();
        assertThat(after(ReachWarnings.REMEMBER_NANOS - 1)).contains("another mount");
        assertThat(after(1)).isEmpty();
    }

    @Test
    void aLockThatIsHeldCountsHoweverOldItIs() {
        ranges.take(new LockedFile(7), new RangeLock(1, true, true, 0, Long.MAX_VALUE), new Locker(1, 100, 0));
        warnings.reaches(Reach.ALL);
        assertThat(after(2 * ReachWarnings.REMEMBER_NANOS)).isEmpty();

        warnings.reaches(Reach.SOME);
        assertThat(after(0)).contains("another mount");
    }
}
