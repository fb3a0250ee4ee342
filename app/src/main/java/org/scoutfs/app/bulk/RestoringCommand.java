package org.scoutfs.app.bulk;

import java.io.IOException;
import java.util.Locale;
import org.scoutfs.archive.LocalTimes;
import org.scoutfs.archive.catalog.CatalogState;
import org.scoutfs.bulk.BulkOrder;
import org.scoutfs.common.output.FieldSink;
import org.scoutfs.common.output.NamedValues;
import org.scoutfs.common.output.Row;
import org.scoutfs.error.Counted;
import org.scoutfs.error.Errno;
import org.scoutfs.error.FsException;
import org.scoutfs.host.HostClock;
import org.scoutfs.libc.ShownText;
import picocli.CommandLine.Option;

/**
 * A command that copies {@linkplain EarlierFile earlier files} into directories of today. What is in the way and
 * differs is kept and named, unless it is to be replaced. A file whose contents cannot be had is reported, and the rest
 * goes on.
 */
public abstract class RestoringCommand extends BulkCommand {
    /** Exit code: nothing has failed, but names that differ were kept. */
    public static final int KEPT = 3;

    @Option(
            names = {"-n", "--dry-run"},
            description = "Change nothing, and list what would be done.")
    private boolean dryRun;

    private long kept;
    private long later;

    /** Calls {@link #restore} for each file or tree. */
    protected abstract void restoreAll() throws FsException, IOException;

    protected final boolean isDryRun() {
        return dryRun;
    }

    @Override
    final void run() throws FsException, IOException {
        restoreAll();
    }

    /** Restores one file or directory, and reports the result. Returns the bytes written, or -1 if no file was. */
    protected final long restore(Destination to, RestoreMode mode, HostClock clock) throws FsException {
        String path = to.top();
        long keptBefore = kept;
        long failedBefore = failures();
        BatchReport made = new BatchReport(path, BulkOrder.WRITE, this);
        ColdFiles cold = new ColdFiles(clock, this, this::notice);
        try (RestoredTree tree = new RestoredTree(to, mode, made, this, this::note, cold)) {
            tree.restore();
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
        return mode.dryRun() ? -1 : made.copiedBytes();
    }

    /** Says which state a path is restored from. */
    protected final void showState(String path, CatalogState state) {
        row(NamedValues.shownAs(ShownText.of("'" + path + "' as of " + LocalTimes.text(state.unixSeconds())) + "\n")
                .text("path", path)
                .signed("time", state.unixSeconds()));
    }

    private void note(NameNote note, String path) {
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
                    + "; 'scoutfs archive rollback --move-later DIR' moves them aside");
        }
        if (kept == 0) {
            return 0;
        }
        notice("kept " + Counted.of(kept, "name that differs", "names that differ")
                + "; rename what is in the way, or use --into");
        return KEPT;
    }
}
