package org.scoutfs.archive;

import static java.nio.charset.StandardCharsets.ISO_8859_1;

import java.net.URLDecoder;
import java.util.Locale;
import org.scoutfs.libc.NameText;

/**
 * One line of the journal.
 *
 * @param millis the Unix time in milliseconds
 * @param serial orders the events of one process, and tells apart those that are alike
 * @param user who has caused it; {@link #NOBODY} if an agent has acted by itself
 * @param owner of the file; {@link #NOBODY} if the event has no file, or that was gone too soon
 * @param ino of the file; else 0
 * @param path from the root of the volume; users' text. Empty like the owner
 * @param store the name of the store; empty if it concerns none or all
 * @param detail a phrase that names no file
 */
public record Event(
        long millis,
        long serial,
        String host,
        Kind kind,
        long user,
        long owner,
        long ino,
        String path,
        String store,
        long bytes,
        String detail) {
    public static final long NOBODY = -1;

    private static final String HEX = "0123456789ABCDEF";

    /** What has happened. */
    public enum Kind {
        ARCHIVE,
        RELEASE,
        RECALL,
        UNDELETE,
        REPAIR,
        DELETE,
        POLICY,
        /** Events are missing here, because no store took them for too long. */
        GAP;

        private final String word = name().toLowerCase(Locale.ROOT);

        public String word() {
            return word;
        }
    }

    /** Returns this event with the parts that are looked up after it has happened. */
    public Event with(String onHost, long fileOwner, String filePath) {
        return new Event(millis, serial, onHost, kind, user, fileOwner, ino, filePath, store, bytes, detail);
    }

    /** Returns whether the path is a directory's, or lies below it. */
    public boolean isAtOrBelow(String top) {
        return path.equals(top) || path.startsWith(top.endsWith("/") ? top : top + "/");
    }

    /** Returns the fields in ASCII, with tabs between them. The lines of events sort by their times. */
    public String encode() {
        return padded(millis, 13)
                + '\t'
                + padded(serial % 1_000_000_000, 9)
                + '\t'
                + escape(host)
                + '\t'
                + kind.word
                + '\t'
                + user
                + '\t'
                + owner
                + '\t'
                + Long.toUnsignedString(ino)
                + '\t'
                + escape(path)
                + '\t'
                + escape(store)
                + '\t'
                + bytes
                + '\t'
                + escape(detail);
    }

    private static String padded(long number, int digits) {
        String text = Long.toString(Math.max(0, number));
        return "0".repeat(Math.max(0, digits - text.length())) + text;
    }

    /** Returns any text of a user in printable ASCII. Other bytes, and the signs % and +, are written as in a URL. */
    public static String escape(String text) {
        StringBuilder to = new StringBuilder(text.length());
        for (byte one : NameText.encode(text)) {
            if (one >= ' ' && one <= '~' && one != '%' && one != '+') {
                to.append((char) one);
            } else {
                to.append('%').append(HEX.charAt(one >> 4 & 15)).append(HEX.charAt(one & 15));
            }
        }
        return to.toString();
    }

    public static String unescape(String text) {
        return NameText.decode(URLDecoder.decode(text, ISO_8859_1).getBytes(ISO_8859_1));
    }

    /** Parses what {@link #encode} has returned. */
    public static Event decode(String line) {
        String[] words = line.split("\t", -1);
        return new Event(
                Long.parseLong(words[0]),
                Long.parseLong(words[1]),
                unescape(words[2]),
                Kind.valueOf(words[3].toUpperCase(Locale.ROOT)),
                Long.parseLong(words[4]),
                Long.parseLong(words[5]),
                Long.parseUnsignedLong(words[6]),
                unescape(words[7]),
                unescape(words[8]),
                Long.parseLong(words[9]),
                unescape(words[10]));
    }
}
