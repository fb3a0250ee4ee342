package org.scoutfs.bulk;

import static org.assertj.core.api.Assertions.assertThat;
import static org.scoutfs.fs.FsErrors.assertFails;

import java.lang.foreign.MemorySegment;
import java.util.Arrays;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.scoutfs.error.Errno;
import org.scoutfs.error.FsException;
import org.scoutfs.format.Le;
import org.scoutfs.format.Marks;
import org.scoutfs.fs.Modes;
import org.scoutfs.mount.Cluster;
import org.scoutfs.vfs.SimpleCredentials;
import org.scoutfs.vfs.Vfs;

class NewRecordTest {
    private static final SimpleCredentials ROOT = SimpleCredentials.root();
    private static final String RECORD = "scoutfs.hide.archive";
    private static final String FIRST = Marks.PLAIN + "first";
    private static final String LATE = Marks.PLAIN + "late";

    /** The value of the record is the name of its mark. */
    private static byte[] request(long ino, String former, boolean onlyIfBare, String mark) {
        RecordChange change = new RecordChange(ino, RECORD, former, mark);
        return NewRecord.encode(
                List.of(new NewRecord(change, onlyIfBare, List.of(new AttributeChange(ino, mark, "")))));
    }

    private static int run(Vfs vfs, byte[] request) throws FsException {
        MemorySegment out = MemorySegment.ofArray(new byte[Outcome.BYTES]);
        BulkOrder.RECORD_COPIES.run(vfs, ROOT, Vfs.ROOT_INO, MemorySegment.ofArray(request), out);
        return Le.i32(out, 0);
    }

    @Test
    void marksAreSetOnlyWithTheirRecord() throws Exception {
        try (Cluster cluster = new Cluster(1, 1)) {
            Cluster.Node node = cluster.member(0);
            cluster.mountAll(List.of(node));
            Vfs vfs = node.vfs();
            cluster.run(() -> {
                Vfs.Created file = vfs.create(ROOT, Vfs.ROOT_INO, Entries.name("file"), 0644, Modes.O_RDWR);
                vfs.release(file.file());
                long ino = file.attributes().ino();
                assertThat(run(vfs, request(ino, null, true, FIRST))).isEqualTo(Outcome.DONE);
                assertThat(run(vfs, request(ino, FIRST, true, LATE))).isEqualTo(Outcome.DIFFERENT);
                assertThat(run(vfs, request(ino, null, false, LATE))).isEqualTo(Outcome.DIFFERENT);
                assertThat(run(vfs, request(ino, FIRST, false, "scoutfs.invalid.mark")))
                        .isEqualTo(Outcome.DONE);
                assertThat(new NumberedInodes(vfs, ROOT).facts(ino, false).attributes())
                        .containsOnlyKeys(RECORD, FIRST);
            });
        }
    }

    @Test
    void aListThatIsCutOffIsRefused() {
        byte[] whole = request(7, null, true, FIRST);
        for (int bytes = 1; bytes < whole.length; bytes++) {
            MemorySegment cut = MemorySegment.ofArray(Arrays.copyOf(whole, bytes));
            assertFails(Errno.EINVAL, () -> NewRecord.decode(cut));
        }
    }
}
