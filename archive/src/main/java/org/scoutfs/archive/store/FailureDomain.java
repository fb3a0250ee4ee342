package org.scoutfs.archive.store;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Set;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.scoutfs.common.mounts.LocalMounts;
import org.scoutfs.libc.NameText;

/**
 * What one failure destroys together with the copies in a place, as far as this host can see: a file system, a bucket,
 * or the cartridges of one store. Copies in equal domains count once.
 */
public record FailureDomain(String name) {
    /** The domain of all places that the next boot empties. A copy there does not count. */
    public static final FailureDomain MEMORY = new FailureDomain("memory");

    /** A file of this name beside a store says that the volume is a demo, which may be in memory as a whole. */
    public static final String DEMO_MARK = ".scoutfs-demo";

    /** All places that the mount table does not explain count as one. */
    private static final FailureDomain UNKNOWN = new FailureDomain("unknown");

    private static final Set<String> IN_MEMORY = Set.of("tmpfs", "ramfs", "devtmpfs", "rootfs");

    /** The endpoint is left out, because one server has many addresses. */
    private static final Pattern BUCKET = Pattern.compile("[^:]*://[^/?]*");

    /**
     * Returns the domain of a bucket, or of an absolute path without symbolic links. It reads only the mount table,
     * because a file server may hang.
     */
    public static FailureDomain ofPlace(String place) {
        Matcher bucket = BUCKET.matcher(place);
        if (Storages.isRemote(place) && bucket.lookingAt()) {
            return new FailureDomain(bucket.group());
        }
        try {
            Path path = NameText.path(place);
            LocalMounts.FileSystem mount = LocalMounts.around(path);
            if (mount == null) {
                return UNKNOWN;
            }
            return IN_MEMORY.contains(mount.type()) && !Files.exists(path.resolveSibling(DEMO_MARK))
                    ? MEMORY
                    : new FailureDomain(mount.device());
        } catch (IOException e) {
            return UNKNOWN;
        }
    }

    /**
     * Returns the domain of a file or directory, which need not exist. That of a pipe or a device is unknown, since its
     * bytes are not in the file system that has its name.
     */
    public static FailureDomain of(Path path) {
        boolean special = Files.exists(path) && !Files.isRegularFile(path) && !Files.isDirectory(path);
        return special ? UNKNOWN : ofPlace(NameText.of(withoutLinks(path)));
    }

    /** Resolves the symbolic links in the part of a path that exists. */
    public static Path withoutLinks(Path path) {
        Path whole = path.toAbsolutePath().normalize();
        for (Path part = whole; part != null; part = part.getParent()) {
            try {
                return part.toRealPath().resolve(part.relativize(whole));
            } catch (IOException e) {
                // This directory does not exist yet, so its parent is tried.
            }
        }
        return whole;
    }
}
