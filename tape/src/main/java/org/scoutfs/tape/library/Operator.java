package org.scoutfs.tape.library;

import java.io.IOException;
import java.io.InterruptedIOException;
import java.lang.foreign.MemorySegment;
import java.time.Duration;
import java.util.List;
import java.util.Set;
import java.util.function.BooleanSupplier;
import org.scoutfs.libc.ShownText;
import org.scoutfs.tape.cartridge.Label;
import org.scoutfs.tape.device.Drive;
import org.scoutfs.tape.device.TapeException;
import org.scoutfs.tape.device.TapeException.Kind;

/** The loader for a single drive whose cartridges a person changes. A cartridge's barcode is taken from its label. */
final class Operator implements Loader {
    private static final long IDLE_NANOS = Duration.ofSeconds(30).toNanos();

    private final String id;
    private final Devices devices;
    private final Bays bays;
    private boolean refreshing;

    /**
     * Whether the label of the cartridge in the drive has to be read again. Only the thread that has claimed the drive
     * uses it.
     */
    private boolean unread = true;

    Operator(String id, Devices devices, Bays bays) {
        this.id = id;
        this.devices = devices;
        this.bays = bays;
    }

    @Override
    public void refresh(BooleanSupplier cancel) throws IOException {
        bays.await(
                () -> {
                    boolean free = !refreshing;
                    refreshing = true;
                    return free;
                },
                cancel);
        try {
            if (bays.all.isEmpty()) {
                Bay found = new Bay(devices.open(id), devices, bays.clock);
                bays.change(() -> bays.all.add(found));
            }
            Bay bay = bays.all.getFirst();
            if (bays.claimIf(bay, () -> true)) {
                try {
                    inspectPastResets(bay, cancel);
                } finally {
                    bays.unclaim(bay);
                }
            }
        } catch (InterruptedIOException e) {
            throw e;
        } catch (IOException e) {
            bays.change(() -> {
                bays.known = false;
                bays.problem(String.valueOf(e.getMessage()));
            });
            throw e;
        } finally {
            bays.change(() -> refreshing = false);
        }
    }

    @Override
    public boolean load(Bay bay, String barcode, BooleanSupplier cancel) throws IOException {
        inspect(bay, cancel);
        if (barcode.isEmpty() && !bay.full) {
            throw new AbsentException("", bay + " has no cartridge; insert one");
        }
        if (!barcode.isEmpty() && !barcode.equals(bay.barcode)) {
            throw bays.read(() -> bays.stock.absent(barcode));
        }
        return true;
    }

    @Override
    public void empty(Bay bay, BooleanSupplier cancel) throws IOException {
        String name = bay.barcode.isEmpty() ? "the cartridge" : "cartridge " + ShownText.of(bay.barcode);
        unread = true;
        try {
            bay.drive().unload();
        } catch (TapeException e) {
            if (e.kind() != Kind.NO_MEDIUM) {
                throw e;
            }
        }
        publish(bay, false, "");
        List<String> wanted = bays.wanted();
        bays.change(() -> bays.log(name + " is ejected from " + bay
                + (wanted.isEmpty() ? "" : "; insert " + ShownText.of(String.join(" or ", wanted)))));
    }

    @Override
    public boolean isIdleTooLong(Bay bay, long idleNanos) {
        return idleNanos >= IDLE_NANOS && !bays.wanted().isEmpty();
    }

    @Override
    public void unmounted(Bay bay, boolean labelled) {
        if (labelled) {
            unread = true;
            try {
                inspectPastResets(bay, NEVER);
            } catch (IOException _) {
                // The next refresh tries again to read the label, and reports the failure.
                bays.known = false;
            }
        }
    }

    @Override
    public List<String> importFromMailSlots(boolean onlyWanted) throws IOException {
        refresh(NEVER);
        return List.of();
    }

    @Override
    public boolean export(String barcode, BooleanSupplier cancel) {
        return true;
    }

    private void inspectPastResets(Bay bay, BooleanSupplier cancel) throws IOException {
        for (int attempt = 1; ; attempt++) {
            try {
                inspect(bay, cancel);
                return;
            } catch (TapeException e) {
                if (Health.needsReopening(e)) {
                    bay.device().close();
                }
                if (attempt == Health.ATTEMPTS || !Health.isTransient(e)) {
                    throw e;
                }
            }
        }
    }

    /**
     * Finds out which cartridge is in the drive. Moves the tape to read the label only if the cartridge may have been
     * changed.
     */
    private void inspect(Bay bay, BooleanSupplier cancel) throws IOException {
        Drive drive = bay.drive();
        try {
            drive.awaitReady(Duration.ZERO, cancel);
            unread |= bay.device().takeDisturbed();
            publish(bay, true, unread ? readBarcode(drive) : bay.barcode);
            unread = false;
        } catch (TapeException e) {
            switch (e.kind()) {
                case NO_MEDIUM -> {
                    unread = true;
                    publish(bay, false, "");
                }
                // The cartridge is blank, foreign or unreadable. Reading it again at each poll would only wear it.
                case END_OF_DATA, BLOCK_TOO_LONG, MEDIUM_ERROR, WRONG_MEDIUM, LOAD_FAILED -> {
                    unread = false;
                    publish(bay, true, "");
                }
                default -> throw e;
            }
        }
    }

    private static String readBarcode(Drive drive) throws IOException {
        drive.useVariableBlocks();
        MemorySegment block = MemorySegment.ofArray(
                new byte[Math.min(Label.MAX_BLOCK_BYTES, drive.blockLimits().maxBytes())]);
        drive.rewind();
        return Label.barcodeIn(block.asSlice(0, drive.read(block)));
    }

    private void publish(Bay bay, boolean full, String barcode) {
        bays.change(() -> {
            if (full && (!bay.full || !barcode.equals(bay.barcode) && !bay.mounted)) {
                bays.loads++;
            }
            bays.setCartridge(bay, full, barcode);
            bays.stock.found(barcode.isEmpty() ? Set.of() : Set.of(barcode));
            bays.stock.leftOut = full && barcode.isEmpty()
                    ? List.of(new Stock.LeftOut(
                            "", "the cartridge in " + bay + " has no readable label; label it, or take another"))
                    : List.of();
            bays.known = true;
            bays.problem("");
        });
    }
}
