package org.scoutfs.sim;

import java.io.IOException;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.SortedMap;
import java.util.SplittableRandom;
import java.util.TreeMap;
import java.util.concurrent.TimeUnit;
import java.util.function.BooleanSupplier;
import java.util.function.Consumer;
import java.util.function.Predicate;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;
import org.scoutfs.mount.Cluster;
import org.scoutfs.mount.Cluster.Node;
import org.scoutfs.quorum.ModuleElection;
import org.scoutfs.sim.Episode.Target;
import org.scoutfs.sim.Failure.Effect;

/** One {@link FailurePlan} carried out. */
final class FailureRun {
    private static final long STEP_NANOS = TimeUnit.MILLISECONDS.toNanos(500);

    /** For the whole cluster to be healthy after a failure, the broken host included. */
    private static final long RECOVERY_SECONDS = 120;

    /** So long nothing happens before an episode counts as over. */
    private static final long QUIET_NANOS = TimeUnit.SECONDS.toNanos(2);

    private static final long FORMAT_VERSION = 2;

    private final FailurePlan plan;
    private final FailurePlan.Setup setup;
    private final @Nullable Watch watch;
    private final Consumer<String> log;
    private final SplittableRandom random;
    private final Cluster cluster;
    private final PowerSwitch power;
    private final List<Node> nodes = new ArrayList<>();
    private final Set<Node> idle = new HashSet<>();
    private final List<Writer> writers = new ArrayList<>();
    private final NumberedFiles files = new NumberedFiles();
    private final SortedMap<String, Long> stalls = new TreeMap<>();
    private @Nullable Rules rules;
    private @Nullable Node firstLeader;
    private boolean withLocks;
    private @Nullable LockPrograms locks;

    /** @param watch null to let a run go on to the damage that broken locks do */
    FailureRun(FailurePlan plan, @Nullable Watch watch, Consumer<String> log) throws Exception {
        this.plan = plan;
        this.setup = plan.setup();
        this.watch = watch;
        this.log = log;
        this.random = new SplittableRandom(~plan.seed());
        this.cluster = new Cluster(plan.seed(), setup.members(), FORMAT_VERSION, Crowd.metaBytes(setup.hosts()));
        cluster.simulation.repeatExactly();
        cluster.lasting = plan.episodes().stream().anyMatch(episode -> episode.failure() == Failure.RESTART);
        cluster.simulation.net().retransmitWithBackoff();
        for (int i = 0; i < setup.hosts(); i++) {
            nodes.add(i < setup.members() ? cluster.member(i, setup.options()) : cluster.client(setup.options()));
        }
        while (idle.size() < setup.idleHosts()) {
            idle.add(any(node -> true));
        }
        this.power = new PowerSwitch(nodes, cluster.simulation.clock(), random.nextLong(), this::report);
        cluster.fenceAgent = power::fence;
    }

    /** Before {@link #outcome}. */
    FailureRun secure() throws IOException {
        cluster.makeSecure(plan.seed());
        return this;
    }

    /** Before {@link #outcome}. */
    void addLocks() {
        withLocks = true;
    }

    Outcome outcome() throws Exception {
        EngineLog engineLog = log == Scenario.SILENT ? null : new EngineLog(cluster, nodes, this::report);
        String finding = null;
        try {
            run();
        } catch (Finding e) {
            finding = e.getMessage();
        } catch (AssertionError e) {
            finding = Outcome.ownFrames(e.toString());
        } finally {
            if (engineLog != null) {
                engineLog.close();
            }
        }
        long nanos = now();
        try {
            close();
        } catch (AssertionError e) {
            finding = finding == null ? "the cluster does not end: " + Outcome.ownFrames(e.toString()) : finding;
        }
        return new Outcome(
                finding,
                files.count(),
                nanos,
                new TreeMap<>(),
                stalls,
                locks == null ? new TreeMap<>() : locks.model.events);
    }

    private void run() throws Exception {
        report(setup + ", idle: "
                + nodes.stream().filter(idle::contains).map(node -> node.name).toList());
        cluster.mountAll(nodes);
        if (setup.modules() > 0 || setup.moduleClient()) {
            changeToModule();
        }
        Node first = any(node -> !idle.contains(node));
        cluster.run(() -> {
            for (Node node : nodes) {
                NumberedFiles.makeDirectory(first.vfs(), node.name);
            }
            NumberedFiles.makeCommonDirectory(first.vfs());
        });
        if (withLocks) {
            List<Node> busy =
                    nodes.stream().filter(node -> !idle.contains(node)).toList();
            locks = new LockPrograms(cluster, nodes, busy, plan.seed(), log == Scenario.SILENT ? null : this::report);
        }
        nodes.forEach(this::startWriter);
        for (Episode episode : plan.episodes()) {
            try {
                run(episode);
            } catch (Finding finding) {
                throw new Finding("episode " + episode + ": " + finding.getMessage(), finding);
            }
        }
        writers.forEach(Writer::stop);
        await(() -> writers.stream().allMatch(Writer::hasEnded), () -> "the programs do not end");
        Node reader = any(node -> true);
        cluster.run(() -> files.verify(reader.vfs()));
        cluster.together(
                nodes.stream()
                        .map(locks == null ? Run::unmount : locks::unmount)
                        .toList(),
                RECOVERY_SECONDS);
        if (locks != null) {
            locks.check();
        }
        Run.checkVolume(cluster, "after all mounts have ended");
    }

    /** Hosts that do not lead change to the kernel module one after the other, as in a migration. */
    private void changeToModule() throws Exception {
        firstLeader = any(Node::leads);
        for (int i = 0; i < setup.modules() + (setup.moduleClient() ? 1 : 0); i++) {
            boolean member = i < setup.modules();
            Node next = any(node -> node.isMember() == member && node != firstLeader && !node.runsModule);
            report(next.name + " changes to the kernel module");
            cluster.run(next::unmount);
            next.runsModule = true;
            cluster.mountAll(List.of(next));
            awaitHealth();
        }
        if (!power.scripts().isEmpty()) {
            throw new Finding("a healthy host is fenced while hosts change to the kernel module");
        }
    }

    private void run(Episode episode) throws Exception {
        writers.forEach(Writer::hurry);
        let(random.nextLong(2 * STEP_NANOS));
        Node leader = any(Node::leads);
        if (episode.target() == Target.IDLE_HOST && idle.equals(Set.of(leader))) {
            return;
        }
        Node victim = victim(episode.target(), leader);
        if (leader.runsModule && !Rules.applyUnderModule(episode.failure(), victim)) {
            if (!setup.hasModuleMajority()) {
                // The administrator gives the lead back to this program.
                run(new Episode(episode.number(), Failure.REMOUNT, Target.LEADER, 3_000, 0));
                run(episode);
            }
            return;
        }
        if (random.nextInt(4) > 0) {
            // In the midst of a commit, if one comes: the host has locks then.
            long writes = victim.devices().getFirst().writes() + random.nextInt(1, 8);
            cluster.simulation.advanceUntil(
                    QUIET_NANOS, () -> victim.devices().getFirst().writes() >= writes);
        }
        if (locks != null) {
            locks.stir();
        }
        Breakage breakage = new Breakage(cluster, nodes, episode, setup.shortTimeouts());
        Rules present = new Rules(episode, setup, breakage, power, victim, leader);
        check();
        rules = present;
        breakage.begin(victim, leader);
        report("episode " + episode + (episode.failure().hitsAll() ? "" : ", on " + victim.name) + " "
                + breakage.details() + "; " + leader.name + " leads");
        writers.forEach(Writer::hurry);
        if (episode.failure().effect == Effect.MAINTENANCE) {
            maintain(victim, episode.failure() == Failure.RESTART && !victim.runsModule, episode.millis());
        }
        while (!breakage.isOver() && !isFenced(present)) {
            if (power.isBusy()) {
                // If the cluster went on too early, it is to reuse blocks.
                writers.forEach(Writer::hurry);
            }
            let(Math.min(STEP_NANOS, breakage.nextNanos() - now()));
            while (!breakage.isOver() && breakage.nextNanos() <= now()) {
                breakage.step();
            }
        }
        if (episode.failure().effect == Effect.DEATH && present.scripts().isEmpty()) {
            throw new Finding("the dead " + victim.name + " is not fenced");
        }
        breakage.end();
        present.failureEnded(now());
        report("the failure is over");
        awaitHealth();
        stalls.merge(
                episode.kind() + moduleRole(victim, leader) + (setup.shortTimeouts() ? ", short timeouts" : ""),
                present.longestStallNanos(),
                Math::max);
        bootFencedHosts();
        checkModulesSettle();
        if (locks != null) {
            Thread calmPhase = locks.beginCalmPhase();
            await(() -> !calmPhase.isAlive(), () -> "the " + LockPrograms.CALM + " do not end");
        }
    }

    private String moduleRole(Node victim, Node leader) {
        if (leader.runsModule) {
            return ", the module leads";
        }
        return victim.runsModule ? ", it has the module" : firstLeader != null ? ", beside the module" : "";
    }

    /** Takes the mount of a host out of service for some time. */
    private void maintain(Node node, boolean restart, long millis) throws Exception {
        Writer writer = writerOf(node);
        writer.stop();
        await(writer::hasEnded, () -> "a call does not end:\n" + writer.stack());
        writers.remove(writer);
        if (restart) {
            cluster.run(() -> node.vfs().syncfs());
            node.killDaemon();
            node.sweepUp();
        } else {
            cluster.run(node::unmount);
        }
        let(TimeUnit.MILLISECONDS.toNanos(millis));
        cluster.run(restart ? node::succeed : node::mount);
        startWriter(node);
    }

    /** No member with the module stays a candidate. One that a device error has put out of the quorum is remounted. */
    private void checkModulesSettle() throws Exception {
        for (Node node : nodes) {
            ModuleElection election = node.moduleElection();
            if (election != null && election.hasFailed()) {
                maintain(node, false, 0);
            } else if (election != null) {
                int before = election.candidacies();
                let(QUIET_NANOS);
                if (election.candidacies() > before + 1) {
                    throw new Finding(node.name + " stays a candidate");
                }
            }
        }
    }

    private Writer writerOf(Node node) {
        return writers.stream()
                .filter(writer -> writer.node == node)
                .findFirst()
                .orElseThrow();
    }

    private boolean isFenced(Rules present) {
        return !present.scripts().isEmpty() && !power.isBusy();
    }

    private Node victim(Target target, Node leader) {
        return switch (target) {
            case LEADER, ALL -> leader;
            case MEMBER -> any(node -> node.isMember() && node != leader);
            case MODULE_MEMBER -> any(node -> node.isMember() && node.runsModule);
            case FIRST_LEADER -> firstLeader;
            case CLIENT -> any(node -> !node.isMember());
            case IDLE_HOST -> any(node -> idle.contains(node) && node != leader);
        };
    }

    /** Each host that has power completes a round, and then neither the leader changes nor is a host fenced. */
    private void awaitHealth() throws Exception {
        long limit = now() + TimeUnit.SECONDS.toNanos(RECOVERY_SECONDS);
        while (true) {
            long since = now();
            Supplier<List<Writer>> waiting = () -> writers.stream()
                    .filter(writer -> !writer.node.isCut() && !writer.hasWorkedSince(since))
                    .toList();
            await(
                    () -> {
                        waiting.get().forEach(Writer::hurry);
                        return waiting.get().isEmpty();
                    },
                    () -> waiting.get().getFirst().node.name + " does not go on:\n"
                            + waiting.get().getFirst().stack());
            List<Long> terms = leadingTerms();
            int scripts = power.scripts().size();
            boolean fencing = isFencing();
            let(QUIET_NANOS);
            if (!fencing
                    && terms.size() == 1
                    && terms.equals(leadingTerms())
                    && scripts == power.scripts().size()) {
                return;
            }
            if (now() > limit) {
                throw new Finding("the cluster does not come to rest");
            }
        }
    }

    private List<Long> leadingTerms() {
        return nodes.stream()
                .filter(node -> !node.isCut() && node.leads())
                .map(Node::leadingTerm)
                .toList();
    }

    private boolean isFencing() {
        return power.isBusy() || nodes.stream().anyMatch(node -> !node.isCut() && node.isFencing());
    }

    /** The rules of the episode still hold: a host that comes back does not depose a healthy leader. */
    private void bootFencedHosts() throws Exception {
        for (Node node : nodes) {
            if (node.isCut()) {
                report(node.name + " boots");
                List<Long> terms = leadingTerms();
                Writer dead = writerOf(node);
                cluster.run(node::abandon);
                await(dead::hasEnded, () -> "a call does not end on a mount that was forced down:\n" + dead.stack());
                writers.remove(dead);
                node.sweepUp();
                node.powerOn();
                cluster.mountAll(List.of(node));
                startWriter(node);
                let(QUIET_NANOS);
                if (!terms.equals(leadingTerms())) {
                    throw new Finding("the leader was deposed when " + node.name + " came back");
                }
            }
        }
    }

    private void startWriter(Node node) {
        writers.add(new Writer(node, files, idle.contains(node), setup.removals(), random.nextLong()));
    }

    private Node any(Predicate<Node> wanted) {
        List<Node> choices = nodes.stream().filter(wanted).toList();
        if (choices.isEmpty()) {
            throw new AssertionError("the healthy cluster has no leader");
        }
        return choices.get(random.nextInt(choices.size()));
    }

    private void await(BooleanSupplier condition, Supplier<String> otherwise) throws Finding {
        long limit = now() + TimeUnit.SECONDS.toNanos(RECOVERY_SECONDS);
        while (!condition.getAsBoolean()) {
            if (now() > limit) {
                throw new Finding(RECOVERY_SECONDS + " s after the failure " + otherwise.get());
            }
            let(STEP_NANOS);
        }
    }

    /** Lets time pass, and checks. */
    private void let(long nanos) throws Finding {
        long end = now() + nanos;
        do {
            cluster.simulation.advance(Math.max(0, Math.min(STEP_NANOS, end - now())));
            check();
        } while (now() < end);
    }

    private void check() throws Finding {
        for (String damage : cluster.meta.damageByLateWrites()) {
            throw new Finding(damage);
        }
        for (String damage : cluster.data.damageByLateWrites()) {
            throw new Finding(damage);
        }
        for (Throwable failure : cluster.simulation.failures()) {
            throw new Finding("a thread failed: " + failure, failure);
        }
        if (watch != null) {
            watch.look(nodes);
        }
        if (locks != null) {
            locks.check();
        }
        if (rules != null) {
            rules.check(writers);
        }
    }

    private long now() {
        return cluster.simulation.clock().nanoTime();
    }

    private void report(String what) {
        if (log != Scenario.SILENT) {
            log.accept("%9.3f s  %s".formatted(now() / 1e9, what));
        }
    }

    private void close() throws Exception {
        writers.forEach(Writer::stop);
        if (locks != null) {
            locks.stop();
        }
        nodes.forEach(Node::powerOff);
        cluster.run(() -> nodes.stream().filter(Node::isMounted).forEach(Node::abandon));
        cluster.simulation.advance(QUIET_NANOS);
        cluster.close();
    }
}
