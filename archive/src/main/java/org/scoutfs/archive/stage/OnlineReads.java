package org.scoutfs.archive.stage;

import java.lang.foreign.MemorySegment;
import java.util.Queue;
import java.util.concurrent.ConcurrentLinkedQueue;
import org.scoutfs.archive.volume.Volume;
import org.scoutfs.archive.volume.VolumeFile;
import org.scoutfs.error.FsException;

/**
 * Reads of files by threads that have a drive. These must not wait for offline contents, since the recall may need that
 * drive. Callers check first that the file is online; but it can be released right then, and no read is without
 * waiting. So such a wait is ended from outside. All threads.
 */
public final class OnlineReads {
    private final Volume volume;
    private final Queue<Read> inFlight = new ConcurrentLinkedQueue<>();

    private static final class Read {
        final long ino;
        final long offset;
        final long bytes;
        volatile boolean polled;

        Read(long ino, long offset, long bytes) {
            this.ino = ino;
            this.offset = offset;
            this.bytes = bytes;
        }
    }

    OnlineReads(Volume volume) {
        this.volume = volume;
    }

    /** As {@link VolumeFile#readFully}. @throws FsException EIO also if the bytes are offline */
    public boolean readFully(long ino, VolumeFile file, long offset, MemorySegment buffer, long bytes)
            throws FsException {
        Read read = new Read(ino, offset, VolumeFile.wholeBlocks(bytes));
        inFlight.add(read);
        try {
            return file.readFully(offset, buffer, bytes);
        } finally {
            inFlight.remove(read);
        }
    }

    /**
     * Ends the waits of the reads that were in flight at the last poll, too. A program on this host that waits for the
     * same part just then gets EIO as well.
     */
    public void poll() throws FsException {
        for (Read read : inFlight) {
            try {
                if (read.polled) {
                    volume.failWaiting(read.ino, read.offset, read.bytes);
                }
            } catch (FsException e) {
                if (!Volume.isGone(e)) {
                    throw e;
                }
            }
            read.polled = true;
        }
    }
}
