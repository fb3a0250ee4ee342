package org.scoutfs.repair;

import java.lang.foreign.MemorySegment;
import java.util.Arrays;
import java.util.function.ToLongFunction;
import org.jspecify.annotations.Nullable;
import org.scoutfs.error.FsException;
import org.scoutfs.format.Hashes;
import org.scoutfs.format.Key;
import org.scoutfs.format.Keys;
import org.scoutfs.format.QuotaRule;
import org.scoutfs.format.XattrHeader;
import org.scoutfs.libc.NameText;
import org.scoutfs.libc.ShownText;

/**
 * Repairs items whose keys have a hash of what they hold, and do not agree with it. If one byte was damaged, the hash
 * says which: either it differs itself in one byte only, or a value that differs in one byte has it. With more damage
 * nothing is changed.
 */
final class HashedItems {
    private static final int LAST_PART = 255;

    private HashedItems() {}

    /** Returns what changed in words, empty if nothing did. */
    static String rule(ForestItems items, Key key) throws FsException {
        byte[] value = items.value(key);
        if (value == null || value.length != QuotaRule.SIZE) {
            return "";
        }
        long hash = Hashes.fnv1a64(value);
        if (isOneByte(hash ^ key.second())) {
            long nr = 0;
            while (items.value(Keys.quotaRule(hash, nr)) != null) {
                nr++;
            }
            items.put(Keys.quotaRule(hash, nr), value);
            items.remove(key);
            return "quota rule " + key + " gets the key that its hash needs";
        }
        byte[] whole = withHash(value, 0, value.length, key.second(), Hashes::fnv1a64);
        if (whole == null) {
            return "";
        }
        items.put(key, whole);
        return "quota rule " + key + " becomes what its hash says: " + QuotaRule.read(MemorySegment.ofArray(whole), 0);
    }

    /**
     * Repairs an attribute.
     *
     * @param first of its part 0
     */
    static String attribute(ForestItems items, Key first) throws FsException {
        byte[] value = items.value(first);
        if (value == null || value.length < XattrHeader.SIZE) {
            return "";
        }
        int end = XattrHeader.SIZE
                + XattrHeader.read(MemorySegment.ofArray(value), 0).nameLen();
        if (value.length < end) {
            return "";
        }
        long hash = Hashes.xattrNameHash(name(value, end));
        if (isOneByte(hash ^ first.second())) {
            return isTaken(items, first, hash, name(value, end)) ? "" : move(items, first, hash, name(value, end));
        }
        byte[] whole =
                withHash(value, XattrHeader.SIZE, end, first.second(), part -> Hashes.xattrNameHash(name(part, end)));
        if (whole == null || isTaken(items, first, first.second(), name(whole, end))) {
            return "";
        }
        items.put(first, whole);
        return "inode %d: attribute '%s' gets its name back".formatted(first.first(), text(name(whole, end)));
    }

    private static byte[] name(byte[] part, int end) {
        return Arrays.copyOfRange(part, XattrHeader.SIZE, end);
    }

    private static String text(byte[] name) {
        return ShownText.of(NameText.decode(name));
    }

    /** Whether another attribute of the inode has this name, or the place where this one belongs. */
    private static boolean isTaken(ForestItems items, Key first, long hash, byte[] name) throws FsException {
        for (Key other :
                items.keys(Keys.xattr(first.first(), hash, 0, 0), Keys.xattr(first.first(), hash, -1, LAST_PART))) {
            byte[] value = items.value(other);
            boolean named = value != null
                    && other.fourth() == 0
                    && value.length >= XattrHeader.SIZE + name.length
                    && XattrHeader.read(MemorySegment.ofArray(value), 0).nameLen() == name.length
                    && Arrays.equals(name(value, XattrHeader.SIZE + name.length), name);
            if (!other.equals(first) && (named || (hash != first.second() && other.third() == first.third()))) {
                return true;
            }
        }
        return false;
    }

    private static String move(ForestItems items, Key first, long hash, byte[] name) throws FsException {
        long ino = first.first();
        for (Key part : items.keys(first, Keys.xattr(ino, first.second(), first.third(), LAST_PART))) {
            byte[] value = items.value(part);
            if (value != null) {
                items.put(Keys.xattr(ino, hash, part.third(), part.fourth()), value);
                items.remove(part);
            }
        }
        return "inode %d: attribute '%s' gets the key that its name needs".formatted(ino, text(name));
    }

    /** Whether all that is set is in one byte, and anything is. */
    private static boolean isOneByte(long difference) {
        int lowest = Long.numberOfTrailingZeros(difference) & -Byte.SIZE;
        return difference != 0 && (difference & ~(0xffL << lowest)) == 0;
    }

    /** The value with one byte of a range changed so that it has a hash; null if there is no such change. */
    private static byte @Nullable [] withHash(
            byte[] value, int from, int to, long hash, ToLongFunction<byte[]> function) {
        byte[] changed = value.clone();
        for (int i = from; i < to; i++) {
            for (int difference = 1; difference < 256; difference++) {
                changed[i] = (byte) (value[i] ^ difference);
                if (function.applyAsLong(changed) == hash) {
                    return changed;
                }
            }
            changed[i] = value[i];
        }
        return null;
    }
}
