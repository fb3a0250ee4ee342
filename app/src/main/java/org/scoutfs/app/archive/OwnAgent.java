package org.scoutfs.app.archive;

import java.io.IOException;
import java.io.PrintWriter;
import java.io.Writer;
import java.util.HashMap;
import java.util.Map;
import java.util.concurrent.FutureTask;
import java.util.concurrent.TimeUnit;
import org.scoutfs.app.usercommands.Requests;
import org.scoutfs.archive.AgentLog;
import org.scoutfs.archive.Tasks;
import org.scoutfs.archive.agent.Agent;
import org.scoutfs.archive.agent.AgentOptions;
import org.scoutfs.archive.hosts.Role;
import org.scoutfs.archive.hosts.Roster;
import org.scoutfs.archive.volume.MountedVolume;
import org.scoutfs.archive.volume.Volume;
import org.scoutfs.error.Errno;
import org.scoutfs.error.FsException;
import org.scoutfs.error.Reason;
import org.scoutfs.format.IndexMark;
import org.scoutfs.fuse.mount.MountCalls;
import org.scoutfs.host.Host;

/** The agent that root's command runs until its requests are done, if the volume has none that would serve them. */
final class OwnAgent implements Requests.Server, AutoCloseable {
    private static final long LOOK_NANOS = TimeUnit.SECONDS.toNanos(5);

    private final boolean stageOnly;
    private final PrintWriter err;
    private final Host host = Host.system();

    /** The agents that were started, by mount point. */
    private final Map<String, Running> running = new HashMap<>();

    private long nextLookNanos = host.clock().nanoTime();

    private record Running(Agent agent, FutureTask<Boolean> run) {}

    OwnAgent(IndexMark.Kind kind, PrintWriter err) {
        this.stageOnly = kind == IndexMark.Kind.STAGE;
        this.err = err;
    }

    @Override
    public void ensure(String path) throws FsException {
        for (Running one : running.values()) {
            if (one.run.isDone()) {
                await(one);
            }
        }
        if (MountCalls.geteuid() != 0 || host.clock().nanoTime() - nextLookNanos < 0) {
            return;
        }
        nextLookNanos = host.clock().nanoTime() + LOOK_NANOS;
        String mount = ArchiveTarget.mountPoint(path);
        if (!running.containsKey(mount) && !isServed(mount)) {
            AgentLog log = new AgentLog(new PrintWriter(Writer.nullWriter()), err, false);
            log.problem("no agent runs, so this command runs one until its files are done");
            Agent agent = MountAgent.create(AgentOptions.defaults(mount, stageOnly), host, log, null);
            FutureTask<Boolean> run = new FutureTask<>(agent::run);
            running.put(mount, new Running(agent, run));
            host.threads().platform("agent", run);
        }
    }

    private boolean isServed(String mount) throws FsException {
        try (Volume volume = MountedVolume.supported(mount)) {
            return Roster.read(volume).agents().stream().anyMatch(agent -> stageOnly || agent.rank(Role.RELEASE) >= 0);
        }
    }

    private static void await(Running one) throws FsException {
        try {
            boolean _ = Tasks.await(one.run);
        } catch (IOException e) {
            throw new FsException(Errno.EIO, Reason.of(e), e);
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            throw new FsException(Errno.EINTR, "interrupted while the agent was ending", e);
        }
    }

    @Override
    public void close() throws FsException {
        try (host) {
            running.values().forEach(one -> one.agent.stop());
            for (Running one : running.values()) {
                if (!one.run.isDone()) {
                    await(one);
                }
            }
        }
    }
}
