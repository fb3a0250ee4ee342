package org.scoutfs.format;

import static java.nio.charset.StandardCharsets.ISO_8859_1;

/**
 * Marks are hidden attributes in which agents and mounts keep their own books about a file: what is requested for it,
 * and in which indexes and totals it stands (spec/filesystem/xattrs.md#marks). They leave the file's ctime alone, and a
 * catalog has only the pins among them.
 */
public final class Marks {
    /** How the names of those without another tag begin. */
    public static final String PLAIN = "scoutfs.hide.mark.";

    public static final String INDEX = "scoutfs.hide.indx.mark.";
    public static final String TOTAL = "scoutfs.hide.totl.mark.";

    /** Has the offset at which a program waits for contents on tape. */
    public static final String AWAITED_BYTE = PLAIN + "awaited";

    private static final String RECORDS = "scoutfs.hide.archive";

    private Marks() {}

    public static boolean isMark(byte[] name) {
        return isMark(new String(name, ISO_8859_1));
    }

    /** Whether a catalog keeps an attribute. A pin is the wish of a user, while agents make all other marks again. */
    public static boolean isInCatalog(byte[] name) {
        String text = new String(name, ISO_8859_1);
        return !isMark(text) || IndexMark.Kind.PIN.parse(text) != null;
    }

    public static boolean isMark(String name) {
        return name.startsWith(PLAIN) || name.startsWith(INDEX) || name.startsWith(TOTAL);
    }

    /** Whether this mark tells the agent with the tape drives that a program waits. */
    public static boolean isOfWaitingProgram(byte[] name) {
        String text = new String(name, ISO_8859_1);
        IndexMark request = IndexMark.Kind.STAGE.parse(text);
        return request == null ? text.equals(AWAITED_BYTE) : request.low() == IndexMark.AWAITED;
    }

    /** Whether a change of an attribute leaves the ctime alone: that of a mark, or of a record of the archive. */
    public static boolean keepsCtime(byte[] name) {
        String text = new String(name, ISO_8859_1);
        return isMark(text) || text.startsWith(RECORDS) || text.equals(OfflineVersion.NAME);
    }
}
