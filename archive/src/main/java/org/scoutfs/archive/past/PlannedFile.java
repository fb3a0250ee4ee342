package org.scoutfs.archive.past;

import java.io.IOException;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.SequencedMap;
import java.util.Set;
import java.util.function.BiPredicate;
import org.jspecify.annotations.Nullable;
import org.scoutfs.archive.backend.DamagedObjectException;
import org.scoutfs.archive.catalog.CatalogLookup;
import org.scoutfs.archive.past.ContentsChoice.Choice;
import org.scoutfs.archive.store.ArchiveRecord;
import org.scoutfs.archive.store.BatchReader;
import org.scoutfs.archive.store.CopyAccess;
import org.scoutfs.archive.store.KnownStore;
import org.scoutfs.archive.store.Read;
import org.scoutfs.catalog.CatalogEntries.Entry;
import org.scoutfs.catalog.CatalogInode;
import org.scoutfs.error.Errno;
import org.scoutfs.error.FsException;
import org.scoutfs.format.DirentType;
import org.scoutfs.format.Marks;
import org.scoutfs.format.OfflineVersion;
import org.scoutfs.format.PinLimits;
import org.scoutfs.libc.NameText;

/** A name of a {@link RestorePlan}, with its contents from the stores. */
final class PlannedFile implements EarlierFile {
    /** A restore of paths leaves the rules of the volume as they are, like its settings. */
    private static final Set<String> NOT_COPIED = Set.of(OfflineVersion.NAME, PinLimits.RULES, PinLimits.FORMER_RULES);

    /** The number of directory entries that form one batch for reading contents ahead. */
    private static final int WINDOW = 4096;

    private final RestorePlan plan;
    private final Entry entry;
    private final long ino;
    private final @Nullable Listing listing;

    private PlannedFile(RestorePlan plan, long directory, Entry entry, @Nullable Listing listing) {
        this.plan = plan;
        this.entry = entry;
        this.ino = plan.ino(directory, entry);
        this.listing = listing;
    }

    /** Returns the files of the entries that {@link CatalogLookup#path} has found; for none, the root. */
    static List<EarlierFile> way(RestorePlan plan, List<Entry> path) {
        List<EarlierFile> way = new ArrayList<>();
        Entry directory = CatalogLookup.ROOT;
        for (Entry entry : path.isEmpty() ? List.of(directory) : path) {
            way.add(new PlannedFile(plan, directory.ino(), entry, null));
            directory = entry;
        }
        return way;
    }

    private static <T> T known(@Nullable T record) throws FsException {
        if (record == null) {
            throw new FsException(Errno.ENOENT, "the catalog has a name without its inode");
        }
        return record;
    }

    @Override
    public byte[] name() {
        return entry.name();
    }

    @Override
    public Listed listed() throws FsException, IOException {
        CatalogInode inode = known(plan.lookup().inode(entry.ino()));
        return new Listed(entry.ino(), inode, ContentsChoice.stored(entry.ino(), inode));
    }

    @Override
    public Version version() throws FsException, IOException {
        Choice chosen = known(plan.file(ino));
        // A file without archived contents keeps its size, so that its restore fails instead of creating an empty file.
        CatalogInode inode = chosen.outcome() == Outcome.UNFILLED ? listed().inode() : chosen.inode();
        // Records and marks are not restored, because the agent archives the new file afresh.
        List<CatalogInode.Xattr> xattrs = ExpiredSum.removedFrom(ino, inode).xattrs().stream()
                .filter(xattr -> !ContentsChoice.isRecord(xattr) && !Marks.isMark(xattr.name()))
                .filter(xattr -> !NOT_COPIED.contains(NameText.decode(xattr.name())))
                .toList();
        List<ArchiveRecord> records =
                chosen.copies().stream().map(ContentsChoice.Copy::record).toList();
        return new Version(ino, inode.withXattrs(xattrs), chosen.outcome(), records, () -> open(chosen));
    }

    private Bytes open(Choice chosen) throws IOException {
        if (chosen.outcome() == Outcome.ABSENT) {
            throw new DamagedObjectException(chosen.outcome().text());
        }
        if (chosen.copies().isEmpty()) {
            boolean retired = !plan.stores()
                    .settings()
                    .ids(KnownStore.State.RETIRED::equals)
                    .isEmpty();
            throw new DamagedObjectException(
                    "it was not archived yet in that state, was purged, or has a rule with 'archive = false'; without"
                            + " such a rule, try a later time"
                            + (retired
                                    ? ". If a retired store had it, run 'scoutfs archive verify --all --repair'"
                                    : ""));
        }
        BatchReader<Long, Read> ahead = listing == null ? null : listing.ahead;
        return ahead != null && ahead.has(ino)
                ? new StoredBytes(chosen, () -> ahead.take(ino))
                : new StoredBytes(plan.stores(), chosen);
    }

    private boolean isDirectory() {
        return entry.type() == DirentType.DIRECTORY.code();
    }

    @Override
    public Names names(@Nullable BiPredicate<byte[], Long> wanted) {
        return new Listing(wanted);
    }

    /** Lists a directory in batches. A batch ends before a subdirectory, so only one at a time reads ahead. */
    private final class Listing implements Names {
        private final @Nullable BiPredicate<byte[], Long> wanted;
        private final Deque<PlannedFile> batch = new ArrayDeque<>();
        private CatalogLookup.@Nullable Cursor cursor;
        private @Nullable BatchReader<Long, Read> ahead;

        Listing(@Nullable BiPredicate<byte[], Long> wanted) {
            this.wanted = wanted;
        }

        @Override
        public @Nullable EarlierFile next() throws FsException, IOException {
            if (batch.isEmpty()) {
                readBatch();
            }
            PlannedFile file = batch.poll();
            if (file == null || file.isDirectory()) {
                close();
            }
            return file;
        }

        private void readBatch() throws FsException, IOException {
            close();
            if (cursor == null) {
                cursor = plan.lookup().cursor(ino);
            }
            Entry next = cursor.next();
            while (next != null) {
                batch.add(new PlannedFile(plan, ino, next, this));
                next = batch.getLast().isDirectory() || batch.size() == WINDOW ? null : cursor.next();
            }
            if (wanted != null) {
                ahead = BatchReader.of(plan.stores(), CopyAccess.EARLIER, items(wanted));
            }
        }

        private SequencedMap<Long, BatchReader.Item> items(BiPredicate<byte[], Long> wanted) {
            SequencedMap<Long, BatchReader.Item> items = new LinkedHashMap<>();
            try {
                for (PlannedFile file : batch) {
                    Choice chosen = file.isDirectory() ? null : plan.file(file.ino);
                    if (chosen != null
                            && wanted.test(file.name(), chosen.inode().item().size())) {
                        items.put(file.ino, StoredBytes.item(chosen));
                    }
                }
            } catch (FsException | IOException e) {
                // The error recurs when that file is restored, and the other files are still restored.
            }
            return items;
        }

        @Override
        public void close() {
            if (ahead != null) {
                ahead.close();
                ahead = null;
            }
        }
    }
}
