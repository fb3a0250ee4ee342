package org.scoutfs.tape.cartridge;

import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.function.BooleanSupplier;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;
import org.scoutfs.host.Host;
import org.scoutfs.tape.cartridge.BlockRing.Filemark;

/**
 * Appends files to a cartridge, cut into archives and batches by its {@link Limits}. One thread.
 *
 * <p>A member counts as written only once its archive was reported as confirmed. After an exception, close this and add
 * again what was not confirmed, to a new appender.
 */
public final class Appender implements AutoCloseable {
    /** How {@link #add} ended. */
    public enum Added {
        /** All of the file is on its way. */
        ALL,
        /** See {@link Transfer#failure}. What was begun of its last piece is void. Other files can follow. */
        SOURCE_FAILED,
        /** All so far is confirmed. Add the same transfer to an appender of the next cartridge. */
        CARTRIDGE_FULL,
        /** As asked for. All so far is confirmed; add the same transfer again. */
        PAUSED
    }

    private enum State {
        READY,
        /** Within a call, or after one that has thrown. */
        UNFINISHED,
        CLOSED
    }

    /** Bounds the memory for members that wait for their confirmation: some 200,000 small files. */
    private static final long BATCH_INDEX_BYTES = 128 << 20;

    private final Host host;
    private final BlockRing ring;
    private final Label label;
    private final String writer;
    private final Limits limits;
    private final Consumer<TarFile> confirmed;
    private final List<TarFile> batch = new ArrayList<>();
    private long batchBytes;
    private long batchIndexBytes;

    /** The room that the cartridge had when the batch began. */
    private long roomBytes;

    private int nextFileNumber;
    private State state = State.READY;

    /** Ends only when it is known which kind of filemark it gets; so there is one whenever a batch is begun. */
    private @Nullable TarFileWriter archive;

    Appender(
            Host host,
            BlockRing ring,
            Label label,
            int fileNumber,
            String writer,
            Limits limits,
            Consumer<TarFile> confirmed) {
        this.host = host;
        this.ring = ring;
        this.label = label;
        this.nextFileNumber = fileNumber;
        this.writer = writer;
        this.limits = limits;
        this.confirmed = confirmed;
    }

    /**
     * Streams what is left of a file. Its source is not needed after the return, unless the cartridge is full.
     *
     * @throws IOException from the drive, never from the source; also at the physical end
     */
    public Added add(Transfer transfer) throws IOException {
        return add(transfer, () -> false);
    }

    /** @param pause asked before each piece */
    public Added add(Transfer transfer, BooleanSupplier pause) throws IOException {
        if (!transfer.waiting || (transfer.nextPiece > 0 && transfer.partBytes != limits.partBytes())) {
            throw new IllegalArgumentException("the transfer of " + transfer.file.path()
                    + " has ended, has failed, or has parts of another size; make a new one, or resume it");
        }
        begin();
        transfer.waiting = false;
        transfer.partBytes = limits.partBytes();
        Added added = addPieces(transfer, pause);
        transfer.waiting = added == Added.CARTRIDGE_FULL || added == Added.PAUSED;
        state = State.READY;
        return added;
    }

    /** Ends the batch: on return all that was added is on the tape, and was reported. Stops the tape for seconds. */
    public void confirm() throws IOException {
        begin();
        endBatch();
        state = State.READY;
    }

    /** Whether the drive has given the early warning. No further piece is begun then. */
    public boolean isFull() {
        return ring.isWarned();
    }

    /** Confirms nothing. Of an unfinished batch, sound archives and a torn one may stay on the cartridge. */
    @Override
    public void close() {
        if (state != State.CLOSED) {
            state = State.CLOSED;
            ring.close();
        }
    }

    boolean isClosed() {
        return state == State.CLOSED;
    }

    private void begin() {
        if (state != State.READY) {
            throw new IllegalStateException("the appender of cartridge " + label.barcode()
                    + " is closed, has failed or is within another call; append anew");
        }
        state = State.UNFINISHED;
    }

    private Added addPieces(Transfer transfer, BooleanSupplier pause) throws IOException {
        while (true) {
            if (batchBytes + ring.offset() >= limits.batchBytes() || batchIndexBytes >= BATCH_INDEX_BYTES) {
                endBatch();
            }
            if (isFull()) {
                endBatch();
                return Added.CARTRIDGE_FULL;
            }
            if (pause.getAsBoolean()) {
                endBatch();
                return Added.PAUSED;
            }
            Piece piece;
            try {
                piece = transfer.plan(limits);
            } catch (IOException e) {
                transfer.failure = e;
                return Added.SOURCE_FAILED;
            }
            if (archive == null) {
                roomBytes = ring.remainingBytes();
            } else if (piece.storedBytes() >= limits.partBytes()
                    && batchBytes + ring.offset() + piece.storedBytes() > roomBytes) {
                // If the tape ends within this piece, the others must not be lost with it.
                endBatch();
                continue;
            }
            archiveWithRoom().add(transfer, piece);
            if (transfer.failure != null) {
                return Added.SOURCE_FAILED;
            }
            if (transfer.endsWith(piece)) {
                return Added.ALL;
            }
            transfer.nextPiece++;
            transfer.nextOffset = piece.to();
        }
    }

    private TarFileWriter archiveWithRoom() throws IOException {
        if (archive != null && (ring.offset() >= limits.archiveBytes() || archive.indexBytes() >= Index.FULL_BYTES)) {
            batchBytes += ring.offset();
            batchIndexBytes += archive.indexBytes();
            batch.add(archive.finish(Filemark.IMMEDIATE));
            archive = null;
        }
        if (archive == null) {
            long id = host.random().nextNonZeroLong();
            Header header = new Header(
                    label.labelling(),
                    nextFileNumber++,
                    id,
                    writer,
                    host.clock().wallTime());
            archive = new TarFileWriter(ring, label, header);
        }
        return archive;
    }

    private void endBatch() throws IOException {
        if (archive == null) {
            return;
        }
        batch.add(archive.finish(Filemark.SYNCHRONOUS));
        archive = null;
        batch.forEach(confirmed);
        batch.clear();
        batchBytes = 0;
        batchIndexBytes = 0;
    }
}
