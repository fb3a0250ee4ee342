package org.scoutfs.catalog;

import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;
import org.scoutfs.error.FsException;
import org.scoutfs.format.Dirent;
import org.scoutfs.format.InodeItem;
import org.scoutfs.format.Keys;
import org.scoutfs.format.Types;

/**
 * Gives the entries of directories, part by part. If blocks were used again meanwhile, the next commit goes on behind
 * the last part that was given, as long as the directory has the same meta_seq: then it has the same entries. One
 * thread.
 */
final class EntryReader {
    /** In bytes of names: of larger directories, log trees are read first. */
    private static final long LARGE = 1 << 20;

    private final CatalogSource.Visitor visitor;
    private final int mostRuns;
    private final LargeDirectories directories;

    /** The directory that was begun last, and its meta_seq. */
    private long ino;

    private long metaSeq;
    /** What was given of it. */
    private RunList parts;

    private long nextPos;
    private long given;

    /** The form of it that the caller has, if only the entries behind those are given. */
    private LargeDirectories.@Nullable Form former;

    /** The length of the names that were given, and that {@link #former} lacks. */
    private long newBytes;

    /** @param mostRuns of parts that one directory is said to have */
    EntryReader(CatalogSource.Visitor visitor, int mostRuns, LargeDirectories directories) {
        this.directories = directories;
        this.visitor = visitor;
        this.mostRuns = mostRuns;
        this.parts = noParts();
    }

    private RunList noParts() {
        // Parts without entries can be said to be there, if they are given.
        return new RunList(mostRuns, (first, count) -> {
            for (long part = first; part < first + count; part++) {
                give(part, List.of());
            }
        });
    }

    /** Gives all entries, and returns which parts there are. The current item is one of the directory, or behind it. */
    List<CatalogInode.Run> give(CommittedItems items, long dir, InodeItem inode) throws FsException, IOException {
        if (dir != ino || inode.metaSeq() != metaSeq) {
            ino = dir;
            metaSeq = inode.metaSeq();
            begin(directories.former(dir));
        }
        if (Long.compareUnsigned(inode.size(), LARGE) > 0) {
            items.loadChanges(dir);
        }
        giveFrom(items, dir);
        if (former != null && former.namesBytes() + newBytes != inode.size()) {
            // It has lost a name, too.
            begin(null);
            items.seekInode(dir);
            giveFrom(items, dir);
        }
        directories.remember(dir, inode, parts.runs());
        return parts.runs();
    }

    private void begin(LargeDirectories.@Nullable Form form) throws FsException, IOException {
        former = form;
        newBytes = 0;
        parts = noParts();
        long firstPart = form == null ? 0 : CatalogEntries.part(form.nextPos());
        nextPos = firstPart * CatalogEntries.POSITIONS;
        for (CatalogInode.Run run : form == null ? List.<CatalogInode.Run>of() : form.parts()) {
            if (run.first() < firstPart) {
                parts.add(run.first(), Math.min(run.count(), firstPart - run.first()));
            }
        }
    }

    private void giveFrom(CommittedItems items, long dir) throws FsException, IOException {
        items.skipTo(Keys.readdir(dir, nextPos));
        List<CatalogEntries.Entry> entries = new ArrayList<>();
        long part = 0;
        while (items.isAt(dir, Types.READDIR)) {
            CatalogEntries.Entry entry = entry(items);
            long itsPart = CatalogEntries.part(entry.pos());
            if (itsPart != part && !entries.isEmpty()) {
                finish(part, entries);
                entries.clear();
            }
            part = itsPart;
            entries.add(entry);
            items.next();
        }
        if (!entries.isEmpty()) {
            finish(part, entries);
        }
    }

    private static CatalogEntries.Entry entry(CommittedItems items) throws FsException {
        try {
            Dirent entry = Dirent.read(items.block(), items.valueOffset(), items.valueLength());
            return new CatalogEntries.Entry(items.key().second(), entry.ino(), entry.type(), entry.name());
        } catch (IllegalArgumentException e) {
            throw InodeReader.damaged(items.key().first(), "item " + items.key() + ": " + e.getMessage());
        }
    }

    private void finish(long part, List<CatalogEntries.Entry> entries) throws FsException, IOException {
        give(part, entries);
        parts.add(part, 1);
        for (CatalogEntries.Entry entry : entries) {
            newBytes += former != null && entry.pos() >= former.nextPos() ? entry.name().length : 0;
        }
        nextPos = (part + 1) * CatalogEntries.POSITIONS;
        given++;
    }

    private void give(long part, List<CatalogEntries.Entry> entries) throws FsException, IOException {
        visitor.record(new CatalogRecord(ino, CatalogRecord.Kind.ENTRIES, part, new CatalogEntries(entries).encode()));
    }

    /** How many parts with entries were given, of all directories. */
    long given() {
        return given;
    }
}
