package org.scoutfs.mount;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.concurrent.Callable;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.FutureTask;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;
import org.scoutfs.counter.Trouble;
import org.scoutfs.device.Seeds;
import org.scoutfs.error.Errno;
import org.scoutfs.error.FsException;
import org.scoutfs.filelock.FileLockEntry;
import org.scoutfs.filelock.FileLocks;
import org.scoutfs.filelock.ListedLock;
import org.scoutfs.filelock.LockReport;
import org.scoutfs.filelock.Locker;
import org.scoutfs.filelock.Reach;
import org.scoutfs.format.wire.RangeLock;

/** The file locks of programs on several mounts (spec/cluster/file-locks.md#file-locks). */
class FileLocksTest {
    private static final long INO = 77;
    private static final Locker ROOT = new Locker(1, 100, 0);
    private static final String TAKEN = "taken";
    private static final String WAITS = "waits";

    private final Cluster cluster = new Cluster(Seeds.next("FileLocksTest"), 3);
    private Cluster.Node a;
    private Cluster.Node b;

    FileLocksTest() throws Exception {}

    @AfterEach
    void close() {
        cluster.close();
    }

    /** Three members, and two clients. */
    private void mount(String options) throws Exception {
        cluster.lasting = true;
        a = cluster.client(options);
        b = cluster.client(options);
        String more = ",quorum_heartbeat_timeout_ms=2000" + options;
        cluster.mountAll(List.of(cluster.member(0, more), cluster.member(1, more), cluster.member(2, more), a, b));
    }

    private static FileLocks locks(Cluster.Node node) {
        return node.vfs().fileLocks();
    }

    private static RangeLock exclusive(long owner, long start, long end) {
        return new RangeLock(owner, false, true, start, end);
    }

    private static RangeLock shared(long owner, long start, long end) {
        return new RangeLock(owner, false, false, start, end);
    }

    private static RangeLock flock(long owner, boolean exclusive) {
        return new RangeLock(owner, true, exclusive, 0, Long.MAX_VALUE);
    }

    private boolean tryLock(Cluster.Node node, RangeLock lock) throws Exception {
        return cluster.call(() -> locks(node).tryLock(INO, lock, ROOT));
    }

    private void unlock(Cluster.Node node, RangeLock lock) throws Exception {
        cluster.run(() -> locks(node).unlock(INO, lock, ROOT));
        pass(100);
    }

    private void pass(long millis) throws Exception {
        cluster.run(() -> b.host.clock().sleep(TimeUnit.MILLISECONDS.toNanos(millis)));
    }

    /** A program that waits for a lock. */
    private record Waiter(Thread thread, CompletableFuture<String> end) {
        String state() {
            return end.getNow(WAITS);
        }
    }

    private Waiter await(Cluster.Node node, long ino, RangeLock lock) throws Exception {
        CompletableFuture<String> end = new CompletableFuture<>();
        FileLocks locks = locks(node);
        Thread thread = node.host.threads().virtual("waiter", () -> {
            try {
                locks.lock(ino, lock, ROOT);
                end.complete(TAKEN);
            } catch (FsException e) {
                end.complete(e.errno().name());
            }
        });
        pass(100);
        return new Waiter(thread, end);
    }

    private static long count(Cluster.Node node, String counter) {
        return node.get().counters().get(counter).get();
    }

    @Test
    void anotherMountListsTheLocksOfAnEmbeddedOne() throws Exception {
        mount("");
        assertThat(tryLock(a, exclusive(1, 5, 9))).isTrue();

        String text = cluster.call(() -> b.get().client().fileLocksOf(a.get().rid()));

        assertThat(LockReport.parse(text).locks())
                .containsExactly(new ListedLock(INO, exclusive(0, 5, 9), false, false, ROOT.pid(), ROOT.uid(), "java"));
    }

    @Test
    void rangesModesAndKindsMeetAsOnOneHost() throws Exception {
        mount("");
        assertThat(tryLock(a, exclusive(1, 10, 19))).isTrue();

        assertThat(tryLock(b, shared(1, 19, 30))).isFalse();
        assertThat(tryLock(b, shared(1, 20, 30))).isTrue();
        assertThat(tryLock(a, shared(1, 20, 30))).isTrue();
        assertThat(tryLock(a, exclusive(1, 30, 30))).isFalse();
        assertThat(tryLock(b, flock(2, true))).isTrue();
        assertThat(tryLock(a, flock(2, false))).isFalse();
        FileLockEntry found = cluster.call(() -> locks(b).test(INO, shared(1, 0, 99), ROOT));
        assertThat(found)
                .isEqualTo(new FileLockEntry(INO, exclusive(RangeLock.FOREIGN, 10, 19), Locker.FOREIGN, false));

        unlock(a, exclusive(1, 12, 13));
        assertThat(tryLock(b, exclusive(1, 12, 13))).isTrue();
        assertThat(locks(a).list().stream().map(FileLockEntry::lock))
                .containsExactlyInAnyOrder(exclusive(1, 10, 11), exclusive(1, 14, 19), shared(1, 20, 30));
    }

    @Test
    void theOnlyUserOfAFileAsksOnce() throws Exception {
        mount("");
        for (Cluster.Node node : List.of(a, b, a)) {
            assertThat(tryLock(node, exclusive(1, 0, 9))).isTrue();
            long sent = count(node, "file_lock_notices_sent");

            for (int owner = 1; owner < 20; owner++) {
                unlock(node, exclusive(owner, 0, 9));
                assertThat(await(node, INO, exclusive(owner + 1, 0, 9)).state()).isEqualTo(TAKEN);
            }
            unlock(node, exclusive(20, 0, 9));

            assertThat(count(node, "file_lock_notices_sent")).isEqualTo(sent);
        }
    }

    @Test
    void waitersAreServedInTheirOrderAndBeforeTheHolderAgain() throws Exception {
        mount("");
        tryLock(a, flock(1, true));
        List<Waiter> waiters = new ArrayList<>();
        for (int owner = 2; owner < 6; owner++) {
            waiters.add(await(owner % 2 == 0 ? b : a, INO, flock(owner, true)));
        }

        for (int owner = 1; owner < 5; owner++) {
            FileLocks locks = locks(owner % 2 == 0 ? b : a);
            RangeLock lock = flock(owner, true);
            boolean again = cluster.call(() -> {
                locks.unlock(INO, lock, ROOT);
                return locks.tryLock(INO, lock, ROOT);
            });
            assertThat(again).isFalse();
            assertThat(waiters.stream().map(Waiter::state).takeWhile(TAKEN::equals))
                    .hasSize(owner);
            assertThat(waiters.stream().map(Waiter::state).filter(TAKEN::equals))
                    .hasSize(owner);
        }
    }

    @Test
    void anInterruptEndsAWaitAndTheNextGetsTheLock() throws Exception {
        mount("");
        tryLock(a, exclusive(1, 0, 0));
        Waiter first = await(b, INO, exclusive(1, 0, 0));
        Waiter second = await(b, INO, exclusive(2, 0, 0));

        cluster.run(first.thread()::interrupt);
        unlock(a, exclusive(1, 0, 0));

        assertThat(List.of(first.state(), second.state())).containsExactly("EINTR", TAKEN);
    }

    @Test
    void aWeakerLockLetsReadersIn() throws Exception {
        mount("");
        tryLock(a, exclusive(1, 0, 9));
        Waiter reader = await(b, INO, shared(1, 0, 9));

        tryLock(a, shared(1, 0, 9));
        pass(100);

        assertThat(reader.state()).isEqualTo(TAKEN);
    }

    @Test
    void aCircleOfWaitsIsADeadlockOnOneMountAndOnTwo() throws Exception {
        mount("");
        long ino = INO;
        for (Cluster.Node other : List.of(a, b)) {
            await(a, ++ino, exclusive(ino, 0, 0));
            long first = ino;
            await(other, ++ino, exclusive(ino, 0, 0));

            assertThat(await(a, ino, exclusive(first, 0, 0)).state()).isEqualTo(WAITS);
            assertThat(await(other, first, exclusive(ino, 0, 0)).state()).isEqualTo("EDEADLK");
        }
    }

    @Test
    void aLockThatGoesWithItsOpenFileIsNotInTheWayAfterTheClose() throws Exception {
        mount("");
        for (Cluster.Node other : List.of(a, b)) {
            tryLock(a, flock(1, true));
            cluster.run(() -> locks(a).closed(INO, 9, ROOT.handle()));
            assertThat(tryLock(other, flock(2, true)))
                    .as("after a duplicate was closed")
                    .isFalse();

            cluster.run(() -> locks(a).closed(INO, 9, ROOT.handle()));
            a.host.clock().schedule("release", 20_000_000, () -> locks(a).released(INO, ROOT.handle()));
            assertThat(tryLock(other, flock(2, true))).isTrue();
            unlock(other, flock(2, true));
        }
    }

    @Test
    @Tag("slow")
    void locksAndWaitersOutliveTheLeaderAndTheDaemon() throws Exception {
        mount("");
        tryLock(a, exclusive(1, 0, 9));
        Waiter waiter = await(b, INO, exclusive(1, 5, 5));

        cluster.leader().crash();
        cluster.advanceSeconds(60);
        a.killDaemon();
        a.sweepUp();
        cluster.run(a::succeed);
        cluster.advanceSeconds(20);

        assertThat(waiter.state()).isEqualTo(WAITS);
        assertThat(locks(a).list()).containsExactly(new FileLockEntry(INO, exclusive(1, 0, 9), ROOT, false));
        unlock(a, exclusive(1, 0, 9));
        assertThat(waiter.state()).isEqualTo(TAKEN);
    }

    /** Its TCP goes on, and it owes nothing but the lock. */
    @Test
    @Tag("slow")
    void aHolderThatHangsLosesItsLocksWhenItIsFencedAndNotBefore() throws Exception {
        mount("");
        tryLock(a, exclusive(1, 0, 0));
        Waiter waiter = await(b, INO, exclusive(1, 0, 0));
        cluster.advanceSeconds(150);
        assertThat(cluster.fenced).as("while it only holds the lock").isEmpty();

        a.pause();
        for (int step = 0; step < 300 && cluster.fenced.isEmpty(); step++) {
            assertThat(waiter.state()).isEqualTo(WAITS);
            pass(100);
        }
        cluster.advanceSeconds(1);

        assertThat(cluster.fenced).hasSize(1);
        assertThat(waiter.state()).isEqualTo(TAKEN);
    }

    @Test
    void aMemberThatHasToWaitForItsFarewellKeepsNoLock() throws Exception {
        Cluster.Node leaving = cluster.member(0);
        b = cluster.member(1);
        cluster.mountAll(List.of(leaving, b));
        tryLock(leaving, flock(1, true));
        Waiter waiter = await(b, INO, flock(1, true));

        Callable<String> watch = () -> {
            b.host.clock().sleep(TimeUnit.SECONDS.toNanos(10));
            String state = waiter.state() + (leaving.isMounted() ? " before" : " after") + " the farewell";
            b.unmount();
            return state;
        };
        FutureTask<String> seen = new FutureTask<>(watch);
        b.host.threads().virtual("watch", seen);
        cluster.run(leaving::unmount);
        pass(1000);

        assertThat(seen.resultNow()).isEqualTo("taken before the farewell");
    }

    @Test
    void limitsGiveEnolckAndRoomComesBack() throws Exception {
        mount(",max_file_locks=1000");
        Locker user = new Locker(2, 200, 1000);
        assertThat(lockFiles(a, 1, user)).as("one user").isEqualTo(200);
        assertThat(lockFiles(b, 1001, ROOT)).as("the rest of the leader").isEqualTo(799);
        assertThat(count(cluster.leader(), "file_lock_leader_full")).isEqualTo(1);

        cluster.run(() -> {
            for (long ino = 1001; ino < 2000; ino++) {
                locks(b).released(ino, ROOT.handle());
            }
        });
        pass(1000);

        assertThat(lockFiles(a, 3001, ROOT)).isGreaterThan(790);
    }

    @Test
    void unusedFilesDoNotFillALeaderWithALowerLimit() throws Exception {
        mount("");
        assertThat(refusalsOfShortLocks(1)).isZero();

        cluster.leader().get().options().set(MountOption.MAX_FILE_LOCKS, "1000");

        assertThat(refusalsOfShortLocks(2001))
                .as("until the mount knows the new limit")
                .isLessThanOrEqualTo(1);
    }

    private int refusalsOfShortLocks(long first) throws Exception {
        return cluster.call(() -> {
            int refusals = 0;
            for (long ino = first; ino < first + 1100; ino++) {
                try {
                    locks(a).lock(ino, flock(1, true), ROOT);
                    locks(a).released(ino, ROOT.handle());
                } catch (FsException e) {
                    refusals++;
                }
            }
            return refusals;
        });
    }

    private long lockFiles(Cluster.Node node, long first, Locker locker) throws Exception {
        return cluster.call(() -> {
            for (long ino = first; ; ino++) {
                try {
                    assertThat(locks(node).tryLock(ino, flock(1, true), locker)).isTrue();
                } catch (FsException e) {
                    assertThat(e.errno()).isEqualTo(Errno.ENOLCK);
                    return ino - first;
                }
            }
        });
    }

    @Test
    void aMountWithLocalLocksIsKnownToAllWhileItIsThere() throws Exception {
        mount("");
        assertThat(locks(a).reach()).isEqualTo(Reach.ALL);
        Cluster.Node local = cluster.client(",file_locks=local");
        cluster.mountAll(List.of(local));
        tryLock(a, flock(1, true));

        assertThat(troubles(local)).isEmpty();
        assertThat(List.of(locks(a).reach(), locks(local).reach())).containsExactly(Reach.SOME, Reach.LOCAL);
        assertThat(List.of(tryLock(b, flock(1, true)), tryLock(local, flock(1, true))))
                .containsExactly(false, true);

        cluster.run(local::unmount);
        pass(100);
        assertThat(locks(a).reach()).isEqualTo(Reach.ALL);
    }

    @Test
    void aMountThatIsForcedDownEndsWaitsAndTakesNoLock() throws Exception {
        mount("");
        tryLock(a, exclusive(1, 0, 0));
        Waiter waiter = await(a, INO, exclusive(2, 0, 0));

        cluster.run(() -> a.get().forceUnmount());
        pass(100);

        assertThat(waiter.state()).isEqualTo("ENOLINK");
        assertThatThrownBy(() -> locks(a).tryLock(INO, exclusive(1, 5, 5), ROOT))
                .hasMessageContaining("has ended");
    }

    /** The module leads, and two members with this program follow. */
    private Cluster.Node mountUnderModule() throws Exception {
        Cluster.Node module = cluster.member(0);
        module.runsModule = true;
        a = cluster.member(1);
        b = cluster.member(2);
        cluster.mountAll(List.of(module, a));
        cluster.mountAll(List.of(b));
        assertThat(module.leads()).isTrue();
        return module;
    }

    @Test
    void locksAreRefusedWhileTheModuleLeads() throws Exception {
        Cluster.Node module = mountUnderModule();
        assertThat(troubles(a)).containsOnlyKeys(Trouble.FILE_LOCKS_REFUSED);

        assertThatThrownBy(() -> tryLock(a, flock(1, true)))
                .hasStackTraceContaining("let a host with this program lead");
        assertThatThrownBy(() -> cluster.call(() -> locks(a).test(INO, shared(1, 0, 0), ROOT)))
                .hasStackTraceContaining("would not hold against other hosts");
        assertThat(await(b, INO, shared(1, 0, 0)).state()).isEqualTo("ENOLCK");
        assertThat(locks(a).list()).isEmpty();

        cluster.run(module::unmount);
        pass(3_000);
        assertThat(troubles(a)).isEmpty();
        assertThat(List.of(tryLock(a, flock(1, true)), tryLock(b, flock(1, true))))
                .containsExactly(true, false);
    }

    @Test
    void localLocksAreGrantedWithoutAWarningWhileTheModuleLeads() throws Exception {
        mountUnderModule();
        Cluster.Node local = cluster.client(",file_locks=local");
        cluster.mountAll(List.of(local));

        assertThat(List.of(tryLock(local, flock(1, true)), tryLock(local, flock(2, true))))
                .containsExactly(true, false);
        assertThat(troubles(local)).isEmpty();
    }

    @Test
    void aLockOutlastsTheLeadOfTheModuleAndItsWaiterIsRefused() throws Exception {
        Cluster.Node first = cluster.member(0);
        Cluster.Node second = cluster.member(1);
        Cluster.Node third = cluster.member(2);
        a = cluster.client("");
        b = cluster.client("");
        cluster.mountAll(List.of(first, second, third, a, b));
        tryLock(a, exclusive(1, 0, 9));
        Waiter waiter = await(b, INO, exclusive(1, 0, 0));

        replaceMembers(List.of(first, second, third), true);
        assertThat(waiter.state()).isEqualTo("ENOLCK");
        assertThat(tryLock(a, shared(1, 0, 9))).as("weakening needs no leader").isTrue();
        assertThat(tryLock(a, exclusive(2, 0, 0))).isFalse();

        replaceMembers(List.of(first, second, third), false);
        assertThat(List.of(tryLock(b, exclusive(1, 0, 0)), tryLock(b, shared(1, 0, 0))))
                .containsExactly(false, true);
    }

    private void replaceMembers(List<Cluster.Node> members, boolean withModule) throws Exception {
        for (Cluster.Node member : members) {
            cluster.run(member::unmount);
            member.runsModule = withModule;
            cluster.mountAll(List.of(member));
        }
        pass(3_000);
    }

    @Test
    void aMemberWithTheModuleIsATroubleOnlyWhileProgramsLock() throws Exception {
        mount("");
        Cluster.Node module = cluster.client("");
        module.runsModule = true;
        cluster.mountAll(List.of(module));
        pass(100);
        assertThat(locks(a).reach()).isEqualTo(Reach.SOME);
        assertThat(troubles(a)).isEmpty();

        assertThat(tryLock(a, flock(1, true))).isTrue();
        unlock(a, flock(1, true));
        assertThat(troubles(a)).containsOnlyKeys(Trouble.FILE_LOCKS);
        assertThat(troubles(b)).isEmpty();

        cluster.run(module::unmount);
        pass(100);
        assertThat(troubles(a)).isEmpty();
    }

    @Test
    void aMountWhoseKernelKeepsItsLocksIsATroubleOnceThereIsAnother() throws Exception {
        mount("");
        cluster.run(() -> locks(a).makeLocal());
        pass(100);

        assertThat(List.of(locks(a).reach(), locks(b).reach())).containsExactly(Reach.KERNEL, Reach.SOME);
        assertThat(troubles(a)).containsOnlyKeys(Trouble.FILE_LOCKS);
    }

    private static Map<Trouble, String> troubles(Cluster.Node node) {
        return node.get().counters().troubles().now();
    }

    /** The leader is not asked for the file that only one mount uses. */
    @ParameterizedTest
    @ValueSource(ints = {0, 1, 2})
    void aCircleOfThreeOnTwoMountsIsADeadlockWhoeverWaitsLast(int last) throws Exception {
        mount("");
        List<Cluster.Node> hosts = List.of(a, a, b);
        for (int i = 0; i < 3; i++) {
            await(hosts.get(i), INO + i, exclusive(i + 1, 0, 0));
        }
        List<Waiter> waiters = new ArrayList<>();
        for (int turn = 1; turn <= 3; turn++) {
            assertThat(waiters).extracting(Waiter::state).doesNotContain("EDEADLK");
            int i = (last + turn) % 3;
            waiters.add(await(hosts.get(i), INO + (i + 1) % 3, exclusive(i + 1, 0, 0)));
        }
        pass(11_000);
        assertThat(waiters).extracting(Waiter::state).containsExactlyInAnyOrder(WAITS, WAITS, "EDEADLK");
    }
}
