package org.scoutfs.app.mount;

import java.util.List;
import org.scoutfs.error.FsException;
import org.scoutfs.ledger.LedgerFile;
import org.scoutfs.libc.CFunction;

/**
 * The open files that go from one daemon of a mount to the next, in this order from descriptor 3 on
 * (spec/fuse/restarts.md#the-guardian). While a process has them the mount lives.
 *
 * @param fuse the connection to the kernel
 * @param signOfLife the first daemon's open of the metadata device, with its locks
 */
record InheritedDescriptors(int fuse, LedgerFile ledgerFile, int signOfLife) {
    private static final int F_SETFD = 2;
    private static final int FD_CLOEXEC = 1;

    /** Those with which this process was started. */
    static InheritedDescriptors inherit() throws FsException {
        int first = Child.FIRST_GIVEN;
        for (int fd = first; fd < first + 3; fd++) {
            CFunction.ofInt("fcntl").call(fd, F_SETFD, FD_CLOEXEC);
        }
        return new InheritedDescriptors(first, LedgerFile.of(first + 1), first + 2);
    }

    List<Integer> all() {
        return List.of(fuse, ledgerFile.descriptor(), signOfLife);
    }
}
