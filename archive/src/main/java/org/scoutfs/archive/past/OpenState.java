package org.scoutfs.archive.past;

import java.io.IOException;
import java.lang.foreign.MemorySegment;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.SequencedMap;
import org.jspecify.annotations.Nullable;
import org.scoutfs.archive.backend.ColdObjectException;
import org.scoutfs.archive.catalog.CatalogLookup;
import org.scoutfs.archive.past.ContentsChoice.Choice;
import org.scoutfs.archive.past.HistoryQuestions.Page;
import org.scoutfs.archive.past.HistoryQuestions.Piece;
import org.scoutfs.archive.past.ListedFile.Step;
import org.scoutfs.archive.store.BatchReader;
import org.scoutfs.archive.store.CopyAccess;
import org.scoutfs.archive.store.CopyReader;
import org.scoutfs.archive.store.Neighbours;
import org.scoutfs.archive.store.Read;
import org.scoutfs.archive.store.StoreSet;
import org.scoutfs.archive.volume.Answerer.Refusal;
import org.scoutfs.catalog.CatalogEntries.Entry;
import org.scoutfs.catalog.CatalogInode;
import org.scoutfs.error.Errno;
import org.scoutfs.error.FsException;
import org.scoutfs.fs.Modes;
import org.scoutfs.ioctl.Asker;

/**
 * A state of the catalog that is open for one asker, whose directory had its current path in that state. It keeps
 * catalog blocks and the object that is being read from one question to the next. Only one thread may use it at a time.
 */
final class OpenState implements AutoCloseable {
    /** The number of entries, shown or hidden, after which a page ends. It also ends at {@link #PAGE_BYTES}. */
    private static final int PAGE_ENTRIES = 1000;

    private static final int PAGE_BYTES = 1 << 20;

    /** The maximum size of a file whose contents are included in the directory listing. */
    private static final int SMALL_BYTES = 64 << 10;

    private static final int PIECE_BYTES = 1 << 20;

    private final StoreSet stores;
    private final CatalogLookup lookup;
    private final LaterRecords later;
    private final long top;
    private final AskerRights rights;

    private @Nullable StoredBytes reading;
    private long readingIno;

    private record Reached(long ino, CatalogInode inode) {}

    OpenState(StoreSet stores, CatalogLookup lookup, LaterRecords later, Asker asker) {
        this.later = later;
        this.stores = stores;
        this.lookup = lookup;
        this.top = asker.ino();
        this.rights = new AskerRights(asker);
    }

    /** Returns the error for a file that does not exist. Files that the asker may not see get the same error. */
    static Refusal notFound() {
        return new Refusal(Errno.ENOENT, "the archive has no file of yours with this name");
    }

    private static List<byte[]> names(List<Step> steps) {
        return steps.stream().map(Step::name).toList();
    }

    private Reached reach(List<Step> steps) throws FsException, IOException {
        List<byte[]> names = names(steps);
        Reached at = reached(top);
        for (int i = 0; i < steps.size(); i++) {
            Entry entry = rights.maySearch(at.inode)
                    ? lookup.cursor(at.ino, steps.get(i).position()).next()
                    : null;
            if (entry == null
                    || entry.pos() != steps.get(i).position()
                    || !Arrays.equals(entry.name(), names.get(i))
                    || rights.isCovered(at.ino, names.subList(0, i), entry)) {
                throw notFound();
            }
            at = reached(entry.ino());
        }
        return at;
    }

    private Reached reached(long ino) throws FsException, IOException {
        CatalogInode inode = lookup.inode(ino);
        if (inode == null) {
            throw notFound();
        }
        return new Reached(ino, inode);
    }

    static boolean isDevice(CatalogInode inode) {
        int type = inode.item().mode() & Modes.S_IFMT;
        return type == Modes.S_IFBLK || type == Modes.S_IFCHR;
    }

    Page list(HistoryQuestions.Entries question) throws FsException, IOException {
        List<Step> steps = question.directory();
        Reached directory = reach(steps);
        if (!rights.mayList(directory.inode)) {
            throw rights.owns(directory.inode)
                    ? new Refusal(Errno.EACCES, "the directory's permissions did not let you list it at that time")
                    : notFound();
        }
        List<byte[]> way = names(steps);
        List<ListedFile> files = new ArrayList<>();
        SequencedMap<Integer, BatchReader.Item> small = new LinkedHashMap<>();
        CatalogLookup.Cursor cursor = lookup.cursor(directory.ino, question.position());
        Entry entry = cursor.next();
        long bytes = 0;
        for (int n = 0; entry != null && n < PAGE_ENTRIES && bytes < PAGE_BYTES; n++, entry = cursor.next()) {
            CatalogInode inode = lookup.inode(entry.ino());
            if (inode == null
                    || isDevice(inode)
                    || !rights.owns(inode) && !rights.mayList(inode)
                    || rights.isCovered(directory.ino, way, entry)) {
                continue;
            }
            Choice exact = new ContentsChoice(stores, later).exact(entry.ino(), inode);
            BatchReader.Item item =
                    exact == null || !question.withContents() || inode.item().size() > SMALL_BYTES
                            ? null
                            : StoredBytes.item(exact);
            if (item != null && item.copies().stream().anyMatch(copy -> Neighbours.isPacked(copy.location()))) {
                small.put(files.size(), item);
                bytes += inode.item().size();
            }
            files.add(ListedFile.of(entry, inode, rights, exact != null));
            bytes += files.getLast().inode().encode().length + entry.name().length;
        }
        addContents(small, files);
        return new Page(files, entry == null ? -1 : entry.pos());
    }

    /**
     * Adds the contents of small files to a listing, whose asker must not wait long. The command fetches those with
     * {@link #read} that are cold, and all that follow a damaged copy or another failure.
     *
     * @param small the files to read, by their index in the listing
     */
    private void addContents(SequencedMap<Integer, BatchReader.Item> small, List<ListedFile> files) throws IOException {
        try (BatchReader<Integer, Read> reader = BatchReader.of(stores, CopyAccess.AHEAD, small)) {
            for (int index : small.keySet()) {
                try (CopyReader source = reader.take(index).orThrow()) {
                    byte[] contents = source.whole();
                    if (contents != null
                            && contents.length
                                    == files.get(index).inode().item().size()) {
                        files.set(index, files.get(index).withContents(contents));
                    }
                    if (source.lastDamage() != null) {
                        return;
                    }
                } catch (ColdObjectException e) {
                    // Other packs may be warm.
                } catch (IOException e) {
                    return;
                }
            }
        }
    }

    /** Reads the next piece of a file's contents, skipping a hole at the offset, or orders it from cold storage. */
    Piece read(HistoryQuestions.Contents question) throws FsException, IOException {
        try {
            return read(question.file(), question.offset());
        } catch (ColdObjectException e) {
            return new Piece(0, new byte[0], e.name().hashCode() | 1);
        }
    }

    private Piece read(List<Step> steps, long offset) throws FsException, IOException {
        Reached file = reach(steps);
        Choice exact = new ContentsChoice(stores, later).exact(file.ino, file.inode);
        if (!rights.owns(file.inode) || exact == null || exact.copies().isEmpty() || offset < 0) {
            throw notFound();
        }
        if (reading == null || readingIno != file.ino) {
            close();
            reading = new StoredBytes(stores, exact);
            readingIno = file.ino;
        }
        long size = file.inode.item().size();
        long start = reading.nextData(offset);
        byte[] bytes = new byte[(int) Math.min(PIECE_BYTES, size - start)];
        int count = (int) reading.read(start, MemorySegment.ofArray(bytes));
        if (start + count == size) {
            close();
        }
        return new Piece(start, Arrays.copyOf(bytes, count), 0);
    }

    @Override
    public void close() {
        try (StoredBytes _ = reading) {
            reading = null;
        }
    }
}
