package org.scoutfs.archive.gate;

import java.io.IOException;
import java.util.ArrayList;
import java.util.Collection;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;
import org.scoutfs.archive.catalog.Catalog;
import org.scoutfs.archive.catalog.CatalogState;
import org.scoutfs.archive.catalog.InodeSet;
import org.scoutfs.archive.catalog.SortedLines;
import org.scoutfs.archive.pool.Inheritance;
import org.scoutfs.archive.record.ArchiveRecord;
import org.scoutfs.archive.store.ArchiveStore;
import org.scoutfs.archive.store.CopyLocation;
import org.scoutfs.archive.store.DamageNotes;
import org.scoutfs.archive.store.DamagedObjectException;
import org.scoutfs.archive.store.ObjectName;
import org.scoutfs.archive.store.StoreHistory;
import org.scoutfs.archive.volume.Volume;
import org.scoutfs.catalog.CatalogInode;
import org.scoutfs.error.FsException;
import org.scoutfs.fs.Modes;
import org.scoutfs.host.HostClock;

/**
 * Says who wants one data version of one inode from a store. It reads the states once, at the first question, and the
 * files each time. Not thread-safe.
 */
public final class Witness implements AutoCloseable {
    private static final long MEMORY_BYTES = 24 << 20;
    private static final int BATCH = 4096;

    private final ArchiveStore store;
    private final HostClock clock;

    /**
     * Lines {@code LOCATION|STORE} for the records in states, which begin with inode number and data version, and a
     * line for each pack that they name.
     */
    private final SortedLines records = new SortedLines(MEMORY_BYTES);

    private final Map<Long, Inheritance> inherited = new TreeMap<>();

    /**
     * The inodes of the latest state that are not regular files, if another history may have left copies with their
     * numbers.
     */
    private final InodeSet special = new InodeSet();

    private @Nullable List<String> gaps;
    private String lastPack = "";

    /** One data version of one inode. */
    public record Version(long ino, long number) {
        public static Version of(ObjectName name) {
            return new Version(name.ino(), name.version());
        }
    }

    /** Who wants a version. */
    public enum Who {
        FILE,
        STATE,
        /** A file exists, but has no name or cannot be read, so it may want any version. */
        UNREADABLE_FILE
    }

    /**
     * A claim to a version.
     *
     * @param location where a reader would begin to look for it; null if that is not known
     */
    public record Want(Who who, @Nullable CopyLocation location) {}

    public Witness(ArchiveStore store, HostClock clock) {
        this.store = store;
        this.clock = clock;
    }

    /**
     * Returns the claims to each of some versions.
     *
     * @param volume null if only the states can be asked
     * @throws IOException also if a state is missing or damaged, because it may want any version
     */
    public Map<Version, List<Want>> ask(@Nullable Volume volume, Collection<Version> versions)
            throws FsException, IOException {
        requireStates();
        Map<Version, List<Want>> wants = new LinkedHashMap<>();
        for (Version version : versions) {
            wants.put(version, ofStates(version));
        }
        List<Version> all = List.copyOf(wants.keySet());
        for (int first = 0; volume != null && first < all.size(); first += BATCH) {
            List<Version> some = all.subList(first, Math.min(all.size(), first + BATCH));
            FileWitness files = new FileWitness(
                    volume,
                    store,
                    some.stream().map(Version::ino).distinct().sorted().toList(),
                    special);
            some.forEach(version -> Objects.requireNonNull(wants.get(version)).addAll(files.wants(version)));
        }
        return wants;
    }

    /** Returns whether a state names a pack. This is all that can be asked about a pack without an index. */
    boolean isNamed(String pack) throws FsException, IOException {
        requireStates();
        return !records.startingWith(pack + "|").isEmpty();
    }

    private List<Want> ofStates(Version version) throws IOException {
        List<Want> wants = new ArrayList<>();
        for (String line : records.startingWith(new ObjectName(version.ino, version.number, "").toString())) {
            String[] words = line.split("\\|", -1);
            CopyLocation location = CopyLocation.parse(words[0]);
            Inheritance from = inherited.get(Long.parseLong(words[1]));
            wants.add(new Want(Who.STATE, from == null ? location : inHeir(from, location)));
        }
        return wants;
    }

    private static @Nullable CopyLocation inHeir(Inheritance from, CopyLocation location) throws IOException {
        try {
            ArchiveRecord found = from.find(location.name());
            return found != null && Version.of(found.object()).equals(Version.of(location.name()))
                    ? found.location()
                    : null;
        } catch (DamagedObjectException e) {
            return null;
        }
    }

    void requireStates() throws FsException, IOException {
        gaps = gaps == null ? readStates() : gaps;
        if (!gaps.isEmpty()) {
            throw new DamagedObjectException("nothing is destroyed while it is unknown what the states need: "
                    + gaps.getFirst() + "; see 'scoutfs archive verify --all'");
        }
    }

    private List<String> readStates() throws FsException, IOException {
        Inheritance.in(store).forEach(one -> inherited.put(one.retired(), one));
        List<Inheritance> catalogs = List.copyOf(inherited.values());
        // A store that was retired and taken back may have inherited its own past.
        inherited.remove(store.id());
        Catalog own = new Catalog(store.storage(), clock);
        CatalogState latest = own.latest();
        StoreHistory history = StoreHistory.read(store.storage());
        int first = history == null ? 0 : history.firstState();
        List<String> found = new ArrayList<>(own.forEachInode((state, ino, inode) -> {
            if (first > 0
                    && state.number() >= first
                    && state.equals(latest)
                    && !Modes.isRegular(inode.item().mode())) {
                boolean _ = special.add(ino);
            }
            add(store.id(), ino, inode);
        }));
        for (Inheritance one : catalogs) {
            found.addAll(
                    new Catalog(one.storage(), clock).forEachInode((_, ino, inode) -> add(one.retired(), ino, inode)));
        }
        store.checkPresent();
        return found;
    }

    /**
     * A state wants the record of the store that wrote it, and each later version that an interim copy or a retired
     * store had.
     */
    private void add(long writer, long ino, CatalogInode inode) throws IOException {
        Map<ArchiveRecord, Boolean> all =
                ArchiveRecord.all(ino, inode, id -> id == writer || inherited.containsKey(id));
        Map<Long, ArchiveRecord> finished = new HashMap<>();
        all.forEach((record, interim) -> {
            if (!interim) {
                finished.put(record.store(), record);
            }
        });
        for (ArchiveRecord record : all.keySet()) {
            if (!isOutdone(record, finished.get(writer)) && !isOutdone(record, finished.get(record.store()))) {
                records.add(record.location() + "|" + record.store());
                if (record.location().isInPack() && !record.location().object().equals(lastPack)) {
                    lastPack = record.location().object();
                    records.add(lastPack + "|");
                }
            }
        }
    }

    static boolean isOutdone(ArchiveRecord record, @Nullable ArchiveRecord by) {
        return by != null && !by.equals(record) && Long.compareUnsigned(by.version(), record.version()) >= 0;
    }

    /**
     * Raises the alert for a copy that was about to be destroyed although it is wanted, and returns its text.
     *
     * @param what names the object or the cartridge
     */
    public String alert(String what, Version version, Want want) {
        String text = what + " was about to be destroyed, and is kept: "
                + (want.who == Who.STATE ? "a kept state" : "a file") + " still wants version "
                + Long.toUnsignedString(version.number) + " of inode " + Long.toUnsignedString(version.ino)
                + ", which has no other sound copy in this store. Run 'scoutfs archive verify --all --repair',"
                + " and prune again; if this repeats, report it as a bug";
        store.damage().set(DamageNotes.DISAGREEMENT, text);
        return text;
    }

    @Override
    public void close() throws IOException {
        records.close();
    }
}
