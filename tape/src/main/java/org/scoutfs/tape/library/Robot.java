package org.scoutfs.tape.library;

import java.io.IOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.function.BooleanSupplier;
import org.jspecify.annotations.Nullable;
import org.scoutfs.tape.device.Drive;
import org.scoutfs.tape.device.Element;
import org.scoutfs.tape.device.TapeException;
import org.scoutfs.tape.device.TapeException.Kind;
import org.scoutfs.tape.library.Picker.Move;

/** Changes cartridges with a library's robot. */
final class Robot implements Loader {
    private static final long IDLE_NANOS = Duration.ofMinutes(10).toNanos();
    private static final Duration ARRIVAL_TIMEOUT = Duration.ofSeconds(30);

    private static final long CLEANING_POLL_NANOS = Duration.ofSeconds(5).toNanos();

    private final Bays bays;
    private final Picker picker;

    Robot(String id, Devices devices, Bays bays) {
        this.bays = bays;
        this.picker = new Picker(id, devices, bays);
    }

    @Override
    public void refresh(BooleanSupplier cancel) throws IOException {
        picker.refresh(false, cancel);
    }

    @Override
    public boolean load(Bay bay, String barcode, BooleanSupplier cancel) throws IOException {
        Drive drive = bay.drive();
        boolean moves = !bay.full;
        if (moves) {
            picker.move(inventory -> toDrive(inventory, bay, barcode), cancel);
        }
        if (!bay.barcode.equals(barcode)) {
            return false;
        }
        if (moves) {
            bays.change(() -> bays.loads++);
        }
        try {
            drive.awaitReady(moves ? ARRIVAL_TIMEOUT : Duration.ZERO, cancel);
        } catch (TapeException e) {
            if (e.kind() != Kind.NO_MEDIUM) {
                throw e;
            }
            if (!moves) {
                // A process has ended between ejecting the cartridge and moving it. The robot takes it out, because not
                // every drive can pull a cartridge back in.
                empty(bay, cancel);
                return false;
            }
            drive.load();
        }
        if (bay.device().takeDisturbed() && !moves) {
            picker.refresh(true, cancel);
        }
        return bay.barcode.equals(barcode);
    }

    @Override
    public void empty(Bay bay, BooleanSupplier cancel) throws IOException {
        if (bay.cleaning) {
            awaitCleaning(bay, cancel);
            return;
        }
        try {
            bay.drive().unload();
        } catch (TapeException e) {
            if (e.kind() != Kind.NO_MEDIUM) {
                throw e;
            }
        }
        picker.move(inventory -> toSlot(inventory, elementOf(inventory, bay)), cancel);
    }

    /** Waits until the library has taken its cleaning cartridge out of a drive, which it does by itself. */
    private void awaitCleaning(Bay bay, BooleanSupplier cancel) throws IOException {
        for (long start = bays.clock.nanoTime(); bay.cleaning; picker.refresh(true, cancel)) {
            if (bays.clock.nanoTime() - start >= Picker.WAIT_NANOS) {
                throw new MoveException("the cleaning cartridge " + bay.barcode
                        + " stays in the drive; move it to its slot at the library's panel");
            }
            bays.pause(CLEANING_POLL_NANOS, cancel);
        }
    }

    @Override
    public boolean isIdleTooLong(Bay bay, long idleNanos) {
        return idleNanos >= IDLE_NANOS;
    }

    @Override
    public void unmounted(Bay bay, boolean labelled) {}

    @Override
    public List<String> importFromMailSlots(boolean onlyWanted) throws IOException {
        List<String> taken = new ArrayList<>();
        for (Element mail : picker.refresh(!onlyWanted, NEVER).inMailSlots()) {
            if (!onlyWanted || bays.wanted().contains(mail.barcode())) {
                picker.move(inventory -> fromMailSlot(inventory, mail), NEVER);
                if (!mail.barcode().isEmpty()) {
                    taken.add(mail.barcode());
                    bays.change(() -> bays.log("cartridge " + mail.barcode() + " is imported"));
                }
            }
        }
        return taken;
    }

    @Override
    public boolean export(String barcode, BooleanSupplier cancel) throws IOException {
        picker.move(inventory -> toMailSlot(inventory, barcode), cancel);
        return bays.read(() -> bays.stock.inMailSlots.contains(barcode));
    }

    private @Nullable Move toDrive(Inventory inventory, Bay bay, String barcode) throws IOException {
        Element drive = elementOf(inventory, bay);
        if (drive.full()) {
            return null;
        }
        for (Element hand : inventory.of(Element.Type.ROBOT)) {
            if (hand.full() && !hand.barcode().equals(barcode)) {
                // A failed move has left a cartridge in the robot.
                return toSlot(inventory, hand);
            }
        }
        if (!bays.read(() -> bays.stock.present().contains(barcode))) {
            throw bays.read(() -> bays.stock.absent(barcode));
        }
        return new Move(
                inventory
                        .shelved(barcode)
                        .orElseThrow(() -> new MoveException("cartridge " + barcode + " is in another drive")),
                drive);
    }

    private static @Nullable Move toSlot(Inventory inventory, Element holder) throws IOException {
        return holder.full() ? new Move(holder, inventory.homeOf(holder).orElseThrow(() -> noSlot(holder))) : null;
    }

    private static @Nullable Move fromMailSlot(Inventory inventory, Element mail) throws IOException {
        return inventory.inMailSlots().contains(mail)
                ? new Move(mail, inventory.spareSlot().orElseThrow(() -> noSlot(mail)))
                : null;
    }

    private static @Nullable Move toMailSlot(Inventory inventory, String barcode) throws IOException {
        Element from = inventory.shelved(barcode).orElse(null);
        if (from == null) {
            return null;
        }
        List<Element> free = inventory.free(Element.Type.MAIL_SLOT);
        if (free.isEmpty()) {
            throw new IOException("cartridge " + barcode + " cannot be exported: "
                    + (inventory.of(Element.Type.MAIL_SLOT).isEmpty()
                            ? "the library has no mail slot; turn one on at its panel"
                            : "no mail slot is free; empty and close them"));
        }
        return new Move(from, free.getFirst());
    }

    private static Element elementOf(Inventory inventory, Bay bay) throws IOException {
        return inventory
                .elementOf(bay)
                .orElseThrow(() -> new MoveException("the library no longer lists " + bay + "; check its panel"));
    }

    private static IOException noSlot(Element holder) {
        return new MoveException("no slot is free for the cartridge "
                + (holder.barcode().isEmpty() ? "in element " + holder.address() : holder.barcode())
                + "; export another cartridge");
    }
}
