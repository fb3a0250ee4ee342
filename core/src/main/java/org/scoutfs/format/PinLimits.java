package org.scoutfs.format;

import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/**
 * How much each user but root may pin, and for how long. They begin the attribute {@link #RULES} of the root directory,
 * so that mounts need not read the rules behind them.
 */
public record PinLimits(long bytes, long seconds) {
    /** It is hidden from programs that copy attributes. Only root can read it, because rules name directories. */
    public static final String RULES = "scoutfs.hide.rules";

    /** Another place of the rules. It counts only while the root directory lacks {@link #RULES}. */
    public static final String FORMER_RULES = "trusted.scoutfs.archive_rules";

    public static final PinLimits DEFAULT = new PinLimits(100L << 30, 90L * 24 * 3600);

    /** The first number of the totals with the bytes that users have pinned; their ids and 0 follow. */
    public static final long TOTAL = IndexMark.Kind.PIN.major();

    private static final Pattern WORDS = Pattern.compile("pin_bytes=(\\d{1,18}) pin_seconds=(\\d{1,18})\\b");

    /** @param rules the value of {@link #RULES}; null if there is none */
    public static PinLimits parse(@Nullable String rules) {
        Matcher words = WORDS.matcher(rules == null ? "" : rules);
        return words.lookingAt()
                ? new PinLimits(Long.parseLong(words.group(1)), Long.parseLong(words.group(2)))
                : DEFAULT;
    }

    /** The mark that stands beside a user's {@link IndexMark.Kind#PIN}. Its value is the size of the file. */
    public static String totalMark(long uid) {
        return Marks.TOTAL + "pin." + TOTAL + "." + uid + ".0";
    }

    public String text() {
        return "pin_bytes=" + bytes + " pin_seconds=" + seconds;
    }
}
