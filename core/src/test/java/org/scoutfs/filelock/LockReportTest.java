package org.scoutfs.filelock;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatIllegalArgumentException;

import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.scoutfs.format.wire.RangeLock;
import org.scoutfs.libc.NameText;

class LockReportTest {
    private static ListedLock lock(long ino, long start, boolean waiting, int pid, int uid) {
        return new ListedLock(ino, new RangeLock(0, false, true, start, start), waiting, false, pid, uid, "");
    }

    @Test
    void namesOfAnyBytesComeBack() {
        String name = NameText.decode(new byte[] {'a', ' ', '\n', (byte) 0xff});
        ListedLock odd = new ListedLock(-2, new RangeLock(0, true, false, 0, Long.MAX_VALUE), true, true, 7, -2, name);
        LockReport report = LockReport.of(name, "/" + name, true, Stream.of(odd, lock(1, 5, false, 0, 0)));

        assertThat(LockReport.parse(report.text() + "later line\n")).isEqualTo(report);
        assertThat(report.cut()).isFalse();
    }

    @Test
    void veryManyLocksHideNoWaiterNoOtherProcessAndNoOtherUser() {
        ListedLock waiter = lock(1, 0, true, 8, 0);
        ListedLock otherProcess = lock(1, 1, false, 9, 0);
        ListedLock otherUser = lock(2, 0, false, 10, 1001);
        Stream<ListedLock> ranges = IntStream.range(0, 200_000).mapToObj(i -> lock(1, 2L * i, false, 7, 0));
        Stream<ListedLock> files = IntStream.range(0, 20_000).mapToObj(i -> lock(100 + i, 0, false, 6, 1000));

        LockReport report = LockReport.of(
                "h",
                "/m",
                false,
                Stream.concat(Stream.concat(ranges, files), Stream.of(waiter, otherProcess, otherUser)));

        assertThat(report.locks()).hasSize(LockReport.MAX_LOCKS);
        assertThat(LockReport.parse(report.text()).cut()).isTrue();
        assertThat(report.first(10).locks()).contains(waiter, otherProcess, otherUser);
    }

    @Test
    void damageIsRefused() {
        for (String line : new String[] {
            "holds 1", "holds x fcntl read 0 1 local 1 1 ", "holds 1 fcntl read 2 1 local 1 1 ", "mountpoint z"
        }) {
            assertThatIllegalArgumentException().as(line).isThrownBy(() -> LockReport.parse("host \n" + line));
        }
        assertThatIllegalArgumentException().isThrownBy(() -> LockReport.parse(""));
    }
}
