package org.scoutfs.archive.tape.rebuild;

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

    /** A further member, which only the copies of a repack have: the earlier states, with a NUL behind each. */
    static final String EARLIER = "/earlier";

    /** A further member: the stores and settings of the volume, if the store has a copy of them. */
    static final String ARCHIVE = "/archive";

    /** Copies are ordered by it. */
    static String directory(long stamp, long random) {
        return String.format(Locale.ROOT, "%012d-%016x", stamp, random);
    }

    static long stampOf(String directory) {
        return Long.parseLong(directory.substring(0, directory.indexOf('-')));
    }

    /** Null for a segment. */
    static @Nullable String directoryOf(String member) {
        Matcher m = MEMBER.matcher(member);
        return m.matches() ? m.group(1) : null;
    }

    String in(String directory) {
        return directory + "/" + name().toLowerCase(Locale.ROOT);
    }

    /** The name on tape of a segment's object. Tar puts all below {@code catalog/} by itself. */
    static String ofSegment(String object) {
        return object.substring(object.indexOf('/') + 1);
    }
}
