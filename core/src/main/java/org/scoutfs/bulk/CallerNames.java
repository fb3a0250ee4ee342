package org.scoutfs.bulk;

import java.nio.ByteBuffer;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import org.scoutfs.error.Errno;
import org.scoutfs.error.FsException;
import org.scoutfs.libc.NameText;
import org.scoutfs.vfs.SimpleCredentials;
import org.scoutfs.vfs.Vfs;

/**
 * The names that a batch may use. Only the kernel's path walk knows the caller's root and mounts, and no name of a
 * batch goes through it. So a name is one step down, and never to what a mount of the caller hides. Every name from a
 * caller passes {@link #check} before it is looked up. Immutable.
 */
public final class CallerNames {
    /** For a caller without mounts in the volume, or with the right to remove them. */
    public static final CallerNames UNCOVERED = new CallerNames(Set.of());

    /** Stands for every directory, where that of a mount point is not found. */
    private static final long ANYWHERE = 0;

    private record Entry(long dir, ByteBuffer name) {}

    private final Set<Entry> covered;

    private CallerNames(Set<Entry> covered) {
        this.covered = covered;
    }

    /** @param mountPoints where the caller has something mounted, as paths from the root of the volume */
    public static CallerNames without(Vfs vfs, List<String> mountPoints) {
        Set<Entry> covered = new HashSet<>();
        for (String path : mountPoints) {
            int slash = path.lastIndexOf('/');
            byte[] name = NameText.encode(path.substring(slash + 1));
            covered.add(new Entry(directory(vfs, path.substring(0, slash + 1)), ByteBuffer.wrap(name)));
        }
        return new CallerNames(covered);
    }

    private static long directory(Vfs vfs, String path) {
        try (DirectoryStack way = new DirectoryStack(vfs, SimpleCredentials.root(), Vfs.ROOT_INO)) {
            for (String name : path.split("/", -1)) {
                if (!name.isEmpty()) {
                    way.enter(NameText.encode(name));
                }
            }
            return way.dir();
        } catch (FsException e) {
            return ANYWHERE;
        }
    }

    /** EINVAL for an empty name, dots, and a name with a slash or NUL; EXDEV for a mount point. */
    void check(long dir, byte[] name) throws FsException {
        checkForm(name);
        if (isMountPoint(dir, name)) {
            throw new FsException(Errno.EXDEV);
        }
    }

    /** The part of {@link #check} that holds in every directory. */
    static void checkForm(byte[] name) throws FsException {
        boolean onlyDots = true;
        for (byte b : name) {
            if (b == 0 || b == '/') {
                throw new FsException(Errno.EINVAL);
            }
            onlyDots &= b == '.';
        }
        if (onlyDots && name.length <= 2) {
            throw new FsException(Errno.EINVAL);
        }
    }

    boolean isMountPoint(long dir, byte[] name) {
        return !covered.isEmpty()
                && (covered.contains(new Entry(dir, ByteBuffer.wrap(name)))
                        || covered.contains(new Entry(ANYWHERE, ByteBuffer.wrap(name))));
    }
}
