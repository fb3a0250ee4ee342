package org.scoutfs.fuse.sim;

import static org.scoutfs.fuse.linux.SystemCalls.O_CREAT;
import static org.scoutfs.fuse.linux.SystemCalls.O_WRONLY;

import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.SplittableRandom;
import java.util.concurrent.Callable;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import org.scoutfs.check.CheckReport;
import org.scoutfs.fuse.linux.SimulatedKernel;
import org.scoutfs.host.Simulation;
import org.scoutfs.mount.Cluster;
import org.scoutfs.sim.Finding;
import org.scoutfs.sim.Outcome;

/** One {@link KernelPlan} carried out, from mkfs to {@code scoutfs check}. */
final class KernelRun {
    private static final long FORMAT_VERSION = 2;
    private static final long META_BYTES_PER_HOST = 2L << 30;
    private static final long STEP_NANOS = TimeUnit.MILLISECONDS.toNanos(250);
    private static final long WELCOME_NANOS = TimeUnit.MILLISECONDS.toNanos(5);
    private static final long TIMEOUT_SECONDS = 120;

    /** Of the programs of a host, in turn. */
    private static final List<Integer> USERS = List.of(0, Program.USER, 0, Program.USER + 1);

    private final KernelPlan plan;
    private final Setup setup;
    private final Cluster cluster;
    private final Simulation simulation;
    private final Truth truth = new Truth();
    private final Watch watch;
    private final Processes processes;
    private final Echoes echoes;
    private final List<Machine> machines;

    KernelRun(KernelPlan plan, Consumer<String> log) throws Exception {
        this.plan = plan;
        this.setup = plan.setup();
        int hosts = setup.hosts().size();
        this.cluster = new Cluster(plan.seed(), 1, FORMAT_VERSION, (hosts + 3) * META_BYTES_PER_HOST);
        this.simulation = cluster.simulation;
        simulation.repeatExactly();
        this.watch = new Watch(simulation.clock(), this::preemptedNanos, log);
        this.processes = new Processes(watch);
        this.echoes = new Echoes(setup, truth, processes, plan.seed());
        this.machines = processes.machines;
        for (int i = 0; i < hosts; i++) {
            Setup.Host host = setup.hosts().get(i);
            Cluster.Node node = i == 0 ? cluster.member(0, setup.mountOptions()) : cluster.client(setup.mountOptions());
            SimulatedKernel kernel = new SimulatedKernel(host.version(), node.host, plan.seed() * hosts + i, true);
            machines.add(new Machine("host" + i, host, node, kernel, setup.fuseOptions(host), truth, watch));
        }
    }

    Outcome carryOut() throws Exception {
        return carryOut(this::runPrograms);
    }

    /** Instead of the plan's rounds, one program of root runs on the first host, and on an empty volume. */
    Outcome carryOutScript(Processes.Body script) throws Exception {
        return carryOut(() -> {
            processes.spawn(machines.getFirst(), "script", 0, script);
            await();
        });
    }

    private Outcome carryOut(Simulation.Body programs) throws Exception {
        String finding = null;
        try {
            begin();
            programs.run();
            audit();
            end();
        } catch (Finding e) {
            finding = e.getMessage();
        } catch (AssertionError e) {
            finding = Outcome.ownFrames(e.toString());
        }
        long nanos = simulation.clock().nanoTime();
        try {
            close();
        } catch (AssertionError e) {
            finding = finding == null ? "the cluster does not end: " + Outcome.ownFrames(e.toString()) : finding;
        }
        return new Outcome(finding, truth.changes(), nanos, truth.limits());
    }

    private void begin() throws Exception {
        watch.tell(setup.toString());
        SplittableRandom random = new SplittableRandom(plan.seed()).split();
        onAll(machine -> machine.mount(echoes, random.split()));
    }

    private void runPrograms() throws Finding {
        welcome();
        populate();
        List<Program> programs = new ArrayList<>();
        for (int i = 0; i < setup.programs(); i++) {
            Machine machine = machines.get(i / setup.programsPerHost());
            programs.add(new Program(machine.newCaller(processes, "program" + i, USERS.get(i % USERS.size())), echoes));
        }
        for (KernelPlan.Round round : plan.rounds()) {
            round(round, programs);
        }
        audit();
        programs.forEach(Program::exit);
        echoes.exit();
        await();
    }

    /**
     * The first access through the other mounts is that of a user, to a directory that the first one has just made.
     * Their kernels have no mode of the root yet.
     */
    private void welcome() throws Finding {
        processes.spawn(machines.getFirst(), "setup", 0, caller -> {
            PathChanges changes = new PathChanges(caller, caller.kernelDoor());
            Program.welcome(changes, "new", 0755);
            changes.chmod(Walk.ROOT, 0757);
            caller.calls().sleep(WELCOME_NANOS);
            changes.chmod(Walk.ROOT, 0777);
        });
        await();
    }

    /** Each host takes inode numbers from groups of its own: so they take turns. */
    private void populate() throws Finding {
        List<String> directories =
                new ArrayList<>(setup.parents().subList(1, setup.parents().size()));
        directories.addAll(setup.movable().subList(0, 2));
        int turn = 1;
        for (String path : directories) {
            change(turn++, changes -> changes.mkdir(path, 0777));
        }
        for (String path : setup.files()) {
            change(turn++ / 2, changes -> changes.write(path, O_CREAT | O_WRONLY, 0, setup.cells() - 1));
        }
        change(turn, changes -> {
            for (int i = 0; i < setup.fillers(); i++) {
                changes.write(Walk.join(setup.parents().getLast(), "x" + i), O_CREAT | O_WRONLY, 0, 0);
            }
        });
    }

    private interface Changes {
        void make(PathChanges changes) throws Finding;
    }

    private void change(int turn, Changes changes) throws Finding {
        Machine machine = machines.get(turn % machines.size());
        processes.spawn(machine, "setup", 0, caller -> changes.make(new PathChanges(caller, caller.kernelDoor())));
        await();
    }

    private void round(KernelPlan.Round round, List<Program> programs) throws Finding {
        simulation.advance(round.quietNanos());
        if (round.audited()) {
            audit();
        }
        watch.tell("a round begins");
        echoes.beginRound();
        for (int i = 0; i < programs.size(); i++) {
            int program = i;
            programs.get(i)
                    .begin(round.actions().stream()
                            .filter(action -> action.program() == program)
                            .toList());
        }
        await();
        echoes.endRound();
    }

    /** All hosts look at everything while nothing changes. */
    private void audit() throws Finding {
        watch.tell("all hosts look at everything");
        for (Machine machine : machines) {
            processes.spawn(machine, "audit", 0, caller -> {
                Looks looks = new Looks(caller);
                visit(Walk.ROOT, truth.root, (path, node) -> {
                    if (node.isDirectory()) {
                        looks.list(path, false);
                    } else if (node.size.latest() > 0) {
                        looks.read(path, 0, Cells.MOST);
                    }
                    looks.stat(path);
                });
            });
        }
        await();
    }

    private interface Visitor {
        void visit(String path, Node node) throws Exception;
    }

    /** Also the names that are missing. */
    private static void visit(String path, Node node, Visitor visitor) throws Exception {
        visitor.visit(path, node);
        if (node.isDirectory()) {
            for (Map.Entry<String, Register<Node>> name :
                    List.copyOf(node.names().entrySet())) {
                visit(Walk.join(path, name.getKey()), name.getValue().latest(), visitor);
            }
        }
    }

    /** The engine's own look for orphans uses an inode for a moment, too. */
    private void judgeGivenBack(Machine machine, String when) throws Finding {
        try {
            machine.judgeGivenBack(when);
        } catch (Finding perhaps) {
            simulation.advance(TimeUnit.SECONDS.toNanos(1));
            machine.judgeGivenBack(when);
        }
    }

    /** One host's kernel forgets everything first; the others leave that to the unmount. */
    private void end() throws Exception {
        Machine first = machines.getFirst();
        simulation.advance(STEP_NANOS);
        cluster.run(first.kernel::dropCaches);
        simulation.advance(TimeUnit.SECONDS.toNanos(2));
        judgeGivenBack(first, "after the kernel has dropped its caches");
        onAll(Machine::unmountKernel);
        simulation.advance(TimeUnit.SECONDS.toNanos(1));
        for (Machine machine : machines) {
            judgeGivenBack(machine, "after the unmount");
        }
        cluster.run(() -> visit(Walk.ROOT, truth.root, (path, node) -> judgeStored(first.engine(), path, node)));
        judge();
        onAll(Machine::unmountEngine);
        CheckReport report = cluster.check();
        if (!report.problems().isEmpty() || !report.warnings().isEmpty() || report.leakedMetaBlocks() != 0) {
            throw new Finding("scoutfs check: " + report.problems() + report.warnings() + ", "
                    + report.leakedMetaBlocks() + " leaked blocks");
        }
    }

    /** What no kernel has any more is in the volume. */
    private void judgeStored(EngineDoor engine, String path, Node file) throws Exception {
        if (file.size.latest() == 0) {
            return;
        }
        byte[] bytes = engine.read(path);
        for (int cell = 0; cell < Cells.MOST; cell++) {
            int value = Cells.offset(cell) < bytes.length ? Cells.value(bytes, cell) : Cells.BEHIND_END;
            if (!file.values(cell, truth.now()).contains(value)) {
                throw new Finding("lost store: after the unmount cell %d of %s has %d; it has held %s"
                        .formatted(cell, file, value, file.cell(cell).since(0)));
            }
        }
    }

    /** Lets time pass until all processes have ended or wait for the next round. */
    private void await() throws Finding {
        do {
            simulation.advanceUntil(STEP_NANOS, () -> !processes.anyRunning());
            judge();
        } while (processes.anyRunning());
    }

    private void judge() throws Finding {
        machines.forEach(Machine::judge);
        simulation.failures().forEach(failure -> watch.found("a thread has failed: " + Processes.stack(failure)));
        String finding = watch.finding();
        if (finding != null) {
            throw new Finding(Outcome.ownFrames(finding.startsWith("too long") ? finding + waits() : finding));
        }
    }

    private String waits() {
        StringBuilder text = new StringBuilder();
        for (Machine machine : machines) {
            machine.kernel
                    .waits()
                    .forEach(wait -> text.append("\n  ")
                            .append(machine.name())
                            .append(": ")
                            .append(wait));
        }
        return text.toString();
    }

    private long preemptedNanos() {
        long sum = 0;
        for (Machine machine : machines) {
            sum += machine.preemptedNanos();
        }
        return sum;
    }

    private interface Step {
        void take(Machine machine) throws Exception;
    }

    private void onAll(Step step) throws Exception {
        List<Callable<Boolean>> bodies = new ArrayList<>();
        for (Machine machine : machines) {
            bodies.add(() -> {
                step.take(machine);
                return true;
            });
        }
        cluster.together(bodies, TIMEOUT_SECONDS);
    }

    private void close() throws Exception {
        cluster.run(() -> machines.forEach(Machine::abort));
        simulation.advance(TimeUnit.SECONDS.toNanos(2));
        cluster.close();
    }
}
