package org.scoutfs.archive.upkeep;

import java.io.IOException;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Deque;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.NavigableSet;
import java.util.Objects;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import org.jspecify.annotations.Nullable;
import org.scoutfs.archive.Event;
import org.scoutfs.archive.JobProgress;
import org.scoutfs.archive.backend.ObjectException;
import org.scoutfs.archive.catalog.Catalog;
import org.scoutfs.archive.catalog.CatalogLookup;
import org.scoutfs.archive.catalog.CatalogRewriter;
import org.scoutfs.archive.catalog.CatalogState;
import org.scoutfs.archive.catalog.HistoryId;
import org.scoutfs.archive.catalog.InodeSet;
import org.scoutfs.archive.catalog.RemovalIndex;
import org.scoutfs.archive.catalog.StateWalk;
import org.scoutfs.archive.hosts.ArchiveContext;
import org.scoutfs.archive.past.TreePast;
import org.scoutfs.archive.store.ArchiveRecord;
import org.scoutfs.archive.store.ArchiveStore;
import org.scoutfs.archive.volume.Volume;
import org.scoutfs.catalog.CatalogEntries;
import org.scoutfs.catalog.CatalogEntries.Entry;
import org.scoutfs.catalog.CatalogInode;
import org.scoutfs.catalog.CatalogRecord;
import org.scoutfs.error.FsException;
import org.scoutfs.fs.Modes;
import org.scoutfs.libc.NameText;

/**
 * Decides what a purge takes out of the catalog and the journal. Not thread-safe.
 *
 * <ul>
 *   <li>A selected inode that is gone loses its records and its names. So does each one that no state reaches.
 *   <li>Such a directory stays if another file was in it, whose past needs it. It loses its name and its attributes.
 *   <li>A present file of the owner loses the records of its earlier versions, and a barred one those of that store.
 * </ul>
 */
final class Erasure implements CatalogRewriter.Filter {
    private static final int SHOWN_PATHS = 20;

    private final ArchiveContext context;
    private final Purge.Target target;
    private final Map<Long, InodeSet> barred;
    private final Catalog catalog;
    private final CatalogState latest;
    private final CatalogLookup latestInodes;
    private final NavigableMap<HistoryId, Inodes> histories = new TreeMap<>();

    /** The paths of the topmost directories that are erased or lose their names. */
    private final Set<String> directories = new HashSet<>();

    private final List<String> shown = new ArrayList<>();
    private final InodeSet inLatest = new InodeSet();
    /** A file counts once, although a restore has put it into several histories. */
    private final InodeSet counted = new InodeSet();

    private boolean seesNewStates;
    private long[] group = {};
    private long groupNumber = -1;
    private long files;
    private long present;

    /** What is known of the inodes of one history. */
    private static final class Inodes {
        final List<CatalogState> states;
        final InodeSet reached = new InodeSet();
        final InodeSet selected = new InodeSet();
        final InodeSet erased = new InodeSet();
        final InodeSet renamed = new InodeSet();
        final InodeSet stale = new InodeSet();

        Inodes(List<CatalogState> states) {
            this.states = states;
        }
    }

    /** @param catalog has all the states, of which {@code latest} is the last of the volume's history */
    Erasure(
            ArchiveContext context,
            Purge.Target target,
            Map<Long, InodeSet> barred,
            Catalog catalog,
            List<CatalogState> states,
            CatalogState latest)
            throws IOException {
        this.context = context;
        this.target = target;
        this.barred = barred;
        this.catalog = catalog;
        this.latest = latest;
        this.latestInodes = catalog.lookup(latest);
        Catalog.histories(states).forEach(row -> histories.put(row.getFirst().history(), new Inodes(row)));
    }

    /**
     * Reads all states, and returns what goes.
     *
     * @param trustsVolume whether a file that the volume lacks counts as gone although the latest state has it
     */
    Purge.Plan read(boolean trustsVolume) throws FsException, IOException {
        for (Inodes inodes : target.path() == null ? List.<Inodes>of() : histories.values()) {
            new TreePast(catalog, inodes.states)
                    .walk(target.names(), (_, entry, _, _) -> inodes.selected.add(entry.ino()));
        }
        try (Wants wants = Wants.of(context, _ -> true)) {
            readInodes(wants);
            for (Map.Entry<HistoryId, Inodes> history : histories.entrySet()) {
                findGone(history.getKey(), history.getValue(), trustsVolume);
                new TreePast(catalog, history.getValue().states).walk(List.of(), new Survivors(history.getValue()));
            }
            long[] lost = {0, 0, 0, 0};
            wants.forEach(version -> count(version, lost));
            return new Purge.Plan(files, lost[0], lost[1], lost[2], lost[3], present, List.copyOf(shown));
        }
    }

    private void readInodes(Wants wants) throws FsException, IOException {
        JobProgress progress = new JobProgress(context.log(), context.clock());
        long[] count = {0};
        NavigableSet<CatalogState> all = new TreeSet<>();
        histories.values().forEach(inodes -> all.addAll(inodes.states));
        new StateWalk(List.of(catalog), new StateWalk.Visitor() {
                    @Override
                    public void inode(CatalogState state, long ino, CatalogInode inode, @Nullable CatalogLookup later)
                            throws IOException {
                        progress.at("inodes read", ++count[0], 0);
                        Inodes inodes = of(state.history());
                        reach(inodes, ino, inode);
                        if (state.equals(latest)) {
                            inLatest.add(ino);
                        }
                        if (inodes.selected.contains(ino)
                                || barred.values().stream().anyMatch(set -> set.contains(ino))) {
                            wants.add(state, ino, inode);
                        }
                    }

                    @Override
                    public void failed(CatalogState state, ObjectException why) throws IOException {
                        throw why;
                    }
                })
                .run(all);
    }

    /** The states are read from the latest backwards, so a file belongs to the owner that it had last. */
    private void reach(Inodes inodes, long ino, CatalogInode inode) {
        if (inodes.reached.add(ino) && Integer.toUnsignedLong(inode.item().uid()) == target.owner()) {
            inodes.selected.add(ino);
        }
    }

    private Inodes of(HistoryId history) {
        return Objects.requireNonNull(histories.get(history));
    }

    private void findGone(HistoryId history, Inodes inodes, boolean trustsVolume) throws FsException, IOException {
        inodes.selected.forEach(4096, some -> {
            Set<Long> existing = new HashSet<>();
            context.volume()
                    .indexes()
                    .facts(some, false, (ino, _) -> existing.add(ino))
                    .forEach(file -> existing.add(file.ino()));
            for (long ino : some) {
                if (!existing.contains(ino) && (trustsVolume || !inLatest.contains(ino))) {
                    inodes.erased.add(ino);
                } else if (history.equals(latest.history())) {
                    present++;
                }
            }
        });
    }

    /** Returns whether an inode of some history is the one that has its number now. A restore keeps both values. */
    private boolean isToday(HistoryId history, long ino, CatalogInode inode) throws FsException, IOException {
        CatalogInode now = history.equals(latest.history()) ? inode : latestInodes.inode(ino);
        return now != null && now.item().crtime().equals(inode.item().crtime());
    }

    /** Finds the erased directories in which other files were. It reaches each inode by other code, too. */
    private final class Survivors implements TreePast.Visitor {
        private final Inodes inodes;
        private final Deque<Step> way = new ArrayDeque<>();

        private static final class Step {
            String path = "";
            boolean isGone;
            boolean holdsOthers;
        }

        Survivors(Inodes inodes) {
            this.inodes = inodes;
            way.push(new Step());
        }

        @Override
        public void enter(int depth, Entry entry, CatalogInode inode, CatalogState last)
                throws FsException, IOException {
            Verification.requireRunning(context);
            long ino = entry.ino();
            inodes.reached.add(ino);
            if (inodes.selected.contains(ino)
                    && !inodes.renamed.contains(ino)
                    && !isToday(last.history(), ino, inode)) {
                inodes.erased.add(ino);
            }
            Step step = new Step();
            step.path = way.element().path + "/" + NameText.decode(entry.name());
            step.isGone = inodes.erased.contains(ino) || inodes.renamed.contains(ino);
            boolean isDirectory = Modes.isDirectory(inode.item().mode());
            files += step.isGone && !isDirectory && counted.add(ino) ? 1 : 0;
            if (step.isGone && !way.element().isGone) {
                if (isDirectory) {
                    directories.add(step.path);
                }
                if (shown.size() <= SHOWN_PATHS && !shown.contains(step.path)) {
                    shown.add(shown.size() < SHOWN_PATHS ? step.path : "...");
                }
            }
            way.push(step);
        }

        @Override
        public void leave(Entry entry) {
            Step step = way.pop();
            if (step.isGone && step.holdsOthers) {
                inodes.erased.remove(entry.ino());
                inodes.renamed.add(entry.ino());
            }
            way.element().holdsOthers |= !step.isGone || step.holdsOthers;
        }
    }

    /** Adds to the counts and bytes of the versions that are lost, and of the copies that go while others stay. */
    private void count(List<Want> version, long[] sums) throws FsException, IOException {
        CatalogInode now = latestInodes.inode(version.getFirst().ino());
        List<Want> going = new ArrayList<>();
        for (Want want : version) {
            Inodes inodes = of(Objects.requireNonNull(want.state()).history());
            if (inodes.erased.contains(want.ino()) || isStripped(inodes, want.record(), now)) {
                going.add(want);
            }
        }
        if (!going.isEmpty()) {
            boolean isPresent = now != null
                    && inLatest.contains(going.getFirst().ino())
                    && going.getFirst().record().covers(now.item());
            int at = going.size() < version.size() || isPresent && !barred.isEmpty() ? 2 : 0;
            sums[at]++;
            sums[at + 1] += going.getFirst().record().size();
        }
    }

    /** @param now the inode of the record as the latest state has it */
    private boolean isStripped(Inodes inodes, ArchiveRecord record, @Nullable CatalogInode now) {
        long ino = record.object().ino();
        if (now == null || !inLatest.contains(ino)) {
            return false;
        }
        if (target.owner() != Event.NOBODY && inodes.selected.contains(ino)) {
            // The record of an earlier version stays as long as the file has it, as for its offline blocks.
            return record.version() < now.item().dataVersion()
                    && ArchiveRecord.all(ino, now).keySet().stream()
                            .allMatch(kept -> record.version() < kept.version());
        }
        return barred.entrySet().stream()
                .anyMatch(store -> store.getValue().contains(ino)
                        && MisplacedCopies.isOf(context.stores().settings(), record, store.getKey()));
    }

    /** From now on, the filter may get records of inodes that are newer than what was read. */
    void expectNewStates() {
        seesNewStates = true;
    }

    /** Returns whether no history keeps an inode with this number, and one has lost it. */
    boolean isErased(long ino) {
        return histories.values().stream().anyMatch(inodes -> inodes.erased.contains(ino))
                && histories.values().stream()
                        .allMatch(inodes -> inodes.erased.contains(ino) || !inodes.reached.contains(ino));
    }

    @Override
    public @Nullable CatalogRecord apply(HistoryId history, CatalogRecord record) throws FsException, IOException {
        Inodes inodes = histories.get(history);
        if (inodes == null) {
            throw new IOException("the volume has begun a new history meanwhile: repeat the purge");
        }
        if (record.kind() == CatalogRecord.Kind.VOLUME) {
            // The index of removals lacks the new names, so searches have to do without it.
            long seq = inodes.states.getLast().seq() + (history.equals(latest.history()) ? 0 : 1);
            return !inodes.renamed.isEmpty() && RemovalIndex.coversBefore(record, seq) ? null : record;
        }
        if (record.ino() != 0 && isDropped(history, inodes, record.ino())) {
            return null;
        }
        byte[] value = record.kind() == CatalogRecord.Kind.INODE
                ? inode(history, inodes, record)
                : entries(history, inodes, record);
        return new CatalogRecord(record.ino(), record.kind(), record.part(), value);
    }

    private boolean isDropped(HistoryId history, Inodes inodes, long ino) throws FsException {
        // An inode that no state reaches may be a file that is yet to get its first name.
        if (!seesNewStates
                && !inodes.reached.contains(ino)
                && ino != Volume.ROOT
                && !inodes.stale.contains(ino)
                && !(history.equals(latest.history()) && exists(ino))) {
            inodes.stale.add(ino);
        }
        return inodes.erased.contains(ino) || inodes.stale.contains(ino);
    }

    private boolean exists(long ino) throws FsException {
        if (groupNumber != ino / 1024) {
            groupNumber = ino / 1024;
            group = context.volume().group(ino);
        }
        return Arrays.binarySearch(group, ino) >= 0;
    }

    private byte[] inode(HistoryId history, Inodes inodes, CatalogRecord record) throws FsException, IOException {
        long ino = record.ino();
        if (!inodes.selected.contains(ino) && barred.values().stream().noneMatch(set -> set.contains(ino))) {
            return record.value();
        }
        CatalogInode inode = CatalogInode.decode(record.value());
        CatalogInode now = isToday(history, ino, inode) ? latestInodes.inode(ino) : null;
        List<CatalogInode.Xattr> kept = new ArrayList<>();
        for (CatalogInode.Xattr xattr : inode.xattrs()) {
            String name = NameText.decode(xattr.name());
            ArchiveRecord copy =
                    name.startsWith(ArchiveStore.RECORD) ? ArchiveRecord.parse(NameText.decode(xattr.value())) : null;
            // The ACLs say who may see the past of the other files.
            if (inodes.renamed.contains(ino)
                    ? name.startsWith("system.")
                    : copy == null || copy.object().ino() != ino || !isStripped(inodes, copy, now)) {
                kept.add(xattr);
            }
        }
        return kept.size() == inode.xattrs().size()
                ? record.value()
                : inode.withXattrs(kept).encode();
    }

    private byte[] entries(HistoryId history, Inodes inodes, CatalogRecord record) throws FsException {
        List<Entry> kept = new ArrayList<>();
        for (Entry entry : CatalogEntries.decode(record.value()).entries()) {
            if (inodes.renamed.contains(entry.ino())) {
                kept.add(new Entry(entry.pos(), entry.ino(), entry.type(), NameText.encode("purged-" + entry.ino())));
            } else if (entry.ino() == 0 || !isDropped(history, inodes, entry.ino())) {
                kept.add(entry);
            }
        }
        return new CatalogEntries(kept).encode();
    }

    /** Returns what stays of an event: itself, nothing, or for another file a path without the erased directories. */
    @Nullable
    Event apply(Event event) {
        Inodes inodes = histories.values().stream()
                .filter(some -> some.states.getLast().unixSeconds() >= event.millis() / 1000)
                .findFirst()
                .orElse(of(latest.history()));
        String path = event.path();
        boolean isBelow = target.path() != null && event.isAtOrBelow(target.path());
        if (inodes.erased.contains(event.ino())
                || event.owner() != Event.NOBODY && event.owner() == target.owner()
                || directories.contains(path)
                || isBelow && (event.kind() == Event.Kind.UNDELETE || !inodes.reached.contains(event.ino()))) {
            return null;
        }
        for (int end = path.indexOf('/', 1); end > 0 && !isBelow; end = path.indexOf('/', end + 1)) {
            isBelow = directories.contains(path.substring(0, end));
        }
        return isBelow
                ? event.with(event.host(), event.owner(), "/(purged)" + path.substring(path.lastIndexOf('/')))
                : event;
    }
}
