package org.scoutfs.app.bulk;

import java.lang.foreign.Arena;
import java.lang.foreign.MemorySegment;
import java.lang.foreign.ValueLayout;
import java.util.function.Consumer;
import org.scoutfs.bulk.BulkOrder;
import org.scoutfs.bulk.Outcome;
import org.scoutfs.bulk.WalkReply;
import org.scoutfs.common.command.Advice;
import org.scoutfs.common.command.Failures;
import org.scoutfs.common.ioctl.IoctlFile;
import org.scoutfs.error.FsException;
import org.scoutfs.libc.OpenFlags;
import org.scoutfs.libc.PageMemory;
import org.scoutfs.libc.ProcessFiles;

/** An open directory of a mounted volume, whose daemon runs batches. Walks are for one thread. */
public final class VolumeDirectory implements BatchRunner, AutoCloseable {
    private static final long ANSWER_BYTES = 2 << 20;

    private final Arena arena = Arena.ofShared();
    private final String path;
    private final IoctlFile directory;
    private final MemorySegment answer = PageMemory.allocateDense(arena, ANSWER_BYTES);

    public VolumeDirectory(String path) throws FsException {
        this(path, path);
    }

    /** Of a directory that is open already. */
    VolumeDirectory(String path, int fd) throws FsException {
        this(path, ProcessFiles.descriptor(fd).toString());
    }

    private VolumeDirectory(String path, String opened) throws FsException {
        this.path = path;
        this.directory = IoctlFile.open(opened, OpenFlags.O_RDONLY | OpenFlags.O_DIRECTORY);
    }

    /** Whether it is one of a mounted volume whose daemon takes batches. */
    boolean takesBatches() throws FsException {
        try {
            run(BulkOrder.VERIFY, answer.asSlice(0, 0), answer.asSlice(0, Outcome.BYTES));
            return true;
        } catch (FsException e) {
            if (IoctlFile.UNKNOWN.contains(e.errno())) {
                return false;
            }
            throw e;
        }
    }

    @Override
    public void run(BulkOrder order, MemorySegment in, MemorySegment out) throws FsException {
        try {
            directory.bulk(order, in, out);
        } catch (FsException e) {
            String text = "'" + path + "': " + Failures.text(e.errno());
            throw new FsException(e.errno(), text, new Advice(WhatToDo.about(e.errno())));
        }
    }

    /**
     * Walks through a tree until everything was seen or the command is to end.
     *
     * @param name in this directory; empty for the directory itself
     * @param visitor is given one answer after the other, whose entries stay valid until the next one
     */
    void walk(BulkOrder order, byte[] name, Report report, Consumer<WalkReply.Answer> visitor) throws FsException {
        MemorySegment place = BulkOrder.start(name);
        while (place.byteSize() > 0 && !report.isStopped()) {
            run(order, Arena.ofAuto().allocate(place.byteSize()).copyFrom(place), answer);
            WalkReply.Answer next = WalkReply.read(answer);
            visitor.accept(next);
            place = MemorySegment.ofArray(next.next().toArray(ValueLayout.JAVA_BYTE));
        }
    }

    @Override
    public void close() throws FsException {
        arena.close();
        directory.syncAndClose();
    }
}
