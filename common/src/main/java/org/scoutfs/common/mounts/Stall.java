package org.scoutfs.common.mounts;

import java.util.ArrayList;
import java.util.List;
import java.util.Locale;

/**
 * A wait that has lasted some seconds and is not over, as the daemon of a mount reports it.
 *
 * @param operation of a program that waits; else empty
 * @param cause what is waited for, one word; may be empty
 * @param host that holds it up: an IP address or {@link #THIS_HOST}; empty if none is known to
 * @param text all of that for people; names no files
 */
public record Stall(Kind kind, long nanos, String operation, String cause, String host, String text) {
    /** The control file with a {@link #line} for each. */
    public static final String FILE = "stalls";

    public static final String THIS_HOST = "self";

    private static final String NONE = "-";

    /** A mount has at most one stall of each kind. */
    public enum Kind {
        /** A device of this host hangs. */
        DEVICE,
        /** The oldest operation that waits on this mount. */
        OPERATION,
        /** This mount leads, and a mount holds others up. */
        MOUNT,
        /** This mount leads, and no majority of the quorum answers it. */
        MAJORITY,
        /** Another host is not heard, and nothing waits for it yet. */
        CONTACT;

        /** As the control file and the metrics name it. */
        public String word() {
            return name().toLowerCase(Locale.ROOT);
        }
    }

    /** {@code KIND NANOS OPERATION CAUSE HOST TEXT}, with {@code -} for an empty word. */
    public String line() {
        return "%s %s %s %s %s %s\n"
                .formatted(kind.word(), nanos, word(operation), word(cause), word(host), text.replace('\n', ' '));
    }

    /** Those of a mount. */
    public static List<Stall> of(MountFacts mount) {
        List<Stall> stalls = new ArrayList<>();
        for (Kind kind : Kind.values()) {
            String[] words =
                    mount.files().lines(FILE).getOrDefault(kind.word(), "").split(" ", 5);
            if (words.length == 5 && words[0].matches("[0-9]{1,18}")) {
                stalls.add(new Stall(
                        kind, Long.parseLong(words[0]), value(words[1]), value(words[2]), value(words[3]), words[4]));
            }
        }
        return stalls;
    }

    private static String word(String value) {
        return value.isEmpty() ? NONE : value;
    }

    private static String value(String word) {
        return word.equals(NONE) ? "" : word;
    }
}
