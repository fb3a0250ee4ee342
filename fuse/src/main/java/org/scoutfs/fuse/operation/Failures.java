package org.scoutfs.fuse.operation;

import org.scoutfs.error.Errno;
import org.scoutfs.fuse.caller.CallerKind;
import org.scoutfs.fuse.protocol.Opcode;
import org.scoutfs.fuse.transport.Exchange;

/** The one table from failures to the numbers the kernel is told. */
public final class Failures {
    private Failures() {}

    /**
     * As {@link #toKernel(Errno)} for a request that has failed. Python takes EAGAIN from a file for "no bytes yet",
     * and then for the end of the file. So it goes only to callers who expect it: those of an ioctl or of a lock call
     * that does not wait, and NFS servers, whose clients repeat the request.
     */
    static int toKernel(Errno errno, Exchange x) {
        int opcode = x.request().opcode();
        if (errno == Errno.EAGAIN
                && opcode != Opcode.IOCTL
                && opcode != Opcode.SETLK
                && x.caller().kind() != CallerKind.NFS_SERVER) {
            return toKernel(Errno.EIO);
        }
        return toKernel(errno);
    }

    /**
     * The same for a positive number of whoever ended a wait, known here or not. No caller expects EAGAIN of a wait.
     */
    static int toKernel(int errno) {
        if (errno == Errno.ENOSYS.number()) {
            return toKernel(Errno.ENOSYS);
        }
        return errno > 511 || errno == Errno.EAGAIN.number() ? -Errno.EIO.number() : -errno;
    }

    /**
     * The number for a reply header: negative, above -512, since the kernel refuses everything else and its caller
     * would wait for ever.
     *
     * <p>ENOSYS turns an operation off for the life of the mount, so no failure inside the file system may become one.
     * The errors of connections between nodes mean nothing to a caller.
     */
    public static int toKernel(Errno errno) {
        return -switch (errno) {
            case ENOSYS -> Errno.EOPNOTSUPP.number();
            case EADDRINUSE,
                    EADDRNOTAVAIL,
                    ECONNABORTED,
                    ECONNRESET,
                    ECONNREFUSED,
                    ENOTCONN,
                    EINPROGRESS,
                    ENOBUFS,
                    EKEYREJECTED,
                    EMSGSIZE,
                    EPIPE,
                    ETIME -> Errno.EIO.number();
            case E2BIG,
                    EACCES,
                    EAGAIN,
                    EBADF,
                    EBUSY,
                    ECANCELED,
                    EDEADLK,
                    EDOM,
                    EDQUOT,
                    EEXIST,
                    EFAULT,
                    EFBIG,
                    EINTR,
                    EINVAL,
                    EIO,
                    EISDIR,
                    ELOOP,
                    EMFILE,
                    EMLINK,
                    ENAMETOOLONG,
                    ENFILE,
                    ENODATA,
                    ENODEV,
                    ENOENT,
                    ENOLCK,
                    ENOLINK,
                    ENOMEM,
                    ENOSPC,
                    ENOTDIR,
                    ENOTEMPTY,
                    ENOTTY,
                    ENXIO,
                    EOPNOTSUPP,
                    EOVERFLOW,
                    EPERM,
                    ERANGE,
                    EROFS,
                    ESPIPE,
                    ESTALE,
                    ETIMEDOUT,
                    ETXTBSY,
                    EXDEV -> errno.number();
        };
    }
}
