package org.scoutfs.mount;

import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;
import org.scoutfs.counter.Counters;
import org.scoutfs.counter.Triggers;
import org.scoutfs.format.InetAddr;
import org.scoutfs.format.SuperBlock;
import org.scoutfs.host.Host;
import org.scoutfs.ledger.Ledger;
import org.scoutfs.net.VolumeIdentity;

/**
 * What all parts of one mount share.
 *
 * @param host tells of threads that fail, and of this mount in its log lines
 * @param rid random id of this mount
 * @param isLocalAddress whether an address, which is not of the loopback network, belongs to this machine
 * @param ledger null if the mount ends with this process
 */
record MountContext(
        Host host,
        MountOptions options,
        Counters counters,
        Triggers triggers,
        VolumeDevices devices,
        long rid,
        Predicate<InetAddr> isLocalAddress,
        @Nullable Ledger ledger) {
    /** Whether a predecessor has had this mount. */
    boolean isSuccessor() {
        return ledger != null && ledger.isInherited();
    }

    SuperBlock volume() {
        return devices.superBlock();
    }

    long fsid() {
        return volume().fsid();
    }

    VolumeIdentity identity() {
        return new VolumeIdentity(fsid(), volume().formatVersion());
    }
}
