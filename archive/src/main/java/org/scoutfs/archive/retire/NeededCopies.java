package org.scoutfs.archive.retire;

import java.io.IOException;
import java.io.InterruptedIOException;
import java.util.Collection;
import java.util.HexFormat;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import org.jspecify.annotations.Nullable;
import org.scoutfs.archive.catalog.Catalog;
import org.scoutfs.archive.catalog.SortedLines;
import org.scoutfs.archive.files.FileStatuses;
import org.scoutfs.archive.record.ArchiveRecord;
import org.scoutfs.archive.store.ArchiveStore;
import org.scoutfs.archive.store.CopyLocation;
import org.scoutfs.archive.stores.ArchiveContext;
import org.scoutfs.archive.stores.Inheritance;
import org.scoutfs.archive.volume.ChangeIndex;
import org.scoutfs.archive.volume.CommittedChanges;
import org.scoutfs.archive.volume.Volume;
import org.scoutfs.archive.volume.VolumeIndexes;
import org.scoutfs.bulk.FileFacts;
import org.scoutfs.catalog.CatalogInode;
import org.scoutfs.catalog.CatalogRecord;
import org.scoutfs.error.Counted;
import org.scoutfs.error.FsException;

/**
 * Lists the copies in a retiring store that files or states refer to, sorted by inode number. Its memory use is
 * bounded.
 */
final class NeededCopies implements AutoCloseable {
    private static final long MEMORY_BYTES = 48 << 20;

    private final ArchiveContext context;
    private final ArchiveStore store;
    private final Inheritance inheritance;

    /**
     * One line for each reference: the inode number, the record, the heir's record (or nothing), and whether the store
     * must have the copy.
     */
    private final SortedLines lines = new SortedLines(MEMORY_BYTES);

    private long added;

    /**
     * One copy that the heir needs.
     *
     * @param locations the locations of these contents in the store; a repair leaves several
     * @param twins the records of the same contents that the heir had at some time
     * @param kept false if only states of other stores refer to the copy, so that this store's prune may have deleted
     *     it
     */
    record Needed(ArchiveRecord record, Set<CopyLocation> locations, Set<ArchiveRecord> twins, boolean kept) {}

    /** Receives the copies, one group of inodes at a time. */
    @FunctionalInterface
    interface Visitor {
        /** @param percent the progress: the share of all copies that came before this group */
        void group(long number, Collection<Needed> copies, long percent) throws FsException, IOException;
    }

    NeededCopies(ArchiveContext context, ArchiveStore store, Inheritance inheritance) {
        this.context = context;
        this.store = store;
        this.inheritance = inheritance;
    }

    /** Adds the copies that the files of the volume refer to. */
    void addPresent() throws FsException, IOException {
        FileStatuses statuses = new FileStatuses(context);
        Volume volume = context.volume();
        volume.sync();
        long stable = volume.stableSeq();
        ChangeIndex index = new ChangeIndex(volume, ChangeIndex.START);
        for (List<Long> inos = index.nextInos(); !inos.isEmpty(); inos = index.nextInos()) {
            for (FileFacts file : statuses.facts(inos, VolumeIndexes.Failed.THROW)) {
                ArchiveRecord record = ArchiveRecord.of(file, store);
                if (record != null && InheritedCopies.isNeeded(file, record)) {
                    add(record, ArchiveRecord.of(file, inheritance.heir()), true);
                }
            }
        }
        // The index of changed files lacks files that are being written and the last transactions, so the latest
        // commits are read too.
        try (CommittedChanges changes = volume.changes()) {
            if (changes != null) {
                changes.read(stable, record -> {
                    if (record.kind() == CatalogRecord.Kind.INODE) {
                        add(record.ino(), CatalogInode.decode(record.value()), true);
                    }
                });
            }
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            throw new InterruptedIOException("interrupted while the last changes were read");
        }
    }

    /**
     * Adds the copies that states refer to: the retiring store's states, as copied to the heir, and the states of the
     * other stores.
     */
    void addPast() throws FsException, IOException {
        new Catalog(inheritance.storage(), context.clock()).forEachInode((_, ino, inode) -> add(ino, inode, true));
        for (ArchiveStore other : context.stores().answering()) {
            if (other.id() != store.id()) {
                new Catalog(other.storage(), context.clock()).forEachInode((_, ino, inode) -> add(ino, inode, false));
            }
        }
    }

    private void add(long ino, CatalogInode inode, boolean kept) throws IOException {
        ArchiveRecord record = ArchiveRecord.of(ino, inode, store);
        if (record != null) {
            add(record, ArchiveRecord.of(ino, inode, inheritance.heir()), kept);
        }
        ArchiveRecord interim = ArchiveRecord.interim(ino, inode, store);
        if (interim != null) {
            add(interim, null, kept);
        }
    }

    void add(ArchiveRecord record) throws IOException {
        add(record, null, true);
    }

    /**
     * Adds one reference to a copy.
     *
     * @param heirs the record for the heir that the same inode had at the same time
     */
    private void add(ArchiveRecord record, @Nullable ArchiveRecord heirs, boolean kept) throws IOException {
        boolean twin = heirs != null && InheritedCopies.isTwin(record, heirs);
        lines.add(HexFormat.of().toHexDigits(record.object().ino()) + "|" + record.text() + "|"
                + (heirs != null && twin ? heirs.text() : "") + "|" + kept);
        if (++added % 1024 == 0) {
            context.log().progress("listed " + Counted.of(added, "copy", "copies"));
        }
    }

    void forEach(Visitor visitor) throws FsException, IOException {
        SortedLines.Cursor cursor = lines.cursor();
        Map<String, Needed> group = new LinkedHashMap<>();
        long number = -1;
        long read = 0;
        for (String line = cursor.next(); line != null; line = cursor.next(), read++) {
            String[] words = line.split("\\|", -1);
            ArchiveRecord record = Objects.requireNonNull(ArchiveRecord.parse(words[1]));
            if (Inheritance.group(record.object().ino()) != number && !group.isEmpty()) {
                visitor.group(number, group.values(), 100 * (read - group.size()) / added);
                group.clear();
            }
            number = Inheritance.group(record.object().ino());
            boolean kept = Boolean.parseBoolean(words[3]);
            Needed needed = group.merge(
                    Inheritance.key(record),
                    new Needed(record, new LinkedHashSet<>(), new LinkedHashSet<>(), kept),
                    (first, _) -> new Needed(first.record, first.locations, first.twins, first.kept || kept));
            needed.locations.add(record.location());
            ArchiveRecord twin = ArchiveRecord.parse(words[2]);
            if (twin != null) {
                needed.twins.add(twin);
            }
        }
        if (!group.isEmpty()) {
            visitor.group(number, group.values(), 100 * (read - group.size()) / added);
        }
    }

    @Override
    public void close() throws IOException {
        lines.close();
    }
}
