package org.scoutfs.fs;

import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;
import org.scoutfs.error.CorruptionException;
import org.scoutfs.error.Errno;
import org.scoutfs.error.FsException;
import org.scoutfs.format.Dirent;
import org.scoutfs.format.DirentType;
import org.scoutfs.format.InodeItem;
import org.scoutfs.format.Limits;
import org.scoutfs.format.wire.LockMode;
import org.scoutfs.host.CallerThread;
import org.scoutfs.lock.ClusterLock;

/**
 * Lists directories in the order their entries were made (spec/filesystem/directories.md). A buffer of entries is
 * collected under the directory's lock and delivered without it, since the receiver may be slow or need locks itself;
 * so a listing is not a snapshot. Where it ends is {@link ListingPass}'s to say.
 */
final class Readdir {
    /** That are collected at once. */
    private static final int MAX_ENTRIES = 128;

    private static final byte[] DOT = ".".getBytes(StandardCharsets.US_ASCII);
    private static final byte[] DOT_DOT = "..".getBytes(StandardCharsets.US_ASCII);

    private final FsContext fs;
    private final Directories directories;
    private final InodeLookup lookup;
    private final Ancestors ancestors;

    Readdir(FsContext fs, Directories directories, InodeLookup lookup, Ancestors ancestors) {
        this.fs = fs;
        this.directories = directories;
        this.lookup = lookup;
        this.ancestors = ancestors;
    }

    /** Lists from {@code offset} on: 0 is ".", 1 "..", others positions. Attributes of "." and ".." are not given. */
    void list(DirectoryReader reader, long offset, boolean withAttributes, DirectoryVisitor visitor)
            throws FsException {
        long dir = reader.dir().ino();
        long position = offset;
        reader.ask(offset);
        if (position == 0) {
            if (!visitor.entry(DOT, dir, Modes.S_IFDIR, 1, null)) {
                return;
            }
            position = 1;
        }
        if (position == 1) {
            if (!visitor.entry(DOT_DOT, parent(dir), Modes.S_IFDIR, Limits.FIRST_DIRENT_POS, null)) {
                return;
            }
            position = Limits.FIRST_DIRENT_POS;
        }
        List<Dirent> buffer = new ArrayList<>();
        ListingPass pass;
        while ((pass = collect(reader, position, buffer)) != null) {
            // Before they are delivered: the receiver may rename them at once.
            pass.give(buffer.getLast().pos() + 1);
            for (Dirent entry : buffer) {
                if (!deliver(entry, withAttributes, visitor)) {
                    pass.give(entry.pos());
                    return;
                }
            }
            position = buffer.getLast().pos() + 1;
        }
    }

    /**
     * The directory itself if the item that names its parent is damaged: that was reported, and hides none of its
     * entries.
     */
    private long parent(long dir) throws FsException {
        try {
            return admitted(() -> ancestors.parent(dir));
        } catch (CorruptionException e) {
            return dir;
        }
    }

    /** Fills the buffer. @return the pass that its entries belong to; null if there is nothing more */
    private @Nullable ListingPass collect(DirectoryReader reader, long from, List<Dirent> buffer) throws FsException {
        buffer.clear();
        Inode dir = reader.dir();
        long position = from;
        ClusterLock group = admitted(() -> fs.locks().lockInode(dir.ino(), LockMode.READ));
        try {
            ListingPass pass = reader.pass();
            if (pass == null) {
                InodeItem item = dir.refresh(fs.items(), group);
                pass = reader.begin(from, item.nextReaddirPos(), item.size());
            }
            while (buffer.size() < MAX_ENTRIES) {
                if (pass.ends(position) || pass.first(position) == ListingPass.NOTHING) {
                    pass.end(next(dir, group));
                }
                long first = pass.first(position);
                if (first == ListingPass.NOTHING) {
                    break;
                }
                long last = pass.last(first);
                int before = buffer.size();
                position = directories.list(dir.ino(), first, last, MAX_ENTRIES - before, group, buffer) + 1;
                pass.removeRepeated(buffer.subList(before, buffer.size()));
            }
            if (buffer.isEmpty()) {
                pass.finish();
                return null;
            }
            return pass;
        } finally {
            group.unlock(LockMode.READ);
        }
    }

    /** Something that needs the lock of the directory that is listed. */
    @FunctionalInterface
    private interface Step<T> {
        T run() throws FsException;
    }

    /**
     * The kernel holds the directory's mutex for whoever lists, and a revocation of this lock needs it to take names
     * back: so it lets him in. If he was asked to give up his wait all the same, he goes on where others begin anew
     * ({@link CallerThread}), which getdents(2) does not.
     */
    private <T> T admitted(Step<T> step) throws FsException {
        fs.locks().admit();
        try {
            return step.run();
        } catch (FsException e) {
            if (e.errno() != Errno.ESTALE) {
                throw e;
            }
            CallerThread.changing();
            return step.run();
        } finally {
            fs.locks().dismiss();
        }
    }

    /** The position that the directory's next new entry will get. */
    private long next(Inode dir, ClusterLock group) throws FsException {
        return dir.refresh(fs.items(), group).nextReaddirPos();
    }

    private boolean deliver(Dirent entry, boolean withAttributes, DirectoryVisitor visitor) throws FsException {
        Attributes attributes = withAttributes ? attributes(entry.ino()) : null;
        int type = DirentType.ofCode(entry.type()).map(DirentType::modeBits).orElse(0);
        boolean taken = visitor.entry(entry.name(), entry.ino(), type, entry.pos() + 1, attributes);
        if (!taken && attributes != null) {
            fs.inodes().forget(entry.ino(), 1);
        }
        return taken;
    }

    /**
     * Null if the inode is gone meanwhile or damaged, or if its lock was waited for for too long. Who looks at a
     * damaged one is told.
     */
    private @Nullable Attributes attributes(long ino) throws FsException {
        try {
            return lookup.lookup(ino);
        } catch (CorruptionException e) {
            return null;
        } catch (FsException e) {
            if (e.errno() == Errno.ENOENT || e.errno() == Errno.ESTALE) {
                return null;
            }
            throw e;
        }
    }
}
