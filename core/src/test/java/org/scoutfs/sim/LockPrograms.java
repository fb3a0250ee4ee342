package org.scoutfs.sim;

import java.util.ArrayList;
import java.util.List;
import java.util.SplittableRandom;
import java.util.concurrent.Callable;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.function.BooleanSupplier;
import java.util.function.Consumer;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;
import org.scoutfs.error.FsException;
import org.scoutfs.filelock.Locker;
import org.scoutfs.format.wire.RangeLock;
import org.scoutfs.host.HostClock;
import org.scoutfs.host.Uninterruptibly;
import org.scoutfs.mount.Cluster;
import org.scoutfs.mount.Cluster.Node;
import org.scoutfs.mount.Mount;
import org.scoutfs.mount.MountOption;

/**
 * The programs that take file locks, on all hosts. They work in bursts, so that their messages cross each other and
 * meet the faults, and a seed still is cheap.
 */
final class LockPrograms {
    /** The name of the thread of {@link #beginCalmPhase}. */
    static final String CALM = "checks of file locks";

    private static final String ENTRIES = "file_lock_leader_entries";
    private static final int PER_HOST = 3;
    private static final int TURNS = 1;
    private static final int CALM_TURNS = 5;

    /** With this max_file_locks a mount keeps two unused files, and leaves the third. */
    private static final String LIMIT = "1000";

    private static final int IDLE_FILES = 2;
    private static final long BURSTS_APART_NANOS = TimeUnit.SECONDS.toNanos(10);
    private static final long BURST_NANOS = TimeUnit.MILLISECONDS.toNanos(5);
    private static final long POLL_NANOS = TimeUnit.MILLISECONDS.toNanos(100);

    /** For all waits to end when the faults have: it takes the fence of each dead holder. */
    private static final long DRAIN_SECONDS = 100;

    private enum Phase {
        FAULTS,
        CALM,
        STOPPED
    }

    /** Each program takes up to so many turns, mostly with this file and this kind of lock. */
    record Burst(int turns, int file, boolean flock) {}

    final LockModel model;
    final LockedCounter counter;

    private final Cluster cluster;
    private final List<Node> nodes;
    private final List<Node> locking;
    private final HostClock clock;
    private final SplittableRandom random;
    private final @Nullable Consumer<String> log;
    private final List<LockHost> hosts = new ArrayList<>();
    private final List<LockProgram> programs = new ArrayList<>();
    private CompletableFuture<Burst> nextBurst = new CompletableFuture<>();
    private long nextBurstNanos;
    private Phase phase = Phase.FAULTS;

    /**
     * All nodes are mounted.
     *
     * @param locking those that run programs
     * @param log null for none
     */
    LockPrograms(Cluster cluster, List<Node> nodes, List<Node> locking, long seed, @Nullable Consumer<String> log)
            throws Exception {
        this.cluster = cluster;
        this.nodes = nodes;
        this.locking = locking;
        this.clock = cluster.simulation.clock();
        this.random = new SplittableRandom(seed).split();
        this.log = log;
        this.model = new LockModel(clock);
        this.counter = new LockedCounter(model);
        cluster.run(() -> LockedCounter.create(locking.getFirst().vfs()));
        startMissing();
    }

    /** From the thread outside of the simulation, a few times in a second. */
    void check() throws Finding {
        startMissing();
        model.update();
        model.check();
        if (phase == Phase.FAULTS && clock.nanoTime() >= nextBurstNanos) {
            burst(TURNS);
        }
    }

    /** From the thread outside of the simulation: what happens next does so amid a burst. */
    void stir() {
        burst(TURNS);
        cluster.simulation.advance(random.nextLong(BURST_NANOS));
    }

    private void startMissing() {
        hosts.removeIf(LockHost::isGone);
        programs.removeIf(program -> program.owner.host.isGone());
        for (Node node : locking) {
            if (!node.isMounted() || node.isCut()) {
                continue;
            }
            limit(node.get());
            if (hosts.stream().noneMatch(host -> host.rid == node.get().rid())) {
                LockHost host = new LockHost(cluster, node);
                hosts.add(host);
                for (int number = 1; number <= PER_HOST; number++) {
                    LockOwner owner = new LockOwner(host, number);
                    model.add(owner);
                    programs.add(new LockProgram(this, owner, random.nextLong()));
                }
            }
        }
    }

    private static void limit(Mount daemon) {
        try {
            daemon.options().set(MountOption.MAX_FILE_LOCKS, LIMIT);
        } catch (FsException e) {
            throw new AssertionError(e);
        }
    }

    private void burst(int turns) {
        nextBurstNanos = clock.nanoTime() + random.nextLong(BURSTS_APART_NANOS);
        CompletableFuture<Burst> begun = nextBurst;
        nextBurst = new CompletableFuture<>();
        begun.complete(new Burst(turns, random.nextInt(LockOwner.FILES), random.nextBoolean()));
    }

    Burst awaitBurst() {
        return nextBurst.join();
    }

    boolean allowsLongHolds() {
        return phase == Phase.FAULTS;
    }

    boolean isStopped() {
        return phase == Phase.STOPPED;
    }

    void report(Supplier<String> what) {
        if (log != null) {
            log.accept(what.get());
        }
    }

    /** Its programs end without giving their locks up. */
    Callable<Boolean> unmount(Node node) {
        return () -> {
            leave(node);
            return true;
        };
    }

    private void leave(Node node) throws FsException {
        List<LockHost> leaving = hosts.stream()
                .filter(host -> host.node == node && host.daemon() != null)
                .toList();
        while (programs.stream().anyMatch(program -> leaving.contains(program.owner.host) && program.isCounting())) {
            sleep();
        }
        leaving.forEach(LockHost::beginUnmount);
        node.unmount();
        leaving.forEach(LockHost::endUnmount);
    }

    /** The faults are over. A thread checks that all waits end, and then the rules that hold without faults. */
    Thread beginCalmPhase() {
        phase = Phase.CALM;
        return nodes.getFirst().host.threads().virtual(CALM, () -> {
            burst(0);
            if (await(this::isDrained)) {
                calmPhase();
            }
            if (phase == Phase.CALM) {
                phase = Phase.FAULTS;
            }
        });
    }

    private void calmPhase() {
        int fences = cluster.fenced.size();
        List<Mount> daemons = hosts.stream().map(LockHost::daemon).toList();
        // Each host is in touch with the leader afterwards.
        for (Mount daemon : daemons) {
            testAllFiles(daemon);
        }
        model.beginCalm();
        burst(CALM_TURNS);
        sleep();
        if (await(this::isDrained)) {
            sleep();
            checkEntries((long) IDLE_FILES * hosts.size());
            // The probes of these tests find that no other mount uses the files.
            testAllFiles(daemons.getFirst());
            sleep();
            checkEntries(IDLE_FILES);
        }
        model.endCalm(fences == cluster.fenced.size()
                && daemons.equals(hosts.stream().map(LockHost::daemon).toList()));
    }

    private void testAllFiles(Mount daemon) {
        for (int file = 0; file < LockOwner.FILES; file++) {
            RangeLock all = new RangeLock(PER_HOST + 1, false, true, 0, Long.MAX_VALUE);
            try {
                if (daemon.vfs().fileLocks().test(LockProgram.FIRST_INO + file, all, new Locker(0, 0, 0)) != null) {
                    model.foundIfCalm("file " + file + " has a lock that no program holds");
                }
            } catch (FsException e) {
                model.foundIfCalm("a test for locks fails: " + e);
            }
        }
    }

    private void checkEntries(long most) {
        for (Node node : nodes) {
            long entries = node.isMounted() ? node.get().counters().gauges().getOrDefault(ENTRIES, 0L) : 0;
            if (entries > most) {
                model.foundIfCalm("the leader keeps %d entries when no lock is left, and needs at most %d"
                        .formatted(entries, most));
            }
        }
    }

    private boolean isDrained() {
        return programs.stream().noneMatch(LockProgram::isInTurn)
                && !hosts.isEmpty()
                && hosts.stream().allMatch(host -> host.daemon() != null);
    }

    private boolean await(BooleanSupplier condition) {
        long limit = clock.nanoTime() + TimeUnit.SECONDS.toNanos(DRAIN_SECONDS);
        while (!isStopped() && !condition.getAsBoolean()) {
            if (clock.nanoTime() > limit) {
                model.found("waiters starve for " + DRAIN_SECONDS + " s after the faults: " + model.inFlight());
                return false;
            }
            sleep();
        }
        return !isStopped();
    }

    private void sleep() {
        Uninterruptibly.await(() -> clock.sleep(POLL_NANOS));
    }

    /** All programs end soon. */
    void stop() {
        phase = Phase.STOPPED;
        programs.forEach(LockProgram::alarm);
        nextBurst.complete(new Burst(0, 0, false));
    }
}
