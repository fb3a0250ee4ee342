package org.scoutfs.mount;

import java.io.IOException;
import org.jspecify.annotations.Nullable;
import org.scoutfs.device.BlockDevice;
import org.scoutfs.error.Errno;
import org.scoutfs.error.FsException;
import org.scoutfs.host.HostRandom;
import org.scoutfs.ledger.Ledger;

/**
 * The random id of a mount, and what it tells about the mount: whether it is one that shows that it lives.
 *
 * <p>Every leader has to know of every mount that is gone whether it took a lock on its byte
 * ({@link BlockDevice#markAlive}): mounts of the kernel module take none, so theirs is always free. The id is the one
 * thing of a mount that all leaders keep, in its item on the device, in its quorum block and on the wire, and that
 * means nothing to any of them. So a mount that holds its lock has an id whose lowest 24 bits follow from the others.
 * One in 16 million of the other mounts has such an id by chance.
 *
 * <pre>
 * bit len
 *   0  24  the top 24 bits of: the others times 0x9e3779b97f4a7c15
 *  24  40  random; the top 24 of them name the mount in logs and below /run
 * </pre>
 */
final class LivingRid {
    private static final System.Logger LOG = System.getLogger("org.scoutfs.mount");
    private static final int SIGN_BITS = 24;
    private static final long MULTIPLIER = 0x9e3779b97f4a7c15L;

    private LivingRid() {}

    /**
     * The id of a mount that begins, which is noted in its ledger; of a successor the one that is noted there.
     *
     * @throws FsException EINVAL if the predecessor had another volume
     */
    static long of(HostRandom random, VolumeDevices devices, @Nullable Ledger ledger) throws FsException {
        if (ledger == null) {
            return choose(random, devices.meta());
        }
        long fsid = devices.superBlock().fsid();
        if (!ledger.isInherited()) {
            ledger.set(Ledger.Word.FSID, fsid);
            ledger.set(Ledger.Word.RID, choose(random, devices.meta()));
        } else if (ledger.get(Ledger.Word.FSID) != fsid) {
            throw new FsException(Errno.EINVAL, "'" + devices.meta().name() + "' has another volume by now");
        }
        return ledger.get(Ledger.Word.RID);
    }

    /** A new id, declared alive if the device can do that; only then it says so. */
    static long choose(HostRandom random, BlockDevice meta) {
        long rid = signed(random.nextLong());
        while (!isValid(rid)) {
            rid = signed(random.nextLong());
        }
        if (declare(meta, rid)) {
            return rid;
        }
        while (!isValid(rid) || isSigned(rid)) {
            rid = random.nextLong();
        }
        return rid;
    }

    /** Neither 0 nor all ones. */
    private static boolean isValid(long rid) {
        return rid != 0 && rid != -1;
    }

    private static boolean declare(BlockDevice meta, long rid) {
        String reason = "it has no such locks";
        try {
            if (meta.markAlive(rid)) {
                return true;
            }
        } catch (IOException e) {
            reason = e.getMessage();
        }
        LOG.log(
                System.Logger.Level.DEBUG,
                "''{0}'' cannot tell others on this machine that this mount lives: {1}",
                meta.name(),
                reason);
        return false;
    }

    /** The id with these random bits that says that its mount can be seen to live. */
    static long signed(long random) {
        long others = random >>> SIGN_BITS;
        return others << SIGN_BITS | others * MULTIPLIER >>> Long.SIZE - SIGN_BITS;
    }

    /** Whether the mount of this id holds the lock on its byte for as long as it lives. */
    static boolean isSigned(long rid) {
        return rid == signed(rid);
    }
}
