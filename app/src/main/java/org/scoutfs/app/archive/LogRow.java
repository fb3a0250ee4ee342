package org.scoutfs.app.archive;

import java.time.Instant;
import java.time.ZoneId;
import java.time.format.DateTimeFormatter;
import java.util.Locale;
import org.scoutfs.archive.catalog.PathHistory.Change;
import org.scoutfs.archive.catalog.PathHistory.Moment;
import org.scoutfs.common.output.FieldSink;
import org.scoutfs.common.output.Row;
import org.scoutfs.format.DirentType;
import org.scoutfs.format.InodeItem;
import org.scoutfs.libc.NameText;

/** A line of {@code scoutfs archive log}. */
public record LogRow(Moment moment) implements Row {
    private static final DateTimeFormatter TIME = DateTimeFormatter.ofPattern("yyyy-MM-dd HH:mm:ss", Locale.ROOT);

    /** As users read it on this machine. */
    public static String time(long unixSeconds) {
        return TIME.format(Instant.ofEpochSecond(unixSeconds).atZone(ZoneId.systemDefault()));
    }

    private InodeItem item() {
        return moment.inode().item();
    }

    private boolean isRegular() {
        return DirentType.REGULAR.isOf(item().mode());
    }

    /** As {@code ls -l} shows it. */
    static String mode(int mode) {
        char type = DirentType.ofMode(mode).map(LogRow::letter).orElse('?');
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

    @Override
    public String text() {
        String what = switch (moment.change()) {
            case THERE ->
                "%s %5s %5s %12s  %s%s"
                        .formatted(
                                mode(item().mode()),
                                Integer.toUnsignedString(item().uid()),
                                Integer.toUnsignedString(item().gid()),
                                Long.toUnsignedString(item().size()),
                                time(item().mtime().seconds()),
                                !isRegular() ? "" : moment.stored() ? "  archived" : "  not archived");
            case RENAMED -> "renamed" + (moment.name() == null ? "" : " to " + NameText.decode(moment.name()));
            case REMOVED -> "removed";
        };
        return time(moment.state().unixSeconds()) + "  " + what + "\n";
    }

    @Override
    public void fields(FieldSink to) {
        to.signed("time", moment.state().unixSeconds());
        to.text("change", moment.change().name().toLowerCase(Locale.ROOT));
        to.unsigned("ino", moment.ino());
        if (moment.change() == Change.THERE) {
            to.text(
                    "type",
                    DirentType.ofMode(item().mode())
                            .map(DirentType::name)
                            .orElse("unknown")
                            .toLowerCase(Locale.ROOT));
            to.unsigned("mode", item().mode() & 07777);
            to.unsigned("uid", Integer.toUnsignedLong(item().uid()));
            to.unsigned("gid", Integer.toUnsignedLong(item().gid()));
            to.unsigned("size", item().size());
            to.signed("mtime", item().mtime().seconds());
            if (isRegular()) {
                to.flag("archived", moment.stored());
            }
        } else if (moment.name() != null) {
            to.text("new_name", NameText.decode(moment.name()));
        }
    }
}
