package org.scoutfs.archive.tape;

import java.io.IOException;
import java.io.InterruptedIOException;
import java.lang.foreign.MemorySegment;
import java.util.function.BooleanSupplier;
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

/** Supplies the bytes of a file to a cartridge writer, reading one part at a time. Not thread-safe. */
abstract class TapeContents implements Contents {
    private static final long PART = ArchiveStore.PART_BYTES;

    final long size;

    private final boolean summed;
    private final MemorySegment buffer;
    private final BooleanSupplier stop;
    private MemorySegment part = MemorySegment.NULL;
    private long partNumber = -1;

    /** @param buffer must have room for one part, and be aligned to blocks */
    private TapeContents(long size, boolean summed, MemorySegment buffer, BooleanSupplier stop) {
        this.size = size;
        this.summed = summed;
        this.buffer = buffer;
        this.stop = stop;
    }

    /** The file no longer has the data version that its member names. */
    static final class ChangedException extends IOException {
        private static final long serialVersionUID = 1L;

        ChangedException() {
            super("it has changed while it was written");
        }
    }

    abstract MemorySegment readPart(long number, MemorySegment into) throws IOException;

    abstract long nextStored(long offset) throws IOException;

    @Override
    public final int read(long offset, MemorySegment into) throws IOException {
        if (partNumber != offset / PART) {
            if (stop.getAsBoolean()) {
                throw new InterruptedIOException("the agent has stopped");
            }
            partNumber = -1;
            part = readPart(offset / PART, buffer);
            partNumber = offset / PART;
        }
        long count = Math.min(into.byteSize(), part.byteSize() - offset % PART);
        MemorySegment.copy(part, offset % PART, into, 0, count);
        return (int) count;
    }

    /**
     * Returns the next offset that holds data. A file of only one part is stored even if it is a hole, so that its
     * digest is the same as in any other store.
     */
    @Override
    public final long nextData(long offset) throws IOException {
        return size <= PART ? offset : nextStored(offset);
    }

    @Override
    public final boolean wantsPlainSum() {
        return summed;
    }

    @Override
    public void checkUnchanged() throws IOException {}

    /** Returns contents that were already read completely, at one data version. */
    static TapeContents of(byte[] contents) {
        return new TapeContents(contents.length, true, MemorySegment.NULL, () -> false) {
            @Override
            MemorySegment readPart(long number, MemorySegment into) {
                return MemorySegment.ofArray(contents);
            }

            @Override
            long nextStored(long offset) {
                return offset;
            }
        };
    }

    /** Returns contents that are read from a copy in another store. */
    static TapeContents of(CopyReader object, MemorySegment buffer, BooleanSupplier stop) {
        boolean summed = ContentsSum.isAffordable(object.size(), object.size() - object.storedBytes(), false);
        return new TapeContents(object.size(), summed, buffer, stop) {
            @Override
            MemorySegment readPart(long number, MemorySegment into) throws IOException {
                return object.readPart(number, into);
            }

            @Override
            long nextStored(long offset) {
                long next = object.nextStored(offset / PART);
                return next >= object.endPart() ? size : Math.max(offset, next * PART);
            }
        };
    }

    /**
     * Returns contents that are read from an open file. A failure of the file becomes the cause of the IOException that
     * they throw.
     */
    static TapeContents of(
            OnlineReads reads,
            VolumeFile file,
            VolumeFile.State state,
            StoreWriter.Item item,
            MemorySegment buffer,
            BooleanSupplier stop) {
        return new TapeContents(state.size(), item.isSummed(), buffer, stop) {
            @Override
            MemorySegment readPart(long number, MemorySegment into) throws IOException {
                long bytes = Math.min(PART, size - number * PART);
                requireOnline();
                try {
                    if (!reads.readFully(item.ino(), file, number * PART, into, bytes)) {
                        throw new ChangedException();
                    }
                } catch (FsException e) {
                    if (e.errno() == Errno.EIO) {
                        requireOnline();
                    }
                    throw new IOException(Failures.reason(e), e);
                }
                return into.asSlice(0, bytes);
            }

            // Fails if the file was released since it was opened, because its recall may need the writer's drive.
            private void requireOnline() throws IOException {
                try {
                    if (file.state().offline() > state.offline()) {
                        throw new ChangedException();
                    }
                } catch (FsException e) {
                    throw new IOException(Failures.reason(e), e);
                }
            }

            @Override
            long nextStored(long offset) throws IOException {
                // Checks first that the file is online, because a seek would block behind a program that waits to
                // change the released file.
                requireOnline();
                try {
                    long data = file.nextData(offset);
                    return data < 0 ? size : data;
                } catch (FsException e) {
                    throw new IOException(Failures.reason(e), e);
                }
            }

            @Override
            public void checkUnchanged() throws IOException {
                try {
                    VolumeFile.State now = file.state();
                    if (item.unchanged() ? now.version() != state.version() : now.size() < size) {
                        throw new ChangedException();
                    }
                } catch (FsException e) {
                    throw new IOException(Failures.reason(e), e);
                }
            }
        };
    }
}
