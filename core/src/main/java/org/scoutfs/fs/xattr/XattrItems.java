package org.scoutfs.fs.xattr;

import java.lang.foreign.MemorySegment;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.concurrent.locks.ReentrantReadWriteLock;
import org.jspecify.annotations.Nullable;
import org.scoutfs.counter.Corruption;
import org.scoutfs.counter.Counters;
import org.scoutfs.error.CorruptionException;
import org.scoutfs.error.FsException;
import org.scoutfs.format.Hashes;
import org.scoutfs.format.Key;
import org.scoutfs.format.Keys;
import org.scoutfs.format.Limits;
import org.scoutfs.format.XattrHeader;
import org.scoutfs.item.Item;
import org.scoutfs.item.ItemCache;
import org.scoutfs.item.ItemWalk;
import org.scoutfs.lock.ClusterLock;

/**
 * Attributes as items: parts of 896 bytes of header, name and value (spec/format/xattrs.md#extended-attributes). Knows
 * no tags, rights or inodes.
 *
 * <p>The caller holds the inode's group lock: READ to read, WRITE and a transaction hold to change.
 */
final class XattrItems {
    /** A stored attribute: the key of its part 0, which also says where the others are, and that part. */
    @SuppressWarnings("ArrayRecordComponent") // handed over, never compared
    record Found(Key key, XattrHeader header, byte[] firstPart) {
        long hash() {
            return key.second();
        }

        long id() {
            return key.third();
        }

        Key part(int part) {
            return new Key(key.zone(), key.first(), key.type(), key.second(), key.third(), part);
        }

        byte[] name() {
            return Arrays.copyOfRange(firstPart, XattrHeader.SIZE, XattrHeader.SIZE + header.nameLen());
        }

        int parts() {
            return header.parts();
        }
    }

    private static final int STRIPES = 64;

    /** Hashes have 32 bits, and so has the place at which callers go on. */
    private static final long GREATEST_HASH = 0xffff_ffffL;

    private static final int LAST_PART = 255;

    private final ItemCache items;
    private final Counters counters;
    private final List<ReentrantReadWriteLock> stripes = new ArrayList<>(STRIPES);

    XattrItems(ItemCache items, Counters counters) {
        this.items = items;
        this.counters = counters;
        for (int i = 0; i < STRIPES; i++) {
            stripes.add(new ReentrantReadWriteLock());
        }
    }

    /** Keeps readers of this mount from seeing half a change: readers hold it shared, a change exclusive. */
    ReentrantReadWriteLock stripe(long ino) {
        return stripes.get((int) (ino & (STRIPES - 1)));
    }

    /**
     * The attribute of this name, or null.
     *
     * @throws CorruptionException if there is none, but one with the same hash whose name cannot be read
     */
    @Nullable
    Found find(long ino, byte[] name, ClusterLock group) throws FsException {
        long hash = Hashes.xattrNameHash(name);
        ItemWalk walk = new ItemWalk(items, Keys.xattr(ino, hash, 0, 0), Keys.xattr(ino, hash, -1L, LAST_PART), group);
        CorruptionException damage = null;
        for (Item item = walk.next(); item != null; item = walk.next()) {
            walk.passBy(lastPart(item.key()));
            try {
                Found found = parse(item);
                if (nameIs(found, name)) {
                    return found;
                }
            } catch (CorruptionException e) {
                damage = e;
            }
        }
        if (damage != null) {
            throw damage;
        }
        return null;
    }

    private static Key lastPart(Key key) {
        return new Key(key.zone(), key.first(), key.type(), key.second(), key.third(), LAST_PART);
    }

    private static boolean nameIs(Found found, byte[] name) {
        int end = XattrHeader.SIZE + found.header().nameLen();
        return Arrays.equals(found.firstPart(), XattrHeader.SIZE, end, name, 0, name.length);
    }

    /** A walk over the attributes of an inode in key order, from (hash, id) on. */
    ItemWalk walk(long ino, long hash, long id, ClusterLock group) {
        return new ItemWalk(items, Keys.xattr(ino, hash, id, 0), Keys.xattr(ino, GREATEST_HASH, -1L, LAST_PART), group);
    }

    /** The next attribute of a walk, or null. Damaged ones are reported, and left out. */
    @Nullable
    Found next(ItemWalk walk) throws FsException {
        for (Item item = walk.next(); item != null; item = walk.next()) {
            walk.passBy(lastPart(item.key()));
            try {
                Found found = parse(item);
                long hash = Hashes.xattrNameHash(found.name());
                if (hash == found.hash() && found.id() != -1L) {
                    return found;
                }
                report("xattr item " + item.key() + " has a name with the hash " + hash);
            } catch (CorruptionException e) {
                report(e.getMessage());
            }
        }
        return null;
    }

    void report(@Nullable String damage) {
        Corruption.SC_XATTR_ITEM.report(counters, String.valueOf(damage));
    }

    private static Found parse(Item item) throws CorruptionException {
        byte[] part = item.value();
        Key key = item.key();
        if (key.fourth() != 0 || part.length < XattrHeader.SIZE) {
            throw new CorruptionException(
                    "xattr item " + key + " of " + part.length + " bytes where part 0 was expected");
        }
        XattrHeader header = XattrHeader.read(MemorySegment.ofArray(part), 0);
        int expected = Math.min(header.totalBytes(), XattrHeader.PART_SIZE);
        if (header.nameLen() == 0 || part.length != expected) {
            throw new CorruptionException("xattr item " + key + " has " + part.length + " bytes and a name of "
                    + header.nameLen() + ", expected " + expected + " bytes");
        }
        return new Found(key, header, part);
    }

    /** The value, put together from all parts. */
    byte[] value(Found found, ClusterLock group) throws FsException {
        XattrHeader header = found.header();
        byte[] value = new byte[header.valLen()];
        int skip = XattrHeader.SIZE + header.nameLen();
        int filled = found.firstPart().length - skip;
        System.arraycopy(found.firstPart(), skip, value, 0, filled);
        for (int part = 1; part < found.parts(); part++) {
            byte[] bytes = items.lookup(found.part(part), group);
            int expected = Math.min(XattrHeader.PART_SIZE, value.length - filled);
            if (bytes == null || bytes.length != expected) {
                throw new CorruptionException("xattr part " + found.part(part) + " has "
                        + (bytes == null ? "no item" : bytes.length + " bytes") + ", expected " + expected + " bytes");
            }
            System.arraycopy(bytes, 0, value, filled, expected);
            filled += expected;
        }
        return value;
    }

    /** All parts of an attribute as they are stored. */
    static List<byte[]> split(byte[] name, byte[] value) {
        XattrHeader header = new XattrHeader(value.length, name.length);
        byte[] all = new byte[header.totalBytes()];
        header.write(MemorySegment.ofArray(all), 0);
        System.arraycopy(name, 0, all, XattrHeader.SIZE, name.length);
        System.arraycopy(value, 0, all, XattrHeader.SIZE + name.length, value.length);
        List<byte[]> parts = new ArrayList<>();
        for (int from = 0; from < all.length; from += Limits.ITEM_VALUE_MAX) {
            parts.add(Arrays.copyOfRange(all, from, Math.min(all.length, from + Limits.ITEM_VALUE_MAX)));
        }
        return parts;
    }

    /** Adds a new attribute; nothing of it remains on failure. */
    void create(long ino, long id, byte[] name, byte[] value, ClusterLock group) throws FsException {
        long hash = Hashes.xattrNameHash(name);
        createParts(ino, hash, id, split(name, value), 0, group);
    }

    /**
     * Creates the parts from {@code firstPart} on, the last one first, so that the one that readers find comes last.
     */
    private void createParts(long ino, long hash, long id, List<byte[]> parts, int firstPart, ClusterLock group)
            throws FsException {
        int at = parts.size();
        try {
            while (at > firstPart) {
                items.create(Keys.xattr(ino, hash, id, at - 1), parts.get(at - 1), group);
                at--;
            }
        } finally {
            if (at > firstPart) {
                for (int undo = at; undo < parts.size(); undo++) {
                    items.delete(Keys.xattr(ino, hash, id, undo), group);
                }
            }
        }
    }

    /**
     * A change of a stored attribute whose items are dirty and whose additional parts exist: {@link #finish} cannot
     * fail half-way.
     */
    final class Replacement {
        private final long ino;
        private final long hash;
        private final Found old;
        private final List<byte[]> parts;
        private final ClusterLock group;

        private Replacement(long ino, Found old, List<byte[]> parts, ClusterLock group) {
            this.ino = ino;
            this.hash = old.hash();
            this.old = old;
            this.parts = parts;
            this.group = group;
        }

        private Key key(int part) {
            return Keys.xattr(ino, hash, old.id(), part);
        }

        private void prepare() throws FsException {
            for (int part = 0; part < old.parts(); part++) {
                items.dirty(key(part), group);
            }
            createParts(ino, hash, old.id(), parts, old.parts(), group);
        }

        /** Takes the preparation back. */
        void cancel() throws FsException {
            for (int part = old.parts(); part < parts.size(); part++) {
                items.delete(key(part), group);
            }
        }

        /**
         * Writes the new contents, the last part first, and removes what is too much; without parts removes the
         * attribute.
         */
        void finish() throws FsException {
            for (int part = Math.min(parts.size(), old.parts()) - 1; part >= 0; part--) {
                items.update(key(part), parts.get(part), group);
            }
            for (int part = parts.size(); part < old.parts(); part++) {
                items.delete(key(part), group);
            }
        }
    }

    /** Prepares to replace the value, or to remove the attribute if {@code value} is null. */
    Replacement replace(long ino, Found old, byte @Nullable [] value, ClusterLock group) throws FsException {
        List<byte[]> parts = value == null ? List.of() : split(old.name(), value);
        Replacement replacement = new Replacement(ino, old, parts, group);
        replacement.prepare();
        return replacement;
    }

    /**
     * Removes one item of any attribute; the first of the inode in key order, as deletion goes. Null if there is none.
     */
    @Nullable
    Item firstItem(long ino, ClusterLock group) throws FsException {
        return items.next(Keys.xattr(ino, 0, 0, 0), Keys.xattr(ino, -1L, -1L, 255), group);
    }

    void delete(Key key, ClusterLock group) throws FsException {
        items.delete(key, group);
    }

    /** Part 0 as an attribute, or null for another part and for one that is damaged. */
    @Nullable
    Found asFirstPart(Item item) {
        try {
            return item.key().fourth() == 0 ? parse(item) : null;
        } catch (CorruptionException e) {
            report(e.getMessage());
            return null;
        }
    }
}
