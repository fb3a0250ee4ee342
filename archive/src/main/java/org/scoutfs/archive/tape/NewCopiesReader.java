package org.scoutfs.archive.tape;

import java.io.IOException;
import java.lang.foreign.MemorySegment;
import java.util.concurrent.TimeUnit;
import java.util.function.BooleanSupplier;
import org.scoutfs.archive.AgentLog;
import org.scoutfs.archive.store.ArchiveStore;
import org.scoutfs.error.Reason;
import org.scoutfs.host.HostClock;
import org.scoutfs.tape.cartridge.Address;
import org.scoutfs.tape.cartridge.Label;
import org.scoutfs.tape.cartridge.Member;
import org.scoutfs.tape.cartridge.TarFile;
import org.scoutfs.tape.library.AbsentException;

/**
 * Reads back the new tar files of the cartridges for which releases of this process wait. A copy that is only on tape
 * must have been read once before its file is released. One thread calls {@link #poll}.
 */
public final class NewCopiesReader {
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
    private volatile boolean reading;
    private volatile long progressNanos;
    private long notBeforeNanos;

    public NewCopiesReader(
            ArchiveStore store, Libraries libraries, HostClock clock, AgentLog log, BooleanSupplier stop) {
        this.store = store;
        this.data = TapeStores.data(store);
        this.libraries = libraries;
        this.clock = clock;
        this.log = log;
        this.stop = stop;
        this.notBeforeNanos = clock.nanoTime();
    }

    /** Whether a cartridge is being loaded or read. Thread-safe. */
    public boolean isReading() {
        return reading;
    }

    /** Whether a cartridge is being read, and that has not stalled. Thread-safe. */
    public boolean advances() {
        return reading && clock.nanoTime() - progressNanos < STALL_NANOS;
    }

    /** Reads the cartridges that were ordered. After a failure, releases tell the administrator what to run. */
    public void poll() {
        boolean accepts = !stop.getAsBoolean() && clock.nanoTime() - notBeforeNanos >= 0;
        for (String barcode : data.readOrders().take(accepts)) {
            progressNanos = clock.nanoTime();
            reading = true;
            try {
                read(barcode);
            } catch (IOException e) {
                boolean isOutside = e instanceof AbsentException absent && absent.isOutside();
                notBeforeNanos = clock.nanoTime() + (isOutside ? WANTED_NANOS : RETRY_NANOS);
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
        MemorySegment buffer = MemorySegment.ofArray(new byte[ArchiveStore.PART_BYTES]);
        int last = data.lastFileNumber(record);
        try (CartridgeTurns turns = new CartridgeTurns(data, libraries.of(store), label, clock, stop)) {
            for (int number = record.readFiles() + 1; number <= last; number++) {
                // No file is released onto a tar file without an index, and only 'archive verify --cartridge' makes one
                // anew.
                TarFile tarFile = data.tarFile(label, number);
                if (tarFile != null) {
                    read(turns, tarFile, buffer);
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

    private void read(CartridgeTurns turns, TarFile tarFile, MemorySegment buffer) throws IOException {
        for (Member member : tarFile.members()) {
            Address address = Address.of(turns.label(), tarFile.location(), member.offset());
            turns.check(new TapePiece(address, tarFile.location(), member), buffer);
            progressNanos = clock.nanoTime();
        }
    }
}
