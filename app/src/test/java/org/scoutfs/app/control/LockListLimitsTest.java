package org.scoutfs.app.control;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.atomic.AtomicInteger;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.scoutfs.common.mounts.ClusterLocks.Answer;
import org.scoutfs.common.mounts.ClusterLocks.Member;
import org.scoutfs.device.DeviceNumber;
import org.scoutfs.device.KernelLocks;
import org.scoutfs.error.Errno;
import org.scoutfs.filelock.ListedLock;
import org.scoutfs.filelock.LockReport;
import org.scoutfs.format.Timespec;
import org.scoutfs.format.wire.RangeLock;
import org.scoutfs.fs.OpenFile;
import org.scoutfs.host.Host;
import org.scoutfs.host.Uninterruptibly;
import org.scoutfs.vfs.SimpleCredentials;
import org.scoutfs.vfs.Vfs;

/** A list of locks takes bounded time and memory. */
class LockListLimitsTest {
    private static ListedLock ofKernel(long ino, boolean flock, boolean write, long end, boolean waits, int pid) {
        return new ListedLock(ino, new RangeLock(0, flock, write, 0, end), waits, true, pid, ListedLock.NO_USER, "");
    }

    @Test
    void theKernelsListIsReadForOneDeviceAndUpToALimit(@TempDir Path dir) throws Exception {
        String lines = """
            1: POSIX  ADVISORY  WRITE 10 00:2f:5 0 99
            1: -> POSIX  ADVISORY  READ 11 00:2f:5 0 EOF
            1:  -> OFDLCK ADVISORY  WRITE -1 00:2f:5 0 7
            2: FLOCK  ADVISORY  READ 12 00:2f:6 0 EOF
            3: FLOCK  ADVISORY  WRITE 13 100:2f:7 0 EOF
            4: LEASE  ACTIVE    READ 14 00:2f:8 0 EOF
            """;
        Path file = Files.writeString(dir.resolve("locks"), lines);
        DeviceNumber device = new DeviceNumber(0, 47);

        KernelLocks all = KernelLocks.read(file, 6, lock -> device.equals(lock.device()));
        assertThat(all.cut()).isFalse();
        assertThat(all.locks().stream().map(FileLockFiles::listed))
                .containsExactly(
                        ofKernel(5, false, true, 99, false, 10),
                        ofKernel(5, false, false, Long.MAX_VALUE, true, 11),
                        ofKernel(5, false, true, 7, true, 0),
                        ofKernel(6, true, false, Long.MAX_VALUE, false, 12));
        Files.writeString(file, "other\n".repeat(6) + lines);
        assertThat(KernelLocks.read(file, 6, _ -> true)).isEqualTo(new KernelLocks(List.of(), true));
    }

    @Test
    void onlyTheLongestReportsAreCut() {
        LockCollector all = new LockCollector();
        for (int rid = 0; rid < 50; rid++) {
            List<ListedLock> locks =
                    Collections.nCopies(rid == 7 ? 100 : LockReport.MAX_LOCKS, ofKernel(5, true, true, 1, false, 1));
            all.add(new Member(rid, "", Answer.LISTED, LockReport.EMPTY.withLocks(locks, false)));
        }

        assertThat(all.members().stream()
                        .mapToInt(m -> m.report().locks().size())
                        .sum())
                .isBetween(LockCollector.MAX_LOCKS * 8 / 10, LockCollector.MAX_LOCKS);
        assertThat(all.members()).allMatch(member -> member.report().cut() == (member.rid() != 7));
    }

    @Test
    void searchesForPathsThatHangEndInTimeAndCostFewThreads() {
        CountDownLatch answers = new CountDownLatch(1);
        AtomicInteger stuck = new AtomicInteger();
        try (Host host = Host.system()) {
            PathSearch search = new PathSearch(host, 1_000_000);
            for (int i = 0; i < 100; i++) {
                assertThat(search.find(List.of(1L, 2L), () -> _ -> {
                            stuck.incrementAndGet();
                            Uninterruptibly.await(answers::await);
                            return "/late";
                        }))
                        .isEmpty();
            }
            answers.countDown();
            assertThat(stuck).hasValueLessThanOrEqualTo(PathSearch.MAX_THREADS);
        }
    }

    @Test
    void aUserCanHaveFewListsOpen() throws Exception {
        SimpleCredentials user = SimpleCredentials.user(1000, 1000, Set.of(), 0);
        ControlVfs vfs = new ControlVfs(
                ControlNode.directory(Map.of("list", new ControlNode.Personal(_ -> "x"))), Timespec.ZERO);
        long ino = vfs.lookup(user, Vfs.ROOT_INO, "list".getBytes(StandardCharsets.UTF_8))
                .ino();
        OpenFile first = vfs.open(user, ino, 0);
        vfs.open(user, ino, 0);

        assertThatThrownBy(() -> vfs.open(user, ino, 0)).extracting("errno").isEqualTo(Errno.EBUSY);
        vfs.open(SimpleCredentials.user(1001, 1001, Set.of(), 0), ino, 0);
        vfs.release(first);
        vfs.open(user, ino, 0);
    }
}
