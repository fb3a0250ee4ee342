package org.scoutfs.hadoop;

import java.io.IOException;
import java.lang.System.Logger.Level;
import java.nio.file.AccessDeniedException;
import java.nio.file.AccessMode;
import java.nio.file.DirectoryNotEmptyException;
import java.nio.file.DirectoryStream;
import java.nio.file.FileAlreadyExistsException;
import java.nio.file.FileSystem;
import java.nio.file.FileSystemException;
import java.nio.file.FileVisitResult;
import java.nio.file.Files;
import java.nio.file.LinkOption;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.nio.file.SimpleFileVisitor;
import java.nio.file.attribute.BasicFileAttributes;
import java.nio.file.attribute.PosixFilePermissions;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.Objects;
import java.util.UUID;
import org.jspecify.annotations.Nullable;
import org.scoutfs.error.Errno;
import org.scoutfs.error.FsException;
import org.scoutfs.fs.Capability;
import org.scoutfs.libc.NameText;
import org.scoutfs.nio.Accounts;
import org.scoutfs.nio.ScoutfsFileAttributes;
import org.scoutfs.vfs.HeldEntry;
import org.scoutfs.vfs.PathWalk;
import org.scoutfs.vfs.SimpleCredentials;
import org.scoutfs.vfs.Vfs;

/**
 * Recursive deletion, which is one atomic step for everybody else, as in HDFS: the tree is renamed out of the way, and
 * taken apart there.
 *
 * <p>That is in a hidden directory of the volume's root, which only the user of this process may enter, and which goes
 * when it is empty. What is left in it when a process dies is removed by the next one that mounts the volume
 * ({@link #sweep}). A rename changes no inode, so quota counts the files until they are gone.
 *
 * <p>On a volume without room for that directory a tree is taken apart where it is: deletions make room, so they may
 * need none.
 *
 * <p>Because nothing may be left half removed, it is found out before whether the caller may remove everything.
 */
final class TreeRemoval {
    private static final System.Logger LOG = System.getLogger("org.scoutfs.hadoop");

    /** Followed by the number of the user whose process makes it: nobody else may enter it. */
    private static final String PLACE = ".hadoop-removed-";

    private static final int OTHERS = 077;
    private static final int STICKY = 01000;

    private final Vfs vfs;
    private final FileSystem volume;
    private final SimpleCredentials process = Accounts.process();

    /** @param volume the volume of {@code vfs}, for the user of this process */
    TreeRemoval(Vfs vfs, FileSystem volume) {
        this.vfs = vfs;
        this.volume = volume;
    }

    /** Whether something in the root is such a directory, which listings leave out. */
    static boolean isPlace(Path path) {
        return path.getNameCount() == 1 && path.getFileName().toString().startsWith(PLACE);
    }

    /**
     * Removes a directory with everything in it.
     *
     * @param tree as the caller sees it
     * @return false if it was not there any more
     * @throws IOException if the caller may not remove all of it; then all of it is there
     */
    boolean remove(Path tree, SimpleCredentials who) throws IOException {
        try (HeldEntry entry = PathWalk.of(vfs, who, Vfs.ROOT_INO, NameText.encode(tree.toString()))
                .walk(false)) {
            if (!entry.exists()) {
                return false;
            }
            Files.walkFileTree(tree, new Check(tree, who));
            return removeChecked(entry, tree);
        } catch (FsException e) {
            if (e.errno() == Errno.ENOENT) {
                return false;
            }
            throw failure(e, tree);
        }
    }

    private boolean removeChecked(HeldEntry entry, Path tree) throws IOException, FsException {
        Path removed;
        try {
            removed = renameAway(entry, tree);
        } catch (IOException | FsException e) {
            if (!isFull(e)) {
                throw e;
            }
            Files.walkFileTree(tree, new Removal());
            return true;
        }
        if (removed == null) {
            return false;
        }
        takeApart(removed);
        return true;
    }

    private static boolean isFull(Exception e) {
        Throwable cause = e instanceof FsException ? e : e.getCause();
        return cause instanceof FsException failure
                && (failure.errno() == Errno.ENOSPC || failure.errno() == Errno.EDQUOT);
    }

    private static IOException failure(FsException e, Path path) {
        IOException failure = new FileSystemException(path.toString(), null, e.getMessage());
        failure.initCause(e);
        return failure;
    }

    // ---- may it go?

    /** Looks at everything, and fails at the first thing that the caller may not remove. */
    private static final class Check extends SimpleFileVisitor<Path> {
        private final SimpleCredentials who;
        private final Deque<Above> above = new ArrayDeque<>();

        /** A directory on the way. Who empties it needs rights in it; an empty one needs none. */
        private static final class Above {
            final Path path;
            final ScoutfsFileAttributes attributes;
            boolean mayChange;

            Above(Path path, ScoutfsFileAttributes attributes) {
                this.path = path;
                this.attributes = attributes;
            }
        }

        Check(Path tree, SimpleCredentials who) throws IOException {
            this.who = who;
            Path parent = Objects.requireNonNull(tree.toAbsolutePath().getParent(), "the root is never removed");
            above.push(new Above(parent, StatusReader.attributes(parent)));
        }

        private void mayGo(Path path, BasicFileAttributes found) throws IOException {
            ScoutfsFileAttributes attributes = (ScoutfsFileAttributes) found;
            Above directory = above.element();
            if (!directory.mayChange) {
                path.getFileSystem().provider().checkAccess(directory.path, AccessMode.WRITE, AccessMode.EXECUTE);
                directory.mayChange = true;
            }
            if ((directory.attributes.mode() & STICKY) != 0
                    && who.uid() != attributes.uid()
                    && who.uid() != directory.attributes.uid()
                    && !who.capable(Capability.FOWNER)) {
                throw new AccessDeniedException(
                        path.toString(), null, "it belongs to another user, and its directory is sticky");
            }
            if (attributes.isRetained()) {
                throw new FileSystemException(path.toString(), null, "it is under retention and must stay");
            }
        }

        @Override
        public FileVisitResult preVisitDirectory(Path directory, BasicFileAttributes attributes) throws IOException {
            mayGo(directory, attributes);
            above.push(new Above(directory, (ScoutfsFileAttributes) attributes));
            return FileVisitResult.CONTINUE;
        }

        @Override
        public FileVisitResult visitFile(Path file, BasicFileAttributes attributes) throws IOException {
            mayGo(file, attributes);
            return FileVisitResult.CONTINUE;
        }

        @Override
        public FileVisitResult visitFileFailed(Path file, IOException e) throws IOException {
            return unlessGone(e);
        }

        @Override
        public FileVisitResult postVisitDirectory(Path directory, @Nullable IOException e) throws IOException {
            above.pop();
            return unlessGone(e);
        }
    }

    /** What others remove meanwhile is not missed. */
    private static FileVisitResult unlessGone(@Nullable IOException e) throws IOException {
        if (e != null && !(e instanceof NoSuchFileException)) {
            throw e;
        }
        return FileVisitResult.CONTINUE;
    }

    // ---- out of the way

    /** Returns where it is then; null if it was not there any more. */
    private @Nullable Path renameAway(HeldEntry entry, Path tree) throws IOException, FsException {
        Path removed = place().resolve(UUID.randomUUID().toString());
        while (true) {
            try (HeldEntry place = makePlace()) {
                byte[] name = NameText.encode(removed.getFileName().toString());
                long moved = vfs.rename(process, entry.dir(), entry.name(), place.dir(), name, Vfs.RENAME_NOREPLACE);
                if (moved == entry.ino()) {
                    return removed;
                }
                // The name was given to something that was not looked at.
                vfs.rename(process, place.dir(), name, entry.dir(), entry.name(), Vfs.RENAME_NOREPLACE);
                throw new FileSystemException(tree.toString(), null, "it was replaced while it was to be deleted");
            } catch (FsException e) {
                if (e.errno() != Errno.ENOENT) {
                    throw e;
                }
                // Another deletion that has ended may have taken the place away.
                if (!Files.exists(tree, LinkOption.NOFOLLOW_LINKS)) {
                    return null;
                }
            }
        }
    }

    private Path place() {
        return volume.getPath("/", PLACE + Integer.toUnsignedString(process.uid()));
    }

    /** An entry of the place, which holds it. */
    private HeldEntry makePlace() throws IOException, FsException {
        Path place = place();
        try {
            Files.createDirectory(
                    place, PosixFilePermissions.asFileAttribute(PosixFilePermissions.fromString("rwx------")));
        } catch (FileAlreadyExistsException _) {
            ScoutfsFileAttributes found = StatusReader.attributes(place, LinkOption.NOFOLLOW_LINKS);
            if (!found.isDirectory() || found.uid() != process.uid() || (found.mode() & OTHERS) != 0) {
                throw new FileSystemException(
                        place.toString(),
                        null,
                        "deleted trees are taken apart in a directory of this name: remove what is there");
            }
        }
        return PathWalk.of(vfs, process, Vfs.ROOT_INO, NameText.encode(place + "/entry"))
                .walk(false);
    }

    // ---- apart

    /** It has its name no more, so a failure is no failure of the caller. */
    private void takeApart(Path removed) {
        try {
            Files.walkFileTree(removed, new Removal());
            Files.deleteIfExists(removed.getParent());
        } catch (DirectoryNotEmptyException _) {
            // other deletions are under way
        } catch (IOException e) {
            LOG.log(Level.WARNING, "what was deleted is still in {0}: {1}", removed, e.toString());
        }
    }

    private static final class Removal extends SimpleFileVisitor<Path> {
        @Override
        public FileVisitResult visitFile(Path file, BasicFileAttributes attributes) throws IOException {
            Files.deleteIfExists(file);
            return FileVisitResult.CONTINUE;
        }

        @Override
        public FileVisitResult visitFileFailed(Path file, IOException e) throws IOException {
            return unlessGone(e);
        }

        @Override
        public FileVisitResult postVisitDirectory(Path directory, @Nullable IOException e) throws IOException {
            unlessGone(e);
            Files.deleteIfExists(directory);
            return FileVisitResult.CONTINUE;
        }
    }

    /** Removes what processes have left that died while they deleted. Does no harm to those that live. */
    void sweep() {
        try (DirectoryStream<Path> places = Files.newDirectoryStream(volume.getPath("/"), TreeRemoval::isPlace)) {
            for (Path place : places) {
                if (Files.isDirectory(place, LinkOption.NOFOLLOW_LINKS)) {
                    sweep(place);
                }
            }
        } catch (IOException | RuntimeException e) {
            // The volume is being unmounted, or the next mount will do it.
            LOG.log(Level.DEBUG, "looking for deleted trees", e);
        }
    }

    private void sweep(Path place) throws IOException {
        try (DirectoryStream<Path> trees = Files.newDirectoryStream(place)) {
            for (Path tree : trees) {
                takeApart(tree);
            }
        }
    }
}
