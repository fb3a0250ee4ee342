package org.scoutfs.vfs;

import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.lang.foreign.MemorySegment;
import java.util.ArrayList;
import java.util.List;
import org.scoutfs.error.Errno;
import org.scoutfs.error.FsException;
import org.scoutfs.fs.Attributes;
import org.scoutfs.fs.Credentials;
import org.scoutfs.fs.Modes;
import org.scoutfs.fs.OpenFile;
import org.scoutfs.libc.NameText;

/**
 * Whole-file operations by path for one caller: what demonstrations, tools and tests need. Paths are UTF-8 and from the
 * root.
 */
public final class PathFiles {
    private static final int BUFFER_BYTES = 1 << 20;
    private static final int FILE_MODE = 0666;
    private static final int DIRECTORY_MODE = 0777;

    private final Vfs vfs;
    private final Credentials who;

    public PathFiles(LocalVfs vfs, Credentials who) {
        this.vfs = vfs;
        this.who = who;
    }

    /** Visits what {@link #walk} finds, directories before what is in them. */
    @FunctionalInterface
    public interface Visitor {
        void visit(String path, Attributes attributes) throws FsException;
    }

    public Attributes stat(String path) throws FsException {
        try (HeldEntry entry = walk(path, true)) {
            return vfs.getattr(existing(entry, path).ino());
        }
    }

    public boolean exists(String path) throws FsException {
        try (HeldEntry entry = walk(path, true)) {
            return entry.exists();
        } catch (FsException e) {
            if (e.errno() == Errno.ENOENT) {
                return false;
            }
            throw e;
        }
    }

    /** Makes a directory and those above it that are missing. */
    public void mkdirs(String path) throws FsException {
        StringBuilder prefix = new StringBuilder();
        for (String name : path.split("/", -1)) {
            if (name.isEmpty()) {
                continue;
            }
            prefix.append('/').append(name);
            try (HeldEntry entry = walk(prefix.toString(), false)) {
                if (!entry.exists()) {
                    mkdir(entry);
                } else if (!entry.isDirectory()) {
                    throw new FsException(Errno.ENOTDIR, prefix.toString());
                }
            }
        }
    }

    private void mkdir(HeldEntry entry) throws FsException {
        try {
            vfs.forget(vfs.mkdir(who, entry.dir(), entry.name(), DIRECTORY_MODE).ino(), 1);
        } catch (FsException e) {
            // somebody else was faster
            if (e.errno() != Errno.EEXIST) {
                throw e;
            }
        }
    }

    /** Opens as open(2) does, O_CREAT, O_EXCL and O_TRUNC included. The caller releases the file. */
    public OpenFile open(String path, int flags) throws FsException {
        boolean exclusive = (flags & Modes.O_CREAT) != 0 && (flags & Modes.O_EXCL) != 0;
        OpenFile file = null;
        while (file == null) {
            try (HeldEntry entry = walk(path, !exclusive)) {
                file = entry.open(who, flags, FILE_MODE);
            } catch (FsException e) {
                throw named(e, path);
            }
        }
        return file;
    }

    /** Makes or replaces the contents of a file; returns how many bytes it has now. Not durable before a sync. */
    public long copyIn(InputStream from, String path) throws FsException, IOException {
        byte[] buffer = new byte[BUFFER_BYTES];
        MemorySegment segment = MemorySegment.ofArray(buffer);
        OpenFile file = open(path, Modes.O_WRONLY | Modes.O_CREAT | Modes.O_TRUNC);
        try {
            long offset = 0;
            int count;
            while ((count = from.readNBytes(buffer, 0, buffer.length)) > 0) {
                int written = 0;
                while (written < count) {
                    written += vfs.write(file, offset + written, segment.asSlice(written, count - written), false);
                }
                offset += count;
            }
            return offset;
        } finally {
            vfs.release(file);
        }
    }

    /** Copies a file's contents; returns how many bytes. */
    public long copyOut(String path, OutputStream to) throws FsException, IOException {
        byte[] buffer = new byte[BUFFER_BYTES];
        OpenFile file = open(path, 0);
        try {
            long offset = 0;
            int count;
            while ((count = vfs.read(file, offset, MemorySegment.ofArray(buffer))) > 0) {
                to.write(buffer, 0, count);
                offset += count;
            }
            return offset;
        } finally {
            vfs.release(file);
        }
    }

    /** Names in a directory in the order they were made, without "." and "..". */
    public List<String> list(String path) throws FsException {
        return names(open(path, 0));
    }

    /** Takes over the open directory. */
    private List<String> names(OpenFile dir) throws FsException {
        List<String> names = new ArrayList<>();
        try {
            vfs.readdir(dir, 2, false, (name, ino, mode, next, attributes) -> {
                names.add(NameText.decode(name));
                return true;
            });
        } finally {
            vfs.release(dir);
        }
        return names;
    }

    /** Visits everything below a directory, symlinks not followed. What vanishes meanwhile is left out. */
    public void walk(String path, Visitor visitor) throws FsException {
        try (HeldEntry entry = walk(path, true)) {
            walk(path, existing(entry, path).ino(), visitor);
        }
    }

    /** @param ino of the directory, of which a lookup is held */
    private void walk(String path, long ino, Visitor visitor) throws FsException {
        for (String name : names(vfs.open(who, ino, 0))) {
            String child = path.endsWith("/") ? path + name : path + "/" + name;
            Attributes found = vfs.lookupOrNull(who, ino, NameText.encode(name));
            if (found == null) {
                continue;
            }
            try {
                visitor.visit(child, vfs.getattr(found.ino()));
                if (Modes.isDirectory(found.mode())) {
                    walk(child, found.ino(), visitor);
                }
            } finally {
                vfs.forget(found.ino(), 1);
            }
        }
    }

    /** Removes a name; a directory must be empty. */
    public void remove(String path) throws FsException {
        try (HeldEntry entry = walk(path, false)) {
            if (entry.isDirectory()) {
                vfs.rmdir(who, entry.dir(), entry.name());
            } else {
                vfs.unlink(who, entry.dir(), entry.name());
            }
        }
    }

    private HeldEntry walk(String path, boolean follow) throws FsException {
        return PathWalk.of(vfs, who, Vfs.ROOT_INO, NameText.encode(path)).walk(follow);
    }

    /** With the path as message where the errno alone would not say which one. */
    private static FsException named(FsException e, String path) {
        boolean ofName = e.errno() == Errno.ENOENT || e.errno() == Errno.EEXIST;
        return ofName ? new FsException(e.errno(), path, e) : e;
    }

    private static HeldEntry existing(HeldEntry entry, String path) throws FsException {
        if (!entry.exists()) {
            throw new FsException(Errno.ENOENT, path);
        }
        return entry;
    }
}
