package org.scoutfs.format.wire;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.HexFormat;
import org.junit.jupiter.api.Test;

class MemberReportTest {
    private static final MemberReport REPORT = new MemberReport(0x4005, false, true, true, false, true);

    @Test
    void standsInTheVersionOfAVoteOfTermZero() {
        byte[] datagram = REPORT.toBytes(7, 2);
        assertThat(QuorumMessage.decode(datagram, datagram.length))
                .isEqualTo(new QuorumMessage(7, 0, QuorumMessage.Type.VOTE, 2));
        assertThat(HexFormat.of().formatHex(datagram, 8, 16)).isEqualTo("0540160031524d53");
        assertThat(MemberReport.decode(datagram)).isEqualTo(REPORT);
    }

    @Test
    void ordinaryVoteIsNone() {
        assertThat(MemberReport.decode(new QuorumMessage(7, 3, QuorumMessage.Type.VOTE, 2).toBytes()))
                .isNull();
    }
}
