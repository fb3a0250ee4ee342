package org.scoutfs.archive.store;

import java.io.IOException;
import java.nio.file.AccessDeniedException;
import java.nio.file.Files;
import java.nio.file.LinkOption;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.nio.file.attribute.FileTime;
import java.nio.file.attribute.PosixFilePermissions;
import java.util.List;
import java.util.stream.Stream;
import org.scoutfs.archive.backend.PrivateFiles;
import org.scoutfs.libc.NameText;

/**
 * Keeps other users out of a store in a directory. Nothing in a directory can be reached without permission to search
 * it, so the modes of old objects do not matter, and the tree need not be walked.
 */
final class StoreAccess {
    private static final List<String> FOLDERS = List.of(
            "objects", "packs", "catalog", "status", "uses", "tmp", "tables", "table", "damaged", "reads", "staged");

    private StoreAccess() {}

    /**
     * Restricts the top directory and the folders in it to their owner. The agent may own the folders even if it does
     * not own the top directory.
     */
    static void restrict(Path root) throws IOException {
        try {
            PrivateFiles.restrict(root.toRealPath());
        } finally {
            for (String name : FOLDERS) {
                if (Files.isDirectory(root.resolve(name), LinkOption.NOFOLLOW_LINKS)) {
                    PrivateFiles.restrict(root.resolve(name));
                }
            }
        }
    }

    /** Returns the exception for a user who has no permission to access the store. */
    static IOException refused(String store, AccessDeniedException cause) {
        return new IOException(
                "no permission for the store " + store
                        + ", which holds the files of all users: run the command as root",
                cause);
    }

    /** Returns why other users can access the directory; empty if they cannot. */
    static String exposure(Path root) throws IOException {
        if (!PrivateFiles.isPrivate(root)) {
            return NameText.of(root) + " has the permissions "
                    + PosixFilePermissions.toString(Files.getPosixFilePermissions(root));
        }
        int owner = owner(root);
        return owner == 0 || owner == writer(root)
                ? ""
                : NameText.of(root) + " belongs to user " + Integer.toUnsignedString(owner);
    }

    /**
     * Returns the user id that owns what agents have written last. It is not root if a file server maps root to another
     * user.
     */
    private static int writer(Path root) throws IOException {
        Path header = root.resolve(StoreHeader.NAME);
        int writer = owner(Files.exists(header) ? header : root.resolve("tmp"));
        Path statuses = root.resolve("status");
        FileTime latest = null;
        for (Path status : Files.isDirectory(statuses) ? entries(statuses) : List.<Path>of()) {
            try {
                FileTime time = Files.getLastModifiedTime(status);
                if (latest == null || time.compareTo(latest) > 0) {
                    writer = owner(status);
                    latest = time;
                }
            } catch (NoSuchFileException e) {
                // The status was removed after it was listed.
            }
        }
        return writer;
    }

    private static int owner(Path path) throws IOException {
        return (Integer) Files.getAttribute(path, "unix:uid");
    }

    private static List<Path> entries(Path folder) throws IOException {
        try (Stream<Path> all = Files.list(folder)) {
            return all.toList();
        }
    }
}
