package org.scoutfs.archive.sim;

import java.io.IOException;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;
import org.scoutfs.archive.agent.Agent;
import org.scoutfs.archive.agent.AgentOptions;
import org.scoutfs.archive.space.ReleasePolicy;
import org.scoutfs.archive.tape.TapeWork;
import org.scoutfs.error.FsException;

/** The real {@link Agent} on each host of a volume. */
final class Agents {
    static final long MONTH_SECONDS = TimeUnit.DAYS.toSeconds(30);

    final long intervalMs;
    final long catalogMs;
    final long settleSeconds;

    ReleasePolicy policy;

    private final World world;
    private final List<Machine> machines;
    private final Map<Machine, Running> running = new LinkedHashMap<>();

    /** An agent's process. */
    private static final class Running {
        ProcessLife process;

        @Nullable
        Agent agent;

        boolean stopped;

        void stop() {
            stopped = true;
            if (agent != null) {
                agent.stop();
            }
        }
    }

    Agents(World world, List<Machine> machines) {
        this.world = world;
        this.machines = machines;
        this.intervalMs = 500 + world.random.nextInt(2500);
        this.catalogMs = 3000 + world.random.nextInt(9000);
        this.settleSeconds = world.has(Feature.BUSY_FILES) ? 5 : world.random.nextInt(4);
        this.policy = world.has(Feature.FULL_DISK)
                ? new ReleasePolicy(-1, 60, 30, world.random.nextInt(3))
                : switch (world.random.nextInt(6)) {
                    case 0 -> ReleasePolicy.NEVER;
                    case 1 -> new ReleasePolicy(MONTH_SECONDS, 101, 101, 0);
                    case 2 -> new ReleasePolicy(-1, 0, 0, world.random.nextInt(3));
                    default -> new ReleasePolicy(world.random.nextInt(5), 101, 101, 0);
                };
    }

    AgentOptions options(boolean stageOnly, boolean once, boolean dryRun) {
        return new AgentOptions(
                "/volume",
                stageOnly,
                once,
                dryRun,
                world.any(List.of(1, 2, 32)),
                world.any(List.of(1, 64)),
                intervalMs * world.pace,
                world.tape == null ? 500 : 5000,
                catalogMs * world.pace,
                true);
    }

    /** Null if none runs there. */
    @Nullable
    ProcessLife on(Machine machine) {
        Running one = running.get(machine);
        return one == null || one.process.isEnded() ? null : one.process;
    }

    /** On each host that has none. */
    void startAll(boolean stageOnly) {
        machines.stream().filter(machine -> on(machine) == null).forEach(machine -> start(machine, stageOnly));
    }

    void start(Machine machine, boolean stageOnly) {
        start(machine.process(ProcessLife.Role.AGENT), options(stageOnly, false, false));
    }

    void start(ProcessLife process, AgentOptions options) {
        Running one = new Running();
        one.process = process;
        running.put(process.machine, one);
        process.onKill(one::stop);
        process.start("archive", () -> {
            one.agent = new Agent(
                    process::open,
                    options,
                    process.host(),
                    process.log,
                    _ -> process.volume(),
                    TapeWork.of(process.tape()));
            boolean notOpened = false;
            try {
                if (!one.stopped) {
                    one.agent.run();
                }
            } catch (FsException | IOException e) {
                // An agent that can open none of its stores at its start ends.
                notOpened = process.isFaultIn(ProcessLife.messages(e)) && !hasBegun(process);
                throw e;
            } finally {
                world.require(
                        one.stopped || process.isKilled() || notOpened,
                        "an agent has ended by itself: %s",
                        process.said());
                world.require(!process.said().contains(" has died"), "%s", process.said());
            }
        });
    }

    /** Whether an agent has opened its stores. */
    static boolean hasBegun(ProcessLife agent) {
        return agent.said().contains(" at /volume ");
    }

    /** As SIGTERM. */
    void stop(Machine machine) {
        if (on(machine) != null) {
            world.count(Event.AGENT_STOPPED);
            machine.node.host.threads().virtual("stop", running.get(machine)::stop);
        }
    }

    /** Whether a process is the agent of its host, and was not asked to stop. */
    boolean goesOn(ProcessLife process) {
        return process == on(process.machine) && !running.get(process.machine).stopped;
    }

    boolean areOver() {
        return machines.stream().allMatch(machine -> on(machine) == null);
    }
}
