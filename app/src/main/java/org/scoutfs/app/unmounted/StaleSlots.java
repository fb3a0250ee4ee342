package org.scoutfs.app.unmounted;

import java.io.IOException;
import java.util.Map;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeMap;
import org.scoutfs.block.MetaDevice;
import org.scoutfs.block.QuorumBlockFile;
import org.scoutfs.common.system.LocalAddresses;
import org.scoutfs.device.BlockDevice;
import org.scoutfs.error.CorruptionException;
import org.scoutfs.error.FsException;
import org.scoutfs.format.InetAddr;
import org.scoutfs.format.QuorumBlock;
import org.scoutfs.format.QuorumBlockEvent;
import org.scoutfs.format.SuperBlock;
import org.scoutfs.format.VolumeLayout;
import org.scoutfs.host.Host;
import org.scoutfs.quorum.SlotUse;

/**
 * Quorum slots whose mounts have not recorded their end
 * (spec/cluster/options-and-versions.md#changing-the-quorum-configuration). The caller has the metadata device open
 * exclusively.
 */
final class StaleSlots {
    private StaleSlots() {}

    /**
     * The blocks of those whose mounts could still run, by slot.
     *
     * @param lost slots whose mounts the administrator knows to be gone
     */
    static SortedMap<Integer, QuorumBlock> inUse(BlockDevice meta, SuperBlock superBlock, Set<Integer> lost)
            throws FsException {
        Map<Integer, QuorumBlock> all = new TreeMap<>();
        try (Host host = Host.system();
                MetaDevice device = new MetaDevice(meta, host, 1)) {
            QuorumBlockFile quorum = new QuorumBlockFile(device, superBlock.fsid());
            for (int slot = 0; slot < VolumeLayout.QUORUM_SLOTS; slot++) {
                // Hosts with other software may use a slot that has an IPv6 address.
                if (superBlock.quorumConfig().isPresent(slot)
                        || superBlock.quorumConfig().slot(slot).family() == InetAddr.FAMILY_IPV6) {
                    all.put(slot, quorum.read(slot));
                }
            }
        }
        // With any item the volume is in use, so it does not matter whose it is.
        boolean hasItems = !superBlock.mountedClients().isEmpty();
        SortedMap<Integer, QuorumBlock> used = new TreeMap<>();
        all.forEach((slot, block) -> {
            SlotUse use = SlotUse.of(block, all.values(), _ -> hasItems);
            InetAddr address = superBlock.quorumConfig().slot(slot);
            if (use == SlotUse.MOUNTED
                    || (use == SlotUse.UNKNOWN && !lost.contains(slot) && !isGoneFromHere(meta, address, block))) {
                used.put(slot, block);
            }
        });
        return used;
    }

    /**
     * A mount of this host would have kept the device from being opened exclusively. One that uses another device node,
     * as in a container, still holds the lock on its byte.
     */
    private static boolean isGoneFromHere(BlockDevice meta, InetAddr address, QuorumBlock block) {
        try {
            return LocalAddresses.contains(address)
                    && meta.isDead(block.event(QuorumBlockEvent.BEGIN).rid());
        } catch (IOException e) {
            return false;
        }
    }

    /**
     * Records STOP and END for mounts that could not; stable on return. No mount may run. Without that the next leader
     * might have a stale leader fenced, at the new address of its slot: the FENCE event that rules this out may be in a
     * slot that is removed.
     */
    static void close(BlockDevice meta, SuperBlock superBlock) throws FsException {
        try (Host host = Host.system();
                MetaDevice device = new MetaDevice(meta, host, 1)) {
            QuorumBlockFile quorum = new QuorumBlockFile(device, superBlock.fsid());
            for (int slot = 0; slot < VolumeLayout.QUORUM_SLOTS; slot++) {
                QuorumBlock block;
                try {
                    block = quorum.read(slot);
                } catch (CorruptionException e) {
                    // It is not configured, or the test for use had failed. 'scoutfs check' reports it.
                    continue;
                }
                if (block.mayHaveServer() || block.isInUse()) {
                    quorum.write(slot, block.closed());
                }
            }
        }
    }
}
