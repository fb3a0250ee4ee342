package org.scoutfs.tape.cartridge;

import java.io.IOException;
import java.lang.foreign.Arena;
import java.lang.foreign.MemorySegment;
import org.jspecify.annotations.Nullable;
import org.scoutfs.tape.cartridge.RefusedException.Reason;
import org.scoutfs.tape.device.Drive;
import org.scoutfs.tape.device.TapeException;
import org.scoutfs.tape.device.TapeException.Kind;
import org.scoutfs.tape.scsi.Sense;

/** Tracks the position of the tape, as a tape file and a block in it, and moves the tape to other positions. */
final class Head {
    /** What {@link #read} returns at the end of data. */
    static final int END = -1;

    private static final int LOST = -1;

    /**
     * The distance up to which blocks are read and discarded, because that is faster than stopping the drive and
     * seeking.
     */
    private static final int NEAR_BLOCKS = 1024;

    private final Drive drive;
    private final Label label;
    private final MemorySegment buffer;
    private final boolean countsBlocks;
    private boolean locates;

    private int file = LOST;
    private long block;
    private long fileStart;

    /** The length of the block before {@link #block} if that block is in the buffer; otherwise 0. */
    private int bufferedBytes;

    /** The tar file whose header was found in the current tape file; null if none was. */
    private @Nullable TarLocation checked;

    /** @param countsBlocks whether the drive reports usable block positions */
    Head(Drive drive, Label label, boolean countsBlocks) {
        this.drive = drive;
        this.label = label;
        this.buffer = Arena.ofAuto().allocate(label.blockBytes(), 4096);
        this.countsBlocks = countsBlocks;
        this.locates = countsBlocks;
    }

    static long positionOf(Drive drive) throws IOException {
        return drive.position().map(Drive.Position::block).orElse(TarLocation.UNKNOWN);
    }

    /** Returns whether a failure is caused by this spot of the tape, and not by the drive. */
    static boolean isDamage(TapeException e) {
        return e.kind() == Kind.MEDIUM_ERROR || e.kind() == Kind.BLOCK_TOO_LONG;
    }

    /**
     * Returns whether a failure means the end of data. That includes an end that the drive did not mark because it lost
     * power (14/03), and the physical end of the tape (00/02).
     */
    static boolean isEnd(TapeException e) {
        int code = e.sense().map(Sense::code).orElse(0);
        return e.kind() == Kind.END_OF_DATA || (e.kind() == Kind.MEDIUM_ERROR && (code == 0x1403 || code == 0x0002));
    }

    Label label() {
        return label;
    }

    /** Returns the position of the first block of the current tape file, or {@link TarLocation#UNKNOWN}. */
    long fileStart() {
        return fileStart;
    }

    /** The block that was read last. */
    MemorySegment buffered() {
        return buffer.asSlice(0, bufferedBytes);
    }

    /** Returns the number of the current tape file as the drive reports it, or {@link Drive#UNKNOWN}. */
    long fileByDrive() throws IOException {
        return drive.position().map(Drive.Position::file).orElse(Drive.UNKNOWN);
    }

    boolean isAtStartOf(int fileNumber) {
        return file == fileNumber && block == 0;
    }

    void forgetPosition() {
        file = LOST;
        checked = null;
        bufferedBytes = 0;
    }

    /** Reads the next block. Returns its length, {@link Drive#FILEMARK} or {@link #END}. */
    int read() throws IOException {
        bufferedBytes = 0;
        try {
            bufferedBytes = drive.read(buffer);
        } catch (TapeException e) {
            if (e.kind() != Kind.END_OF_DATA) {
                forgetPosition();
            }
            if (isEnd(e)) {
                return END;
            }
            throw e;
        }
        if (bufferedBytes == Drive.FILEMARK) {
            enter(file + 1);
        } else {
            block++;
        }
        return bufferedBytes;
    }

    /** Moves to the start of a tape file by counting filemarks. Returns false if the data ends before it. */
    boolean spaceTo(int fileNumber) throws IOException {
        if (isAtStartOf(fileNumber)) {
            return true;
        }
        int from = file;
        forgetPosition();
        if (from == LOST || from >= fileNumber) {
            drive.rewind();
            from = 0;
        }
        try {
            drive.spaceFilemarks(fileNumber - from);
        } catch (TapeException e) {
            if (isEnd(e)) {
                return false;
            }
            throw e;
        }
        enter(fileNumber);
        return true;
    }

    /**
     * Moves to a block of the tape file that begins at {@code start}. Returns false if the LOCATE command does not get
     * there.
     */
    boolean locate(int fileNumber, long start, long blockInFile) throws IOException {
        if (!locates || start < 0) {
            return false;
        }
        int from = file;
        file = LOST;
        try {
            locates = drive.locate(start + blockInFile);
        } catch (TapeException e) {
            forgetPosition();
            if (isEnd(e) || isDamage(e)) {
                return false;
            }
            throw e;
        }
        if (!locates) {
            file = from;
            return false;
        }
        if (positionOf(drive) != start + blockInFile) {
            forgetPosition();
            return false;
        }
        checked = from == fileNumber && start == fileStart ? checked : null;
        file = fileNumber;
        block = blockInFile;
        fileStart = start;
        bufferedBytes = 0;
        return true;
    }

    /** Moves to a tar file, reads its first block, and checks that it holds the expected header. */
    void find(TarLocation location) throws IOException {
        if (!isAtStartOf(location.fileNumber()) && locate(location.fileNumber(), location.position(), 0)) {
            try {
                if (readsHeaderOf(location)) {
                    return;
                }
            } catch (TapeException e) {
                if (!isDamage(e)) {
                    throw e;
                }
            }
            forgetPosition();
        }
        if (!spaceTo(location.fileNumber()) || !readsHeaderOf(location)) {
            forgetPosition();
            throw missing(location, "is not there");
        }
    }

    /** Returns one block of a tar file. The buffer is valid until the next call. */
    MemorySegment blockOf(TarLocation location, long number) throws IOException {
        if (!location.equals(checked) || (number < nearest() && !locate(file, fileStart, number))) {
            findOrSkipHeader(location, number);
        }
        if (number - block > NEAR_BLOCKS && !locate(file, fileStart, number) && file == LOST) {
            find(location);
        }
        while (block <= number) {
            if (readTowards(location, number) != label.blockBytes()) {
                forgetPosition();
                throw missing(location, "has no block " + number + " of " + label.blockBytes() + " bytes");
            }
        }
        return buffer;
    }

    RefusedException missing(TarLocation location, String how) {
        return new RefusedException(
                Reason.ARCHIVE_MISSING,
                "cartridge " + label.barcode() + ": tar file " + Line.ofId(location.id()) + " in tape file "
                        + location.fileNumber() + " " + how
                        + "; scan the cartridge, and use another copy of what it lacks");
    }

    /** Returns the number of the first block that is available without moving the tape backwards. */
    private long nearest() {
        return bufferedBytes > 0 ? block - 1 : block;
    }

    /**
     * Finds a tar file, or moves straight to the wanted block if its header is unreadable. The checksums of the parts
     * still show whether the data is right.
     */
    private void findOrSkipHeader(TarLocation location, long number) throws IOException {
        try {
            find(location);
        } catch (TapeException e) {
            if (!isDamage(e) || number == 0 || !locate(location.fileNumber(), location.position(), number)) {
                throw e;
            }
            checked = location;
        }
    }

    /**
     * Reads the next block. If a block before the wanted one is damaged, moves straight to the wanted block and reads
     * that.
     */
    private int readTowards(TarLocation location, long number) throws IOException {
        boolean onTheWay = block < number;
        try {
            return read();
        } catch (TapeException e) {
            if (!isDamage(e) || !onTheWay || !locate(location.fileNumber(), fileStart, number)) {
                throw e;
            }
            checked = location;
            return read();
        }
    }

    private boolean readsHeaderOf(TarLocation location) throws IOException {
        Header header = read() > 0 ? Header.parse(buffered(), location.labelling(), location.fileNumber()) : null;
        checked = header != null && header.id() == location.id() ? location : null;
        return checked != null;
    }

    /** Notes that the tape is at the start of the given tape file. */
    void enter(int fileNumber) throws IOException {
        forgetPosition();
        fileStart = countsBlocks ? positionOf(drive) : TarLocation.UNKNOWN;
        file = fileNumber;
        block = 0;
    }
}
