package org.scoutfs.archive.store;

import java.util.Objects;
import org.jspecify.annotations.Nullable;

/**
 * Where the copy of a file is in a store.
 *
 * @param name identifies the contents
 * @param in the range of a storage object that holds the copy, from store version 3 on. Null in older stores, where
 *     each copy is a file named by {@code name}.
 */
public record CopyLocation(ObjectName name, @Nullable Part in) {
    @Override
    public String toString() {
        return in == null ? name.toString() : name + " " + in;
    }

    /** Parses what {@link #toString} has returned. */
    public static CopyLocation parse(String text) {
        String[] words = text.split(" ", -1);
        return new CopyLocation(
                Objects.requireNonNull(ObjectName.parse(words[0])), words.length == 1 ? null : Part.parse(words[1]));
    }

    /** Returns the name of the storage object that held the copy when it was archived. */
    public String object() {
        return in == null ? FileLayout.object(name) : in.object();
    }

    public boolean isInPack() {
        return in != null && in.isInPack();
    }

    /**
     * A range of bytes in a storage object, written as {@code NAME@OFFSET+BYTES}.
     *
     * @param object the name of the storage object
     */
    public record Part(String object, long offset, long bytes) {
        private static final int MAX_DIGITS = 18;
        private static final Alphabet IN_NAMES =
                new Alphabet("0123456789abcdefghijklmnopqrstuvwxyzABCDEFGHIJKLMNOPQRSTUVWXYZ_./=-");

        /** Parses {@code NAME@OFFSET+BYTES}. Returns null if the text does not have that form. */
        public static @Nullable Part parse(String text) {
            int at = text.indexOf('@');
            int plus = text.indexOf('+');
            String name = text.substring(0, Math.max(0, at));
            return at > 0
                            && IN_NAMES.containsAll(name)
                            && isNumber(text, at + 1, plus)
                            && isNumber(text, plus + 1, text.length())
                    ? new Part(
                            name,
                            Long.parseLong(text, at + 1, plus, 10),
                            Long.parseLong(text, plus + 1, text.length(), 10))
                    : null;
        }

        private static boolean isNumber(String text, int from, int end) {
            for (int i = from; i < end; i++) {
                if (text.charAt(i) < '0' || text.charAt(i) > '9') {
                    return false;
                }
            }
            return end > from && end - from <= MAX_DIGITS;
        }

        public boolean isInPack() {
            return object.startsWith(PackWriter.PREFIX);
        }

        @Override
        public String toString() {
            return object + "@" + offset + "+" + bytes;
        }
    }
}
