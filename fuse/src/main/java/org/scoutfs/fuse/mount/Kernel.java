package org.scoutfs.fuse.mount;

import org.jspecify.annotations.Nullable;
import org.scoutfs.fuse.transport.FuseDevice;
import org.scoutfs.libc.ProcessFiles;

/** The kernel's side of one mount: {@link KernelMount}, or a model in the simulation. Safe for all threads. */
public interface Kernel {
    /** The connection; open until {@link #closeDevice}. */
    FuseDevice device();

    ProcessFiles processes();

    /** How far the ticks by which the kernel measures timeouts lag behind its clock. */
    long tickLagNanos();

    /** Our line of the mount table as it was at first; null if it could not be found. */
    MountTable.@Nullable Entry entry();

    /** Whether it is mounted as a block device, which is not possible in each case in which that was asked for. */
    boolean isBlockDevice();

    /** Whether the mount is still at its first place. */
    boolean isInPlace();

    /** @return 0 or a negated errno: EBUSY if it is in use, EINVAL if it is gone already */
    int unmount(boolean lazy);

    /** Ends the connection also if it is in use, and takes the mount away. */
    void force();

    /** Sets how much the kernel reads ahead. */
    void setReadahead(int kiB);

    /** Aborts the connection if it still exists. No thread may read from it any more; a second call does nothing. */
    void closeDevice();
}
