package org.scoutfs.fuzz;

import static org.assertj.core.api.Assertions.assertThat;

import java.lang.foreign.MemorySegment;
import java.util.List;
import org.scoutfs.format.Hashes;
import org.scoutfs.format.Le;
import org.scoutfs.format.wire.MemberReport;
import org.scoutfs.format.wire.QuorumMessage;

/** The decoders of election messages and reports of members. Input: a datagram, whose checksum is put right. */
final class DatagramsTarget implements FuzzTarget {
    private static final int TYPE = 24;
    private static final int CRC = 28;

    @Override
    public List<byte[]> seeds() {
        return List.of(
                new QuorumMessage(Message.FSID, 1, QuorumMessage.Type.HEARTBEAT, 1).toBytes(),
                new MemberReport(7, false, true, true, true, false).toBytes(Message.FSID, 1));
    }

    @Override
    public boolean run(byte[] input) {
        byte[] datagram = input.clone();
        MemorySegment seg = MemorySegment.ofArray(datagram);
        boolean whole = datagram.length == QuorumMessage.SIZE;
        if (whole) {
            Le.put32(seg, CRC, Hashes.crc32cRaw(seg, 0, CRC));
        }
        QuorumMessage message = QuorumMessage.decode(datagram, datagram.length);
        assertThat(message != null).as("decoded").isEqualTo(whole && Le.u8(seg, TYPE) <= 3);
        if (message == null) {
            return false;
        }
        assertThat(QuorumMessage.decode(message.toBytes(), QuorumMessage.SIZE)).isEqualTo(message);
        MemberReport report = MemberReport.decode(datagram);
        if (report != null) {
            assertThat(MemberReport.decode(report.toBytes(message.fsid(), message.from())))
                    .isEqualTo(report);
        }
        return true;
    }
}
