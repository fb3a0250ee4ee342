package org.scoutfs.tape.cartridge;

import java.io.IOException;
import java.io.InterruptedIOException;
import java.lang.foreign.Arena;
import java.lang.foreign.MemorySegment;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.ArrayBlockingQueue;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.Semaphore;
import java.util.zip.CRC32C;
import org.jspecify.annotations.Nullable;
import org.scoutfs.host.HostThreads;
import org.scoutfs.host.Uninterruptibly;
import org.scoutfs.tape.device.Drive;

/**
 * A ring of block buffers that pass through three threads: the caller fills them, one thread hashes them, and one
 * writes them to tape. After the first failure or {@link #close}, blocks still circulate, but are neither hashed nor
 * written.
 */
final class BlockRing implements AutoCloseable {
    /** The kind of filemark that is written after a block. */
    enum Filemark {
        NONE,
        IMMEDIATE,
        SYNCHRONOUS
    }

    private static final class Block {
        final MemorySegment bytes;
        final List<Runnable> hashing = new ArrayList<>();
        long filled;
        long hashed;
        boolean first;
        Filemark filemark = Filemark.NONE;

        Block(MemorySegment bytes) {
            this.bytes = bytes;
        }
    }

    @FunctionalInterface
    private interface Step {
        void run(Block block) throws IOException;
    }

    /** Sentinels that pass through the threads after the real blocks. */
    private final Block allHashed = new Block(MemorySegment.NULL);

    private final Block allWritten = new Block(MemorySegment.NULL);
    private final Block stop = new Block(MemorySegment.NULL);

    private final Drive drive;
    private final Label label;
    private final long startPosition;
    private final Arena arena = Arena.ofShared();
    private final BlockingQueue<Block> free;
    private final BlockingQueue<Block> toHash;
    private final BlockingQueue<Block> toWrite;
    private final Semaphore reached = new Semaphore(0);
    private final List<Thread> threads;

    private volatile @Nullable Throwable failure;
    private volatile boolean closed;
    private volatile boolean warned;

    /**
     * The checksum of the current tape file. The hashing thread uses it, and the caller does while that thread is idle.
     */
    private final CRC32C crc = new CRC32C();

    /** The number of blocks and filemarks that were written. Only the writing thread uses it. */
    private long objectsWritten;

    private @Nullable Block current;
    private long objectsQueued;
    private long offset;

    /**
     * @param startPosition the current tape position, or {@link TarLocation#UNKNOWN} if the drive does not report
     *     usable positions
     */
    BlockRing(HostThreads host, Drive drive, Label label, int blocks, long startPosition) {
        this.drive = drive;
        this.label = label;
        this.startPosition = startPosition;
        free = new ArrayBlockingQueue<>(blocks);
        toHash = new ArrayBlockingQueue<>(blocks + 2);
        toWrite = new ArrayBlockingQueue<>(blocks + 2);
        for (int i = 0; i < blocks; i++) {
            free.add(new Block(arena.allocate(label.blockBytes(), 4096)));
        }
        threads = List.of(
                host.platform("tape-hash " + label.barcode(), this::hashAll),
                host.platform("tape-write " + label.barcode(), this::writeAll));
    }

    /** Returns whether the drive has given the early warning of the end of the tape. */
    boolean isWarned() {
        return warned;
    }

    /**
     * Returns the drive's estimate of the bytes left until the early warning, or {@code Long.MAX_VALUE} if it has none.
     * Call it only while nothing waits to be written.
     */
    long remainingBytes() throws IOException {
        return drive.capacity().map(Drive.Capacity::remainingBytes).orElse(Long.MAX_VALUE);
    }

    /** Returns the number of bytes in the current tape file so far. */
    long offset() {
        return offset;
    }

    /** Returns the tape position at which the next tape file will begin. Call it only between tape files. */
    long nextPosition() {
        return startPosition == TarLocation.UNKNOWN ? TarLocation.UNKNOWN : startPosition + objectsQueued;
    }

    /**
     * Returns a buffer for the next 1 to {@code maxBytes} bytes of the tape file. The caller must fill it before
     * calling this method again.
     */
    MemorySegment next(long maxBytes) throws IOException {
        Block block = current;
        if (block == null || block.filled == label.blockBytes()) {
            if (block != null) {
                queue(block);
            }
            block = takeFree();
        }
        MemorySegment room = block.bytes.asSlice(block.filled, Math.min(maxBytes, label.blockBytes() - block.filled));
        block.filled += room.byteSize();
        offset += room.byteSize();
        return room;
    }

    void put(byte[] bytes) throws IOException {
        for (long done = 0; done < bytes.length; ) {
            MemorySegment room = next(bytes.length - done);
            MemorySegment.copy(MemorySegment.ofArray(bytes), done, room, 0, room.byteSize());
            done += room.byteSize();
        }
    }

    void putZeros(long count) throws IOException {
        for (long left = count; left > 0; ) {
            left -= next(left).fill((byte) 0).byteSize();
        }
    }

    /**
     * Schedules a hashing task. It runs after all earlier tasks, while the buffer that {@link #next} returned last is
     * still valid.
     */
    void hashLater(Runnable task) {
        current().hashing.add(task);
    }

    /** Waits for all hashing tasks, and returns the CRC32C of the current tape file so far. */
    long finishHashing() throws IOException {
        await(allHashed);
        hash(current());
        return crc.getValue();
    }

    /**
     * Ends the tape file, and pads its last block with zeros. With a synchronous filemark, everything is on the tape on
     * return.
     */
    void endFile(Filemark filemark) throws IOException {
        Block last = current();
        last.bytes.asSlice(last.filled).fill((byte) 0);
        last.filemark = filemark;
        queue(last);
        objectsQueued++;
        offset = 0;
        if (filemark == Filemark.SYNCHRONOUS) {
            await(allWritten);
        }
    }

    /** Drops what is not written yet, and waits for the command in flight. */
    @Override
    public void close() {
        closed = true;
        toHash.add(stop);
        threads.forEach(thread -> Uninterruptibly.await(thread::join));
        arena.close();
    }

    private Block current() {
        if (current == null) {
            throw new IllegalStateException("no tape file is begun");
        }
        return current;
    }

    private void queue(Block block) {
        current = null;
        objectsQueued++;
        toHash.add(block);
    }

    private Block takeFree() throws IOException {
        Block block;
        try {
            block = free.take();
        } catch (InterruptedException e) {
            throw interrupted();
        }
        throwFailure();
        block.filled = 0;
        block.hashed = 0;
        block.first = offset == 0;
        block.filemark = Filemark.NONE;
        current = block;
        return block;
    }

    private void await(Block mark) throws IOException {
        toHash.add(mark);
        try {
            reached.acquire();
        } catch (InterruptedException e) {
            throw interrupted();
        }
        throwFailure();
    }

    private InterruptedIOException interrupted() {
        Thread.currentThread().interrupt();
        return new InterruptedIOException("cartridge " + label.barcode() + ": interrupted while writing");
    }

    private void throwFailure() throws IOException {
        switch (failure) {
            case null -> {}
            case IOException e -> throw e;
            case Throwable e -> throw new IllegalStateException("writing cartridge " + label.barcode() + " failed", e);
        }
    }

    @SuppressWarnings("ReferenceEquality") // sentinels
    private void hashAll() {
        Block block;
        do {
            block = take(toHash);
            if (block == allHashed) {
                reached.release();
                continue;
            }
            attempt(this::hash, block);
            toWrite.add(block);
        } while (block != stop);
    }

    @SuppressWarnings("ReferenceEquality") // sentinels
    private void writeAll() {
        for (Block block = take(toWrite); block != stop; block = take(toWrite)) {
            if (block == allWritten) {
                reached.release();
            } else {
                attempt(this::write, block);
                free.add(block);
            }
        }
    }

    private static Block take(BlockingQueue<Block> queue) {
        while (true) {
            try {
                return queue.take();
            } catch (InterruptedException ignored) {
                // Only the stop sentinel ends these threads, because the caller may be waiting for them.
            }
        }
    }

    private void attempt(Step step, Block block) {
        if (failure == null && !closed) {
            try {
                step.run(block);
            } catch (IOException | RuntimeException | Error e) {
                failure = e;
            }
        }
    }

    private void hash(Block block) {
        block.hashing.forEach(Runnable::run);
        block.hashing.clear();
        if (block.first && block.hashed == 0) {
            crc.reset();
        }
        if (block.filled > block.hashed) {
            crc.update(block.bytes
                    .asSlice(block.hashed, block.filled - block.hashed)
                    .asByteBuffer());
            block.hashed = block.filled;
        }
    }

    private void write(Block block) throws IOException {
        if (block.first) {
            checkPosition();
        }
        count(drive.write(block.bytes));
        if (block.filemark == Filemark.IMMEDIATE) {
            count(drive.writeFilemarkImmediate());
        } else if (block.filemark == Filemark.SYNCHRONOUS) {
            count(drive.writeFilemark());
            checkPosition();
        }
    }

    private void count(Drive.Written written) {
        objectsWritten++;
        if (written == Drive.Written.EARLY_WARNING) {
            warned = true;
        }
    }

    /**
     * Throws if the tape is not at the expected position. Another program may have moved it, or may have received the
     * drive's only report of a reset.
     */
    private void checkPosition() throws IOException {
        if (startPosition == TarLocation.UNKNOWN) {
            return;
        }
        long position = Head.positionOf(drive);
        if (position != startPosition + objectsWritten) {
            throw new IOException("cartridge " + label.barcode() + " in " + drive.name() + " stands at block "
                    + position + " instead of " + (startPosition + objectsWritten)
                    + "; stop any other program that uses the drive, and verify the cartridge");
        }
    }
}
