package org.scoutfs.archive.store;

import org.jspecify.annotations.Nullable;

/**
 * Where the contents of a file are in a store.
 *
 * @param name which contents these are
 * @param in what has them in a store of version 3; null where each object is a file of its own name
 */
public record CopyLocation(ObjectName name, @Nullable Part in) {
    @Override
    public String toString() {
        return in == null ? name.toString() : name + " " + in;
    }

    /** The object of the storage that had them when they were archived. */
    public String object() {
        return in == null ? FileLayout.object(name) : in.object();
    }

    public boolean isInPack() {
        return in != null && in.isInPack();
    }

    /**
     * Bytes of an object of the storage, {@code NAME@OFFSET+BYTES} as text.
     *
     * @param object its name
     */
    public record Part(String object, long offset, long bytes) {
        private static final int MAX_DIGITS = 18;

        /** Null if it is none. */
        public static @Nullable Part parse(String text) {
            int at = text.indexOf('@');
            int plus = text.indexOf('+');
            return isName(text, at) && isNumber(text, at + 1, plus) && isNumber(text, plus + 1, text.length())
                    ? new Part(
                            text.substring(0, at),
                            Long.parseLong(text, at + 1, plus, 10),
                            Long.parseLong(text, plus + 1, text.length(), 10))
                    : null;
        }

        private static boolean isName(String text, int end) {
            for (int i = 0; i < end; i++) {
                char c = text.charAt(i);
                boolean plain = c >= '0' && c <= '9' || c >= 'a' && c <= 'z' || c >= 'A' && c <= 'Z';
                if (!plain && "_./=-".indexOf(c) < 0) {
                    return false;
                }
            }
            return end > 0;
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
