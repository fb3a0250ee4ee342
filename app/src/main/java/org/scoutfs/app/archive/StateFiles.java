package org.scoutfs.app.archive;

import java.io.IOException;
import java.lang.foreign.MemorySegment;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Objects;
import java.util.SequencedMap;
import java.util.Set;
import java.util.function.BiPredicate;
import org.jspecify.annotations.Nullable;
import org.scoutfs.app.bulk.EarlierFiles;
import org.scoutfs.archive.backend.DamagedObjectException;
import org.scoutfs.archive.catalog.CatalogLookup;
import org.scoutfs.archive.past.ContentsChoice;
import org.scoutfs.archive.past.ContentsChoice.Choice;
import org.scoutfs.archive.past.ExpiredSum;
import org.scoutfs.archive.past.Outcome;
import org.scoutfs.archive.past.RestorePlan;
import org.scoutfs.archive.past.StoredBytes;
import org.scoutfs.archive.store.ArchiveRecord;
import org.scoutfs.archive.store.BatchReader;
import org.scoutfs.archive.store.CopyAccess;
import org.scoutfs.archive.store.KnownStore;
import org.scoutfs.archive.store.Read;
import org.scoutfs.bulk.FileStat;
import org.scoutfs.bulk.Xattr;
import org.scoutfs.catalog.CatalogEntries.Entry;
import org.scoutfs.catalog.CatalogInode;
import org.scoutfs.error.FsException;
import org.scoutfs.format.DirentType;
import org.scoutfs.format.InodeItem;
import org.scoutfs.format.Marks;
import org.scoutfs.format.OfflineVersion;
import org.scoutfs.format.PinLimits;
import org.scoutfs.fs.Inode;
import org.scoutfs.libc.NameText;

/** Provides the files of a {@link RestorePlan}, with their contents from the stores. Not thread-safe. */
final class StateFiles implements EarlierFiles {
    /** A restore of paths leaves the rules of the volume as they are, like its settings. */
    private static final Set<String> NOT_COPIED = Set.of(OfflineVersion.NAME, PinLimits.RULES, PinLimits.FORMER_RULES);

    /** The number of directory entries that form one batch for reading contents ahead. */
    private static final int WINDOW = 4096;

    private final RestorePlan plan;

    /** The reader of the current batch of files; null while no batch is being restored. */
    private @Nullable BatchReader<Long, Read> ahead;

    StateFiles(RestorePlan plan) {
        this.plan = plan;
    }

    @Override
    public @Nullable Inode inode(long ino) throws FsException, IOException {
        Choice chosen = plan.file(ino);
        if (chosen == null) {
            return null;
        }
        // A file without archived contents keeps its size, so that its restore fails instead of creating an empty file.
        CatalogInode inode = chosen.outcome() == Outcome.UNFILLED
                ? Objects.requireNonNull(plan.lookup().inode(ino))
                : chosen.inode();
        InodeItem item = inode.item();
        FileStat stat = new FileStat(
                item.mode(),
                item.uid(),
                item.gid(),
                item.rdev(),
                item.atime(),
                item.mtime(),
                item.nlink(),
                item.size(),
                ino,
                0,
                0,
                item.proj());
        // Records and marks are not restored, because the agent archives the new file afresh.
        List<Xattr> xattrs = ExpiredSum.removedFrom(ino, inode).xattrs().stream()
                .filter(xattr -> !ContentsChoice.isRecord(xattr) && !Marks.isMark(xattr.name()))
                .filter(xattr -> !NOT_COPIED.contains(NameText.decode(xattr.name())))
                .map(xattr -> new Xattr(xattr.name(), xattr.value()))
                .toList();
        return new Inode(stat, xattrs, inode.target(), (item.flags() & InodeItem.FLAG_RETENTION) != 0);
    }

    @Override
    public Names names(long directory, BiPredicate<byte[], Long> wanted) {
        return new Listing(directory, wanted);
    }

    /** Lists a directory in batches. A batch ends before a subdirectory, so only one at a time reads ahead. */
    private final class Listing implements Names {
        private final long directory;
        private final BiPredicate<byte[], Long> wanted;
        private final Deque<Entry> batch = new ArrayDeque<>();
        private CatalogLookup.@Nullable Cursor cursor;

        Listing(long directory, BiPredicate<byte[], Long> wanted) {
            this.directory = directory;
            this.wanted = wanted;
        }

        @Override
        public @Nullable Name next() throws FsException, IOException {
            if (batch.isEmpty()) {
                readBatch();
            }
            Entry entry = batch.poll();
            if (entry == null || isDirectory(entry)) {
                close();
            }
            return entry == null ? null : new Name(entry.name(), plan.ino(directory, entry));
        }

        private void readBatch() throws FsException, IOException {
            close();
            if (cursor == null) {
                cursor = plan.lookup().cursor(directory);
            }
            Entry entry = cursor.next();
            while (entry != null) {
                batch.add(entry);
                entry = isDirectory(entry) || batch.size() == WINDOW ? null : cursor.next();
            }
            ahead = BatchReader.of(plan.stores(), CopyAccess.EARLIER, chosen());
        }

        private SequencedMap<Long, BatchReader.Item> chosen() {
            SequencedMap<Long, BatchReader.Item> chosen = new LinkedHashMap<>();
            try {
                for (Entry entry : batch) {
                    long ino = plan.ino(directory, entry);
                    Choice file = isDirectory(entry) ? null : plan.file(ino);
                    if (file != null
                            && wanted.test(entry.name(), file.inode().item().size())) {
                        chosen.put(ino, StoredBytes.item(file));
                    }
                }
            } catch (FsException | IOException e) {
                // The error recurs when that file is restored, and the other files are still restored.
            }
            return chosen;
        }

        private static boolean isDirectory(Entry entry) {
            return entry.type() == DirentType.DIRECTORY.code();
        }

        @Override
        public void close() {
            if (ahead != null) {
                ahead.close();
                ahead = null;
            }
        }
    }

    @Override
    public List<ArchiveRecord> records(long ino) throws FsException, IOException {
        return Objects.requireNonNull(plan.file(ino)).copies().stream()
                .map(ContentsChoice.Copy::record)
                .toList();
    }

    @Override
    public Outcome outcome(long ino) throws FsException, IOException {
        return Objects.requireNonNull(plan.file(ino)).outcome();
    }

    @Override
    public Bytes open(long ino) throws FsException, IOException {
        Choice chosen = Objects.requireNonNull(plan.file(ino));
        if (chosen.copies().isEmpty()) {
            throw new DamagedObjectException(
                    chosen.outcome() == Outcome.ABSENT
                            ? chosen.outcome().text()
                            : "it was not archived yet in that state, or a rule has 'archive = false'; without such a"
                                    + " rule, try a later time with --at"
                                    + (plan.stores()
                                                    .settings()
                                                    .ids(KnownStore.State.RETIRED::equals)
                                                    .isEmpty()
                                            ? ""
                                            : ". If a retired store had it, run 'scoutfs archive verify --all"
                                                    + " --repair'"));
        }
        StoredBytes stored = new StoredBytes(
                chosen,
                () -> ahead != null && ahead.has(ino)
                        ? ahead.take(ino)
                        : plan.stores().read(StoredBytes.item(chosen), CopyAccess.EARLIER));
        return new Bytes() {
            @Override
            public long nextData(long offset) throws IOException {
                return stored.nextData(offset);
            }

            @Override
            public long read(long offset, MemorySegment to) throws IOException {
                return stored.read(offset, to);
            }

            @Override
            public void close() {
                stored.close();
            }
        };
    }
}
