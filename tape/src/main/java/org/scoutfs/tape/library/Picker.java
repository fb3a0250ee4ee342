package org.scoutfs.tape.library;

import java.io.IOException;
import java.io.InterruptedIOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.function.BooleanSupplier;
import org.jspecify.annotations.Nullable;
import org.scoutfs.tape.device.Changer;
import org.scoutfs.tape.device.Element;
import org.scoutfs.tape.device.Identity;
import org.scoutfs.tape.device.Reaction;
import org.scoutfs.tape.device.TapeAlert;
import org.scoutfs.tape.device.TapeException;

/**
 * Gives one thread at a time access to the changer, and caches the inventory. After a move it rereads the destination
 * element; after a failure, all elements.
 */
final class Picker {
    /** How long to wait for the cleaning of a drive. Oracle specifies a little over five minutes. */
    static final long WAIT_NANOS = Duration.ofMinutes(15).toNanos();

    private static final long WAIT_POLL_NANOS = Duration.ofSeconds(5).toNanos();
    private static final long WANTED_AGE_NANOS = Duration.ofSeconds(30).toNanos();
    private static final long MAX_AGE_NANOS = Duration.ofMinutes(15).toNanos();

    record Move(Element from, Element to) {}

    interface Plan {
        /** Returns the next move, or null if nothing is left to do. */
        @Nullable
        Move next(Inventory inventory) throws IOException;
    }

    private final String id;
    private final Devices devices;
    private final Bays bays;
    private boolean taken;

    private @Nullable OpenDevice device;
    private @Nullable Inventory inventory;
    private long readNanos;

    Picker(String id, Devices devices, Bays bays) {
        this.id = id;
        this.devices = devices;
        this.bays = bays;
    }

    /** Returns the current inventory, and searches for drives that were not found before. */
    Inventory refresh(boolean reread, BooleanSupplier cancel) throws IOException {
        takeTurn(cancel);
        try {
            if (reread) {
                inventory = null;
            }
            Inventory now = current(cancel);
            if (bays.all.size() < now.of(Element.Type.DRIVE).size()) {
                publish(now, findDrives(now));
            }
            return now;
        } finally {
            endTurn();
        }
    }

    /**
     * Makes moves until the plan has none left. The result of each move is read from the changer and never assumed,
     * whatever the move's status was.
     */
    void move(Plan plan, BooleanSupplier cancel) throws IOException {
        takeTurn(cancel);
        try {
            TapeException failure = null;
            long start = bays.clock.nanoTime();
            for (int attempt = 0; ; attempt++) {
                Inventory before = current(cancel);
                Move move = plan.next(before);
                if (move == null) {
                    return;
                }
                if (failure != null && (attempt == Health.ATTEMPTS || !isWorthRepeating(failure))) {
                    throw new MoveException(failure);
                }
                if (attempt == Health.ATTEMPTS) {
                    throw new IOException(id + " reports moves that its inventory does not show; check its panel");
                }
                failure = tryMove(before, move);
                if (failure != null
                        && failure.reaction() == Reaction.WAIT
                        && bays.clock.nanoTime() - start < WAIT_NANOS) {
                    bays.pause(WAIT_POLL_NANOS, cancel);
                    attempt--;
                }
            }
        } finally {
            endTurn();
        }
    }

    private static boolean isWorthRepeating(TapeException e) {
        return switch (e.kind()) {
            case SOURCE_EMPTY, DESTINATION_FULL, NOT_READY -> true;
            default -> Health.isTransient(e);
        };
    }

    private @Nullable TapeException tryMove(Inventory before, Move move) throws IOException {
        inventory = null;
        OpenDevice open = open();
        try {
            Changer changer = new Changer(open, bays.clock);
            changer.move(move.from.address(), move.to.address());
            Element target = spelled(changer.reread(move.to));
            if (target.full() && target.barcode().equals(move.from.barcode())) {
                Inventory after = before.with(move.from.emptied()).with(target);
                publish(after, "");
                inventory = after;
            }
            return null;
        } catch (TapeException e) {
            if (Health.needsReopening(e)) {
                open.close();
            }
            return e;
        }
    }

    private Inventory current(BooleanSupplier cancel) throws IOException {
        for (int attempt = 1; ; attempt++) {
            try {
                return readIfStale(cancel);
            } catch (InterruptedIOException e) {
                throw e;
            } catch (IOException e) {
                inventory = null;
                if (device != null && Health.needsReopening(e)) {
                    device.close();
                }
                bays.throwIfCancelled(cancel);
                if (attempt == Health.ATTEMPTS || e instanceof TapeException tape && !Health.isTransient(tape)) {
                    bays.change(() -> {
                        bays.known = false;
                        bays.problem(String.valueOf(e.getMessage()));
                    });
                    // A TapeException would be counted against a drive, so it is wrapped.
                    throw new IOException(e.getMessage(), e);
                }
            }
        }
    }

    private Inventory readIfStale(BooleanSupplier cancel) throws IOException {
        OpenDevice open = open();
        Changer changer = new Changer(open, bays.clock);
        changer.awaitReady(cancel);
        long maxAge = bays.wanted().isEmpty() ? MAX_AGE_NANOS : WANTED_AGE_NANOS;
        boolean respelled = bays.respelled.getAndSet(false);
        if (!open.takeDisturbed() && !respelled && inventory != null && bays.clock.nanoTime() - readNanos < maxAge) {
            return inventory;
        }
        inventory = null;
        Inventory read = withOnlyDrive(
                new Inventory(changer.elements().stream().map(this::spelled).toList()));
        List<TapeAlert> alerts = changer.alerts().orElse(List.of());
        readNanos = bays.clock.nanoTime();
        bays.change(() -> bays.changerAlerts.add(alerts, readNanos, alert -> bays.log(id + ": TapeAlert " + alert)));
        publish(read, bays.all.isEmpty() ? findDrives(read) : "");
        inventory = read;
        return read;
    }

    private Element spelled(Element element) {
        return element.full() ? element.withBarcode(bays.spellings.of(element.barcode())) : element;
    }

    /**
     * Fills in the identifier of a library's only drive if the library reports none. That works if this host has only
     * one drive too.
     */
    private Inventory withOnlyDrive(Inventory read) throws IOException {
        List<Element> drives = read.of(Element.Type.DRIVE);
        if (drives.size() != 1 || !drives.getFirst().identifier().isEmpty()) {
            return read;
        }
        return read.with(drives.getFirst()
                .withIdentifier(
                        bays.all.isEmpty()
                                ? devices.onlyDrive()
                                : bays.all.getFirst().serial()));
    }

    private OpenDevice open() throws IOException {
        if (device == null || device.isClosed()) {
            device = devices.open(id).device();
        }
        return device;
    }

    /** Opens the library's drives that are not open yet. Returns why no drive at all was found, or an empty string. */
    private String findDrives(Inventory now) throws IOException {
        List<Element> drives = now.of(Element.Type.DRIVE);
        List<String> failures = new ArrayList<>();
        while (bays.all.size() < drives.size()) {
            Devices.Found found = devices.discover(identity -> isNewDrive(identity, drives), failures);
            if (found == null) {
                break;
            }
            Bay bay = new Bay(found, devices, bays.clock);
            bays.change(() -> {
                bays.all.add(bay);
                updateBay(now, bay);
            });
        }
        if (!bays.all.isEmpty()) {
            devices.holdOtherPaths();
            return "";
        }
        return drives.stream().allMatch(drive -> drive.identifier().isEmpty())
                ? id
                        + " does not report the serial numbers of its drives; turn that on at its panel. If it cannot,"
                        + " give it a single drive, and this host no other"
                : "this host has none of the drives of " + id + "; "
                        + (failures.isEmpty() ? "check their power and cables" : String.join("; ", failures));
    }

    /**
     * Returns whether a device is a drive of this library that is not known yet. A second path to a known drive does
     * not count.
     */
    private boolean isNewDrive(Identity identity, List<Element> drives) {
        return identity.type() == Identity.Type.DRIVE
                && Changer.elementOf(identity, drives).isPresent()
                && bays.all.stream().noneMatch(bay -> bay.serial().equals(identity.serial()));
    }

    private void publish(Inventory now, String problem) {
        Inventory.Usable usable = now.usable(bays.all);
        bays.change(() -> {
            bays.all.forEach(bay -> updateBay(now, bay));
            usable.leftOut().stream()
                    .filter(one -> !bays.stock.leftOut.contains(one))
                    .map(Stock.LeftOut::text)
                    .forEach(bays::log);
            bays.stock.leftOut = usable.leftOut();
            bays.stock.inMailSlots =
                    now.inMailSlots().stream().map(Element::barcode).sorted().toList();
            bays.stock.found(usable.barcodes());
            bays.known = true;
            bays.problem(problem);
        });
    }

    private void updateBay(Inventory now, Bay bay) {
        Element element = now.elementOf(bay).orElse(null);
        bays.setCartridge(bay, element != null && element.full(), element == null ? "" : element.barcode());
        bay.cleaning = element != null && element.cleaning();
        if (bay.cleaning) {
            bay.alerts.cleaned();
        }
    }

    private void takeTurn(BooleanSupplier cancel) throws IOException {
        bays.await(
                () -> {
                    boolean free = !taken;
                    taken = true;
                    return free;
                },
                cancel);
    }

    private void endTurn() {
        bays.change(() -> taken = false);
    }
}
