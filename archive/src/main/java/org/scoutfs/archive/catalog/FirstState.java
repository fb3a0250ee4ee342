package org.scoutfs.archive.catalog;

import java.io.IOException;
import java.nio.file.NoSuchFileException;
import java.util.List;
import org.jspecify.annotations.Nullable;
import org.scoutfs.archive.backend.Fields;
import org.scoutfs.archive.backend.ObjectStorage;
import org.scoutfs.catalog.CatalogRecord;
import org.scoutfs.catalog.CatalogSource;
import org.scoutfs.catalog.CommittedCatalog;
import org.scoutfs.catalog.TemporaryFile;
import org.scoutfs.error.FsException;

/**
 * Reads a whole volume for a state that builds on no other. It writes the records as segments while it reads, and notes
 * them in the store, so that the next agent goes on where this one has stopped. Not thread-safe.
 */
public final class FirstState {
    static final String NOTE = Catalog.FOLDER + "unfinished";

    /** A segment gets at least this share of the inodes read so far, so that a large volume does not get thousands. */
    private static final int SHARE = 8;

    private static final long MIN_INODES = 200_000;

    /** What an inode takes in a temporary file, with some margin. */
    private static final long INODE_BYTES = 200;

    private final ObjectStorage storage;
    private final Catalog catalog;
    private final Source source;
    private final long minInodes;
    private boolean noted;

    /** The volume, as the agent that keeps the catalog has it. */
    public interface Source {
        /** Returns a text that changes when the volume goes back to an earlier time. */
        String history() throws IOException;

        long stableSeq() throws FsException;

        /** Returns about how many inodes the volume has. */
        long inodes() throws FsException;

        /** Reads like {@link CommittedCatalog#readRest}. */
        CommittedCatalog.Progress readRest(long seq, long firstIno, CatalogSource.Visitor visitor)
                throws FsException, IOException;

        /** Makes sure that the history changes if the volume loses anything that was read so far. */
        void confirm() throws FsException, IOException;

        void progress(long done, long all);
    }

    /**
     * @param latest the number of the latest state when the read began; -1 if there was none
     * @param seq the segments have all changes up to this seq, for the inodes below {@code nextIno}
     */
    private record Note(String history, long latest, long seq, long nextIno, long inodes, List<Segment> newestFirst) {}

    public FirstState(Catalog catalog, Source source) {
        this(catalog, source, MIN_INODES);
    }

    FirstState(Catalog catalog, Source source, long minInodes) {
        this.storage = catalog.storage();
        this.catalog = catalog;
        this.source = source;
        this.minInodes = minInodes;
    }

    /** @param visitor adds the records to the update */
    CommittedCatalog.Progress read(CatalogUpdate update, CatalogSource.Visitor visitor)
            throws FsException, IOException {
        long all = source.inodes();
        if (all / SHARE > minInodes) {
            TemporaryFile.requireRoom(all / SHARE * INODE_BYTES, "the first state of a catalog");
        }
        Note begun = begin();
        update.continueFrom(begun.newestFirst);
        long[] inodes = {begun.inodes};
        Note[] saved = {begun};
        return source.readRest(begun.seq, begun.nextIno, new CatalogSource.Visitor() {
            private long nextIno = begun.nextIno;

            @Override
            public void record(CatalogRecord record) throws FsException, IOException {
                visitor.record(record);
                // An inode comes after its entries. Those that have changed meanwhile come again at the end.
                if (record.kind() != CatalogRecord.Kind.INODE || Long.compareUnsigned(record.ino(), nextIno) < 0) {
                    return;
                }
                nextIno = record.ino() + 1;
                source.progress(++inodes[0], all);
                if (inodes[0] - saved[0].inodes >= Math.max(minInodes, saved[0].inodes / SHARE)) {
                    saved[0] =
                            new Note(begun.history, begun.latest, begun.seq, nextIno, inodes[0], update.writeSegment());
                    source.confirm();
                    write(saved[0]);
                }
            }
        });
    }

    private Note begin() throws FsException, IOException {
        Note saved = read(storage);
        noted = saved != null;
        CatalogState state = catalog.latest();
        Note fresh =
                new Note(source.history(), state == null ? -1 : state.number(), source.stableSeq(), 0, 0, List.of());
        if (saved == null || !saved.history.equals(fresh.history) || saved.latest != fresh.latest) {
            return fresh;
        }
        for (Segment segment : saved.newestFirst) {
            ObjectStorage.Info object = storage.info(segment.name());
            if (object == null || object.bytes() != segment.bytes()) {
                return fresh;
            }
        }
        return saved;
    }

    /** Removes the note. Call it when the state is published. */
    void finish() throws IOException {
        if (noted) {
            storage.delete(List.of(NOTE));
            noted = false;
        }
    }

    /**
     * Returns the segments that prune has to keep for a state that is being read. Call it before the states are listed.
     */
    static List<Segment> segments(ObjectStorage storage) throws IOException {
        Note note = read(storage);
        return note == null ? List.of() : note.newestFirst;
    }

    private void write(Note note) throws IOException {
        noted = true;
        storage.put(
                NOTE,
                new Fields()
                        .with("history", note.history)
                        .with("latest", note.latest)
                        .with("seq", note.seq)
                        .with("next_ino", note.nextIno)
                        .with("inodes", note.inodes)
                        .withList(
                                "segment",
                                note.newestFirst.stream().map(Segment::text).toList())
                        .encode());
    }

    private static @Nullable Note read(ObjectStorage storage) throws IOException {
        try {
            Fields note = Fields.decode(storage.get(NOTE));
            return new Note(
                    note.text("history"),
                    note.number("latest"),
                    note.number("seq"),
                    note.number("next_ino"),
                    note.number("inodes"),
                    note.list("segment").stream().map(Segment::parse).toList());
        } catch (NoSuchFileException | IllegalArgumentException e) {
            // Without a sound note, the volume is read from its beginning.
            return null;
        }
    }
}
