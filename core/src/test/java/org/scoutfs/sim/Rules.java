package org.scoutfs.sim;

import java.util.List;
import java.util.concurrent.TimeUnit;
import org.scoutfs.error.Errno;
import org.scoutfs.mount.Cluster.Node;
import org.scoutfs.sim.Failure.Effect;
import org.scoutfs.sim.FailurePlan.Setup;

/** What the cluster may do in one episode: whom it fences, who leads, how long healthy hosts wait. */
final class Rules {
    private static final long SECOND = TimeUnit.SECONDS.toNanos(1);
    private static final long HOST_DEATH_NANOS = 8 * SECOND;

    /** These two hold for a host that still answers, and for any beside the kernel module. */
    private static final long LEADER_DEATH_NANOS = 12 * SECOND;

    private static final long MEMBER_DEATH_NANOS = 25 * SECOND;
    private static final long SHORT_DEATH_NANOS = 4 * SECOND;
    private static final long HALF_BROKEN_NANOS = 45 * SECOND;

    /** The kernel module leaves a dead server only after its keepalive timeout of 24 s. */
    private static final long LEADER_DEATH_BESIDE_MODULE_NANOS = 27 * SECOND;

    /** Those 24 s may begin only when a half-broken leader is switched off. */
    private static final long HALF_BROKEN_BESIDE_MODULE_NANOS = 65 * SECOND;

    /** A host with the module gets twice the silence timeout, and as leader it waits 44 s for any host. */
    private static final long MODULE_DEATH_NANOS = 45 * SECOND;

    private static final long SHORT_MODULE_DEATH_NANOS = 6 * SECOND;

    /** A silent host that holds no other up is not fenced before. */
    private static final long SILENCE_NANOS = 44 * SECOND;

    /** What a host needs to connect again. */
    private static final long RECONNECT_NANOS = 2 * SECOND;

    private final Episode episode;
    private final Setup setup;
    private final Breakage breakage;
    private final PowerSwitch power;
    private final Node victim;
    private final Node leader;
    private final long term;
    private final long startNanos;
    private final long maxStallNanos;
    private final int earlierScripts;
    private long endNanos = Long.MAX_VALUE;
    private long longestStallNanos;

    Rules(Episode episode, Setup setup, Breakage breakage, PowerSwitch power, Node victim, Node leader) {
        this.episode = episode;
        this.setup = setup;
        this.breakage = breakage;
        this.power = power;
        this.victim = victim;
        this.leader = leader;
        this.term = leader.leadingTerm();
        this.startNanos = leader.host.clock().nanoTime();
        this.earlierScripts = power.scripts().size();
        this.maxStallNanos = maxStallNanos();
    }

    private boolean moduleLosesLeader() {
        return victim == leader && (setup.modules() > 0 || setup.moduleClient());
    }

    /** Returns the bound of docs/fencing.md. */
    private long maxStallNanos() {
        if (episode.failure().effect != Effect.DEATH) {
            return episode.failure().effect == Effect.HALF_BROKEN && (moduleLosesLeader() || leader.runsModule)
                    ? HALF_BROKEN_BESIDE_MODULE_NANOS
                    : HALF_BROKEN_NANOS;
        }
        if (moduleLosesLeader()) {
            return LEADER_DEATH_BESIDE_MODULE_NANOS;
        }
        if (leader.runsModule || victim.runsModule) {
            return setup.shortTimeouts() && !leader.runsModule ? SHORT_MODULE_DEATH_NANOS : MODULE_DEATH_NANOS;
        }
        if (setup.shortTimeouts()) {
            return SHORT_DEATH_NANOS;
        }
        // The first episode may begin before the leader has probed its mounts and tested their hosts.
        boolean checked = episode.number() > 0 && setup.modules() == 0 && !setup.moduleClient();
        if (episode.failure() == Failure.POWER_LOSS && checked) {
            return HOST_DEATH_NANOS;
        }
        return victim == leader ? LEADER_DEATH_NANOS : MEMBER_DEATH_NANOS;
    }

    /**
     * Whether these rules apply while the kernel module leads. Its leader fences without a majority, waits without
     * limit for a host that accepts bytes, and is fenced by any member with the module that has missed its heartbeats.
     */
    static boolean applyUnderModule(Failure failure, Node victim) {
        return switch (failure) {
            case POWER_LOSS, CRASH, PAUSE, CLOCK_JUMP, STORAGE_HANGS, RESTART, REMOUNT -> true;
            case CUT_OFF,
                    IDLE_CUT_OFF,
                    CANNOT_SEND,
                    CANNOT_RECEIVE,
                    NO_UDP,
                    DEAF,
                    DEVICES_HANG,
                    DEVICES_FAIL,
                    SLOW_DEVICES -> !(victim.runsModule && victim.isMember());
            default -> false;
        };
    }

    void failureEnded(long nanos) {
        endNanos = nanos;
    }

    long longestStallNanos() {
        return longestStallNanos;
    }

    /** The runs of the fence script in this episode. */
    List<PowerSwitch.Script> scripts() {
        return power.scripts().subList(earlierScripts, power.scripts().size());
    }

    void check(List<Writer> writers) throws Finding {
        for (PowerSwitch.Script script : scripts()) {
            check(script);
        }
        if (leaderStays() && leader.leadingTerm() != term) {
            throw new Finding("the healthy leader " + leader.name + " was deposed");
        }
        for (Writer writer : writers) {
            for (Writer.Round round : writer.takeRounds()) {
                if (!writer.node.isCut()) {
                    check(writer, round);
                }
            }
        }
    }

    private void check(PowerSwitch.Script script) throws Finding {
        String what = "%s fences %s (%s)"
                .formatted(
                        script.asking().name,
                        script.target().name,
                        script.reason().text());
        if (!isBroken(script.target())) {
            throw new Finding("a healthy host is fenced: " + what);
        }
        if (episode.failure().effect == Effect.HALF_BROKEN
                && episode.millis() < setup.toleratedMillis(episode.failure(), victim == leader)) {
            throw new Finding("a host that is back within the timeout is fenced: " + what);
        }
        if (script.target() != scripts().getFirst().target()) {
            throw new Finding("both ends of a broken link are fenced: " + what);
        }
        if (episode.failure() == Failure.IDLE_CUT_OFF) {
            long silentNanos = Math.min(
                    script.startNanos() - startNanos,
                    TimeUnit.MILLISECONDS.toNanos(episode.millis()) + RECONNECT_NANOS);
            if (silentNanos < SILENCE_NANOS - SECOND / 2) {
                throw new Finding("a host that holds no other up is fenced after %.1f s: %s"
                        .formatted((script.startNanos() - startNanos) / 1e9, what));
            }
        }
    }

    private void check(Writer writer, Writer.Round round) throws Finding {
        Node node = writer.node;
        if (round.error() != null && !mayFail(node, round)) {
            throw new Finding("a call fails on " + node.name + ": " + round.error(), round.error());
        }
        // Programs start a round in the first second, so the wait of that round counts from the failure.
        long from = round.startNanos() < startNanos + SECOND && round.endNanos() > startNanos + SECOND
                ? startNanos
                : round.startNanos();
        if (waitingIsRight()) {
            from = Math.max(from, endNanos);
        }
        if (isBroken(node) || from >= round.endNanos()) {
            return;
        }
        long stallNanos = power.withoutScripts(from, round.endNanos());
        longestStallNanos = Math.max(longestStallNanos, stallNanos);
        if (stallNanos > maxStallNanos) {
            throw new Finding("the healthy %s waits for more than %d s:\n%s"
                    .formatted(node.name, maxStallNanos / SECOND, writer.stack()));
        }
    }

    private boolean mayFail(Node node, Writer.Round round) {
        boolean deviceError =
                round.error().errno() == Errno.EIO && breakage.failsDevicesOf(node) && round.startNanos() <= endNanos;
        // Under the module such a mount ends itself, and is fenced afterwards.
        boolean withdrawn = leader.runsModule
                && node == victim
                && episode.failure().hitsDevicesOfOneHost()
                && node.get().isForced();
        return deviceError || withdrawn || scripts().stream().anyMatch(script -> script.target() == node);
    }

    private boolean isBroken(Node node) {
        return switch (episode.failure().effect) {
            case DEATH, HALF_BROKEN ->
                node == victim || (node == leader && episode.failure() == Failure.APART_FROM_LEADER);
            case HARMLESS, OUTAGE, MAINTENANCE -> false;
        };
    }

    private boolean leaderStays() {
        return switch (episode.failure().effect) {
            case OUTAGE -> false;
            case MAINTENANCE -> victim != leader;
            case DEATH, HALF_BROKEN, HARMLESS -> !isBroken(leader);
        };
    }

    /** Whether a stall counts only from the end of the failure. */
    private boolean waitingIsRight() {
        if (episode.failure().hitsDevicesOfOneHost()) {
            // The module reports nothing of its devices, and its commits as leader show only the metadata device.
            return victim.runsModule || (leader.runsModule && breakage.breaksOnlyDataDevice());
        }
        if (episode.failure() == Failure.FLAPPING_LINK) {
            // The module keeps its connection, and TCP's attempts can miss most of the times in which the link is up.
            return victim.runsModule || moduleLosesLeader();
        }
        return episode.failure().effect == Effect.OUTAGE || episode.failure() == Failure.SLOW_DEVICES;
    }
}
