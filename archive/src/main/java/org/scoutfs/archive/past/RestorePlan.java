package org.scoutfs.archive.past;

import java.io.IOException;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.Objects;
import java.util.TreeMap;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;
import org.scoutfs.archive.SortedLines;
import org.scoutfs.archive.catalog.Catalog;
import org.scoutfs.archive.catalog.CatalogLookup;
import org.scoutfs.archive.catalog.CatalogState;
import org.scoutfs.archive.catalog.InodeSet;
import org.scoutfs.archive.past.ContentsChoice.Choice;
import org.scoutfs.archive.store.StoreSet;
import org.scoutfs.catalog.CatalogEntries;
import org.scoutfs.catalog.CatalogEntries.Entry;
import org.scoutfs.catalog.CatalogInode;
import org.scoutfs.catalog.CatalogRecord;
import org.scoutfs.catalog.CatalogRecord.Kind;
import org.scoutfs.catalog.CatalogSource;
import org.scoutfs.catalog.TemporaryFile;
import org.scoutfs.catalog.VolumeRestore;
import org.scoutfs.error.FsException;
import org.scoutfs.format.DirentType;
import org.scoutfs.format.InodeItem;

/**
 * Describes how a state is restored, as a whole or in part. Each regular file gets the contents that
 * {@link ContentsChoice} picks. If a file has none, its name gets its {@linkplain Predecessors predecessor} instead,
 * with the predecessor's own inode number, owner, mode and records, unless that inode still has another name.
 *
 * <p>Making a plan reads everything that the restore needs from the catalog, so damage is found before anything is
 * written. Not thread-safe.
 */
public final class RestorePlan {
    /**
     * The maximum number of names that get a predecessor, which takes about 150 MiB of memory. Further names stay empty
     * files.
     */
    private static final int MAX_REPLACED = 500_000;

    /**
     * The names, which are sorted in a temporary file, take at most about this part of a catalog without compression.
     */
    private static final int TEMPORARY_SHARE = 6;

    private static final int PROGRESS_INODES = 8192;
    private static final long MEMORY_BYTES = 16 << 20;

    private final StoreSet stores;
    private final CatalogState state;
    private final CatalogLookup lookup;
    private final CatalogSource source;
    private final ContentsChoice choice;
    private final TreeName root = new TreeName(null, CatalogLookup.ROOT);
    private final Predecessors predecessors;

    /** The inodes that are restored differently from how the state has them. Only used for a whole volume. */
    private final InodeSet changed = new InodeSet();

    /** The files that are not {@link Outcome#EXACT}, and the directories above them. Only used for a whole volume. */
    private final InodeSet listed = new InodeSet();

    /** The inodes that replace those of directory entries, by directory and position. */
    private final Map<Long, Map<Long, Long>> replaced = new HashMap<>();

    /** The inodes that are taken from earlier states, each with its state. */
    private final NavigableMap<Long, CatalogLookup> earlier = new TreeMap<>(Long::compareUnsigned);

    /** The number of names that each inode has gained through replaced entries; negative if it has lost names. */
    private final Map<Long, Integer> gained = new HashMap<>();

    private @Nullable InodeSet existing;
    private int replacedNames;
    private long namesToList;
    private long inodes;

    /** A file that does not get the contents that it had in the state. */
    public record Listed(String path, Outcome outcome) {}

    /** Creates a plan that changes nothing yet. */
    RestorePlan(StoreSet stores, Catalog catalog, CatalogState state) throws IOException {
        this.stores = stores;
        this.state = state;
        this.lookup = catalog.lookup(state);
        this.source = catalog.source(state);
        this.choice = new ContentsChoice(stores, new LaterRecords(catalog, state.history()));
        this.predecessors = new Predecessors(catalog, state, lookup, choice, root, this::replace);
    }

    /**
     * Plans the restore of a whole volume, for {@link VolumeFromStore}.
     *
     * @param stores the stores whose records are used
     * @param catalog the catalog of any of these stores
     */
    public static RestorePlan ofVolume(StoreSet stores, Catalog catalog, CatalogState state)
            throws FsException, IOException {
        return ofVolume(stores, catalog, state, (_, _) -> {});
    }

    /** Plans the restore of a whole volume, and reports how many inodes it has read. */
    public static RestorePlan ofVolume(
            StoreSet stores, Catalog catalog, CatalogState state, VolumeRestore.Progress progress)
            throws FsException, IOException {
        TemporaryFile.requireRoom(catalog.unpackedBytes(state) / TEMPORARY_SHARE, "the restore");
        RestorePlan plan = new RestorePlan(stores, catalog, state);
        plan.planVolume(progress);
        return plan;
    }

    private static boolean isRegular(CatalogInode inode) {
        return DirentType.REGULAR.isOf(inode.item().mode());
    }

    @SuppressWarnings("ReferenceEquality") // A Choice keeps an unchanged inode's instance, so != detects a change.
    private void planVolume(VolumeRestore.Progress progress) throws FsException, IOException {
        // The super block counts only the inodes whose log trees are merged, which in a new volume is the root alone.
        long counted = lookup.superBlock().inodeCount();
        long about = counted > 1 ? counted : 0;
        progress.at(0, about);
        InodeSet all = new InodeSet();
        InodeSet unfilled = new InodeSet();
        source.forEach(record -> {
            if (record.kind() != Kind.INODE) {
                return;
            }
            all.add(record.ino());
            if (++inodes % PROGRESS_INODES == 0) {
                progress.at(inodes, about);
            }
            CatalogInode inode = CatalogInode.decode(record.value());
            if (isRegular(inode)) {
                Choice chosen = choice.inspect(record.ino(), inode);
                if (chosen.inode() != inode) {
                    changed.add(record.ino());
                }
                if (chosen.outcome() != Outcome.EXACT) {
                    listed.add(record.ino());
                    namesToList += Math.max(1, inode.item().nlink());
                }
                if (chosen.outcome() == Outcome.UNFILLED) {
                    unfilled.add(record.ino());
                }
            }
        });
        existing = all;
        if (namesToList > 0) {
            listDirectories();
        }
        root.walk(lookup, listed::contains, name -> {
            if (listed.contains(name.ino())) {
                if (unfilled.contains(name.ino())) {
                    predecessors.add(name);
                }
                namesToList--;
            }
            return namesToList > 0;
        });
        predecessors.flush();
    }

    /**
     * Adds the directories above the listed files, in one pass. A walk through all directories would take a request for
     * most of them.
     */
    private void listDirectories() throws FsException, IOException {
        InodeSet lowest = new InodeSet();
        try (SortedLines parents = new SortedLines(MEMORY_BYTES)) {
            source.forEach(record -> {
                for (Entry entry : record.kind() == Kind.ENTRIES
                        ? CatalogEntries.decode(record.value()).entries()
                        : List.<Entry>of()) {
                    if (entry.type() == DirentType.DIRECTORY.code()) {
                        parents.add(entry.ino() + " " + record.ino());
                    } else if (listed.contains(entry.ino())) {
                        lowest.add(record.ino());
                    }
                }
            });
            for (long first = lowest.next(0); first != 0; first = lowest.next(first + 1)) {
                for (long ino = first; listed.add(ino); ) {
                    for (String line : parents.startingWith(ino + " ")) {
                        ino = Long.parseLong(line.substring(line.indexOf(' ') + 1));
                    }
                }
            }
        }
    }

    /** Returns the number of inodes in the state. Only for the plan of a whole volume. */
    public long inodes() {
        return inodes;
    }

    /**
     * Plans the restore of one path. {@link #file} and {@link #ino} then work at and below that path.
     *
     * @param path the entries that {@link CatalogLookup#path} has found
     */
    void planPath(List<Entry> path) throws FsException, IOException {
        TreeName top = root;
        for (Entry entry : path) {
            top = new TreeName(top, entry);
        }
        top.walk(lookup, _ -> true, name -> {
            CatalogInode inode = lookup.inode(name.ino());
            if (inode != null && choice.inspect(name.ino(), inode).outcome() == Outcome.UNFILLED) {
                predecessors.add(name);
            }
            return true;
        });
        predecessors.flush();
    }

    private void replace(TreeName name, CatalogLookup then, long earlierDirectory, long ino)
            throws FsException, IOException {
        long directory = Objects.requireNonNull(name.parent).ino();
        if (replacedNames >= MAX_REPLACED
                || ino(directory, name.entry) != name.ino()
                || ino != name.ino() && hasOtherName(ino, then, earlierDirectory == directory)) {
            return;
        }
        replacedNames++;
        earlier.putIfAbsent(ino, then);
        if (ino != name.ino()) {
            replaced.computeIfAbsent(directory, _ -> new HashMap<>()).put(name.entry.pos(), ino);
            gained.merge(ino, 1, Integer::sum);
            gained.merge(name.ino(), -1, Integer::sum);
        }
    }

    /**
     * Returns whether an inode that has lost a name since an earlier state still has another name in the restored
     * state.
     */
    private boolean hasOtherName(long ino, CatalogLookup then, boolean sameDirectory) throws FsException, IOException {
        InodeSet all = existing;
        if (all == null) {
            // For a single path, this check avoids reading the whole state: a rename or a link would have changed the
            // inode.
            CatalogInode is = lookup.inode(ino);
            InodeItem was = Objects.requireNonNull(then.inode(ino)).item();
            if (is == null
                    || is.item().nlink() == 0
                    || sameDirectory && was.nlink() == 1 && is.item().version() == was.version()) {
                return false;
            }
            InodeSet read = new InodeSet();
            source.forEach(record -> read.add(record.ino()));
            existing = all = read;
        }
        return all.contains(ino);
    }

    public StoreSet stores() {
        return stores;
    }

    public CatalogState state() {
        return state;
    }

    /** Returns the state as the catalog has it, without the plan's changes. */
    public CatalogLookup lookup() {
        return lookup;
    }

    /** Returns the inode number that a directory entry of the state is restored with. */
    public long ino(long directory, Entry entry) {
        return replaced.getOrDefault(directory, Map.of()).getOrDefault(entry.pos(), entry.ino());
    }

    /** Returns how an inode of any type is restored; null if the catalog does not have it. */
    public @Nullable Choice file(long ino) throws FsException, IOException {
        CatalogInode inode = earlier.getOrDefault(ino, lookup).inode(ino);
        if (inode == null) {
            return null;
        }
        if (!isRegular(inode)) {
            return new Choice(Outcome.EXACT, inode, List.of());
        }
        Choice chosen = choice.choose(ino, inode);
        return earlier.containsKey(ino) ? new Choice(Outcome.EARLIER_FILE, chosen.inode(), chosen.copies()) : chosen;
    }

    /** Reports each name whose file is not {@link Outcome#EXACT}. Only for the plan of a whole volume. */
    void list(Consumer<Listed> to) throws FsException, IOException {
        root.walk(lookup, listed::contains, name -> {
            Choice chosen = listed.contains(name.ino())
                    ? file(ino(Objects.requireNonNull(name.parent).ino(), name.entry))
                    : null;
            if (chosen != null) {
                to.accept(new Listed(name.path(), chosen.outcome()));
            }
            return true;
        });
    }

    /**
     * Visits the catalog records of the state, with the plan's changes applied. Only for the plan of a whole volume.
     */
    void forEach(CatalogSource.Visitor visitor) throws FsException, IOException {
        long[] last = {0};
        source.forEach(record -> {
            if (record.ino() != last[0]) {
                addRemoved(earlier.subMap(last[0], false, record.ino(), false), visitor);
                last[0] = record.ino();
            }
            if (record.kind() == Kind.INODE && changed.contains(record.ino())) {
                addChanged(record.ino(), CatalogInode.decode(record.value()), visitor);
            } else if (record.kind() == Kind.ENTRIES && replaced.containsKey(record.ino())) {
                visitor.record(withReplaced(record));
            } else {
                visitor.record(record);
            }
        });
        addRemoved(earlier.tailMap(last[0], false), visitor);
    }

    private void addRemoved(Map<Long, CatalogLookup> inodes, CatalogSource.Visitor visitor)
            throws FsException, IOException {
        for (long ino : inodes.keySet()) {
            add(ino, Objects.requireNonNull(file(ino)), 0, visitor);
        }
    }

    private void addChanged(long ino, CatalogInode inode, CatalogSource.Visitor visitor)
            throws FsException, IOException {
        Choice chosen = earlier.containsKey(ino) ? Objects.requireNonNull(file(ino)) : choice.choose(ino, inode);
        add(ino, chosen, inode.item().nlink(), visitor);
    }

    /**
     * Passes an inode to the visitor with its new link count, unless it has lost all its names.
     *
     * @param links the link count that it has in the state
     */
    private void add(long ino, Choice chosen, int links, CatalogSource.Visitor visitor)
            throws FsException, IOException {
        int more = gained.getOrDefault(ino, 0);
        if (more < 0 && links + more <= 0) {
            return;
        }
        CatalogInode inode = chosen.inode();
        InodeItem item = inode.item().copy();
        item.setNlink(links + more);
        byte[] value = inode.withItem(item).encode();
        visitor.record(new CatalogRecord(ino, Kind.INODE, 0, value));
    }

    private CatalogRecord withReplaced(CatalogRecord record) throws FsException {
        List<Entry> entries = CatalogEntries.decode(record.value()).entries().stream()
                .map(entry -> new Entry(entry.pos(), ino(record.ino(), entry), entry.type(), entry.name()))
                .toList();
        return new CatalogRecord(record.ino(), Kind.ENTRIES, record.part(), new CatalogEntries(entries).encode());
    }
}
