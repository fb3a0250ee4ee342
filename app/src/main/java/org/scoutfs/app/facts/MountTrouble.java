package org.scoutfs.app.facts;

import org.jspecify.annotations.Nullable;
import org.scoutfs.common.mounts.MountFacts;

/** Why a mount of this host cannot be used: its daemon has died or hangs, it has no leader, or it is coming up. */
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
                        "'scoutfs umount " + (directory.isEmpty() ? "DIR" : directory)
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
