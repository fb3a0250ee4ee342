package org.scoutfs.tape.library;

import java.io.IOException;
import java.io.InterruptedIOException;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.locks.ReentrantLock;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;
import org.scoutfs.host.HostClock;
import org.scoutfs.libc.ShownText;
import org.scoutfs.tape.device.Drive;
import org.scoutfs.tape.device.Identity;
import org.scoutfs.tape.scsi.ScsiBus;

/** Finds devices by their serial numbers, reserves the drives, and closes all devices at the end. Thread-safe. */
final class Devices {
    static final String CHANGER = "changer-";
    static final String DRIVE = "drive-";

    record Found(OpenDevice device, Identity identity) {}

    private final ScsiBus bus;
    private final HostClock clock;
    private final Map<String, OpenDevice> opened = new ConcurrentHashMap<>();

    /** Held during a search, because a search keeps devices open that another search may need. */
    private final ReentrantLock searching = new ReentrantLock();

    /**
     * The identity that each device name had when it was last opened. It avoids reopening the devices of other programs
     * needlessly.
     */
    private final Map<String, Identity> known = new ConcurrentHashMap<>();

    /** The additional paths to the open devices, by name. They are kept open so that no other program uses them. */
    private final Map<String, OpenDevice> spare = new ConcurrentHashMap<>();

    private final boolean takesOver;
    private volatile boolean closed;

    /** @param takesOver whether to take over the reservations of another host */
    Devices(ScsiBus bus, HostClock clock, boolean takesOver) {
        this.takesOver = takesOver;
        this.bus = bus;
        this.clock = clock;
    }

    static String idOf(Identity identity) {
        return (identity.type() == Identity.Type.CHANGER ? CHANGER : DRIVE)
                + identity.serial().replaceAll("[^A-Za-z0-9._-]", "_");
    }

    /**
     * Returns the id of the library that has the named device, or of the host's only library if the name is null; see
     * {@link Library#find}.
     */
    String choose(@Nullable String named) throws IOException {
        Map<String, String> changers = new LinkedHashMap<>();
        Map<String, String> drives = new LinkedHashMap<>();
        // A device that cannot be queried makes this fail, because it may be the changer.
        for (String name : named == null ? bus.names() : List.of(named)) {
            Found found = identify(name);
            found.device().close();
            Identity identity = found.identity();
            if (identity.type() == Identity.Type.OTHER) {
                throw new IOException(ShownText.of(name) + " is neither a tape drive nor a changer");
            }
            (identity.type() == Identity.Type.CHANGER ? changers : drives)
                    .putIfAbsent(identity.serial().isEmpty() ? " " + name : idOf(identity), ShownText.of(name));
        }
        Map<String, String> choice = changers.isEmpty() ? drives : changers;
        if (choice.isEmpty()) {
            throw new IOException("this host has no tape drive or changer; if one is connected, try 'modprobe sg'");
        }
        String names = String.join(", ", choice.values());
        if (choice.size() > 1) {
            throw new IOException("this host has several " + (changers.isEmpty() ? "tape drives" : "changers") + " ("
                    + names + "); name one");
        }
        String id = choice.keySet().iterator().next();
        if (id.startsWith(" ")) {
            throw new IOException(names + " has no serial number, so it could not be found again; take another");
        }
        return id;
    }

    /** Opens the device with this id, whichever name it has now. */
    Found open(String id) throws IOException {
        searching.lock();
        try {
            spare.forEach((name, path) -> {
                if (hasId(name, id)) {
                    path.close();
                }
            });
            List<String> names = new ArrayList<>(closedNames());
            names.sort(Comparator.comparing(name -> {
                Identity identity = known.get(name);
                return identity == null ? 1 : idOf(identity).equals(id) ? 0 : 2;
            }));
            List<String> failures = new ArrayList<>();
            for (String name : names) {
                Found found = openIf(name, identity -> idOf(identity).equals(id), failures);
                if (found != null) {
                    holdOtherPaths();
                    return found;
                }
            }
            throw new IOException(ShownText.of(id) + " is not among the tape devices of this host"
                    + (failures.isEmpty()
                            ? "; check its power and cables"
                            : " that can be opened: " + String.join("; ", failures)));
        } finally {
            searching.unlock();
        }
    }

    /**
     * Opens one more device that matches, or returns null if there is none. Adds to {@code failures} why other devices
     * could not be queried.
     */
    @Nullable
    Found discover(Predicate<Identity> fits, List<String> failures) throws IOException {
        searching.lock();
        try {
            for (String name : closedNames()) {
                Identity identity = known.get(name);
                Found found = identity == null || fits.test(identity) ? openIf(name, fits, failures) : null;
                if (found != null) {
                    return found;
                }
            }
            return null;
        } finally {
            searching.unlock();
        }
    }

    /** Opens the additional paths to the open drives, so that no other program uses them. */
    void holdOtherPaths() throws IOException {
        searching.lock();
        try {
            for (String name : closedNames()) {
                if (!known.containsKey(name) || isOpenDrive(name)) {
                    try {
                        OpenDevice path = identify(name).device();
                        if (isOpenDrive(name)) {
                            spare.put(name, path);
                        } else {
                            path.close();
                        }
                    } catch (InterruptedIOException e) {
                        throw e;
                    } catch (IOException _) {
                        // A path that cannot be opened is skipped: the reservation still keeps its user from the tape.
                    }
                }
            }
        } finally {
            searching.unlock();
        }
    }

    /** Returns whether the drive with this name is already open under another name. */
    private boolean isOpenDrive(String name) {
        Identity identity = known.get(name);
        return identity != null
                && identity.type() == Identity.Type.DRIVE
                && !identity.serial().isEmpty()
                && opened.keySet().stream().anyMatch(other -> !other.equals(name) && hasId(other, idOf(identity)));
    }

    private boolean hasId(String name, String id) {
        Identity identity = known.get(name);
        return identity != null && idOf(identity).equals(id);
    }

    /**
     * Returns the serial number of this host's only drive. Returns an empty string if the host has several, or has a
     * device that cannot be queried.
     */
    String onlyDrive() throws IOException {
        Found _ = discover(_ -> false, new ArrayList<>());
        List<String> serials = known.values().stream()
                .filter(identity -> identity.type() == Identity.Type.DRIVE)
                .map(Identity::serial)
                .distinct()
                .toList();
        return serials.size() == 1 && known.keySet().containsAll(bus.names()) ? serials.getFirst() : "";
    }

    void close() {
        closed = true;
        opened.values().forEach(OpenDevice::close);
    }

    private List<String> closedNames() throws IOException {
        List<String> names = bus.names();
        known.keySet().retainAll(names);
        opened.values().removeIf(OpenDevice::isClosed);
        spare.values().removeIf(OpenDevice::isClosed);
        return names.stream().filter(name -> !opened.containsKey(name)).toList();
    }

    private @Nullable Found openIf(String name, Predicate<Identity> fits, List<String> failures) throws IOException {
        try {
            Found found = identify(name);
            if (fits.test(found.identity())) {
                reserve(found);
                return found;
            }
            found.device().close();
        } catch (InterruptedIOException e) {
            throw e;
        } catch (IOException e) {
            failures.add(String.valueOf(e.getMessage()));
        }
        return null;
    }

    /**
     * Reserves a drive, and closes this path if that fails. Another path may work, because the reservation of a killed
     * process belongs to one path.
     */
    private void reserve(Found found) throws IOException {
        try {
            if (found.identity().type() == Identity.Type.DRIVE) {
                found.device().reserve(takesOver);
            }
        } catch (IOException e) {
            found.device().close();
            throw e;
        }
    }

    private Found identify(String name) throws IOException {
        requireOpen();
        OpenDevice device = new OpenDevice(bus.open(name), clock);
        opened.put(name, device);
        try {
            requireOpen();
            Identity identity = new Drive(device, clock).identity();
            known.put(name, identity);
            return new Found(device, identity);
        } catch (IOException | RuntimeException e) {
            device.close();
            throw e;
        }
    }

    private void requireOpen() throws InterruptedIOException {
        if (closed) {
            throw new InterruptedIOException("the tape library is closed");
        }
    }
}
