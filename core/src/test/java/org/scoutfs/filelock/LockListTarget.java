package org.scoutfs.filelock;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import java.util.List;
import org.scoutfs.format.wire.RangeLock;
import org.scoutfs.fuzz.FuzzTarget;

/** A mount's list of file locks is refused, or read as one that can be passed on. Input: its text. */
public final class LockListTarget implements FuzzTarget {
    @Override
    public List<byte[]> seeds() {
        List<ListedLock> locks = List.of(
                new ListedLock(7, new RangeLock(0, true, true, 0, Long.MAX_VALUE), false, false, 41, 0, "flock"),
                new ListedLock(8, new RangeLock(0, false, false, 5, 9), true, true, 0, ListedLock.NO_USER, ""));
        return List.of(new LockReport("host", "/mnt", true, true, locks).text().getBytes(UTF_8));
    }

    @Override
    public boolean run(byte[] input) {
        LockReport report;
        try {
            report = LockReport.parse(new String(input, UTF_8));
        } catch (IllegalArgumentException refused) {
            return false;
        }
        assertThat(LockReport.parse(report.text())).isEqualTo(report);
        return true;
    }
}
