package org.scoutfs.sim;

import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;
import org.scoutfs.error.Errno;
import org.scoutfs.error.FsException;
import org.scoutfs.fs.OpenFile;
import org.scoutfs.mount.Cluster;
import org.scoutfs.mount.Mount;
import org.scoutfs.vfs.Vfs;

/**
 * What runs on the hosts: on each a program that makes its changes and compares the answers with the trees, and one
 * that looks around. Threads of the simulation, which run one at a time.
 */
final class Programs {
    /** Names of the threads. */
    static final String CHANGES = "changes";

    static final String LOOKS = "looks";

    private static final long PAUSE_NANOS = TimeUnit.MILLISECONDS.toNanos(250);

    /** What has to be there, by group. */
    final Map<Integer, Tree> trees = new HashMap<>();

    private final Faults faults;
    private final Consumer<String> log;
    private final Map<Cluster.Node, Uncertain> uncertain = new HashMap<>();
    private final List<Finding> findings = new ArrayList<>();
    private boolean lookAround;
    private boolean stopped;
    private int done;

    Programs(int groups, Faults faults, Consumer<String> log) {
        this.faults = faults;
        this.log = log;
        for (int group = 0; group < groups; group++) {
            trees.put(group, new Tree());
        }
    }

    /** What was found first. */
    void check() throws Finding {
        if (!findings.isEmpty()) {
            throw findings.getFirst();
        }
    }

    /** Changes that were made. */
    int done() {
        return done;
    }

    /** What a host may lose if it dies. */
    Uncertain changesOf(Cluster.Node node) {
        return uncertain.computeIfAbsent(node, key -> new Uncertain());
    }

    void lookAround(boolean wanted) {
        lookAround = wanted;
    }

    /** The rest does not count: the cluster is being taken down. */
    void stop() {
        stopped = true;
        lookAround = false;
    }

    /** Starts the programs of a host for a round; they end by themselves, and when their mount does. */
    void begin(Cluster.Node node, List<Change> changes, long seed) {
        Mount mount = node.get();
        node.host.threads().virtual(CHANGES, () -> {
            try {
                change(node, mount, changes, new Random(seed));
            } catch (InterruptedException e) {
                Thread.currentThread().interrupt();
            } catch (Finding finding) {
                findings.add(finding);
            }
        });
        node.host.threads().virtual(LOOKS, () -> {
            try {
                Random choice = new Random(seed + 1);
                while (lookAround && !isGone(node, mount)) {
                    node.host.clock().sleep(choice.nextLong(TimeUnit.MILLISECONDS.toNanos(800)));
                    look(node, mount, choice);
                }
            } catch (InterruptedException e) {
                Thread.currentThread().interrupt();
            }
        });
    }

    /** Whether a mount has ended, or was taken away. */
    static boolean isGone(Cluster.Node node, Mount mount) {
        return !node.isMounted() || node.get() != mount || node.isCut();
    }

    private void change(Cluster.Node node, Mount mount, List<Change> changes, Random pauses)
            throws Finding, InterruptedException {
        Program program = new Program(mount.vfs());
        Uncertain mine = changesOf(node);
        for (Change change : changes) {
            node.host.clock().sleep(pauses.nextLong(TimeUnit.MILLISECONDS.toNanos(500)));
            if (stopped || isGone(node, mount)) {
                return;
            }
            if (faults.handsOver(node) && handOver(node, mount)) {
                return;
            }
            Tree tree = trees.get(change.group());
            if (tree == null) {
                throw new IllegalStateException();
            }
            Tree before = tree.copy();
            mine.begins(change, before);
            Errno wanted = tree.apply(change);
            Errno got = null;
            try {
                program.run(change);
            } catch (FsException e) {
                got = e.errno();
            }
            log.accept(change + " on " + node.name + ": " + text(got));
            if (got == null
                    && change.kind() == Change.Kind.SYNC
                    && !stopped
                    && node.isMounted()
                    && node.get() == mount) {
                // Also if the host was fenced meanwhile: it must not say so unless it is true.
                mine.synced();
            }
            if (stopped || isGone(node, mount)) {
                return;
            }
            if (got != null && faults.explain(got, node, change)) {
                if (!learn(node, mount, change, before)) {
                    return;
                }
            } else if (got != wanted) {
                throw new Finding("step %s on %s: %s instead of %s; before:%s"
                        .formatted(change, node.name, text(got), text(wanted), before));
            }
            done++;
        }
    }

    /** @return false if the commit fails, and the daemon goes on */
    private boolean handOver(Cluster.Node node, Mount mount) {
        try {
            mount.vfs().fsync(Vfs.ROOT_INO);
        } catch (FsException e) {
            return isGone(node, mount);
        }
        if (!isGone(node, mount)) {
            changesOf(node).synced();
            node.killDaemon();
        }
        return true;
    }

    /**
     * Looks what a call has done that failed because of a device.
     *
     * @return whether the mount is still there
     */
    private boolean learn(Cluster.Node node, Mount mount, Change change, Tree before)
            throws Finding, InterruptedException {
        while (true) {
            try {
                Seen seen = Seen.by(mount.vfs(), group -> group == change.group());
                Tree after = trees.get(change.group());
                Tree now = after == null ? null : HalfDone.of(change, before, after, seen);
                if (stopped || isGone(node, mount)) {
                    return false;
                }
                if (now == null) {
                    throw new Finding(
                            "step %s on %s: failed, and left neither what was there nor what it was to make: %s; before:%s"
                                    .formatted(
                                            change,
                                            node.name,
                                            seen.difference(change.group(), before, value -> false),
                                            before));
                }
                trees.put(change.group(), now);
                return true;
            } catch (FsException e) {
                if (stopped || isGone(node, mount)) {
                    return false;
                }
                if (e.errno() != Errno.EIO || !faults.mayFail(node)) {
                    throw new Finding("a look on " + node.name + " fails: " + e.getMessage(), e);
                }
                node.host.clock().sleep(PAUSE_NANOS);
            }
        }
    }

    private static String text(@Nullable Errno errno) {
        return errno == null ? "success" : errno.name();
    }

    /** Looks at names that others change, without knowing what to expect, and keeps what it finds open for a while. */
    private void look(Cluster.Node node, Mount mount, Random choice) throws InterruptedException {
        Vfs vfs = mount.vfs();
        try {
            List<String> names = Seen.names(vfs, Vfs.ROOT_INO);
            String name = names.get(choice.nextInt(names.size()));
            long ino =
                    vfs.lookup(Program.ROOT, Vfs.ROOT_INO, Program.bytes(name)).ino();
            try {
                OpenFile open = vfs.open(Program.ROOT, ino, 0);
                node.host.clock().sleep(choice.nextLong(TimeUnit.MILLISECONDS.toNanos(800)));
                vfs.release(open);
            } finally {
                vfs.forget(ino, 1);
            }
        } catch (FsException e) {
            boolean expected = e.errno() == Errno.ENOENT || e.errno() == Errno.EIO && faults.mayFail(node);
            if (!expected && !stopped && !isGone(node, mount)) {
                findings.add(new Finding("a look on " + node.name + " fails: " + e.getMessage(), e));
            }
        }
    }
}
