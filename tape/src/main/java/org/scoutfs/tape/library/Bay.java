package org.scoutfs.tape.library;

import java.io.IOException;
import java.util.HashSet;
import java.util.Set;
import org.scoutfs.host.HostClock;
import org.scoutfs.tape.device.Drive;
import org.scoutfs.tape.device.Identity;

/**
 * One drive and what is known about it. Fields change under the lock of {@link Bays}; only the thread that has claimed
 * the bay uses the device.
 */
final class Bay {
    final Identity identity;
    final Alerts alerts = new Alerts();

    /** The barcodes of the cartridges that have had medium errors in this drive. */
    final Set<String> avoided = new HashSet<>();

    /** The barcodes of the cartridges that this drive cannot use. */
    final Set<String> refused = new HashSet<>();

    volatile boolean full;

    /** The barcode of the cartridge in the drive; empty if there is no cartridge, or it has no barcode. */
    volatile String barcode = "";

    /** Whether the library reports a cleaning cartridge in this drive. */
    volatile boolean cleaning;

    /**
     * The barcode of the last cartridge from which this drive could read nothing; empty if there is none, or the drive
     * has read something since.
     */
    volatile String unreadable = "";

    /** Whether the cartridge has changed since TapeAlert was read. */
    boolean changed;

    boolean claimed;

    /** The barcode of the cartridge for which a thread has claimed this drive; otherwise empty. */
    String claimedFor = "";

    boolean mounted;
    volatile long idleSinceNanos;

    /** Why the drive is out of service until {@link #retryNanos}; empty if it works. */
    String problem = "";

    long retryNanos;
    long errors;

    /** The number of hardware failures since the last mount that had none. */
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

    /** Returns the drive, and reopens its device if that was closed. */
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
