package org.scoutfs.server;

import org.scoutfs.error.FsException;
import org.scoutfs.format.InetAddr;
import org.scoutfs.quorum.EarlierLeaders;
import org.scoutfs.quorum.FenceHook;
import org.scoutfs.quorum.ServerControl;

/** A server that starts as the kernel module's does: it fences earlier leaders without waiting for their STOP. */
public final class ModuleServer implements ServerControl, FenceHook {
    private final ServerConfig config;
    private final EarlierLeaders earlierLeaders;
    private final Server server;
    private StopSignal stop;
    private boolean fencing;

    /** @param config its own {@link EarlierLeaders} must find none */
    public ModuleServer(ServerConfig config, EarlierLeaders earlierLeaders) {
        this.config = config;
        this.earlierLeaders = earlierLeaders;
        this.server = new Server(config, null);
    }

    @Override
    public void start(long term) {
        fencing = true;
        stop = new StopSignal(config.host().clock());
        config.host().threads().virtual("module server", () -> {
            try {
                config.fences().open(() -> {});
                earlierLeaders.fence(term, this);
                server.start(term);
            } catch (FsException e) {
                config.fences().close();
            }
            fencing = false;
        });
    }

    @Override
    public void request(long rid, InetAddr address) {
        config.fences().add(rid, address, FenceRequest.Reason.QUORUM_BLOCK_LEADER);
    }

    @Override
    public void awaitAll(long timeoutMs) throws FsException {
        config.fences().awaitAllFenced(timeoutMs, stop);
    }

    @Override
    public void stop() {
        if (fencing) {
            stop.set();
        }
        server.stop();
    }

    @Override
    public State state() {
        return fencing ? State.STARTING : server.state();
    }
}
