package org.scoutfs.archive.past;

import java.io.IOException;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Comparator;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import org.jspecify.annotations.Nullable;
import org.scoutfs.archive.backend.ColdObjectException;
import org.scoutfs.archive.backend.ObjectException;
import org.scoutfs.archive.catalog.PathHistory.Stored;
import org.scoutfs.archive.store.ArchiveRecord;
import org.scoutfs.archive.store.ArchiveStore;
import org.scoutfs.archive.store.DamageNotes;
import org.scoutfs.archive.store.ListedCopies;
import org.scoutfs.archive.store.RewrittenObjectException;
import org.scoutfs.archive.store.StoreSet;
import org.scoutfs.archive.store.StoredObject;
import org.scoutfs.archive.volume.VolumeFile;
import org.scoutfs.catalog.CatalogInode;
import org.scoutfs.format.DirentType;
import org.scoutfs.format.InodeItem;
import org.scoutfs.libc.NameText;

/**
 * Chooses the contents of a restored file among its own records and interim copies: the latest data version that is not
 * known to be unreadable. Not thread-safe.
 *
 * <p>The restored inode keeps only the records of exactly these contents. Data versions are reused after a restore, so
 * any other record, even for a store that is not part of the restore, would later claim to cover different bytes.
 */
public final class ContentsChoice {
    /** From this size on, the holes of a copy are worth a request. */
    private static final long MIN_SPARSE_BYTES = 1L << 30;

    private static final int MAX_UNREADABLE = 1_000_000;

    /** Sorts the latest data version first, and a record before an interim copy. */
    private static final Comparator<Copy> ORDER = Comparator.<Copy, Long>comparing(
                    copy -> copy.record.version(), (a, b) -> Long.compareUnsigned(b, a))
            .thenComparing(Copy::interim);

    private final StoreSet stores;
    private final @Nullable LaterRecords later;
    private final Set<Key> unreadable = new HashSet<>();
    private final Set<ArchiveStore> down = new HashSet<>();
    private final Map<ArchiveStore, Set<Long>> noted = new HashMap<>();
    private final Map<ArchiveStore, ListedCopies> listed = new HashMap<>();

    /** The copy of one data version of a file in one store. */
    public record Copy(ArchiveStore store, ArchiveRecord record, boolean interim) {
        /**
         * Returns whether two copies have the same contents. An interim copy may have been read while the file changed,
         * so it matches only itself.
         */
        private boolean hasContentsOf(Copy other) {
            return equals(other) || !interim && !other.interim && isAlike(record, other.record);
        }
    }

    /**
     * How a regular file is restored.
     *
     * @param inode the inode with the size, data version, time and records of the chosen contents; the same instance
     *     that was passed in if nothing had to change
     * @param copies the copies of these contents, in the order of the stores; none if the file is empty
     */
    public record Choice(Outcome outcome, CatalogInode inode, List<Copy> copies) {}

    private record Key(long store, long ino, long version, boolean interim) {
        Key(Copy copy) {
            this(copy.store.id(), copy.record.object().ino(), copy.record.version(), copy.interim);
        }
    }

    /** Creates a choice among the records that each inode has itself. */
    public ContentsChoice(StoreSet stores) {
        this(stores, null);
    }

    /** @param later is asked if no copy of an archived file can be read by its own records */
    ContentsChoice(StoreSet stores, @Nullable LaterRecords later) {
        this.stores = stores;
        this.later = later;
    }

    /** Returns whether an attribute holds a record or an interim record, of any store. */
    static boolean isRecord(CatalogInode.Xattr xattr) {
        String name = NameText.decode(xattr.name());
        return name.equals(ArchiveStore.RECORD) || name.startsWith(ArchiveStore.RECORD + ".");
    }

    /** Returns what the archive has of a file's contents, according to its records for all stores. */
    public static Stored stored(long ino, CatalogInode inode) {
        ArchiveRecord latest = null;
        boolean interim = false;
        for (Map.Entry<ArchiveRecord, Boolean> copy :
                ArchiveRecord.all(ino, inode).entrySet()) {
            ArchiveRecord record = copy.getKey();
            if (!copy.getValue() && record.covers(inode.item())) {
                return Stored.ARCHIVED;
            }
            int order = latest == null ? 1 : Long.compareUnsigned(record.version(), latest.version());
            if (order > 0 || order == 0 && interim) {
                latest = record;
                interim = copy.getValue();
            }
        }
        return interim && inode.item().size() != 0 ? Stored.INTERIM : Stored.NOT;
    }

    /**
     * Returns the choice that restores a file exactly; null for a regular file whose exact contents are in no store.
     */
    public @Nullable Choice exact(long ino, CatalogInode inode) throws IOException {
        Choice chosen = DirentType.REGULAR.isOf(inode.item().mode())
                ? choose(ino, inode)
                : new Choice(Outcome.EXACT, inode, List.of());
        return chosen.outcome == Outcome.EXACT ? chosen : null;
    }

    private static boolean isAlike(ArchiveRecord one, ArchiveRecord other) {
        return one.version() == other.version() && one.size() == other.size();
    }

    /**
     * Chooses like {@link #choose}, but first asks the stores which copies exist. It does that only where the answer
     * can change the choice.
     */
    Choice inspect(long ino, CatalogInode inode) throws IOException {
        List<Copy> copies = copies(ino, inode);
        // The stores are also asked if some store has no copy, since no second copy then makes up for a lost one.
        boolean matters = copies.size() < stores.all().size()
                || copies.stream().anyMatch(copy -> copy.interim || !copy.hasContentsOf(copies.getFirst()));
        noteUnreadable(ino, copies, matters);
        List<Copy> more = laterCopies(ino, inode, copies);
        noteUnreadable(ino, more, true);
        return choose(ino, inode, copies, more);
    }

    private void noteUnreadable(long ino, List<Copy> copies, boolean asks) {
        for (Copy copy : copies) {
            if (unreadable.size() < MAX_UNREADABLE && isUnreadable(ino, copy, asks)) {
                unreadable.add(new Key(copy));
            }
        }
    }

    private boolean isUnreadable(long ino, Copy copy, boolean asks) {
        ArchiveStore store = copy.store;
        if (down.contains(store)) {
            return false;
        }
        try {
            if (!noted.containsKey(store)) {
                noted.put(store, store.damage().inos());
            }
            DamageNotes.Note note =
                    noted.get(store).contains(ino) ? store.damage().get(ino) : null;
            if (note != null && note.place().equals(copy.record.location().toString())) {
                return true;
            }
            if (asks && !listed.computeIfAbsent(store, ListedCopies::new).has(copy.record.location())) {
                store.inspect(copy.record.location());
            }
            return false;
        } catch (ColdObjectException | RewrittenObjectException e) {
            return false;
        } catch (ObjectException e) {
            return true;
        } catch (IOException e) {
            // The store is not asked again, but its copy still counts as readable: it may well be there when the store
            // answers again.
            down.add(store);
            return false;
        }
    }

    /**
     * Chooses the contents of a file without asking the stores, so the result stays the same as that of an earlier
     * {@link #inspect}.
     */
    Choice choose(long ino, CatalogInode inode) throws IOException {
        List<Copy> copies = copies(ino, inode);
        return choose(ino, inode, copies, laterCopies(ino, inode, copies));
    }

    private Choice choose(long ino, CatalogInode inode, List<Copy> own, List<Copy> ofLater) {
        List<Copy> copies = new ArrayList<>(own);
        ofLater.stream().filter(copy -> !unreadable.contains(new Key(copy))).forEach(copies::add);
        copies.sort(ORDER);
        Copy sound = copies.stream()
                .filter(copy -> !unreadable.contains(new Key(copy)))
                .findFirst()
                .orElse(null);
        Copy best = sound != null
                ? sound
                : copies.stream().filter(copy -> !copy.interim).findFirst().orElse(null);
        ArchiveRecord absent = latestInMissingStore(ino, inode);
        if (absent != null && (sound == null || Long.compareUnsigned(absent.version(), sound.record.version()) > 0)) {
            return new Choice(
                    Outcome.ABSENT, withContents(inode, absent, true, recordsOf(ino, inode, absent)), List.of());
        }
        if (best == null) {
            return empty(inode);
        }
        boolean exact = isExact(best, inode);
        Outcome outcome = sound == null
                ? Outcome.DAMAGED
                : exact ? Outcome.EXACT : best.interim ? Outcome.INTERIM : Outcome.EARLIER_VERSION;
        List<Copy> same = copies.stream().filter(best::hasContentsOf).toList();
        CatalogInode restored = withContents(inode, best.record, !best.interim, xattrs(ino, inode, best, same));
        return new Choice(outcome, exact ? restored : withHolesOf(best, restored), same);
    }

    /**
     * The catalog has no holes of other versions. Without them, a sparse file may seem too large to be staged for a
     * write.
     */
    private CatalogInode withHolesOf(Copy copy, CatalogInode inode) {
        if (copy.record.size() < MIN_SPARSE_BYTES || down.contains(copy.store)) {
            return inode;
        }
        long partBlocks = ArchiveStore.PART_BYTES / VolumeFile.BLOCK;
        long end = Math.ceilDiv(copy.record.size(), VolumeFile.BLOCK);
        List<CatalogInode.Run> runs = new ArrayList<>();
        try (StoredObject object = copy.store.openTable(copy.record.location())) {
            for (long part = object.nextStored(0); part < object.endPart(); part = object.nextStored(part + 1)) {
                long first = part * partBlocks;
                if (!runs.isEmpty() && runs.getLast().first() + runs.getLast().count() == first) {
                    first = runs.removeLast().first();
                }
                runs.add(new CatalogInode.Run(first, Math.min(end, (part + 1) * partBlocks) - first));
            }
        } catch (IOException e) {
            // The first read of the whole file finds the holes.
            return inode;
        }
        return inode.withRuns(runs);
    }

    /** Returns the latest record in a store that cannot be opened now; null if there is none. */
    private @Nullable ArchiveRecord latestInMissingStore(long ino, CatalogInode inode) {
        return stores.missing().isEmpty()
                ? null
                : ArchiveRecord.all(ino, inode).entrySet().stream()
                        .filter(copy -> !copy.getValue())
                        .map(Map.Entry::getKey)
                        .filter(record ->
                                stores.whyMissing(record.store()) != null && canBelongTo(record, inode.item()))
                        .max((a, b) -> Long.compareUnsigned(a.version(), b.version()))
                        .orElse(null);
    }

    private static CatalogInode withContents(
            CatalogInode inode, ArchiveRecord record, boolean mayBeExact, List<CatalogInode.Xattr> xattrs) {
        if (mayBeExact && record.covers(inode.item())) {
            return withRemaining(inode, xattrs);
        }
        InodeItem item = inode.item().copy();
        item.setSize(record.size());
        item.setDataVersion(record.version());
        item.setMtime(record.mtime());
        return inode.withItem(item).withXattrs(xattrs).withoutHoles();
    }

    /**
     * Returns the copies of a file, best first. An empty file has none, because its earlier contents must not be
     * restored.
     */
    private List<Copy> copies(long ino, CatalogInode inode) throws IOException {
        List<Copy> copies = new ArrayList<>();
        for (ArchiveStore store : stores.all()) {
            ArchiveRecord record = ArchiveRecord.of(ino, inode, store);
            if (record != null) {
                copies.add(new Copy(store, record, false));
            }
            ArchiveRecord interim = ArchiveRecord.interim(ino, inode, store);
            if (interim != null) {
                copies.add(new Copy(store, interim, true));
            }
        }
        addInherited(ino, inode, copies);
        copies.removeIf(copy -> !canBelongTo(copy.record, inode.item()));
        copies.sort(ORDER);
        return copies;
    }

    /** Returns the copies of a file's exact contents that only later states name, if its own ones cannot be read. */
    private List<Copy> laterCopies(long ino, CatalogInode inode, List<Copy> copies) throws IOException {
        if (later == null
                || copies.stream()
                        .anyMatch(copy -> isExact(copy, inode)
                                && !unreadable.contains(new Key(copy))
                                && stores.whyDown(copy.store) == null)) {
            return List.of();
        }
        ArchiveRecord own = ArchiveRecord.all(ino, inode).entrySet().stream()
                .filter(copy -> !copy.getValue() && copy.getKey().covers(inode.item()))
                .map(Map.Entry::getKey)
                .findFirst()
                .orElse(null);
        CatalogInode last = own == null ? null : later.lastWith(own);
        return last == null
                ? List.of()
                : copies(ino, last).stream()
                        .filter(copy -> isExact(copy, inode)
                                && copies.stream()
                                        .noneMatch(
                                                known -> known.store.id() == copy.store.id() && isExact(known, inode)))
                        .toList();
    }

    private static boolean isExact(Copy copy, CatalogInode inode) {
        return !copy.interim && copy.record.covers(inode.item());
    }

    /**
     * Returns whether a record can belong to an inode. A data version above the inode's belongs to another history; a
     * restored volume may have such records.
     */
    private static boolean canBelongTo(ArchiveRecord record, InodeItem item) {
        return item.size() != 0
                && record.size() != 0
                && Long.compareUnsigned(record.version(), item.dataVersion()) <= 0;
    }

    /**
     * Adds the copies that the stores have of contents whose record is of a store that is not in use. Such a copy
     * replaces the store's own one of that data version if prune has removed that.
     */
    private void addInherited(long ino, CatalogInode inode, List<Copy> copies) throws IOException {
        for (Map.Entry<ArchiveRecord, Boolean> other :
                ArchiveRecord.valid(ino, inode).entrySet()) {
            ArchiveRecord record = other.getKey();
            if (stores.store(record.store()) != null
                    || copies.stream()
                            .anyMatch(own -> !own.interim
                                    && (Long.compareUnsigned(own.record.version(), record.version()) > 0
                                            || isAlike(own.record, record) && !isUnreadable(ino, own, true)))) {
                continue;
            }
            for (ArchiveRecord found : stores.holders(record)) {
                Copy copy = new Copy(Objects.requireNonNull(stores.store(found.store())), found, other.getValue());
                copies.removeIf(own -> own.store.id() == found.store() && own.hasContentsOf(copy));
                copies.add(copy);
            }
        }
    }

    /** Returns an inode's extended attributes, without the records that do not refer to the given contents. */
    private static List<CatalogInode.Xattr> recordsOf(long ino, CatalogInode inode, @Nullable ArchiveRecord contents) {
        List<CatalogInode.Xattr> kept = new ArrayList<>(inode.xattrs());
        kept.removeIf(xattr -> isRecord(xattr) && (contents == null || !isRecordOfContents(xattr, ino, contents)));
        return kept;
    }

    /**
     * Returns the attributes for the chosen contents. An interim or inherited copy becomes the normal record of its
     * store.
     */
    private static List<CatalogInode.Xattr> xattrs(long ino, CatalogInode inode, Copy chosen, List<Copy> same) {
        List<CatalogInode.Xattr> kept = recordsOf(ino, inode, chosen.interim ? null : chosen.record);
        for (Copy copy : same) {
            if (copy.interim || !copy.record.equals(ArchiveRecord.of(ino, inode, copy.store))) {
                byte[] name = NameText.encode(copy.store.recordName());
                kept.removeIf(xattr -> Arrays.equals(xattr.name(), name));
                kept.add(new CatalogInode.Xattr(name, NameText.encode(copy.record.text())));
            }
        }
        return kept;
    }

    private static boolean isRecordOfContents(CatalogInode.Xattr xattr, long ino, ArchiveRecord contents) {
        ArchiveRecord record = NameText.decode(xattr.name()).endsWith(".interim")
                ? null
                : ArchiveRecord.parse(NameText.decode(xattr.value()));
        return record != null && record.object().ino() == ino && isAlike(record, contents);
    }

    private static CatalogInode withRemaining(CatalogInode inode, List<CatalogInode.Xattr> remaining) {
        return remaining.equals(inode.xattrs()) ? inode : inode.withXattrs(remaining);
    }

    private static Choice empty(CatalogInode inode) {
        List<CatalogInode.Xattr> xattrs =
                inode.xattrs().stream().filter(xattr -> !isRecord(xattr)).toList();
        if (inode.item().size() == 0) {
            return new Choice(Outcome.EXACT, withRemaining(inode, xattrs), List.of());
        }
        InodeItem item = inode.item().copy();
        item.setSize(0);
        // A new data version keeps programs that knew the lost version from mistaking the empty file for it.
        item.setDataVersion(item.dataVersion() + 1);
        return new Choice(
                Outcome.UNFILLED, inode.withItem(item).withXattrs(xattrs).withoutHoles(), List.of());
    }
}
