package org.scoutfs.archive.store;

import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/**
 * Where the contents of a file are in a store.
 *
 * @param name which contents these are
 * @param in what has them in a store of version 3; null where each object is a file of its own name
 */
public record Place(ObjectName name, @Nullable Part in) {
    @Override
    public String toString() {
        return in == null ? name.toString() : name + " " + in;
    }

    /** The object of the storage that had them when they were archived. */
    public String object() {
        return in == null ? FileLayout.object(name) : in.object();
    }

    /**
     * Bytes of an object of the storage, {@code NAME@OFFSET+BYTES} as text.
     *
     * @param object its name
     */
    public record Part(String object, long offset, long bytes) {
        private static final Pattern FORM = Pattern.compile("([\\w./=-]+)@(\\d{1,18})\\+(\\d{1,18})");

        /** Null if it is none. */
        public static @Nullable Part parse(String text) {
            Matcher m = FORM.matcher(text);
            return m.matches() ? new Part(m.group(1), Long.parseLong(m.group(2)), Long.parseLong(m.group(3))) : null;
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
