package org.scoutfs.archive.tape.drives;

import java.io.IOException;
import java.io.InterruptedIOException;
import java.io.UncheckedIOException;
import java.util.BitSet;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;
import org.scoutfs.archive.tape.cartridges.CartridgeRecord;
import org.scoutfs.archive.tape.cartridges.TapeData;
import org.scoutfs.cli.value.ByteSizes;
import org.scoutfs.error.Reason;
import org.scoutfs.tape.cartridge.Cartridge;
import org.scoutfs.tape.cartridge.Label;
import org.scoutfs.tape.cartridge.TapeFile;
import org.scoutfs.tape.cartridge.TarFile;
import org.scoutfs.tape.cartridge.TarLocation;
import org.scoutfs.tape.device.TapeException;
import org.scoutfs.tape.library.Mount;

/**
 * Reads tape files, records the archives that the store lacks, and makes the cartridge suspect at damage. One thread.
 */
public final class CartridgeScan {
    /** In a row, of the drive. */
    private static final int MAX_FAILURES = 4;

    private final Consumer<String> progress;
    private final TapeData data;
    private final CartridgeTurns turns;
    private final Label label;
    private final Consumer<String> report;

    /** Tape files that are as the store has them. */
    private final BitSet sound = new BitSet();

    private TarLocation last;
    private int next;
    private long bytes;
    private int recorded;
    private int problems;

    /** Leaves {@link Cartridge#scan}; with a cause if the warm place has failed. */
    private static final class Break extends RuntimeException {
        private static final long serialVersionUID = 1L;

        Break(@Nullable IOException cause) {
            super(cause);
        }
    }

    /**
     * @param after it begins behind this archive
     * @param report gets a line for each damage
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

    /** @throws IOException if the drive or the warm place fails, which says nothing about the cartridge */
    public void run() throws IOException {
        for (int failures = 0; ; turns.close()) {
            if (turns.isStopped()) {
                throw new InterruptedIOException("stopped");
            }
            Mount mount = turns.mount();
            int first = next;
            CartridgeRecord _ = record();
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

    private CartridgeRecord record() throws IOException {
        CartridgeRecord record = data.cartridges().get(label.barcode());
        if (record == null || !record.label().equals(label)) {
            throw new IOException("the cartridge " + label.barcode() + " was labelled anew or retired meanwhile");
        }
        return record;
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
            CartridgeReader.requireSettled(mount, Reason.of(e));
            damaged("its label: " + Reason.of(e));
            return Cartridge.assume(mount.drive(), label);
        }
    }

    private void visit(Mount mount, TapeFile file) {
        if (file.number() >= next && file.state() == TapeFile.State.DAMAGED && !mount.confirmsDamage()) {
            throw new UncheckedIOException(
                    new DoubtedDriveException(mount, "tape file " + file.number() + ": " + file.problem()));
        }
        try {
            // After a failure of the drive, damaged files come again.
            if (file.number() >= next) {
                judge(file);
                next = file.number() + 1;
            }
        } catch (IOException e) {
            throw new Break(e);
        }
        TarFile archive = file.archive();
        if (archive != null && sound.get(file.number())) {
            last = archive.place();
        }
        // It goes on only behind an archive whose header can be found again.
        if (turns.isStopped() || last.fileNumber() == file.number() && turns.isOver()) {
            throw new Break(null);
        }
    }

    private void judge(TapeFile file) throws IOException {
        CartridgeRecord record = record();
        TarFile found = file.archive();
        TarFile known = data.archive(label, file.number());
        boolean behind = file.number() > record.last().fileNumber();
        if (file.state() == TapeFile.State.TORN && known == null && behind) {
            return;
        }
        String problem = file.problem();
        if (found != null && known != null && !isSame(found, known)) {
            problem = "it has another archive than the store has recorded";
        } else if (found != null) {
            boolean misplaced = known != null && problem.isEmpty() && isMisplaced(known.place(), found.place());
            if (known == null || behind || misplaced) {
                recorded += known == null || misplaced ? 1 : 0;
                data.record(label, known == null || misplaced ? found : known);
            } else {
                data.recordPieces(label, known);
            }
            bytes += found.place().blocks() * label.blockBytes();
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
        return one.place().id() == other.place().id() && one.members().equals(other.members());
    }

    /** No checksum covers the line with position and length. */
    private static boolean isMisplaced(TarLocation known, TarLocation found) {
        return known.blocks() != found.blocks()
                || found.position() != TarLocation.UNKNOWN && known.position() != found.position();
    }

    public void damaged(String why) throws IOException {
        problems++;
        report.accept("cartridge " + label.barcode() + ": " + why);
        data.cartridges().change(label, record -> record.failed(why).atLeast(CartridgeRecord.State.SUSPECT));
    }

    public boolean isSound(int fileNumber) {
        return sound.get(fileNumber);
    }

    /** The first tape file that it has not met. */
    public int end() {
        return next;
    }

    public boolean hasProblems() {
        return problems > 0;
    }

    public long bytes() {
        return bytes;
    }

    /** How many indexes the store lacked. */
    public int recorded() {
        return recorded;
    }
}
