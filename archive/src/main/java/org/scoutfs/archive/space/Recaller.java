package org.scoutfs.archive.space;

import java.io.IOException;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;
import org.scoutfs.error.FsException;

/** What the reader of a cartridge still calls. */
public record Recaller(Staging staging) {
    /** One file. */
    public record Piece(StageJob job) {}

    public Piece wholeFilePiece(OfflineFile file) {
        return new Piece(new StageJob(staging, file));
    }

    public @Nullable RecallResult stageSlice(Piece piece) throws FsException {
        return piece.job.stageSlice();
    }

    public Map<Long, RecallResult> stageBatch(List<OfflineFile> files) throws FsException, IOException {
        return staging.stageBatch(files);
    }

    public void reportFailed(long ino, RecallResult.Failed failed) {
        staging.reportFailed(ino, failed);
    }
}
