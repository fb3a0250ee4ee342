package org.scoutfs.app.control;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.List;
import org.junit.jupiter.api.Test;
import org.scoutfs.app.control.StallFinder.Answer;
import org.scoutfs.common.mounts.Stall;
import org.scoutfs.format.InetAddr;
import org.scoutfs.fuse.FuseMount.Wait;
import org.scoutfs.host.WaitCause;
import org.scoutfs.quorum.DeviceStalls;
import org.scoutfs.server.HoldUp;
import org.scoutfs.server.LeaderReport;

class StallFinderTest {
    private static final long SECOND = 1_000_000_000;
    private static final InetAddr LEADER = InetAddr.parse("10.0.0.1", 42000);
    private static final Wait LOCK = waits(WaitCause.LOCK, "the lock of inode 1", 7);
    private static final Wait COMMIT = waits(WaitCause.COMMIT, "", 7);
    private static final HoldUp OLDER = holdUp(2, "the lock of inode 12", 30);
    private static final HoldUp HOLDER = holdUp(3, "the lock of inode 1", 7);
    private static final DeviceStalls HUNG = new DeviceStalls(0, 6 * SECOND, true, false);

    private static Wait waits(WaitCause cause, String what, long seconds) {
        return new Wait("mkdir", 1, 0, 3600 * SECOND, cause, what, seconds * SECOND);
    }

    private static HoldUp holdUp(int host, String what, long seconds) {
        return new HoldUp(host, InetAddr.parse("10.0.0." + host, 0), what, seconds * SECOND, "it does not answer");
    }

    private static Answer reported(HoldUp... holdUps) {
        return new Answer.Reported(new LeaderReport(true, List.of(holdUps)), false);
    }

    private static List<Stall> stalls(Answer answer, Wait... waits) {
        return new StallFinder(List.of(waits), DeviceStalls.NONE, List.of(), 0, LEADER, answer).stalls();
    }

    private static String host(Answer answer, Wait wait) {
        return stalls(answer, wait).getFirst().host();
    }

    @Test
    void namesTheOldestOperationItsLockAndTheHostThatHasIt() {
        assertThat(stalls(reported(OLDER, HOLDER), waits(WaitCause.COMMIT, "", 6), LOCK))
                .containsExactly(new Stall(
                        Stall.Kind.OPERATION,
                        7 * SECOND,
                        "mkdir",
                        "lock",
                        "10.0.0.3",
                        "mkdir of inode 1 by kernel (process 0) has waited 7 s for the lock of inode 1; held up by"
                                + " 10.0.0.3 (mount 0000000000000003): it does not answer"));
    }

    @Test
    void shortWaitsOfALongOperationAndWaitsForTheArchiveAreOrdinary() {
        assertThat(stalls(
                        reported(OLDER),
                        waits(WaitCause.DEVICE, "the data device", 4),
                        waits(WaitCause.ARCHIVE, "", 3600),
                        waits(WaitCause.OPERATION, "", 3600),
                        waits(null, "", 3600)))
                .isEmpty();
        assertThat(stalls(new Answer.Silent(), waits(WaitCause.ARCHIVE, "", 3600)))
                .isEmpty();
        assertThat(stalls(new Answer.Silent(), waits(null, "", 7))).hasSize(1);
    }

    @Test
    void hostThatIsNotHeardIsNamedBeforeAnythingWaits() {
        StallFinder idle = new StallFinder(List.of(), DeviceStalls.NONE, List.of(), 0, LEADER, null);
        assertThat(idle.lostContact(List.of(holdUp(2, "an answer", 4)), 4 * SECOND))
                .isEmpty();
        assertThat(idle.lostContact(List.of(holdUp(2, "an answer", 6)), 0).map(Stall::host))
                .contains("10.0.0.2");
        assertThat(idle.lostContact(List.of(), 6 * SECOND).map(Stall::host)).contains("10.0.0.1");
    }

    @Test
    void leaderWithoutMajorityNamesTheHostThatSaysItsDevicesHang() {
        HoldUp hung = new HoldUp(2, InetAddr.parse("10.0.0.2", 0), LOCK.what(), 7 * SECOND, HoldUp.DEVICES);
        StallFinder finder = new StallFinder(List.of(LOCK), DeviceStalls.NONE, List.of(hung), 7 * SECOND, LEADER, null);
        assertThat(finder.stalls().getFirst().host()).isEqualTo("10.0.0.2");
    }

    @Test
    void leaderIsNamedIfItIsSilentOrStalledOrOwesAReply() {
        assertThat(host(new Answer.Silent(), COMMIT)).isEqualTo("10.0.0.1");
        assertThat(host(new Answer.Reported(new LeaderReport(false, List.of(HOLDER)), false), LOCK))
                .isEqualTo("10.0.0.1");
        assertThat(host(new Answer.Unsupported(true), COMMIT)).isEqualTo("10.0.0.1");
        assertThat(stalls(new Answer.Unsupported(true), LOCK).getFirst().text())
                .endsWith("the leader at 10.0.0.1 cannot say which host has it");
    }

    @Test
    void noOtherHostIsBlamedForASlowCommitOrDevice() {
        assertThat(host(reported(OLDER), COMMIT)).isEmpty();
        assertThat(host(new Answer.Silent(), waits(WaitCause.DEVICE, "the data device", 7)))
                .isEmpty();
    }

    @Test
    void ownDevicesComeBeforeTheLeader() {
        assertThat(new StallFinder(List.of(COMMIT), HUNG, List.of(), 0, LEADER, new Answer.Silent()).stalls())
                .hasSize(2)
                .allMatch(stall ->
                        stall.host().equals(Stall.THIS_HOST) && stall.text().contains("the data device"));
    }

    @Test
    void leaderReportsTheOldestHoldUpWithoutWaitingItself() {
        assertThat(new StallFinder(List.of(), DeviceStalls.NONE, List.of(OLDER, HOLDER), 0, LEADER, null).stalls())
                .extracting(stall -> stall.kind() + " " + stall.host())
                .containsExactly("MOUNT 10.0.0.2");
    }

    @Test
    void leaderWithoutAMajorityBlamesNoOtherHost() {
        assertThat(new StallFinder(
                                List.of(LOCK), DeviceStalls.NONE, List.of(HOLDER), 5 * SECOND, LEADER, reported(HOLDER))
                        .stalls())
                .extracting(stall -> stall.kind() + " " + stall.host())
                .containsExactly("OPERATION self", "MAJORITY ");
    }
}
