package org.scoutfs.archive.history;

import java.io.IOException;
import java.lang.foreign.MemorySegment;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import org.jspecify.annotations.Nullable;
import org.scoutfs.archive.ask.Answerer.Refusal;
import org.scoutfs.archive.catalog.CatalogLookup;
import org.scoutfs.archive.history.EarlierFile.Step;
import org.scoutfs.archive.history.HistoryQuestions.Page;
import org.scoutfs.archive.history.HistoryQuestions.Piece;
import org.scoutfs.archive.restore.ContentsChoice;
import org.scoutfs.archive.restore.ContentsChoice.Choice;
import org.scoutfs.archive.restore.StoredBytes;
import org.scoutfs.archive.store.ArchiveStore;
import org.scoutfs.archive.store.Place;
import org.scoutfs.archive.store.SmallObjects;
import org.scoutfs.catalog.CatalogEntries.Entry;
import org.scoutfs.catalog.CatalogInode;
import org.scoutfs.error.Errno;
import org.scoutfs.error.FsException;
import org.scoutfs.fs.Modes;
import org.scoutfs.ioctl.Asker;

/**
 * A state in which the asker's directory had its present place, with what is worth keeping from one question to the
 * next: blocks of the catalog, and the object that is being read. One thread at a time.
 */
final class OpenState implements AutoCloseable {
    /** A page ends after so many entries, shown or not, or with so many bytes. */
    private static final int PAGE_ENTRIES = 1000;

    private static final int PAGE_BYTES = 1 << 20;

    /** Of a file whose contents come with its name. */
    private static final int SMALL_BYTES = 64 << 10;

    private static final int PIECE_BYTES = 1 << 20;

    private final List<ArchiveStore> stores;
    private final CatalogLookup lookup;
    private final long top;
    private final AskerRights rights;
    private final Set<ArchiveStore> down = new HashSet<>();
    private @Nullable StoredBytes reading;
    private long readingIno;

    private record Reached(long ino, CatalogInode inode) {}

    OpenState(List<ArchiveStore> stores, CatalogLookup lookup, Asker asker) {
        this.stores = stores;
        this.lookup = lookup;
        this.top = asker.ino();
        this.rights = new AskerRights(asker);
    }

    /** The one failure for all that does not exist, and all that is not shown. */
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

    Page list(List<Step> steps, long position) throws FsException, IOException {
        Reached directory = reach(steps);
        if (!rights.mayList(directory.inode)) {
            throw rights.owns(directory.inode)
                    ? new Refusal(Errno.EACCES, "its mode did not let you list it at that time")
                    : notFound();
        }
        List<byte[]> way = names(steps);
        List<EarlierFile> files = new ArrayList<>();
        Map<ArchiveStore, Map<Place, Integer>> small = new HashMap<>();
        CatalogLookup.Cursor cursor = lookup.cursor(directory.ino, position);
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
            Choice exact = ContentsChoice.exact(stores, entry.ino(), inode);
            if (exact != null && !exact.copies().isEmpty() && inode.item().size() <= SMALL_BYTES) {
                ContentsChoice.Copy copy = exact.copies().getFirst();
                small.computeIfAbsent(copy.store(), _ -> new HashMap<>())
                        .put(copy.record().place(), files.size());
                bytes += inode.item().size();
            }
            files.add(EarlierFile.of(entry, rights.restorable(entry.ino(), inode), exact != null));
            bytes += files.getLast().inode().encode().length + entry.name().length;
        }
        small.forEach((store, places) -> addContents(store, places, files));
        return new Page(files, entry == null ? -1 : entry.pos());
    }

    /** What is cold, damaged or in a store that is down is left to {@link #read}. */
    private void addContents(ArchiveStore store, Map<Place, Integer> places, List<EarlierFile> files) {
        for (SmallObjects group :
                down.contains(store) ? List.<SmallObjects>of() : SmallObjects.group(places.keySet())) {
            try {
                for (SmallObjects.Contents contents : group.read(store)) {
                    Integer at = places.get(contents.place());
                    if (at != null
                            && contents.bytes().length
                                    == files.get(at).inode().item().size()) {
                        files.set(at, files.get(at).withContents(contents.bytes()));
                    }
                }
            } catch (IOException e) {
                down.add(store);
                return;
            }
        }
    }

    /** @throws ColdObjectException after it has ordered the restore */
    Piece read(List<Step> steps, long offset) throws FsException, IOException {
        Reached file = reach(steps);
        Choice exact = ContentsChoice.exact(stores, file.ino, file.inode);
        if (!rights.owns(file.inode) || exact == null || exact.copies().isEmpty() || offset < 0) {
            throw notFound();
        }
        if (reading == null || readingIno != file.ino) {
            close();
            reading = new StoredBytes(exact, down);
            readingIno = file.ino;
        }
        long size = file.inode.item().size();
        long start = reading.nextData(offset);
        byte[] bytes = new byte[(int) Math.min(PIECE_BYTES, size - start)];
        int count = (int) reading.read(start, MemorySegment.ofArray(bytes));
        if (start + count == size) {
            close();
        }
        return new Piece(start, Arrays.copyOf(bytes, count));
    }

    @Override
    public void close() {
        try (StoredBytes _ = reading) {
            reading = null;
        } catch (IOException e) {
            // it was only read
        }
    }
}
