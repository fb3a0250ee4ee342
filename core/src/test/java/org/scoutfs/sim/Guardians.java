package org.scoutfs.sim;

import java.util.HashMap;
import java.util.Map;
import java.util.Random;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import org.scoutfs.error.FsException;
import org.scoutfs.fs.AttributeChanges;
import org.scoutfs.mount.Cluster;
import org.scoutfs.net.ConnectionStatus;
import org.scoutfs.vfs.Vfs;

/** Gives mounts whose daemon is dead another one, as their guardians do. From the thread outside of the simulation. */
final class Guardians {
    /** The name of the threads that mount. */
    static final String SUCCEEDING = "succeeding";

    private static final long LONGEST_START_NANOS = TimeUnit.SECONDS.toNanos(1);

    /** A successor gives up if its mount has had no leader for so long: the cluster may be fencing it. */
    private static final long IN_TOUCH_NANOS = TimeUnit.SECONDS.toNanos(18);

    private final Faults faults;
    private final Random random;
    private final Consumer<String> log;
    private final Map<Cluster.Node, Thread> starting = new HashMap<>();
    private final Map<Cluster.Node, Long> inTouch = new HashMap<>();

    Guardians(Faults faults, long seed, Consumer<String> log) {
        this.faults = faults;
        this.random = new Random(seed);
        this.log = log;
    }

    /** Whether the host is between two daemons. */
    boolean isRestarting(Cluster.Node node) {
        return node.hasLeftLedger() || starting.containsKey(node);
    }

    void look(Cluster.Node node, long now) throws Exception {
        Thread successor = starting.get(node);
        if (successor != null && successor.isAlive()) {
            if (node.isCut()) {
                node.abandon();
            }
            return;
        }
        starting.remove(node);
        if (!node.hasLeftLedger()) {
            if (node.isMounted() && hasLeader(node)) {
                inTouch.put(node, now);
            }
            return;
        }
        if (node.isMounted()) {
            faults.sweepUpDaemon(node);
        }
        if (now - inTouch.getOrDefault(node, now) > IN_TOUCH_NANOS) {
            log.accept(node.name + " is given up");
            node.die();
            return;
        }
        long startNanos = random.nextLong(1 + random.nextLong(LONGEST_START_NANOS));
        starting.put(node, node.host.threads().virtual(SUCCEEDING, () -> succeed(node, startNanos)));
    }

    private static boolean hasLeader(Cluster.Node node) {
        return !node.isPaused() && node.get().client().connections().stream().anyMatch(ConnectionStatus::greeted);
    }

    private void succeed(Cluster.Node node, long startNanos) {
        try {
            node.host.clock().sleep(startNanos);
            if (node.hasLeftLedger()) {
                node.succeed();
                log.accept(node.name + " has another daemon");
                // At once: a commit of its predecessor must not land after its own.
                Vfs vfs = node.vfs();
                vfs.setattr(Program.ROOT, Vfs.ROOT_INO, AttributeChanges.NONE.withMode(Tree.DIRECTORY_MODE));
                vfs.syncfs();
            }
        } catch (FsException e) {
            log.accept("the successor on " + node.name + " fails: " + e.getMessage());
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
        }
    }
}
