package org.scoutfs.tape.cartridge;

import java.io.IOException;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;
import org.scoutfs.tape.cartridge.TapeFile.State;
import org.scoutfs.tape.device.Drive;
import org.scoutfs.tape.device.TapeException;

/**
 * Reads one tape file to its end, skipping damage as far as the drive allows, and determines its
 * {@link TapeFile.State}.
 */
final class FileScan {
    /**
     * The number of bad blocks after which the rest of a tape file is skipped. A drive may retry each bad block for
     * many minutes.
     */
    private static final int MAX_ERRORS = 16;

    private final Head head;
    private final int number;
    private final long labelling;
    private final long start;
    private final IndexFinder finder;
    private @Nullable Header header;
    private boolean foreign;
    private long blocks;
    private int errors;
    private String problem = "";

    private FileScan(Head head, int number) {
        this.head = head;
        this.number = number;
        this.labelling = head.label().labelling();
        this.start = head.fileStart();
        this.finder = new IndexFinder(labelling, number);
    }

    /** Scans all remaining tape files. The tape must be at the start of the first one. */
    static void toEnd(Head head, int first, Consumer<TapeFile> found) throws IOException {
        boolean more = true;
        for (int number = first; more; number++) {
            FileScan scan = new FileScan(head, number);
            more = scan.readToNextFile();
            if (more || scan.blocks > 0) {
                found.accept(scan.classify(more));
            }
        }
    }

    /** Scans the tape file that starts at the current position. Returns null at the end of data. */
    static @Nullable TapeFile one(Head head, int number) throws IOException {
        FileScan scan = new FileScan(head, number);
        boolean finished = scan.readToNextFile();
        return finished || scan.blocks > 0 ? scan.classify(finished) : null;
    }

    /** Reads up to the start of the next tape file. Returns false if the data ends first. */
    private boolean readToNextFile() throws IOException {
        while (true) {
            int length;
            try {
                length = head.read();
            } catch (TapeException e) {
                note(e);
                long file = errors < MAX_ERRORS && head.locate(number, start, blocks) ? head.fileByDrive() : -1;
                if (file == number) {
                    continue;
                }
                if (file == number + 1) {
                    // The unreadable block was the filemark.
                    blocks--;
                    head.enter(number + 1);
                    return true;
                }
                head.forgetPosition();
                head.locate(number, start, 0);
                return head.spaceTo(number + 1);
            }
            if (length <= 0) {
                return length == Drive.FILEMARK;
            }
            if (blocks++ == 0) {
                header = Header.parse(head.buffered(), labelling, number);
                foreign = header == null;
            }
            finder.add(head.buffered());
        }
    }

    private void note(TapeException e) throws TapeException {
        if (!Head.isDamage(e)) {
            throw e;
        }
        foreign |= e.kind() == TapeException.Kind.BLOCK_TOO_LONG;
        if (errors++ == 0) {
            problem = "block " + blocks + ": " + e.getMessage();
        }
        blocks++;
    }

    private TapeFile classify(boolean finished) {
        TarFile tarFile = tarFile();
        if (tarFile == null && (foreign || (blocks == 0 && errors == 0))) {
            return new TapeFile(number, State.FOREIGN, null, "it is not a tar file of this cartridge");
        }
        // A tar file that has its index and a bad block is not torn: the bad block may be just its filemark.
        if (!finished && (tarFile == null || errors == 0)) {
            return new TapeFile(number, State.TORN, null, "the data ends after " + blocks + " blocks");
        }
        if (errors > 0) {
            return new TapeFile(number, State.DAMAGED, tarFile, problem);
        }
        if (tarFile == null) {
            return new TapeFile(number, State.DAMAGED, null, "it has no sound index");
        }
        return finder.isIntact()
                ? new TapeFile(number, State.SOUND, tarFile, "")
                : new TapeFile(number, State.DAMAGED, tarFile, "its bytes are not those that were written");
    }

    private @Nullable TarFile tarFile() {
        Index index = finder.index();
        if (index == null || (header != null && header.id() != index.header().id())) {
            return null;
        }
        Header own = index.header();
        return new TarFile(
                new TarLocation(labelling, number, own.id(), start, blocks),
                own.writer(),
                own.written(),
                index.members());
    }
}
