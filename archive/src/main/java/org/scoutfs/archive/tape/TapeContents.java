package org.scoutfs.archive.tape;

import java.io.IOException;
import java.io.InterruptedIOException;
import java.lang.foreign.MemorySegment;
import java.nio.ByteBuffer;
import java.util.function.BooleanSupplier;
import org.scoutfs.archive.backend.ObjectStorage;
import org.scoutfs.archive.copy.StoreWriter;
import org.scoutfs.archive.space.OnlineReads;
import org.scoutfs.archive.store.ArchiveStore;
import org.scoutfs.archive.store.ContentsSum;
import org.scoutfs.archive.store.CopyReader;
import org.scoutfs.archive.volume.VolumeFile;
import org.scoutfs.common.command.Failures;
import org.scoutfs.error.Errno;
import org.scoutfs.error.FsException;
import org.scoutfs.tape.cartridge.Contents;

/** Supplies bytes to a cartridge writer, reading one part at a time. Not thread-safe. */
class TapeContents implements Contents {
    private static final long PART = ArchiveStore.PART_BYTES;

    private final Parts parts;
    private MemorySegment part = MemorySegment.NULL;
    private long partNumber = -1;

    /** The source of the bytes. */
    @FunctionalInterface
    interface Parts {
        /** Returns the bytes of one part, which are valid until the next call. */
        MemorySegment read(long number) throws IOException;
    }

    /** The file no longer has the data version that its member names. */
    static final class ChangedException extends IOException {
        private static final long serialVersionUID = 1L;

        ChangedException() {
            super("it has changed while it was written");
        }
    }

    /** Creates contents that have no holes and cannot change. */
    TapeContents(Parts parts) {
        this.parts = parts;
    }

    /** Reads a part, unless it is the one that was read last. */
    final void load(long number) throws IOException {
        if (partNumber != number) {
            partNumber = -1;
            part = parts.read(number);
            partNumber = number;
        }
    }

    @Override
    public final int read(long offset, MemorySegment into) throws IOException {
        load(offset / PART);
        long count = Math.min(into.byteSize(), part.byteSize() - offset % PART);
        MemorySegment.copy(part, offset % PART, into, 0, count);
        return (int) count;
    }

    @Override
    public void checkUnchanged() throws IOException {}

    static TapeContents of(byte[] contents) {
        return new TapeContents(number -> MemorySegment.ofArray(contents).asSlice(number * PART));
    }

    /** Returns the contents of an object that is never rewritten. */
    static TapeContents of(ObjectStorage storage, String name, long size) {
        ByteBuffer buffer = ByteBuffer.allocate((int) Math.min(size, PART));
        return new TapeContents(number -> {
            storage.read(name, number * PART, buffer.clear().limit((int) Math.min(PART, size - number * PART)));
            return MemorySegment.ofBuffer(buffer.rewind());
        });
    }

    /**
     * Returns contents that are read from a copy in another store. Here and for an open file, contents of only one part
     * are stored even if they are a hole, so that their digest is the same as in any other store.
     */
    static TapeContents of(CopyReader copy, MemorySegment buffer, BooleanSupplier stop) {
        return new TapeContents(unless(stop, number -> copy.readPart(number, buffer))) {
            @Override
            public long nextData(long offset) {
                long next = copy.size() <= PART ? 0 : copy.nextStored(offset / PART);
                return next >= copy.endPart() ? copy.size() : Math.max(offset, next * PART);
            }

            @Override
            public boolean wantsPlainSum() {
                return ContentsSum.isAffordable(copy.size(), copy.size() - copy.storedBytes(), false);
            }
        };
    }

    /**
     * Returns contents that are read from an open file. A failure of the file becomes the cause of the IOException that
     * they throw.
     *
     * @param buffer must have room for one part, and be aligned to blocks
     */
    static TapeContents of(
            OnlineReads reads,
            VolumeFile file,
            VolumeFile.State state,
            StoreWriter.Item item,
            MemorySegment buffer,
            BooleanSupplier stop) {
        Parts parts = number -> whileOnline(file, state, () -> {
            long bytes = Math.min(PART, state.size() - number * PART);
            if (!reads.readFully(item.ino(), file, number * PART, buffer, bytes)) {
                throw new ChangedException();
            }
            return buffer.asSlice(0, bytes);
        });
        return new TapeContents(unless(stop, parts)) {
            @Override
            public long nextData(long offset) throws IOException {
                long data = state.size() <= PART ? offset : whileOnline(file, state, () -> file.nextData(offset));
                return data < 0 ? state.size() : data;
            }

            @Override
            public boolean wantsPlainSum() {
                return item.isSummed();
            }

            @Override
            public void checkUnchanged() throws IOException {
                VolumeFile.State now = stateOf(file);
                if (item.unchanged() ? now.version() != state.version() : now.size() < state.size()) {
                    throw new ChangedException();
                }
            }
        };
    }

    private static Parts unless(BooleanSupplier stop, Parts parts) {
        return number -> {
            if (stop.getAsBoolean()) {
                throw new InterruptedIOException("the agent has stopped");
            }
            return parts.read(number);
        };
    }

    @FunctionalInterface
    private interface FileCall<T> {
        T run() throws FsException, IOException;
    }

    /**
     * Fails if the file was released since it was opened. Its recall may need the writer's drive, and even a seek would
     * block behind a program that waits to change it.
     */
    private static <T> T whileOnline(VolumeFile file, VolumeFile.State opened, FileCall<T> call) throws IOException {
        try {
            if (stateOf(file).offline() <= opened.offline()) {
                return call.run();
            }
        } catch (FsException e) {
            if (e.errno() != Errno.EIO || stateOf(file).offline() <= opened.offline()) {
                throw new IOException(Failures.reason(e), e);
            }
        }
        throw new ChangedException();
    }

    private static VolumeFile.State stateOf(VolumeFile file) throws IOException {
        try {
            return file.state();
        } catch (FsException e) {
            throw new IOException(Failures.reason(e), e);
        }
    }
}
