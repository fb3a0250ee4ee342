package org.scoutfs.bulk;

import java.lang.foreign.MemorySegment;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import org.scoutfs.error.Errno;
import org.scoutfs.error.FsException;
import org.scoutfs.fs.Attributes;
import org.scoutfs.fs.Credentials;
import org.scoutfs.fs.Modes;
import org.scoutfs.fs.OpenFile;
import org.scoutfs.vfs.Vfs;

/**
 * Tells of a tree, as far as there is room: attributes, and if they are wanted extended ones and the contents of small
 * files.
 */
final class TreeReader implements TreeWalk.Visitor {
    private static final int BLOCK_BYTES = 4096;

    private final Vfs vfs;
    private final Credentials who;
    private final WalkReply reply;
    private final boolean whole;
    private final int contentBytes;

    /**
     * @param whole with extended attributes and targets of symbolic links
     * @param contentBytes contents of files that are not longer; 0 for none
     */
    TreeReader(Vfs vfs, Credentials who, WalkReply reply, boolean whole, int contentBytes) {
        this.vfs = vfs;
        this.who = who;
        this.reply = reply;
        this.whole = whole;
        this.contentBytes = contentBytes;
    }

    @Override
    public TreeWalk.Taken file(long dir, byte[] name, Attributes found) {
        FileStat stat = FileStat.of(found);
        BulkEntry.Kind kind = stat.isRegular()
                ? BulkEntry.Kind.FILE
                : stat.isSymlink() ? BulkEntry.Kind.SYMLINK : BulkEntry.Kind.SPECIAL;
        return add(kind, name, stat);
    }

    @Override
    public TreeWalk.Taken enter(byte[] name, Attributes found) {
        return add(BulkEntry.Kind.ENTER, name, FileStat.of(found));
    }

    @Override
    public TreeWalk.Taken leave(long dir, byte[] name, boolean flawed) {
        return reply.add(BulkEntry.leave());
    }

    @Override
    public TreeWalk.Taken failed(byte[] name, FsException why) {
        return reply.add(BulkEntry.failed(name, why.errno()));
    }

    /** A survey stays in its file system, as du -x does; a copy would be incomplete. */
    @Override
    public TreeWalk.Taken mountPoint(byte[] name) {
        return whole ? TreeWalk.Visitor.super.mountPoint(name) : TreeWalk.Taken.YES;
    }

    private TreeWalk.Taken add(BulkEntry.Kind kind, byte[] name, FileStat stat) {
        try {
            List<Xattr> xattrs = whole ? xattrs(stat.ino()) : List.of();
            MemorySegment data = MemorySegment.NULL;
            boolean complete = false;
            if (whole && stat.isSymlink()) {
                data = MemorySegment.ofArray(vfs.readlink(who, stat.ino()));
            } else if (isSmall(stat)) {
                if (!reply.isEmpty() && !reply.hasRoom(BulkEntry.HEADER + name.length + stat.size())) {
                    return TreeWalk.Taken.NO;
                }
                data = MemorySegment.ofArray(contents(vfs, who, stat.ino(), (int) stat.size()));
                complete = data.byteSize() == stat.size();
            }
            BulkEntry entry = new BulkEntry(kind, complete, 0, name, stat, xattrs, data);
            TreeWalk.Taken taken = reply.add(entry);
            // it would never fit
            return taken == TreeWalk.Taken.NO && reply.isEmpty() ? failed(name, new FsException(Errno.E2BIG)) : taken;
        } catch (FsException e) {
            return e.errno() == Errno.ENOENT ? TreeWalk.Taken.YES : failed(name, e);
        }
    }

    /** Whoever reads offline contents waits for them, and holes are for the caller to find. */
    private boolean isSmall(FileStat stat) {
        return stat.isRegular()
                && stat.size() <= contentBytes
                && stat.offlineBlocks() == 0
                && stat.onlineBlocks() * BLOCK_BYTES >= stat.size();
    }

    /** Fewer bytes if the file has become shorter. */
    static byte[] contents(Vfs vfs, Credentials who, long ino, int size) throws FsException {
        byte[] contents = new byte[size];
        MemorySegment data = MemorySegment.ofArray(contents);
        OpenFile file = vfs.open(who, ino, Modes.O_NOATIME);
        try {
            int done = 0;
            int n = 1;
            while (done < size && n > 0) {
                n = vfs.read(file, done, data.asSlice(done));
                done += n;
            }
            return done == size ? contents : Arrays.copyOf(contents, done);
        } finally {
            vfs.release(file);
        }
    }

    /** Those that the caller may read. */
    private List<Xattr> xattrs(long ino) throws FsException {
        List<byte[]> names = vfs.listxattr(who, ino);
        if (names.isEmpty()) {
            return List.of();
        }
        List<Xattr> found = new ArrayList<>();
        for (byte[] name : names) {
            try {
                found.add(new Xattr(name, vfs.getxattr(who, ino, name)));
            } catch (FsException e) {
                if (e.errno() != Errno.ENODATA && e.errno() != Errno.EPERM && e.errno() != Errno.EACCES) {
                    throw e;
                }
            }
        }
        return found;
    }
}
