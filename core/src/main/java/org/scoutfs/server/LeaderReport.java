package org.scoutfs.server;

import java.io.ByteArrayOutputStream;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.List;
import org.scoutfs.error.Errno;
import org.scoutfs.error.FsException;
import org.scoutfs.format.InetAddr;
import org.scoutfs.format.wire.ActivityPart;

/**
 * What only the leader knows of why mounts wait: its answer to an ACTIVITY request for rid 0
 * (spec/cluster/requests.md#activity).
 *
 * @param devicesWork those of the leader
 * @param holdUps the oldest first; their addresses lose the port on the way
 */
public record LeaderReport(boolean devicesWork, List<HoldUp> holdUps) {
    /** Stands for the server in a request. No mount has it. */
    public static final long RID = 0;

    /** A gauge of the leader's mount: 1 while no majority of the quorum answers it and reaches the metadata device. */
    public static final String NO_MAJORITY = "leader_without_majority";

    private static final String STALLED = "stalled";
    private static final String HOLD_UP = "holdup";

    /** Leaves out the youngest hold-ups if one message has no room for all. */
    byte[] toBytes() {
        ByteArrayOutputStream bytes = new ByteArrayOutputStream();
        if (!devicesWork) {
            bytes.writeBytes((STALLED + "\n").getBytes(StandardCharsets.UTF_8));
        }
        for (HoldUp holdUp : holdUps) {
            byte[] line = "%s\t%016x\t%s\t%s\t%s\t%s\n"
                    .formatted(
                            HOLD_UP,
                            holdUp.rid(),
                            holdUp.address().dotted(),
                            holdUp.nanos(),
                            holdUp.what(),
                            holdUp.cause())
                    .getBytes(StandardCharsets.UTF_8);
            if (bytes.size() + line.length > ActivityPart.MOST_BYTES) {
                break;
            }
            bytes.writeBytes(line);
        }
        return bytes.toByteArray();
    }

    /**
     * Skips other lines.
     *
     * @throws FsException EIO if a line is malformed
     */
    public static LeaderReport of(byte[] bytes) throws FsException {
        boolean devicesWork = true;
        List<HoldUp> holdUps = new ArrayList<>();
        for (String line : new String(bytes, StandardCharsets.UTF_8).split("\n")) {
            String[] fields = line.split("\t", -1);
            if (fields[0].equals(STALLED)) {
                devicesWork = false;
            } else if (fields[0].equals(HOLD_UP)) {
                try {
                    long rid = Long.parseUnsignedLong(fields[1], 16);
                    holdUps.add(new HoldUp(
                            rid, InetAddr.parse(fields[2], 0), fields[4], Long.parseLong(fields[3]), fields[5]));
                } catch (IllegalArgumentException | IndexOutOfBoundsException e) {
                    throw new FsException(Errno.EIO, "the leader's report has a malformed line: " + line, e);
                }
            }
        }
        return new LeaderReport(devicesWork, holdUps);
    }
}
