package org.scoutfs.archive.upkeep;

import java.io.IOException;
import java.util.HashMap;
import java.util.Map;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;
import org.scoutfs.archive.catalog.CatalogLookup;
import org.scoutfs.archive.catalog.EntryParts;
import org.scoutfs.archive.catalog.InodeSet;
import org.scoutfs.archive.store.ArchiveStore;
import org.scoutfs.catalog.CatalogEntries;
import org.scoutfs.catalog.CatalogInode;
import org.scoutfs.catalog.CatalogRecord;
import org.scoutfs.error.FsException;
import org.scoutfs.libc.NameText;

/** Looks up in a state each record that the next one has changed, to find out what ends with it. Not thread-safe. */
final class Difference {
    private static final Pattern COPY = Pattern.compile("\\bobject=(\\S+)");

    private final CatalogLookup own;
    private final CatalogLookup later;

    /** The inodes that the changed entries of directories have named, and those that they name now. */
    private final InodeSet before = new InodeSet();

    private final InodeSet after = new InodeSet();
    private boolean losesVersion;

    Difference(CatalogLookup own, CatalogLookup later) {
        this.own = own;
        this.later = later;
    }

    /** Returns whether the later state may lack an inode or an archived version. */
    boolean losesSomething() throws FsException, IOException {
        later.forEachNotIn(own, record -> {
            if (record.kind() == CatalogRecord.Kind.ENTRIES) {
                add(record, after);
                add(own.record(record.ino(), record.kind(), record.part()), before);
            } else if (record.kind() == CatalogRecord.Kind.INODE) {
                compare(record.ino(), own.inode(record.ino()), CatalogInode.decode(record.value()));
            }
        });
        // A merge of all segments leaves out the removed inodes, and the entries that have become empty.
        own.forEachNotIn(later, record -> {
            if (record.kind() == CatalogRecord.Kind.ENTRIES) {
                add(record, before);
                add(later.record(record.ino(), record.kind(), record.part()), after);
            }
        });
        for (long ino = before.next(0); ino != 0 && !losesVersion; ino = ino == -1 ? 0 : before.next(ino + 1)) {
            if (!after.contains(ino)) {
                return true;
            }
        }
        return losesVersion;
    }

    private void compare(long ino, @Nullable CatalogInode was, CatalogInode is) throws FsException, IOException {
        if (was == null) {
            return;
        }
        Map<String, String> left = copies(is);
        String contents = Long.toUnsignedString(ino) + "."
                + Long.toUnsignedString(was.item().dataVersion()) + ".";
        copies(was)
                .forEach((attribute, copy) -> losesVersion |= !copy.equals(left.get(attribute))
                        || copy.startsWith(contents)
                                && was.item().dataVersion() != is.item().dataVersion());
        for (CatalogInode.Run run : EntryParts.of(was)) {
            for (long part = run.first(); part < run.first() + run.count(); part++) {
                if (!EntryParts.contains(EntryParts.of(is), part)) {
                    add(own.record(ino, CatalogRecord.Kind.ENTRIES, part), before);
                }
            }
        }
    }

    /** Returns the name of the contents that each record has. Thinning parses records with other code. */
    private static Map<String, String> copies(CatalogInode inode) {
        Map<String, String> copies = new HashMap<>();
        for (CatalogInode.Xattr xattr : inode.xattrs()) {
            Matcher copy = COPY.matcher(NameText.decode(xattr.value()));
            if (NameText.decode(xattr.name()).startsWith(ArchiveStore.RECORD) && copy.find()) {
                copies.put(NameText.decode(xattr.name()), copy.group(1));
            }
        }
        return copies;
    }

    private static void add(@Nullable CatalogRecord entries, InodeSet to) throws FsException {
        if (entries != null) {
            CatalogEntries.decode(entries.value()).entries().forEach(entry -> to.add(entry.ino()));
        }
    }
}
