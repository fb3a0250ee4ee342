package org.scoutfs.format;

import java.util.Locale;
import org.jspecify.annotations.Nullable;

/**
 * A {@linkplain Marks mark} that puts an inode into one of the archive's indexes (docs/dev/archive-store.md#marks). An
 * index is sorted by two unsigned numbers of 32 bits, then by inode number.
 */
public record IndexMark(Kind kind, long high, long low) {
    public static final long MAX_NUMBER = 0xffff_ffffL;

    /** The second number of the stage request for a program that waits. It sorts before the user's other requests. */
    public static final long AWAITED = 0;

    /** The second number of the release request for a file that is staged only to be copied into a store. */
    public static final long FOR_COPY = 1;

    private static final Kind[] KINDS = Kind.values();
    private static final String MAX_MINOR = Long.toUnsignedString(-1);

    /** The indexes, and what their numbers are. */
    public enum Kind {
        /** A user has asked for the contents: user id, and the Unix time at which they were archived. */
        STAGE(240),
        /** A user has asked for the release: user id, and 0 or {@link IndexMark#FOR_COPY}. */
        RELEASE(241),
        /** It stays online: until this Unix time, for this user id. */
        PIN(242),
        /** It is archived and has blocks on the data device: its release age, and the Unix time of its last use. */
        ONLINE(243),
        /** A store lacks it because of a rule: 0 while that holds, 1 when it is due; the low half of the store's id. */
        EXCLUDED(244),
        /** A directory whose files may have other rules now: Unix time, and a count. */
        MOVED(245),
        /**
         * It has the marks of a batch of files that an agent is to work on: the numbers of that agent and the batch.
         */
        BATCH(246);

        private final int major;

        /** How the names of its marks begin. */
        private final String prefix;

        Kind(int major) {
            this.major = major;
            this.prefix = Marks.INDEX + name().toLowerCase(Locale.ROOT) + "." + major + ".";
        }

        public int major() {
            return major;
        }

        /** Null if this is the name of no mark of this kind. */
        public @Nullable IndexMark parse(String name) {
            // All prefixes begin alike, so the comparison begins where they differ.
            int own = Marks.INDEX.length();
            if (name.length() <= own || name.charAt(own) != prefix.charAt(own) || !name.startsWith(prefix)) {
                return null;
            }
            long number = 0;
            for (int i = prefix.length(); i < name.length(); i++) {
                int digit = name.charAt(i) - '0';
                if (digit < 0 || digit > 9) {
                    return null;
                }
                number = 10 * number + digit;
            }
            int digits = name.length() - prefix.length();
            boolean plain = digits == 1 || digits > 1 && name.charAt(prefix.length()) != '0';
            boolean fits = digits < MAX_MINOR.length()
                    || digits == MAX_MINOR.length()
                            && name.substring(prefix.length()).compareTo(MAX_MINOR) <= 0;
            return plain && fits ? of(this, number) : null;
        }
    }

    /** Numbers that do not fit are clamped. */
    public IndexMark {
        high = Math.clamp(high, 0, MAX_NUMBER);
        low = Math.clamp(low, 0, MAX_NUMBER);
    }

    public static IndexMark of(Kind kind, long minor) {
        return new IndexMark(kind, minor >>> Integer.SIZE, minor & MAX_NUMBER);
    }

    /** Null if this is the name of no such mark. */
    public static @Nullable IndexMark parse(String name) {
        for (Kind kind : KINDS) {
            IndexMark mark = kind.parse(name);
            if (mark != null) {
                return mark;
            }
        }
        return null;
    }

    public long minor() {
        return high << Integer.SIZE | low;
    }

    /** Of the attribute, whose value is empty. */
    public String name() {
        return kind.prefix + Long.toUnsignedString(minor());
    }
}
