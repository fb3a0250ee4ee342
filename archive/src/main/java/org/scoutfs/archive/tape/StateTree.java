package org.scoutfs.archive.tape;

import static java.nio.charset.StandardCharsets.ISO_8859_1;

import java.io.IOException;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.TreeMap;
import org.scoutfs.archive.catalog.CatalogLookup;
import org.scoutfs.archive.catalog.CatalogUpdate;
import org.scoutfs.catalog.CatalogEntries;
import org.scoutfs.catalog.CatalogEntries.Entry;
import org.scoutfs.catalog.CatalogInode;
import org.scoutfs.catalog.CatalogRecord;
import org.scoutfs.error.FsException;
import org.scoutfs.format.DirentType;
import org.scoutfs.format.InodeItem;
import org.scoutfs.fs.Modes;
import org.scoutfs.tape.cartridge.BytePath;
import org.scoutfs.tape.cartridge.SourceFile;

/**
 * The directories of a state of the catalog, and the names that a rebuild adds for files that were written to tape
 * after that state. A name is a string with one character for each byte. Not thread-safe.
 */
final class StateTree {
    private static final String SUFFIX = ".from-tape-";
    private static final int MAX_NAME = 255;

    private final CatalogLookup lookup;
    private final Map<Long, Directory> directories = new TreeMap<>();
    private long nextIno;

    private static final class Directory {
        final CatalogInode inode;
        final Map<String, Entry> names = new HashMap<>();
        final List<Entry> added = new ArrayList<>();

        Directory(CatalogInode inode) {
            this.inode = inode;
        }

        /**
         * Returns the position of the next new entry. New entries begin a new part of the directory, so that no catalog
         * record of entries has to be rewritten.
         */
        long nextPosition() {
            return (CatalogEntries.part(inode.item().nextReaddirPos()) + 1) * CatalogEntries.POSITIONS + added.size();
        }

        void add(String name, long ino, DirentType type) {
            added.add(new Entry(nextPosition(), ino, type.code(), name.getBytes(ISO_8859_1)));
            names.put(name, added.getLast());
        }
    }

    StateTree(CatalogLookup lookup) {
        this.lookup = lookup;
    }

    /** Sets the first inode number for new directories. */
    void beginNumbersAt(long ino) {
        nextIno = ino;
    }

    /** Returns whether a path leads to the given inode. */
    boolean has(BytePath path, long ino) throws FsException, IOException {
        Entry at = CatalogLookup.ROOT;
        for (String name : path.latin1().split("/", -1)) {
            at = isDirectory(at) ? directory(at.ino()).names.get(name) : null;
            if (at == null) {
                return false;
            }
        }
        return at.ino() == ino;
    }

    /**
     * Adds a name for a file, and returns its path. The path differs from the original one if that is taken or unknown.
     */
    String link(SourceFile file) throws FsException, IOException {
        List<String> names = List.of(file.path().latin1().split("/", -1));
        if (names.stream()
                .anyMatch(name -> name.matches("\\.{0,2}") || name.length() > MAX_NAME || name.contains("\0"))) {
            names = List.of(substituteName("file", file.inode()));
        }
        StringBuilder path = new StringBuilder();
        Directory at = directory(CatalogLookup.ROOT.ino());
        for (String wanted : names.subList(0, names.size() - 1)) {
            String name = wanted;
            for (int number = 1; at.names.containsKey(name) && !isDirectory(at.names.get(name)); number++) {
                name = substituteName(wanted, number);
            }
            if (!at.names.containsKey(name)) {
                // The directory's former mode is not known, so only the owner of the file gets access.
                directories.put(nextIno, new Directory(CatalogInode.of(item(file, Modes.S_IFDIR | 0700))));
                at.add(name, nextIno++, DirentType.DIRECTORY);
            }
            path.append(name).append('/');
            at = directory(Objects.requireNonNull(at.names.get(name)).ino());
        }
        String name = names.getLast();
        for (long number = file.inode(); at.names.containsKey(name); number++) {
            name = substituteName(names.getLast(), number);
        }
        at.add(name, file.inode(), DirentType.REGULAR);
        return path + name;
    }

    private static String substituteName(String name, long number) {
        String suffix = SUFFIX + Long.toUnsignedString(number);
        return name.substring(0, Math.min(name.length(), MAX_NAME - suffix.length())) + suffix;
    }

    private static boolean isDirectory(Entry entry) {
        return entry.type() == DirentType.DIRECTORY.code();
    }

    /** Returns an empty inode with the owner and the times of a file. */
    static InodeItem item(SourceFile file, int mode) {
        InodeItem item = new InodeItem();
        item.setMode(mode);
        item.setNlink(Modes.isDirectory(mode) ? 2 : 1);
        item.setUid(file.uid());
        item.setGid(file.gid());
        item.setAtime(LaterFiles.time(file.atime()));
        item.setMtime(LaterFiles.time(file.mtime()));
        item.setCtime(item.mtime());
        item.setCrtime(item.mtime());
        return item;
    }

    private Directory directory(long ino) throws FsException, IOException {
        Directory directory = directories.get(ino);
        if (directory == null) {
            CatalogInode inode = lookup.inode(ino);
            if (inode == null) {
                throw new IOException("the catalog lacks the directory with the inode " + Long.toUnsignedString(ino));
            }
            Directory read = new Directory(inode);
            lookup.entries(ino, entry -> {
                read.names.put(new String(entry.name(), ISO_8859_1), entry);
                return true;
            });
            directories.put(ino, read);
            return read;
        }
        return directory;
    }

    /**
     * Adds the directories that have new names to an update of the catalog. A restore computes their sizes and link
     * counts itself.
     */
    void addTo(CatalogUpdate update) throws IOException {
        for (Map.Entry<Long, Directory> one : directories.entrySet()) {
            Directory directory = one.getValue();
            List<Entry> added = directory.added;
            if (added.isEmpty()) {
                continue;
            }
            for (int from = 0; from < added.size(); from += CatalogEntries.POSITIONS) {
                CatalogEntries part = new CatalogEntries(
                        added.subList(from, Math.min(added.size(), from + CatalogEntries.POSITIONS)));
                update.add(new CatalogRecord(
                        one.getKey(),
                        CatalogRecord.Kind.ENTRIES,
                        CatalogEntries.part(added.get(from).pos()),
                        part.encode()));
            }
            List<CatalogInode.Run> runs =
                    new ArrayList<>(Objects.requireNonNullElse(directory.inode.runs(), List.of()));
            runs.add(new CatalogInode.Run(
                    CatalogEntries.part(added.getFirst().pos()), Math.ceilDiv(added.size(), CatalogEntries.POSITIONS)));
            InodeItem item = directory.inode.item().copy();
            item.setNextReaddirPos(directory.nextPosition());
            update.add(new CatalogRecord(
                    one.getKey(),
                    CatalogRecord.Kind.INODE,
                    0,
                    directory.inode.withItem(item).withRuns(runs).encode()));
        }
    }
}
