package org.scoutfs.sim;

import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.concurrent.TimeUnit;
import org.scoutfs.device.SharedDisk;
import org.scoutfs.error.Errno;
import org.scoutfs.host.SimulatedNetwork;
import org.scoutfs.mount.Cluster;
import org.scoutfs.vfs.Vfs;

/** Causes faults and takes them away. From the thread outside of the simulation. */
final class Faults {
    private static final long LONGEST_DELAY_NANOS = TimeUnit.MILLISECONDS.toNanos(50);
    private static final long LINGER_NANOS = TimeUnit.MILLISECONDS.toNanos(100);
    private static final double LOST = 0.3;
    private static final double DOUBLED = 0.2;

    /** These also befall a host that is between two daemons. */
    private static final Set<Fault.Kind> DEADLY =
            Set.of(Fault.Kind.KILL, Fault.Kind.KILL_AT_WRITE, Fault.Kind.CRASH, Fault.Kind.POWER);

    private final Cluster cluster;
    private final List<Cluster.Node> nodes;
    private final List<Daemons> daemons;
    private final Crowd crowd;
    private final Set<Cluster.Node> dead = new HashSet<>();
    private final Set<Cluster.Node> leaving = new HashSet<>();

    /** Whose devices have failed in this round. */
    private final Set<Cluster.Node> failing = new HashSet<>();

    private final Set<Cluster.Node> handingOver = new HashSet<>();
    private boolean mayFence;
    private boolean full;
    private boolean crowded;

    /** @param daemons of each node */
    Faults(Cluster cluster, List<Cluster.Node> nodes, List<Daemons> daemons, Crowd crowd) {
        this.daemons = daemons;
        this.crowd = crowd;
        this.cluster = cluster;
        this.nodes = nodes;
    }

    /** Whether a call may fail like this although it could be done. */
    boolean explain(Errno error, Cluster.Node node, Change change) {
        return error == Errno.EIO && mayFail(node)
                || error == Errno.ENOSPC && (crowded || full && change.kind() == Change.Kind.WRITE);
    }

    /** Whether there may be no room for data in this round. */
    boolean mayBeFull() {
        return full;
    }

    /** Whether there may be no room for metadata in this round. */
    boolean isCrowded() {
        return crowded;
    }

    /** A new round begins. */
    void begin() {
        crowded = false;
        full = false;
        failing.clear();
    }

    void cause(Fault fault) throws Exception {
        Cluster.Node node = nodes.get(fault.node());
        Cluster.Node other = nodes.get(fault.other());
        SimulatedNetwork net = cluster.simulation.net();
        mayFence |= !Fault.Kind.RESTARTS.contains(fault.kind()) && !Fault.Kind.HARMLESS.contains(fault.kind());
        if ((!node.isMounted() || node.isCut()) && !(cluster.lasting && DEADLY.contains(fault.kind()))) {
            return;
        }
        switch (fault.kind()) {
            case CRASH -> node.die();
            case CRASH_AT_WRITE -> node.dieAfterWrites(fault.amount());
            case PARTITION -> {
                if (node != other) {
                    net.partition(node.address(), other.address());
                }
            }
            case MUTE -> {
                if (node != other) {
                    net.block(node.address(), other.address());
                }
            }
            case RESET -> net.reset(node.address());
            case LOSS -> {
                net.datagramFaults(LOST, DOUBLED);
                net.delays(Cluster.SHORTEST_DELAY_NANOS, LONGEST_DELAY_NANOS);
            }
            case SLOW_DISK -> node.slowMetadata(TimeUnit.MICROSECONDS.toNanos(fault.amount()));
            case READ_ERRORS -> failDevices(node, SharedDisk.Operation.READ, fault.amount());
            case WRITE_ERRORS -> failDevices(node, SharedDisk.Operation.WRITE, fault.amount());
            case FLUSH_ERRORS -> failDevices(node, SharedDisk.Operation.FLUSH, fault.amount());
            case STALL -> node.stallDevices();
            case PAUSE -> node.pause();
            case CLOCK -> node.clock.drift(fault.amount() / 100.0, TimeUnit.MINUTES.toNanos(fault.amount() - 150L));
            case POWER -> cluster.losePower();
            case FULL -> {
                full = true;
                Vfs vfs = node.vfs();
                node.host.threads().virtual("filling", () -> FullDisk.fill(vfs, fault.number()));
            }
            case CROWD -> {
                crowded = true;
                crowd.arrive();
            }
            case UNMOUNT -> leave(node);
            case MAINTENANCE -> maintain();
            case KILL -> daemons.get(fault.node()).kill(fault.amount() % 2 * fault.amount() * LINGER_NANOS);
            case KILL_AT_WRITE -> node.killDaemonAfterWrites(fault.amount());
            case HAND_OVER -> {
                daemons.get(fault.node()).startSuccessor();
                handingOver.add(node);
            }
        }
    }

    private void failDevices(Cluster.Node node, SharedDisk.Operation operation, int every) {
        node.failDevices(operation, every);
        failing.add(node);
    }

    /** Whether calls on this host may fail with EIO, because its devices did in this round. */
    boolean mayFail(Cluster.Node node) {
        return failing.contains(node);
    }

    private void maintain() {
        for (Cluster.Node node : nodes) {
            if (node.isMounted() && !node.isCut() && !node.isPaused()) {
                node.get().triggers().arm("trans_commit_ahead");
                if (node.leads()) {
                    node.get().triggers().arm("log_merge_force_finalize_ours");
                    node.get().triggers().arm("srch_force_log_rotate");
                }
            }
        }
    }

    /** Network and disks are as they should be. Who is dead stays so. */
    void end() {
        handingOver.clear();
        daemons.forEach(Daemons::callOff);
        cluster.simulation.net().heal();
        cluster.simulation.net().datagramFaults(0, 0);
        cluster.simulation.net().delays(Cluster.SHORTEST_DELAY_NANOS, Cluster.LONGEST_DELAY_NANOS);
        for (Cluster.Node node : nodes) {
            if (node.isMounted() || cluster.lasting) {
                node.healDevices();
                node.clock.drift(1, 0);
                node.liveOn();
                node.wake();
            }
        }
    }

    /** A host dies, or is found to be dead. */
    void kill(Cluster.Node node) throws Exception {
        node.crash();
        dead.add(node);
    }

    /** Its daemon was found to be dead; the ledger stays. */
    void sweepUpDaemon(Cluster.Node node) throws Exception {
        node.sweepUp();
        dead.add(node);
    }

    /** Whether the daemon is to hand over now; true once. */
    boolean handsOver(Cluster.Node node) {
        return handingOver.remove(node);
    }

    /** Whether anything has happened for which a mount may be fenced. */
    boolean mayFence() {
        return mayFence;
    }

    /** A mount is to end and to come back after this round. */
    void leave(Cluster.Node node) {
        leaving.add(node);
    }

    boolean anyDead() {
        return !dead.isEmpty();
    }

    /** Who has died since this was asked last. */
    Set<Cluster.Node> takeDead() {
        Set<Cluster.Node> taken = Set.copyOf(dead);
        dead.clear();
        return taken;
    }

    /** Who is to unmount. */
    Set<Cluster.Node> takeLeaving() {
        Set<Cluster.Node> taken = Set.copyOf(leaving);
        leaving.clear();
        return taken;
    }
}
