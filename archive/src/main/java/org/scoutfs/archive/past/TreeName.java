package org.scoutfs.archive.past;

import java.io.IOException;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.function.LongPredicate;
import org.jspecify.annotations.Nullable;
import org.scoutfs.archive.catalog.CatalogLookup;
import org.scoutfs.archive.catalog.InodeSet;
import org.scoutfs.catalog.CatalogEntries.Entry;
import org.scoutfs.error.FsException;
import org.scoutfs.format.DirentType;
import org.scoutfs.libc.NameText;

/** A directory entry in a state, linked to its parent directories. Instances are compared by identity. */
final class TreeName {
    /** The parent directory; null for the root. */
    final @Nullable TreeName parent;

    final Entry entry;

    /** Receives regular files. */
    @FunctionalInterface
    interface Visitor {
        /** @return whether to continue the walk */
        boolean file(TreeName name) throws FsException, IOException;
    }

    private record Open(TreeName directory, CatalogLookup.Cursor entries) {}

    TreeName(@Nullable TreeName parent, Entry entry) {
        this.parent = parent;
        this.entry = entry;
    }

    long ino() {
        return entry.ino();
    }

    boolean isDirectory() {
        return entry.type() == DirentType.DIRECTORY.code();
    }

    boolean isRegular() {
        return entry.type() == DirentType.REGULAR.code();
    }

    String text() {
        return NameText.decode(entry.name());
    }

    /** Returns the path from the root, with a leading slash. */
    String path() {
        Deque<String> names = new ArrayDeque<>();
        for (TreeName name = this; name.parent != null; name = name.parent) {
            names.addFirst(name.text());
        }
        return "/" + String.join("/", names);
    }

    /**
     * Visits this file, or the regular files below this directory. It uses no recursion, because trees may have any
     * depth.
     *
     * @param enters selects the directories that are read
     */
    void walk(CatalogLookup state, LongPredicate enters, Visitor visitor) throws FsException, IOException {
        InodeSet entered = new InodeSet();
        Deque<Open> open = new ArrayDeque<>();
        for (TreeName name = this; name != null; name = next(open)) {
            if (name.isDirectory() && enters.test(name.ino()) && entered.add(name.ino())) {
                open.push(new Open(name, state.cursor(name.ino())));
            } else if (name.isRegular() && !visitor.file(name)) {
                return;
            }
        }
    }

    private static @Nullable TreeName next(Deque<Open> open) throws FsException, IOException {
        while (!open.isEmpty()) {
            Entry entry = open.getFirst().entries.next();
            if (entry != null) {
                return new TreeName(open.getFirst().directory, entry);
            }
            open.pop();
        }
        return null;
    }
}
