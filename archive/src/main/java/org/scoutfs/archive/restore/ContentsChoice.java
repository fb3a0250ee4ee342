package org.scoutfs.archive.restore;

import java.io.IOException;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import org.jspecify.annotations.Nullable;
import org.scoutfs.archive.catalog.PathHistory.Stored;
import org.scoutfs.archive.record.ArchiveRecord;
import org.scoutfs.archive.storage.ColdObjectException;
import org.scoutfs.archive.storage.ObjectException;
import org.scoutfs.archive.store.ArchiveStore;
import org.scoutfs.archive.store.DamageNotes;
import org.scoutfs.archive.store.RewrittenObjectException;
import org.scoutfs.catalog.CatalogInode;
import org.scoutfs.format.DirentType;
import org.scoutfs.format.InodeItem;
import org.scoutfs.libc.NameText;

/**
 * Chooses the contents of a restored file among its own records and interim copies: the latest version that is not
 * known to be unreadable. One thread.
 *
 * <p>The restored inode keeps only records of exactly these contents. Versions come again after a restore, so any other
 * record, also of a store that is not named, would later claim to cover other bytes.
 */
public final class ContentsChoice {
    private static final int MAX_UNREADABLE = 1_000_000;

    /** The latest version first, and a record before an interim copy. */
    private static final Comparator<Copy> ORDER = Comparator.<Copy, Long>comparing(
                    copy -> copy.record.version(), (a, b) -> Long.compareUnsigned(b, a))
            .thenComparing(Copy::interim);

    private final List<ArchiveStore> stores;
    private final Set<Key> unreadable = new HashSet<>();
    private final Set<ArchiveStore> down = new HashSet<>();
    private final Map<ArchiveStore, Set<Long>> noted = new HashMap<>();

    /** Some contents in one store. */
    public record Copy(ArchiveStore store, ArchiveRecord record, boolean interim) {
        /** An interim copy may have been read while the file changed, so it is like no other. */
        private boolean hasContentsOf(Copy other) {
            return equals(other) || !interim && !other.interim && isAlike(record, other.record);
        }
    }

    /**
     * What a regular file becomes.
     *
     * @param inode with the size, version, time and records of its contents; the very object that was passed if that
     *     has them
     * @param copies of these contents, in the order of the stores; none if it is empty
     */
    public record Choice(Outcome outcome, CatalogInode inode, List<Copy> copies) {}

    private record Key(long store, long ino, long version, boolean interim) {
        Key(Copy copy) {
            this(copy.store.id(), copy.record.object().ino(), copy.record.version(), copy.interim);
        }
    }

    ContentsChoice(List<ArchiveStore> stores) {
        this.stores = List.copyOf(stores);
    }

    /** Whether an attribute is a record or an interim copy, of any store. */
    public static boolean isRecord(CatalogInode.Xattr xattr) {
        String name = NameText.decode(xattr.name());
        return name.equals(ArchiveStore.RECORD) || name.startsWith(ArchiveStore.RECORD + ".");
    }

    /** Whether an attribute is an interim copy, of any store. */
    public static boolean isInterim(CatalogInode.Xattr xattr) {
        return isRecord(xattr) && NameText.decode(xattr.name()).endsWith(".interim");
    }

    /** What is archived of a file, by the records of all stores. */
    public static Stored stored(long ino, CatalogInode inode) {
        ArchiveRecord latest = null;
        boolean interim = false;
        for (CatalogInode.Xattr xattr : inode.xattrs()) {
            ArchiveRecord record = isRecord(xattr) ? ArchiveRecord.parse(NameText.decode(xattr.value())) : null;
            if (record == null || record.object().ino() != ino) {
                continue;
            }
            if (!isInterim(xattr) && record.covers(inode.item())) {
                return Stored.ARCHIVED;
            }
            int order = latest == null ? 1 : Long.compareUnsigned(record.version(), latest.version());
            if (order > 0 || order == 0 && interim) {
                latest = record;
                interim = isInterim(xattr);
            }
        }
        return interim && inode.item().size() != 0 ? Stored.INTERIM : Stored.NOT;
    }

    /** Null for a regular file of which the stores have not exactly these contents. Asks no store. */
    public static @Nullable Choice exact(List<ArchiveStore> stores, long ino, CatalogInode inode) {
        Choice chosen = DirentType.REGULAR.isOf(inode.item().mode())
                ? new ContentsChoice(stores).choose(ino, inode)
                : new Choice(Outcome.EXACT, inode, List.of());
        return chosen.outcome == Outcome.EXACT ? chosen : null;
    }

    private static boolean isAlike(ArchiveRecord one, ArchiveRecord other) {
        return one.version() == other.version() && one.size() == other.size();
    }

    /**
     * As {@link #choose}, after asking the stores which copies are there. That costs a request for each, so it is done
     * only where the answer can change the choice.
     */
    Choice inspect(long ino, CatalogInode inode) {
        List<Copy> copies = copies(ino, inode);
        // The prune of one store keeps nothing for the states of another, whose own copy may be the one that is
        // lacking.
        boolean matters = copies.size() < stores.size()
                || copies.stream().anyMatch(copy -> copy.interim || !copy.hasContentsOf(copies.getFirst()));
        for (Copy copy : copies) {
            if (unreadable.size() < MAX_UNREADABLE && isUnreadable(ino, copy, matters)) {
                unreadable.add(new Key(copy));
            }
        }
        return choose(ino, inode, copies);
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
            if (note != null && note.place().equals(copy.record.place().toString())) {
                return true;
            }
            if (asks) {
                store.inspect(copy.record.place());
            }
            return false;
        } catch (ColdObjectException | RewrittenObjectException e) {
            return false;
        } catch (ObjectException e) {
            return true;
        } catch (IOException e) {
            // it may well have the copy when it is back
            down.add(store);
            return false;
        }
    }

    /** Asks no store, so the answer stays that of {@link #inspect}. */
    Choice choose(long ino, CatalogInode inode) {
        return choose(ino, inode, copies(ino, inode));
    }

    private Choice choose(long ino, CatalogInode inode, List<Copy> copies) {
        Copy sound = copies.stream()
                .filter(copy -> !unreadable.contains(new Key(copy)))
                .findFirst()
                .orElse(null);
        Copy best = sound != null
                ? sound
                : copies.stream().filter(copy -> !copy.interim).findFirst().orElse(null);
        if (best == null) {
            return empty(inode);
        }
        boolean exact = !best.interim && best.record.covers(inode.item());
        Outcome outcome = sound == null
                ? Outcome.DAMAGED
                : exact ? Outcome.EXACT : best.interim ? Outcome.INTERIM : Outcome.EARLIER_VERSION;
        List<Copy> same = copies.stream().filter(best::hasContentsOf).toList();
        List<CatalogInode.Xattr> xattrs = xattrs(ino, inode, best);
        if (exact) {
            return new Choice(outcome, withRemaining(inode, xattrs), same);
        }
        InodeItem item = inode.item().copy();
        item.setSize(best.record.size());
        item.setDataVersion(best.record.version());
        item.setMtime(best.record.mtime());
        return new Choice(outcome, inode.withItem(item).withXattrs(xattrs).withoutHoles(), same);
    }

    /** None if it is empty: what it held before that does not come back. */
    private List<Copy> copies(long ino, CatalogInode inode) {
        List<Copy> copies = new ArrayList<>();
        InodeItem item = inode.item();
        for (ArchiveStore store : stores) {
            ArchiveRecord record = ArchiveRecord.of(ino, inode, store);
            if (record != null) {
                copies.add(new Copy(store, record, false));
            }
            ArchiveRecord interim = ArchiveRecord.interim(ino, inode, store);
            if (interim != null) {
                copies.add(new Copy(store, interim, true));
            }
        }
        // A version beyond the inode's is of another history: restores of earlier releases have left such records.
        copies.removeIf(copy -> item.size() == 0
                || copy.record.size() == 0
                || Long.compareUnsigned(copy.record.version(), item.dataVersion()) > 0);
        copies.sort(ORDER);
        return copies;
    }

    private static List<CatalogInode.Xattr> xattrs(long ino, CatalogInode inode, Copy chosen) {
        List<CatalogInode.Xattr> kept = new ArrayList<>(inode.xattrs());
        kept.removeIf(xattr -> isRecord(xattr) && (chosen.interim || !isRecordOf(xattr, ino, chosen.record)));
        if (chosen.interim) {
            kept.add(new CatalogInode.Xattr(
                    NameText.encode(chosen.store.recordName()), NameText.encode(chosen.record.text())));
        }
        return kept;
    }

    private static boolean isRecordOf(CatalogInode.Xattr xattr, long ino, ArchiveRecord contents) {
        ArchiveRecord record = isInterim(xattr) ? null : ArchiveRecord.parse(NameText.decode(xattr.value()));
        return record != null && record.object().ino() == ino && isAlike(record, contents);
    }

    private static CatalogInode withRemaining(CatalogInode inode, List<CatalogInode.Xattr> remaining) {
        return remaining.size() == inode.xattrs().size() ? inode : inode.withXattrs(remaining);
    }

    private static Choice empty(CatalogInode inode) {
        List<CatalogInode.Xattr> xattrs =
                inode.xattrs().stream().filter(xattr -> !isRecord(xattr)).toList();
        if (inode.item().size() == 0) {
            return new Choice(Outcome.EXACT, withRemaining(inode, xattrs), List.of());
        }
        InodeItem item = inode.item().copy();
        item.setSize(0);
        // A program that knows the version that is lost must not take these contents for it.
        item.setDataVersion(item.dataVersion() + 1);
        return new Choice(
                Outcome.UNFILLED, inode.withItem(item).withXattrs(xattrs).withoutHoles(), List.of());
    }
}
