package org.scoutfs.client;

import static org.assertj.core.api.Assertions.assertThat;

import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.util.Arrays;
import java.util.List;
import org.scoutfs.counter.Counter;
import org.scoutfs.counter.Counters;
import org.scoutfs.error.Errno;
import org.scoutfs.error.FsException;
import org.scoutfs.format.wire.ActivityPart;
import org.scoutfs.fuzz.FuzzTarget;
import org.scoutfs.server.LeaderReport;

/**
 * Reports of mounts and of the leader are read, or refused with EIO. Input: the total that a mount names in 8 bytes,
 * the size of its parts in one, then its compressed report; or the leader's text.
 */
public final class ReportsTarget implements FuzzTarget {
    private static final int HEADER_BYTES = 9;

    @Override
    public List<byte[]> seeds() {
        return List.of(
                packed("ops\t17\n".repeat(1000)),
                packed(""),
                "stalled\nholdup\t00000000000000a1\t10.0.0.2\t5000\ta lock\tits device hangs\n"
                        .getBytes(StandardCharsets.UTF_8));
    }

    private static byte[] packed(String text) {
        byte[] packed = ActivityReports.pack(text);
        return ByteBuffer.allocate(HEADER_BYTES + packed.length)
                .putLong(packed.length)
                .put((byte) 16)
                .put(packed)
                .array();
    }

    @Override
    public boolean run(byte[] input) {
        boolean ofLeader = readsAsLeaders(input);
        return input.length >= HEADER_BYTES && readsAsMounts(input) || ofLeader;
    }

    private static boolean readsAsLeaders(byte[] input) {
        try {
            return !LeaderReport.of(input).holdUps().isEmpty();
        } catch (FsException e) {
            assertThat(e.errno()).isEqualTo(Errno.EIO);
            return false;
        }
    }

    private static boolean readsAsMounts(byte[] input) {
        long total = ByteBuffer.wrap(input).getLong();
        int partBytes = input[HEADER_BYTES - 1] & 0xff;
        Counter damaged = new Counters().get("damaged");
        try {
            ActivityReports.fetch(1, damaged, question -> {
                int from = HEADER_BYTES + (int) question.offset();
                return new ActivityPart(
                        1, total, Arrays.copyOfRange(input, from, Math.min(input.length, from + partBytes)));
            });
            return true;
        } catch (FsException e) {
            assertThat(e.errno()).isEqualTo(Errno.EIO);
            assertThat(damaged.get()).isEqualTo(1);
            return false;
        }
    }
}
