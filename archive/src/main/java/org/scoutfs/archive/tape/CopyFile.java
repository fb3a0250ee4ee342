package org.scoutfs.archive.tape;

import java.util.Locale;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/**
 * The small members of a copy of the catalog, in the order of writing. They share a directory, {@code STAMP-RANDOM}.
 */
enum CopyFile {
    STORE,
    HISTORY,
    SETTINGS,
    CARTRIDGES,
    STATE;

    private static final Pattern MEMBER = Pattern.compile("(\\d{12}-\\p{XDigit}{16})/([a-z]+)");

    /**
     * An additional member that only the copies written by repack have. It holds the earlier states, each followed by a
     * NUL.
     */
    static final String EARLIER = "/earlier";

    /**
     * An additional member with the stores and settings of the volume. It is written if the store has a copy of them.
     */
    static final String ARCHIVE = "/archive";

    /** Returns the directory name for a new copy. These names sort from the oldest copy to the newest. */
    static String directory(long stamp, long random) {
        return String.format(Locale.ROOT, "%012d-%016x", stamp, random);
    }

    static long stampOf(String directory) {
        return Long.parseLong(directory.substring(0, directory.indexOf('-')));
    }

    /** Returns the directory of the copy that a member belongs to, or null if the member is a segment. */
    static @Nullable String directoryOf(String member) {
        Matcher m = MEMBER.matcher(member);
        return m.matches() ? m.group(1) : null;
    }

    String in(String directory) {
        return directory + "/" + name().toLowerCase(Locale.ROOT);
    }

    /**
     * Returns the member name for a segment's object. The prefix {@code catalog/} is left out, because the tar format
     * adds it.
     */
    static String ofSegment(String object) {
        return object.substring(object.indexOf('/') + 1);
    }
}
