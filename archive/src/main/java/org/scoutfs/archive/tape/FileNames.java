package org.scoutfs.archive.tape;

import org.jspecify.annotations.Nullable;
import org.scoutfs.tape.cartridge.SourceFile;

/**
 * Reports the files of members as problems of a job, by the paths that they had when they were written. Not
 * thread-safe.
 */
final class FileNames {
    private final JobContext job;
    private @Nullable SourceFile last;
    private long count;

    FileNames(JobContext job) {
        this.job = job;
    }

    /** Reports the file of a piece. Consecutive pieces of the same file produce only one line. */
    void add(TapePiece piece, String what) {
        SourceFile file = piece.member().file();
        if (!file.equals(last)) {
            last = file;
            count++;
            job.problem("cartridge " + piece.address().barcode() + ": " + file.path() + " (inode "
                    + Long.toUnsignedString(file.inode()) + ", version " + Long.toUnsignedString(file.dataVersion())
                    + ") " + what);
        }
    }

    long count() {
        return count;
    }
}
