package org.scoutfs.sim;

import java.util.ArrayList;
import java.util.EnumMap;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.concurrent.CancellationException;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;
import org.scoutfs.error.FsException;
import org.scoutfs.fs.AttributeChanges;
import org.scoutfs.ledger.LedgerFile.Role;
import org.scoutfs.ledger.Takeover;
import org.scoutfs.mount.Cluster;
import org.scoutfs.net.ConnectionStatus;
import org.scoutfs.vfs.Vfs;

/**
 * The processes of one host's mount: its daemon, the successors that wait beside it, and the guardian that starts them.
 * As in Linux, a killed process keeps its roles until its last thread has ended, and may write until then.
 */
final class Daemons {
    /** The name of the threads that take a mount over. */
    static final String SUCCEEDING = "succeeding";

    private static final long LONGEST_START_NANOS = TimeUnit.SECONDS.toNanos(1);

    /** A successor gives up if its mount has had no leader for so long: the cluster may be fencing it. */
    private static final long IN_TOUCH_NANOS = TimeUnit.SECONDS.toNanos(18);

    private static final long NEVER = Long.MAX_VALUE;

    private final Cluster.Node node;
    private final Random random;
    private final Consumer<String> log;
    private final Map<Role, Instance> roles = new EnumMap<>(Role.class);
    private final List<Instance> waiting = new ArrayList<>();
    private long pids;
    private Instance daemon = first();
    private long inTouchNanos = NEVER;

    /** When the last thread of the killed daemon ends. */
    private long endNanos = NEVER;

    private final class Instance implements Takeover.Processes {
        final long pid = ++pids;
        boolean killed;

        /** Null unless it is a successor that does not serve yet. */
        @Nullable
        Thread start;

        @Override
        public boolean take(Role role) {
            if (killed) {
                throw new CancellationException();
            }
            boolean taken = roles.computeIfAbsent(role, _ -> this) == this;
            if (taken && role == Role.DAEMON) {
                daemon = this;
            }
            return taken;
        }

        @Override
        public long daemon() {
            return daemon.pid;
        }

        @Override
        public boolean lives(long other) {
            return other == daemon.pid && !daemon.killed;
        }

        void end() {
            killed = true;
            roles.values().removeIf(holder -> holder == this);
            waiting.remove(this);
        }
    }

    Daemons(Cluster.Node node, long seed, Consumer<String> log) {
        this.node = node;
        this.random = new Random(seed);
        this.log = log;
    }

    private Instance first() {
        Instance process = new Instance();
        roles.put(Role.DAEMON, process);
        return process;
    }

    /** Whether the host is between two daemons. */
    boolean isRestarting() {
        return node.hasLeftLedger() || daemon.start != null;
    }

    /** A successor starts and waits for the end of the daemon. */
    void startSuccessor() {
        Instance process = new Instance();
        long predecessor = daemon.pid;
        long startNanos = random.nextLong(1 + random.nextLong(LONGEST_START_NANOS));
        waiting.add(process);
        process.start = node.host.threads().virtual(SUCCEEDING, () -> succeed(process, predecessor, startNanos));
    }

    /** A daemon that has not handed over goes on, without its successors. */
    void callOff() {
        if (!daemon.killed && !node.hasLeftLedger()) {
            List.copyOf(waiting).forEach(Instance::end);
        }
    }

    /** kill -9 of the daemon, of a successor that waits, or of both. The daemon's threads go on for that long. */
    void kill(long lingerNanos) {
        if (!waiting.isEmpty() && random.nextBoolean()) {
            waiting.getFirst().end();
            if (random.nextBoolean()) {
                return;
            }
        }
        if (node.isCut()) {
            return;
        }
        daemon.killed = true;
        if (lingerNanos == 0) {
            node.killDaemon();
        } else {
            endNanos = Math.min(endNanos, node.host.clock().nanoTime() + lingerNanos);
        }
    }

    /**
     * From the thread outside of the simulation.
     *
     * @param faults is told of a dead daemon
     */
    void look(long now, Faults faults) throws Exception {
        if (now >= endNanos && !node.isCut()) {
            endNanos = NEVER;
            // Swept up at the next look: one of its threads may be in a slow transfer, inside of a monitor.
            node.killDaemon();
        } else if (node.isCut()) {
            sweepUp(now, faults);
        } else if (node.isMounted() && hasLeader()) {
            inTouchNanos = now;
        }
        // Now and then two are started: only one of them may get the mount.
        while (daemon.killed && (waiting.isEmpty() || (waiting.size() == 1 && random.nextInt(8) == 0))) {
            startSuccessor();
        }
    }

    private void sweepUp(long now, Faults faults) throws Exception {
        endNanos = NEVER;
        daemon.killed = true;
        if (daemon.start != null) {
            node.abandon();
            return;
        }
        if (node.hasLeftLedger() && node.isMounted()) {
            faults.sweepUpDaemon(node);
        }
        daemon.end();
        if (node.hasLeftLedger() && now - inTouchNanos > IN_TOUCH_NANOS) {
            log.accept(node.name + " is given up");
            node.die();
        }
        if (!node.hasLeftLedger()) {
            // The host is dead. Its next mount has a first daemon.
            List.copyOf(waiting).forEach(Instance::end);
            daemon = first();
        }
    }

    private boolean hasLeader() {
        return !node.isPaused() && node.get().client().connections().stream().anyMatch(ConnectionStatus::greeted);
    }

    private void succeed(Instance process, long predecessor, long startNanos) {
        boolean serves = false;
        try {
            node.host.clock().sleep(startNanos);
            Takeover takeover = new Takeover(process, node.host.clock());
            Takeover.Result result = takeover.awaitDeath(predecessor);
            log.accept("successor " + process.pid + " on " + node.name + ": " + result);
            if (result == Takeover.Result.TAKEN || (result == Takeover.Result.STUCK && takeover.awaitEnd())) {
                waiting.remove(process);
                serves = true;
                serve(process);
            }
        } catch (CancellationException e) {
            log.accept("successor " + process.pid + " on " + node.name + " was killed");
        } catch (FsException e) {
            log.accept("the successor on " + node.name + " fails: " + e.getMessage());
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
        } finally {
            process.start = null;
            roles.remove(Role.SUCCESSOR, process);
            if (!serves) {
                process.end();
            }
        }
    }

    private void serve(Instance process) throws FsException {
        if (!node.isCut()) {
            throw new AssertionError(
                    "two daemons of " + node.name + " can write: " + process.pid + " and the one before it");
        }
        if (node.hasLeftLedger()) {
            node.succeed();
            log.accept(node.name + " has another daemon");
            // At once: a commit of its predecessor must not land after its own.
            Vfs vfs = node.vfs();
            vfs.setattr(Program.ROOT, Vfs.ROOT_INO, AttributeChanges.NONE.withMode(Tree.DIRECTORY_MODE));
            vfs.syncfs();
        }
    }
}
