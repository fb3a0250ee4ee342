package org.scoutfs.tape.cartridge;

import java.io.IOException;
import java.lang.foreign.Arena;
import java.lang.foreign.MemorySegment;
import org.scoutfs.tape.cartridge.RefusedException.Reason;
import org.scoutfs.tape.device.Drive;
import org.scoutfs.tape.device.TapeException;
import org.scoutfs.tape.device.TapeException.Kind;

/** Reads and writes tape file 0, the label that says which store owns the cartridge. */
final class LabelFile {
    private final Drive drive;

    LabelFile(Drive drive) {
        this.drive = drive;
    }

    Label read() throws IOException {
        drive.awaitReady();
        drive.useVariableBlocks();
        MemorySegment buffer = Arena.ofAuto().allocate(maxBlockBytes(), 4096);
        drive.rewind();
        return readLabel(buffer);
    }

    /** Reads the label and checks its store. Leaves the tape at the start of tape file 1. */
    Head open(String store) throws IOException {
        Label label = read();
        if (!label.store().equals(store)) {
            throw refused(
                    Reason.OTHER_STORE,
                    "is " + label.barcode() + " of store " + label.store() + ", not of " + Line.ofText(store)
                            + "; take another");
        }
        long before = Head.positionOf(drive);
        readFilemark(Arena.ofAuto().allocate(label.blockBytes(), 4096));
        Head head = new Head(drive, label, before != TarLocation.UNKNOWN && Head.positionOf(drive) == before + 1);
        head.enter(1);
        return head;
    }

    void requireBlank(String store) throws IOException {
        Label found;
        try {
            found = open(store).label();
        } catch (RefusedException e) {
            if (e.reason() != Reason.BLANK && e.reason() != Reason.TORN_LABEL) {
                throw e;
            }
            if (drive.isPartitioned()) {
                throw refused(
                        Reason.PARTITIONED,
                        "has partitions, like an LTFS cartridge, so only a small part could be used;"
                                + " 'scoutfs tape label --force' formats it, which erases all its data");
            }
            return;
        }
        throw refused(Reason.ALREADY_LABELLED, "is labelled already, as " + found.barcode() + "; take a blank one");
    }

    void requireWritable() throws IOException {
        if (drive.isWriteProtected()) {
            throw refused(Reason.WRITE_PROTECTED, "is write protected; move its tab, or take another");
        }
    }

    /** Writes a label like {@link #write}, but first formats the cartridge if it has partitions. */
    Head overwrite(Label label) throws IOException {
        requireWritable();
        if (drive.isPartitioned()) {
            drive.format();
        }
        return write(label);
    }

    Head write(Label label) throws IOException {
        requireWritable();
        if (label.blockBytes() > maxBlockBytes()) {
            throw new IOException(drive.name() + " takes blocks of at most " + maxBlockBytes() + " bytes, not of "
                    + label.blockBytes() + "; label with a smaller block size");
        }
        drive.rewind();
        drive.write(MemorySegment.ofArray(label.block()));
        drive.writeFilemark();
        Head head = open(label.store());
        if (!head.label().equals(label)) {
            throw refused(Reason.OTHER_LABELLING, "does not have the label that was just written; check the drive");
        }
        return head;
    }

    private Label readLabel(MemorySegment buffer) throws IOException {
        int length;
        try {
            length = drive.read(buffer);
        } catch (TapeException e) {
            if (e.kind() == Kind.BLOCK_TOO_LONG) {
                throw foreign("begins with a block of more than " + buffer.byteSize() + " bytes");
            }
            if (e.kind() != Kind.END_OF_DATA && !isNeverWritten(e)) {
                throw e;
            }
            throw endsAtBeginning()
                    ? refused(Reason.BLANK, "is blank; label it")
                    : foreign("seems blank at its beginning, but has data further on");
        }
        Label label = Label.parse(buffer.asSlice(0, length));
        if (label == null || label.blockBytes() != length) {
            throw foreign("does not begin with a label of ScoutFS");
        }
        return label;
    }

    /**
     * Returns whether the end of data is at the beginning of the tape. This is the second proof that a cartridge is
     * blank, after the first read has found no data.
     */
    private boolean endsAtBeginning() throws IOException {
        drive.rewind();
        long beginning = Head.positionOf(drive);
        try {
            drive.spaceToEnd();
        } catch (TapeException e) {
            // Not finding the end of data is no failure here, because a tape that was never written has no mark for it.
            if (e.kind() != Kind.END_OF_DATA && !isNeverWritten(e)) {
                throw e;
            }
        }
        return Head.positionOf(drive) == beginning;
    }

    /**
     * Returns whether a failure means that the tape is new. HP's early drives report that as medium error 3/14/03,
     * which counts only if the drive is still at position 0.
     */
    private boolean isNeverWritten(TapeException e) throws IOException {
        return e.sense().filter(sense -> sense.number().equals("3/14/03")).isPresent() && Head.positionOf(drive) == 0;
    }

    private void readFilemark(MemorySegment buffer) throws IOException {
        try {
            if (drive.read(buffer) == Drive.FILEMARK) {
                return;
            }
        } catch (TapeException e) {
            if (Head.isEnd(e)) {
                throw refused(Reason.TORN_LABEL, "has a label that was not finished; label it again");
            }
            if (e.kind() != Kind.BLOCK_TOO_LONG) {
                throw e;
            }
        }
        throw foreign("has other data where the filemark of its label belongs");
    }

    private int maxBlockBytes() throws IOException {
        return Math.min(Label.MAX_BLOCK_BYTES, drive.blockLimits().maxBytes());
    }

    private RefusedException foreign(String found) {
        return refused(
                Reason.FOREIGN_DATA,
                found + "; take another, or erase it with 'scoutfs tape label --force' if its data is not needed");
    }

    private RefusedException refused(Reason reason, String text) {
        return new RefusedException(reason, "the cartridge in " + drive.name() + " " + text);
    }
}
