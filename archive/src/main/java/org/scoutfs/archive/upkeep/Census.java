package org.scoutfs.archive.upkeep;

import java.io.IOException;
import java.io.InterruptedIOException;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HexFormat;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.concurrent.CancellationException;
import java.util.concurrent.TimeUnit;
import java.util.function.Function;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;
import org.scoutfs.archive.Event;
import org.scoutfs.archive.SortedLines;
import org.scoutfs.archive.catalog.Catalog;
import org.scoutfs.archive.catalog.CatalogState;
import org.scoutfs.archive.catalog.HistoryId;
import org.scoutfs.archive.catalog.InodeSet;
import org.scoutfs.archive.catalog.Segment;
import org.scoutfs.archive.hosts.ArchiveContext;
import org.scoutfs.archive.past.TreePast;
import org.scoutfs.archive.rules.FileStatus;
import org.scoutfs.archive.rules.FileStatuses;
import org.scoutfs.archive.space.LastingCopies;
import org.scoutfs.archive.store.ArchiveRecord;
import org.scoutfs.archive.store.ArchiveSettings;
import org.scoutfs.archive.store.ArchiveStore;
import org.scoutfs.archive.store.JournalDays;
import org.scoutfs.archive.store.KeepPast;
import org.scoutfs.archive.store.Need;
import org.scoutfs.archive.store.Ownership;
import org.scoutfs.archive.store.StoreSet;
import org.scoutfs.archive.store.Trend;
import org.scoutfs.archive.store.VerifyState;
import org.scoutfs.archive.volume.FilePlaces;
import org.scoutfs.archive.volume.Volume;
import org.scoutfs.archive.volume.VolumeFile;
import org.scoutfs.bulk.FileFacts;
import org.scoutfs.common.command.Failures;
import org.scoutfs.error.Counted;
import org.scoutfs.error.FsException;
import org.scoutfs.error.Reason;
import org.scoutfs.format.InodeItem;
import org.scoutfs.fs.Modes;
import org.scoutfs.libc.NameText;

/**
 * Counts the files and the kept versions below a directory for a {@link Report}, by the rows of the {@link Join}. A
 * present file counts with all its past where it is now, and a removed one where it was last. It reads the whole volume
 * and the whole catalog, but no contents. Not thread-safe.
 */
public final class Census {
    /** Further directories share one row, so that the memory is bounded. */
    private static final int MAX_ROWS = 200_000;

    private static final String OUTSIDE = "-";

    private final ArchiveContext context;
    private final Volume volume;
    private final String top;
    private final Faults faults;
    private final List<ArchiveStore> stores;
    private final Report report;
    private final long now;
    private final List<Report.Key> keys = new ArrayList<>();
    private final Map<Report.Key, Integer> keyIndexes = new HashMap<>();
    private final Map<ArchiveStore, Long> holds = new HashMap<>();
    private String unread = "";

    /** Receives the files that break their rule. */
    @FunctionalInterface
    public interface Faults {
        /** @param path from the root of the volume; users' text */
        void file(String path, long owner, String fault);
    }

    /** @param top the path of the directory from the root of the volume, which itself has the empty one */
    public Census(ArchiveContext context, String top, Faults faults) throws IOException {
        this.context = context;
        this.volume = context.volume();
        this.top = top;
        this.faults = faults;
        this.now = context.nowSeconds();
        List<ArchiveStore> answering = context.stores().answering(StoreSet.TIMEOUT_NANOS);
        this.stores = answering;
        List<Long> verified = new ArrayList<>();
        for (ArchiveStore store : stores) {
            VerifyState state = VerifyState.read(store.storage());
            VerifyState.Round round = state == null || store.layout().needsDrives() ? null : state.complete();
            verified.add(round == null ? 0 : round.beganSeconds());
        }
        List<String> names = stores.stream().map(store -> name(store.id())).toList();
        this.report = new Report(now, names, verified, context.stores().whyAway(answering), new TreeMap<>());
    }

    private String name(long store) {
        return context.stores().name(store);
    }

    /** Returns the report, whose directories are the top and those in it. */
    public Report count() throws FsException, IOException {
        ArchiveSettings settings = ArchiveSettings.read(volume);
        List<ArchiveStore> own = stores.stream()
                .filter(store -> Ownership.isOwner(volume, store))
                .toList();
        long cutOff = Prune.ofAllStores(settings, now - KeepPast.longest(settings, own));
        // Each line has an inode, a history, a rank by which its last place comes first, and the index of its key.
        try (SortedLines places = new SortedLines(Wants.MEMORY_BYTES);
                Wants wants = Wants.of(context, _ -> true)) {
            Past past = new Past(volume, own, context.stores().host(), now);
            countFiles(wants, places);
            past.read(cutOff, wants);
            String lost = past.lost(cutOff);
            placePast(past, cutOff, places);
            countVersions(wants, places, store -> Promise.of(store.id(), settings, past, cutOff), past.latest());
            String gap = !report.gap().isEmpty() ? report.gap() : lost.isEmpty() ? unread : lost;
            return new Report(now, report.stores(), report.verified(), gap, report.rows());
        } catch (CancellationException e) {
            throw new InterruptedIOException(e.getMessage());
        }
    }

    private void countFiles(Wants wants, SortedLines places) throws FsException, IOException {
        FileStatuses statuses = new FileStatuses(context);
        LastingCopies lasting =
                new LastingCopies(context.stores(), context.stores().wanted(volume));
        // A file that changes meanwhile comes twice, and one that is being written only at the end.
        InodeSet counted = new InodeSet();
        Wants.Files count = batch -> {
            List<Long> inos =
                    batch.stream().map(FileFacts::ino).filter(counted::add).toList();
            Map<Long, FilePlaces.Place> paths = FilePlaces.of(volume, inos, this::notCounted);
            for (FileStatus file : statuses.read(inos)) {
                FilePlaces.Place place = paths.get(file.ino());
                if (place != null && file.state().regular()) {
                    String key = key(place.owner(), file.facts().stat().project(), place.path());
                    boolean lacks = !key.equals(OUTSIDE) && countFile(file, row(key), place, lasting);
                    places.add(HexFormat.of().toHexDigits(file.ino()) + " ! " + lacks + " " + key);
                }
            }
        };
        wants.readFiles(volume, this::notCounted, count, count);
    }

    private void notCounted(long ino, FsException why) {
        unread = "some files could not be read";
        context.log().problem(volume.name(ino) + " is not counted: " + Failures.reason(why));
    }

    /** Returns the index of a file's key as text, or {@link #OUTSIDE}. */
    private String key(long owner, long project, String path) {
        if (!path.startsWith(top + "/")) {
            return OUTSIDE;
        }
        int end = path.indexOf('/', top.length() + 1);
        Report.Key key = new Report.Key(owner, project, end < 0 ? top : path.substring(0, end));
        key = keys.size() < MAX_ROWS || keyIndexes.containsKey(key)
                ? key
                : new Report.Key(owner, project, top + "/...");
        if (keyIndexes.putIfAbsent(key, keys.size()) == null) {
            keys.add(key);
        }
        return String.valueOf(keyIndexes.get(key));
    }

    private long[] row(String key) {
        return report.row(keys.get(Integer.parseInt(key)));
    }

    /** Returns whether the file lacks a copy. */
    private boolean countFile(FileStatus file, long[] row, FilePlaces.Place place, LastingCopies lasting) {
        row[Report.FILES]++;
        row[Report.BYTES] = Report.plus(row[Report.BYTES], file.state().size());
        row[Report.DISK_BYTES] += file.state().online() * VolumeFile.BLOCK;
        if (!file.misplaced().isEmpty()) {
            row[Report.MISPLACED_FILES]++;
            faults.file(
                    place.path(),
                    place.owner(),
                    "has a copy in " + names(file.misplaced()) + ", which its rule does not allow");
        }
        if (!file.hasContents() || !file.rule().archives()) {
            return false;
        }
        Set<Long> absent = new TreeSet<>(file.wanted());
        List<Long> having = file.copies().stream()
                .map(ArchiveRecord::store)
                .filter(absent::remove)
                .toList();
        long needed = lasting.needed(file.rule());
        row[Report.COPIES] +=
                absent.isEmpty() && lasting.count(having) < needed ? lasting.count(having) : having.size();
        row[Report.WANTED_COPIES] += Math.max(needed, file.wanted().size());
        if (absent.isEmpty() && lasting.count(having) >= needed) {
            return false;
        }
        row[Report.LACKING_FILES]++;
        faults.file(
                place.path(),
                place.owner(),
                absent.isEmpty() || file.rule().lacksStore()
                        ? "has " + Counted.of(lasting.count(having), "lasting copy", "lasting copies") + ", and needs "
                                + needed
                        : "has no sound copy in " + names(absent));
        return true;
    }

    private String names(Set<Long> ids) {
        return ids.stream().map(this::name).collect(Collectors.joining(" and "));
    }

    /** Notes where each file of the kept states was, from the first store that has those of its history. */
    private void placePast(Past past, long cutOff, SortedLines places) throws FsException, IOException {
        Map<HistoryId, List<CatalogState>> best = new TreeMap<>();
        Map<HistoryId, Catalog> sources = new HashMap<>();
        Set<CatalogState> kept = past.after(cutOff);
        for (Catalog catalog : past.catalogs()) {
            for (List<CatalogState> row : Catalog.histories(
                    catalog.allStates().stream().filter(kept::contains).toList())) {
                if (row.size()
                        > best.getOrDefault(row.getFirst().history(), List.of()).size()) {
                    best.put(row.getFirst().history(), row);
                    sources.put(row.getFirst().history(), catalog);
                }
            }
        }
        for (Map.Entry<HistoryId, List<CatalogState>> history : best.entrySet()) {
            List<String> way = new ArrayList<>(List.of(""));
            new TreePast(Objects.requireNonNull(sources.get(history.getKey())), history.getValue())
                    .walk(List.of(), (depth, entry, inode, last) -> {
                        Verification.requireRunning(context);
                        way.subList(depth, way.size()).clear();
                        way.add(way.getLast() + "/" + NameText.decode(entry.name()));
                        InodeItem item = inode.item();
                        if (Modes.isRegular(item.mode())) {
                            places.add(HexFormat.of().toHexDigits(entry.ino()) + " " + history.getKey() + " "
                                    + HexFormat.of().toHexDigits(~last.number()) + " "
                                    + key(Integer.toUnsignedLong(item.uid()), item.proj(), way.getLast()));
                        }
                    });
        }
    }

    private void countVersions(
            Wants wants, SortedLines places, Function<ArchiveStore, Promise> promises, @Nullable CatalogState latest)
            throws FsException, IOException {
        List<Join> joins = new ArrayList<>();
        try {
            for (ArchiveStore store : stores) {
                joins.add(Join.of(store, wants, promises.apply(store), true));
            }
            wants.forEach(version -> {
                List<String> lines = places.startingWith(
                        HexFormat.of().toHexDigits(version.getFirst().ino()) + " ");
                for (List<Want> left = new ArrayList<>(version); !left.isEmpty(); ) {
                    Want first = left.getFirst();
                    List<Want> same = left.stream().filter(first::isTwin).toList();
                    left.removeAll(same);
                    countVersion(same, placeOf(first, lines, latest), joins);
                }
            });
            for (Join join : joins) {
                addHoldings(join);
            }
        } finally {
            for (Join join : joins) {
                join.close();
            }
        }
    }

    /** Returns the words of the line that says where a version belongs; none if there is no such line. */
    private static List<String> placeOf(Want want, List<String> lines, @Nullable CatalogState latest) {
        CatalogState state = want.state();
        HistoryId history = state != null ? state.history() : latest != null ? latest.history() : null;
        boolean isToday = state == null || latest != null && latest.history().equals(history);
        List<List<String>> all =
                lines.stream().map(line -> List.of(line.split(" ", -1))).toList();
        return all.stream()
                .filter(words ->
                        words.get(1).equals("!") ? isToday : words.get(1).equals(String.valueOf(history)))
                .findFirst()
                .orElse(all.isEmpty() ? List.of() : all.getFirst());
    }

    private void countVersion(List<Want> same, List<String> place, List<Join> joins) throws FsException, IOException {
        if (place.isEmpty() || place.getLast().equals(OUTSIDE)) {
            return;
        }
        long[] row = row(place.getLast());
        Want first = same.getFirst();
        long size = first.record().size();
        boolean isStored = false;
        List<Long> missing = new ArrayList<>();
        for (int i = 0; i < joins.size(); i++) {
            Join join = joins.get(i);
            boolean has = false;
            for (Want want : same) {
                has |= join.keeps(want);
            }
            int at = Report.inStore(i, !first.isPresent());
            row[at] = Report.plus(row[at], has ? size : 0);
            isStored |= has;
            if (!has
                    && same.stream()
                            .anyMatch(want -> want.isPresent() && want.record().store() == join.store.id())) {
                missing.add(join.store.id());
            }
        }
        boolean isNew = same.stream()
                .allMatch(want -> now - want.record().archivedSeconds() < TimeUnit.DAYS.toSeconds(Report.NEW_DAYS));
        row[Report.PAST_BYTES] = Report.plus(row[Report.PAST_BYTES], isStored && !first.isPresent() ? size : 0);
        row[Report.NEW_BYTES] = Report.plus(row[Report.NEW_BYTES], isStored && isNew ? size : 0);
        // The records of this file have claimed all its copies, but a listing lacks one.
        if (!missing.isEmpty() && place.get(2).equals("false")) {
            row[Report.COPIES] = Math.max(0, row[Report.COPIES] - missing.size());
            row[Report.LACKING_FILES]++;
            FilePlaces.of(volume, List.of(first.ino()), this::notCounted)
                    .forEach((_, file) -> faults.file(
                            file.path(), file.owner(), "has no sound copy in " + names(new TreeSet<>(missing))));
        }
    }

    /** A store on tape has no listing, so it holds what is wanted of it. */
    private void addHoldings(Join join) throws FsException, IOException {
        long[] bytes = {0};
        join.objects.forEach(object -> bytes[0] += object.bytes());
        if (!join.isListed()) {
            join.held.forEach(rows -> rows.forEach(row -> bytes[0] += row.bytes()));
        }
        for (String folder : List.of(Segment.FOLDER, JournalDays.FOLDER)) {
            join.store.storage().forEach(folder, object -> (bytes[0] += object.bytes()) >= 0);
        }
        holds.put(join.store, bytes[0]);
    }

    /** Gives the volume's stores the report of the whole volume, and the day's point of their trends. */
    public void save(Report counted) throws FsException {
        Volume.Space space = volume.space();
        Map<Long, Long> recalledSince = new HashMap<>();
        for (ArchiveStore store : stores) {
            try {
                if (Ownership.isOwner(volume, store) && !store.isFull()) {
                    store.check(Need.WRITE);
                    Trend trend = Trend.read(store.storage());
                    Trend.Point last = trend.last();
                    long since = last == null ? now - TimeUnit.DAYS.toSeconds(1) : last.seconds();
                    long recalled =
                            recalledSince.containsKey(since) ? recalledSince.getOrDefault(since, 0L) : recalled(since);
                    recalledSince.put(since, recalled);
                    store.storage().put(Report.OBJECT, counted.encode());
                    trend.with(new Trend.Point(
                                    now,
                                    holds.getOrDefault(store, 0L),
                                    space.totalBytes() - space.freeBytes(),
                                    space.freeBytes(),
                                    recalled))
                            .write(store.storage());
                }
            } catch (IOException e) {
                context.log().problem("cannot save the report in " + name(store.id()) + ": " + Reason.of(e));
            }
        }
    }

    private long recalled(long since) throws IOException {
        long[] bytes = {0};
        JournalDays journal = new JournalDays(stores, since, _ -> {});
        for (String day : journal.days()) {
            boolean _ = journal.read(day, event -> {
                long seconds = event.millis() / 1000;
                bytes[0] += event.kind() == Event.Kind.RECALL && seconds >= since && seconds < now ? event.bytes() : 0;
            });
        }
        return bytes[0];
    }
}
