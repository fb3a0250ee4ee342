package org.scoutfs.archive.inventory;

import java.io.IOException;
import java.io.InterruptedIOException;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import org.jspecify.annotations.Nullable;
import org.scoutfs.archive.catalog.Catalog;
import org.scoutfs.archive.catalog.CatalogState;
import org.scoutfs.archive.files.FileStatus;
import org.scoutfs.archive.files.FileStatuses;
import org.scoutfs.archive.pool.ArchiveContext;
import org.scoutfs.archive.pool.Inheritance;
import org.scoutfs.archive.record.ArchiveRecord;
import org.scoutfs.archive.storage.ObjectStorage;
import org.scoutfs.archive.store.ArchiveStore;
import org.scoutfs.archive.volume.ChangeIndex;
import org.scoutfs.archive.volume.CommittedChanges;
import org.scoutfs.archive.volume.Volume;
import org.scoutfs.archive.volume.VolumeFile;
import org.scoutfs.archive.volume.VolumeIndexes;
import org.scoutfs.bulk.FileFacts;
import org.scoutfs.catalog.CatalogInode;
import org.scoutfs.catalog.CatalogRecord;
import org.scoutfs.error.FsException;
import org.scoutfs.host.HostClock;

/**
 * Reads from files and states which copies one store needs. The order is undefined, and a copy may come more than once.
 * Not thread-safe.
 */
public final class NeedReader {
    private final ArchiveStore store;
    private final Resolver resolver;
    private final HostClock clock;
    private final Visitor visitor;
    private final boolean brief;
    private final Set<Long> listsNeeded = new HashSet<>();

    /** Receives the needs. */
    @FunctionalInterface
    public interface Visitor {
        void need(Need need) throws FsException, IOException;
    }

    public NeedReader(Resolver resolver, HostClock clock, Visitor visitor) {
        this(resolver, clock, visitor, false);
    }

    /**
     * Returns a reader of {@linkplain Need#brief brief} needs. It is faster, since it skips the records of unrelated
     * stores.
     */
    public static NeedReader brief(Resolver resolver, HostClock clock, Visitor visitor) {
        return new NeedReader(resolver, clock, need -> visitor.need(need.brief()), true);
    }

    private NeedReader(Resolver resolver, HostClock clock, Visitor visitor, boolean brief) {
        this.brief = brief;
        this.store = resolver.store();
        this.resolver = resolver;
        this.clock = clock;
        this.visitor = visitor;
    }

    /**
     * Returns whether a record refers to the current contents of its file, or to the contents of its offline blocks.
     */
    public static boolean isNeeded(FileFacts file, ArchiveRecord record) {
        return record.covers(VolumeFile.State.of(file))
                || FileStatus.seenByUser(file).offlineCopies().contains(record);
    }

    /** Lists what the files of the volume need. */
    public void readFiles(ArchiveContext context) throws FsException, IOException {
        FileStatuses statuses = new FileStatuses(context);
        Volume volume = context.volume();
        volume.sync();
        long stable = volume.stableSeq();
        ChangeIndex index = new ChangeIndex(volume, ChangeIndex.START);
        for (List<Long> inos = index.nextInos(); !inos.isEmpty(); inos = index.nextInos()) {
            for (FileFacts file : statuses.facts(inos, VolumeIndexes.Failed.THROW)) {
                readFile(file);
            }
        }
        // The index of changed files lacks files that are being written and the last transactions, so the latest
        // commits are read too.
        try (CommittedChanges changes = volume.changes()) {
            if (changes != null) {
                changes.read(stable, record -> {
                    if (record.kind() == CatalogRecord.Kind.INODE) {
                        readInode(store.id(), null, record.ino(), CatalogInode.decode(record.value()));
                    }
                });
            }
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            throw new InterruptedIOException("interrupted while the last changes were read");
        }
    }

    private void readFile(FileFacts file) throws FsException, IOException {
        ArchiveRecord record = ArchiveRecord.of(file, store);
        if (record != null && isNeeded(file, record)) {
            visitor.need(new Need(record, true, true, null, true, List.of()).withTwinsAmong(ArchiveRecord.all(file)));
        }
    }

    /**
     * Lists what the store's own states and its inherited states need.
     *
     * @return a sentence for each reason why the list may be incomplete
     */
    public List<String> readStates() throws FsException, IOException {
        List<String> gaps = new ArrayList<>(readCatalog(store.id(), store.storage()));
        for (Inheritance one : resolver.inheritances()) {
            gaps.addAll(readInherited(one));
        }
        return gaps;
    }

    /** Lists what an inherited past needs, like {@link #readStates}. */
    public List<String> readInherited(Inheritance from) throws FsException, IOException {
        // The lists also have the copies that only the states of other stores name. These stay as long as the last
        // inherited state.
        CatalogState latest = new Catalog(from.storage(), clock).latest();
        if (latest != null) {
            from.forEach(copy -> visitor.need(new Need(copy, true, false, latest, true, List.of())));
        }
        return readCatalog(from.retired(), from.storage());
    }

    /**
     * Lists what the states of one catalog need of this store, like {@link #readStates}.
     *
     * @param writer the id of the store whose agents wrote the catalog
     */
    public List<String> readCatalog(long writer, ObjectStorage control) throws FsException, IOException {
        return new Catalog(control, clock).forEachInode((state, ino, inode) -> readInode(writer, state, ino, inode));
    }

    /** Lists what one inode needs, for a caller that reads the states itself. */
    public void readInode(long writer, @Nullable CatalogState state, long ino, CatalogInode inode)
            throws FsException, IOException {
        Map<ArchiveRecord, Boolean> records = ArchiveRecord.all(
                ino, inode, id -> !brief || id == store.id() || id == writer || resolver.inheritance(id) != null);
        for (ArchiveRecord record : records.keySet()) {
            if (isSupersededInterim(record, records)) {
                continue;
            }
            Inheritance from = resolver.inheritance(record.store());
            if (isOwn(record, writer)) {
                visitor.need(need(record, record, state, writer, records));
            } else if (from != null && isInherited(record, writer, records)) {
                ArchiveRecord copy = Resolver.inHeir(from, record);
                if (copy != null || !from.wasGivenUp(record)) {
                    visitor.need(need(record, copy, state, writer, records));
                    listsNeeded.add(from.retired());
                }
            }
        }
    }

    /** Returns whether any of the states that were read depends on the lists of an inheritance. */
    public boolean needsListsOf(Inheritance inherited) {
        return listsNeeded.contains(inherited.retired());
    }

    /**
     * Lists what the states of a catalog need of stores that cannot be opened, like {@link #readStates}.
     *
     * @param writer the id of the store whose agents wrote the catalog
     */
    public static List<String> readForAbsent(Set<Long> absent, long writer, Catalog catalog, Visitor visitor)
            throws FsException, IOException {
        return catalog.forEachInode((state, ino, inode) -> {
            Map<ArchiveRecord, Boolean> records = ArchiveRecord.all(ino, inode);
            for (Map.Entry<ArchiveRecord, Boolean> record : records.entrySet()) {
                if (absent.contains(record.getKey().store()) && !record.getValue()) {
                    visitor.need(need(record.getKey(), record.getKey(), state, writer, records));
                }
            }
        });
    }

    /** @param copy this store's record of the named contents; null if it is not known */
    private static Need need(
            ArchiveRecord named,
            @Nullable ArchiveRecord copy,
            @Nullable CatalogState state,
            long writer,
            Map<ArchiveRecord, Boolean> records) {
        // An interim copy may have been read while its file changed, so only the digest shows its twins.
        boolean interim = records.getOrDefault(named, false);
        List<ArchiveRecord> others = new ArrayList<>();
        records.forEach((other, otherInterim) -> {
            if (!(interim || otherInterim) || other.object().equals(named.object())) {
                others.add(other);
            }
        });
        return new Need(
                        copy == null ? named : copy,
                        copy != null,
                        state == null,
                        state,
                        named.store() == writer,
                        List.of())
                .withTwinsAmong(others);
    }

    /**
     * An inherited state may name the heir's own copies too. Prune, which reads brief needs, keeps these. The heir may
     * have pruned them before it inherited, so nothing else asks for them.
     */
    private boolean isOwn(ArchiveRecord record, long writer) {
        return record.store() == store.id() && (brief || writer == store.id() || resolver.inheritance(writer) == null);
    }

    /**
     * A state needs the copy of a retired store if it is a state of that store, or if its own store had no copy as new.
     */
    private static boolean isInherited(ArchiveRecord record, long writer, Map<ArchiveRecord, Boolean> records) {
        return record.store() == writer || !hasAsNew(writer, record, records);
    }

    private static boolean isSupersededInterim(ArchiveRecord record, Map<ArchiveRecord, Boolean> records) {
        return records.getOrDefault(record, false) && hasAsNew(record.store(), record, records);
    }

    private static boolean hasAsNew(long store, ArchiveRecord than, Map<ArchiveRecord, Boolean> records) {
        return records.entrySet().stream()
                .anyMatch(other -> !other.getValue()
                        && other.getKey().store() == store
                        && Long.compareUnsigned(other.getKey().version(), than.version()) >= 0);
    }
}
