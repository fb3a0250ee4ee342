package org.scoutfs.app.bulk;

import java.io.IOException;
import java.lang.foreign.Arena;
import java.lang.foreign.MemorySegment;
import java.util.List;
import java.util.function.BiConsumer;
import org.jspecify.annotations.Nullable;
import org.scoutfs.app.mount.FuseAccess;
import org.scoutfs.archive.restore.Outcome;
import org.scoutfs.archive.storage.ColdObjectException;
import org.scoutfs.bulk.FileStat;
import org.scoutfs.cli.output.ByteText;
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
        OUTDATED(Outcome.EARLIER_VERSION.text()),
        INTERIM(Outcome.INTERIM.text()),
        PREDECESSOR(Outcome.EARLIER_FILE.text()),
        RETENTION("it was under retention, which only root can set, and only on a ScoutFS volume of format 2");

        private final String text;

        Note(String text) {
            this.text = text;
        }

        String text() {
            return text;
        }

        boolean isKept() {
            return this == CONTENTS || this == ATTRIBUTES || this == TYPE;
        }

        /** Null for the contents that a file had, and if it gets none. */
        static @Nullable Note of(Outcome outcome) {
            return switch (outcome) {
                case EARLIER_VERSION -> OUTDATED;
                case INTERIM -> Note.INTERIM;
                case EARLIER_FILE -> PREDECESSOR;
                case EXACT, DAMAGED, ABSENT, UNFILLED -> null;
            };
        }
    }

    /**
     * An open directory.
     *
     * @param path from the top: empty, or with a slash at its end
     * @param ino in its file system
     * @param restored the attributes that it gets when it is filled; null if it keeps its own
     */
    private record Directory(
            int fd,
            String path,
            boolean handsOnAcl,
            long ino,
            @Nullable FileStat restored) {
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
    private final ColdFiles cold;
    private final RetainedFiles retained;
    private final int top;

    RestoredTree(
            EarlierFiles files,
            String into,
            boolean force,
            BatchReport made,
            Report report,
            BiConsumer<Note, String> notes,
            ColdFiles cold)
            throws FsException {
        this.files = files;
        this.into = into;
        this.force = force;
        this.made = made;
        this.report = report;
        this.notes = notes;
        this.cold = cold;
        try {
            this.top = calls.openDirectory(Calls.HERE, ByteText.encode(into + "/"));
        } catch (FsException e) {
            throw new FsException(
                    e.errno(),
                    "cannot open the directory '" + into + "': " + e.errno().text(),
                    e);
        }
        this.retained = new RetainedFiles(calls, top, path -> notes.accept(Note.RETENTION, into + "/" + path));
    }

    /** Restores an inode, and all that is in it, under this name. Without a name, only what is in it. */
    void restore(byte[] name, long ino) throws FsException {
        Directory dir = new Directory(
                top, "", attributes.handsOnAcl(top), calls.stat(top).stat().ino(), null);
        try {
            if (name.length == 0) {
                attempt(into, () -> restoreNames(dir, ino));
            } else {
                restore(dir, name, ino);
            }
            cold.await();
        } finally {
            retained.finish();
        }
    }

    private String shown(Directory dir, byte[] name) {
        return into + "/" + dir.pathOf(name);
    }

    private void restore(Directory dir, byte[] name, long ino) {
        String object = attempt(shown(dir, name), () -> restoreOne(dir, name, ino));
        if (object != null) {
            cold.add(object, () -> attempt(shown(dir, name), () -> restoreLater(dir, name, ino)));
        }
    }

    @FunctionalInterface
    private interface Step {
        void run() throws FsException, IOException;
    }

    /** Reports a failure. @return the cold object that the step has to wait for, if any */
    private @Nullable String attempt(String path, Step step) {
        try {
            step.run();
        } catch (FsException e) {
            if (e.errno() == Errno.ENOSPC || e.errno() == Errno.EROFS || e.errno() == Errno.ENXIO) {
                report.hopeless(path, e.errno());
            } else {
                report.failed(path, e.errno(), Reason.of(e).equals(e.errno().text()) ? "" : Reason.of(e));
            }
        } catch (ColdObjectException e) {
            return e.name();
        } catch (IOException e) {
            report.failed(path, Errno.EIO, Reason.of(e));
        }
        return null;
    }

    private void restoreOne(Directory dir, byte[] name, long ino) throws FsException, IOException {
        EarlierFiles.Inode inode = files.inode(ino);
        if (inode == null) {
            throw new FsException(Errno.ENOENT, "the catalog does not know it");
        }
        if (ByteText.decode(name).matches("(?s)\\.{0,2}|.*[/\\x00].*")) {
            throw new FsException(Errno.EINVAL, "the catalog has a name that no file can have");
        }
        Item item = Item.bare(name, inode.stat(), DEVICE).withXattrs(KeptXattrs.of(inode.xattrs()));
        if (inode.stat().isDirectory()) {
            directory(dir, item, ino);
        } else {
            Item whole = inode.target() == null ? item : item.withData(MemorySegment.ofArray(inode.target()));
            file(dir, whole, ino, inode.retention());
        }
    }

    /** In a directory that may have been closed, and have got its time and permissions. */
    private void restoreLater(Directory was, byte[] name, long ino) throws FsException, IOException {
        int fd = calls.pinBelow(top, ByteText.encode(was.path + "."));
        try {
            if (calls.stat(fd).stat().ino() != was.ino) {
                throw new IOException("its directory was replaced meanwhile; repeat the command");
            }
            try {
                if (was.restored != null) {
                    allowFilling(fd);
                }
                restoreOne(new Directory(fd, was.path, was.handsOnAcl, was.ino, was.restored), name, ino);
            } finally {
                if (was.restored != null) {
                    attributes.apply(fd, was.restored, List.of());
                }
            }
        } finally {
            Calls.close(fd);
        }
    }

    private void restoreNames(Directory dir, long ino) throws FsException, IOException {
        files.names(ino, (child, childIno) -> {
            restore(dir, child, childIno);
            return !report.isStopped();
        });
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
            Directory dir = new Directory(
                    fd,
                    parent.pathOf(item.name()) + "/",
                    attributes.handsOnAcl(fd),
                    there.ino(),
                    created || force ? item.stat() : null);
            try {
                restoreNames(dir, ino);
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
            allowFilling(fd);
        } catch (FsException e) {
            report.failed(shown(parent, item.name()), e);
        }
    }

    private void allowFilling(int directory) throws FsException {
        int mode = calls.stat(directory).stat().mode() & Modes.PERMISSIONS;
        if ((mode & OWNER_ALL) != OWNER_ALL && !FuseAccess.isRoot()) {
            calls.chmod(directory, mode | OWNER_ALL);
        }
    }

    private void file(Directory dir, Item item, long ino, boolean retention) throws FsException, IOException {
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
            Note outdated = Note.of(files.outcome(ino));
            if (outdated != null && exists) {
                throw new IOException("not replaced: " + outdated.text());
            }
            long madeIno = put(dir, item, ino, copy, exists);
            if (outdated != null) {
                notes.accept(outdated, shown(dir, item.name()));
            }
            if (retention) {
                retained.add(
                        dir.pathOf(item.name()),
                        madeIno,
                        copy == null ? item.stat().nlink() - 1 : copy.missing() - 1);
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

    /**
     * @param copy an earlier name of the same file
     * @return its inode number in the directory's file system
     */
    private long put(Directory dir, Item item, long ino, HardLinks.@Nullable Copy copy, boolean replaces)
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
            return calls.stat(file.descriptor()).stat().ino();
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
