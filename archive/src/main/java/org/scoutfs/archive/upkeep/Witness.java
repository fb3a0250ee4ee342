package org.scoutfs.archive.upkeep;

import java.io.IOException;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.BitSet;
import java.util.Collection;
import java.util.Comparator;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.function.Predicate;
import java.util.stream.Gatherers;
import org.jspecify.annotations.Nullable;
import org.scoutfs.archive.backend.DamagedObjectException;
import org.scoutfs.archive.backend.ObjectException;
import org.scoutfs.archive.backend.OrderedRequests;
import org.scoutfs.archive.backend.StorageKinds;
import org.scoutfs.archive.catalog.Catalog;
import org.scoutfs.archive.catalog.CatalogLookup;
import org.scoutfs.archive.catalog.CatalogState;
import org.scoutfs.archive.catalog.ExpectedStates;
import org.scoutfs.archive.catalog.HistoryId;
import org.scoutfs.archive.catalog.InodeSet;
import org.scoutfs.archive.catalog.Segment;
import org.scoutfs.archive.rules.Exclusion;
import org.scoutfs.archive.store.ArchiveRecord;
import org.scoutfs.archive.store.ArchiveSettings;
import org.scoutfs.archive.store.ArchiveStore;
import org.scoutfs.archive.store.CatalogMark;
import org.scoutfs.archive.store.CopyLocation;
import org.scoutfs.archive.store.KeepPast;
import org.scoutfs.archive.store.KnownStore;
import org.scoutfs.archive.store.ObjectName;
import org.scoutfs.archive.store.OfflineContents;
import org.scoutfs.archive.store.Setting;
import org.scoutfs.archive.volume.ChangeIndex;
import org.scoutfs.archive.volume.Volume;
import org.scoutfs.archive.volume.VolumeFile;
import org.scoutfs.bulk.FileFacts;
import org.scoutfs.catalog.CatalogInode;
import org.scoutfs.error.FsException;
import org.scoutfs.error.Reason;
import org.scoutfs.format.OfflineVersion;
import org.scoutfs.fs.Modes;
import org.scoutfs.host.Host;

/**
 * Says which states may go, and who wants one data version of one inode. It lists the states once, and reads the files
 * each time. Not thread-safe.
 */
public final class Witness implements AutoCloseable {
    private static final int GROUP = 1024;

    /** The most states that are asked about the moment of the cut-off. More have it only if a clock was behind. */
    private static final int MAX_FIRST_STATES = 8;

    private final @Nullable Volume volume;
    private final List<Catalog> catalogs;
    private final long now;
    /** A file that has changed after this seq may have got a record since the caller has read it. */
    private final long stableSeq;

    private final ExpectedStates expected = new ExpectedStates();

    /** The volume's copy of the dropped numbers. It only explains gaps, since a store may have been put back. */
    private final ExpectedStates ofVolume = new ExpectedStates();

    private final Map<HistoryId, Integer> reached;
    private final List<ArchiveStore> stores;

    /** Each state with the time since which it surely exists: the later one of the agent's and the store's clock. */
    private final NavigableMap<CatalogState, Long> states = new TreeMap<>();

    /** The earliest such time among the states that follow each state. */
    private final Map<CatalogState, Long> ends = new HashMap<>();

    private final Map<CatalogState, Tree> trees = new HashMap<>();
    private final Map<Long, List<CatalogState>> asked = new HashMap<>();

    /** The states of which {@link #losesNothing} has found that the next one has it all. */
    private final Set<CatalogState> repeated = new HashSet<>();

    private ArchiveSettings settings = ArchiveSettings.NONE;
    private long cutOff;
    private @Nullable CatalogState seen;

    /** For a purge, the files that it takes out of each store because of their rules; else null. */
    private @Nullable Map<Long, InodeSet> barred;

    private @Nullable NamedVersions named;

    /** One data version of one inode. */
    public record Version(long ino, long number) {
        public static Version of(ObjectName name) {
            return new Version(name.ino(), name.version());
        }
    }

    /**
     * A claim to a version.
     *
     * @param who words that name the claimant
     * @param records its records of that version; none if it may only come to want it, or cannot be read
     * @param isSure whether the claimant certainly wants the version, so that giving it up would be a mistake
     */
    public record Claim(String who, List<ArchiveRecord> records, boolean isSure) {}

    /**
     * @param volume null if only the states can be asked
     * @param stores the stores whose catalogs and settings count
     */
    public Witness(@Nullable Volume volume, List<ArchiveStore> stores, Host host) throws FsException, IOException {
        this.volume = volume;
        this.stores = stores.stream()
                .sorted(Comparator.comparing(store -> store.storage().isRemote()))
                .toList();
        this.catalogs = this.stores.stream().map(store -> store.catalog(host)).toList();
        this.now = host.clock().wallTime().seconds();
        this.stableSeq = volume == null ? 0 : volume.stableSeq();
        CatalogMark mark = volume == null ? null : CatalogMark.read(volume);
        if (mark != null && mark.number() >= 0) {
            expected.expect(mark.history(), mark.number());
        }
        readDecisions();
        this.reached = expected.reached();
        for (Catalog catalog : catalogs) {
            catalog.storedTimes()
                    .forEach((state, stored) -> states.merge(state, Math.max(stored, state.unixSeconds()), Math::min));
        }

        states.keySet().retainAll(Set.copyOf(CatalogState.current(states.keySet())));
        for (List<CatalogState> history : Catalog.histories(states.keySet())) {
            long end = mark != null && mark.history().equals(history.getLast().history())
                    ? Long.MAX_VALUE
                    : endOf(history.getLast());
            for (CatalogState state : history.reversed()) {
                ends.put(state, end);
                end = Math.min(end, Objects.requireNonNull(states.get(state)));
            }
        }
    }

    /** Reads the settings, and which states the stores expect. Call it again after some of the past was given up. */
    public void readDecisions() throws FsException, IOException {
        settings = volume == null ? ArchiveSettings.read(stores.getFirst()) : ArchiveSettings.read(volume);
        // Prune relies on KeepPast too, so that may only add to the setting.
        cutOff = now - Math.max(settings.value(Setting.KEEP_PAST), KeepPast.forPrune(settings, stores));
        for (ArchiveStore store : stores) {
            expected.add(store.catalogStorage());
            if (volume != null) {
                ofVolume.addDropped(CatalogMark.dropped(volume, store));
            }
        }
    }

    /** Names the latest state that the caller has listed. Later ones still keep their contents, but raise no alert. */
    public Witness after(@Nullable CatalogState latest) {
        seen = latest;
        return this;
    }

    /**
     * Makes this the witness of a purge, for which no past has expired.
     *
     * @param files by store, those whose copies there are not kept for the records of other stores
     */
    Witness ofPurge(Map<Long, InodeSet> files) {
        barred = files;
        return this;
    }

    /** Returns whether a copy that a store got at this Unix time stays, even if nobody has a claim to it. */
    boolean isYoung(long store, long seconds) {
        return (barred != null || seconds > cutOff(store)) && seconds > KeepPast.purged(settings, store);
    }

    /** Returns whether only a purge has ended that time. Any state may then want the copy, so all are asked. */
    boolean isPurged(long store, long seconds) {
        return (barred != null || seconds > cutOff(store)) && seconds <= KeepPast.purged(settings, store);
    }

    private long endOf(CatalogState state) {
        return states.entrySet().stream()
                .filter(other -> other.getKey().follows(state))
                .mapToLong(Map.Entry::getValue)
                .min()
                .orElse(Long.MAX_VALUE);
    }

    /** Returns the Unix time after which a store has to keep each version that has lived. */
    public long cutOff(long store) {
        String horizon = settings.unknown().lines().getOrDefault(KeepPast.horizonLine(store), "");
        return horizon.matches("\\d{1,18}") ? Math.max(cutOff, Long.parseLong(horizon)) : cutOff;
    }

    /** Returns whether a state may be deleted. */
    public boolean mayGo(CatalogState state) throws FsException, IOException {
        return isSuperseded(state) || isGivenUp(state);
    }

    /** Returns whether a purge has given a store a sound state in place of one. */
    boolean isReplaced(CatalogState state, ArchiveStore store) throws IOException {
        Catalog catalog = catalogs.get(stores.indexOf(store));
        CatalogState first = new CatalogState(state.history(), 0, state.number(), 0, 0);
        for (CatalogState other : states.tailMap(first).keySet()) {
            if (other.follows(state)) {
                break;
            }
            if (other.replaces(state) && catalog.has(other)) {
                CatalogLookup _ = catalog.lookup(other);
                return true;
            }
        }
        return false;
    }

    private boolean isSuperseded(CatalogState state) {
        long ofAll = settings.stores().stream()
                .filter(store -> store.state() != KnownStore.State.LOST)
                .mapToLong(store -> cutOff(store.id()))
                .min()
                .orElse(cutOff);
        return ends.getOrDefault(state, Long.MAX_VALUE) <= ofAll || repeated.contains(state);
    }

    private boolean isGivenUp(CatalogState state) throws FsException, IOException {
        if (!expected.isDropped(state)) {
            return false;
        }
        for (Catalog catalog : catalogs) {
            if (catalog.has(state) && catalog.verify(List.of(state), _ -> {}).isEmpty()) {
                return false;
            }
        }
        return true;
    }

    /** Returns whether the next state has each inode and each archived version of a state. If so, the state may go. */
    public boolean losesNothing(CatalogState state, CatalogLookup own, CatalogState next, CatalogLookup later)
            throws FsException, IOException {
        // A merge publishes the same moment again, with fewer segments. The seq alone does not show that, because it
        // stays the same while a host has a transaction open.
        boolean isMerge = next.number() == state.number() + 1
                && next.seq() == state.seq()
                && next.unixSeconds() == state.unixSeconds()
                && later.segments().size() < own.segments().size();
        boolean same = next.history().equals(state.history())
                && next.number() > state.number()
                && !next.thinned()
                && !state.thinned()
                && (isMerge || !new Difference(own, later).losesSomething());
        if (same) {
            repeated.add(state);
        }
        return same;
    }

    /**
     * Returns the segments of the states that a store has now, may yet copy from another, or that are being written.
     */
    Set<String> namedSegments(ArchiveStore store) throws IOException {
        Set<String> named = new HashSet<>();
        Set<CatalogState> read = new HashSet<>();
        Set<CatalogState> unread = new HashSet<>();
        for (Catalog catalog : catalogs) {
            catalog.unfinishedSegments().forEach(segment -> named.add(segment.name()));
        }
        for (Catalog catalog : catalogs) {
            boolean isOwn = catalog.location().equals(StorageKinds.withoutOptions(store.location()));
            List<CatalogState> some = catalog.allStates().stream()
                    .filter(state -> !read.contains(state) && (isOwn || !isSuperseded(state)))
                    .toList();
            try (OrderedRequests<CatalogState, List<Segment>> segments = catalog.segments(some)) {
                for (int i = 0; i < some.size(); i++) {
                    try {
                        segments.get(i).forEach(segment -> named.add(segment.name()));
                        read.add(some.get(i));
                    } catch (DamagedObjectException e) {
                        unread.add(some.get(i));
                    }
                }
            }
        }
        unread.removeIf(state -> read.contains(state) || expected.isDropped(state));
        if (!unread.isEmpty()) {
            throw unknown(unread.iterator().next().name() + " cannot be read");
        }
        return named;
    }

    private static DamagedObjectException unknown(String why) {
        return new DamagedObjectException("nothing is destroyed while it is unknown what the states need: " + why
                + "; see 'scoutfs archive verify --all'");
    }

    /**
     * Returns the states that speak for the past of a store. A version that was written before the cut-off, and lived
     * after it, lived at the cut-off. So the states up to the first of a later moment are enough. The last one is asked
     * too.
     */
    private List<CatalogState> asked(long store) throws FsException, IOException {
        if (asked.containsKey(store)) {
            return asked.get(store);
        }
        SortedMap<HistoryId, BitSet> missing = expected.missing(reached, states.keySet());
        missing.forEach((history, numbers) -> numbers.andNot(ofVolume.dropped(history)));
        missing.values().removeIf(BitSet::isEmpty);
        for (Map.Entry<HistoryId, BitSet> lost : missing.entrySet()) {
            if (endOf(new CatalogState(lost.getKey(), 0, lost.getValue().length() - 1, 0, 0)) > cutOff(store)) {
                throw unknown(
                        ExpectedStates.describe(missing, catalogs.getFirst().location()));
            }
        }
        List<CatalogState> some = new ArrayList<>();
        for (List<CatalogState> history : Catalog.histories(states.keySet())) {
            List<CatalogState> first = new ArrayList<>();
            for (CatalogState state : history) {
                boolean enough = first.size() >= MAX_FIRST_STATES
                        || first.size() >= 2 && first.getLast().unixSeconds() > cutOff(store);
                if ((!enough || state.equals(history.getLast()))
                        && Objects.requireNonNull(ends.get(state)) > cutOff(store)
                        && !repeated.contains(state)
                        && !isGivenUp(state)) {
                    first.add(state);
                }
            }
            some.addAll(first);
        }
        asked.put(store, some);
        return some;
    }

    @FunctionalInterface
    private interface Question<T> {
        T ask(Tree tree) throws FsException, IOException;
    }

    private <T> T ask(CatalogState state, Question<T> question) throws IOException {
        List<String> why = new ArrayList<>();
        for (Catalog catalog : catalogs) {
            try {
                Tree tree = trees.containsKey(state) ? trees.get(state) : new Tree(catalog.lookup(state));
                trees.put(state, tree);
                return question.ask(tree);
            } catch (ObjectException | FsException e) {
                trees.remove(state);
                why.add(Reason.of(e));
            }
        }
        throw unknown(String.join("; ", why));
    }

    /**
     * Returns the claims to each of some versions whose copies are not {@linkplain #isYoung young}.
     *
     * @param seconds the Unix time at which the store got the copies
     * @param asksStates false if a full store gives up what only the latest state has
     * @throws IOException also if a state is missing or damaged, because it may want any version
     */
    public Map<Version, List<Claim>> claims(long store, long seconds, Collection<Version> versions, boolean asksStates)
            throws FsException, IOException {
        Map<Version, List<Claim>> claims =
                new TreeMap<>(Comparator.comparingLong(Version::ino).thenComparingLong(Version::number));
        versions.forEach(version -> claims.put(version, new ArrayList<>()));
        if (isPurged(store, seconds)) {
            askSegments(store, claims);
        }
        for (CatalogState state : asksStates && !isPurged(store, seconds) ? asked(store) : List.<CatalogState>of()) {
            for (Map.Entry<Version, List<Claim>> version : claims.entrySet()) {
                ask(state, tree -> claimOf(state, tree, store, version.getKey()))
                        .ifPresent(version.getValue()::add);
            }
        }
        for (List<Version> some : claims.keySet().stream()
                .gather(Gatherers.windowFixed(4 * GROUP))
                .toList()) {
            askFiles(store, some, claims);
        }
        return claims;
    }

    private void askSegments(long store, Map<Version, List<Claim>> claims) throws FsException, IOException {
        // This throws if a state is missing.
        List<CatalogState> some = asked(store);
        if (some.isEmpty()) {
            throw unknown("the catalog has no state");
        }
        if (named == null) {
            named = new NamedVersions(
                    catalogs,
                    states.keySet().stream()
                            .filter(state -> !expected.isDropped(state))
                            .toList());
        }
        for (Map.Entry<Version, List<Claim>> one : claims.entrySet()) {
            Version version = one.getKey();
            List<ArchiveRecord> records = counting(store, named.records(version.ino, version.number));
            CatalogInode last = ask(some.getLast(), tree -> Optional.ofNullable(tree.lookup.inode(version.ino)))
                    .orElse(null);
            // A later state may have the record of a copy that was being made.
            boolean mayCome = last != null
                    && !isBarred(store, version.ino)
                    && isLatest(version, ArchiveRecord.valid(version.ino, last));
            if (!records.isEmpty() || mayCome) {
                one.getValue().add(new Claim("a state", records, false));
            }
        }
    }

    private boolean isBarred(long store, long ino) {
        InodeSet files = barred == null ? null : barred.get(store);
        return files != null && files.contains(ino);
    }

    /** Returns those of some records that keep a copy in a store. */
    private List<ArchiveRecord> counting(long store, List<ArchiveRecord> records) {
        return records.stream()
                .filter(record -> !isBarred(store, record.object().ino())
                        || record.store() == store
                        || settings.isRetiredInto(record.store(), store))
                .toList();
    }

    private Optional<Claim> claimOf(CatalogState state, Tree tree, long store, Version version)
            throws FsException, IOException {
        CatalogInode inode = tree.lookup.inode(version.ino);
        if (inode == null || !Modes.isRegular(inode.item().mode())) {
            return Optional.empty();
        }
        Map<ArchiveRecord, Boolean> all = ArchiveRecord.valid(version.ino, inode);
        List<ArchiveRecord> records = recordsOf(version, store, all);
        CatalogState next = states.higherKey(state);
        // A later state may have the record of a copy that was being made. The inode's own version needs no record.
        boolean mayCome = inode.item().size() > 0
                && (version.number == inode.item().dataVersion()
                        || next != null
                                && next.history().equals(state.history())
                                && Long.compareUnsigned(
                                                version.number, inode.item().dataVersion())
                                        < 0
                                && isLatest(version, all));
        return records.isEmpty() && !mayCome || !tree.has(version.ino)
                ? Optional.empty()
                : Optional.of(new Claim(
                        "a kept state",
                        records,
                        !records.isEmpty()
                                && !state.thinned()
                                && !expected.isDropped(state)
                                && (seen == null || !state.follows(seen))));
    }

    private void askFiles(long store, List<Version> versions, Map<Version, List<Claim>> claims) throws FsException {
        if (volume == null) {
            return;
        }
        Map<Long, FileFacts> files = new HashMap<>();
        volume.indexes()
                .facts(versions.stream().map(Version::ino).distinct().toList(), false, (_, _) -> {})
                .forEach(file -> files.put(file.ino(), file));
        Map<Long, long[]> groups = new HashMap<>();
        for (Version version : versions) {
            FileFacts file = files.get(version.ino);
            long group = Long.divideUnsigned(version.ino, GROUP);
            if (file == null && !groups.containsKey(group)) {
                groups.put(group, volume.group(version.ino));
            }
            List<ArchiveRecord> records =
                    file == null ? List.of() : recordsOf(version, store, ArchiveRecord.valid(file));
            if (file != null
                    && isBarred(store, version.ino)
                    && counting(store, records).isEmpty()
                    && (file.stat().offlineBlocks() == 0
                            || !ArchiveRecord.copies(file).isEmpty())) {
                continue;
            }
            // A file without a name cannot be asked, and a program may still be reading it.
            if (file == null
                    ? Arrays.binarySearch(groups.get(group), version.ino) >= 0
                    : !records.isEmpty() || hasUnrecorded(file, version)) {
                boolean isSure =
                        file != null && !records.isEmpty() && Long.compareUnsigned(file.metaSeq(), stableSeq) <= 0;
                Objects.requireNonNull(claims.get(version)).add(new Claim("a file", records, isSure));
            }
        }
    }

    /** The present version may be about to get its record. Released contents are wanted even if it is lost. */
    private static boolean hasUnrecorded(FileFacts file, Version version) {
        VolumeFile.State state = VolumeFile.State.of(file);
        return state.regular()
                && state.size() > 0
                && (state.version() == version.number
                        || state.offline() > 0
                                && OfflineContents.of(
                                                        file.ino(),
                                                        file.attribute(OfflineVersion.NAME),
                                                        state,
                                                        ArchiveRecord.all(file))
                                                .version()
                                        == version.number);
    }

    /** The records of other stores count only until a later version is archived. */
    private static List<ArchiveRecord> recordsOf(Version version, long store, Map<ArchiveRecord, Boolean> all) {
        return all.keySet().stream()
                .filter(record ->
                        record.version() == version.number && (record.store() == store || isLatest(version, all)))
                .toList();
    }

    private static boolean isLatest(Version version, Map<ArchiveRecord, Boolean> all) {
        return all.entrySet().stream()
                .noneMatch(other ->
                        !other.getValue() && Long.compareUnsigned(other.getKey().version(), version.number) > 0);
    }

    /**
     * Returns a test for the packs to which a state or a file may send a reader. This is all that can be asked about a
     * pack without an index.
     */
    Predicate<String> namedPacks(ArchiveStore store) throws FsException, IOException {
        Set<String> packs = new HashSet<>();
        for (CatalogState state : asked(store.id())) {
            boolean _ = ask(state, tree -> {
                InodeSet inodes = tree.inodes();
                for (long ino = inodes.next(0); ino != 0; ino = ino == -1 ? 0 : inodes.next(ino + 1)) {
                    CatalogInode inode = tree.lookup.inode(ino);
                    addPacks(store, inode == null ? Map.of() : ArchiveRecord.valid(ino, inode), packs);
                }
                return true;
            });
        }
        Volume files = Objects.requireNonNull(volume);
        ChangeIndex index = new ChangeIndex(files, ChangeIndex.START);
        for (List<Long> inos = index.nextInos(); !inos.isEmpty(); inos = index.nextInos()) {
            List<FileFacts> found = files.indexes().facts(inos, false, (_, _) -> {});
            if (found.size() < inos.size() || found.stream().anyMatch(file -> awaitsRecord(file, store))) {
                // A file without a name cannot be asked, and an agent may hang between a pack and its records.
                return _ -> true;
            }
            for (FileFacts file : found) {
                addPacks(store, ArchiveRecord.valid(file), packs);
            }
        }
        return packs::contains;
    }

    private static boolean awaitsRecord(FileFacts file, ArchiveStore store) {
        VolumeFile.State state = VolumeFile.State.of(file);
        ArchiveRecord record = ArchiveRecord.of(file, store);
        return state.size() > 0
                && state.offline() == 0
                && (record == null || !record.covers(state))
                && !Exclusion.isMarked(file, store.id());
    }

    private static void addPacks(ArchiveStore store, Map<ArchiveRecord, Boolean> records, Set<String> packs)
            throws IOException {
        for (ArchiveRecord record : records.keySet()) {
            CopyLocation at = Objects.requireNonNullElse(store.table().lookUp(record.object()), record.location());
            if (at.isInPack()) {
                packs.add(at.object());
            }
        }
    }

    @Override
    public void close() throws IOException {
        if (named != null) {
            named.close();
        }
    }
}
