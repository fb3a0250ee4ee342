package org.scoutfs.archive.tape;

import java.io.IOException;
import java.util.List;
import java.util.NavigableSet;
import java.util.concurrent.ConcurrentSkipListSet;
import java.util.concurrent.TimeUnit;
import java.util.function.BooleanSupplier;
import org.scoutfs.archive.AgentLog;
import org.scoutfs.archive.store.ArchiveStore;
import org.scoutfs.error.Reason;
import org.scoutfs.host.HostClock;
import org.scoutfs.tape.cartridge.Label;
import org.scoutfs.tape.library.AbsentException;

/**
 * The standing job that reads back the new tar files of the cartridges for which releases of this process wait. A copy
 * that is only on tape must have been read once before its file is released.
 */
final class NewCopiesReader implements JobRunner.Standing {
    /** How long a load or one member may take before the reading no longer counts as progress. */
    private static final long STALL_NANOS = TimeUnit.MINUTES.toNanos(10);

    /** The pause while a cartridge is wanted. The library forgets that after a minute. */
    private static final long WANTED_NANOS = TimeUnit.SECONDS.toNanos(20);

    /** The pause after a failure. */
    private static final long RETRY_NANOS = TimeUnit.MINUTES.toNanos(2);

    private final ArchiveStore store;
    private final TapeData data;
    private final Libraries libraries;
    private final HostClock clock;
    private final AgentLog log;
    private final BooleanSupplier stop;
    private final NavigableSet<String> ordered = new ConcurrentSkipListSet<>();
    private volatile boolean reading;
    private volatile long progressNanos;
    private volatile long notBeforeNanos;

    NewCopiesReader(ArchiveStore store, Libraries libraries, HostClock clock, AgentLog log, BooleanSupplier stop) {
        this.store = store;
        this.data = TapeStores.data(store);
        this.libraries = libraries;
        this.clock = clock;
        this.log = log;
        this.stop = stop;
        this.notBeforeNanos = clock.nanoTime();
    }

    /**
     * Orders cartridges, and returns whether they will be read. If not, releases tell the administrator what to run.
     * Thread-safe.
     */
    boolean order(List<String> barcodes) {
        boolean accepts = !stop.getAsBoolean() && clock.nanoTime() - notBeforeNanos >= 0;
        if (accepts) {
            ordered.addAll(barcodes);
        }
        return accepts;
    }

    /** Whether a cartridge is being read, and that has not stalled. Thread-safe. */
    boolean advances() {
        return reading && clock.nanoTime() - progressNanos < STALL_NANOS;
    }

    @Override
    public boolean isDue() {
        return !ordered.isEmpty();
    }

    @Override
    public void run() {
        List<String> barcodes = List.copyOf(ordered);
        ordered.removeAll(barcodes);
        for (String barcode : barcodes) {
            progressNanos = clock.nanoTime();
            reading = true;
            try {
                read(barcode);
            } catch (IOException e) {
                boolean isOutside = e instanceof AbsentException absent && absent.isOutside();
                notBeforeNanos = clock.nanoTime() + (isOutside ? WANTED_NANOS : RETRY_NANOS);
                ordered.clear();
                if (!stop.getAsBoolean()) {
                    log.problem("cannot read back the cartridge " + barcode + ", will try again: " + Reason.of(e));
                }
            } finally {
                reading = false;
            }
        }
    }

    private void read(String barcode) throws IOException {
        CartridgeRecord record = data.cartridges().get(barcode);
        if (record == null || !record.isTrusted()) {
            return;
        }
        if (record.is(CartridgeRecord.State.UNSEEN)) {
            throw new IOException(record.obstacles());
        }
        Label label = record.label();

        int last = data.lastFileNumber(record);
        try (CartridgeTurns turns = new CartridgeTurns(data, libraries.of(store), label, clock, stop)) {
            for (int number = record.readFiles() + 1; number <= last; number++) {
                // No file is released onto a tar file without an index, and only 'archive verify --cartridge' makes one
                // anew.
                for (TapePiece piece : data.knownMembers(label, number)) {
                    turns.check(piece);
                    progressNanos = clock.nanoTime();
                }
                int done = number;
                data.cartridges().change(label, now -> now.readUpTo(done));
            }
        } catch (AbsentException e) {
            // Without a robot, only this frees the drive for the cartridge.
            if (e.isOutside()) {
                libraries.of(store).want(barcode);
            }
            throw e;
        }
    }
}
