package org.scoutfs.app.locks;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;
import org.scoutfs.common.mounts.ClusterLocks;
import org.scoutfs.common.mounts.ClusterLocks.Answer;
import org.scoutfs.common.mounts.ClusterLocks.Member;
import org.scoutfs.filelock.ListedLock;
import org.scoutfs.filelock.LockReport;
import org.scoutfs.format.wire.RangeLock;

class LockTableTest {
    private static final RangeLock ALL = new RangeLock(0, true, true, 0, Long.MAX_VALUE);
    private static final RangeLock PART = new RangeLock(0, false, false, 5, 9);

    private final ClusterLocks list = ClusterLocks.parse(new ClusterLocks(
                    List.of(
                            listed(
                                    1,
                                    false,
                                    new ListedLock(10, ALL, true, false, 7, 0, "a\033[2J"),
                                    part(11),
                                    part(12)),
                            listed(2, true, new ListedLock(10, ALL, false, true, 0, -1, ""), part(13), part(14)),
                            new Member(3, "10.0.0.3:9", Answer.NO_ANSWER, LockReport.EMPTY),
                            new Member(4, "10.0.0.4:9", Answer.UNSUPPORTED, LockReport.EMPTY)),
                    Map.of(10L, "/d/x\ny", 11L, ClusterLocks.UNLINKED, 12L, ClusterLocks.HIDDEN, 14L, "/dd"))
            .text());

    private static ListedLock part(long ino) {
        return new ListedLock(ino, PART, false, false, 8, 0, "db");
    }

    private static Member listed(int rid, boolean local, ListedLock... locks) {
        return new Member(rid, "", Answer.LISTED, new LockReport("h" + rid, "/m", local, local, List.of(locks)));
    }

    @Test
    void showsHoldersBeforeWaitersAndNamesWhatIsMissing() {
        LockTable table = new LockTable("1", list, Subtree.all("/mnt"));

        assertThat(table.text()).isEqualTo("""
            State  Host  PID  Program   User  Kind         Mode   Range  Path
            holds  h1    8    db        root  fcntl        read   5-9    inode 11 (unlinked)
            holds  h1    8    db        root  fcntl        read   5-9    inode 12 (path hidden)
            holds  h2    8    db        root  fcntl        read   5-9    inode 13 (path unknown)
            holds  h2    -    -         -     flock,local  write  0-end  /mnt/d/x\\x0ay
            waits  h1    7    a\\x1b[2J  root  flock        write  0-end  /mnt/d/x\\x0ay
            holds  h2    8    db        root  fcntl        read   5-9    /mnt/dd
            """);
        assertThat(String.join("\n", table.remarks()))
                .containsSubsequence(
                        "h2:/m (mount 0000000000000002) has local locks",
                        "its list is cut",
                        "10.0.0.3 (mount 0000000000000003) does not answer",
                        "10.0.0.4 (mount 0000000000000004) is of the kernel module")
                .doesNotContain("h1");
    }

    @Test
    void aPathNarrowsTheList() {
        LockTable below = new LockTable("1", list, new Subtree("/d", "/bound", 9));
        assertThat(below.text().lines().skip(1)).hasSize(2).allMatch(line -> line.endsWith(" /bound/x\\x0ay"));
        assertThat(below.remarks().getLast()).startsWith("2 locks are left out");

        LockTable otherName = new LockTable("1", list, new Subtree("/link", "/mnt/link", 14));
        assertThat(otherName.text().lines().skip(1)).singleElement().asString().endsWith(" /mnt/link");
    }
}
