package org.scoutfs.archive.upkeep;

import java.io.IOException;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.TreeSet;
import java.util.concurrent.TimeUnit;
import java.util.function.LongPredicate;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;
import org.scoutfs.archive.Event;
import org.scoutfs.archive.JobProgress;
import org.scoutfs.archive.backend.Leftovers;
import org.scoutfs.archive.backend.ObjectStorage;
import org.scoutfs.archive.catalog.CatalogState;
import org.scoutfs.archive.catalog.Segment;
import org.scoutfs.archive.hosts.ArchiveContext;
import org.scoutfs.archive.store.ArchiveStore;
import org.scoutfs.archive.store.CopyLocation;
import org.scoutfs.archive.store.FormerVersions;
import org.scoutfs.archive.store.KeepPast;
import org.scoutfs.archive.store.LargeName;
import org.scoutfs.archive.store.Need;
import org.scoutfs.archive.store.ObjectName;
import org.scoutfs.archive.store.PackWriter;
import org.scoutfs.archive.store.PruneState;
import org.scoutfs.archive.store.Storages;
import org.scoutfs.archive.store.Table;
import org.scoutfs.archive.upkeep.Rows.Row;
import org.scoutfs.error.Counted;
import org.scoutfs.error.FsException;
import org.scoutfs.error.Reason;

/**
 * Finds what is spare in one store, and condemns or deletes it: first the states, then the contents, and then the
 * segments and other control data that only they have needed. Not thread-safe.
 */
final class Sweep implements Sweeper.Job, AutoCloseable {
    private static final int BATCH = 1000;

    /** The number of failed deletions in a row after which the store is assumed to refuse all of them. */
    private static final int MAX_FAILURES = 10;

    /** A younger segment may belong to a state that is being published. */
    private static final long SEGMENT_SECONDS = TimeUnit.DAYS.toSeconds(1);

    /** Other objects in the folder of the packs are not the archive's. */
    private static final Pattern PACK =
            Pattern.compile(PackWriter.PREFIX + "\\p{XDigit}+/\\p{XDigit}+-[\\p{XDigit}.]+");

    private final ArchiveContext context;
    private final ArchiveStore store;
    private final Prune.Plan plan;
    private final Prune.Options options;
    private final Join join;
    private final Gate gate;
    private final Prune.Step guard;
    private final Condemned condemned;
    private final PackShrinker shrinker;
    private final JobProgress progress;
    private final Table.Rows rows = new Table.Rows();
    private final Set<Long> damaged;

    /** The objects to delete next, each with what it counts for. */
    private final Map<ObjectStorage.Info, Spare> batch = new LinkedHashMap<>();

    private volatile Prune.Result result = new Prune.Result(0, 0, 0, 0, 0, 0, PruneState.Condemned.NOTHING);

    /** Null unless this is the sweep of a purge. */
    private @Nullable LongPredicate purging;

    private long unreached;

    /** @param copies the copies of files that go with an object, and are in no other */
    private record Spare(long states, long copies, long bytes) {}

    /** @param guard runs just before objects are deleted, and throws if the decisions are no longer valid */
    Sweep(
            ArchiveContext context,
            Join join,
            Prune.Plan plan,
            boolean asksStates,
            PackShrinker.Scope scope,
            Prune.Step guard)
            throws IOException {
        this.context = context;
        this.store = join.store;
        this.join = join;
        this.plan = plan;
        this.options = plan.options();
        this.guard = guard;
        this.gate = new Gate(context.stores(), store, plan.witness(), asksStates, this::problem);
        this.condemned = new Condemned(context.volume(), store, plan.history(), plan.now());
        this.shrinker = new PackShrinker(context, store, this, scope);
        this.progress = new JobProgress(context.log(), context.clock());
        this.damaged = store.damage().inos();
    }

    Prune.Result result() {
        return result;
    }

    void run() throws FsException, IOException {
        condemned.read();
        boolean isNoted = sweepStates();
        Sweeper own = store.implementationOf(Sweeper.class, _ -> sweepContents());
        own.sweep(this);
        sweepControlData();
        if (!isNoted) {
            // A full store may have room now. Without the note, a restore from it would miss the states.
            saveNote();
        }
        result = result.with(condemned.amounts());
        if (!options.dryRun()) {
            gate.finish();
            tryToWrite("the list of what is condemned", condemned::write);
        }
    }

    /**
     * Deletes only the copies that a purge has given up, at once, and rewrites each pack that has one.
     *
     * @param erased selects the inodes of which no copy should be left
     * @return the number of objects that still have such copies, or may have some
     */
    long erase(LongPredicate erased) throws FsException, IOException {
        purging = erased;
        store.implementationOf(Sweeper.class, _ -> sweepContents()).sweep(this);
        sweepLeftovers();
        saveRows();
        return unreached;
    }

    /** Returns false if the store has refused the note of the dropped states. */
    private boolean sweepStates() throws FsException, IOException {
        Set<CatalogState> own =
                new HashSet<>(store.catalog(context.stores().host()).allStates());
        for (CatalogState state : plan.past().spareAmong(own, plan.statesCutOff())) {
            // A state that this store has yet to copy is dropped too, or it would come without its contents.
            if (own.contains(state) || !plan.past().isDropped(state)) {
                spare(new ObjectStorage.Info(state.name(), 0, 0), new Spare(own.contains(state) ? 1 : 0, 0, 0));
            }
        }
        flush();
        return saveNote();
    }

    private boolean saveNote() throws FsException, IOException {
        return tryToWrite("which states are dropped", () -> plan.past().saveNote(store, plan.statesCutOff()));
    }

    private void sweepContents() throws FsException, IOException {
        join.forEachObject((object, wanted, others) -> {
            Verification.requireRunning(context);
            if (purging == null && object.modifiedSeconds() > plan.now() - options.minAgeSeconds()) {
                kept(wanted.size());
            } else if (others != null) {
                sweep(object, wanted, others);
            } else if (PACK.matcher(object.name()).matches()) {
                sweepUnindexed(object, wanted);
            }
        });
        shrinker.flush();
        flush();
    }

    private void sweep(ObjectStorage.Info object, List<Row> wanted, List<CopyLocation> others)
            throws FsException, IOException {
        Map<ObjectName, CopyLocation> staying = new LinkedHashMap<>();
        wanted.forEach(row -> staying.put(row.record().object(), row.at()));
        long dead = 0;
        long deadBytes = 0;
        boolean keepsErased = false;
        Set<CopyLocation> purged = gate.purged(object, others);
        for (CopyLocation other : others) {
            List<Want> wants = join.wantsOf(other.name());
            CopyLocation copy = wants.isEmpty() ? other : store.identify(object, other);
            if ((!purged.contains(other) || join.mayBeOnly(copy, wants)) && stays(object, copy, wants)) {
                staying.putIfAbsent(copy.name(), copy);
                keepsErased |= purging != null && purging.test(copy.name().ino());
            } else if (!isMoved(copy)) {
                dead++;
                deadBytes += Objects.requireNonNull(copy.in()).bytes();
            }
        }
        if (staying.isEmpty()) {
            spare(object, new Spare(0, dead, dead == others.size() ? object.bytes() : deadBytes));
            return;
        }
        kept(staying.size());
        unreached += keepsErased || !purged.isEmpty() && object.cold() ? 1 : 0;
        if (object.name().startsWith(PackWriter.PREFIX) && !object.cold() && (purging == null || !purged.isEmpty())) {
            // A copy that has a row elsewhere was damaged here.
            boolean replaced = wanted.size() + others.size() > staying.size() + dead;
            // The pack is not reached until its other copies are moved, whatever keeps the shrinker from that.
            unreached++;
            shrinker.offer(new PackShrinker.Pack(object, staying, dead, deadBytes), replaced || !purged.isEmpty());
        }
    }

    private boolean isMoved(CopyLocation copy) throws IOException {
        CopyLocation row = copy.name().digest().isEmpty() ? null : join.inTable(copy.name());
        return row != null && !row.equals(copy);
    }

    /** Decides about a copy to which no want leads. */
    private boolean stays(ObjectStorage.Info object, CopyLocation copy, List<Want> wants) throws IOException {
        if (join.mayBeOnly(copy, wants)) {
            join.adopt(copy, wants, rows);
            return true;
        }
        if (join.wants.isUnrecorded(copy.name()) && !isMoved(copy)) {
            return true;
        }
        // Versions repeat after a restore, so only the digest shows that a copy may stand in for a damaged one.
        boolean isTwin = wants.stream()
                .anyMatch(want ->
                        copy.name().digest().isEmpty() || want.record().object().equals(copy.name()));
        if (isTwin && damaged.contains(copy.name().ino()) && !isMoved(copy)) {
            return true;
        }
        if (object.modifiedSeconds() <= expiredSeconds() || isMoved(copy)) {
            return false;
        }
        // A young copy goes only if the table shows the gate that it was stored twice.
        for (Want want : wants) {
            CopyLocation at = want.record().object().equals(copy.name()) ? join.locate(want) : null;
            if (at != null) {
                rows.add(copy.name(), at);
                return false;
            }
        }
        return true;
    }

    private void sweepUnindexed(ObjectStorage.Info pack, List<Row> wanted) throws FsException, IOException {
        if (wanted.isEmpty() && join.missing.count() == 0 && pack.modifiedSeconds() <= expiredSeconds()) {
            spare(pack, new Spare(0, 1, pack.bytes()));
            return;
        }
        kept(Math.max(1, wanted.size()));
        unreached++;
        line("kept " + Storages.where(store.location(), pack.name()) + " as it is, since its index is cold or damaged");
    }

    /** Gives the copies of some packs their rows in a new one, which leaves these packs spare. */
    void moved(List<PackShrinker.Pack> packs, Map<CopyLocation, CopyLocation> to) throws FsException, IOException {
        for (PackShrinker.Pack pack : packs) {
            for (Map.Entry<ObjectName, CopyLocation> copy : pack.staying().entrySet()) {
                rows.add(copy.getKey(), to.getOrDefault(copy.getValue(), copy.getValue()));
            }
        }
        for (PackShrinker.Pack pack : saveRows() ? packs : List.<PackShrinker.Pack>of()) {
            unreached--;
            result = result.plus(0, 0, 0, 0, pack.staying().size(), 0);
            spare(pack.object(), new Spare(0, pack.dead(), pack.deadBytes()));
        }
    }

    private void sweepLeftovers() throws FsException, IOException {
        // A table is written after its object and removed after it, so that a cold pack never loses its index.
        forEach(ObjectStorage.TABLES, table -> {
            String object = table.name().substring(ObjectStorage.TABLES.length());
            if (join.listed(object) == null
                    && table.modifiedSeconds() < plan.now()
                    && store.storage().info(object) == null) {
                delete(table, new Spare(0, 0, 0));
            }
        });
        Listing.Visitor leftover = left -> {
            if (left.modifiedSeconds() <= plan.now() - Math.max(options.minAgeSeconds(), Leftovers.OTHERS_SECONDS)) {
                delete(left, new Spare(0, 1, left.bytes()));
            }
        };
        ObjectStorage.Info probe = join.listed(LargeName.PREFIX + "probe");
        if (probe != null) {
            leftover.visit(probe);
        }
        forEach("tmp/", leftover);
    }

    private void sweepControlData() throws FsException, IOException {
        sweepLeftovers();
        forEach(Segment.FOLDER, segment -> {
            if (!plan.past().needsSegment(segment.name()) && segment.modifiedSeconds() < plan.now() - SEGMENT_SECONDS) {
                spare(segment, new Spare(0, 0, segment.bytes()));
            }
        });
        for (String folder : join.missing.count() == 0 ? FormerVersions.load().folders() : List.<String>of()) {
            forEach(folder, former -> spare(former, new Spare(0, 0, former.bytes())));
        }
        if (saveRows()) {
            tryToWrite("its table", join::compactTable);
        }
    }

    private void forEach(String folder, Listing.Visitor visitor) throws FsException, IOException {
        try (Listing listing = new Listing(Wants.MEMORY_BYTES)) {
            listing.add(store.storage(), folder);
            listing.forEach(visitor);
        }
        flush();
    }

    /** Condemns an object, or deletes it if it has been condemned for long enough. */
    private void spare(ObjectStorage.Info object, Spare spare) throws FsException, IOException {
        if (options.now() || condemned.isDue(object.name())) {
            delete(object, spare);
            return;
        }
        condemned.add(object.name(), spare.states, spare.copies, spare.bytes);
        if (options.dryRun() && ObjectStorage.isContents(object.name())) {
            line("would condemn " + Storages.where(store.location(), object.name()));
        }
    }

    private void delete(ObjectStorage.Info object, Spare spare) throws FsException, IOException {
        batch.put(object, spare);
        if (batch.size() >= BATCH) {
            flush();
        }
    }

    private boolean saveRows() throws FsException, IOException {
        try (rows) {
            return tryToWrite("its table", () -> store.table().add(rows, context.nowSeconds()));
        }
    }

    /**
     * Deletes the queued objects that pass the gate, and leaves the others condemned. A dry run does not ask the gate.
     */
    void flush() throws FsException, IOException {
        Map<ObjectStorage.Info, Spare> queued = new LinkedHashMap<>(batch);
        batch.clear();
        boolean asks = !options.dryRun() && !queued.isEmpty();
        Set<String> passed = asks ? examine(List.copyOf(queued.keySet())) : Set.of();
        Set<String> deleted = asks ? deleteAll(passed) : Set.of();
        for (Map.Entry<ObjectStorage.Info, Spare> object : queued.entrySet()) {
            String name = object.getKey().name();
            Spare spare = object.getValue();
            boolean isContents = ObjectStorage.isContents(name) || spare.copies > 0;
            if (options.dryRun() || deleted.contains(name)) {
                result = result.plus(spare.copies, isContents ? spare.bytes : 0, spare.states, 0, 0, 0);
            } else if (passed.contains(name) || !options.now()) {
                // Without the wait, the gate also refuses copies whose records came just now. These are not spare.
                condemned.add(name, spare.states, spare.copies, spare.bytes);
            }
            unreached += deleted.contains(name) ? 0 : 1;
            if (deleted.contains(name)) {
                context.journal()
                        .note(Event.Kind.DELETE, store.id(), object.getKey().bytes(), name);
            }
            if (options.dryRun() && isContents) {
                line("would remove " + Storages.where(store.location(), name));
            }
        }
    }

    /** Returns the names of the objects that may be deleted now. */
    private Set<String> examine(List<ObjectStorage.Info> objects) throws FsException, IOException {
        // The gate may take long, and would disagree with decisions that are no longer valid.
        check();
        saveRows();
        Set<String> passed = new TreeSet<>(gate.examine(objects));
        check();
        List<CatalogState> states = passed.stream()
                .map(CatalogState::parse)
                .filter(Objects::nonNull)
                .toList();
        states.forEach(plan.past()::drop);
        if (!states.isEmpty() && !saveNote()) {
            // A full store takes no note, and needs prune most. The volume surely has room only for the expired states.
            states.stream().filter(state -> plan.past().isThinned(state)).forEach(state -> passed.remove(state.name()));
        }
        return passed;
    }

    /** Deletes objects and the copies of their tables, and returns those that are gone. */
    private Set<String> deleteAll(Set<String> names) throws FsException, IOException {
        Set<String> deleted = new HashSet<>(names);
        try {
            gate.delete(List.copyOf(names));
        } catch (IOException all) {
            int failures = 0;
            for (String name : names) {
                try {
                    gate.delete(List.of(name));
                    failures = 0;
                } catch (IOException e) {
                    store.check(Need.READ);
                    if (++failures == MAX_FAILURES) {
                        throw e;
                    }
                    deleted.remove(name);
                    problem("cannot remove " + Storages.where(store.location(), name) + ": " + Reason.of(e));
                }
            }
        }
        List<String> tables = deleted.stream()
                .filter(ObjectStorage::isContents)
                .map(ObjectStorage.TABLES::concat)
                .toList();
        tryToWrite("the copies of its tables", () -> store.storage().delete(tables));
        return deleted;
    }

    /** Returns false if the store has refused the write. A dry run only pretends to write. */
    private boolean tryToWrite(String what, Prune.Step write) throws FsException, IOException {
        try {
            if (!options.dryRun()) {
                write.run();
            }
            return true;
        } catch (IOException e) {
            store.check(Need.READ);
            store.checkLocks();
            String text = "cannot update " + what + " in " + store.location() + ": " + Reason.of(e);
            if (options.now() && !store.acceptsSmallObject()) {
                line(text);
            } else {
                problem(text
                        + (options.now()
                                ? ""
                                : "; if the store is full, 'scoutfs archive prune --now' deletes at once"));
            }
            return false;
        }
    }

    @Override
    public ArchiveStore store() {
        return store;
    }

    @Override
    public long cutOff() {
        return Math.max(expiredSeconds(), KeepPast.purged(plan.settings(), store.id()));
    }

    /** Returns the Unix time up to which keep-past keeps no copy that was written. */
    private long expiredSeconds() {
        return purging != null
                ? 0
                : Math.min(plan.namedSeconds(), Math.min(plan.cutOff(store), plan.now() - options.minAgeSeconds()));
    }

    @Override
    public boolean isDryRun() {
        return options.dryRun();
    }

    @Override
    public boolean isWanted(CopyLocation copy, long seconds) throws FsException, IOException {
        List<Want> wants = join.wantsOf(copy.name());
        for (Want want : wants) {
            CopyLocation at = join.locate(want);
            // If a record leads nowhere, any copy of its version may be the only one that is left.
            if (at != null && (Gate.isSame(at, copy) || !gate.isListed(at))) {
                return true;
            }
        }
        if (join.mayBeOnly(copy, wants)) {
            return true;
        }
        Witness.Version asked = Witness.Version.of(copy.name());
        Witness witness = plan.witness();
        return witness.claims(store.id(), seconds, List.of(asked), true).getOrDefault(asked, List.of()).stream()
                .anyMatch(claim -> claim.records().isEmpty() || witness.isPurged(store.id(), seconds));
    }

    @Override
    public boolean condemn(String name, long copies, long bytes) throws IOException {
        if (options.now() || condemned.isDue(name)) {
            return true;
        }
        condemned.add(name, 0, copies, bytes);
        return false;
    }

    @Override
    public void check() throws FsException, IOException {
        guard.run();
    }

    @Override
    public void kept(long copies) {
        result = result.plus(0, 0, 0, copies, 0, 0);
        progress.at("copies checked in " + store.location(), result.kept() + result.objects(), 0);
    }

    @Override
    public void removed(String what, long copies, long bytes) {
        result = result.plus(copies, bytes, 0, 0, 0, 0);
        if (options.dryRun() && copies > 0) {
            line("would give up " + Counted.of(copies, "object") + " in " + what);
        } else if (copies > 0) {
            context.journal().note(Event.Kind.DELETE, store.id(), bytes, Counted.of(copies, "object") + " in " + what);
        }
    }

    @Override
    public void problem(String text) {
        result = result.plus(0, 0, 0, 0, 0, 1);
        context.log().problem(text);
    }

    private void line(String text) {
        context.log().plain(text);
    }

    @Override
    public void close() throws IOException {
        try (rows) {
            condemned.close();
        }
    }
}
