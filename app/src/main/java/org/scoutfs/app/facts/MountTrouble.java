package org.scoutfs.app.facts;

import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;
import org.scoutfs.common.mounts.MountFacts;
import org.scoutfs.common.mounts.Stall;
import org.scoutfs.counter.Trouble;

/**
 * Why a mount of this host cannot be used: its daemon has died or hangs, it has no leader, it is coming up, or it
 * stalls.
 */
final class MountTrouble {
    private MountTrouble() {}

    /** Of one whose daemon does not answer. */
    static Problem silent(MountFacts mount) {
        String directory = mount.mountPoint();
        Problem usual = Alert.MOUNT_DOWN.problem(directory.isEmpty() ? mount.ident() : directory, "");
        if (!mount.whyGivenUp().isEmpty()) {
            return Alert.DAEMON_GIVEN_UP.problem(usual.where(), mount.whyGivenUp());
        }
        return !mount.isDead()
                ? usual
                : new Problem(
                        usual.alert(),
                        usual.urgent(),
                        usual.where(),
                        "the daemon of this mount has died",
                        "'scoutfs umount " + directory
                                + "', then mount again if you still need it. The log says why it ended");
    }

    /** Of one that waits for a leader, or for something else before it is ready; null if it does not. */
    static @Nullable Problem waiting(MountFacts mount) {
        String state = mount.get("state");
        Problem usual = Alert.NO_LEADER.problem(mount.mountPoint(), "");
        if (state.equals("mounting") && !mount.get("waits_for").isEmpty()) {
            return explained(usual, "it is being mounted, and waits for ", mount.get("waits_for"));
        }
        if (state.equals("ready") && mount.get("server").isEmpty()) {
            String reason = mount.get("missing_leader");
            return explained(usual, usual.what() + (reason.isEmpty() ? "" : ". "), reason);
        }
        return null;
    }

    /** What waits or hangs now. A device that fails has a problem of its own, which says more. */
    static List<Problem> stalls(MountFacts mount) {
        Map<String, String> troubles = mount.files().lines("troubles");
        boolean fails = troubles.containsKey(Trouble.METADATA_DEVICE.word())
                || troubles.containsKey(Trouble.DATA_DEVICE.word());
        List<Problem> found = new ArrayList<>();
        for (Stall stall : Stall.of(mount)) {
            switch (stall.kind()) {
                case OPERATION, MOUNT -> found.add(programsWait(mount, stall));
                case MAJORITY ->
                    found.add(explained(Alert.NO_LEADER.problem(mount.mountPoint(), ""), stall.text(), ""));
                case CONTACT -> found.add(Alert.HOST_NOT_HEARD.problem(mount.mountPoint(), stall.text()));
                case DEVICE -> {
                    if (!fails) {
                        found.add(Alert.DEVICE_HANGS.problem(mount.mountPoint(), stall.text()));
                    }
                }
            }
        }
        return found;
    }

    /** Of one whose device has failed to answer once. It may only be busy: a hang that lasts is a stall. */
    static Problem unreadable(MountFacts mount) {
        Problem usual = Alert.DEVICE_HANGS.problem(
                mount.mountPoint(), "the state of the volume could not be read from the metadata device");
        return new Problem(usual.alert(), false, usual.where(), usual.what(), usual.advice());
    }

    private static Problem programsWait(MountFacts mount, Stall stall) {
        String advice;
        boolean urgent = true;
        if (stall.host().equals(Stall.THIS_HOST)) {
            advice = "check the devices and the network of this host";
        } else if (!stall.host().isEmpty()) {
            advice = "run 'scoutfs status' on " + stall.host() + ", and check its devices and its network";
        } else if (mount.get("server").isEmpty()) {
            advice = "they go on when there is a leader";
        } else {
            advice = "no host is known to hold them up: 'scoutfs top --cluster' shows what keeps the volume busy";
            urgent = TimeUnit.NANOSECONDS.toSeconds(stall.nanos()) >= Problem.SLOW_WAIT_SECONDS;
        }
        return Alert.PROGRAMS_WAIT
                .problem(mount.mountPoint(), "")
                .withReasonOfDaemon(stall.text())
                .withAdvice(urgent, advice);
    }

    /** @param reason and what helps, in sentences; empty if the daemon does not say it */
    private static Problem explained(Problem usual, String what, String reason) {
        int end = reason.indexOf(". ");
        return new Problem(
                usual.alert(),
                usual.urgent(),
                usual.where(),
                what + (end < 0 ? reason : reason.substring(0, end)),
                end < 0 ? usual.advice() : reason.substring(end + 2));
    }
}
