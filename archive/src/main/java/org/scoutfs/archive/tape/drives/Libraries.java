package org.scoutfs.archive.tape.drives;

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
import org.scoutfs.archive.tape.cartridges.TapeSettings;
import org.scoutfs.archive.tape.layout.TapeStores;
import org.scoutfs.host.Host;
import org.scoutfs.tape.library.Library;

/** The libraries that one process drives. Stores in the same library share its drives. All threads. */
public final class Libraries implements AutoCloseable {
    private final TapeAccess access;
    private final Host host;
    private final Consumer<String> log;
    private final Map<Long, TapeSettings> settings = new ConcurrentHashMap<>();

    /** By store, the library that knows its barcodes. */
    private final Map<Long, Library> spelled = new ConcurrentHashMap<>();

    private final Map<Long, Writers> writers = new ConcurrentHashMap<>();
    private final Map<Long, String> elsewhere = new TreeMap<>();
    private final ReentrantLock lock = new ReentrantLock();

    /** Taken before the other, and held while settings are read and written. */
    private final ReentrantLock changing = new ReentrantLock();

    private final Map<String, Library> open = new TreeMap<>();
    private boolean closed;

    /** Reads the settings of those stores that are on tape, and touches no device. */
    public Libraries(List<ArchiveStore> stores, TapeAccess access, Host host, Consumer<String> log) throws IOException {
        this.access = access;
        this.host = host;
        this.log = log;
        for (ArchiveStore store : stores) {
            if (TapeStores.is(store)) {
                TapeSettings read = TapeStores.data(store).settings();
                if (read.host().equalsIgnoreCase(access.hostName().get())) {
                    settings.put(store.id(), read);
                } else {
                    elsewhere.put(store.id(), read.host());
                }
            }
        }
    }

    /** Whether this process drives one library for both. */
    public boolean areShared(ArchiveStore one, ArchiveStore other) {
        return has(one)
                && has(other)
                && settings(one).library().equals(settings(other).library());
    }

    /** Whether the drives of a store are on this host. */
    public boolean has(ArchiveStore store) {
        return settings.containsKey(store.id());
    }

    /** The other host that has the drives of a store; null if there is none. */
    public @Nullable String otherHost(ArchiveStore store) {
        return elsewhere.get(store.id());
    }

    public String hostName() {
        return access.hostName().get();
    }

    /** Of a store that it {@link #has}. */
    public TapeSettings settings(ArchiveStore store) {
        return Objects.requireNonNull(settings.get(store.id()), "the drives are on another host");
    }

    /** Of a store that it {@link #has}. Devices are opened when they are used. */
    public Library of(ArchiveStore store) throws IOException {
        Library library = opened(settings(store).library());
        if (!library.equals(spelled.get(store.id()))) {
            TapeStores.data(store).cartridges().barcodes().forEach(library::spell);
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
     * Reads anew which drives a store has drained: another process may have had its lock.
     *
     * @throws IOException also if the store was attached to another library since this process began
     */
    public void reload(ArchiveStore store) throws IOException {
        changeDrained(store, _ -> {});
    }

    /** Changes the settings of a store whose lock this process has. A drive is drained while any store says so. */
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
                        + own.host() + " began: restart the agents");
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
    public boolean wantCartridge() {
        lock.lock();
        try {
            return open.values().stream()
                    .anyMatch(library -> !library.state().wanted().isEmpty());
        } finally {
            lock.unlock();
        }
    }

    /** Leaves the devices to other processes, until they are asked for again. Mounts in use fail. */
    public void release() {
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
            release();
        } finally {
            lock.unlock();
        }
    }
}
