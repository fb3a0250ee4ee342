package org.scoutfs.sim;

import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.PriorityQueue;
import java.util.Set;
import java.util.SplittableRandom;
import java.util.concurrent.TimeUnit;
import org.scoutfs.device.SharedDisk;
import org.scoutfs.device.SharedDisk.Operation;
import org.scoutfs.host.SimulatedNetwork;
import org.scoutfs.host.SimulatedNetwork.Traffic;
import org.scoutfs.mount.Cluster;
import org.scoutfs.mount.Cluster.Node;

/** Causes the failure of one episode and ends it. From the thread outside of the simulation. */
final class Breakage {
    private static final double LOST = 0.05;

    private final SimulatedNetwork net;
    private final List<Node> nodes;
    private final Episode episode;
    private final boolean shortTimeouts;
    private final SplittableRandom random;
    private final long startNanos;
    private final List<Node> failing = new ArrayList<>();
    private final List<String> details = new ArrayList<>();
    private final PriorityQueue<Due> due = new PriorityQueue<>(Comparator.comparingLong(Due::nanos));
    private boolean onlyDataDevice;

    private record Due(long nanos, Runnable action) {}

    Breakage(Cluster cluster, List<Node> nodes, Episode episode, boolean shortTimeouts) {
        this.net = cluster.simulation.net();
        this.nodes = nodes;
        this.episode = episode;
        this.shortTimeouts = shortTimeouts;
        this.random = new SplittableRandom(episode.seed());
        this.startNanos = cluster.simulation.clock().nanoTime();
    }

    /** @param victim ignored by failures that hit all */
    void begin(Node victim, Node leader) {
        long millis = episode.millis();
        switch (episode.failure()) {
            case POWER_LOSS -> victim.powerOff();
            case CRASH -> victim.die();
            case FREEZE, PAUSE -> {
                victim.pause();
                at(millis, victim::wake);
            }
            case DEVICES_HANG -> breakDevices(List.of(victim), true, 0);
            case DEVICES_FAIL -> breakDevices(List.of(victim), false, 0);
            case CUT_OFF, IDLE_CUT_OFF -> cutOff(victim);
            case CANNOT_SEND -> block(victim, true, false, Traffic.UDP, Traffic.TCP);
            case CANNOT_RECEIVE -> block(victim, false, true, Traffic.UDP, Traffic.TCP);
            case NO_UDP -> blockSomeDirection(victim, Traffic.UDP);
            case NO_TCP -> blockSomeDirection(victim, Traffic.TCP);
            case LARGE_PACKETS_LOST -> blockSomeDirection(victim, Traffic.LARGE_SEGMENTS);
            case FLAPPING_LINK -> flap(victim);
            case APART_FROM_LEADER -> net.partition(victim.address(), leader.address());
            case DEAF -> block(victim, false, true, Traffic.UDP);
            case SLOW_DEVICES -> slowDown(victim);
            case CLOCK_JUMP -> victim.clock.drift(1, TimeUnit.HOURS.toNanos(random.nextBoolean() ? 1 : -24));
            case PACKET_LOSS -> net.datagramFaults(LOST, 0);
            case RESTART, REMOUNT -> {}
            case NETWORK_OUTAGE -> nodes.forEach(this::cutOff);
            case STORAGE_HANGS -> breakStorage(true);
            case STORAGE_FAILS -> breakStorage(false);
            case NETWORK_AND_STORAGE_OUTAGE -> {
                nodes.forEach(this::cutOff);
                breakStorage(random.nextBoolean());
            }
        }
        at(millis, () -> {
            net.heal();
            net.datagramFaults(0, 0);
            victim.clock.drift(1, 0);
        });
    }

    /** What the seed has decided. */
    List<String> details() {
        return details;
    }

    /** Whether the devices of this host return errors in this episode. */
    boolean failsDevicesOf(Node node) {
        return failing.contains(node);
    }

    boolean breaksOnlyDataDevice() {
        return onlyDataDevice;
    }

    boolean isOver() {
        return due.isEmpty();
    }

    /** When {@link #step} is to be called; the failure is not over. */
    long nextNanos() {
        return due.element().nanos;
    }

    void step() {
        due.remove().action.run();
    }

    /** Ends the failure now. */
    void end() {
        while (!isOver()) {
            step();
        }
    }

    private void at(long millis, Runnable action) {
        due.add(new Due(startNanos + TimeUnit.MILLISECONDS.toNanos(millis), action));
    }

    private void cutOff(Node node) {
        block(node, true, true, Traffic.UDP, Traffic.TCP);
    }

    private void blockSomeDirection(Node node, Traffic traffic) {
        int direction = random.nextInt(3);
        details.add(List.of("both directions", "outgoing", "incoming").get(direction));
        block(node, direction != 2, direction != 1, traffic);
    }

    private void block(Node node, boolean outgoing, boolean incoming, Traffic... kinds) {
        for (Node other : nodes) {
            for (Traffic traffic : kinds) {
                if (other != node && outgoing) {
                    net.block(node.address(), other.address(), traffic);
                }
                if (other != node && incoming) {
                    net.block(other.address(), node.address(), traffic);
                }
            }
        }
    }

    private void flap(Node node) {
        long down = random.nextLong(500, 12_000);
        long up = random.nextLong(200, 5_000);
        details.add(down + " ms down, " + up + " ms up");
        for (long start = 0; start + down < episode.millis(); start += down + up) {
            at(start, () -> cutOff(node));
            at(start + down, net::heal);
        }
    }

    private void slowDown(Node node) {
        long millis = random.nextLong(20, shortTimeouts ? 500 : 3_000);
        details.add(millis + " ms for each transfer");
        node.devices().forEach(device -> device.slow(node.host.clock(), TimeUnit.MILLISECONDS.toNanos(millis)));
        at(episode.millis(), node::healDevices);
    }

    /** The paths of the hosts come back one after the other, well within the device timeout. */
    private void breakStorage(boolean hang) {
        breakDevices(nodes, hang, random.nextInt(4) == 0 ? 0 : shortTimeouts ? 2_000 : 20_000);
    }

    private void breakDevices(List<Node> hosts, boolean hang, long maxLagMillis) {
        int which = Math.min(random.nextInt(4), 2);
        onlyDataDevice = which == 1;
        Set<Operation> operations =
                random.nextInt(4) == 0 ? Set.of(Operation.WRITE, Operation.FLUSH) : Set.of(Operation.values());
        details.add((operations.contains(Operation.READ) ? "transfers" : "writes") + " of "
                + List.of("metadata", "data", "both devices").get(which) + (hang ? " hang" : " fail"));
        for (Node node : hosts) {
            for (SharedDisk.Opened device :
                    which == 2 ? node.devices() : List.of(node.devices().get(which))) {
                if (hang) {
                    device.hang(node.host.clock(), operations);
                } else {
                    operations.forEach(operation -> device.fail(operation, 1));
                    failing.add(node);
                }
            }
            long lag = random.nextLong(maxLagMillis + 1);
            if (lag > 0) {
                details.add(node.name + " " + lag + " ms longer");
            }
            at(episode.millis() + lag, node::healDevices);
        }
    }
}
