package org.scoutfs.archive.upkeep;

import java.io.IOException;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.HexFormat;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.concurrent.TimeUnit;
import java.util.stream.Gatherers;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import org.scoutfs.archive.Event;
import org.scoutfs.archive.JobProgress;
import org.scoutfs.archive.backend.DamagedObjectException;
import org.scoutfs.archive.backend.ObjectStorage;
import org.scoutfs.archive.backend.StorageKinds;
import org.scoutfs.archive.catalog.Catalog;
import org.scoutfs.archive.catalog.CatalogCopier;
import org.scoutfs.archive.catalog.CatalogRewriter;
import org.scoutfs.archive.catalog.CatalogState;
import org.scoutfs.archive.catalog.InodeSet;
import org.scoutfs.archive.catalog.Segment;
import org.scoutfs.archive.hosts.ArchiveContext;
import org.scoutfs.archive.hosts.Roster;
import org.scoutfs.archive.store.ArchiveSettings;
import org.scoutfs.archive.store.ArchiveStore;
import org.scoutfs.archive.store.CatalogMark;
import org.scoutfs.archive.store.DamageNotes;
import org.scoutfs.archive.store.JournalDays;
import org.scoutfs.archive.store.KeepPast;
import org.scoutfs.archive.store.KnownStore;
import org.scoutfs.archive.store.Ownership;
import org.scoutfs.archive.store.StoreSet;
import org.scoutfs.archive.volume.Volume;
import org.scoutfs.archive.volume.VolumeFile;
import org.scoutfs.catalog.CatalogInode;
import org.scoutfs.common.command.Advice;
import org.scoutfs.error.Counted;
import org.scoutfs.error.Errno;
import org.scoutfs.error.FsException;
import org.scoutfs.error.Reason;
import org.scoutfs.host.Host;
import org.scoutfs.libc.NameText;

/**
 * One run of {@code scoutfs archive purge} (docs/dev/archive-design.md#purging). It saves no progress: each step finds
 * its work in the stores, and the names go before the contents, so a killed run is finished by the next. Not
 * thread-safe.
 */
public final class Purge {
    /** The attribute of the root directory by which a purge asks for a state, and recognizes it. */
    private static final String REQUEST = "scoutfs.hide.purged";

    /** Agents write their events within this time. */
    private static final long JOURNAL_NANOS = TimeUnit.SECONDS.toNanos(15);

    private static final long POLL_NANOS = TimeUnit.SECONDS.toNanos(1);
    private static final long STATE_NANOS = TimeUnit.HOURS.toNanos(1);

    /** Each round replaces the states that agents have written during the one before. */
    private static final int MAX_ROUNDS = 20;

    private static final Prune.Options AT_ONCE = new Prune.Options(0, 0, false, true, false, false);

    private final ArchiveContext context;
    private final Volume volume;
    private final Host host;
    private final Target target;
    private final List<ArchiveStore> stores;
    private final Prune locks;
    private final JobProgress progress;
    private final List<String> left = new ArrayList<>();

    /**
     * What is to be erased. With neither a path nor an owner, it is the copies that their rules do not allow.
     *
     * @param path from the root of the volume, with a slash in front; or null
     * @param owner a uid, or {@link Event#NOBODY}
     */
    public record Target(@Nullable String path, long owner) {
        public static final Target MISPLACED = new Target(null, Event.NOBODY);

        List<byte[]> names() {
            return Stream.of(Objects.requireNonNull(path).substring(1).split("/", -1))
                    .map(NameText::encode)
                    .toList();
        }
    }

    /**
     * What a purge erases.
     *
     * @param files the removed files
     * @param versions the archived versions that are lost, with their size
     * @param copies the versions that lose only a misplaced copy, with their size
     * @param present the selected files and directories that still exist, and so stay
     * @param paths the first of the topmost paths that go; users' text
     */
    public record Plan(
            long files, long versions, long bytes, long copies, long copyBytes, long present, List<String> paths) {}

    /**
     * What a purge has done.
     *
     * @param stores what it has deleted in each store
     * @param left a sentence for each place that it could not reach, with what to do about it
     */
    public record Receipt(
            Plan plan, long states, long events, Map<ArchiveStore, Prune.Result> stores, List<String> left) {}

    /** Sees to it that an agent runs. It is called again and again while the purge waits for a state. */
    @FunctionalInterface
    public interface AgentStarter {
        void ensure() throws FsException;
    }

    /** @throws FsException unless all stores of the volume can be purged now */
    public Purge(ArchiveContext context, Target target) throws FsException, IOException {
        this.context = context;
        this.volume = context.volume();
        this.host = context.stores().host();
        this.target = target;
        this.stores = context.stores().all().stream()
                .sorted(Comparator.comparing(store -> store.storage().isRemote()))
                .toList();
        this.locks = new Prune(context, AT_ONCE);
        this.progress = new JobProgress(context.log(), context.clock());
        String away = context.stores().whyAway(context.stores().answering(StoreSet.TIMEOUT_NANOS));
        if (!away.isEmpty()) {
            throw refusal(
                    "a store is away: " + away,
                    "repeat this when it is back, or given up with 'scoutfs archive store lose'");
        }
        Ownership.requireOwner(volume, stores);
        for (ArchiveStore store : stores) {
            if (context.stores().isRetiring(store)) {
                throw refusal(
                        "the store " + name(store) + " is retiring", "finish that with 'scoutfs archive store retire'");
            }
            if (store.version() < ArchiveStore.VERSION || Prune.hasFormerObjects(store)) {
                throw refusal(
                        "the store " + name(store) + " still has the catalog of an earlier release",
                        "let an agent run, and delete that with 'scoutfs archive prune --now'");
            }
        }
    }

    private static FsException refusal(String why, String advice) {
        return new FsException(Errno.EAGAIN, "nothing is erased, since " + why, new Advice(advice));
    }

    private String name(ArchiveStore store) {
        return context.stores().name(store.id());
    }

    /** Returns what a purge would erase now. It changes nothing. */
    public Plan plan() throws FsException, IOException {
        Past past = listPast();
        Catalog fullest = past.catalogs().getFirst();
        List<CatalogState> states = fullest.allStates();
        for (Catalog other : past.catalogs()) {
            List<CatalogState> own = other.allStates();
            fullest = own.size() > states.size() ? other : fullest;
            states = own.size() > states.size() ? own : states;
        }
        return erasure(past, findMisplaced(false), fullest, states).read(true);
    }

    /** Returns the places that no purge reaches, each in a sentence with what to do about it. */
    public List<String> outOfReach() throws IOException {
        List<String> places = new ArrayList<>(left);
        for (ArchiveStore store : stores) {
            if (!store.storage().whyDeleteFreesNothing().isEmpty()) {
                places.add("store " + name(store) + ": its bucket keeps the earlier versions of deleted objects. Delete"
                        + " them with keys that may do so, or let a lifecycle rule expire them. A locked version stays"
                        + " until its retention ends");
            }
        }
        for (KnownStore known : context.stores().settings().stores()) {
            if (!known.state().isUsable()) {
                places.add("store " + known.name() + ": it is " + known.state().word() + ", and keeps all that it had."
                        + " Wipe " + StorageKinds.withoutOptions(known.place()) + " and its media; if you take it back"
                        + " instead, repeat this purge");
            }
        }
        return places;
    }

    private Map<Long, InodeSet> findMisplaced(boolean removesRecords) throws FsException, IOException {
        MisplacedCopies misplaced = new MisplacedCopies(context);
        if (target.equals(Target.MISPLACED)) {
            misplaced.find(removesRecords);
        }
        left.clear();
        if (misplaced.staying > 0) {
            String count = Counted.of(misplaced.staying, "misplaced copy stays", "misplaced copies stay");
            left.add(count + ": each is on tape, or its file lacks a sound copy elsewhere. See 'scoutfs archive report"
                    + " --files', and repeat this when the files have their copies. A copy leaves the tape only"
                    + " with its file");
        }
        return misplaced.barred;
    }

    private Past listPast() throws FsException, IOException {
        Past past = new Past(volume, stores, host, context.nowSeconds());
        String lost = past.lost(context.nowSeconds() - KeepPast.longest(ArchiveSettings.read(volume), stores));
        if (!lost.isEmpty()) {
            throw refusal(lost, "put them back, or give them up with 'scoutfs archive prune --discard-lost-states'");
        }
        return past;
    }

    private Erasure erasure(Past past, Map<Long, InodeSet> barred, Catalog catalog, List<CatalogState> states)
            throws FsException, IOException {
        CatalogState newest = past.latest();
        List<CatalogState> own = states.stream()
                .filter(state -> newest != null && state.history().equals(newest.history()))
                .toList();
        if (own.isEmpty()) {
            throw refusal("the catalog has no state of this volume yet", "let an agent run, and repeat this");
        }
        return new Erasure(context, target, barred, catalog, states, own.getLast());
    }

    /** Erases the target from all stores. */
    public Receipt run(AgentStarter agent) throws FsException, IOException {
        try {
            return locks.locked(stores, () -> runLocked(agent));
        } catch (DamagedObjectException e) {
            throw new FsException(
                    Errno.EIO,
                    "the purge has stopped: " + Reason.of(e),
                    new Advice(
                            "run 'scoutfs archive verify --all --repair' and 'scoutfs archive prune', and repeat it"));
        }
    }

    private Receipt runLocked(AgentStarter agent) throws FsException, IOException {
        Map<Long, InodeSet> barred = findMisplaced(true);
        Map<ArchiveStore, Long> began = new HashMap<>();
        for (ArchiveStore store : stores) {
            began.put(
                    store,
                    store.clockSeconds()
                            .orElseThrow(() -> refusal(
                                    "the store " + name(store) + " takes no writes",
                                    "give it room, or the hosts the right to write")));
        }
        awaitState(agent);
        Past past = completeCatalogs();
        Catalog first = past.catalogs().getFirst();
        Erasure erasure = erasure(past, barred, first, List.copyOf(past.stored().keySet()));
        Plan plan = erasure.read(false);
        // The counts are noted now, since a run that finishes this one no longer finds the files.
        String what = target.path() != null
                ? "a path"
                : target.owner() == Event.NOBODY ? "misplaced copies" : "the owner " + target.owner();
        String counts =
                Counted.of(plan.files, "removed file") + ", " + Counted.of(plan.versions + plan.copies, "version");
        context.journal().note(Event.Kind.DELETE, 0, plan.bytes + plan.copyBytes, "purge of " + what + ": " + counts);
        context.journal().write();
        long events = rewriteJournal(erasure);
        CatalogRewriter rewriter = new CatalogRewriter(past.catalogs(), erasure);
        long states = rewriteStates(past, rewriter);
        erasure.expectNewStates();
        for (int round = 0; ; round++) {
            deleteReplacedStates();
            // An agent publishes a state only while its base is there, so this listing has all that build on old ones.
            long more = rewriteStates(completeCatalogs(), rewriter);
            if (more == 0) {
                break;
            }
            if (round == MAX_ROUNDS) {
                throw new IOException(
                        "the agents keep writing states with erased names: restart them, and repeat this");
            }
            states += more;
        }
        for (ArchiveStore store : stores) {
            deleteControlData(store, began.getOrDefault(store, 0L), rewriter, erasure);
            ArchiveSettings.change(
                    volume, host.clock(), now -> KeepPast.withPurged(now, store.id(), began.getOrDefault(store, 0L)));
        }
        context.stores().writeSettings(volume, context.log());
        Map<ArchiveStore, Prune.Result> results = eraseContents(barred, erasure);
        return new Receipt(plan, states, events, results, outOfReach());
    }

    /** Waits for a state that is later than all removals so far, and than the copies that the stores have. */
    private void awaitState(AgentStarter agent) throws FsException, IOException {
        progress.show("waiting for the agent's next state of the catalog");
        boolean hasAgents = !Roster.read(volume).agents().isEmpty();
        Pauses.sleep(context.clock(), context.stop(), hasAgents ? JOURNAL_NANOS : 2 * POLL_NANOS);
        String token = HexFormat.of().toHexDigits(host.random().nextLong());
        try (VolumeFile root = volume.open(Volume.ROOT, Volume.Access.READ)) {
            root.setRecord(REQUEST, token);
        }
        volume.sync();
        CatalogState seen = null;
        for (long start = context.clock().nanoTime(); context.clock().nanoTime() - start < STATE_NANOS; ) {
            agent.ensure();
            CatalogMark mark = CatalogMark.read(volume);
            CatalogState state = mark == null ? null : mark.state();
            if (state != null && !state.equals(seen) && hasToken(state, token)) {
                return;
            }
            seen = state;
            progress.show("waiting for the agent's next state of the catalog");
            Pauses.sleep(context.clock(), context.stop(), POLL_NANOS);
        }
        throw refusal("no agent has written a state of the catalog for an hour", "see 'scoutfs status'");
    }

    private boolean hasToken(CatalogState state, String token) throws FsException, IOException {
        for (ArchiveStore store : stores) {
            Catalog catalog = store.catalog(host);
            CatalogInode root = catalog.has(state) ? catalog.lookup(state).inode(Volume.ROOT) : null;
            if (root != null) {
                return root.xattrs().stream()
                        .anyMatch(xattr -> NameText.decode(xattr.value()).equals(token));
            }
        }
        return false;
    }

    /** Gives each store the states of the others, and returns those that were there before. */
    private Past completeCatalogs() throws FsException, IOException {
        Past past = listPast();
        for (int i = 0; i < stores.size() && stores.size() > 1; i++) {
            locks.checkBeforeDeleting(stores.get(i));
            new CatalogCopier(past.catalogs().get(i))
                    .catchUp(past.catalogs(), CatalogMark.dropped(volume, stores.get(i)), context.log()::problem);
        }
        return past;
    }

    private long rewriteJournal(Erasure erasure) throws IOException {
        JournalDays journal = new JournalDays(stores, 0, context.log()::problem);
        long[] changed = {0};
        for (String day : journal.days()) {
            progress.show("reading the journal of " + day);
            long before = changed[0];
            boolean sound = journal.read(day, event -> changed[0] += event.equals(erasure.apply(event)) ? 0 : 1);
            if (changed[0] > before || !sound) {
                journal.rewrite(day, HexFormat.of().toHexDigits(host.random().nextLong()), erasure::apply);
            }
        }
        return changed[0];
    }

    /** The latest state comes first, so that the agents soon build on its replacement. */
    private long rewriteStates(Past past, CatalogRewriter rewriter) throws FsException, IOException {
        long rewritten = 0;
        long seen = 0;
        for (Map.Entry<CatalogState, Long> state : past.stored().descendingMap().entrySet()) {
            Verification.requireRunning(context);
            progress.at("states of the catalog", ++seen, past.stored().size());
            CatalogState purged = rewriter.rewrite(state.getKey(), state.getValue());
            rewritten += state.getKey().equals(purged) ? 0 : 1;
            CatalogMark mark = seen == 1 ? CatalogMark.read(volume) : null;
            if (mark != null && purged.replaces(mark.state())) {
                mark.purged(volume, purged);
            }
        }
        return rewritten;
    }

    private void deleteReplacedStates() throws FsException, IOException {
        try (Witness witness = new Witness(volume, stores, host)) {
            for (ArchiveStore store : stores) {
                delete(
                        store,
                        witness,
                        CatalogRewriter.replacedIn(store.catalog(host)).stream()
                                .map(CatalogState::name)
                                .toList());
            }
        }
    }

    /** Deletes the segments that no state has, and the notes that name files. */
    private void deleteControlData(ArchiveStore store, long began, CatalogRewriter rewriter, Erasure erasure)
            throws FsException, IOException {
        CatalogRewriter.forgetUnfinished(store.catalog(host));
        List<String> segments = new ArrayList<>();
        store.storage()
                .forEach(
                        Segment.FOLDER,
                        segment -> segment.modifiedSeconds() > began && !rewriter.isReplaced(segment.name())
                                || segments.add(segment.name()));
        try (Witness witness = new Witness(volume, stores, host)) {
            delete(store, witness, segments);
        }
        for (long ino : store.damage().inos()) {
            if (DamageNotes.isOfFile(ino) && erasure.isErased(ino)) {
                store.damage().remove(ino);
            }
        }
        store.storage().delete(List.of(Report.OBJECT));
    }

    private void delete(ArchiveStore store, Witness witness, List<String> names) throws FsException, IOException {
        Gate gate = new Gate(context.stores(), store, witness, true, left::add);
        for (List<String> some :
                names.stream().gather(Gatherers.windowFixed(1000)).toList()) {
            Set<String> passed = gate.examine(some.stream()
                    .map(name -> new ObjectStorage.Info(name, 0, 0))
                    .toList());
            locks.checkBeforeDeleting(store);
            gate.delete(passed.stream().sorted().toList());
        }
    }

    private Map<ArchiveStore, Prune.Result> eraseContents(Map<Long, InodeSet> barred, Erasure erasure)
            throws FsException, IOException {
        Map<ArchiveStore, Prune.Result> results = new LinkedHashMap<>();
        Past past = listPast();
        CatalogState latest = Objects.requireNonNull(past.latest());
        ArchiveSettings settings = ArchiveSettings.read(volume);
        try (Witness witness = new Witness(volume, stores, host).after(latest).ofPurge(barred);
                Wants wants = Wants.of(context, _ -> true)) {
            past.read(0, wants);
            if (!past.lost(witness.cutOff(0)).isEmpty()) {
                throw new DamagedObjectException(past.lost(0));
            }
            // The gate keeps all copies of a file that cannot be read.
            wants.readFiles(volume, (_, _) -> {}, _ -> {});
            Prune.Plan plan =
                    new Prune.Plan(AT_ONCE, settings, context.nowSeconds(), 0, 0, past, latest.history(), witness);
            for (ArchiveStore store : stores) {
                InodeSet out = barred.getOrDefault(store.id(), new InodeSet());
                Promise usual = Promise.of(store.id(), settings, past, 0);
                Promise promise =
                        want -> out.contains(want.ino()) && !MisplacedCopies.isOf(settings, want.record(), store.id())
                                ? Promise.Duty.NONE
                                : usual.of(want);
                try (Join join = Join.of(store, wants, promise, true);
                        Sweep sweep = new Sweep(
                                context,
                                join,
                                plan,
                                true,
                                PackShrinker.Scope.MOSTLY_DEAD,
                                () -> locks.checkBeforeDeleting(store))) {
                    noteLeft(
                            store,
                            sweep.erase(erasure::isErased),
                            sweep.result().problems());
                    results.put(store, sweep.result());
                }
            }
        }
        return results;
    }

    private void noteLeft(ArchiveStore store, long objects, long problems) throws IOException {
        if (objects > 0) {
            String count = "store " + name(store) + ": " + Counted.of(objects, "object");
            left.add(count
                    + " may still have erased contents. A pack is cold or damaged, the store is full, or a program has"
                    + " a removed file open. Restore cold packs with 'scoutfs archive verify --all --restore-cold"
                    + " --repair', make room, end such programs, and repeat this purge");
        } else if (problems > 0) {
            left.add("store " + name(store) + ": " + Counted.of(problems, "problem is", "problems are")
                    + " named above. Remove the cause, and repeat this purge");
        }
        String media = store.implementationOf(Sweeper.class, _ -> {}).finishPurge(store, name(store));
        if (!media.isEmpty()) {
            left.add("store " + name(store) + ": " + media);
        }
    }
}
