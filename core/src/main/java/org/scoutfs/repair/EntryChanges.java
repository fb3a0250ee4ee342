package org.scoutfs.repair;

import java.lang.foreign.MemorySegment;
import java.util.Arrays;
import org.jspecify.annotations.Nullable;
import org.scoutfs.check.Damage;
import org.scoutfs.error.FsException;
import org.scoutfs.format.Dirent;
import org.scoutfs.format.Hashes;
import org.scoutfs.format.Key;
import org.scoutfs.format.Keys;
import org.scoutfs.format.Types;
import org.scoutfs.format.Zones;
import org.scoutfs.libc.NameText;
import org.scoutfs.libc.ShownText;

/**
 * Makes directory entries whole that lack one of their three items, and removes those that lead nowhere. Sizes and
 * links of directories follow later.
 */
final class EntryChanges {
    private EntryChanges() {}

    static Dirent read(byte[] value) {
        return Dirent.read(MemorySegment.ofArray(value), 0, value.length);
    }

    /** Writes all three items. */
    static void put(ForestItems items, long dir, Dirent entry) throws FsException {
        byte[] value = new byte[entry.size()];
        entry.write(MemorySegment.ofArray(value), 0);
        for (Key key : keys(dir, entry)) {
            items.put(key, value);
        }
    }

    private static Key[] keys(long dir, Dirent entry) {
        return new Key[] {
            Keys.dirent(dir, entry.hash(), entry.pos()),
            Keys.readdir(dir, entry.pos()),
            Keys.backref(entry.ino(), dir, entry.pos())
        };
    }

    /**
     * Each of the items has all that the others say. Returns what changed in words, empty if the entry is not to be
     * trusted.
     */
    static String complete(ForestItems items, Damage.PartialEntry damage) throws FsException {
        Dirent entry = find(items, damage.dir(), damage.pos(), damage.ino());
        if (entry == null) {
            return "";
        }
        for (Key other :
                items.keys(Keys.dirent(damage.dir(), entry.hash(), 0), Keys.dirent(damage.dir(), entry.hash(), -1))) {
            byte[] value = items.value(other);
            if (other.third() != entry.pos() && value != null && isNamed(read(value), entry.name())) {
                return "";
            }
        }
        put(items, damage.dir(), entry);
        return "directory %d: %s, inode %d, has all its items again".formatted(damage.dir(), text(entry), entry.ino());
    }

    /** Removes the name of an inode of which nothing is left. Returns what changed in words, empty if something is. */
    static String remove(ForestItems items, Damage.DeadEntry damage) throws FsException {
        long ino = damage.ino();
        Dirent entry = find(items, damage.dir(), damage.pos(), ino);
        boolean remains = items.hasAny(item(ino, 0), item(ino, Types.LINK_BACKREF - 1))
                || items.hasAny(
                        item(ino, Types.LINK_BACKREF + 1), item(ino + 1, 0).decrement());
        if (entry == null || remains) {
            return "";
        }
        for (Key key : keys(damage.dir(), entry)) {
            items.remove(key);
        }
        return "directory %d: %s is removed, since nothing is left of inode %d"
                .formatted(damage.dir(), text(entry), ino);
    }

    private static Key item(long ino, int type) {
        return new Key(Zones.FS, ino, type, 0, 0, 0);
    }

    static boolean isNamed(Dirent entry, byte[] name) {
        return Arrays.equals(entry.name(), name);
    }

    /** What the readdir item or the backref says, if it agrees with its key and with itself. */
    private static @Nullable Dirent find(ForestItems items, long dir, long pos, long ino) throws FsException {
        byte[] value = items.value(Keys.readdir(dir, pos));
        if (value == null) {
            value = items.value(Keys.backref(ino, dir, pos));
        }
        Dirent entry = value == null ? null : read(value);
        boolean sound = entry != null
                && entry.ino() == ino
                && entry.pos() == pos
                && entry.hash() == Hashes.direntHash(entry.name());
        return sound ? entry : null;
    }

    private static String text(Dirent entry) {
        return "'" + ShownText.of(NameText.decode(entry.name())) + "'";
    }
}
