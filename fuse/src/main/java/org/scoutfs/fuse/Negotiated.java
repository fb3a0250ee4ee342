package org.scoutfs.fuse;

import static java.lang.foreign.ValueLayout.JAVA_SHORT;

import java.io.IOException;
import org.jspecify.annotations.Nullable;
import org.scoutfs.error.Errno;
import org.scoutfs.error.FsException;
import org.scoutfs.error.Reason;
import org.scoutfs.fuse.mount.Kernel;
import org.scoutfs.fuse.operation.Failures;
import org.scoutfs.fuse.protocol.InitFlag;
import org.scoutfs.fuse.protocol.MalformedRequestException;
import org.scoutfs.fuse.protocol.Opcode;
import org.scoutfs.fuse.protocol.ReplyBuffer;
import org.scoutfs.fuse.protocol.Request;
import org.scoutfs.fuse.protocol.Terms;
import org.scoutfs.fuse.protocol.Wire;
import org.scoutfs.fuse.protocol.Wire.InitIn;
import org.scoutfs.fuse.protocol.Wire.InitOut;
import org.scoutfs.fuse.transport.BackgroundRoom;
import org.scoutfs.fuse.transport.DeviceChannel;
import org.scoutfs.fuse.transport.RingMemory;
import org.scoutfs.fuse.transport.RingSupport;
import org.scoutfs.ledger.Ledger;
import org.scoutfs.libc.Platform;

/**
 * What INIT has settled (spec/fuse/init.md#the-reply and spec/fuse/init.md#flags-through-protocol-745).
 *
 * @param minor protocol version 7.minor that both sides know
 * @param flags {@link InitFlag} bits in force
 * @param maxReadahead bytes, as the kernel offered
 * @param maxWriteBytes largest READ and WRITE
 * @param maxPages the same in pages of this machine
 * @param timeout after which the kernel ends the mount
 * @param rings memory for requests over io_uring; null if they come over the device
 */
record Negotiated(
        int minor,
        long flags,
        int maxReadahead,
        int maxWriteBytes,
        int maxPages,
        RequestTimeout timeout,
        @Nullable RingMemory rings) {
    private static final System.Logger LOG = System.getLogger(Negotiated.class.getName());

    /** Needed for attributes behind the first 64 bytes of INIT and for what is written here: Linux 5.4. */
    static final int OLDEST_MINOR = 31;

    private static final long FILE_LOCKS = InitFlag.POSIX_LOCKS | InitFlag.FLOCK_LOCKS;

    /** Kernels before MAX_PAGES, and those that refuse it, send no more than this. */
    private static final int PAGES_WITHOUT_MAX_PAGES = 32;

    /**
     * The first request is INIT; until it is answered the kernel holds back all others.
     *
     * @param locks whether the daemon is to keep the file locks
     * @param ledger null if the mount ends with this process
     */
    static Negotiated with(Kernel kernel, FuseOptions options, boolean locks, @Nullable Ledger ledger)
            throws IOException {
        try (DeviceChannel x = new DeviceChannel(kernel.device(), kernel.processes(), 0, options.maxWriteBytes())) {
            long n;
            do {
                n = x.receive();
            } while (n == -Errno.EINTR.number() || n == -Errno.EAGAIN.number());
            if (n < 0) {
                throw new IOException("/dev/fuse: " + Errno.of((int) -n).text() + " instead of INIT");
            }
            try {
                if (!x.request().received((int) n) || x.request().opcode() != Opcode.INIT) {
                    throw new IOException("the first FUSE request is not INIT");
                }
                Negotiated negotiated =
                        answer(x.request(), options, locks, Platform.pageBytes(), RequestTimeout.ofKernel());
                if (ledger != null && negotiated.canLast()) {
                    negotiated = negotiated.notedIn(ledger);
                }
                int sent = x.send(0, negotiated.write(x.reply(), options));
                if (sent < 0) {
                    throw new IOException("INIT reply: " + Errno.of(-sent).text());
                }
                return negotiated;
            } catch (FsException e) {
                x.send(Failures.toKernel(e.errno()), 0);
                throw new IOException("FUSE INIT: " + e.getMessage(), e);
            }
        }
    }

    /**
     * Some kernels keep a withdrawn entry of io_uring among those that have a request, and their search for requests
     * that are overdue does not expect that (spec/fuse/restarts.md#io_uring).
     */
    boolean canLast() {
        return rings == null || timeout.inForceSeconds() == 0;
    }

    /** The same, with the memory for io_uring in the ledger. */
    private Negotiated notedIn(Ledger ledger) throws IOException {
        ledger.set(Ledger.Word.FUSE_MINOR, minor);
        ledger.set(Ledger.Word.FUSE_FLAGS, flags);
        ledger.set(Ledger.Word.FUSE_MAX_WRITE, maxWriteBytes);
        ledger.set(Ledger.Word.FUSE_TIMEOUT_SECONDS, timeout.inForceSeconds());
        return new Negotiated(minor, flags, maxReadahead, maxWriteBytes, maxPages, timeout, rings(ledger));
    }

    private static @Nullable RingMemory rings(Ledger ledger) throws IOException {
        return (ledger.get(Ledger.Word.FUSE_FLAGS) & InitFlag.OVER_IO_URING) == 0
                ? null
                : RingMemory.in(ledger, RingSupport.queues(), (int) ledger.get(Ledger.Word.FUSE_MAX_WRITE));
    }

    /** What the first daemon of a mount has settled. */
    static Negotiated of(Ledger ledger) throws IOException {
        long flags = ledger.get(Ledger.Word.FUSE_FLAGS);
        int maxWrite = (int) ledger.get(Ledger.Word.FUSE_MAX_WRITE);
        return new Negotiated(
                (int) ledger.get(Ledger.Word.FUSE_MINOR),
                flags,
                0,
                maxWrite,
                maxWrite / Platform.pageBytes(),
                new RequestTimeout(0, (int) ledger.get(Ledger.Word.FUSE_TIMEOUT_SECONDS)),
                rings(ledger));
    }

    /** @param pageBytes of the kernel's page cache: it asks for whole pages, so there has to be room for one */
    static Negotiated answer(Request init, FuseOptions options, boolean locks, int pageBytes, RequestTimeout timeout)
            throws FsException {
        int major = init.int32(InitIn.MAJOR);
        int theirs = init.int32(InitIn.MINOR);
        if (major != Wire.MAJOR || theirs < OLDEST_MINOR) {
            throw new FsException(
                    Errno.EOPNOTSUPP,
                    "the kernel speaks FUSE " + major + "." + theirs + "; needed is " + Wire.MAJOR + "." + OLDEST_MINOR
                            + " or newer, which Linux 5.4 has");
        }
        int minor = Math.min(theirs, Wire.MINOR);
        long offered = offered(init);
        long flags = (wanted(options) | (timeout.isToBeAskedFor() ? InitFlag.REQUEST_TIMEOUT : 0)) & offered;
        if (locks && (offered & FILE_LOCKS) == FILE_LOCKS) {
            flags |= FILE_LOCKS;
        }
        int pages = Math.max(1, options.maxWriteBytes() / pageBytes);
        if ((flags & InitFlag.MAX_PAGES) == 0) {
            pages = Math.min(pages, PAGES_WITHOUT_MAX_PAGES);
        }
        int maxWrite = pages * pageBytes;
        RingMemory rings = rings(options, offered, maxWrite);
        if (rings != null) {
            flags |= InitFlag.OVER_IO_URING;
        }
        return new Negotiated(minor, flags, init.int32(InitIn.MAX_READAHEAD), maxWrite, pages, timeout, rings);
    }

    Terms terms(FuseOptions options) {
        CacheMode mode = options.cacheMode();
        return new Terms(minor, flags, options.maxBackground(), mode != CacheMode.NONE, mode == CacheMode.LEASED);
    }

    /** Puts the INIT reply into the body. @return body length */
    int write(ReplyBuffer reply, FuseOptions options) {
        reply.body().asSlice(0, InitOut.SIZE).fill((byte) 0);
        reply.put32(InitOut.MAJOR, Wire.MAJOR);
        reply.put32(InitOut.MINOR, minor);
        reply.put32(InitOut.MAX_READAHEAD, maxReadahead);
        reply.put32(InitOut.FLAGS, (int) flags);
        reply.put32(InitOut.FLAGS2, (int) (flags >>> 32));
        int background = options.maxBackground();
        int congested = BackgroundRoom.congestionThreshold(background);
        reply.body().set(JAVA_SHORT, InitOut.MAX_BACKGROUND, (short) background);
        reply.body().set(JAVA_SHORT, InitOut.CONGESTION_THRESHOLD, (short) congested);
        reply.put32(InitOut.MAX_WRITE, maxWriteBytes);
        reply.put32(InitOut.TIME_GRAN, 1);
        reply.body().set(JAVA_SHORT, InitOut.MAX_PAGES, (short) maxPages);
        if ((flags & InitFlag.REQUEST_TIMEOUT) != 0) {
            reply.body().set(JAVA_SHORT, InitOut.REQUEST_TIMEOUT, (short) RequestTimeout.LONGEST_SECONDS);
        }
        return InitOut.SIZE;
    }

    /** Memory for requests over io_uring, null if they have to come over the device. */
    private static @Nullable RingMemory rings(FuseOptions options, long offered, int maxWriteBytes) throws FsException {
        if (options.transport() == Transport.DEVICE) {
            return null;
        }
        String obstacle = (offered & InitFlag.OVER_IO_URING) == 0
                ? "the kernel does not offer it (Linux 6.14 or newer, module parameter fuse.enable_uring)"
                : RingSupport.obstacle();
        if (obstacle.isEmpty()) {
            try {
                return RingMemory.reserve(RingSupport.queues(), maxWriteBytes);
            } catch (OutOfMemoryError e) {
                obstacle = "the system does not give the memory that could be needed (sysctl vm.overcommit_memory): "
                        + e.getMessage();
            } catch (IOException e) {
                obstacle = Reason.of(e);
            }
        }
        if (options.transport() == Transport.IO_URING) {
            throw new FsException(Errno.EOPNOTSUPP, "FUSE over io_uring: " + obstacle);
        }
        LOG.log(System.Logger.Level.INFO, "requests come over /dev/fuse, not over io_uring: {0}", obstacle);
        return null;
    }

    private static long offered(Request init) throws MalformedRequestException {
        long low = Integer.toUnsignedLong(init.int32(InitIn.FLAGS));
        if (init.argumentBytes() >= InitIn.SIZE && (low & InitFlag.INIT_EXT) != 0) {
            return low | Integer.toUnsignedLong(init.int32(InitIn.FLAGS2)) << 32;
        }
        return low & ~InitFlag.INIT_EXT;
    }

    private static long wanted(FuseOptions options) {
        long flags = InitFlag.ASYNC_READ
                | InitFlag.ATOMIC_O_TRUNC
                | InitFlag.EXPORT_SUPPORT
                | InitFlag.BIG_WRITES
                | InitFlag.DONT_MASK
                | InitFlag.HAS_IOCTL_DIR
                | InitFlag.ASYNC_DIO
                | InitFlag.PARALLEL_DIROPS
                | InitFlag.ABORT_ERROR
                | InitFlag.MAX_PAGES
                | InitFlag.CACHE_SYMLINKS
                | InitFlag.EXPLICIT_INVAL_DATA
                | InitFlag.HANDLE_KILLPRIV_V2
                | InitFlag.SETXATTR_EXT
                | InitFlag.INIT_EXT
                | InitFlag.CREATE_SUPP_GROUP
                | InitFlag.HAS_EXPIRE_ONLY
                | InitFlag.DIRECT_IO_ALLOW_MMAP;
        if (options.acl()) {
            flags |= InitFlag.POSIX_ACL;
        }
        if (options.cacheMode() == CacheMode.LEASED) {
            // Without kept names the next stat looks each one up again, and a listing with attributes was in vain.
            flags |= InitFlag.DO_READDIRPLUS | InitFlag.READDIRPLUS_AUTO;
        }
        return flags;
    }
}
