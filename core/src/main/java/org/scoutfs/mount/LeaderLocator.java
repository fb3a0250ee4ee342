package org.scoutfs.mount;

import org.jspecify.annotations.Nullable;
import org.scoutfs.block.QuorumBlockFile;
import org.scoutfs.error.FsException;
import org.scoutfs.format.QuorumConfig;
import org.scoutfs.net.ServerLocator;
import org.scoutfs.quorum.LeaderFinder;
import org.scoutfs.quorum.MissingLeader;

/** Finds the leader for a mount's client, or why there is none, in the quorum blocks. */
final class LeaderLocator implements ServerLocator {
    private final QuorumBlockFile blocks;
    private final QuorumConfig config;
    private final LeaderFinder finder;
    private final SwitchWatch switches;

    LeaderLocator(QuorumBlockFile blocks, QuorumConfig config, SwitchWatch switches) {
        this.switches = switches;
        this.blocks = blocks;
        this.config = config;
        this.finder = new LeaderFinder(blocks, config);
    }

    @Override
    public @Nullable Location locate() throws FsException {
        LeaderFinder.Leader leader = finder.find();
        // In this order: no switch is made while that leader runs.
        switches.check();
        return leader == null ? null : new Location(leader.address(), leader.term());
    }

    @Override
    public String explain(String problem) {
        try {
            return MissingLeader.find(blocks, config).explain(problem);
        } catch (FsException e) {
            // The problem names the device already, or the next one will.
            return problem;
        }
    }
}
