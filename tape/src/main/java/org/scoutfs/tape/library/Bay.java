package org.scoutfs.tape.library;

import java.io.IOException;
import java.util.HashSet;
import java.util.Set;
import org.scoutfs.host.HostClock;
import org.scoutfs.tape.device.Drive;
import org.scoutfs.tape.device.Identity;

/** One drive and what is known of it. Fields change under the lock of {@link Bays}; the device is its claimant's. */
final class Bay {
    final Identity identity;
    final Alerts alerts = new Alerts();

    /** Barcodes of cartridges that had medium errors here. */
    final Set<String> avoided = new HashSet<>();

    /** Barcodes of cartridges that it cannot use. */
    final Set<String> refused = new HashSet<>();

    volatile boolean full;

    /** Empty also for a cartridge without one. */
    volatile String barcode = "";

    /** Whether the library shows a cleaning cartridge in it. */
    volatile boolean cleaning;

    /** The last cartridge of which it could read nothing, unless it has read another one since; else empty. */
    volatile String unreadable = "";

    /** Whether the cartridge has changed since TapeAlert was read. */
    boolean changed;

    boolean claimed;

    /** The barcode that the claimant loads; else empty. */
    String claimedFor = "";

    boolean mounted;
    volatile long idleSinceNanos;

    /** Why it is out of service, until {@link #retryNanos}; else empty. */
    String problem = "";

    long retryNanos;
    long errors;

    /** Failures of the hardware since the last mount without one. */
    int strikes;

    private final Devices devices;
    private final HostClock clock;
    private volatile OpenDevice device;
    private Drive drive;

    Bay(Devices.Found found, Devices devices, HostClock clock) {
        this.identity = found.identity();
        this.devices = devices;
        this.clock = clock;
        this.device = found.device();
        this.drive = new Drive(device, clock);
        this.idleSinceNanos = clock.nanoTime();
    }

    String serial() {
        return identity.serial();
    }

    boolean has(String cartridge) {
        return barcode.equals(cartridge) || claimedFor.equals(cartridge);
    }

    /** Opens it again if it was closed. */
    Drive drive() throws IOException {
        if (device.isClosed()) {
            device = devices.open(Devices.idOf(identity)).device();
            drive = new Drive(device, clock);
        }
        return drive;
    }

    OpenDevice device() {
        return device;
    }

    @Override
    public String toString() {
        return "drive " + serial();
    }
}
