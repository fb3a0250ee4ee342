package org.scoutfs.app.bulk;

import java.util.Locale;
import org.scoutfs.bulk.BulkOrder;
import org.scoutfs.common.output.ByteText;
import org.scoutfs.common.output.FieldSink;
import org.scoutfs.common.output.NamedValues;
import org.scoutfs.common.output.Row;
import org.scoutfs.error.Counted;
import org.scoutfs.error.Errno;
import org.scoutfs.error.FsException;
import org.scoutfs.host.HostClock;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/**
 * Copies a file or directory of an earlier moment into a directory of today: a part of {@code scoutfs archive restore}.
 * What is in the way and differs is kept and named, unless it is to be replaced. A file whose contents cannot be had is
 * reported, and the rest goes on.
 */
@Command(name = "restore")
public final class EarlierFilesCommand extends BulkCommand {
    /** Exit code: nothing has failed, but names that differ were kept. */
    public static final int KEPT = 3;

    private final EarlierFiles files;
    private final byte[] name;
    private final long ino;
    private final HostClock clock;

    @Parameters(paramLabel = "DIR")
    private String into = "";

    @Option(names = "--force")
    private boolean force;

    private long kept;

    /**
     * @param name of the copy; empty if the directory itself gets the entries
     * @param ino of the file or directory
     */
    public EarlierFilesCommand(EarlierFiles files, byte[] name, long ino, HostClock clock) {
        this.files = files;
        this.name = name.clone();
        this.ino = ino;
        this.clock = clock;
    }

    @Override
    void run() throws FsException {
        String path = name.length == 0 ? into : into + "/" + ByteText.decode(name);
        BatchReport made = new BatchReport(path, BulkOrder.WRITE, this);
        ColdFiles cold = new ColdFiles(clock, this, this::tell);
        try (RestoredTree tree = new RestoredTree(files, into, force, made, this, this::note, cold)) {
            tree.restore(name, ino);
        }
        row(new Row() {
            @Override
            public String text() {
                return made.text("restored ", path, "");
            }

            @Override
            public void fields(FieldSink to) {
                made.fields(to);
                to.unsigned("kept", kept);
            }
        });
    }

    private void note(RestoredTree.Note note, String path) {
        kept += note.isKept() ? 1 : 0;
        String line = (note.isKept() ? "kept '" : "restored '") + path + "': " + note.text() + "\n";
        row(NamedValues.shownAs(line)
                .text("path", path)
                .text("result", note.isKept() ? "kept" : "restored")
                .text("reason", note.name().toLowerCase(Locale.ROOT)));
    }

    /** The line of each file has the store's reason, and no daemon knows more. */
    @Override
    String advice(Errno kind) {
        return kind == Errno.EIO ? "" : super.advice(kind);
    }

    @Override
    int exitCode() {
        if (kept == 0) {
            return 0;
        }
        tell("kept " + Counted.of(kept, "name that differs", "names that differ")
                + "; restore into another directory, or replace files with --force");
        return KEPT;
    }
}
