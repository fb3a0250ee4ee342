package org.scoutfs.server;

import static java.util.concurrent.TimeUnit.MILLISECONDS;
import static java.util.concurrent.TimeUnit.NANOSECONDS;
import static java.util.concurrent.TimeUnit.SECONDS;

import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.Predicate;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;
import org.scoutfs.error.Errno;
import org.scoutfs.error.FsException;
import org.scoutfs.format.InetAddr;
import org.scoutfs.format.MountedClient;
import org.scoutfs.format.QuorumConfig;
import org.scoutfs.format.wire.Command;
import org.scoutfs.format.wire.HealthProbe;
import org.scoutfs.format.wire.OpenInoMap;
import org.scoutfs.format.wire.OpenInoMapArgs;
import org.scoutfs.host.Host;
import org.scoutfs.host.HostClock;
import org.scoutfs.net.Association;
import org.scoutfs.net.ServerNetwork;
import org.scoutfs.quorum.DeviceStalls;
import org.scoutfs.quorum.HostCheck;
import org.scoutfs.quorum.QuorumSlots;
import org.scoutfs.quorum.ServerControl.OwnMount;

/**
 * Probes the mounts, has those fenced that hold the others up and do not get on, and stops a server that no majority
 * answers (spec/cluster/fencing.md#the-watchdog). It works from memory and never waits for a device or the volume's
 * lock. {@link #run} has a thread of its own; any thread may ask.
 */
final class Watchdog {
    private static final long MIN_TICK_NANOS = MILLISECONDS.toNanos(200);
    private static final long MAX_TICK_NANOS = MILLISECONDS.toNanos(500);
    private static final int TICKS_PER_TIMEOUT = 10;
    /** For mounts that are no witnesses and under no suspicion. There may be thousands. */
    private static final long MAX_PROBE_INTERVAL_NANOS = MILLISECONDS.toNanos(900);

    private static final int PROBES_PER_TIMEOUT = 20;
    /** For the leader's own mount if it is no witness: that connection cannot be cut. */
    private static final long OWN_PROBE_INTERVAL_NANOS = SECONDS.toNanos(10);
    /**
     * Beyond the heartbeat timeout. A leader that is cut off is replaced by then, and fenced at once: had it stopped in
     * order, the others would wait for it to come back.
     */
    private static final long STEP_DOWN_MARGIN_NANOS = SECONDS.toNanos(2);
    /** A mount that meets its demands sooner gets on, whatever errors its devices have. */
    private static final long MIN_HOLD_UP_NANOS = SECONDS.toNanos(3);
    /** So many device timeouts pass before a mount is fenced whose fault is less certain or less urgent. */
    private static final int LONG_TIMEOUTS = 4;

    /** Writers wait so long for a mount that is to learn the new size of a file. */
    private static final long GROWTH_NANOS = SECONDS.toNanos(5);

    private static final String RECOVERY = "its recovery";

    /** The server that is watched. */
    interface Subject {
        /** The mounts that have greeted and not left. */
        Map<Long, MountedClient> greeted();

        /** The mounts that have not recovered. */
        List<RecoveryTracker.Late> recovering();

        /** Whether another mount than this one has requests that wait for the end of recovery. */
        boolean isRecoveryAwaited(long rid);

        List<Demand> demands();

        /** Has a mount fenced, for a reason that is a phrase for the log. */
        void fence(long rid, InetAddr address, String reason);

        /** These mounts, and no others, have not answered for some seconds. */
        void silent(Set<Long> rids) throws FsException;

        /** A mount that was silent or lacked its devices is back. */
        void returned();
    }

    /** The oldest that a mount has not met, and when it was first seen. */
    private record Owed(Object token, String what, long sinceNanos) {}

    private final Host host;
    private final List<InetAddr> otherSlots;
    private final HostClock clock;
    private final FenceRules rules;
    private final FenceRequests fences;
    private final ServerNetwork network;
    private final Subject subject;
    private final long ownRid;
    private final int votesNeeded;
    private final StopSignal stop;
    private final Map<Long, WatchedMount> mounts = new ConcurrentHashMap<>();

    private final MajorityClock answering;
    private final MajorityClock withMetadata;
    private final MajorityClock withDevices;
    /** When each open demand was first seen, by rid and token. */
    private Map<List<Object>, Long> seen = Map.of();

    private long lastTickNanos;
    private long aloneNanos;
    private volatile List<HoldUp> holdUps = List.of();
    private volatile List<HoldUp> silent = List.of();
    /** The leader's own mount has left for a later server. Plain members stay, and would pass for a majority. */
    private volatile boolean superseded;

    private volatile boolean plainMajority;
    private volatile boolean withoutModule;
    private volatile OwnMount ownMount = OwnMount.HARMLESS;

    Watchdog(ServerConfig config, QuorumConfig quorum, ServerNetwork network, Subject subject) {
        this.host = config.host();
        this.otherSlots = quorum.slots().stream()
                .filter(slot -> !slot.equals(config.address()))
                .toList();
        this.clock = config.host().clock();
        this.rules = config.fenceRules();
        this.fences = config.fences();
        this.network = network;
        this.subject = subject;
        this.ownRid = config.rid();
        this.votesNeeded = QuorumSlots.votesNeeded(quorum);
        this.stop = new StopSignal(clock);
        this.answering = new MajorityClock(votesNeeded - 1);
        this.withMetadata = new MajorityClock(votesNeeded - 1);
        this.withDevices = new MajorityClock(votesNeeded - 1);
    }

    /**
     * Watches until {@link #stop}.
     *
     * @throws FsException if the server has to stop
     */
    void run() throws FsException {
        lastTickNanos = clock.nanoTime();
        while (true) {
            long shortest = Math.min(
                    rules.heartbeatTimeoutMs().getAsLong(),
                    rules.silenceTimeoutMs().getAsLong());
            long tickNanos =
                    Math.clamp(MILLISECONDS.toNanos(shortest) / TICKS_PER_TIMEOUT, MIN_TICK_NANOS, MAX_TICK_NANOS);
            try {
                stop.sleep(tickNanos);
            } catch (FsException stopped) {
                return;
            }
            tick(2 * tickNanos);
        }
    }

    void stop() {
        stop.set();
    }

    /** Shows a mount that has just greeted that probes will follow: its network may fail before the next round. */
    void greeted(Association association) {
        if (association.rid() != ownRid && association.knows(Command.FILE_LOCKS)) {
            association.probe(Command.OPEN_INO_MAP, HealthProbe.REGULAR.toBytes());
        }
    }

    /** Whether a majority answers and reaches the metadata device: only then a mount's silence is its own fault. */
    boolean hasMajority() {
        return !superseded
                && withMetadata.isRunning(clock.nanoTime())
                && rules.devices().stalls().metadataWorks();
    }

    /** Whether the members that answer probes without knowing them are a majority by themselves. */
    boolean hasPlainMajority() {
        return plainMajority;
    }

    boolean isWithoutModule() {
        return withoutModule;
    }

    /** Whether a mount is silent or lacks its devices, and so cannot be counted on for a majority. */
    boolean isUnfit(long rid) {
        WatchedMount mount = mounts.get(rid);
        return mount != null && (mount.isSilent(clock.nanoTime()) || mount.lacksMetadata());
    }

    /** The longest first, and one for each mount. */
    List<HoldUp> holdUps() {
        return holdUps;
    }

    /** The mounts that do not answer, and hold nobody up yet. */
    List<HoldUp> silent() {
        return silent;
    }

    OwnMount ownMount() {
        return ownMount;
    }

    private void tick(long maxStepNanos) throws FsException {
        long now = clock.nanoTime();
        Map<Long, MountedClient> greeted = subject.greeted();
        Map<Long, InetAddr> addresses = new HashMap<>();
        List<RecoveryTracker.Late> recovering = subject.recovering();
        recovering.forEach(late -> addresses.put(late.rid(), late.addr()));
        greeted.forEach((rid, client) -> addresses.put(rid, client.addr()));
        mounts.keySet().retainAll(addresses.keySet());
        subject.silent(mounts.entrySet().stream()
                .filter(mount -> mount.getValue().owedNanos(now) > GROWTH_NANOS)
                .map(Map.Entry::getKey)
                .collect(Collectors.toSet()));

        DeviceStalls own = rules.devices().stalls();
        superseded = votesNeeded > 1 && greeted.containsKey(ownRid) && !network.isConnected(ownRid);
        checkMajority(now, greeted, maxStepNanos);
        long step = own.metadataWorks()
                ? withMetadata.advance(now, confirmations(greeted, WatchedMount.Answer::metadataWorks), maxStepNanos)
                : 0;
        long devicesStep = own.bothWork()
                ? withDevices.advance(now, confirmations(greeted, WatchedMount.Answer::devicesWork), maxStepNanos)
                : 0;

        plainMajority = votesNeeded > 1
                && confirmations(
                                        greeted,
                                        answer -> answer.health() == null && now - answer.askedNanos() <= maxStepNanos)
                                .size()
                        >= votesNeeded;

        withoutModule = votesNeeded > 1 && addresses.keySet().stream().allMatch(this::knowsProbes);

        // Mounts that wait for the stalled one write nothing, so their reads would pass for working devices.
        boolean testWrites = mounts.values().stream().anyMatch(WatchedMount::beginsToStall);
        if (testWrites) {
            rules.devices().probeWrites();
        }
        if (testWrites && !othersHaveDevices(now)) {
            mounts.values().forEach(WatchedMount::outageForAll);
        }

        OpenInoMapArgs toWitnesses = testWrites ? HealthProbe.WRITE_TEST : HealthProbe.REGULAR;
        List<HoldUp> unanswered = new ArrayList<>();
        // A leader that loses large packets would keep idle witnesses, and blame the mount that it has sent one to.
        boolean anyOverdue = mounts.values().stream().anyMatch(mount -> mount.owedNanos(now) >= maxStepNanos);
        Map<Long, Owed> owed = oldestDemands(now, recovering);
        List<HoldUp> found = new ArrayList<>();
        OwnMount ownNow = OwnMount.HARMLESS;
        for (Map.Entry<Long, InetAddr> entry : addresses.entrySet()) {
            long rid = entry.getKey();
            WatchedMount mount = mounts.computeIfAbsent(rid, _ -> new WatchedMount(now, new HostCheck(host)));
            Owed demand = owed.get(rid);
            WatchedMount.Times times =
                    mount.elapse(withMetadata.confirmed(), step, devicesStep, demand == null ? null : demand.token);
            boolean down = rid != ownRid && isHostDown(mount, entry.getValue(), times, now);
            String verdict = verdict(rid, times, demand, isOverdue(rid, mount, times, maxStepNanos, now), down, now);
            if (demand != null) {
                found.add(new HoldUp(
                        rid, entry.getValue(), demand.what, now - demand.sinceNanos, cause(rid, mount, now)));
            }
            if (demand == null && mount.isSilent(now)) {
                unanswered.add(
                        new HoldUp(rid, entry.getValue(), "an answer", mount.owedNanos(now), cause(rid, mount, now)));
            }
            if (rid == ownRid && demand != null) {
                ownNow = verdict == null ? OwnMount.HOLDS_UP : OwnMount.STUCK;
            } else if (rid != ownRid && verdict != null && fences.find(rid) == null) {
                subject.fence(rid, entry.getValue(), verdict);
            }
            MountedClient client = greeted.get(rid);
            boolean witness = votesNeeded > 1 && client != null && client.isQuorumMember();
            OpenInoMapArgs question = witness ? toWitnesses : rid == ownRid ? HealthProbe.SINGLE : HealthProbe.REGULAR;
            probe(rid, mount, question, witness || demand != null, witness && anyOverdue, now);
        }
        found.sort(Comparator.comparingLong(HoldUp::nanos).reversed());
        holdUps = List.copyOf(found);
        silent = List.copyOf(unanswered);
        ownMount = ownNow;
    }

    /** The last moments at which the other members were known to be so. */
    private List<Long> confirmations(Map<Long, MountedClient> greeted, Predicate<WatchedMount.Answer> wanted) {
        List<Long> moments = new ArrayList<>();
        mounts.forEach((rid, mount) -> {
            MountedClient client = greeted.get(rid);
            WatchedMount.Answer answer = mount.answer();
            if (rid != ownRid && client != null && client.isQuorumMember() && answer != null && wanted.test(answer)) {
                moments.add(answer.askedNanos());
            }
        });
        return moments;
    }

    private void checkMajority(long now, Map<Long, MountedClient> greeted, long maxStepNanos) throws FsException {
        boolean wasStarted = answering.isStarted();
        long step = answering.advance(now, confirmations(greeted, any -> true), maxStepNanos);
        boolean answered = step > 0 || answering.isStarted() != wasStarted;
        aloneNanos = answered || votesNeeded == 1 ? 0 : aloneNanos + Math.min(now - lastTickNanos, maxStepNanos);
        lastTickNanos = now;
        long limit = MILLISECONDS.toNanos(rules.heartbeatTimeoutMs().getAsLong()) + STEP_DOWN_MARGIN_NANOS;
        // Members of the kernel module may need the whole time of recovery to find a new server.
        boolean expectedSoon = answering.isStarted()
                || (mounts.size() >= votesNeeded && mounts.keySet().stream().allMatch(rules.findsServerSoon()::test));
        if (aloneNanos >= (expectedSoon ? limit : Math.max(limit, RecoveryTracker.TIMEOUT_NANOS))) {
            throw new FsException(
                    Errno.ETIMEDOUT,
                    "no majority of the quorum has answered this leader over TCP for "
                            + NANOSECONDS.toSeconds(aloneNanos) + " s, so it fences no mount");
        }
    }

    private Map<Long, Owed> oldestDemands(long now, List<RecoveryTracker.Late> recovering) {
        Map<List<Object>, Long> open = new HashMap<>();
        Map<Long, Owed> oldest = new HashMap<>();
        for (RecoveryTracker.Late late : recovering) {
            if (subject.isRecoveryAwaited(late.rid())) {
                oldest.put(late.rid(), new Owed(RECOVERY, RECOVERY, firstSeen(late.rid(), RECOVERY, now, open)));
            }
        }
        for (Demand demand : subject.demands()) {
            long since = firstSeen(demand.rid(), demand.token(), now, open);
            Owed other = oldest.get(demand.rid());
            if (other == null || since - other.sinceNanos < 0) {
                oldest.put(demand.rid(), new Owed(demand.token(), demand.what(), since));
            }
        }
        seen = open;
        return oldest;
    }

    private long firstSeen(long rid, Object token, long now, Map<List<Object>, Long> open) {
        List<Object> key = List.of(rid, token);
        long since = seen.getOrDefault(key, now);
        open.put(key, since);
        return since;
    }

    private long silenceTimeoutNanos() {
        return MILLISECONDS.toNanos(rules.silenceTimeoutMs().getAsLong());
    }

    /**
     * Whether a mount would have answered by now if its network had been back within the timeout. One that knows probes
     * connects again. Any other waits for TCP, whose next attempt may come after twice the length of the outage.
     */
    private boolean isOverdue(long rid, WatchedMount mount, WatchedMount.Times times, long marginNanos, long now) {
        if (answering.isAfterGap(now)) {
            return false;
        }
        boolean reconnects = mount.answer() == null ? rules.findsServerSoon().test(rid) : mount.knowsProbes();
        if (reconnects) {
            return times.silentNanos() >= silenceTimeoutNanos() + marginNanos;
        }
        // If the leader's own link flaps, the outage has lasted until the last gap.
        return times.silentNanos() >= 2 * silenceTimeoutNanos() + marginNanos
                && answering.steadyNanos(now) >= mount.owedNanos(now) / 2 + marginNanos;
    }

    private boolean knowsProbes(long rid) {
        WatchedMount mount = mounts.get(rid);
        return mount != null && mount.knowsProbes();
    }

    /**
     * Whether the host of a mount is down while a majority is steadily there. An administrator who has raised the
     * timeout gets all of it.
     *
     * @param peer from where the mount has connected. Firewalls are more likely to be open for the port of a slot
     */
    private boolean isHostDown(WatchedMount mount, InetAddr peer, WatchedMount.Times times, long now) {
        if (!withoutModule || rules.silenceTimeoutMs().getAsLong() > FenceRules.DEFAULT_SILENCE_MS) {
            return false;
        }
        InetAddr address = otherSlots.stream()
                .filter(slot -> slot.addr() == peer.addr())
                .findFirst()
                .orElse(peer);
        return mount.hostCheck.isDown(address, now - mount.owedNanos(now))
                && !answering.isAfterGap(now)
                && times.silentNanos() >= SECONDS.toNanos(HostCheck.DOWN_SECONDS - 1);
    }

    /** Why the mount is to be fenced, a phrase; null if it is not. */
    private @Nullable String verdict(
            long rid, WatchedMount.Times times, @Nullable Owed demand, boolean overdue, boolean down, long now) {
        if (!hasMajority()) {
            return null;
        }
        long deviceTimeout = rules.devices().timeoutNanos();
        boolean othersHaveDevices = othersHaveDevices(now);
        boolean holdsUp = demand != null && times.heldUpNanos() >= MIN_HOLD_UP_NANOS;
        // In the long run its open transaction holds all up: log trees are not merged, and the change index stands
        // still.
        if (othersHaveDevices && times.stalledNanos() >= (holdsUp ? deviceTimeout : LONG_TIMEOUTS * deviceTimeout)) {
            return "its devices have hung or failed for %d s while a majority reaches them (device_timeout_ms)"
                    .formatted(NANOSECONDS.toSeconds(times.stalledNanos()));
        }
        if (demand == null) {
            return null;
        }
        boolean canKnow = !RECOVERY.equals(demand.token)
                || (rules.findsServerSoon().test(rid)
                        && !rules.afterDeviceOutage().getAsBoolean());
        // A mount that was away while it held nobody up may be connecting again at this moment.
        boolean wasAwaited = now - demand.sinceNanos >= Math.min(MIN_HOLD_UP_NANOS, silenceTimeoutNanos() / 4);
        if (wasAwaited && down) {
            return "its host has not answered for %d s, and others wait for %s"
                    .formatted(HostCheck.DOWN_SECONDS, demand.what);
        }
        if (canKnow && wasAwaited && overdue) {
            return "it has not answered for %d s, and others wait for %s (fence_silence_timeout_ms)"
                    .formatted(NANOSECONDS.toSeconds(times.silentNanos()), demand.what);
        }
        // Not sooner: to drop a page cache of hundreds of GiB is work that shows in no transfer.
        if (othersHaveDevices && times.idleNanos() >= LONG_TIMEOUTS * deviceTimeout) {
            return "it has done nothing for %d s, and others wait for %s (device_timeout_ms)"
                    .formatted(NANOSECONDS.toSeconds(times.idleNanos()), demand.what);
        }
        return null;
    }

    private boolean othersHaveDevices(long now) {
        return withDevices.isRunning(now) && rules.devices().stalls().bothWork();
    }

    private String cause(long rid, WatchedMount mount, long now) {
        WatchedMount.Answer answer = mount.answer();
        HealthProbe.Answer health = answer == null ? null : answer.health();
        if (fences.find(rid) != null) {
            return "it is being fenced";
        }
        if (mount.isSilent(now)) {
            return "it does not answer";
        }
        if (mount.isStalled()) {
            return HoldUp.DEVICES;
        }
        return health != null && health.waitsForLeader() ? "it waits for the leader" : "it is busy";
    }

    private void probe(
            long rid, WatchedMount mount, OpenInoMapArgs question, boolean eachRound, boolean padded, long now) {
        long intervalNanos = rid == ownRid
                ? OWN_PROBE_INTERVAL_NANOS
                : Math.min(MAX_PROBE_INTERVAL_NANOS, silenceTimeoutNanos() / PROBES_PER_TIMEOUT);
        boolean stalled = mount.isStalled();
        if (stalled) {
            rules.devices().probe();
        }
        if (!mount.beginProbe(now, eachRound || stalled ? 0 : intervalNanos)) {
            return;
        }
        Association association = network.find(rid);
        if (association != null) {
            association.beforeProbe(padded && mount.knowsProbes());
        }
        try {
            network.send(rid, Command.OPEN_INO_MAP, question.toBytes(), response -> {
                if (response.error() != null) {
                    mount.probeFailed();
                    return;
                }
                boolean wasUnfit = isUnfit(rid);
                mount.answered(HealthProbe.Answer.of(OpenInoMap.of(response.payload())));
                if (wasUnfit && !isUnfit(rid)) {
                    subject.returned();
                }
            });
        } catch (FsException e) {
            mount.probeFailed();
        }
    }
}
