package org.scoutfs.app.control;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.Test;
import org.scoutfs.counter.Counters;
import org.scoutfs.counter.Trouble;
import org.scoutfs.counter.Troubles;
import org.scoutfs.filelock.ListedLock;
import org.scoutfs.filelock.Reach;
import org.scoutfs.filelock.Scope;
import org.scoutfs.format.wire.RangeLock;
import org.scoutfs.host.TestHost;

class LockReachWatchTest {
    private static final ListedLock LOCK =
            new ListedLock(77, new RangeLock(0, true, true, 0, 1), false, true, 9, 0, "a\nb");

    @AutoClose
    private final TestHost host = TestHost.create(1);

    private final Troubles troubles = new Counters().troubles();
    private Reach reach = Reach.LOCAL;
    private List<ListedLock> locks = List.of(LOCK);
    private int polls;

    private LockReachWatch watch(Scope scope) {
        return new LockReachWatch(scope, () -> reach, this::poll, troubles, host.clock());
    }

    private List<ListedLock> poll() {
        polls++;
        return locks;
    }

    private String after(LockReachWatch watch, long nanos) {
        host.advance(nanos);
        watch.check();
        return troubles.now().getOrDefault(Trouble.FILE_LOCKS, "");
    }

    @Test
    void aDefaultMountIsWellUntilALockIsSeenAndSomeTimeAfter() {
        LockReachWatch watch = watch(Scope.DEFAULT);
        locks = List.of();
        assertThat(after(watch, 0)).isEmpty();

        locks = List.of(LOCK);
        assertThat(after(watch, LockReachWatch.POLL_NANOS - 1)).isEmpty();
        assertThat(after(watch, 1)).isEqualTo("inode 77 was locked by a\\x0ab (process 9) on this host only");

        locks = List.of();
        assertThat(after(watch, LockReachWatch.REMEMBER_NANOS - 1)).isNotEmpty();
        assertThat(after(watch, 1)).isEmpty();
    }

    @Test
    void nothingIsPolledForTheOnlyMountNorWithExplicitLocalLocks() {
        assertThat(after(watch(Scope.LOCAL), 0)).isEmpty();
        reach = Reach.OLD_LEADER;
        assertThat(after(watch(Scope.LOCAL), 0)).isEmpty();
        reach = Reach.ALL;
        assertThat(after(watch(Scope.DEFAULT), 0)).isEmpty();
        assertThat(polls).isZero();
    }

    @Test
    void locksThatWereAskedForAndDoNotHoldAreATrouble() {
        LockReachWatch watch = watch(Scope.CLUSTER);
        Map.of(Reach.SOME, "another mount", Reach.OLD_LEADER, "leads", Reach.LOCAL, "kernel keeps")
                .forEach((now, reason) -> {
                    reach = now;
                    assertThat(after(watch, 0)).contains(reason);
                    reach = Reach.ALL;
                    assertThat(after(watch, 0)).isEmpty();
                });
    }
}
