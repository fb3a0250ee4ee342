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
 * A changer with those of its drives that this host is connected to, or a single drive with an operator. Thread-safe.
 *
 * <p>A {@code cancel} parameter is polled about once a second, but not during a command. If it returns true, or the
 * library is closed, the call ends with an {@link InterruptedIOException}.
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
     * Returns the id by which a library is found again after a reboot: {@code changer-SERIAL} or {@code drive-SERIAL}.
     *
     * @param device the name of a changer or drive; null selects the host's only changer or, if there is none, its only
     *     drive
     */
    public static String find(ScsiBus bus, @Nullable String device) throws IOException {
        // The clock matters only for a device that answers BUSY.
        try (SystemHost host = new SystemHost()) {
            return new Devices(bus, host.clock(), false).choose(device);
        }
    }

    /**
     * Returns a library without accessing any device. Devices are opened on first use, and again after they have failed
     * or vanished.
     */
    public static Library open(ScsiBus bus, String id, Host host, Consumer<String> log) {
        return new Library(bus, id, host, log, false);
    }

    /**
     * Checks that this host can reserve a drive of a library, and leaves all drives unreserved.
     *
     * @param takesOver whether to end the reservations of another host
     */
    public static void claim(ScsiBus bus, String id, Host host, boolean takesOver) throws IOException {
        try (Library library = new Library(bus, id, host, _ -> {}, takesOver)) {
            if (library.drives() == 0) {
                throw new IOException(library.state().problem());
            }
        }
    }

    /**
     * Sets the form in which a barcode is written, such as {@code A00001L9} or {@code A00001}. From now on it is used
     * whether or not the library reports the media id.
     */
    public void addSpelling(String barcode) {
        bays.spellings.add(barcode);
        if (bays.read(() -> bays.stock.hasOtherSpelling(barcode))) {
            bays.respelled.set(true);
            bays.known = false;
        }
    }

    /**
     * Restarts the idle time of a cartridge that is in a drive, so that it stays loaded. Each load wears the cartridge.
     */
    public void keepLoaded(String barcode) {
        if (hasRobot()) {
            bays.all.stream()
                    .filter(bay -> bay.barcode.equals(barcode))
                    .forEach(bay -> bay.idleSinceNanos = bays.clock.nanoTime());
        }
    }

    /**
     * Returns why a cartridge cannot be mounted, or an empty string if it can be or only has to be inserted. Queries no
     * device.
     */
    public String obstacle(String barcode) {
        return bays.read(() -> !bays.known
                ? bays.state().problem()
                : bays.stock.stuck().contains(barcode)
                        ? String.valueOf(bays.stock.absent(barcode).getMessage())
                        : "");
    }

    /** Allows the cartridges that did not load to be tried again at once. */
    public void retryStuck() {
        bays.change(bays.stock::retryAll);
    }

    public boolean hasRobot() {
        return loader instanceof Robot;
    }

    /** Returns the number of drives that work and are not drained. */
    public int drives() throws IOException {
        refreshUnless(bays.known, Loader.NEVER);
        return bays.usable();
    }

    /**
     * Returns how many drives long-running work may use. An eighth of the drives, and at least one if there are
     * several, stay free for recalls.
     */
    public int drivesForWork() {
        int usable = bays.usable();
        return Math.max(1, usable - Math.ceilDiv(usable, 8));
    }

    /**
     * Returns whether more long-running work would get a drive at once, without taking one of those kept for recalls.
     * Queries no device.
     */
    public boolean hasDriveForWork() {
        return bays.read(() -> bays.queue.isEmpty()
                && bays.all.stream()
                                .filter(bay -> bay.claimed && bays.isUsable(bay))
                                .count()
                        < drivesForWork());
    }

    /**
     * Returns the sorted barcodes of the data cartridges that can be mounted without a person's help, as of the last
     * inventory.
     */
    public Set<String> barcodes() throws IOException {
        refreshUnless(bays.known, Loader.NEVER);
        return bays.read(bays.stock::present);
    }

    /** Takes a new inventory, and returns the barcodes like {@link #barcodes}. */
    public Set<String> inventory() throws IOException {
        refreshUnless(false, Loader.NEVER);
        return bays.read(bays.stock::present);
    }

    /** Returns whether a cartridge is in a drive or on its way there, and is not stuck. Queries no device. */
    public boolean isLoaded(String barcode) {
        return bays.read(
                () -> bays.stock.present().contains(barcode) && bays.dispatch().holderOf(barcode) != null);
    }

    /**
     * Notes that work is waiting for an absent cartridge, and asks the operator for it. The note expires after a
     * minute. A wanted cartridge in a mail slot is imported.
     */
    public void want(String barcode) {
        poller.begin();
        if (bays.read(() -> bays.stock.want(barcode, bays.clock.nanoTime()))) {
            bays.change(() -> bays.log("cartridge " + ShownText.of(barcode) + " is wanted; put it into "
                    + (hasRobot() ? "the library" : "the drive")));
            poller.pollSoon();
        }
    }

    /**
     * Mounts a cartridge. Waits for the cartridge and for a drive, first come, first served. The drive is ready on
     * return.
     *
     * @throws AbsentException if the cartridge is not in the library, or is stuck
     * @throws IOException also if no drive is in service, or none can load the cartridge
     */
    public Mount mount(String barcode, BooleanSupplier cancel) throws IOException {
        return mount(List.of(barcode), cancel).getFirst();
    }

    /**
     * Mounts two cartridges at once, so that two callers cannot deadlock, and returns the mounts in the order of the
     * arguments. Fails with fewer than two drives.
     */
    public List<Mount> mountBoth(String one, String other, BooleanSupplier cancel) throws IOException {
        if (one.equals(other)) {
            throw new IllegalArgumentException("cartridge " + ShownText.of(one) + " cannot be mounted twice");
        }
        return mount(List.of(one, other), cancel);
    }

    /**
     * Mounts whichever cartridge is in a drive that has no robot. Its label is read again when the mount ends.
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

    /** Takes a new inventory, moves all cartridges from mail slots to free slots, and returns their barcodes. */
    public List<String> importAll() throws IOException {
        poller.begin();
        retryStuck();
        return loader.importFromMailSlots(false);
    }

    /**
     * Moves a cartridge to a mail slot, of which one must be free. Without a robot, ejects it. Waits while the
     * cartridge is in use.
     */
    public void export(String barcode, BooleanSupplier cancel) throws IOException {
        refreshUnless(isPresent(List.of(barcode)), cancel);
        if (barcode.isEmpty() || !bays.read(() -> bays.stock.inMailSlots.contains(barcode))) {
            new Mounter(bays, loader, cancel).export(barcode);
        }
    }

    /** Sets which drives are drained, by serial number. A drained drive gets no new mounts, and is emptied. */
    public void drain(Set<String> serials) {
        if (!bays.read(() -> bays.drained.equals(serials))) {
            bays.change(() -> bays.drained = Set.copyOf(serials));
            poller.pollSoon();
        }
    }

    /** Returns what is known about the library. Queries no device, so the result is empty before the first use. */
    public LibraryState state() {
        return bays.state();
    }

    /**
     * Closes the library, and leaves cartridges in their drives. Open mounts fail from now on; a command in flight
     * keeps its device open until it ends.
     */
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
        bays.throwIfCancelled(cancel);
        poller.begin();
        if (!current) {
            loader.refresh(cancel);
        }
    }
}
