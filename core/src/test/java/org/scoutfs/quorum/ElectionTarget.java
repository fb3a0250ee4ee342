package org.scoutfs.quorum;

import static org.assertj.core.api.Assertions.assertThat;

import java.lang.foreign.MemorySegment;
import java.nio.ByteBuffer;
import java.util.Arrays;
import java.util.HexFormat;
import java.util.List;
import java.util.concurrent.TimeUnit;
import java.util.stream.Stream;
import org.scoutfs.counter.Counter;
import org.scoutfs.format.Hashes;
import org.scoutfs.format.InetAddr;
import org.scoutfs.format.Le;
import org.scoutfs.format.wire.MemberReport;
import org.scoutfs.format.wire.QuorumMessage;
import org.scoutfs.fuzz.FuzzTarget;
import org.scoutfs.host.DatagramPort;
import org.scoutfs.host.TestHost;

/**
 * A member of a quorum of three gets datagrams. Input: for each a byte and its contents. The byte has the length, and
 * in its highest bit whether the checksum is put right, which the fuzzer could not do.
 */
public final class ElectionTarget implements FuzzTarget {
    private static final int SLOTS = 3;
    private static final int SIGNED = 0x80;
    private static final int CRC = 28;

    @Override
    public List<byte[]> seeds() {
        byte[] report = new MemberReport(7, false, true, true, true, false).toBytes(Members.FSID, 1);
        return Stream.of(QuorumMessage.Type.values())
                .map(type -> ByteBuffer.allocate(2 * (1 + QuorumMessage.SIZE))
                        .put((byte) (SIGNED | QuorumMessage.SIZE))
                        .put(report)
                        .put((byte) (SIGNED | QuorumMessage.SIZE))
                        .put(new QuorumMessage(Members.FSID, 1, type, 1).toBytes())
                        .array())
                .toList();
    }

    @Override
    public boolean run(byte[] input) throws Exception {
        try (Members members = new Members(1, SLOTS)) {
            Members.Member member = members.start(0, 1);
            Counter invalid = member.counters.get("quorum_recv_invalid");
            InetAddr address = members.config.slot(0);
            TestHost sender = members.simulation.host(Members.address(1));
            try (DatagramPort port = sender.network().bindDatagrams(sender.endpoint(address.port()))) {
                for (int at = 0; at < input.length; ) {
                    int control = input[at++];
                    byte[] datagram = Arrays.copyOfRange(input, at, at + (control & SIGNED - 1));
                    at += datagram.length;
                    if ((control & SIGNED) != 0 && datagram.length == QuorumMessage.SIZE) {
                        Le.put32(MemorySegment.ofArray(datagram), CRC, crc(datagram));
                    }
                    long expected = invalid.get() + (isValid(datagram) ? 0 : 1);
                    members.simulation.run(() -> port.send(member.host.endpoint(address.port()), datagram));
                    members.simulation.advance(TimeUnit.MILLISECONDS.toNanos(200));
                    assertThat(invalid.get())
                            .as("count of %s", HexFormat.of().formatHex(datagram))
                            .isEqualTo(expected);
                }
            }
            return invalid.get() == 0;
        }
    }

    /** By spec/cluster/quorum.md#datagrams. */
    private static boolean isValid(byte[] datagram) {
        MemorySegment seg = MemorySegment.ofArray(datagram);
        return datagram.length == QuorumMessage.SIZE
                && Le.u64(seg, 0) == Members.FSID
                && Le.u8(seg, 24) <= 3
                && Le.u8(seg, 25) < SLOTS
                && Le.i32(seg, CRC) == crc(datagram);
    }

    private static int crc(byte[] datagram) {
        return Hashes.crc32cRaw(MemorySegment.ofArray(datagram), 0, CRC);
    }
}
