package org.scoutfs.tape.library;

import java.io.IOException;
import java.io.InterruptedIOException;
import java.util.List;
import java.util.Set;
import java.util.function.BooleanSupplier;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;
import org.scoutfs.host.Host;
import org.scoutfs.host.SystemHost;
import org.scoutfs.libc.ShownText;
import org.scoutfs.tape.library.Request.Goal;
import org.scoutfs.tape.scsi.ScsiBus;

/**
 * A changer with the drives that this host has of it, or one drive with an operator. Safe for all threads.
 *
 * <p>A {@code cancel} is polled about once a second, but not during a command. If it holds, or the library is closed,
 * the call ends with an {@link InterruptedIOException}.
 */
public final class Library implements AutoCloseable {
    private final Devices devices;
    private final Bays bays;
    private final Loader loader;
    private final Poller poller;

    private Library(ScsiBus bus, String id, Host host, Consumer<String> log, boolean takesOver) {
        devices = new Devices(bus, host.clock(), takesOver);
        bays = new Bays(host.clock(), log);
        loader = id.startsWith(Devices.CHANGER) ? new Robot(id, devices, bays) : new Operator(id, devices, bays);
        poller = new Poller(bays, loader, host);
    }

    /**
     * The word by which devices are found again after a reboot: {@code changer-SERIAL} or {@code drive-SERIAL}.
     *
     * @param device if null the only changer, else the only drive
     */
    public static String find(ScsiBus bus, @Nullable String device) throws IOException {
        // The clock matters only for a device that answers BUSY.
        try (SystemHost host = new SystemHost()) {
            return new Devices(bus, host.clock(), false).choose(device);
        }
    }

    /** Touches no device yet. Devices are opened at first use, and again after they have failed or vanished. */
    public static Library open(ScsiBus bus, String id, Host host, Consumer<String> log) {
        return new Library(bus, id, host, log, false);
    }

    /**
     * Checks that this host can reserve a drive of a library, and leaves them all free.
     *
     * @param takesOver whether it ends the reservations of another host
     */
    public static void claim(ScsiBus bus, String id, Host host, boolean takesOver) throws IOException {
        try (Library library = new Library(bus, id, host, _ -> {}, takesOver)) {
            if (library.drives() == 0) {
                throw new IOException(library.state().problem());
            }
        }
    }

    /** From now on a cartridge has this barcode, also if the library reports it with or without its media id. */
    public void spell(String barcode) {
        bays.spellings.add(barcode);
        if (bays.read(() -> bays.stock.hasOtherSpelling(barcode))) {
            bays.respelled.set(true);
            bays.known = false;
        }
    }

    /** The idle time of a cartridge begins anew, if it is in a drive. Each load wears it. */
    public void keepLoaded(String barcode) {
        if (hasRobot()) {
            bays.all.stream()
                    .filter(bay -> bay.barcode.equals(barcode))
                    .forEach(bay -> bay.idleSinceNanos = bays.clock.nanoTime());
        }
    }

    /** Why a cartridge cannot be mounted, unless it only has to be inserted; else empty. No device is asked. */
    public String obstacle(String barcode) {
        return bays.read(() -> !bays.known
                ? bays.state().problem()
                : bays.stock.stuck().contains(barcode)
                        ? String.valueOf(bays.stock.absent(barcode).getMessage())
                        : "");
    }

    /** Cartridges that did not load may be tried again at once. */
    public void retryStuck() {
        bays.change(bays.stock::retryAll);
    }

    public boolean hasRobot() {
        return loader instanceof Robot;
    }

    /** How many work and are not drained. */
    public int drives() throws IOException {
        refreshUnless(bays.known, Loader.NEVER);
        return bays.usable();
    }

    /** How many drives long work may use. An eighth of them, and at least one of several, stay for recalls. */
    public int drivesForWork() {
        int usable = bays.usable();
        return Math.max(1, usable - Math.ceilDiv(usable, 8));
    }

    /** Whether further long work would get a drive at once, and leave those for recalls. No device is asked. */
    public boolean hasDriveForWork() {
        return bays.read(() -> bays.queue.isEmpty()
                && bays.all.stream()
                                .filter(bay -> bay.claimed && bays.isUsable(bay))
                                .count()
                        < drivesForWork());
    }

    /** The data cartridges that can be mounted without a person, sorted, as of the last inventory. */
    public Set<String> barcodes() throws IOException {
        refreshUnless(bays.known, Loader.NEVER);
        return bays.read(bays.stock::present);
    }

    /** As {@link #barcodes}, from a new inventory. */
    public Set<String> inventory() throws IOException {
        refreshUnless(false, Loader.NEVER);
        return bays.read(bays.stock::present);
    }

    /** Whether it is in a drive or on its way there, and not stuck. No device is asked. */
    public boolean isLoaded(String barcode) {
        return bays.read(
                () -> bays.stock.present().contains(barcode) && bays.dispatch().holderOf(barcode) != null);
    }

    /** Something waits for an absent cartridge. This holds for a minute; one in a mail slot is taken in. */
    public void want(String barcode) {
        poller.begin();
        if (bays.read(() -> bays.stock.want(barcode, bays.clock.nanoTime()))) {
            bays.change(() -> bays.log("cartridge " + ShownText.of(barcode) + " is wanted; put it into "
                    + (hasRobot() ? "the library" : "the drive")));
            poller.pollSoon();
        }
    }

    /**
     * Waits for the cartridge and for a drive, first come first served. The drive is ready on return.
     *
     * @throws AbsentException if the cartridge is not in the library, or stuck
     * @throws IOException also if no drive is in service, or none can load it
     */
    public Mount mount(String barcode, BooleanSupplier cancel) throws IOException {
        return mount(List.of(barcode), cancel).getFirst();
    }

    /** Both at once and in this order, so that two callers cannot deadlock. Fails with fewer than two drives. */
    public List<Mount> mountBoth(String one, String other, BooleanSupplier cancel) throws IOException {
        if (one.equals(other)) {
            throw new IllegalArgumentException("cartridge " + ShownText.of(one) + " twice");
        }
        return mount(List.of(one, other), cancel);
    }

    /**
     * Without a robot: whatever is in the drive. Its label is read again when the mount ends.
     *
     * @throws AbsentException if the drive is empty
     */
    public Mount mountInserted(BooleanSupplier cancel) throws IOException {
        if (hasRobot()) {
            throw new IOException("this library has a robot; name the cartridge by its barcode");
        }
        refreshUnless(bays.known, cancel);
        return new Mounter(bays, loader, cancel)
                .mount(Goal.MOUNT_INSERTED, List.of(""))
                .getFirst();
    }

    /** Reads the inventory anew, moves all from mail slots to free slots, and returns their barcodes. */
    public List<String> importAll() throws IOException {
        poller.begin();
        retryStuck();
        return loader.takeIn(false);
    }

    /** To a mail slot, of which one must be free; without a robot, ejects it. Waits while the cartridge is in use. */
    public void export(String barcode, BooleanSupplier cancel) throws IOException {
        refreshUnless(isPresent(List.of(barcode)), cancel);
        if (barcode.isEmpty() || !bays.read(() -> bays.stock.inMailSlots.contains(barcode))) {
            new Mounter(bays, loader, cancel).export(barcode);
        }
    }

    /** The drives with these serial numbers, and only these, get no new mounts and are emptied. */
    public void drain(Set<String> serials) {
        if (!bays.read(() -> bays.drained.equals(serials))) {
            bays.change(() -> bays.drained = Set.copyOf(serials));
            poller.pollSoon();
        }
    }

    /** No device is asked, so before the first use it is empty. */
    public LibraryState state() {
        return bays.state();
    }

    /** Cartridges stay in their drives. Open mounts fail from now on; a command in flight still keeps its device. */
    @Override
    public void close() {
        bays.change(() -> bays.closed = true);
        devices.close();
        poller.end();
    }

    private List<Mount> mount(List<String> barcodes, BooleanSupplier cancel) throws IOException {
        if (barcodes.contains("")) {
            throw new AbsentException("", "a cartridge needs a barcode; name one");
        }
        refreshUnless(isPresent(barcodes) && bays.usable() >= barcodes.size(), cancel);
        if (bays.usable() == 1 && barcodes.size() == 2) {
            throw new IOException("this needs two tape drives, and only one is in service");
        }
        return new Mounter(bays, loader, cancel).mount(Goal.MOUNT, barcodes);
    }

    private boolean isPresent(List<String> barcodes) {
        return bays.known && bays.read(() -> bays.stock.present().containsAll(barcodes));
    }

    private void refreshUnless(boolean current, BooleanSupplier cancel) throws IOException {
        bays.requireGoingOn(cancel);
        poller.begin();
        if (!current) {
            loader.refresh(cancel);
        }
    }
}
