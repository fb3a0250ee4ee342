package org.scoutfs.app.archive;

import java.util.Locale;
import org.scoutfs.archive.LocalTimes;
import org.scoutfs.archive.catalog.PathHistory.Change;
import org.scoutfs.archive.catalog.PathHistory.Moment;
import org.scoutfs.common.output.FieldSink;
import org.scoutfs.common.output.Row;
import org.scoutfs.libc.NameText;
import org.scoutfs.libc.ShownText;

/** A line of {@code scoutfs archive log}. */
record LogRow(Moment moment) implements Row {

    private ShownInode file() {
        return new ShownInode(moment.inode().item(), moment.stored());
    }

    @Override
    public String text() {
        String what = switch (moment.change()) {
            case THERE -> (file().attributes() + "  " + file().contents()).stripTrailing();
            case RENAMED -> "renamed" + (moment.name().length == 0 ? "" : " to " + NameText.decode(moment.name()));
            case REMOVED -> "removed";
        };
        return LocalTimes.text(moment.state().unixSeconds()) + "  " + ShownText.of(what) + "\n";
    }

    @Override
    public void fields(FieldSink to) {
        to.signed("time", moment.state().unixSeconds());
        to.text("change", moment.change().name().toLowerCase(Locale.ROOT));
        to.unsigned("ino", moment.ino());
        if (moment.change() == Change.THERE) {
            file().fields(to);
        } else if (moment.name().length > 0) {
            to.text("new_name", NameText.decode(moment.name()));
        }
    }
}
