package org.scoutfs.archive.verify;

import java.io.IOException;
import java.nio.file.NoSuchFileException;
import java.time.Instant;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.concurrent.TimeUnit;
import java.util.function.LongPredicate;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;
import org.scoutfs.archive.catalog.Catalog;
import org.scoutfs.archive.catalog.CatalogState;
import org.scoutfs.archive.catalog.InodeSet;
import org.scoutfs.archive.files.FileStatuses;
import org.scoutfs.archive.inventory.Inventory;
import org.scoutfs.archive.inventory.Need;
import org.scoutfs.archive.inventory.NeedReader;
import org.scoutfs.archive.inventory.Resolver;
import org.scoutfs.archive.pool.ArchiveContext;
import org.scoutfs.archive.pool.ArchiveSettings;
import org.scoutfs.archive.pool.Inheritance;
import org.scoutfs.archive.record.ArchiveRecord;
import org.scoutfs.archive.report.AgentLog;
import org.scoutfs.archive.storage.ColdObjectException;
import org.scoutfs.archive.storage.ObjectException;
import org.scoutfs.archive.store.ArchiveStore;
import org.scoutfs.archive.store.CopyLocation;
import org.scoutfs.archive.store.DamageNotes;
import org.scoutfs.archive.store.DamagedObjectException;
import org.scoutfs.archive.store.GivenUpObjectException;
import org.scoutfs.archive.store.ObjectName;
import org.scoutfs.archive.store.RewrittenObjectException;
import org.scoutfs.archive.store.SmallObjects;
import org.scoutfs.archive.store.Storages;
import org.scoutfs.archive.store.StoredObject;
import org.scoutfs.archive.store.VerifyRound.Counts;
import org.scoutfs.archive.verify.ObjectSearch.Lost;
import org.scoutfs.archive.volume.Volume;
import org.scoutfs.bulk.FileFacts;
import org.scoutfs.error.Counted;
import org.scoutfs.error.FsException;
import org.scoutfs.host.HostClock;
import org.scoutfs.vfs.ArchiveQueries.SeqEntry;

/**
 * Verifies and repairs the copies that only earlier states need: those of removed or changed files, and interim copies.
 * A prune may run meanwhile, so a copy counts as damaged only if its state still exists after the read has failed. Not
 * thread-safe.
 */
final class EarlierVerifier implements EarlierRepair.Outcomes {
    private static final long FIRST_POLL_NANOS = TimeUnit.SECONDS.toNanos(2);
    private static final long MAX_POLL_NANOS = TimeUnit.MINUTES.toNanos(5);
    private static final int MAX_UNLISTED = 100_000;

    private static final int BATCH = 4096;

    private final FileStatuses statuses;
    private final Volume volume;
    private final ArchiveStore store;
    private final List<ArchiveStore> stores;
    private final HostClock clock;
    private final AgentLog log;
    private final Verifier.Options options;
    private final TableRenewal tables;
    private final NoteKeeper notes;
    private final Catalog catalog;

    /** The store's own catalog, and those that it has inherited. */
    private final List<Catalog> catalogs = new ArrayList<>();

    private final ObjectSearch search;
    private final ListRebuilder moves;

    /** The inherited copies that were reported because no list has them. Many states may name one. */
    private final Set<ObjectName> unlisted = new HashSet<>();

    /** A run may meet a lost copy twice: when it reads, and when it searches. */
    private final Set<CopyLocation> reported = new HashSet<>();

    /** The inodes of which a copy was not read, since it is cold or no list has it. */
    private final InodeSet skipped = new InodeSet();

    /** The copies that wait for their restore from cold storage. */
    private Inventory cold = new Inventory(EarlierBatches.ORDER);
    /** The copies that were not found at their location, and wait for the search through all packs. */
    private Inventory notFound = new Inventory(EarlierBatches.ORDER);
    /** Whether missing copies are searched for in all packs. False while the results of that search are verified. */
    private boolean searchesPacks = true;

    private @Nullable List<CatalogState> presentHistory;
    private Counts counts = Counts.NONE;
    private long replaced;
    private boolean lacksStates;

    EarlierVerifier(
            ArchiveContext context, ArchiveStore store, Verifier.Options options, TableRenewal tables, NoteKeeper notes)
            throws FsException {
        this.statuses = new FileStatuses(context);
        this.volume = context.volume();
        this.store = store;
        this.stores = context.stores().all();
        this.clock = context.clock();
        this.log = context.log();
        this.options = options;
        this.tables = tables;
        this.notes = notes;
        this.catalog = new Catalog(store.storage(), clock);
        this.search = new ObjectSearch(store);
        this.moves = new ListRebuilder(store, log);
    }

    /**
     * Collects the copies to verify from the catalog. Collects nothing for a store with drives, because its media are
     * verified as a whole.
     */
    void list(Inventory into) throws FsException, IOException {
        if (store.layout().needsDrives()) {
            return;
        }
        log.progress("listing the copies of earlier states");
        ArchiveSettings settings = ArchiveSettings.read(volume);
        list(into, _ -> true, need -> {
            if (options.repair()) {
                moves.add(need.record());
            } else {
                countUnresolved(need, settings);
            }
        });
        if (moves.rebuild()) {
            list(into, _ -> true, need -> countUnresolved(need, settings));
        }
        store.damage()
                .set(DamageNotes.LOST_LISTS, unlisted.isEmpty() ? "" : "no list says where some inherited copies are");
    }

    private void list(Inventory into, LongPredicate inos, NeedReader.Visitor unresolved)
            throws FsException, IOException {
        Resolver resolver = new Resolver(store);
        catalogs.clear();
        catalogs.add(catalog);
        resolver.inheritances().forEach(one -> catalogs.add(new Catalog(one.storage(), clock)));
        List<Need> batch = new ArrayList<>();
        NeedReader reader = new NeedReader(resolver, clock, need -> {
            if (!need.resolved()) {
                unresolved.need(need);
            } else if (inos.test(need.ino()) && batch.add(need) && batch.size() >= BATCH) {
                addUnlessOfFiles(batch, into);
            }
        });
        // CatalogVerifier reports the states that are lost.
        lacksStates |= !reader.readStates().isEmpty();
        addUnlessOfFiles(batch, into);
    }

    /** Empties a batch into the inventory, without the copies that are verified along with their files. */
    private void addUnlessOfFiles(List<Need> batch, Inventory into) throws FsException, IOException {
        if (batch.isEmpty()) {
            return;
        }
        Map<Long, FileFacts> files = new HashMap<>();
        statuses.facts(batch.stream().map(Need::ino).distinct().toList(), (_, _) -> {})
                .forEach(file -> files.put(file.ino(), file));
        for (Need need : batch) {
            FileFacts file = files.get(need.ino());
            ArchiveRecord own = file == null ? null : ArchiveRecord.of(file, store);
            if (file == null
                    || own == null
                    || !own.location().equals(need.location())
                    || !NeedReader.isNeeded(file, own)) {
                // The file's records are sources too, because a repair may have put the same contents elsewhere.
                into.add(
                        options.repair()
                                ? need.withTwinsAmong(file == null ? List.of() : ArchiveRecord.all(file))
                                : need.brief());
            }
        }
        batch.clear();
    }

    private boolean isInherited(Need need, ArchiveSettings settings) {
        return need.required() && settings.isRetiredInto(need.record().store(), store.id());
    }

    private void skip(Need copy) throws IOException {
        boolean _ = skipped.add(copy.ino());
    }

    /** Returns whether no copy was left out so far. */
    boolean hasReadAll() {
        return !lacksStates && skipped.next(0) == 0;
    }

    boolean hasReadAllOf(long ino) {
        return !lacksStates && !skipped.contains(ino);
    }

    private void countUnresolved(Need need, ArchiveSettings settings) throws IOException {
        CatalogState state = Objects.requireNonNull(need.state());
        if (isInherited(need, settings) && !unlisted.contains(need.record().object()) && isKept(state)) {
            skip(need);
            if (unlisted.size() < MAX_UNLISTED) {
                unlisted.add(need.record().object());
            }

            report(
                    new Lost<>(
                            need,
                            new DamagedObjectException(
                                    "no list in " + Storages.where(store.location(), Inheritance.FOLDER)
                                            + " says where its inherited copy is")),
                    options.repair()
                            ? ", and no readable object has its contents"
                            : "; 'scoutfs archive verify --all --repair' searches for it");
        }
    }

    /** Returns whether a state could not be read, so that its copies were left out. */
    boolean lacksStates() {
        return lacksStates;
    }

    private boolean isKept(CatalogState state) throws IOException {
        for (Catalog one : catalogs) {
            if (one.has(state)) {
                return true;
            }
        }
        return false;
    }

    /** Searches the listings of the store for the copies, and reads none. */
    void searchMissing() throws FsException, IOException, InterruptedException {
        try (Inventory all = new Inventory(Inventory.BY_VERSION)) {
            list(all);
            Inventory.Cursor copies = all.cursor();
            List<Need> batch = new ArrayList<>();
            for (Need need = copies.next(); need != null; need = copies.next()) {
                if (batch.add(need) && batch.size() >= BATCH) {
                    searchMissing(batch);
                }
            }
            searchMissing(batch);
        }
        finish();
    }

    private void searchMissing(List<Need> batch) throws IOException {
        handleFailures(search.findInListings(batch, Need::location).lost());
        batch.clear();
    }

    void verifyAll() throws FsException, IOException, InterruptedException {
        try (Inventory all = new Inventory(EarlierBatches.ORDER)) {
            list(all);
            verify(all);
        }
        finish();
    }

    /** Verifies the copies of some inodes. */
    void verifyOf(LongPredicate inos) throws FsException, IOException, InterruptedException {
        if (store.layout().needsDrives()) {
            return;
        }
        log.progress("listing the earlier copies of files that had damage");
        ArchiveSettings settings = ArchiveSettings.read(volume);
        try (Inventory some = new Inventory(EarlierBatches.ORDER)) {
            list(some, inos, need -> {
                if (inos.test(need.ino()) && isInherited(need, settings)) {
                    skip(need);
                }
            });
            verify(some);
        }
        finish();
    }

    private void verify(Inventory inventory) throws IOException {
        EarlierBatches copies = new EarlierBatches(inventory, new SeqEntry(0, 0));
        for (List<Need> step = copies.next(); !step.isEmpty(); step = copies.next()) {
            verify(step);
        }
    }

    /** Returns the copies that {@link #verify} will not read, since they are cold. */
    Set<Need> unread(List<Need> copies) throws IOException {
        return options.restoreCold()
                ? Set.of()
                : search.find(copies, Need::location).unread().collect(Collectors.toSet());
    }

    /** Verifies copies. For cold ones, it at most orders the restore, and {@link #finish} reads them. */
    void verify(List<Need> copies) throws IOException {
        List<Lost<Need>> failed = new ArrayList<>();
        List<Need> warm = copies;
        if (!options.restoreCold()) {
            ObjectSearch.Found<Need> found = search.find(copies, Need::location);
            count(new Counts(0, 0, found.cold().size(), 0, 0));
            found.rewritten().forEach(one -> tables.countUnverified(one.why()));
            for (Need copy : found.unread().toList()) {
                skip(copy);
            }
            failed.addAll(found.lost());
            warm = found.warm();
        }
        Set<CopyLocation> sound = readTogether(warm);
        Set<String> coldObjects = new HashSet<>();
        for (Need copy : warm) {
            if (coldObjects.contains(copy.location().object())) {
                waits(copy);
            } else if (!sound.contains(copy.location())) {
                try {
                    if (!readAlone(copy)) {
                        coldObjects.add(copy.location().object());
                        waits(copy);
                    }
                } catch (ObjectException e) {
                    failed.add(new Lost<>(copy, e));
                }
            }
        }
        handleFailures(failed);
        log.progress("verified " + Counted.of(counts.copies(), "object") + " of earlier states");
    }

    private Set<CopyLocation> readTogether(List<Need> copies) throws IOException {
        Set<CopyLocation> sound = new HashSet<>();
        for (SmallObjects group :
                SmallObjects.group(copies.stream().map(Need::location).toList())) {
            List<SmallObjects.Contents> read = group.read(store);
            tables.afterGroupRead(group, read);
            for (SmallObjects.Contents contents : read) {
                sound.add(contents.location());
                count(new Counts(1, contents.bytes().length, 0, 0, 0));
            }
        }
        return sound;
    }

    /** Verifies one copy. Returns false if it must wait for a restore from cold storage. */
    private boolean readAlone(Need copy) throws IOException {
        try (StoredObject object = store.open(copy.location())) {
            tables.read(copy.location(), object, () -> {
                object.readAll();
                return object;
            });
            count(new Counts(1, object.dataBytes(), 0, 0, 0));
            return true;
        } catch (ColdObjectException e) {
            if (!options.restoreCold()) {
                compareRefused(copy);
                return true;
            }
            try {
                store.storage().orderRestore(e.name());
            } catch (NoSuchFileException pruned) {
                // The next attempt will find the object missing.
            }
            return false;
        }
    }

    private void compareRefused(Need copy) throws IOException {
        skip(copy);
        try {
            store.tables().compareRefused(copy.location());
            count(new Counts(0, 0, 1, 0, 0));
        } catch (RewrittenObjectException e) {
            tables.countUnverified(e);
        }
    }

    private void handleFailures(List<Lost<Need>> failed) throws IOException {
        List<Lost<Need>> repairable = new ArrayList<>();
        Map<CatalogState, Boolean> kept = new HashMap<>();
        for (Lost<Need> one : failed) {
            CatalogState state = Objects.requireNonNull(one.copy().state());
            if (!kept.containsKey(state)) {
                kept.put(state, isKept(state));
            }
            if (!kept.get(state) || one.why() instanceof GivenUpObjectException) {
                continue;
            }
            if (!options.repair() || !(one.why() instanceof DamagedObjectException)) {
                report(one, "");
            } else if (searchesPacks && moves.addMoved(one.copy().record())) {
                notFound.add(one.copy());
            } else {
                repairable.add(one);
            }
        }
        new EarlierRepair(store, stores, clock, this).replace(repairable);
    }

    @Override
    public void replaced(Lost<Need> damaged) throws IOException {
        replaced++;
        log.plain(describe(damaged) + "; made anew");
    }

    @Override
    public void waits(Need copy) throws IOException {
        cold.add(copy);
    }

    @Override
    public void lost(Lost<Need> damaged, String why) throws IOException {
        report(damaged, "; this version is lost in this store: " + why);
    }

    @Override
    public void postponed(Lost<Need> damaged, String why) throws IOException {
        report(damaged, "; not made anew: " + why);
    }

    private void report(Lost<Need> damaged, String end) throws IOException {
        if (reported.size() < MAX_UNLISTED && !reported.add(damaged.copy().location())) {
            return;
        }
        count(new Counts(0, 0, 0, 1, 0));
        String text = describe(damaged) + end;
        log.problem(text);
        // A copy that no list has is covered by the note about lists.
        if (damaged.copy().resolved()) {
            notes.add(new DamageNotes.Note(
                    damaged.copy().ino(), damaged.copy().location().toString(), text));
        }
    }

    private String describe(Lost<Need> damaged) throws IOException {
        CatalogState state = Objects.requireNonNull(damaged.copy().state());
        long ino = damaged.copy().location().name().ino();
        presentHistory = presentHistory == null ? catalog.lastHistory() : presentHistory;
        // In another history, the inode number may have belonged to another file.
        String file = presentHistory.contains(state) ? volume.name(ino) : "inode " + Long.toUnsignedString(ino);
        return file + ", as the state of " + Instant.ofEpochSecond(state.unixSeconds()) + " has it: "
                + damaged.why().getMessage();
    }

    private void count(Counts more) {
        counts = counts.plus(more);
    }

    /** Returns whether any copy has been postponed until {@link #finish}. */
    boolean isWaiting() {
        return cold.added() + notFound.added() > 0;
    }

    /**
     * Verifies the postponed copies: those that wait for a restore from cold storage, and those that must be searched
     * for in all packs.
     */
    void finish() throws IOException, InterruptedException {
        awaitCold();
        moves.rebuild();
        searchesPacks = false;
        try (Inventory again = notFound) {
            notFound = new Inventory(EarlierBatches.ORDER);
            verify(again);
            awaitCold();
        } finally {
            searchesPacks = true;
        }
    }

    private void awaitCold() throws IOException, InterruptedException {
        if (cold.added() > 0) {
            log.info("waiting for " + Counted.of(cold.added(), "copy", "copies")
                    + " of earlier states in cold storage; the restores are ordered, and continue even if this command"
                    + " is stopped");
        }
        for (long pause = FIRST_POLL_NANOS; cold.added() > 0; pause = Math.min(MAX_POLL_NANOS, pause + pause / 2)) {
            clock.sleep(pause);
            try (Inventory again = cold) {
                cold = new Inventory(EarlierBatches.ORDER);
                verify(again);
            }
        }
    }

    Counts counts() {
        return counts;
    }

    /** Returns the part of the summary line about earlier copies; empty if there were none. */
    String summary() {
        return counts.equals(Counts.NONE) && replaced == 0
                ? ""
                : "; copies that only earlier states need: sound " + counts.copies() + ", damaged " + counts.damaged()
                        + (replaced == 0 ? "" : ", replaced " + replaced)
                        + (counts.cold() == 0 ? "" : ", cold " + counts.cold());
    }
}
