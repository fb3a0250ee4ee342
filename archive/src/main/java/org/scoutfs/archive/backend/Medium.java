package org.scoutfs.archive.backend;

import java.io.IOException;
import java.nio.file.FileStore;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Map;
import org.scoutfs.error.Errno;
import org.scoutfs.host.Host;
import org.scoutfs.libc.CFunction;
import org.scoutfs.libc.Descriptors;
import org.scoutfs.libc.NameText;
import org.scoutfs.libc.OpenFlags;

/**
 * The file system under a directory store, and the steps that make a file durable on it. File systems that this class
 * does not name are trusted to honour fsync.
 *
 * @param type the type in the mount table
 * @param source the source in the mount table
 */
record Medium(String type, String source) {
    private static final CFunction FADVISE = CFunction.ofInt("posix_fadvise");
    private static final int POSIX_FADV_DONTNEED = 4;

    /**
     * The file system types that may upload a file long after fsync, and have no call to wait for that. Each maps to
     * advice on what to use instead.
     */
    private static final Map<String, String> UPLOAD_LATER = Map.of(
            "fuse.rclone",
                    "name the bucket itself with s3://BUCKET/PREFIX, or use `rclone serve s3' without a VFS cache",
            "fuse.s3ql", "name a bucket with s3://BUCKET/PREFIX");

    static Medium of(Path file) throws IOException {
        FileStore mount = Files.getFileStore(file);
        return new Medium(mount.type(), mount.name());
    }

    /** Implements {@link ObjectStorage#makeDurable} for a file that was synced before it got its name. */
    void makeDurable(Path file) throws IOException {
        String instead = UPLOAD_LATER.get(type);
        if (instead != null) {
            throw new RejectedObjectException(NameText.of(file) + " is on a mount of type " + type
                    + ", which may upload it later or never, so it cannot be the only copy: " + instead);
        }
        // Sync the folder, because the writer may have been killed after its rename and before its own sync.
        Durable.syncFolder(file.getParent());
        if (isLtfs()) {
            LtfsIndex.ensureIndexed(file, Host.system().clock().wallTime().seconds());
        }
        dropCache(file);
    }

    /**
     * Whether this is an LTFS mount. LTFS may have the plain type {@code fuse}, with {@code ltfs:DEVICE} as its source.
     */
    private boolean isLtfs() {
        return type.equals("fuse.ltfs") || type.equals("fuse") && (source.equals("ltfs") || source.startsWith("ltfs:"));
    }

    private static void dropCache(Path file) throws IOException {
        int fd = Descriptors.open(NameText.of(file), OpenFlags.O_CLOEXEC);
        // posix_fadvise returns the error number itself
        int error = fd < 0 ? -fd : (int) FADVISE.call(fd, 0, 0, POSIX_FADV_DONTNEED);
        if (fd >= 0) {
            Descriptors.close(fd);
        }
        if (error != 0) {
            throw new IOException("cannot drop the cached pages of " + NameText.of(file) + ": "
                    + Errno.of(error).text());
        }
    }
}
