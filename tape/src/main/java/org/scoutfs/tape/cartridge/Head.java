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

/** Where the tape stands, by tape file and block in it, and the ways to get elsewhere. */
final class Head {
    /** What {@link #read} returns at the end of data. */
    static final int END = -1;

    private static final int LOST = -1;

    /** A drive reads so far in less time than it stops and starts. */
    private static final int NEAR_BLOCKS = 1024;

    private final Drive drive;
    private final Label label;
    private final MemorySegment buffer;
    private final boolean countsBlocks;
    private boolean locates;

    private int file = LOST;
    private long block;
    private long fileStart;

    /** Of the block before {@link #block}, if the buffer has it; else 0. */
    private int bufferedBytes;

    /** The archive whose header was found in this tape file. */
    private @Nullable TarLocation checked;

    /** @param countsBlocks whether the drive's positions are of use */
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

    /** Whether the failure is one of this spot of the tape, and not of the drive. */
    static boolean isDamage(TapeException e) {
        return e.kind() == Kind.MEDIUM_ERROR || e.kind() == Kind.BLOCK_TOO_LONG;
    }

    /** Also where the drive lost power before it had marked the end (14/03), and at the physical end (00/02). */
    static boolean isEnd(TapeException e) {
        int code = e.sense().map(Sense::code).orElse(0);
        return e.kind() == Kind.END_OF_DATA || (e.kind() == Kind.MEDIUM_ERROR && (code == 0x1403 || code == 0x0002));
    }

    Label label() {
        return label;
    }

    /** The position of the first block of this tape file, or {@link TarLocation#UNKNOWN}. */
    long fileStart() {
        return fileStart;
    }

    /** The block that was read last. */
    MemorySegment buffered() {
        return buffer.asSlice(0, bufferedBytes);
    }

    /** The tape file in which the drive says it is, or {@link Drive#UNKNOWN}. */
    long fileByDrive() throws IOException {
        return drive.position().map(Drive.Position::file).orElse(Drive.UNKNOWN);
    }

    boolean isAtStartOf(int fileNumber) {
        return file == fileNumber && block == 0;
    }

    void forget() {
        file = LOST;
        checked = null;
        bufferedBytes = 0;
    }

    /** The length of the next block, {@link Drive#FILEMARK} or {@link #END}. */
    int read() throws IOException {
        bufferedBytes = 0;
        try {
            bufferedBytes = drive.read(buffer);
        } catch (TapeException e) {
            if (e.kind() != Kind.END_OF_DATA) {
                forget();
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

    /** Goes to the start of a tape file by counting filemarks; false if the data ends before it. */
    boolean spaceTo(int fileNumber) throws IOException {
        if (isAtStartOf(fileNumber)) {
            return true;
        }
        int from = file;
        forget();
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

    /** Goes to a block of the tape file that begins at {@code start}; false if LOCATE does not get there. */
    boolean locate(int fileNumber, long start, long blockInFile) throws IOException {
        if (!locates || start < 0) {
            return false;
        }
        int from = file;
        file = LOST;
        try {
            locates = drive.locate(start + blockInFile);
        } catch (TapeException e) {
            forget();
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
            forget();
            return false;
        }
        checked = from == fileNumber && start == fileStart ? checked : null;
        file = fileNumber;
        block = blockInFile;
        fileStart = start;
        bufferedBytes = 0;
        return true;
    }

    /** Goes behind the first block of an archive, and checks that its header is there. */
    void find(TarLocation place) throws IOException {
        if (!isAtStartOf(place.fileNumber()) && locate(place.fileNumber(), place.position(), 0)) {
            try {
                if (readsHeaderOf(place)) {
                    return;
                }
            } catch (TapeException e) {
                if (!isDamage(e)) {
                    throw e;
                }
            }
            forget();
        }
        if (!spaceTo(place.fileNumber()) || !readsHeaderOf(place)) {
            forget();
            throw missing(place, "is not there");
        }
    }

    /** A block of an archive. Valid until the next call. */
    MemorySegment blockOf(TarLocation place, long number) throws IOException {
        if (!place.equals(checked) || (number < nearest() && !locate(file, fileStart, number))) {
            findOrPassHeader(place, number);
        }
        if (number - block > NEAR_BLOCKS && !locate(file, fileStart, number) && file == LOST) {
            find(place);
        }
        while (block <= number) {
            if (readTowards(place, number) != label.blockBytes()) {
                forget();
                throw missing(place, "has no block " + number + " of " + label.blockBytes() + " bytes");
            }
        }
        return buffer;
    }

    RefusedException missing(TarLocation place, String how) {
        return new RefusedException(
                Reason.ARCHIVE_MISSING,
                "cartridge " + label.barcode() + ": archive " + Line.ofId(place.id()) + " in tape file "
                        + place.fileNumber() + " " + how
                        + "; scan the cartridge, and use another copy of what it lacks");
    }

    /** The first block that can be had without going back. */
    private long nearest() {
        return bufferedBytes > 0 ? block - 1 : block;
    }

    /** An unreadable header need not cost the whole archive: the sums of its parts still tell what is right. */
    private void findOrPassHeader(TarLocation place, long number) throws IOException {
        try {
            find(place);
        } catch (TapeException e) {
            if (!isDamage(e) || number == 0 || !locate(place.fileNumber(), place.position(), number)) {
                throw e;
            }
            checked = place;
        }
    }

    /** Nor need a damaged block on the way cost the one that is wanted. */
    private int readTowards(TarLocation place, long number) throws IOException {
        boolean onTheWay = block < number;
        try {
            return read();
        } catch (TapeException e) {
            if (!isDamage(e) || !onTheWay || !locate(place.fileNumber(), fileStart, number)) {
                throw e;
            }
            checked = place;
            return read();
        }
    }

    private boolean readsHeaderOf(TarLocation place) throws IOException {
        Header header = read() > 0 ? Header.parse(buffered(), place.labelling(), place.fileNumber()) : null;
        checked = header != null && header.id() == place.id() ? place : null;
        return checked != null;
    }

    /** Notes that the tape stands at the start of this tape file. */
    void enter(int fileNumber) throws IOException {
        forget();
        fileStart = countsBlocks ? positionOf(drive) : TarLocation.UNKNOWN;
        file = fileNumber;
        block = 0;
    }
}
