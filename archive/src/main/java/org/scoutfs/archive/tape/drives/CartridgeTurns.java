package org.scoutfs.archive.tape.drives;

import java.io.IOException;
import java.io.InterruptedIOException;
import java.lang.foreign.MemorySegment;
import java.util.List;
import java.util.function.BooleanSupplier;
import org.jspecify.annotations.Nullable;
import org.scoutfs.archive.tape.cartridges.CartridgeRecord;
import org.scoutfs.archive.tape.cartridges.TapeData;
import org.scoutfs.archive.tape.cartridges.TapePiece;
import org.scoutfs.error.Reason;
import org.scoutfs.host.HostClock;
import org.scoutfs.tape.cartridge.Address;
import org.scoutfs.tape.cartridge.Cartridge;
import org.scoutfs.tape.cartridge.Label;
import org.scoutfs.tape.cartridge.Member;
import org.scoutfs.tape.library.AbsentException;
import org.scoutfs.tape.library.Library;
import org.scoutfs.tape.library.Mount;

/** Has a cartridge in a drive for long reading, and lets others have the drive in between. One thread. */
public final class CartridgeTurns implements AutoCloseable {
    /** Two drives settle whether a cartridge is damaged, and a third attempt does if it has no label. */
    private static final int MAX_DRIVES = 3;

    private final TapeData data;
    private final Library library;
    private final Label label;
    private final HostClock clock;
    private final BooleanSupplier stop;
    private @Nullable Turn turn;

    private record Turn(Mount mount, CartridgeReader reader, long sinceNanos) {}

    /** Loads nothing yet. */
    public CartridgeTurns(TapeData data, Library library, Label label, HostClock clock, BooleanSupplier stop) {
        this.data = data;
        this.library = library;
        this.label = label;
        this.clock = clock;
        this.stop = stop;
    }

    TapeData data() {
        return data;
    }

    public boolean isStopped() {
        return stop.getAsBoolean();
    }

    public Label label() {
        return label;
    }

    /** Waits for a drive if it has none. */
    public Mount mount() throws IOException {
        return turn().mount;
    }

    /** Waits for a drive if it has none. Damage makes the cartridge suspect. */
    public CartridgeReader reader() throws IOException {
        return turn().reader;
    }

    private Turn turn() throws IOException {
        if (turn != null) {
            return turn;
        }
        requireEnabled();
        return begin(library.mount(label.barcode(), stop));
    }

    /** Begins a turn together with another cartridge, whose mount is the caller's. */
    public Mount mountBeside(String barcode) throws IOException {
        close();
        requireEnabled();
        List<Mount> both = library.mountBoth(barcode, label.barcode(), stop);
        begin(both.getLast());
        return both.getFirst();
    }

    private void requireEnabled() throws IOException {
        CartridgeRecord record = data.cartridges().get(label.barcode());
        if (record != null && record.state() == CartridgeRecord.State.DISABLED) {
            throw new AbsentException(
                    label.barcode(),
                    "cartridge " + label.barcode() + " is disabled; 'scoutfs tape close' lets it be read again");
        }
    }

    @FunctionalInterface
    private interface Reading {
        void with(CartridgeReader reader) throws IOException;
    }

    /**
     * As {@link CartridgeReader#read(TapePiece, Member.Part, MemorySegment)}. After a read error it tries another
     * drive.
     */
    public void read(TapePiece piece, Member.Part part, MemorySegment to) throws IOException {
        inAnyDrive(reader -> reader.read(piece, part, to));
    }

    void readIndex(Address archive) throws IOException {
        inAnyDrive(reader -> reader.readIndex(archive));
    }

    private void inAnyDrive(Reading reading) throws IOException {
        for (int drives = 1; ; drives++) {
            try {
                reading.with(reader());
                return;
            } catch (DoubtedDriveException e) {
                close();
                if (drives == MAX_DRIVES) {
                    throw e;
                }
            }
        }
    }

    /**
     * Reads the label of whichever cartridge has a barcode. After a read error it tries another drive.
     *
     * @throws IOException of which {@link CartridgeReader#isDamage} holds if it has no label that can be read
     */
    public static Label labelOf(Library library, String barcode, BooleanSupplier stop) throws IOException {
        for (int drives = 1; ; drives++) {
            try (Mount mount = library.mount(barcode, stop)) {
                try {
                    Label label = Cartridge.labelIn(mount.drive());
                    mount.noteRead();
                    return label;
                } catch (IOException e) {
                    mount.failed(e);
                    if (!CartridgeReader.isMediumError(e) || mount.confirmsDamage()) {
                        throw e;
                    }
                    if (drives == MAX_DRIVES) {
                        throw new DoubtedDriveException(mount, Reason.of(e));
                    }
                }
            }
        }
    }

    private Turn begin(Mount mount) {
        turn = new Turn(mount, new CartridgeReader(data, mount, label, true), clock.nanoTime());
        return turn;
    }

    /** Whether it has had the drive for long, and others have waited as long. Then {@link #close} lets them in. */
    public boolean isOver() {
        return turn != null
                && clock.nanoTime() - turn.sinceNanos >= CartridgeWriter.TURN_NANOS
                && turn.mount.othersWaitNanos() >= CartridgeWriter.TURN_NANOS;
    }

    /**
     * Reads a member, and compares its sums. Before that it gives way, if its turn is over.
     *
     * @param buffer has room for a part
     * @throws DamagedObjectException if the cartridge does not have its bytes
     */
    public void check(TapePiece piece, MemorySegment buffer) throws IOException {
        if (stop.getAsBoolean()) {
            throw new InterruptedIOException("it was stopped");
        }
        if (isOver()) {
            close();
        }
        for (Member.Part part : piece.member().parts()) {
            read(piece, part, buffer);
        }
    }

    /** Ends the turn. The next use begins another. */
    @Override
    public void close() {
        Turn ended = turn;
        turn = null;
        if (ended != null) {
            ended.mount.close();
        }
    }
}
