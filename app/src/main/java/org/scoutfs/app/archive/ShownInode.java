package org.scoutfs.app.archive;

import java.util.Locale;
import org.scoutfs.archive.LocalTimes;
import org.scoutfs.archive.catalog.PathHistory.Stored;
import org.scoutfs.archive.past.ListedFile;
import org.scoutfs.common.output.FieldSink;
import org.scoutfs.format.DirentType;
import org.scoutfs.format.InodeItem;

/** Formats an inode from a state of the catalog for {@code log} and {@code ls}. */
record ShownInode(InodeItem item, Stored stored) {
    private boolean isRegular() {
        return DirentType.REGULAR.isOf(item.mode());
    }

    /** Formats a file's type and mode as {@code ls -l} does. */
    static String mode(int mode) {
        char type = DirentType.ofMode(mode).map(ShownInode::letter).orElse('?');
        StringBuilder text = new StringBuilder().append(type);
        for (int i = 8; i >= 0; i--) {
            text.append((mode >>> i & 1) == 0 ? '-' : "xwr".charAt(i % 3));
        }
        special(text, 3, mode, 04000, 's');
        special(text, 6, mode, 02000, 's');
        special(text, 9, mode, 01000, 't');
        return text.toString();
    }

    private static void special(StringBuilder text, int at, int mode, int bit, char letter) {
        if ((mode & bit) != 0) {
            text.setCharAt(at, text.charAt(at) == 'x' ? letter : Character.toUpperCase(letter));
        }
    }

    private static char letter(DirentType type) {
        return switch (type) {
            case FIFO -> 'p';
            case CHAR_DEVICE -> 'c';
            case DIRECTORY -> 'd';
            case BLOCK_DEVICE -> 'b';
            case REGULAR -> '-';
            case SYMLINK -> 'l';
            case SOCKET -> 's';
            case WHITEOUT -> 'w';
        };
    }

    /** Returns the columns for type and mode, owner, group, size, and the time of the last change of contents. */
    String attributes() {
        return "%s %5s %5s %12s  %s"
                .formatted(
                        mode(item.mode()),
                        id(item.uid()),
                        id(item.gid()),
                        Long.toUnsignedString(item.size()),
                        LocalTimes.text(item.mtime().seconds()));
    }

    /** The agent does not tell a user the owners and groups that they cannot give a restored file. */
    private static String id(int id) {
        return id == ListedFile.ANY_ID ? "-" : Integer.toUnsignedString(id);
    }

    /** Returns the column that says whether the contents are archived; empty for anything but a regular file. */
    String contents() {
        return !isRegular()
                ? ""
                : switch (stored) {
                    case ARCHIVED -> "archived";
                    case INTERIM -> "interim copy";
                    case NOT -> "not archived";
                };
    }

    void fields(FieldSink to) {
        to.text(
                "type",
                DirentType.ofMode(item.mode())
                        .map(DirentType::name)
                        .orElse("unknown")
                        .toLowerCase(Locale.ROOT));
        to.unsigned("mode", item.mode() & 07777);
        to.unsigned("uid", Integer.toUnsignedLong(item.uid()));
        to.unsigned("gid", Integer.toUnsignedLong(item.gid()));
        to.unsigned("size", item.size());
        to.signed("mtime", item.mtime().seconds());
        if (isRegular()) {
            to.flag("archived", stored == Stored.ARCHIVED);
            if (stored == Stored.INTERIM) {
                to.flag("interim", true);
            }
        }
    }
}
