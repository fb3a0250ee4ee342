package org.scoutfs.archive.tape;

import java.io.IOException;
import java.io.InterruptedIOException;
import java.io.UncheckedIOException;
import java.util.BitSet;
import java.util.List;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;
import org.scoutfs.common.value.ByteSizes;
import org.scoutfs.error.Reason;
import org.scoutfs.tape.cartridge.Cartridge;
import org.scoutfs.tape.cartridge.Label;
import org.scoutfs.tape.cartridge.TapeFile;
import org.scoutfs.tape.cartridge.TarFile;
import org.scoutfs.tape.cartridge.TarLocation;
import org.scoutfs.tape.device.TapeException;
import org.scoutfs.tape.library.Mount;

/**
 * Reads the tape files of a cartridge, records the tar files that the store lacks, and makes the cartridge suspect if
 * it finds damage. Not thread-safe.
 */
public final class CartridgeScan {
    /** The number of consecutive drive failures after which the scan fails. */
    private static final int MAX_FAILURES = 4;

    private final Consumer<String> progress;
    private final TapeData data;
    private final CartridgeTurns turns;
    private final Label label;
    private final Consumer<String> report;

    /** The numbers of the tape files that were read without damage and match what the store has recorded. */
    private final BitSet sound = new BitSet();

    private TarLocation last;
    private int next;
    private long bytes;
    private int recorded;
    private int problems;

    /** Thrown to break out of {@link Cartridge#scan}. It has a cause if the warm place has failed. */
    private static final class Break extends RuntimeException {
        private static final long serialVersionUID = 1L;

        Break(@Nullable IOException cause) {
            super(cause);
        }
    }

    /**
     * @param after the scan begins after this tar file
     * @param report receives one line for each damage that is found
     */
    public CartridgeScan(CartridgeTurns turns, TarLocation after, Consumer<String> report, Consumer<String> progress) {
        this.report = report;
        this.progress = progress;
        this.data = turns.data();
        this.turns = turns;
        this.label = turns.label();
        this.last = after;
        this.next = after.fileNumber() + 1;
    }

    /**
     * Scans to the end of the cartridge.
     *
     * @throws IOException if the drive or the warm place fails, which says nothing about the cartridge
     */
    public void run() throws IOException {
        for (int failures = 0; ; turns.close()) {
            if (turns.isStopped()) {
                throw new InterruptedIOException("stopped");
            }
            Mount mount = turns.mount();
            int first = next;
            CartridgeRecord _ = data.cartridges().require(label);
            try {
                scan(mount);
                return;
            } catch (Break e) {
                if (e.getCause() instanceof IOException cause) {
                    throw cause;
                }
            } catch (IOException e) {
                mount.failed(e);
                if (CartridgeReader.isDamage(e) && (!CartridgeReader.isMediumError(e) || mount.confirmsDamage())) {
                    damaged(Reason.of(e));
                    return;
                }
                failures = next > first ? 1 : failures + 1;
                if (failures == MAX_FAILURES) {
                    throw e;
                }
            }
        }
    }

    private void scan(Mount mount) throws IOException {
        try {
            open(mount).scan(last, file -> visit(mount, file));
        } catch (UncheckedIOException e) {
            throw e.getCause();
        }
    }

    private Cartridge open(Mount mount) throws IOException {
        try {
            Cartridge cartridge = Cartridge.open(mount.drive(), label.store());
            mount.noteRead();
            return cartridge;
        } catch (TapeException e) {
            if (!CartridgeReader.isDamage(e)) {
                throw e;
            }
            mount.failed(e);
            CartridgeReader.requireCartridgeAtFault(mount, Reason.of(e));
            damaged("its label: " + Reason.of(e));
            return Cartridge.openWithoutLabel(mount.drive(), label);
        }
    }

    private void visit(Mount mount, TapeFile file) {
        if (file.number() >= next && file.state() == TapeFile.State.DAMAGED && !mount.confirmsDamage()) {
            throw new UncheckedIOException(
                    new DoubtedDriveException(mount, "tape file " + file.number() + ": " + file.problem()));
        }
        try {
            // Skips tape files that were already compared: after a drive failure, the scan meets damaged ones a second
            // time.
            if (file.number() >= next) {
                compareWithStore(file);
                next = file.number() + 1;
            }
        } catch (IOException e) {
            throw new Break(e);
        }
        TarFile tarFile = file.tarFile();
        if (tarFile != null && sound.get(file.number())) {
            last = tarFile.location();
        }
        // The scan gives up the drive only after a tar file whose header it can find again, because it resumes there.
        if (turns.isStopped() || last.fileNumber() == file.number() && turns.isOver()) {
            throw new Break(null);
        }
    }

    private void compareWithStore(TapeFile file) throws IOException {
        CartridgeRecord record = data.cartridges().require(label);
        TarFile found = file.tarFile();
        TarFile known = data.tarFile(label, file.number());
        boolean behind = file.number() > record.last().fileNumber();
        if (file.state() == TapeFile.State.TORN && known == null && behind) {
            return;
        }
        String problem = file.problem();
        if (found != null && known != null && !isSame(found, known)) {
            problem = "it holds a different tar file than the store has recorded";
        } else if (found != null) {
            boolean misplaced =
                    known != null && problem.isEmpty() && hasWrongLocation(known.location(), found.location());
            if (known == null || behind || misplaced) {
                recorded += known == null || misplaced ? 1 : 0;
                data.record(label, List.of(known == null || misplaced ? found : known));
            } else {
                data.recordPieces(label, known);
            }
            bytes += found.location().blocks() * label.blockBytes();
        }
        if (problem.isEmpty()) {
            sound.set(file.number());
        } else {
            damaged("tape file " + file.number() + ": " + problem);
        }
        progress.accept(label.barcode() + ": read " + ByteSizes.humanSpaced(bytes) + ", tape file " + file.number()
                + " of " + Math.max(file.number(), record.last().fileNumber()));
    }

    private static boolean isSame(TarFile one, TarFile other) {
        return one.location().id() == other.location().id() && one.members().equals(other.members());
    }

    /**
     * Returns whether the stored position or length of a tar file is wrong. No checksum protects the line that holds
     * them.
     */
    private static boolean hasWrongLocation(TarLocation known, TarLocation found) {
        return known.blocks() != found.blocks()
                || found.position() != TarLocation.UNKNOWN && known.position() != found.position();
    }

    public void damaged(String why) throws IOException {
        problems++;
        report.accept("cartridge " + label.barcode() + ": " + why);
        data.cartridges().change(label, record -> record.failed(why).with(CartridgeRecord.State.SUSPECT));
    }

    public boolean isSound(int fileNumber) {
        return sound.get(fileNumber);
    }

    /** Returns the number of the first tape file that the scan has not reached. */
    public int end() {
        return next;
    }

    public boolean hasProblems() {
        return problems > 0;
    }

    public long bytes() {
        return bytes;
    }

    /** Returns the number of indexes that the store lacked and the scan has recorded. */
    public int recorded() {
        return recorded;
    }
}
