package org.scoutfs.catalog;

import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.function.LongConsumer;
import org.jspecify.annotations.Nullable;
import org.scoutfs.error.CorruptionException;
import org.scoutfs.error.FsException;
import org.scoutfs.format.Dirent;
import org.scoutfs.format.DirentType;
import org.scoutfs.format.Hashes;
import org.scoutfs.format.InodeItem;
import org.scoutfs.format.VolumeLayout;
import org.scoutfs.fs.Modes;
import org.scoutfs.fs.Restoration;

/**
 * Writes what a catalog says into a volume. It writes the items of the inodes in their order, so that the volume's
 * trees grow at their ends.
 */
final class RestoredInodes implements CatalogReader.Files {
    private static final int INODES_PER_REPORT = 8192;

    /** More entries without an inode are no accident. */
    private static final int MAX_ABSENT = 100_000;

    private final Restoration volume;
    private final VolumeRestore.Contents contents;
    private final LongConsumer progress;

    private final SortedEntries entries;

    /** The inode that came last. */
    private long ino;

    /** What is written of it if it is a directory, else null. */
    private @Nullable InodeItem directory;

    /** Of the entries that were written for {@link #directory}. */
    private long namesBytes;

    private int subdirectories;
    private long lastPosition;

    private @Nullable InodeItem root;
    private final List<SortedEntries.Found> absent = new ArrayList<>();
    private long inodes;
    private long reported;
    private long names;
    private long emptied;
    private long leftOut;

    /** @param progress is told the number of inodes now and then */
    RestoredInodes(Restoration volume, SortedEntries entries, VolumeRestore.Contents contents, LongConsumer progress) {
        this.entries = entries;
        this.volume = volume;
        this.contents = contents;
        this.progress = progress;
    }

    @Override
    public void volume(long part, byte[] value) {
        // The survey has seen to it.
    }

    @Override
    public void inode(long number, CatalogReader.Inode inode) throws FsException, IOException {
        endDirectory();
        noteAbsent(number - 1);
        if (inodes >= reported + INODES_PER_REPORT) {
            reported = inodes;
            if (volume.completed(ino)) {
                progress.accept(inodes);
            }
        }
        ino = number;
        write(inode.get(), writeEntriesOf(inode.get().item().mode()));
    }

    private void write(CatalogInode inode, int links) throws FsException, IOException {
        boolean isDirectory = Modes.isDirectory(inode.item().mode());
        InodeItem item = inode.item().copy();
        item.setFlags(item.flags() & InodeItem.FLAG_RETENTION);
        List<CatalogInode.Run> offline = List.of();
        if (!isDirectory) {
            if (links == 0) {
                leftOut++;
                return;
            }
            item.setNlink(links);
        }
        if (Modes.isRegular(item.mode())) {
            VolumeRestore.Contents.Version stored = contents.of(ino, inode);
            emptied += stored == null && item.size() != 0 ? 1 : 0;
            offline = RestoredContents.release(item, inode.runs(), stored);
        }
        byte[] target = inode.target();
        if ((target != null) != Modes.isSymlink(item.mode())) {
            throw new CorruptionException("it has the mode " + Integer.toOctalString(item.mode()) + " and "
                    + (target == null ? "no" : "a") + " target of a symbolic link");
        }
        List<CatalogInode.Xattr> xattrs = RestoredContents.xattrs(inode);
        if (Long.compareUnsigned(item.nextXattrId(), xattrs.size()) < 0) {
            item.setNextXattrId(xattrs.size());
        }
        if (ino == VolumeLayout.ROOT_INO) {
            root = item;
        } else {
            volume.inode(ino, item);
        }
        for (int id = 0; id < xattrs.size(); id++) {
            volume.xattr(ino, id, xattrs.get(id).name(), xattrs.get(id).value());
        }
        if (target != null) {
            volume.target(ino, target);
        }
        for (CatalogInode.Run run : offline) {
            volume.offline(ino, run.first(), run.count());
        }
        if (isDirectory) {
            directory = item;
            namesBytes = 0;
            subdirectories = 0;
            lastPosition = 0;
        }
        inodes++;
    }

    /** Writes the items of entries that belong to the inode. Returns how many entries lead to it. */
    private int writeEntriesOf(int mode) throws FsException, IOException {
        int links = 0;
        while (entries.hasNext(ino)) {
            SortedEntries.Found found = entries.next();
            if (found.byName()) {
                volume.named(ino, found.entry());
                continue;
            }
            if (!isOfType(found.entry(), mode)) {
                throw new CorruptionException("its mode is " + Integer.toOctalString(mode) + ", and entry "
                        + found.entry() + " of directory " + Long.toUnsignedString(found.dir())
                        + " says another type");
            }
            volume.linked(found.dir(), found.entry());
            links++;
        }
        int wanted = ino == VolumeLayout.ROOT_INO ? 0 : 1;
        if (Modes.isDirectory(mode) && links != wanted) {
            throw new CorruptionException("it is a directory that " + links + " entries lead to, expected " + wanted);
        }
        return links;
    }

    private static boolean isOfType(Dirent entry, int mode) {
        return DirentType.ofCode(entry.type()).filter(type -> type.isOf(mode)).isPresent();
    }

    @Override
    public void entry(CatalogEntries.Entry entry, boolean large) throws FsException {
        if (directory == null) {
            return;
        }
        Dirent dirent =
                new Dirent(entry.ino(), Hashes.direntHash(entry.name()), entry.pos(), entry.type(), entry.name());
        volume.listed(ino, dirent);
        if (!large) {
            volume.named(ino, dirent);
        }
        names++;
        namesBytes += entry.name().length;
        subdirectories += entry.type() == DirentType.DIRECTORY.code() ? 1 : 0;
        lastPosition = entry.pos();
    }

    /** A directory must count what it has. */
    private void endDirectory() throws FsException {
        InodeItem item = directory;
        directory = null;
        if (item == null) {
            return;
        }
        boolean positions = Long.compareUnsigned(item.nextReaddirPos(), lastPosition) > 0;
        if (item.size() == namesBytes && item.nlink() == 2 + subdirectories && positions) {
            return;
        }
        item.setSize(namesBytes);
        item.setNlink(2 + subdirectories);
        if (!positions) {
            item.setNextReaddirPos(lastPosition + 1);
        }
        if (ino != VolumeLayout.ROOT_INO) {
            volume.correct(ino, item);
        }
    }

    /** Entries of inodes up to a number that no record came for. */
    private void noteAbsent(long last) throws FsException, IOException {
        while (entries.hasNext(last)) {
            SortedEntries.Found found = entries.next();
            absent.add(found);
            if (absent.size() > MAX_ABSENT) {
                throw new CorruptionException("a catalog lacks the inodes of more than " + MAX_ABSENT
                        + " entries, among them " + found.entry() + " in directory "
                        + Long.toUnsignedString(found.dir()));
            }
        }
    }

    /** The catalog has been read to its end. */
    VolumeRestore.Result finish() throws FsException, IOException {
        endDirectory();
        noteAbsent(-1L);
        InodeItem item = root;
        if (item == null) {
            throw new CorruptionException("a catalog has no root directory, inode 1");
        }
        volume.endResumable();
        volume.root(item);
        for (SortedEntries.Found found : absent) {
            volume.remove(found.dir(), found.entry(), found.entry().type() == DirentType.DIRECTORY.code());
        }
        progress.accept(inodes);
        return new VolumeRestore.Result(inodes, names - absent.size(), emptied, leftOut + absent.size());
    }
}
