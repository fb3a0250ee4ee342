package org.scoutfs.archive.tape;

import java.io.IOException;
import java.io.InterruptedIOException;
import java.lang.foreign.MemorySegment;
import java.nio.ByteBuffer;
import java.util.List;
import java.util.function.BooleanSupplier;
import org.jspecify.annotations.Nullable;
import org.scoutfs.error.Reason;
import org.scoutfs.host.HostClock;
import org.scoutfs.tape.cartridge.Address;
import org.scoutfs.tape.cartridge.Cartridge;
import org.scoutfs.tape.cartridge.Label;
import org.scoutfs.tape.cartridge.Member;
import org.scoutfs.tape.library.AbsentException;
import org.scoutfs.tape.library.Library;
import org.scoutfs.tape.library.Mount;

/**
 * Keeps a cartridge in a drive for a long read, in turns: between two turns, other work can use the drive. Not
 * thread-safe.
 */
public final class CartridgeTurns implements AutoCloseable {
    /**
     * The maximum number of drives that are tried after read errors. Two drives decide whether a cartridge is damaged;
     * a third attempt is needed if it has no label.
     */
    private static final int MAX_DRIVES = 3;

    private final TapeData data;
    private final Library library;
    private final Label label;
    private final HostClock clock;
    private final BooleanSupplier stop;
    private @Nullable Turn turn;
    private boolean loadsDisabled;
    private MemorySegment buffer = MemorySegment.NULL;

    private record Turn(Mount mount, CartridgeReader reader, long sinceNanos) {}

    /** Does not load the cartridge yet. */
    public CartridgeTurns(TapeData data, Library library, Label label, HostClock clock, BooleanSupplier stop) {
        this.data = data;
        this.library = library;
        this.label = label;
        this.clock = clock;
        this.stop = stop;
    }

    /**
     * Sets whether a disabled cartridge is loaded too. A restore does that, because any cartridge may have the newest
     * files.
     */
    public CartridgeTurns evenIfDisabled(boolean loads) {
        loadsDisabled = loads;
        return this;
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

    /** Returns the mount of the current turn. If there is none, waits for a drive and begins a turn. */
    public Mount mount() throws IOException {
        return turn().mount;
    }

    /**
     * Returns the reader of the current turn, and waits for a drive if necessary. Damage that the reader finds makes
     * the cartridge suspect.
     */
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

    /**
     * Begins a turn and mounts a second cartridge at the same time. Returns the second mount, which the caller must
     * close.
     */
    public Mount mountBeside(String barcode) throws IOException {
        close();
        requireEnabled();
        List<Mount> both = library.mountBoth(barcode, label.barcode(), stop);
        begin(both.getLast());
        return both.getFirst();
    }

    private void requireEnabled() throws IOException {
        CartridgeRecord record = data.cartridges().get(label.barcode());
        if (!loadsDisabled && record != null && record.is(CartridgeRecord.State.DISABLED)) {
            throw new AbsentException(
                    label.barcode(),
                    "cartridge " + label.barcode()
                            + " is disabled; 'scoutfs tape set --state closed' lets it be read again");
        }
    }

    @FunctionalInterface
    private interface Reading {
        void with(CartridgeReader reader) throws IOException;
    }

    void readIndex(Address tarFile) throws IOException {
        giveWay();
        inAnyDrive(reader -> reader.readIndex(tarFile));
    }

    /** Tries another drive after a read error. */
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
     * Reads the label of the cartridge with this barcode, whichever store it belongs to. Tries another drive after a
     * read error.
     *
     * @throws IOException if there is no readable label; {@link CartridgeReader#isDamage} is then true for the
     *     exception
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

    /**
     * Returns whether this turn has lasted the maximum time, and other work has waited as long. The caller should then
     * call {@link #close} to free the drive.
     */
    public boolean isOver() {
        return turn != null
                && clock.nanoTime() - turn.sinceNanos >= CartridgeWriter.TURN_NANOS
                && turn.mount.othersWaitNanos() >= CartridgeWriter.TURN_NANOS;
    }

    /**
     * Reads a member and verifies its checksums. If the turn is over, first lets other work use the drive.
     *
     * @throws DamagedObjectException if the member on the cartridge is damaged
     */
    void check(TapePiece piece) throws IOException {
        read(piece, _ -> {});
    }

    /** Receives the bytes of one part, which are valid during the call. */
    @FunctionalInterface
    interface Sink {
        void write(ByteBuffer part) throws IOException;
    }

    /** Reads all parts of a member like {@link #check}. */
    void read(TapePiece piece, Sink sink) throws IOException {
        giveWay();
        Member member = piece.member();
        for (Member.Part part : member.parts()) {
            if (buffer.byteSize() < member.bytesOf(part)) {
                buffer = MemorySegment.ofArray(new byte[member.partBytes()]);
            }
            inAnyDrive(reader -> reader.read(piece, part, buffer));
            sink.write(buffer.asSlice(0, member.bytesOf(part)).asByteBuffer());
        }
    }

    private void giveWay() throws InterruptedIOException {
        if (isStopped()) {
            throw new InterruptedIOException("it was stopped");
        }
        if (isOver()) {
            close();
        }
    }

    /** Ends the turn and frees the drive. The next use begins a new turn. */
    @Override
    public void close() {
        Turn ended = turn;
        turn = null;
        if (ended != null) {
            ended.mount.close();
        }
    }
}
