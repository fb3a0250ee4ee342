package org.scoutfs.archive.tape;

import java.io.IOException;
import java.io.InterruptedIOException;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Future;
import java.util.concurrent.RejectedExecutionException;
import org.jspecify.annotations.Nullable;
import org.scoutfs.archive.Tasks;
import org.scoutfs.archive.store.PackWriter;
import org.scoutfs.archive.volume.Volume;
import org.scoutfs.bulk.SmallFile;
import org.scoutfs.error.FsException;

/**
 * Reads the small files of a list ahead of the tape writer, in parallel on the copy threads. If they were read one at a
 * time, the latency of the data device would stop the tape. Not thread-safe.
 */
final class SmallReads implements AutoCloseable {
    private static final int TOGETHER = 16;

    /** The number of groups of files that are read ahead. They take at most 128 MiB. */
    private static final int GROUPS_AHEAD = 8;

    private final Volume volume;
    private final String recordName;
    private final ExecutorService threads;
    private final List<Long> inos;
    private final Deque<Future<List<SmallFile>>> ahead = new ArrayDeque<>();
    private final Map<Long, SmallFile> read = new HashMap<>();
    private int begun;
    private int taken;

    /** @param inos the files, in the order in which {@link #next} returns them */
    SmallReads(Volume volume, String recordName, ExecutorService threads, List<Long> inos) {
        this.volume = volume;
        this.recordName = recordName;
        this.threads = threads;
        this.inos = inos;
    }

    /** Returns the next file of the list, or null if it could not be read ahead and the caller has to open it. */
    @Nullable
    SmallFile next() throws FsException, IOException {
        if (taken % TOGETHER == 0) {
            try {
                for (; begun < inos.size() && ahead.size() < GROUPS_AHEAD; begun += TOGETHER) {
                    List<Long> some = inos.subList(begun, Math.min(inos.size(), begun + TOGETHER));
                    ahead.add(threads.submit(() -> volume.readSmall(some, recordName)));
                }
                Tasks.await(ahead.remove()).forEach(file -> read.put(file.ino(), file));
            } catch (RejectedExecutionException e) {
                throw new InterruptedIOException("the agent is ending");
            } catch (InterruptedException e) {
                Thread.currentThread().interrupt();
                throw new InterruptedIOException("the agent is ending");
            }
        }
        SmallFile file = read.remove(inos.get(taken++));
        return file != null && file.contents().length <= PackWriter.FILE_BYTES ? file : null;
    }

    @Override
    public void close() {
        ahead.forEach(group -> group.cancel(false));
    }
}
