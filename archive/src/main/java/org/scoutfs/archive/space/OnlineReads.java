package org.scoutfs.archive.space;

import java.lang.foreign.MemorySegment;
import java.util.Queue;
import java.util.concurrent.ConcurrentLinkedQueue;
import org.scoutfs.archive.volume.Volume;
import org.scoutfs.archive.volume.VolumeFile;
import org.scoutfs.error.FsException;

/**
 * Reads files for threads that hold a tape drive. These threads must not wait for offline contents, because the recall
 * may need that same drive. Callers first check that the file is online, but it can be released right afterwards, and
 * there is no read that never waits. So {@link #poll} ends such a wait from another thread. Thread-safe.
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

    /**
     * Reads from a file like {@link VolumeFile#readFully}, but fails instead of waiting long for offline contents.
     *
     * @throws FsException if the read fails; EIO if the bytes are offline
     */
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
     * Ends the wait for offline contents of each read that was already in flight at the previous poll. A program on
     * this host that waits for the same part at that moment also gets EIO.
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
