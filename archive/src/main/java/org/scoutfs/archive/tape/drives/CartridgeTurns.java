package org.scoutfs.archive.tape.drives;

import java.io.IOException;
import java.io.InterruptedIOException;
import java.lang.foreign.MemorySegment;
import java.util.List;
import java.util.function.BooleanSupplier;
import org.jspecify.annotations.Nullable;
import org.scoutfs.archive.store.ArchiveStore;
import org.scoutfs.archive.tape.cartridges.TapePiece;
import org.scoutfs.host.HostClock;
import org.scoutfs.tape.cartridge.Label;
import org.scoutfs.tape.cartridge.Member;
import org.scoutfs.tape.library.Library;
import org.scoutfs.tape.library.Mount;

/** Has a cartridge in a drive for long reading, and lets others have the drive in between. One thread. */
public final class CartridgeTurns implements AutoCloseable {
    private final ArchiveStore store;
    private final Library library;
    private final Label label;
    private final HostClock clock;
    private final BooleanSupplier stop;
    private @Nullable Turn turn;

    private record Turn(Mount mount, CartridgeReader reader, long sinceNanos) {}

    /** Loads nothing yet. */
    public CartridgeTurns(ArchiveStore store, Library library, Label label, HostClock clock, BooleanSupplier stop) {
        this.store = store;
        this.library = library;
        this.label = label;
        this.clock = clock;
        this.stop = stop;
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
        return turn != null ? turn : begin(library.mount(label.barcode(), stop));
    }

    /** Begins a turn together with another cartridge, whose mount is the caller's. */
    public Mount mountBeside(String barcode) throws IOException {
        close();
        List<Mount> both = library.mountBoth(barcode, label.barcode(), stop);
        begin(both.getLast());
        return both.getFirst();
    }

    private Turn begin(Mount mount) {
        turn = new Turn(mount, new CartridgeReader(store, mount, label, true), clock.nanoTime());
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
            reader().read(piece, part, buffer);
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
