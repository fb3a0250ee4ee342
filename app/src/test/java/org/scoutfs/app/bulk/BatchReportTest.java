package org.scoutfs.app.bulk;

import static org.assertj.core.api.Assertions.assertThat;

import java.lang.foreign.MemorySegment;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.scoutfs.bulk.BulkEntry;
import org.scoutfs.bulk.BulkEntry.Kind;
import org.scoutfs.bulk.BulkOrder;
import org.scoutfs.bulk.Outcome;
import org.scoutfs.error.Errno;
import org.scoutfs.error.FsException;
import org.scoutfs.format.Le;

/** What a user hears of batches. */
class BatchReportTest implements Report {
    private final List<String> reported = new ArrayList<>();
    private final MemorySegment entries = MemorySegment.ofArray(new byte[100_000]);
    private final MemorySegment outcomes = MemorySegment.ofArray(new byte[1000]);
    private long used;
    private int count;

    private void entry(Kind kind, String name, int outcome) {
        used = BulkEntry.of(kind, name.getBytes(StandardCharsets.UTF_8)).write(entries, used);
        Le.put32(outcomes, (long) count++ * Outcome.BYTES, outcome);
    }

    /** A large file has many pieces, and what belongs to a directory comes in several batches. */
    @Test
    void eachNameFailsOnce() throws FsException {
        int denied = -Errno.EACCES.number();
        entry(Kind.ENTER, "closed", denied);
        entry(Kind.FILE, "in", Outcome.LEFT_OUT);
        entry(Kind.LEAVE, "", Outcome.DONE);
        entry(Kind.SET, "closed", -Errno.ENOENT.number());
        entry(Kind.ENTER, "open", Outcome.DIRECTORY);
        entry(Kind.DATA, "large", denied);
        entry(Kind.DATA, "large", denied);
        entry(Kind.SET, "large", -Errno.ENOENT.number());
        entry(Kind.COMPARE, "other", Outcome.DIFFERENT);
        BatchReport report = new BatchReport("/top", BulkOrder.WRITE, this);
        for (int batch = 0; batch < 2; batch++) {
            report.ran(BulkOrder.WRITE, entries.asSlice(0, used), outcomes);
        }
        assertThat(reported).containsExactly("/top/closed EACCES ", "/top/open/large EACCES ");
    }

    @Override
    public void failed(String path, Errno errno, String more) {
        reported.add(path + " " + errno + " " + more);
    }

    @Override
    public void hopeless(String path, Errno errno) {
        throw new AssertionError();
    }

    @Override
    public boolean isStopped() {
        return false;
    }

    @Override
    public void done(long files) {
        assertThat(files).isZero();
    }
}
