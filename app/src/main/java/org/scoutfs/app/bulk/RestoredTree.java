package org.scoutfs.app.bulk;

import java.io.IOException;
import java.lang.foreign.Arena;
import java.lang.foreign.MemorySegment;
import java.util.List;
import java.util.function.BiConsumer;
import org.jspecify.annotations.Nullable;
import org.scoutfs.app.mount.FuseAccess;
import org.scoutfs.bulk.FileStat;
import org.scoutfs.common.output.ByteText;
import org.scoutfs.error.Errno;
import org.scoutfs.error.FsException;
import org.scoutfs.error.Reason;
import org.scoutfs.fs.Modes;
import org.scoutfs.libc.PageMemory;

/**
 * Restores earlier files among those of today, by system calls on descriptors. One thread.
 *
 * <p>Without force nothing that exists is changed. A file gets its name when it is complete, and a directory its owner
 * and permissions as soon as it is made: so the next run takes nothing that an interrupted one has left for newer work.
 * A directory never replaces anything and is never replaced.
 */
final class RestoredTree implements AutoCloseable {
    /** Tells their inodes from those of file systems. */
    private static final long DEVICE = -1;

    private static final int BUFFER_BYTES = 1 << 20;
    private static final int OWNER_ALL = 0700;
    private static final int MISSING = -1;

    /** What the user has to know about a name that has not failed. */
    enum Note {
        CONTENTS("it differs from the archived file"),
        ATTRIBUTES("its owner or permissions differ"),
        TYPE("it is of another type than in the archive"),
        OUTDATED("the store has only an earlier version of it");

        private final String text;

        Note(String text) {
            this.text = text;
        }

        String text() {
            return text;
        }

        boolean isKept() {
            return this != OUTDATED;
        }
    }

    /**
     * An open directory.
     *
     * @param path from the top: empty, or with a slash at its end
     */
    private record Directory(int fd, String path, boolean handsOnAcl) {
        String pathOf(byte[] name) {
            return path + ByteText.decode(name);
        }
    }

    private final Arena arena = Arena.ofConfined();
    private final MemorySegment buffer = PageMemory.allocate(arena, BUFFER_BYTES);
    private final Calls calls = new Calls();
    private final LocalAttributes attributes = new LocalAttributes(calls);
    private final HardLinks links = new HardLinks();
    private final EarlierFiles files;
    private final String into;
    private final boolean force;
    private final BatchReport made;
    private final Report report;
    private final BiConsumer<Note, String> notes;
    private final int top;

    RestoredTree(
            EarlierFiles files,
            String into,
            boolean force,
            BatchReport made,
            Report report,
            BiConsumer<Note, String> notes)
            throws FsException {
        this.files = files;
        this.into = into;
        this.force = force;
        this.made = made;
        this.report = report;
        this.notes = notes;
        try {
            this.top = calls.openDirectory(Calls.HERE, ByteText.encode(into + "/"));
        } catch (FsException e) {
            throw new FsException(
                    e.errno(),
                    "cannot open the directory '" + into + "': " + e.errno().text(),
                    e);
        }
    }

    /** Restores an inode, and all that is in it, under this name. */
    void restore(byte[] name, long ino) throws FsException {
        restore(new Directory(top, "", attributes.handsOnAcl(top)), name, ino);
    }

    private String shown(Directory dir, byte[] name) {
        return into + "/" + dir.pathOf(name);
    }

    private void restore(Directory dir, byte[] name, long ino) {
        String path = shown(dir, name);
        try {
            EarlierFiles.Inode inode = files.inode(ino);
            if (inode == null) {
                report.failed(path, Errno.ENOENT, "the catalog does not know it");
                return;
            }
            if (ByteText.decode(name).matches("(?s)\\.{0,2}|.*[/\\x00].*")) {
                report.failed(path, Errno.EINVAL, "the catalog has a name that no file can have");
                return;
            }
            Item item = Item.bare(name, inode.stat(), DEVICE).withXattrs(KeptXattrs.of(inode.xattrs()));
            if (inode.stat().isDirectory()) {
                directory(dir, item, ino);
            } else {
                file(dir, inode.target() == null ? item : item.withData(MemorySegment.ofArray(inode.target())), ino);
            }
        } catch (FsException e) {
            if (e.errno() == Errno.ENOSPC || e.errno() == Errno.EROFS) {
                report.hopeless(path, e.errno());
            } else {
                report.failed(path, e.errno(), Reason.of(e).equals(e.errno().text()) ? "" : Reason.of(e));
            }
        } catch (IOException e) {
            report.failed(path, Errno.EIO, Reason.of(e));
        }
    }

    private void directory(Directory parent, Item item, long ino) throws FsException, IOException {
        boolean created = mkdir(parent, item.name());
        int fd = calls.pin(parent.fd, item.name());
        try {
            FileStat there = calls.stat(fd).stat();
            if (!there.isDirectory()) {
                if (force) {
                    throw new FsException(Errno.ENOTDIR);
                }
                notes.accept(Note.TYPE, shown(parent, item.name()));
                return;
            }
            if (created || force) {
                prepare(fd, parent, item);
            } else if (!attributes.match(there, item.stat())) {
                notes.accept(Note.ATTRIBUTES, shown(parent, item.name()));
            }
            Directory dir = new Directory(fd, parent.pathOf(item.name()) + "/", attributes.handsOnAcl(fd));
            try {
                files.names(ino, (child, childIno) -> {
                    restore(dir, child, childIno);
                    return !report.isStopped();
                });
            } finally {
                if (created || force) {
                    attributes.apply(fd, item.stat(), List.of());
                }
            }
            made.add(item.stat(), false);
        } finally {
            Calls.close(fd);
        }
    }

    /** @return false if the name is taken */
    private boolean mkdir(Directory parent, byte[] name) throws FsException {
        try {
            calls.mkdir(parent.fd, name, OWNER_ALL);
            return true;
        } catch (FsException e) {
            if (e.errno() != Errno.EEXIST) {
                throw e;
            }
            return false;
        }
    }

    /** Gives a directory its attributes, but lets its owner fill it. A failure does not keep its files back. */
    private void prepare(int fd, Directory parent, Item item) {
        try {
            attributes.removeOtherAcls(fd, item.xattrs());
            attributes.apply(fd, item.stat(), item.xattrs());
            int mode = calls.stat(fd).stat().mode() & Modes.PERMISSIONS;
            if ((mode & OWNER_ALL) != OWNER_ALL && !FuseAccess.isRoot()) {
                calls.chmod(fd, mode | OWNER_ALL);
            }
        } catch (FsException e) {
            report.failed(shown(parent, item.name()), e);
        }
    }

    private void file(Directory dir, Item item, long ino) throws FsException, IOException {
        HardLinks.Copy copy = links.find(item);
        int fd = pinIfThere(dir.fd, item.name());
        boolean exists = fd != MISSING;
        Note difference;
        try {
            difference = exists ? difference(fd, item) : null;
        } finally {
            Calls.close(fd);
        }
        if (difference != null && !force) {
            notes.accept(difference, shown(dir, item.name()));
            return;
        }
        boolean unchanged = exists && difference == null;
        if (!unchanged) {
            boolean outdated = files.isOutdated(ino);
            if (outdated && exists) {
                throw new IOException("not replaced: " + Note.OUTDATED.text());
            }
            put(dir, item, ino, copy, exists);
            if (outdated) {
                notes.accept(Note.OUTDATED, shown(dir, item.name()));
            }
        }
        made.add(item.stat(), unchanged);
        if (copy == null) {
            links.remember(item, () -> ByteText.encode(dir.pathOf(item.name())), 0);
        }
    }

    private int pinIfThere(int dir, byte[] path) throws FsException {
        try {
            return calls.pin(dir, path);
        } catch (FsException e) {
            if (e.errno() != Errno.ENOENT) {
                throw e;
            }
            return MISSING;
        }
    }

    /** Null if an open file is as the item. */
    private @Nullable Note difference(int fd, Item item) throws FsException {
        FileStat there = calls.stat(fd).stat();
        if (there.isDirectory() && force) {
            throw new FsException(Errno.EISDIR);
        }
        if (there.type() != item.stat().type()) {
            return Note.TYPE;
        }
        if (!attributes.isCopy(fd, there, item.stat(), item.data())) {
            return Note.CONTENTS;
        }
        return attributes.match(there, item.stat()) ? null : Note.ATTRIBUTES;
    }

    /** @param copy an earlier name of the same file */
    private void put(Directory dir, Item item, long ino, HardLinks.@Nullable Copy copy, boolean replaces)
            throws FsException, IOException {
        try (PendingFile file = new PendingFile(calls, dir.fd)) {
            if (copy == null) {
                fill(file, item, ino, replaces);
                try {
                    if (dir.handsOnAcl) {
                        attributes.removeOtherAcls(file.descriptor(), item.xattrs());
                    }
                    attributes.apply(file.descriptor(), item.stat(), item.xattrs());
                } catch (FsException e) {
                    if (!replaces) {
                        // the contents are of use also where owners cannot be set
                        file.add(item.name());
                    }
                    throw e;
                }
            } else {
                file.share(calls.pinBelow(top, copy.path()));
                if (difference(file.descriptor(), item) != null) {
                    throw new IOException("its other name '" + ByteText.decode(copy.path())
                            + "' was changed meanwhile; repeat the command");
                }
            }
            if (replaces) {
                file.replace(item.name());
            } else {
                file.add(item.name());
            }
        }
    }

    private void fill(PendingFile file, Item item, long ino, boolean durable) throws FsException, IOException {
        if (!item.stat().isRegular()) {
            file.make(item);
        } else if (item.stat().size() == 0) {
            file.write(null, 0, buffer, false);
        } else {
            try (EarlierFiles.Bytes contents = files.open(ino)) {
                file.write(contents, item.stat().size(), buffer, durable);
            }
        }
    }

    @Override
    public void close() {
        Calls.close(top);
        calls.close();
        arena.close();
    }
}
