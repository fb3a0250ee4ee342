package org.scoutfs.app.top;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;
import org.scoutfs.app.facts.Problem;
import org.scoutfs.app.facts.TestFacts;
import org.scoutfs.app.top.TopText.Order;
import org.scoutfs.common.mounts.MountFacts;
import org.scoutfs.common.mounts.MountFiles;
import org.scoutfs.common.output.Columns;

/** Two looks at a mount, and what is made of them. */
class TopTextTest {
    private static final long SECOND = 1_000_000_000L;
    private static final String READ = "read                       100      1 us       1.0 ms";
    private static final String WRITE = "write                      0.5     9.0 s         more";

    private static MountFacts mount(long commits, String activity, String members, String moves) {
        return new MountFacts(
                "f.a.r.b",
                new MountFiles(Map.of(
                        "rid",
                        "b",
                        "mountpoint",
                        "/mnt/a\nb",
                        "activity",
                        activity,
                        "members",
                        members,
                        "stage_queue",
                        "0 12 0\n4294967294 20000 1",
                        "lock_moves",
                        moves)),
                Map.of(
                        "trans_commit_written",
                        commits,
                        "fuse_op_read",
                        100 * commits,
                        "fuse_wait_ns_lock",
                        SECOND / 4 * commits),
                Map.of());
    }

    private static Period period() {
        return new Period(
                mount(
                        1,
                        "bounds 1000 1000000\n"
                                + "operation read 5000 10 0 0\n"
                                + "process 7 0 10 5000 tar\n"
                                + "process 9 0 900 1 old\n",
                        "",
                        "5 c inodes 0..1023\n9 c removed files\n"),
                mount(
                        3,
                        "bounds 1000 1000000\noperation read 205000 207 1 2\noperation write 9000000000 0 0 1\n"
                                + "process 7 0 210 500005000 tar\nprocess 8 4294967294 4 2 a b\nprocess 9 0 3 1 old\n"
                                + "wait 12300000000 1234 read archive 7 tar\nuser 0\nwait 5 9 read lock 8 a b\n",
                        "b leader 127.0.0.1:1 17 6 1 0\nc client 127.0.0.1:2 18 7 0 0\n",
                        "9 c inodes 0..1023\n9 c removed files\n"),
                2 * SECOND);
    }

    private static List<String> lines(TopText text, Order order, long now, int width, int lines) {
        Problem problem = new Problem("X", true, "/mnt/a\nb", "is broken", "mend it");
        return text.lines(List.of(period()), TestFacts.status(0), List.of(problem), order, now, width, lines, false);
    }

    @Test
    void showsWhatChangedBetweenTwoLooks() {
        List<String> lines = lines(new TopText(), Order.REQUESTS, 0, 80, 100);

        assertThat(lines)
                .contains(
                        "/mnt/a\\x0ab: 100 requests/s, 0 wait, 1.0 commits/s",
                        "! /mnt/a\\x0ab: is broken",
                        "    mend it",
                        READ,
                        WRITE,
                        "tar                       7  root                   100    25 %",
                        "archive        12 s  read                1234        7  tar             root",
                        "root                        12",
                        "4294967294             > 20000",
                        "inodes 0..1023                                   2.0  c",
                        "c                 client  127.0.0.1:2                   -       7      0")
                .noneMatch(line -> line.contains("removed files"))
                .anyMatch(line -> line.startsWith("  locks:") && line.endsWith("waited: lock 25 %"))
                // one that the daemon had forgotten counts from 0
                .anyMatch(line -> line.startsWith("old ") && line.contains(" 1.5 "))
                .allMatch(line -> Columns.width(line) <= 80);
        assertThat(lines.indexOf(READ)).isLessThan(lines.indexOf(WRITE));
    }

    @Test
    void sortsByTime() {
        List<String> lines = lines(new TopText(), Order.TIME, 0, 80, 100);

        assertThat(lines.indexOf(WRITE)).isLessThan(lines.indexOf(READ));
    }

    @Test
    void fitsEveryWindow() {
        for (int width = 1; width < 100; width += 7) {
            for (int height = 1; height < 30; height++) {
                int most = width;
                assertThat(lines(new TopText(), Order.REQUESTS, 0, width, height))
                        .hasSizeLessThanOrEqualTo(height)
                        .allMatch(line -> Columns.width(line) <= most);
            }
        }
    }

    @Test
    void tellsHowLongAgoOtherMountsCommittedAsFarAsItSawThem() {
        TopText text = new TopText();
        lines(text, Order.REQUESTS, 0, 80, 100);

        assertThat(lines(text, Order.REQUESTS, 5 * SECOND, 80, 100))
                .anyMatch(line -> line.startsWith("c ") && line.contains("> 5.0 s"));
    }

    @Test
    void longNamesLeaveRoomForWhatIsSaidOfThem() {
        assertThat(TopText.named("/mnt/a", ": 5 requests/s", 80)).isEqualTo("/mnt/a: 5 requests/s");
        assertThat(TopText.named("/mnt/of/a/very/long/漢字", ": 5 requests/s", 30))
                .isEqualTo("...ery/long/漢字: 5 requests/s");
        assertThat(TopText.named("/mnt/漢字/long/name", ": 5 requests/s", 30))
                .as("half a sign")
                .isEqualTo("...字/long/name: 5 requests/s");
    }

    @Test
    void signsOfTwoColumnsAreNotCutInTheMiddle() {
        assertThat(new Columns(5, -3).row("漢字漢", "🙂")).isEqualTo("漢字  🙂");
    }

    @Test
    void inodeNumbersOfATrillionFilesAreNotCut() {
        Columns waits = new Columns(12, -12, -9);
        assertThat(waits.row("lookup", 1234, 77)).isEqualTo("lookup              1234       77");
        assertThat(waits.row("lookup", 1_234_567_890_123L, 77)).isEqualTo("lookup     1234567890123       77");
        assertThat(waits.row("removexattr", 1_234_567_890_123L, 77)).startsWith("removexattr 1234567890123 ");
    }
}
