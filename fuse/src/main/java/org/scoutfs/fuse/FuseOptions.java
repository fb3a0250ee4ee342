package org.scoutfs.fuse;

import java.util.function.Consumer;
import org.scoutfs.fuse.mount.MountRequest;

/**
 * How to mount.
 *
 * @param source shown as the device: the path of the data device
 * @param blockDevice true if {@code source} is a block device: the mount is {@code fuseblk}, umount waits, sync arrives
 *     (spec/fuse/life-cycle.md#mounting)
 * @param cacheMode what the kernel may keep
 * @param acl the kernel applies POSIX ACLs; false: they are never enforced
 * @param mountFlags MS_ flags of mount(2): MS_RDONLY 1, MS_NOSUID 2, MS_NODEV 4, MS_NOEXEC 8, MS_NOATIME 1024, ...
 * @param allowOther other users than the one who mounts may look inside
 * @param viaHelper mount with fusermount3 even as root; always so for others
 * @param maxWriteBytes largest READ and WRITE, a multiple of 4096; the sysctl fs.fuse.max_pages_limit caps it
 * @param readers threads that read requests, 0 = by number of processors
 * @param maxReaders limit with those that stand in for waiting ones
 * @param maxBackground requests for readahead, asynchronous direct I/O and write-back that may be under way at once
 * @param readaheadKiB kernel readahead of this mount; 0 = leave the kernel's default
 * @param transport how requests come
 * @param calmMs how long after another mount took the lock of a group of inodes the kernel is given nothing of them to
 *     keep; files opened in 30 times that time are read past the page cache; 0: it always keeps what it gets
 * @param labels words such as {@code context=...} for the kernel's security module, comma separated; left out where
 *     SELinux is off, as mount(8) does
 * @param nameMs how long the kernel may keep a name at most; beside other mounts it mostly gets a twentieth of that
 */
public record FuseOptions(
        String source,
        boolean blockDevice,
        CacheMode cacheMode,
        boolean acl,
        long mountFlags,
        boolean allowOther,
        boolean viaHelper,
        int maxWriteBytes,
        int readers,
        int maxReaders,
        int maxBackground,
        int readaheadKiB,
        Transport transport,
        int calmMs,
        String labels,
        int nameMs) {
    private static final int MAX_WRITE_BYTES = 4 << 20;

    /** Enough to look at tens of thousands of names from memory (docs/dev/decisions/0022). */
    private static final int NAME_MS = 1000;

    public FuseOptions {
        if (maxWriteBytes < 4096 || maxWriteBytes > MAX_WRITE_BYTES || maxWriteBytes % 4096 != 0) {
            throw new IllegalArgumentException(
                    "maxWriteBytes " + maxWriteBytes + ": a multiple of 4096 up to " + MAX_WRITE_BYTES);
        }
        if (readers < 0 || readers > 64 || maxReaders < 2 || maxReaders < readers || maxReaders > 16384) {
            throw new IllegalArgumentException(readers + " readers, at most " + maxReaders);
        }
        if (maxBackground < 1 || maxBackground > 65535 || readaheadKiB < 0 || calmMs < 0 || nameMs < 0) {
            throw new IllegalArgumentException("maxBackground " + maxBackground + ", readaheadKiB " + readaheadKiB
                    + ", calmMs " + calmMs + ", nameMs " + nameMs);
        }
    }

    /** Everything as a cluster mount wants it, on a plain (not block device) mount. */
    public static FuseOptions of(String source) {
        return new FuseOptions(
                source,
                false,
                CacheMode.LEASED,
                true,
                0,
                true,
                false,
                1 << 20,
                0,
                1024,
                256,
                4096,
                Transport.AUTO,
                2000,
                "",
                NAME_MS);
    }

    public FuseOptions withBlockDevice(boolean value) {
        return with(change -> change.blockDevice = value);
    }

    public FuseOptions withCacheMode(CacheMode value) {
        return with(change -> change.cacheMode = value);
    }

    public FuseOptions withAcl(boolean value) {
        return with(change -> change.acl = value);
    }

    public FuseOptions withMountFlags(long value) {
        return with(change -> change.mountFlags = value);
    }

    public FuseOptions withAllowOther(boolean value) {
        return with(change -> change.allowOther = value);
    }

    public FuseOptions withHelper(boolean value) {
        return with(change -> change.viaHelper = value);
    }

    public FuseOptions withReaders(int count, int limit) {
        return with(change -> {
            change.readers = count;
            change.maxReaders = limit;
        });
    }

    public FuseOptions withTransfers(int newMaxWriteBytes, int newMaxBackground, int newReadaheadKiB) {
        return with(change -> {
            change.maxWriteBytes = newMaxWriteBytes;
            change.maxBackground = newMaxBackground;
            change.readaheadKiB = newReadaheadKiB;
        });
    }

    public FuseOptions withTransport(Transport value) {
        return with(change -> change.transport = value);
    }

    public FuseOptions withCalm(int ms) {
        return with(change -> change.calmMs = ms);
    }

    public FuseOptions withNames(int ms) {
        return with(change -> change.nameMs = ms);
    }

    public FuseOptions withLabels(String value) {
        return with(change -> change.labels = value);
    }

    private FuseOptions with(Consumer<Change> step) {
        Change change = new Change(this);
        step.accept(change);
        return change.done();
    }

    public MountRequest toMount() {
        return new MountRequest(source, blockDevice, mountFlags, allowOther, viaHelper, labels);
    }

    /** All of it, changeable. */
    private static final class Change {
        private final String source;
        private boolean blockDevice;
        private CacheMode cacheMode;
        private boolean acl;
        private long mountFlags;
        private boolean allowOther;
        private boolean viaHelper;
        private int maxWriteBytes;
        private int readers;
        private int maxReaders;
        private int maxBackground;
        private int readaheadKiB;
        private Transport transport;
        private int calmMs;
        private String labels;
        private int nameMs;

        Change(FuseOptions before) {
            source = before.source;
            blockDevice = before.blockDevice;
            cacheMode = before.cacheMode;
            acl = before.acl;
            mountFlags = before.mountFlags;
            allowOther = before.allowOther;
            viaHelper = before.viaHelper;
            maxWriteBytes = before.maxWriteBytes;
            readers = before.readers;
            maxReaders = before.maxReaders;
            maxBackground = before.maxBackground;
            readaheadKiB = before.readaheadKiB;
            transport = before.transport;
            calmMs = before.calmMs;
            labels = before.labels;
            nameMs = before.nameMs;
        }

        FuseOptions done() {
            return new FuseOptions(
                    source,
                    blockDevice,
                    cacheMode,
                    acl,
                    mountFlags,
                    allowOther,
                    viaHelper,
                    maxWriteBytes,
                    readers,
                    maxReaders,
                    maxBackground,
                    readaheadKiB,
                    transport,
                    calmMs,
                    labels,
                    nameMs);
        }
    }
}
