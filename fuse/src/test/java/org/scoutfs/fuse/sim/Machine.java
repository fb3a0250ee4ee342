package org.scoutfs.fuse.sim;

import java.nio.file.Path;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.SplittableRandom;
import java.util.TreeMap;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;
import org.scoutfs.error.FsException;
import org.scoutfs.fs.InodeTable;
import org.scoutfs.fuse.FuseMount;
import org.scoutfs.fuse.FuseOptions;
import org.scoutfs.fuse.SessionEnd;
import org.scoutfs.fuse.linux.RaceListener;
import org.scoutfs.fuse.linux.SimulatedKernel;
import org.scoutfs.fuse.linux.SystemCalls;
import org.scoutfs.host.Uninterruptibly;
import org.scoutfs.host.WallTime;
import org.scoutfs.mount.Cluster;
import org.scoutfs.sim.Finding;
import org.scoutfs.vfs.Vfs;

/** One host: the real engine, the real FUSE module above it, and a model of the kernel above that. */
final class Machine implements RaceListener {
    /** Counters of the FUSE module that stay at 0. */
    private static final List<String> DEFECTS =
            List.of("fuse_unexpected_failures", "fuse_malformed_requests", "fuse_barriers_given_up");

    /** The daemon has to take back old attributes of an evicted inode within this time. */
    private static final long REVIVED_NANOS = 500_000_000;

    final Setup.Host setup;
    final SimulatedKernel kernel;

    WatchedEngine.Stalls engineStalls = (_, _) -> 0;

    private final String name;
    private final Cluster.Node node;
    private final FuseOptions options;
    private final Truth truth;
    private final Watch watch;

    /** The last moment at which the kernel has dropped a reply, by inode number. */
    private final Map<Long, Long> notBelieved = new HashMap<>();

    /**
     * The last moment at which an inode has had the attributes of before its eviction; the latest of all while it has.
     */
    private final Map<Long, Long> revived = new HashMap<>();

    /** Since when it has some that are not true any more, by {@link Watch#runNanos}. */
    private final Map<Long, Long> revivedNanos = new TreeMap<>();

    private @Nullable FuseMount fuse;
    private long preemptedNanos;

    Machine(
            String name,
            Setup.Host setup,
            Cluster.Node node,
            SimulatedKernel kernel,
            FuseOptions options,
            Truth truth,
            Watch watch) {
        this.name = name;
        this.setup = setup;
        this.node = node;
        this.kernel = kernel;
        this.options = options;
        this.truth = truth;
        this.watch = watch;
        if (watch.isLogging()) {
            kernel.trace(line -> watch.tell(name + "      " + line));
        }
    }

    String name() {
        return name;
    }

    @Override
    public void notBelieved(long ino) {
        notBelieved.put(ino, truth.now());
    }

    @Override
    public void cutLate(long ino) {
        truth.rollBack(ino, Limit.CUT_TOO_LATE);
    }

    long refusedReads() {
        return node.get().counters().get("fuse_reads_refused").get();
    }

    @Override
    public void revived(SystemCalls.Stat attributes) {
        revived.put(attributes.ino(), Long.MAX_VALUE);
        Node file = truth.find(attributes.ino());
        if (file != null && !Looks.isTrue(file, attributes, truth.now())) {
            revivedNanos.put(attributes.ino(), watch.runNanos());
        }
    }

    @Override
    public void forgotten(long ino) {
        revivedNanos.remove(ino);
        revived.computeIfPresent(ino, (_, moment) -> Math.min(moment, truth.now()));
    }

    /** Whether the kernel has had attributes of before an eviction since that moment. */
    boolean hasRevived(Node node, long since) {
        return revived.getOrDefault(node.ino, 0L) > since;
    }

    /**
     * Whether it has, or has dropped a reply about the node since that moment; about any if its number is not known.
     */
    boolean hasNotBelieved(Node node, long since) {
        return hasRevived(node, since)
                || (node.ino == 0
                        ? notBelieved.values().stream().anyMatch(moment -> moment > since)
                        : notBelieved.getOrDefault(node.ino, 0L) > since);
    }

    /** Runs in the simulation, as all that follows. */
    void mount(Echoes echoes, SplittableRandom random) throws Exception {
        kernel.listen(this);
        node.mount();
        WatchedEngine engine = new WatchedEngine(this, node.vfs(), truth, watch, echoes, random, this::preempt);
        SessionEnd end = new SessionEnd() {
            @Override
            public void ended(boolean orderly) {
                if (!orderly) {
                    watch.found("the mount of " + name + " has ended by force");
                }
            }

            @Override
            public void failed(Throwable failure) {
                watch.found("a request has failed on " + name + ": " + Processes.stack(failure));
            }
        };
        fuse = FuseMount.serve(
                kernel,
                engine.asVfs(),
                Path.of("/" + name),
                options,
                end,
                node.host,
                node.get().counters());
    }

    private void preempt(long nanos) {
        preemptedNanos += nanos;
        Uninterruptibly.await(() -> node.host.clock().sleep(nanos));
    }

    /** The sum of all times for which threads of this host had no processor. */
    long preemptedNanos() {
        return preemptedNanos + kernel.preemptedNanos();
    }

    Caller newCaller(Processes processes, String thread, int uid) {
        SystemCalls calls = kernel.newThread(thread, uid, uid);
        return new Caller(truth, processes, this, uid, watch.around(SystemCalls.class, calls, name + " " + thread));
    }

    Door besideKernel() {
        return watch.around(Door.class, engine(), name + " engine");
    }

    EngineDoor engine() {
        return new EngineDoor("the engine of " + name, node.get().vfs());
    }

    Thread start(String thread, Runnable body) {
        return node.host.threads().virtual(name + " " + thread, body);
    }

    /** The time that the engine gives to what it changes now. */
    long stampNanos() {
        WallTime now = node.host.clock().coarseWallTime();
        return TimeUnit.SECONDS.toNanos(now.seconds()) + now.nanos();
    }

    /** What has to hold at every moment. */
    void judge() {
        kernel.violations().forEach(violation -> watch.found("the kernel of " + name + " objects: " + violation));
        revivedNanos.forEach((ino, since) -> {
            if (watch.runNanos() - since > REVIVED_NANOS) {
                watch.found("stale attributes: " + name + " keeps those of inode " + ino + " from before its eviction");
            }
        });
        if (node.isMounted()) {
            for (String counter : DEFECTS) {
                if (node.get().counters().get(counter).get() > 0) {
                    watch.found(name + " counts " + counter + "; -Dscoutfs.log=true shows the log");
                }
            }
        }
    }

    /** Called when the kernel has no inode any more: the engine has got everything back. */
    void judgeGivenBack(String when) throws Finding {
        InodeTable inodes = node.get().vfs().fileSystem().context().inodes();
        List<Long> used = truth.numbers().stream()
                .filter(ino -> ino != Vfs.ROOT_INO && inodes.inUse(ino))
                .toList();
        long lookedUp = inodes.lookups().size() - (inodes.lookups().get(Vfs.ROOT_INO) > 0 ? 1 : 0);
        if (lookedUp != 0 || !used.isEmpty()) {
            throw new Finding("not given back: %s, %s has lookups of %d inodes and uses %s"
                    .formatted(when, name, lookedUp, used));
        }
    }

    void unmountKernel() throws FsException, InterruptedException {
        FuseMount mounted = Objects.requireNonNull(fuse);
        mounted.unmount(false);
        mounted.awaitUnmounted();
        fuse = null;
    }

    void unmountEngine() throws FsException {
        node.unmount();
    }

    /** After a finding: all calls fail. */
    void abort() {
        if (fuse != null) {
            fuse.force();
        }
    }
}
