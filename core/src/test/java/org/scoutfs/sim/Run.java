package org.scoutfs.sim;

import java.io.IOException;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.concurrent.Callable;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import org.scoutfs.check.CheckReport;
import org.scoutfs.mount.Cluster;
import org.scoutfs.mount.Mount;

/** One plan carried out. */
final class Run implements AutoCloseable {
    /** Faults are over: so long may calls take that began before. */
    private static final long TIMEOUT_SECONDS = 600;

    private static final long TIMEOUT_NANOS = TimeUnit.SECONDS.toNanos(TIMEOUT_SECONDS);

    private static final long STEP_NANOS = TimeUnit.MILLISECONDS.toNanos(250);
    private static final int MEMBERS_MAX = 3;
    private static final long FORMAT_VERSION = 2;

    private final Plan plan;
    private final int members;
    private final Consumer<String> log;
    private final Random random;
    private final Cluster cluster;
    private final Crowd crowd;
    private final Faults faults;
    private final Watch watch = new Watch();
    private final List<Cluster.Node> nodes = new ArrayList<>();
    private final Programs programs;
    private final List<Daemons> daemons = new ArrayList<>();
    private boolean withLocks;
    private @Nullable LockPrograms locks;

    Run(Plan plan, Consumer<String> log) throws Exception {
        this.plan = plan;
        this.log = log;
        this.random = new Random(plan.seed());
        this.members = plan.mounts() < MEMBERS_MAX ? 1 : MEMBERS_MAX;
        this.cluster = new Cluster(plan.seed(), members, FORMAT_VERSION, Crowd.metaBytes(plan.mounts()));
        for (int i = 0; i < plan.mounts(); i++) {
            nodes.add(i < members ? cluster.member(i) : cluster.client());
            daemons.add(new Daemons(nodes.getLast(), plan.seed() * plan.mounts() + i, this::tell));
        }
        this.crowd = new Crowd(cluster, plan.mounts());
        this.faults = new Faults(cluster, nodes, daemons, crowd);
        this.programs = new Programs(Plan.groups(plan.mounts()), faults, this::tell);
        cluster.lasting = plan.restarts();
    }

    /** Before {@link #run}. */
    void makeSecure() throws IOException {
        cluster.makeSecure(plan.seed());
    }

    /** Before {@link #run}. */
    void addLocks() {
        withLocks = true;
    }

    SortedMap<String, Integer> events() {
        return locks == null ? new TreeMap<>() : locks.model.events;
    }

    /** Changes that were made. */
    int done() {
        return programs.done();
    }

    /** How much time has passed in the cluster. */
    long virtualNanos() {
        return cluster.simulation.clock().nanoTime();
    }

    void run() throws Exception {
        mountMissing();
        cluster.run(() -> {
            for (String directory : Plan.DIRECTORIES) {
                if (!directory.isEmpty()) {
                    new Program(nodes.getFirst().vfs())
                            .run(new Change(-1, -1, Change.Kind.MKDIR, directory.replace("/", ""), "", 0, 0, 0));
                }
            }
            nodes.getFirst().vfs().syncfs();
        });
        if (withLocks) {
            locks = new LockPrograms(cluster, nodes, nodes, plan.seed(), log == Scenario.SILENT ? null : this::tell);
        }
        for (int round = 0; round < plan.rounds().size(); round++) {
            tell("round " + round);
            try {
                round(round, plan.rounds().get(round));
            } catch (Finding finding) {
                throw new Finding("round " + round + ": " + finding.getMessage(), finding);
            }
        }
        cluster.together(nodes.stream().map(this::leave).toList(), TIMEOUT_SECONDS);
        checkLocks();
        checkVolume(cluster, "after all mounts have ended");
    }

    private void round(int round, List<Step> steps) throws Exception {
        programs.lookAround(true);
        faults.begin();
        for (int i = 0; i < nodes.size(); i++) {
            Cluster.Node node = nodes.get(i);
            programs.changesOf(node).synced();
            int owner = i;
            List<Change> changes = new ArrayList<>();
            for (Step step : steps) {
                if (step instanceof Change change && plan.owner(change.group(), round) == owner) {
                    changes.add(change);
                }
            }
            programs.begin(node, changes, random.nextLong());
        }
        long start = virtualNanos();
        List<Fault> due = new ArrayList<>();
        for (Step step : steps) {
            if (step instanceof Fault fault) {
                due.add(fault);
            }
        }
        due.sort(Comparator.comparingLong(Fault::atMillis));
        for (Fault fault : due) {
            let(start + TimeUnit.MILLISECONDS.toNanos(fault.atMillis()) - virtualNanos());
            stirLocks();
            tell(fault.toString());
            faults.cause(fault);
        }
        // What a fault does takes effect before it is over.
        let(due.isEmpty() ? 0 : random.nextLong(TimeUnit.SECONDS.toNanos(20)));
        faults.end();
        // Who was fenced meanwhile does not know it yet.
        let(random.nextLong(TimeUnit.SECONDS.toNanos(3)));
        checkMembers();
        end();
    }

    /** No fault ends a member's part in the quorum while its mount lives. */
    private void checkMembers() throws Finding {
        for (Cluster.Node node : nodes) {
            if (node.isMounted() && !node.isCut() && node.get().quorumFailure() != null) {
                throw new Finding(
                        node.name + " is out of the quorum: " + node.get().quorumFailure());
            }
        }
    }

    /** Faults are over: everybody gets on, and all mounts show what has to be there. */
    private void end() throws Exception {
        if (plan.restarts()) {
            await(Daemons.SUCCEEDING);
        }
        if (faults.mayBeFull()) {
            await("filling");
            onAny("removal of a large file", node -> FullDisk.empty(node.vfs()));
        }
        await(Programs.CHANGES);
        if (faults.isCrowded()) {
            await(Crowd.ARRIVING);
            disperse();
        }
        programs.lookAround(false);
        await(Programs.LOOKS);
        if (locks != null) {
            locks.beginCalmPhase();
            await(LockPrograms.CALM);
        }
        do {
            bury();
            settle();
        } while (!agree());
        if (faults.mayBeFull() || faults.isCrowded()) {
            for (Cluster.Node node : nodes) {
                ask(
                        node,
                        "write when there is room again",
                        () -> FullDisk.hasRoom(node.vfs(), node.host.clock(), "room-" + virtualNanos()));
            }
        }
        for (Cluster.Node node : faults.takeLeaving()) {
            stirLocks();
            cluster.together(List.of(leave(node)), TIMEOUT_SECONDS);
            // At once: the last member but one would have to wait for it.
            mountMissing();
        }
    }

    /** Threads of this name get on, whoever dies late. */
    private void await(String name) throws Exception {
        long limit = virtualNanos() + TIMEOUT_NANOS;
        while (bury() || threads(name).findAny().isPresent()) {
            if (virtualNanos() > limit) {
                String stack = threads(name)
                        .map(thread -> Arrays.toString(thread.getStackTrace()))
                        .collect(Collectors.joining("\n"));
                throw new Finding("some " + name + " do not get on although all faults are over:\n" + stack);
            }
            let(STEP_NANOS);
        }
    }

    private Stream<Thread> threads(String name) {
        return cluster.simulation.liveThreads().stream()
                .filter(thread -> thread.getName().equals(name));
    }

    /** Whether all mounts show what has to be there, and all is on the disk; not if one of them died meanwhile. */
    private boolean agree() throws Exception {
        Cluster.Node first = nodes.get(random.nextInt(nodes.size()));
        if (!shows(first)) {
            return false;
        }
        for (Cluster.Node node : nodes) {
            if (ask(node, "sync", () -> {
                        node.vfs().syncfs();
                        return true;
                    })
                    == null) {
                return false;
            }
            programs.changesOf(node).synced();
        }
        return shows(nodes.get(random.nextInt(nodes.size())));
    }

    private boolean shows(Cluster.Node node) throws Exception {
        Seen seen = ask(node, "listing", () -> Seen.by(node.vfs()));
        if (seen == null || nodes.stream().anyMatch(Cluster.Node::isCut)) {
            return false;
        }
        for (Map.Entry<Integer, Tree> entry : programs.trees.entrySet()) {
            String difference = seen.difference(entry.getKey(), entry.getValue(), value -> false);
            if (difference != null) {
                throw new Finding(node.name + " shows in group " + entry.getKey() + " " + difference);
            }
        }
        // What one mount has seen of another is on the disk.
        nodes.stream()
                .filter(other -> other != node)
                .forEach(other -> programs.changesOf(other).synced());
        return true;
    }

    /** Who came for this round leaves, or has died. */
    private void disperse() throws Exception {
        for (Cluster.Node guest : crowd.present()) {
            ask(guest, "farewell", () -> {
                guest.unmount();
                return true;
            });
            if (guest.isMounted()) {
                guest.crash();
            }
        }
    }

    private interface Call {
        boolean on(Cluster.Node node) throws Exception;
    }

    /** Has any mount do something that can be done twice. */
    private void onAny(String what, Call call) throws Exception {
        Boolean answer;
        do {
            bury();
            Cluster.Node node = nodes.get(random.nextInt(nodes.size()));
            answer = ask(node, what, () -> call.on(node));
        } while (answer == null);
    }

    /** Has a mount do something; null if it died meanwhile. */
    private <T> @Nullable T ask(Cluster.Node node, String what, Callable<T> body) throws Exception {
        Mount mount = node.get();
        CompletableFuture<T> answer = new CompletableFuture<>();
        Thread thread = node.host.threads().virtual(what, () -> {
            try {
                answer.complete(body.call());
            } catch (Exception e) {
                answer.completeExceptionally(e);
            }
        });
        long limit = virtualNanos() + TIMEOUT_NANOS;
        while (!answer.isDone()) {
            if (Programs.isGone(node, mount)) {
                return null;
            }
            if (virtualNanos() > limit) {
                throw new Finding(node.name + " does not finish a " + what + " although all faults are over: "
                        + List.of(thread.getStackTrace()));
            }
            let(STEP_NANOS);
        }
        if (answer.isCompletedExceptionally()) {
            if (Programs.isGone(node, mount)) {
                return null;
            }
            throw new Finding("a " + what + " on " + node.name + " fails: " + answer.exceptionNow());
        }
        return answer.join();
    }

    /** Also those who were fenced. They come back at once, so that there is a majority. */
    private boolean bury() throws Exception {
        crowd.sweepUp();
        boolean any = false;
        for (Cluster.Node node : nodes) {
            if (node.isMounted() && node.isCut() && !isRestarting(node)) {
                faults.kill(node);
                tell(node.name + " is dead");
                any = true;
            }
        }
        if (any) {
            checkVolume(cluster, "after a host died");
        }
        mountMissing();
        return any;
    }

    private void settle() throws Exception {
        if (!faults.anyDead()) {
            return;
        }
        Seen seen;
        do {
            Cluster.Node witness = nodes.get(random.nextInt(nodes.size()));
            seen = ask(witness, "listing", () -> Seen.by(witness.vfs()));
        } while (bury() || seen == null);
        Set<Cluster.Node> dead = faults.takeDead();
        for (Cluster.Node node : dead) {
            int left = programs.changesOf(node).size();
            String why = programs.changesOf(node).settle(programs.trees, seen);
            tell("%s had %d changes since its last sync%s".formatted(node.name, left, why == null ? "" : ": " + why));
            if (why != null) {
                throw new Finding(node.name + " died, and what is left is no state that it had:\n" + why);
            }
        }
    }

    private void tell(String what) {
        log.accept("%9.3f s  %s".formatted(virtualNanos() / 1e9, what));
    }

    /** Lets time pass, and watches. */
    private void let(long nanos) throws Exception {
        long end = virtualNanos() + nanos;
        do {
            cluster.simulation.advance(Math.max(0, Math.min(STEP_NANOS, end - virtualNanos())));
            watch.look(nodes);
            if (plan.restarts()) {
                guard();
            }
            programs.check();
            checkLocks();
            if (!cluster.simulation.failures().isEmpty()) {
                Throwable failure = cluster.simulation.failures().getFirst();
                throw new Finding("a thread failed: " + failure, failure);
            }
        } while (virtualNanos() < end);
    }

    private void checkLocks() throws Finding {
        if (locks != null) {
            locks.check();
        }
    }

    private void stirLocks() {
        if (locks != null) {
            locks.stir();
        }
    }

    private void guard() throws Exception {
        for (Daemons ofHost : daemons) {
            ofHost.look(virtualNanos(), faults);
        }
        if (!faults.mayFence() && !cluster.fenced.isEmpty()) {
            throw new Finding("daemons were only replaced, and a mount is fenced: " + cluster.fenced);
        }
    }

    private boolean isRestarting(Cluster.Node node) {
        return daemons.get(nodes.indexOf(node)).isRestarting();
    }

    private void mountMissing() throws Exception {
        List<Cluster.Node> missing = nodes.stream()
                .filter(node -> !node.isMounted() && !isRestarting(node))
                .toList();
        if (!missing.isEmpty()) {
            cluster.together(missing.stream().map(Run::mount).toList(), TIMEOUT_SECONDS);
        }
    }

    private static Callable<Boolean> mount(Cluster.Node node) {
        return () -> {
            node.mount();
            return true;
        };
    }

    private Callable<Boolean> leave(Cluster.Node node) {
        return locks == null ? unmount(node) : locks.unmount(node);
    }

    static Callable<Boolean> unmount(Cluster.Node node) {
        return () -> {
            node.unmount();
            return true;
        };
    }

    static void checkVolume(Cluster cluster, String when) throws Exception {
        CheckReport report = cluster.check();
        if (!report.problems().isEmpty() || !report.warnings().isEmpty() || report.leakedMetaBlocks() != 0) {
            throw new Finding("scoutfs check " + when + ": " + report.problems() + report.warnings() + ", "
                    + report.leakedMetaBlocks() + " leaked blocks");
        }
    }

    @Override
    public void close() {
        programs.stop();
        if (locks != null) {
            locks.stop();
        }
        cluster.simulation.net().heal();
        cluster.simulation.advance(TimeUnit.SECONDS.toNanos(2));
        cluster.close();
    }
}
