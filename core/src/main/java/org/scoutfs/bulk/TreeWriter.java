package org.scoutfs.bulk;

import java.lang.foreign.MemorySegment;
import java.lang.foreign.ValueLayout;
import java.util.Arrays;
import org.jspecify.annotations.Nullable;
import org.scoutfs.error.Errno;
import org.scoutfs.error.FsException;
import org.scoutfs.fs.Attributes;
import org.scoutfs.fs.Capability;
import org.scoutfs.fs.Credentials;
import org.scoutfs.fs.Modes;
import org.scoutfs.fs.OpenFile;
import org.scoutfs.vfs.Vfs;

/**
 * Makes what a batch says. An entry that is there already and is the same stays; something else with its name that is
 * no directory is replaced.
 *
 * <p>Until they have their attributes new files and directories are their maker's alone.
 */
final class TreeWriter extends Batch {
    private static final int PRIVATE_FILE = 0600;
    private static final int PRIVATE_DIRECTORY = 0700;
    private static final int READ_AND_WRITE = 6;

    private final KeptAttributes kept;

    TreeWriter(Vfs vfs, Credentials who, CallerNames names) {
        super(vfs, who, names);
        this.kept = new KeptAttributes(vfs, who);
    }

    @Override
    int enter(DirectoryStack path, BulkEntry entry) throws FsException {
        try {
            path.enter(entry.name());
            return Outcome.DIRECTORY;
        } catch (FsException e) {
            if (e.errno() != Errno.ENOENT) {
                throw e;
            }
        }
        try {
            path.push(inherited(path, vfs.mkdir(who, path.dir(), entry.name(), PRIVATE_DIRECTORY)));
            return Outcome.MADE;
        } catch (FsException e) {
            if (e.errno() != Errno.EEXIST) {
                throw e;
            }
            // another batch was faster
            path.enter(entry.name());
            return Outcome.DIRECTORY;
        }
    }

    @Override
    int run(DirectoryStack path, BulkEntry entry) throws FsException {
        return switch (entry.kind()) {
            case FILE, SYMLINK, SPECIAL, LINK -> make(path, entry);
            case ADD -> add(path, entry);
            case DATA -> write(path, entry);
            case SET -> set(path, entry);
            case COMPARE -> compare(path.dir(), entry);
            case REMOVE -> {
                vfs.unlink(who, path.dir(), entry.name());
                yield Outcome.DONE;
            }
            default -> throw new FsException(Errno.EINVAL);
        };
    }

    private int make(DirectoryStack path, BulkEntry entry) throws FsException {
        try {
            return makeNew(path, entry);
        } catch (FsException e) {
            if (e.errno() != Errno.EEXIST) {
                throw e;
            }
        }
        if (compare(path.dir(), entry) == Outcome.SAME) {
            return Outcome.SAME;
        }
        vfs.unlink(who, path.dir(), entry.name());
        return makeNew(path, entry);
    }

    private int makeNew(DirectoryStack path, BulkEntry entry) throws FsException {
        long dir = path.dir();
        if (entry.kind() == BulkEntry.Kind.LINK) {
            return link(path, entry);
        }
        FileStat stat = entry.stat();
        Attributes made = switch (entry.kind()) {
            case FILE -> file(dir, entry);
            case SYMLINK -> vfs.symlink(who, dir, entry.name(), bytes(entry.data()));
            default -> vfs.mknod(who, dir, entry.name(), stat.type() | PRIVATE_FILE, stat.rdev());
        };
        try {
            kept.apply(stat.isSymlink() ? made : inherited(path, made), entry, null);
            return Outcome.DONE;
        } finally {
            vfs.forget(made.ino(), 1);
        }
    }

    private Attributes inherited(DirectoryStack path, Attributes made) throws FsException {
        if (path.top().handsOnAcl(frame -> kept.handsOnAcl(frame.ino))) {
            kept.dropInherited(made);
        }
        return made;
    }

    private Attributes file(long dir, BulkEntry entry) throws FsException {
        Vfs.Created created = vfs.create(who, dir, entry.name(), PRIVATE_FILE, Modes.O_WRONLY);
        boolean done = false;
        try {
            writeAll(created.file(), 0, entry.data());
            done = true;
            return created.attributes();
        } finally {
            vfs.release(created.file());
            if (!done) {
                vfs.forget(created.attributes().ino(), 1);
            }
        }
    }

    private int add(DirectoryStack path, BulkEntry entry) throws FsException {
        Vfs.Created created = vfs.tmpfile(who, path.dir(), PRIVATE_FILE, Modes.O_WRONLY);
        long ino = created.attributes().ino();
        try {
            writeAll(created.file(), 0, entry.data());
            kept.apply(inherited(path, created.attributes()), entry, null);
            vfs.link(who, ino, path.dir(), entry.name());
            vfs.forget(ino, 1);
            return Outcome.DONE;
        } finally {
            vfs.release(created.file());
            vfs.forget(ino, 1);
        }
    }

    private void writeAll(OpenFile file, long offset, MemorySegment data) throws FsException {
        for (long done = 0; done < data.byteSize(); ) {
            done += vfs.write(file, offset + done, data.asSlice(done), false);
        }
    }

    /** The pieces of a file may come in any order, from several batches at a time. */
    private int write(DirectoryStack path, BulkEntry entry) throws FsException {
        OpenFile file = openOwn(path, entry.name());
        try {
            writeAll(file, entry.stat().size(), entry.data());
            return Outcome.DONE;
        } finally {
            vfs.release(file);
        }
    }

    private OpenFile openOwn(DirectoryStack path, byte[] name) throws FsException {
        Attributes found = find(path.dir(), name);
        if (found == null) {
            try {
                Vfs.Created created = vfs.create(who, path.dir(), name, PRIVATE_FILE, Modes.O_WRONLY);
                vfs.forget(created.attributes().ino(), 1);
                inherited(path, created.attributes());
                return created.file();
            } catch (FsException e) {
                if (e.errno() != Errno.EEXIST) {
                    throw e;
                }
            }
            found = vfs.lookup(who, path.dir(), name);
        }
        try {
            if (!Modes.isRegular(found.mode()) || !owns(found)) {
                throw new FsException(Errno.EEXIST);
            }
            return vfs.open(who, found.ino(), Modes.O_WRONLY);
        } finally {
            vfs.forget(found.ino(), 1);
        }
    }

    private boolean owns(Attributes found) {
        return who.uid() == found.uid() || who.capable(Capability.FOWNER);
    }

    private int set(DirectoryStack path, BulkEntry entry) throws FsException {
        Attributes found = vfs.lookup(who, path.dir(), entry.name());
        try {
            if ((found.mode() & Modes.S_IFMT) != entry.stat().type()) {
                throw new FsException(Errno.EEXIST);
            }
            boolean sized =
                    entry.stat().isRegular() && found.size() != entry.stat().size();
            kept.apply(found, entry, sized ? entry.stat().size() : null);
            return Outcome.DONE;
        } finally {
            vfs.forget(found.ino(), 1);
        }
    }

    /** The path leads from the directory that the caller has opened; links on it are not followed. */
    private int link(DirectoryStack path, BulkEntry entry) throws FsException {
        Attributes found = findPath(path.root(), bytes(entry.data()));
        try {
            Attributes there = find(path.dir(), entry.name());
            if (there != null) {
                vfs.forget(there.ino(), 1);
                if (there.ino() == found.ino()) {
                    return Outcome.SAME;
                }
                throw new FsException(Errno.EEXIST);
            }
            checkLinkable(found);
            vfs.link(who, found.ino(), path.dir(), entry.name());
            vfs.forget(found.ino(), 1);
            return Outcome.DONE;
        } finally {
            vfs.forget(found.ino(), 1);
        }
    }

    private Attributes findPath(long root, byte[] path) throws FsException {
        try (DirectoryStack way = new DirectoryStack(vfs, who, root)) {
            int start = 0;
            for (int i = 0; i < path.length; i++) {
                if (path[i] == '/') {
                    way.enter(checked(way, Arrays.copyOfRange(path, start, i)));
                    start = i + 1;
                }
            }
            return vfs.lookup(who, way.dir(), checked(way, Arrays.copyOfRange(path, start, path.length)));
        }
    }

    private byte[] checked(DirectoryStack way, byte[] name) throws FsException {
        names.check(way.dir(), name);
        return name;
    }

    /** As the kernel with fs.protected_hardlinks: EPERM for files of others that the caller could not change. */
    private void checkLinkable(Attributes found) throws FsException {
        if (owns(found)) {
            return;
        }
        int mode = found.mode();
        boolean runsAsOthers = (mode & Modes.S_ISUID) != 0
                || (mode & (Modes.S_ISGID | Modes.S_IXGRP)) == (Modes.S_ISGID | Modes.S_IXGRP);
        if (!Modes.isRegular(mode) || runsAsOthers) {
            throw new FsException(Errno.EPERM);
        }
        try {
            vfs.access(who, found.ino(), READ_AND_WRITE);
        } catch (FsException e) {
            throw e.errno() == Errno.EACCES ? new FsException(Errno.EPERM) : e;
        }
    }

    private @Nullable Attributes find(long dir, byte[] name) throws FsException {
        try {
            return vfs.lookup(who, dir, name);
        } catch (FsException e) {
            if (e.errno() == Errno.ENOENT) {
                return null;
            }
            throw e;
        }
    }

    private int compare(long dir, BulkEntry entry) throws FsException {
        Attributes found = find(dir, entry.name());
        if (found == null) {
            return Outcome.MISSING;
        }
        try {
            if (Modes.isDirectory(found.mode())) {
                return Outcome.DIRECTORY;
            }
            if (entry.kind() == BulkEntry.Kind.LINK || !isSame(found, entry)) {
                return Outcome.DIFFERENT;
            }
            kept.align(found, entry.stat());
            return Outcome.SAME;
        } finally {
            vfs.forget(found.ino(), 1);
        }
    }

    private boolean isSame(Attributes found, BulkEntry entry) throws FsException {
        FileStat wanted = entry.stat();
        if ((found.mode() & Modes.S_IFMT) != wanted.type() || !found.mtime().equals(wanted.mtime())) {
            return false;
        }
        if (wanted.isRegular()) {
            return found.size() == wanted.size();
        }
        return wanted.isSymlink()
                ? Arrays.equals(vfs.readlink(who, found.ino()), bytes(entry.data()))
                : found.rdev() == wanted.rdev();
    }

    private static byte[] bytes(MemorySegment data) {
        return data.toArray(ValueLayout.JAVA_BYTE);
    }
}
