package org.scoutfs.archive.restore;

import java.io.IOException;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.Objects;
import java.util.TreeMap;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;
import org.scoutfs.archive.catalog.Catalog;
import org.scoutfs.archive.catalog.CatalogLookup;
import org.scoutfs.archive.catalog.CatalogState;
import org.scoutfs.archive.catalog.InodeSet;
import org.scoutfs.archive.restore.ContentsChoice.Choice;
import org.scoutfs.archive.stores.StoreSet;
import org.scoutfs.catalog.CatalogEntries;
import org.scoutfs.catalog.CatalogEntries.Entry;
import org.scoutfs.catalog.CatalogInode;
import org.scoutfs.catalog.CatalogRecord;
import org.scoutfs.catalog.CatalogRecord.Kind;
import org.scoutfs.catalog.CatalogSource;
import org.scoutfs.error.FsException;
import org.scoutfs.format.DirentType;
import org.scoutfs.format.InodeItem;

/**
 * A state as it is restored, whole or in part. Each regular file has the contents of its {@link ContentsChoice}. A name
 * whose file has none gets its {@linkplain Predecessors predecessor} as that was, with its own number, owner, mode and
 * records, unless that inode still has another name.
 *
 * <p>Making a plan reads all that the restore needs of the catalog, so damage shows before anything is written. One
 * thread.
 */
public final class RestorePlan {
    /** Some 150 MiB. Further names stay unfilled. */
    private static final int MAX_REPLACED = 500_000;

    private final StoreSet stores;
    private final CatalogState state;
    private final CatalogLookup lookup;
    private final CatalogSource source;
    private final ContentsChoice choice;
    private final TreeName root = new TreeName(null, CatalogLookup.ROOT);
    private final Predecessors predecessors;

    /** Of a whole volume: the inodes that are not restored as the state has them. */
    private final InodeSet changed = new InodeSet();

    /** Of a whole volume: the files that are not {@link Outcome#EXACT}, and the directories above them. */
    private final InodeSet listed = new InodeSet();

    /** By directory and position, the inode that an entry gets instead of its own. */
    private final Map<Long, Map<Long, Long>> replaced = new HashMap<>();

    /** The inodes that come from earlier states, and from which. */
    private final NavigableMap<Long, CatalogLookup> earlier = new TreeMap<>(Long::compareUnsigned);

    /** How many names inodes have gained by that, or lost. */
    private final Map<Long, Integer> gained = new HashMap<>();

    private @Nullable InodeSet existing;
    private int replacedNames;
    private long namesToList;

    /** A file that does not get the contents that it had in the state. */
    public record Listed(String path, Outcome outcome) {}

    private RestorePlan(StoreSet stores, Catalog catalog, CatalogState state) throws IOException {
        this.stores = stores;
        this.state = state;
        this.lookup = catalog.lookup(state);
        this.source = catalog.source(state);
        this.choice = new ContentsChoice(stores);
        this.predecessors = new Predecessors(catalog, state, lookup, choice, root, this::replace);
    }

    /**
     * For {@link VolumeFromStore}.
     *
     * @param stores whose records count
     * @param catalog of any of them
     */
    public static RestorePlan ofVolume(StoreSet stores, Catalog catalog, CatalogState state)
            throws FsException, IOException {
        RestorePlan plan = new RestorePlan(stores, catalog, state);
        plan.planVolume();
        return plan;
    }

    /**
     * For {@link #file} and {@link #ino} at and below a path.
     *
     * @param path as {@link CatalogLookup#path} has found it
     */
    public static RestorePlan ofPath(StoreSet stores, Catalog catalog, CatalogState state, List<Entry> path)
            throws FsException, IOException {
        RestorePlan plan = new RestorePlan(stores, catalog, state);
        plan.planPath(path);
        return plan;
    }

    private static boolean isRegular(CatalogInode inode) {
        return DirentType.REGULAR.isOf(inode.item().mode());
    }

    @SuppressWarnings("ReferenceEquality") // see Choice
    private void planVolume() throws FsException, IOException {
        InodeSet all = new InodeSet();
        InodeSet unfilled = new InodeSet();
        source.forEach(record -> {
            if (record.kind() != Kind.INODE) {
                return;
            }
            all.add(record.ino());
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
        root.walk(lookup, _ -> namesToList > 0, name -> {
            if (listed.contains(name.ino())) {
                TreeName above = name.parent;
                while (above != null && listed.add(above.ino())) {
                    above = above.parent;
                }
                if (unfilled.contains(name.ino())) {
                    predecessors.add(name);
                }
                namesToList--;
            }
            return namesToList > 0;
        });
        predecessors.flush();
    }

    private void planPath(List<Entry> path) throws FsException, IOException {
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
                || ino != name.ino() && exists(ino, then, earlierDirectory == directory)) {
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

    /** Whether the state has a name for an inode that has lost one since an earlier state. */
    private boolean exists(long ino, CatalogLookup then, boolean sameDirectory) throws FsException, IOException {
        InodeSet all = existing;
        if (all == null) {
            // Spares a path the reading of the whole state: a rename or a link would have changed the inode.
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

    /** The state as it was. */
    public CatalogLookup lookup() {
        return lookup;
    }

    /** The inode that an entry of the state gets. */
    public long ino(long directory, Entry entry) {
        return replaced.getOrDefault(directory, Map.of()).getOrDefault(entry.pos(), entry.ino());
    }

    /** What an inode of any type becomes; null if the catalog does not know it. */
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

    /** Of a whole volume: each name whose file is not {@link Outcome#EXACT}. */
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

    /** Of a whole volume: the records of the state, as they are restored. */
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

    /** @param links that it has in the state */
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
