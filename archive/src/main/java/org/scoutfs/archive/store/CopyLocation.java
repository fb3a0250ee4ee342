package org.scoutfs.archive.store;

import java.util.Objects;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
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

    /** Uses only the digest, whose string keeps its hash, because a reader looks up each small copy several times. */
    @Override
    public int hashCode() {
        return name.digest().hashCode();
    }

    /** Parses what {@link #toString} has returned. */
    public static CopyLocation parse(String text) {
        String[] words = text.split(" ", -1);
        return new CopyLocation(
                Objects.requireNonNull(ObjectName.parse(words[0])), words.length == 1 ? null : Part.parse(words[1]));
    }

    /** Returns the name of the storage object that held the copy when it was archived. */
    public String object() {
        return in == null ? LargeName.folder(name.ino()) + name : in.object();
    }

    /** Returns whether an object of this length can hold the copy. */
    public boolean fits(long objectBytes) {
        return in == null || (in.isInPack() ? objectBytes >= in.offset + in.bytes : objectBytes == in.bytes);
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
        private static final Pattern FORM = Pattern.compile("([\\w./=-]+)@(\\d{1,18})\\+(\\d{1,18})");

        /** Parses {@code NAME@OFFSET+BYTES}. Returns null if the text does not have that form. */
        public static @Nullable Part parse(String text) {
            Matcher part = FORM.matcher(text);
            return part.matches()
                    ? new Part(part.group(1), Long.parseLong(part.group(2)), Long.parseLong(part.group(3)))
                    : null;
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
