package org.scoutfs.archive.store;

import java.util.Locale;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;
import org.scoutfs.bulk.FileFacts;
import org.scoutfs.common.value.PastedText;
import org.scoutfs.format.Marks;

/** Handles the expected SHA-256 that a user has set on a file, in the attribute {@link FileFacts#GIVEN_SUM}. */
public final class GivenSum {
    /**
     * The mark of a file that is not archived because its given sum is wrong. Its value is the real sum of the
     * contents.
     */
    public static final String WRONG_MARK = Marks.PLAIN + "wrong_sum";

    private static final Pattern SUM = Pattern.compile("[0-9a-f]{64}");

    private GivenSum() {}

    /**
     * Returns the sum from the attribute's value, in lower case; empty if there is none. Also accepts a whole line of
     * sha256sum.
     */
    public static String of(@Nullable String attribute) {
        if (attribute == null) {
            return "";
        }
        // Take the first word, without a final NUL: a C program may have stored the terminator of its string.
        String word =
                PastedText.strip(attribute).split("\\s|(?<=.)\\x00$", 2)[0].toLowerCase(Locale.ROOT);
        // Drop a leading backslash, with which sha256sum begins the line if it has escaped the file name.
        return word.length() > 1 && word.startsWith("\\") ? word.substring(1) : word;
    }

    /** Whether a result of {@link #of} has the form of a SHA-256. */
    public static boolean isSum(String given) {
        return !given.isEmpty() && SUM.matcher(given).matches();
    }

    /**
     * Returns the SHA-256 that a user has set on the file, if a record of any store shows that this sum belongs to an
     * earlier data version; otherwise empty.
     */
    public static String earlier(FileFacts file, long version) {
        String given = of(file.attribute(FileFacts.GIVEN_SUM));
        boolean confirmed = !given.isEmpty()
                && file.attributes().entrySet().stream()
                        .filter(attribute -> attribute.getKey().startsWith(ArchiveStore.RECORD))
                        .map(attribute -> ArchiveRecord.parse(attribute.getValue()))
                        .anyMatch(record -> record != null
                                && record.object().ino() == file.ino()
                                && (given.equals(record.earlierSum())
                                        || given.equals(record.sha256()) && record.version() != version));
        return confirmed ? given : "";
    }

    /** Returns a phrase that says why a given sum is not accepted. It never quotes a value that is not a sum. */
    public static String whyRejected(String given, String sha256) {
        if (!isSum(given)) {
            return FileFacts.GIVEN_SUM + " is not a SHA-256 of 64 hexadecimal digits; correct or remove it";
        }
        return sha256.isEmpty()
                ? "its holes are too large to compute its SHA-256; remove " + FileFacts.GIVEN_SUM
                : "its SHA-256 is " + sha256 + ", but " + FileFacts.GIVEN_SUM + " says " + given
                        + "; replace the file, or correct or remove the attribute";
    }

    /** Whether a copy is known to differ from the file's given sum. The file then does not count as archived. */
    public static boolean differs(@Nullable String attribute, ArchiveRecord record) {
        String given = of(attribute);
        return !given.isEmpty()
                && !record.sha256().isEmpty()
                && !given.equals(record.sha256())
                && !given.equals(record.earlierSum());
    }
}
