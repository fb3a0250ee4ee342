package org.scoutfs.mount;

import java.util.concurrent.TimeUnit;
import org.scoutfs.block.BlockCache;
import org.scoutfs.block.CacheLimits;
import org.scoutfs.block.MetaDevice;
import org.scoutfs.block.QuorumBlockFile;
import org.scoutfs.block.SuperBlockFile;
import org.scoutfs.counter.Counters;
import org.scoutfs.counter.Triggers;
import org.scoutfs.device.BlockDevice;
import org.scoutfs.error.FsException;
import org.scoutfs.format.QuorumConfig;
import org.scoutfs.format.SuperBlock;
import org.scoutfs.host.Host;
import org.scoutfs.net.VolumeIdentity;
import org.scoutfs.quorum.DeviceHealth;
import org.scoutfs.quorum.EarlierLeaders;
import org.scoutfs.quorum.ModuleElection;
import org.scoutfs.quorum.Outages;
import org.scoutfs.server.FenceRequests;
import org.scoutfs.server.FenceRules;
import org.scoutfs.server.ModuleServer;
import org.scoutfs.server.ServerConfig;
import org.scoutfs.server.ServerOptions;

/**
 * The election and the server of a simulated member with the kernel module. They run beside a mount without a slot, on
 * a {@link ModuleHost}. The server is ours with the watchdog's timeouts off, so only those of the protocol apply.
 */
final class ModuleMember {
    private static final long NEVER_MS = TimeUnit.DAYS.toMillis(1);

    final ModuleElection election;
    final FenceRequests fences;

    private final MetaDevice device;
    private final BlockCache cache;

    ModuleMember(
            Host host, BlockDevice meta, BlockDevice data, MountOptions options, long rid, FenceRequests.View agent)
            throws FsException {
        int slot = options.getInt(MountOption.QUORUM_SLOT_NR);
        Counters counters = new Counters();
        Triggers triggers = new Triggers();
        device = new MetaDevice(meta, host, 4);
        SuperBlockFile superBlock = new SuperBlockFile(device);
        SuperBlock volume = superBlock.read();
        long fsid = volume.fsid();
        QuorumBlockFile blocks = new QuorumBlockFile(device, fsid);
        cache = new BlockCache(device, fsid, volume.totalMetaBlocks(), CacheLimits.of(64L << 20), counters, triggers);
        fences = new FenceRequests(host.clock(), agent, new Counters().troubles());
        ServerConfig config = new ServerConfig(
                host,
                counters,
                triggers,
                cache,
                superBlock,
                new VolumeIdentity(fsid, volume.formatVersion()),
                new EarlierLeaders(blocks, QuorumConfig.EMPTY, fsid, rid, counters, new Outages(host.clock())),
                fences,
                meta::sizeBytes,
                data::sizeBytes,
                volume.quorumConfig().slot(slot),
                rid,
                ServerOptions.DEFAULTS,
                new FenceRules(() -> NEVER_MS, () -> NEVER_MS, DeviceHealth.UNWATCHED, _ -> false, () -> false));
        election = new ModuleElection(
                host,
                blocks,
                volume,
                slot,
                rid,
                options.get(MountOption.QUORUM_HEARTBEAT_TIMEOUT_MS),
                new ModuleServer(
                        config,
                        new EarlierLeaders(
                                blocks, volume.quorumConfig(), fsid, rid, counters, new Outages(host.clock()))));
    }

    void close() {
        election.close();
        cache.close();
        device.close();
    }
}
