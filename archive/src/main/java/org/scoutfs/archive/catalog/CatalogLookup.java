package org.scoutfs.archive.catalog;

import java.io.IOException;
import java.lang.foreign.MemorySegment;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Collections;
import java.util.Iterator;
import java.util.List;
import org.jspecify.annotations.Nullable;
import org.scoutfs.catalog.CatalogEntries;
import org.scoutfs.catalog.CatalogEntries.Entry;
import org.scoutfs.catalog.CatalogInode;
import org.scoutfs.catalog.CatalogRecord;
import org.scoutfs.catalog.CatalogRecord.Kind;
import org.scoutfs.catalog.CatalogSource;
import org.scoutfs.error.CorruptionException;
import org.scoutfs.error.FsException;
import org.scoutfs.format.DirentType;
import org.scoutfs.format.SuperBlock;

/** Finds single inodes and names in one state of the catalog. Not thread-safe. */
public final class CatalogLookup {
    /** A made-up directory entry that leads to the root directory. */
    public static final Entry ROOT = new Entry(0, 1, DirentType.DIRECTORY.code(), new byte[0]);

    private final List<Segment> newestFirst;
    private final SegmentReaders readers;
    private final boolean thinned;

    /** Receives the entries of a directory. */
    @FunctionalInterface
    public interface EntryVisitor {
        /**
         * Is called for each entry.
         *
         * @return whether to continue
         */
        boolean entry(Entry entry) throws FsException, IOException;
    }

    CatalogLookup(List<Segment> newestFirst, SegmentReaders readers) {
        this(newestFirst, readers, false);
    }

    CatalogLookup(List<Segment> newestFirst, SegmentReaders readers, boolean thinned) {
        this.thinned = thinned;
        this.newestFirst = newestFirst;
        this.readers = readers;
    }

    SegmentReaders readers() {
        return readers;
    }

    /** Returns the segments of the state, newest first. */
    public List<Segment> segments() {
        return newestFirst;
    }

    /** Visits the records that may differ from those of another state, by their keys. */
    public void forEachNotIn(CatalogLookup other, CatalogSource.Visitor visitor) throws FsException, IOException {
        RecordCursor.forEach(
                readers.merged(
                        newestFirst.stream()
                                .filter(own -> !other.newestFirst.contains(own))
                                .toList(),
                        0),
                visitor);
    }

    /** Returns the record with a key, or null if the state has none. */
    public @Nullable CatalogRecord record(long ino, Kind kind, long part) throws IOException {
        CatalogRecord key = RecordKeys.of(ino, kind, part);
        for (Segment segment : newestFirst) {
            CatalogRecord record = readers.open(segment).get(key);
            if (record != null) {
                return record;
            }
        }
        return null;
    }

    /**
     * Returns whether the contents of an inode, and of all below it, stay for this state. Only a thinned state has
     * others.
     */
    public boolean keeps(long ino) throws IOException {
        return !thinned || readers.open(newestFirst.getFirst()).get(RecordKeys.of(ino, Kind.INODE, 0)) != null;
    }

    /** Returns the volume's super block as the state has it. */
    public SuperBlock superBlock() throws FsException, IOException {
        CatalogRecord record = record(0, Kind.VOLUME, 0);
        if (record == null) {
            throw new CorruptionException("this state of the catalog lacks the volume's super block");
        }
        return SuperBlock.read(MemorySegment.ofArray(record.value()), 0);
    }

    /**
     * Returns an inode, or null if the state has no record of it. A removed inode may still be found, as it was before
     * its removal.
     */
    public @Nullable CatalogInode inode(long ino) throws FsException, IOException {
        CatalogRecord record = record(ino, Kind.INODE, 0);
        return record == null ? null : CatalogInode.decode(record.value());
    }

    /** Visits the entries of a directory in order. Visits nothing if the inode is not a directory. */
    public void entries(long ino, EntryVisitor visitor) throws FsException, IOException {
        Cursor cursor = cursor(ino);
        Entry entry = cursor.next();
        while (entry != null && visitor.entry(entry)) {
            entry = cursor.next();
        }
    }

    /** Returns a cursor that yields the entries of a directory one at a time. */
    public Cursor cursor(long ino) throws FsException, IOException {
        return cursor(ino, 0);
    }

    /** Returns a cursor that starts at the first entry at or after a position in the directory. */
    public Cursor cursor(long ino, long position) throws FsException, IOException {
        return new Cursor(ino, EntryParts.of(inode(ino)), position);
    }

    /** Iterates over the entries of a directory. */
    public final class Cursor {
        private final long ino;
        private final List<CatalogInode.Run> runs;
        private final long from;
        private int run;
        private long partsRead;
        private Iterator<Entry> part = Collections.emptyIterator();

        private Cursor(long ino, List<CatalogInode.Run> runs, long from) {
            this.ino = ino;
            this.from = from;
            this.runs = runs;
        }

        /** Returns the next entry, or null after the last one. */
        public @Nullable Entry next() throws FsException, IOException {
            while (!part.hasNext() && run < runs.size()) {
                partsRead = Math.max(
                        partsRead, CatalogEntries.part(from) - runs.get(run).first());
                if (partsRead >= runs.get(run).count()) {
                    run++;
                    partsRead = 0;
                    continue;
                }
                CatalogRecord record = record(ino, Kind.ENTRIES, runs.get(run).first() + partsRead++);
                if (record != null) {
                    part = CatalogEntries.decode(record.value()).entries().stream()
                            .filter(entry -> Long.compareUnsigned(entry.pos(), from) >= 0)
                            .iterator();
                }
            }
            return part.hasNext() ? part.next() : null;
        }
    }

    /** Returns the entry with the given name in a directory, or null if there is none. */
    public @Nullable Entry entry(long directory, byte[] name) throws FsException, IOException {
        List<Entry> found = new ArrayList<>(1);
        entries(directory, entry -> !Arrays.equals(entry.name(), name) || !found.add(entry));
        return found.isEmpty() ? null : found.getFirst();
    }

    /**
     * Resolves a path from the root, without following symbolic links.
     *
     * @return the entries that were found: one for each name if the path exists
     */
    public List<Entry> path(List<byte[]> names) throws FsException, IOException {
        List<Entry> found = new ArrayList<>();
        Entry at = ROOT;
        for (byte[] name : names) {
            at = entry(at.ino(), name);
            if (at == null) {
                break;
            }
            found.add(at);
        }
        return found;
    }
}
