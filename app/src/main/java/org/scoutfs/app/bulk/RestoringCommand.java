package org.scoutfs.app.bulk;

import java.io.IOException;
import java.util.Locale;
import org.scoutfs.bulk.BulkOrder;
import org.scoutfs.common.output.FieldSink;
import org.scoutfs.common.output.NamedValues;
import org.scoutfs.common.output.Row;
import org.scoutfs.error.Counted;
import org.scoutfs.error.Errno;
import org.scoutfs.error.FsException;
import org.scoutfs.host.HostClock;
import org.scoutfs.libc.NameText;
import org.scoutfs.libc.ShownText;

/**
 * A command that copies {@link EarlierFiles} into directories of today. What is in the way and differs is kept and
 * named, unless it is to be replaced. A file whose contents cannot be had is reported, and the rest goes on.
 */
public abstract class RestoringCommand extends BulkCommand {
    /** Exit code: nothing has failed, but names that differ were kept. */
    public static final int KEPT = 3;

    private long kept;
    private long later;

    /** Calls {@link #restore} for each file or tree. */
    protected abstract void restoreAll() throws FsException, IOException;

    /** What to do about names that were kept. */
    protected abstract String adviceOnKept();

    @Override
    final void run() throws FsException, IOException {
        restoreAll();
    }

    /**
     * Restores one file or directory, and reports the result.
     *
     * @param name of the copy; empty if the directory itself gets the entries
     */
    protected final void restore(EarlierFiles files, long ino, String into, byte[] name, boolean force, HostClock clock)
            throws FsException {
        restore(files, ino, into, name, new RestoreMode(force, false, false, null), clock);
    }

    final void restore(EarlierFiles files, long ino, String into, byte[] name, RestoreMode mode, HostClock clock)
            throws FsException {
        String path = name.length == 0 ? into : into + "/" + NameText.decode(name);
        long keptBefore = kept;
        long failedBefore = failures();
        BatchReport made = new BatchReport(path, BulkOrder.WRITE, this);
        ColdFiles cold = new ColdFiles(clock, this, this::notice);
        try (RestoredTree tree =
                new RestoredTree(files, into, mode, made, this, (note, at) -> note(note, at, mode.dryRun()), cold)) {
            tree.restore(name, ino);
        }
        boolean allFailed = made.isEmpty() && failures() > failedBefore;
        row(new Row() {
            @Override
            public String text() {
                return allFailed
                        ? "could not restore '" + ShownText.of(path) + "'\n"
                        : made.text(mode.dryRun() ? "would restore " : "restored ", path, "");
            }

            @Override
            public void fields(FieldSink to) {
                made.fields(to);
                to.unsigned("kept", kept - keptBefore);
            }
        });
    }

    /** Prints a result. */
    protected final void show(Row row) {
        row(row);
    }

    private void note(NameNote note, String path, boolean dryRun) {
        later += note == NameNote.LATER ? 1 : 0;
        kept += note.isKept() ? 1 : 0;
        String line = note.verb(dryRun) + " '" + ShownText.of(path) + "': " + note.text() + "\n";
        row(NamedValues.shownAs(line)
                .text("path", path)
                .text("result", note.verb(dryRun))
                .text("reason", note.name().toLowerCase(Locale.ROOT)));
    }

    /** The line of each file has the store's reason, and no daemon knows more. */
    @Override
    final String advice(Errno kind) {
        return kind == Errno.EIO ? "" : super.advice(kind);
    }

    @Override
    final int exitCode() {
        if (later > 0) {
            notice(Counted.of(later, "name that came later stays", "names that came later stay")
                    + "; --force with --move-later DIR moves them aside");
        }
        if (kept == 0) {
            return 0;
        }
        notice("kept " + Counted.of(kept, "name that differs", "names that differ") + "; " + adviceOnKept());
        return KEPT;
    }
}
