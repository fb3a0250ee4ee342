package org.scoutfs.archive.tape;

import java.io.IOException;
import java.io.InterruptedIOException;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.locks.ReentrantLock;
import java.util.function.Consumer;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;
import org.scoutfs.archive.store.ArchiveStore;
import org.scoutfs.host.Host;
import org.scoutfs.tape.library.Library;

/** The tape libraries that one process controls. Stores in the same library share its drives. Thread-safe. */
public final class Libraries implements AutoCloseable {
    private final TapeAccess access;
    private final Host host;
    private final Consumer<String> log;
    private final Map<Long, TapeSettings> settings = new ConcurrentHashMap<>();

    /**
     * For each store id, the library that has been told how the store writes its barcodes, such as with or without the
     * media id.
     */
    private final Map<Long, Library> spelled = new ConcurrentHashMap<>();

    private final Map<Long, Writers> writers = new ConcurrentHashMap<>();
    private final Map<Long, String> elsewhere = new TreeMap<>();
    private final ReentrantLock lock = new ReentrantLock();

    /** Held while settings are read and written. It is taken before {@link #lock}. */
    private final ReentrantLock changing = new ReentrantLock();

    private final Map<String, Library> open = new TreeMap<>();
    private boolean closed;

    /** Reads the settings of the tape stores among the given stores. Opens no device. */
    public Libraries(List<ArchiveStore> stores, TapeAccess access, Host host, Consumer<String> log) throws IOException {
        this.access = access;
        this.host = host;
        this.log = log;
        for (ArchiveStore store : stores) {
            if (TapeStores.isTapeStore(store)) {
                TapeSettings read = TapeStores.data(store).settings();
                if (read.host().equalsIgnoreCase(access.hostName().get())) {
                    settings.put(store.id(), read);
                } else {
                    elsewhere.put(store.id(), read.host());
                }
            }
        }
    }

    /** Returns whether both stores use the same library on this host. */
    public boolean areShared(ArchiveStore one, ArchiveStore other) {
        return has(one)
                && has(other)
                && settings(one).library().equals(settings(other).library());
    }

    /** Whether the drives of a store are on this host. */
    public boolean has(ArchiveStore store) {
        return settings.containsKey(store.id());
    }

    /** Returns the name of the other host that has the drives of a store, or null if there is none. */
    public @Nullable String otherHost(ArchiveStore store) {
        return elsewhere.get(store.id());
    }

    void log(String line) {
        log.accept(line);
    }

    public String hostName() {
        return access.hostName().get();
    }

    /** Returns the settings of a store whose drives are on this host (see {@link #has}). */
    public TapeSettings settings(ArchiveStore store) {
        return Objects.requireNonNull(settings.get(store.id()), "the drives are on another host");
    }

    /**
     * Returns the library of a store whose drives are on this host (see {@link #has}). The devices are opened on first
     * use.
     */
    public Library of(ArchiveStore store) throws IOException {
        Library library = opened(settings(store).library());
        if (!library.equals(spelled.get(store.id()))) {
            TapeStores.data(store).cartridges().barcodes().forEach(library::addSpelling);
            spelled.put(store.id(), library);
        }
        return library;
    }

    public Writers writers(ArchiveStore store) {
        return writers.computeIfAbsent(store.id(), _ -> new Writers());
    }

    private Library opened(String id) throws IOException {
        lock.lock();
        try {
            if (closed) {
                throw new InterruptedIOException("the process is ending");
            }
            return open.computeIfAbsent(id, this::open);
        } finally {
            lock.unlock();
        }
    }

    private Library open(String id) {
        Library library = Library.open(access.bus().get(), id, host, log);
        drain(id, library);
        return library;
    }

    private void drain(String id, Library library) {
        library.drain(settings.values().stream()
                .filter(store -> store.library().equals(id))
                .flatMap(store -> store.drained().stream())
                .collect(Collectors.toSet()));
    }

    /**
     * Rereads which drives a store has drained, because another process may have held the store's lock and changed
     * that.
     *
     * @throws IOException also if the store was attached to another library since this process started
     */
    public void reload(ArchiveStore store) throws IOException {
        changeDrained(store, _ -> {});
    }

    /**
     * Drains a drive, or returns it to service, in the settings of a store whose lock this process holds. A drive stays
     * drained while the settings of any store list it.
     */
    public void setDrained(ArchiveStore store, String serial, boolean drained) throws IOException {
        changeDrained(store, drained ? serials -> serials.add(serial) : serials -> serials.remove(serial));
    }

    private void changeDrained(ArchiveStore store, Consumer<Set<String>> change) throws IOException {
        changing.lock();
        try {
            TapeSettings own = settings(store);
            TapeSettings stored = TapeStores.data(store).settings();
            if (!stored.host().equalsIgnoreCase(own.host()) || !stored.library().equals(own.library())) {
                throw new IOException(store.location() + " was attached to another library since the agent on "
                        + own.host() + " started: restart the agents");
            }
            Set<String> serials = new TreeSet<>(stored.drained());
            change.accept(serials);
            if (!serials.equals(stored.drained())) {
                stored.withDrained(serials).write(store.storage());
            }
            settings.put(store.id(), own.withDrained(serials));
            drain(own.library(), of(store));
        } finally {
            changing.unlock();
        }
    }

    /** Whether an absent cartridge was asked for within the last minute. Opens no library. */
    public boolean isCartridgeWanted() {
        lock.lock();
        try {
            return open.values().stream()
                    .anyMatch(library -> !library.state().wanted().isEmpty());
        } finally {
            lock.unlock();
        }
    }

    /**
     * Closes the devices, so that other processes can use them, until they are needed again. Mounts that are in use
     * fail.
     */
    public void closeDevices() {
        lock.lock();
        try {
            open.values().forEach(Library::close);
            open.clear();
        } finally {
            lock.unlock();
        }
    }

    @Override
    public void close() {
        lock.lock();
        try {
            closed = true;
            closeDevices();
        } finally {
            lock.unlock();
        }
    }
}
