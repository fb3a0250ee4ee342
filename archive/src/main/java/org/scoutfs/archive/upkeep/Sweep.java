package org.scoutfs.archive.upkeep;

import java.io.IOException;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.concurrent.TimeUnit;
import org.scoutfs.archive.catalog.Catalog;
import org.scoutfs.archive.catalog.CatalogState;
import org.scoutfs.archive.gate.Gate;
import org.scoutfs.archive.gate.Witness;
import org.scoutfs.archive.pool.ArchiveContext;
import org.scoutfs.archive.pool.StoreSet;
import org.scoutfs.archive.record.ArchiveRecord;
import org.scoutfs.archive.report.JobProgress;
import org.scoutfs.archive.segment.Segment;
import org.scoutfs.archive.storage.Leftovers;
import org.scoutfs.archive.storage.ObjectStorage;
import org.scoutfs.archive.store.ArchiveStore;
import org.scoutfs.archive.store.CopyLocation;
import org.scoutfs.archive.store.FormerVersions;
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

    private final ArchiveContext context;
    private final ArchiveStore store;
    private final Prune.Plan plan;
    private final Prune.Options options;
    private final Join join;
    private final Gate gate;
    private final Prune.Guard guard;
    private final Condemned condemned;
    private final PackShrinker shrinker;
    private final JobProgress progress;
    private final Table.Rows rows = new Table.Rows();
    private final Set<Long> damaged;

    /** The objects to delete next, each with what it counts for. */
    private final Map<ObjectStorage.Info, Spare> batch = new LinkedHashMap<>();

    private volatile Prune.Result result = new Prune.Result(0, 0, 0, 0, 0, 0, PruneState.Condemned.NOTHING);

    /** @param copies the copies of files that go with an object, and are in no other */
    private record Spare(long states, long copies, long bytes) {}

    /** @param mayWrite whether the store takes new packs, and no other prune can run */
    Sweep(ArchiveContext context, Join join, Prune.Plan plan, boolean asksStates, boolean mayWrite, Prune.Guard guard)
            throws IOException {
        this.context = context;
        this.store = join.store;
        this.join = join;
        this.plan = plan;
        this.options = plan.options();
        this.guard = guard;
        this.gate = new Gate(context.stores(), store, plan.witness(), asksStates, this::problem);
        this.condemned = new Condemned(store.storage(), plan.history(), plan.now());
        this.shrinker = new PackShrinker(context, store, this, mayWrite);
        this.progress = new JobProgress(context.log(), context.clock());
        this.damaged = store.damage().inos();
    }

    Prune.Result result() {
        return result;
    }

    void run() throws FsException, IOException {
        condemned.read();
        sweepStates();
        Sweeper own = store.implementationOf(Sweeper.class, _ -> sweepContents());
        own.sweep(this);
        sweepControlData();
        result = result.with(condemned.amounts());
        if (!options.dryRun()) {
            gate.finish();
            tryToWrite("the list of what is condemned", condemned::write);
        }
    }

    private void sweepStates() throws FsException, IOException {
        for (CatalogState state : Catalog.of(store, context.stores().host()).allStates()) {
            if (plan.past().isSpare(state, plan.statesCutOff())) {
                spare(new ObjectStorage.Info(state.name(), 0, 0), new Spare(1, 0, 0));
            }
        }
        flush();
        saveNote();
    }

    private void saveNote() throws IOException {
        // A full store takes no note, and needs prune most. States that have expired are not missed.
        tryToWrite("which states are dropped", () -> plan.past().saveNote(store, plan.statesCutOff()));
    }

    private void sweepContents() throws FsException, IOException {
        join.forEachObject((object, wanted, others) -> {
            Verification.requireRunning(context);
            if (object.modifiedSeconds() > plan.now() - options.minAgeSeconds()) {
                kept(wanted.size());
            } else if (others == null) {
                sweepUnindexed(object, wanted);
            } else {
                sweep(object, wanted, others);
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
        for (CopyLocation other : others) {
            List<Want> wants = join.wantsOf(other.name());
            CopyLocation copy = wants.isEmpty() ? other : store.identify(object, other);
            if (stays(object, copy, wants)) {
                staying.putIfAbsent(copy.name(), copy);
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
        if (object.name().startsWith(PackWriter.PREFIX) && !object.cold()) {
            // A copy that has a row elsewhere was damaged here.
            boolean replaced = wanted.size() + others.size() > staying.size() + dead;
            shrinker.offer(new PackShrinker.Pack(object, staying, dead, deadBytes), replaced);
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
        if (!wants.isEmpty() && damaged.contains(copy.name().ino()) && !isMoved(copy)) {
            return true;
        }
        if (object.modifiedSeconds() <= cutOff() || isMoved(copy)) {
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
        if (wanted.isEmpty() && join.missing.count() == 0 && pack.modifiedSeconds() <= cutOff()) {
            spare(pack, new Spare(0, 1, pack.bytes()));
            return;
        }
        kept(Math.max(1, wanted.size()));
        line("kept " + Storages.where(store.location(), pack.name()) + " as it is, since its index is cold or damaged");
    }

    /** Gives the copies of a pack their rows in a new one, which leaves that pack spare. */
    void moved(PackShrinker.Pack pack, Map<CopyLocation, CopyLocation> to) throws FsException, IOException {
        for (Map.Entry<ObjectName, CopyLocation> copy : pack.staying().entrySet()) {
            rows.add(copy.getKey(), to.getOrDefault(copy.getValue(), copy.getValue()));
        }
        result = result.plus(0, 0, 0, 0, pack.staying().size(), 0);
        spare(pack.object(), new Spare(0, pack.dead(), pack.deadBytes()));
    }

    private void sweepControlData() throws FsException, IOException {
        // A table is written after its object and removed after it, so that a cold pack never loses its index.
        forEach(ObjectStorage.TABLES, table -> {
            String object = table.name().substring(ObjectStorage.TABLES.length());
            if (join.listed(object) == null
                    && table.modifiedSeconds() < plan.now()
                    && store.storage().info(object) == null) {
                delete(table, new Spare(0, 0, 0));
            }
        });
        forEach("tmp/", left -> {
            if (left.modifiedSeconds() <= plan.now() - Math.max(options.minAgeSeconds(), Leftovers.OTHERS_SECONDS)) {
                delete(left, new Spare(0, 1, left.bytes()));
            }
        });
        forEach(Segment.FOLDER, segment -> {
            if (!plan.past().needsSegment(segment.name()) && segment.modifiedSeconds() < plan.now() - SEGMENT_SECONDS) {
                spare(segment, new Spare(0, 0, segment.bytes()));
            }
        });
        for (String folder : join.missing.count() == 0 ? FormerVersions.load().folders() : List.<String>of()) {
            forEach(folder, former -> spare(former, new Spare(0, 0, former.bytes())));
        }
        if (!options.dryRun()) {
            saveRows();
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

    private void saveRows() throws IOException {
        tryToWrite("its table", () -> store.table().add(rows));
        rows.close();
    }

    /** Deletes the queued objects that pass the gate. A dry run does not ask it. */
    void flush() throws FsException, IOException {
        Map<ObjectStorage.Info, Spare> spare = new LinkedHashMap<>(batch);
        batch.clear();
        if (!options.dryRun() && !spare.isEmpty()) {
            // The gate may take long, and would disagree with decisions that are no longer valid.
            check();
            saveRows();
            Set<String> passed = gate.examine(List.copyOf(spare.keySet()));
            check();
            spare.forEach((object, amounts) -> kept(passed.contains(object.name()) ? 0 : amounts.copies));
            spare.keySet().removeIf(object -> !passed.contains(object.name()));
            List<CatalogState> states = passed.stream()
                    .map(CatalogState::parse)
                    .filter(Objects::nonNull)
                    .toList();
            if (!states.isEmpty()) {
                states.forEach(plan.past()::drop);
                saveNote();
            }
            deleteAll(spare.keySet());
        }
        spare.forEach((object, amounts) -> {
            boolean isContents = ObjectStorage.isContents(object.name()) || amounts.copies > 0;
            result = result.plus(amounts.copies, isContents ? amounts.bytes : 0, amounts.states, 0, 0, 0);
            if (options.dryRun() && isContents) {
                line("would remove " + Storages.where(store.location(), object.name()));
            }
        });
    }

    /** Deletes objects and the copies of their tables, and takes those that stay out of the set. */
    private void deleteAll(Set<ObjectStorage.Info> objects) throws IOException {
        try {
            gate.delete(objects.stream().map(ObjectStorage.Info::name).toList());
        } catch (IOException all) {
            int failures = 0;
            for (ObjectStorage.Info object : List.copyOf(objects)) {
                try {
                    gate.delete(List.of(object.name()));
                    failures = 0;
                } catch (IOException e) {
                    store.checkPresent();
                    if (++failures == MAX_FAILURES) {
                        throw e;
                    }
                    objects.remove(object);
                    problem("cannot remove " + Storages.where(store.location(), object.name()) + ": " + Reason.of(e));
                }
            }
        }
        List<String> tables = objects.stream()
                .map(ObjectStorage.Info::name)
                .filter(ObjectStorage::isContents)
                .map(ObjectStorage.TABLES::concat)
                .toList();
        tryToWrite("the copies of its tables", () -> store.storage().delete(tables));
    }

    private void tryToWrite(String what, StoreSet.Step write) throws IOException {
        try {
            if (!options.dryRun()) {
                write.run();
            }
        } catch (IOException e) {
            store.checkPresent();
            store.checkLocks();
            String text = "cannot update " + what + " in " + store.location() + ": " + Reason.of(e);
            if (options.now()) {
                line(text);
            } else {
                problem(text + "; if the store is full, 'scoutfs archive prune --now' deletes at once");
            }
        }
    }

    @Override
    public ArchiveStore store() {
        return store;
    }

    @Override
    public long cutOff() {
        return Math.min(plan.cutOff(store), plan.now() - options.minAgeSeconds());
    }

    @Override
    public boolean isDryRun() {
        return options.dryRun();
    }

    @Override
    public List<ArchiveRecord> wanted(long ino, long version) throws IOException {
        return join.wantsOf(new ObjectName(ino, version, "")).stream()
                .map(Want::record)
                .toList();
    }

    @Override
    public boolean isInDoubt(long ino, long version) throws FsException, IOException {
        Witness.Version asked = new Witness.Version(ino, version);
        return plan.witness().claims(store.id(), List.of(asked), true).getOrDefault(asked, List.of()).stream()
                .anyMatch(claim -> claim.records().isEmpty());
    }

    @Override
    public boolean condemn(String name, long bytes) throws IOException {
        if (options.now() || condemned.isDue(name)) {
            return true;
        }
        condemned.add(name, 0, 1, bytes);
        return false;
    }

    @Override
    public void check() throws FsException, IOException {
        guard.check();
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
        }
    }

    @Override
    public void problem(String text) {
        result = result.plus(0, 0, 0, 0, 0, 1);
        context.log().problem(text);
    }

    @Override
    public void line(String text) {
        context.log().plain(text);
    }

    @Override
    public void close() throws IOException {
        try (rows) {
            condemned.close();
        }
    }
}
