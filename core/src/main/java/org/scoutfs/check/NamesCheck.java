package org.scoutfs.check;

import java.lang.foreign.MemorySegment;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import org.scoutfs.check.CrossReferences.Entry;
import org.scoutfs.check.CrossReferences.EntryItem;
import org.scoutfs.format.Dirent;
import org.scoutfs.format.DirentType;
import org.scoutfs.format.Hashes;
import org.scoutfs.format.InodeItem;
import org.scoutfs.format.Key;
import org.scoutfs.format.Limits;

/**
 * Looks at the items of directory entries, each for itself, and passes on what they say about the other two and about
 * the inode. One thread.
 */
final class NamesCheck {
    private final CheckReport report;
    private final CrossReferences references;
    /** Names of one directory and hash; equal names have equal hashes and so stand together. */
    private final List<byte[]> namesOfHash = new ArrayList<>();

    private long namesDir;
    private long namesHash;

    NamesCheck(CheckReport report, CrossReferences references) {
        this.report = report;
        this.references = references;
    }

    void dirent(Key key, InodeFacts dir, MemorySegment block, long off, int len) {
        Dirent entry = Dirent.read(block, off, len);
        if (entry.hash() != key.second() || entry.pos() != key.third()) {
            report.problem("entry %s: its value says hash %x pos %d", key, entry.hash(), entry.pos());
        }
        if (Hashes.direntHash(entry.name()) != entry.hash()) {
            report.problem("entry %s: hash %x is not that of its name", key, entry.hash());
        }
        checkName(key, entry.name());
        dir.entries++;
        dir.entriesBytes += entry.name().length;
        if (entry.type() == DirentType.DIRECTORY.code()) {
            dir.subdirectories++;
        }
        InodeItem inode = dir.inode;
        if (inode != null) {
            position(key.first(), entry.pos(), inode.nextReaddirPos());
        }
        references.entry(new Entry(
                EntryItem.DIRENT,
                key.first(),
                entry.pos(),
                Mix.of(block, off, len),
                entry.ino(),
                entry.type(),
                Entry.UNKNOWN));
    }

    private void position(long dir, long pos, long next) {
        if (Long.compareUnsigned(pos, Limits.FIRST_DIRENT_POS) < 0) {
            report.problem("directory %d: entry at position %d, next_readdir_pos is %d", dir, pos, next);
        } else if (Long.compareUnsigned(pos, next) >= 0) {
            report.separate("directory %d: entry at position %d, next_readdir_pos is %d", dir, pos, next);
            report.repairable(new Damage.InodeField(dir, Damage.Field.NEXT_READDIR_POS, pos + 1));
        }
    }

    private void checkName(Key key, byte[] name) {
        boolean dots = name[0] == '.' && (name.length == 1 || (name.length == 2 && name[1] == '.'));
        boolean separators = false;
        for (byte b : name) {
            separators |= b == 0 || b == '/';
        }
        if (dots || separators) {
            report.problem("entry %s: its name is not allowed", key);
        }
        if (namesDir != key.first() || namesHash != key.second()) {
            namesOfHash.clear();
            namesDir = key.first();
            namesHash = key.second();
        }
        for (byte[] other : namesOfHash) {
            if (Arrays.equals(other, name)) {
                report.problem("entry %s: the directory has this name twice", key);
            }
        }
        namesOfHash.add(name);
    }

    void readdir(Key key, MemorySegment block, long off, int len) {
        Dirent entry = Dirent.read(block, off, len);
        references.entry(new Entry(
                EntryItem.READDIR,
                key.first(),
                key.second(),
                Mix.of(block, off, len),
                entry.ino(),
                entry.type(),
                Entry.UNKNOWN));
    }

    void backref(Key key, InodeFacts target, MemorySegment block, long off, int len) {
        Dirent entry = Dirent.read(block, off, len);
        if (entry.ino() != key.first() || entry.pos() != key.third()) {
            report.problem("backref %s: its value says ino %d pos %d", key, entry.ino(), entry.pos());
        }
        target.backrefs++;
        target.parent = key.second();
        references.entry(new Entry(
                EntryItem.BACKREF,
                key.second(),
                key.third(),
                Mix.of(block, off, len),
                entry.ino(),
                entry.type(),
                target.entryType()));
    }
}
