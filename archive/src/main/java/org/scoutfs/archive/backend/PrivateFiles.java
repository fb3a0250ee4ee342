package org.scoutfs.archive.backend;

import java.io.IOException;
import java.nio.channels.FileChannel;
import java.nio.file.Files;
import java.nio.file.LinkOption;
import java.nio.file.OpenOption;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFileAttributeView;
import java.nio.file.attribute.PosixFilePermission;
import java.nio.file.attribute.PosixFilePermissions;
import java.util.Set;

/**
 * Creates files and directories that only their owner can access, from the moment they exist. Neither the umask nor a
 * default ACL adds to the mode of a new file, and a mode without group bits masks all named entries of a POSIX ACL
 * (acl(5)).
 */
public final class PrivateFiles {
    private static final Set<PosixFilePermission> FILE = PosixFilePermissions.fromString("rw-------");
    private static final Set<PosixFilePermission> DIRECTORY = PosixFilePermissions.fromString("rwx------");

    private PrivateFiles() {}

    /** Opens a file like {@link FileChannel#open}. A new file gets mode 0600; an existing one keeps its mode. */
    public static FileChannel open(Path file, OpenOption... options) throws IOException {
        return FileChannel.open(file, Set.of(options), PosixFilePermissions.asFileAttribute(FILE));
    }

    /** Creates directories like {@link Files#createDirectories}, with mode 0700. */
    public static void createDirectories(Path directory) throws IOException {
        Files.createDirectories(directory, PosixFilePermissions.asFileAttribute(DIRECTORY));
    }

    /** Whether the mode gives nothing to the group and to others. */
    public static boolean isPrivate(Path path) throws IOException {
        return DIRECTORY.containsAll(Files.getPosixFilePermissions(path));
    }

    /** Takes all permissions from the group and from others. A symbolic link is refused. */
    public static void restrict(Path path) throws IOException {
        if (!isPrivate(path)) {
            PosixFileAttributeView view =
                    Files.getFileAttributeView(path, PosixFileAttributeView.class, LinkOption.NOFOLLOW_LINKS);
            Set<PosixFilePermission> permissions = view.readAttributes().permissions();
            permissions.retainAll(DIRECTORY);
            view.setPermissions(permissions);
        }
    }
}
