package org.scoutfs.archive.release;

import java.io.IOException;
import java.util.List;
import org.scoutfs.archive.release.Releaser.Result;
import org.scoutfs.archive.report.AgentCount;
import org.scoutfs.archive.report.AgentLog;
import org.scoutfs.archive.volume.ChangeIndex;
import org.scoutfs.archive.volume.Volume;
import org.scoutfs.archive.volume.VolumeFile;
import org.scoutfs.error.Counted;
import org.scoutfs.error.FsException;
import org.scoutfs.vfs.ArchiveQueries.SeqEntry;

/**
 * Finds files to release on a volume of format version 1, which has no index of online files. It follows the index of
 * changed contents, and opens each file. Not thread-safe.
 */
public final class ReleaseWalk {
    private static final SeqEntry END = new SeqEntry(-1L, -1L);

    private final Volume volume;
    private final Releaser releaser;
    private final AgentLog log;

    /** The position in the index at which the last release for space ended. */
    private SeqEntry resumeAt = ChangeIndex.START;

    /** Receives the result of each file of a walk. */
    @FunctionalInterface
    interface Seen {
        /**
         * Handles the result of one file.
         *
         * @return whether the walk continues
         */
        boolean shouldContinue(SeqEntry file, Result result);
    }

    ReleaseWalk(Volume volume, Releaser releaser, AgentLog log) {
        this.volume = volume;
        this.releaser = releaser;
        this.log = log;
    }

    /**
     * Releases the least recently changed files until {@code bytes} are freed, or no candidate is left. It continues
     * where the last call ended, so that released files are not opened each time, and then wraps around.
     *
     * @return the number of bytes freed
     * @throws FsException if the volume does not answer
     * @throws IOException if the store does not answer
     */
    public long releaseInOrder(long keepSeconds, long bytes) throws FsException, IOException {
        long[] freed = {0};
        Seen enough = (file, result) -> {
            freed[0] += result.blocks() * VolumeFile.BLOCK;
            resumeAt = ChangeIndex.after(file.seq(), file.ino());
            return freed[0] < bytes;
        };
        SeqEntry start = resumeAt;
        if (releaseBetween(start, END, keepSeconds, enough)) {
            releaseBetween(ChangeIndex.START, start, keepSeconds, enough);
        }
        return freed[0];
    }

    /**
     * Releases all eligible files from a position in the index on, the least recently changed first.
     *
     * @return false if the walk stopped before the last file
     */
    boolean releaseEach(SeqEntry start, long keepSeconds, Seen seen) throws FsException, IOException {
        return releaseBetween(start, END, keepSeconds, seen);
    }

    private boolean releaseBetween(SeqEntry start, SeqEntry end, long keepSeconds, Seen seen)
            throws FsException, IOException {
        ChangeIndex index = new ChangeIndex(volume, start);
        for (List<SeqEntry> batch = index.next(); !batch.isEmpty(); batch = index.next()) {
            for (SeqEntry file : batch) {
                if (!isBefore(file, end)) {
                    return true;
                }
                if (releaser.isStopped() || !seen.shouldContinue(file, releaser.release(file.ino(), keepSeconds))) {
                    return false;
                }
            }
            log.progress("released " + Counted.of(log.get(AgentCount.FILES_RELEASED), "file"));
        }
        return true;
    }

    private static boolean isBefore(SeqEntry a, SeqEntry b) {
        int order = Long.compareUnsigned(a.seq(), b.seq());
        return order < 0 || order == 0 && Long.compareUnsigned(a.ino(), b.ino()) < 0;
    }
}
