package org.scoutfs.fuse.operation;

import org.jspecify.annotations.Nullable;
import org.scoutfs.error.Errno;
import org.scoutfs.fuse.mount.Kernel;
import org.scoutfs.fuse.mount.MountTable;
import org.scoutfs.fuse.transport.FuseDevice;
import org.scoutfs.libc.ProcessFiles;

/** For tests that hand requests to a dispatcher themselves: nothing is mounted, and each notification fails. */
final class DeafKernel implements Kernel {
    @Override
    public FuseDevice device() {
        return FuseDevice.of(-1);
    }

    @Override
    public ProcessFiles processes() {
        return ProcessFiles.PROC;
    }

    @Override
    public long tickLagNanos() {
        return 0;
    }

    @Override
    public MountTable.@Nullable Entry entry() {
        return null;
    }

    @Override
    public boolean isBlockDevice() {
        return false;
    }

    @Override
    public boolean isInPlace() {
        return false;
    }

    @Override
    public int unmount(boolean lazy) {
        return -Errno.EINVAL.number();
    }

    @Override
    public void force() {}

    @Override
    public void setReadahead(int kiB) {}

    @Override
    public void closeDevice() {}
}
