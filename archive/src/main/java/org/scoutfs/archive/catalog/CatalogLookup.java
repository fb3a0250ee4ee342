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
import org.scoutfs.error.CorruptionException;
import org.scoutfs.error.FsException;
import org.scoutfs.format.DirentType;
import org.scoutfs.format.SuperBlock;

/** Finds single inodes and names of a state. One thread. */
public final class CatalogLookup {
    /** The entry that would lead to the root. */
    public static final Entry ROOT = new Entry(0, 1, DirentType.DIRECTORY.code(), new byte[0]);

    private final List<Segment> newestFirst;
    private final SegmentReaders readers;

    /** Receives entries. */
    @FunctionalInterface
    public interface EntryVisitor {
        /** @return whether to go on */
        boolean entry(Entry entry) throws FsException, IOException;
    }

    CatalogLookup(List<Segment> newestFirst, SegmentReaders readers) {
        this.newestFirst = newestFirst;
        this.readers = readers;
    }

    SegmentReaders readers() {
        return readers;
    }

    @Nullable
    CatalogRecord record(long ino, Kind kind, long part) throws IOException {
        CatalogRecord key = RecordKeys.of(ino, kind, part);
        for (Segment segment : newestFirst) {
            CatalogRecord record = readers.open(segment).get(key);
            if (record != null) {
                return record;
            }
        }
        return null;
    }

    /** What the state knows of the volume itself. */
    public SuperBlock superBlock() throws FsException, IOException {
        CatalogRecord record = record(0, Kind.VOLUME, 0);
        if (record == null) {
            throw new CorruptionException("the catalog has no record of the volume itself");
        }
        return SuperBlock.read(MemorySegment.ofArray(record.value()), 0);
    }

    /** Null if there never was one. One that has been removed may still be found by its number, as it was before. */
    public @Nullable CatalogInode inode(long ino) throws FsException, IOException {
        CatalogRecord record = record(ino, Kind.INODE, 0);
        return record == null ? null : CatalogInode.decode(record.value());
    }

    /** The entries of a directory in their order; none if it is no directory. */
    public void entries(long ino, EntryVisitor visitor) throws FsException, IOException {
        Cursor cursor = cursor(ino);
        Entry entry = cursor.next();
        while (entry != null && visitor.entry(entry)) {
            entry = cursor.next();
        }
    }

    /** As {@link #entries}, one at a time. */
    public Cursor cursor(long ino) throws FsException, IOException {
        return cursor(ino, 0);
    }

    /** From the first entry at or after a position on. */
    public Cursor cursor(long ino, long position) throws FsException, IOException {
        CatalogInode inode = inode(ino);
        List<CatalogInode.Run> runs =
                inode != null && DirentType.DIRECTORY.isOf(inode.item().mode()) ? inode.runs() : null;
        return new Cursor(ino, runs == null ? List.of() : runs, position);
    }

    /** A place in a directory. */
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

        /** Null after the last one. */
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

    /** Null if a directory has no such name. */
    public @Nullable Entry entry(long directory, byte[] name) throws FsException, IOException {
        List<Entry> found = new ArrayList<>(1);
        entries(directory, entry -> !Arrays.equals(entry.name(), name) || !found.add(entry));
        return found.isEmpty() ? null : found.getFirst();
    }

    /**
     * Follows names from the root, not through symbolic links.
     *
     * @return the entries that were found: as many as there are names if the path exists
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
