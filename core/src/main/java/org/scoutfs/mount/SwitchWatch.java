package org.scoutfs.mount;

import org.jspecify.annotations.Nullable;
import org.scoutfs.block.SecretCopies;
import org.scoutfs.error.Errno;
import org.scoutfs.error.FsException;
import org.scoutfs.format.VolumeSecret;

/**
 * Notices that the volume was made secure or open, or got another secret, since this mount opened it. {@code scoutfs
 * secure} cannot see a mount that has not joined yet. Safe for all threads.
 */
final class SwitchWatch {
    private final MountContext mount;
    private final Storage storage;
    private volatile boolean joined;
    private volatile @Nullable FsException failure;

    SwitchWatch(MountContext mount, Storage storage) {
        this.mount = mount;
        this.storage = storage;
        this.joined = mount.isSuccessor();
    }

    /**
     * Reads the device, until the mount has joined.
     *
     * @throws FsException ESTALE if the volume was switched, or the device's error
     */
    void check() throws FsException {
        if (joined) {
            return;
        }
        String change = change();
        if (change != null) {
            FsException found = new FsException(
                    Errno.ESTALE, "the volume " + change + " while this mount waited to join: mount it again");
            failure = found;
            throw found;
        }
    }

    private @Nullable String change() throws FsException {
        VolumeSecret own = mount.devices().secret();
        if (!storage.superBlock.read().isSecure()) {
            return own == null ? null : "was made an open one";
        }
        if (own == null) {
            return "was made secure";
        }
        VolumeSecret now = SecretCopies.read(storage.meta, mount.fsid()).secret();
        return now == null || now.equals(own) ? null : "got a new secret";
    }

    /** From now on the volume counts as in use. */
    void joined() {
        joined = true;
    }

    /** Null unless {@link #check} has found a switch. */
    @Nullable
    FsException failure() {
        return failure;
    }
}
