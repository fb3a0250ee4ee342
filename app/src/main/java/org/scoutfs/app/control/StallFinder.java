package org.scoutfs.app.control;

import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;
import org.scoutfs.common.mounts.Stall;
import org.scoutfs.format.InetAddr;
import org.scoutfs.fuse.FuseMount.Wait;
import org.scoutfs.fuse.caller.CallingProcess;
import org.scoutfs.host.WaitCause;
import org.scoutfs.quorum.DeafMembers;
import org.scoutfs.quorum.DeviceStalls;
import org.scoutfs.server.HoldUp;
import org.scoutfs.server.LeaderReport;

/**
 * Works out the stalls of a mount, and which host is behind them, from what is known at one moment.
 *
 * @param waits of programs
 * @param devices of this host
 * @param holdUps empty unless this mount leads
 * @param aloneNanos how long this mount has led without a majority
 * @param leader null if this mount is connected to none
 * @param answer the last one of that leader; null if it was not asked
 */
record StallFinder(
        List<Wait> waits,
        DeviceStalls devices,
        List<HoldUp> holdUps,
        long aloneNanos,
        @Nullable InetAddr leader,
        @Nullable Answer answer) {
    /** Shorter waits are ordinary. */
    static final long LIMIT_NANOS = TimeUnit.SECONDS.toNanos(5);

    /** What came of asking the leader. */
    sealed interface Answer {
        /** @param owesReply whether other requests of this mount were in flight */
        record Reported(LeaderReport report, boolean owesReply) implements Answer {}

        /** It is a mount of the kernel module. */
        record Unsupported(boolean owesReply) implements Answer {}

        record Silent() implements Answer {}
    }

    /** @param host as in {@link Stall} */
    private record Culprit(String host, String text) {
        static final Culprit NONE = new Culprit("", "");
    }

    List<Stall> stalls() {
        List<Stall> stalls = new ArrayList<>();
        long hung = devices.longestNanos();
        if (hung >= LIMIT_NANOS) {
            stalls.add(new Stall(
                    Stall.Kind.DEVICE,
                    hung,
                    "",
                    WaitCause.DEVICE.word(),
                    Stall.THIS_HOST,
                    "I/O on " + stalledDevices() + " has hung or failed for " + seconds(hung)));
        }
        waits.stream()
                .filter(wait -> wait.causeNanos() >= LIMIT_NANOS && isStall(wait))
                .max(Comparator.comparingLong(Wait::causeNanos))
                .ifPresent(wait -> stalls.add(stall(wait)));
        // A leader that is cut off, or has lost its devices, cannot judge the others.
        holdUps.stream()
                .filter(holdUp -> holdUp.nanos() >= LIMIT_NANOS && aloneNanos == 0 && devices.bothWork())
                .findFirst()
                .ifPresent(holdUp -> stalls.add(new Stall(
                        Stall.Kind.MOUNT,
                        holdUp.nanos(),
                        "",
                        "",
                        holdUp.address().dotted(),
                        "the leader has waited " + seconds(holdUp.nanos()) + " for " + holdUp.what() + "; "
                                + culprit(holdUp).text)));
        if (aloneNanos >= LIMIT_NANOS && devices.metadataWorks()) {
            String text = "this mount leads, but for " + seconds(aloneNanos)
                    + " no majority of the quorum has answered it and reached the metadata device";
            stalls.add(new Stall(Stall.Kind.MAJORITY, aloneNanos, "", "", "", text));
        }
        return stalls;
    }

    /**
     * The host that this one does not hear although nothing waits yet, if there is one.
     *
     * @param silent mounts that do not answer this one, which leads
     * @param deafNanos how long this member has been connected to a leader without getting its heartbeats
     */
    Optional<Stall> lostContact(List<HoldUp> silent, long deafNanos) {
        if (leader != null && deafNanos >= LIMIT_NANOS) {
            return Optional.of(contact(
                    deafNanos,
                    leader,
                    "no heartbeat of the leader at " + leader.dotted() + " has come over UDP for " + seconds(deafNanos)
                            + " beyond the timeout, so this member may be unable to vote"));
        }
        return silent.stream()
                .filter(mount -> mount.nanos() >= LIMIT_NANOS && aloneNanos == 0)
                .max(Comparator.comparingLong(HoldUp::nanos))
                .map(mount -> contact(
                        mount.nanos(),
                        mount.address(),
                        "%s (mount %016x) has not answered the leader for %s"
                                .formatted(mount.address().dotted(), mount.rid(), seconds(mount.nanos()))));
    }

    /** Returns a member that has not followed the leader for some time, if there is one. */
    static Optional<Stall> deafMember(List<DeafMembers.Member> members) {
        return members.stream()
                .filter(member -> member.nanos() >= LIMIT_NANOS)
                .findFirst()
                .map(member -> contact(
                        member.nanos(),
                        member.address(),
                        "the member at %s has asked for votes for %s, so it does not follow the heartbeats of the leader"
                                .formatted(member.address().dotted(), seconds(member.nanos()))));
    }

    private static Stall contact(long nanos, InetAddr host, String text) {
        return new Stall(Stall.Kind.CONTACT, nanos, "", "", host.dotted(), text);
    }

    /** A wait for another operation, or for nothing known, may be behind a wait for the archive, or be plain work. */
    private boolean isStall(Wait wait) {
        return switch (wait.cause()) {
            case ARCHIVE, FILE_LOCK -> false;
            case LOCK, COMMIT, DEVICE, LEADER, SPACE -> true;
            case null, default -> !fault().equals(Culprit.NONE);
        };
    }

    private Stall stall(Wait wait) {
        WaitCause cause = wait.cause();
        CallingProcess caller = CallingProcess.of(wait.tid());
        Culprit culprit = culprit(wait);
        String what = switch (cause) {
            case null -> "";
            case LOCK, DEVICE -> " for " + wait.what();
            default -> " for " + cause.text() + (wait.what().isEmpty() ? "" : " (" + wait.what() + ")");
        };
        return new Stall(
                Stall.Kind.OPERATION,
                wait.causeNanos(),
                wait.operation(),
                cause == null ? "other" : cause.word(),
                culprit.host,
                wait.operation() + " of inode " + Long.toUnsignedString(wait.ino())
                        + ProcessPhrase.of(caller.name(), caller.pid()) + " has waited " + seconds(wait.causeNanos())
                        + what + (culprit.text.isEmpty() ? "" : "; " + culprit.text));
    }

    /** What holds up every kind of wait. */
    private Culprit fault() {
        if (!devices.bothWork()) {
            return new Culprit(Stall.THIS_HOST, "held up by this host: I/O on " + stalledDevices() + " hangs or fails");
        }
        if (aloneNanos > 0) {
            return holdUps.stream()
                    .filter(holdUp -> holdUp.cause().equals(HoldUp.DEVICES))
                    .findFirst()
                    .map(StallFinder::culprit)
                    .orElse(new Culprit(Stall.THIS_HOST, "held up by this host: it leads without a majority"));
        }
        if (leader == null) {
            return new Culprit("", "this mount is not connected to a leader");
        }
        return switch (answer) {
            case Answer.Silent _ -> leader(leader, "it does not answer");
            case Answer.Reported reported
            when !reported.report().devicesWork() -> leader(leader, "its devices hang or fail");
            case null, default -> Culprit.NONE;
        };
    }

    private Culprit culprit(Wait wait) {
        WaitCause cause = wait.cause();
        Culprit fault = fault();
        if (cause == WaitCause.DEVICE) {
            return devices.bothWork() ? Culprit.NONE : fault;
        }
        if (!fault.equals(Culprit.NONE) || leader == null) {
            return fault;
        }
        return switch (answer) {
            case Answer.Reported(var report, var owesReply) ->
                holder(wait, report.holdUps()).map(StallFinder::culprit).orElse(lateReply(leader, cause, owesReply));
            case Answer.Unsupported _
            when cause == WaitCause.LOCK ->
                new Culprit(leader.dotted(), "the leader at " + leader.dotted() + " cannot say which host has it");
            case Answer.Unsupported(var owesReply) -> lateReply(leader, cause, owesReply);
            case null, default -> Culprit.NONE;
        };
    }

    /** The mount that has the very lock, else the oldest: the one that has it may wait for that one. */
    private static Optional<HoldUp> holder(Wait wait, List<HoldUp> holdUps) {
        if (wait.cause() == WaitCause.COMMIT) {
            // A commit takes no cluster lock.
            return Optional.empty();
        }
        return holdUps.stream()
                .filter(holdUp ->
                        wait.what().equals(holdUp.what()) || wait.what().startsWith(holdUp.what() + " held "))
                .findFirst()
                .or(() -> holdUps.stream()
                        .filter(holdUp -> holdUp.nanos() >= LIMIT_NANOS / 2)
                        .findFirst());
    }

    private static Culprit lateReply(InetAddr leader, @Nullable WaitCause cause, boolean owesReply) {
        return cause == WaitCause.LEADER || (cause == WaitCause.COMMIT && owesReply)
                ? leader(leader, "it has not finished a request")
                : Culprit.NONE;
    }

    private static Culprit leader(InetAddr leader, String cause) {
        return new Culprit(leader.dotted(), "held up by the leader at " + leader.dotted() + ": " + cause);
    }

    private static Culprit culprit(HoldUp holdUp) {
        String host = holdUp.address().dotted();
        return new Culprit(host, "held up by %s (mount %016x): %s".formatted(host, holdUp.rid(), holdUp.cause()));
    }

    private String stalledDevices() {
        if (devices.metadataWorks() == devices.dataWorks()) {
            return "both devices";
        }
        return devices.dataWorks() ? "the metadata device" : "the data device";
    }

    private static String seconds(long nanos) {
        return TimeUnit.NANOSECONDS.toSeconds(nanos) + " s";
    }
}
