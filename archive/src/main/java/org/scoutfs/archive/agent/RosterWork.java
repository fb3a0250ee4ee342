package org.scoutfs.archive.agent;

import java.io.IOException;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.function.BooleanSupplier;
import java.util.function.Function;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import org.scoutfs.archive.backend.ProcessIdentity;
import org.scoutfs.archive.hosts.AgentEntry;
import org.scoutfs.archive.hosts.ArchiveContext;
import org.scoutfs.archive.hosts.Membership;
import org.scoutfs.archive.hosts.Role;
import org.scoutfs.archive.hosts.StoreView;
import org.scoutfs.archive.store.ArchiveStore;
import org.scoutfs.archive.volume.Volume;
import org.scoutfs.error.FsException;
import org.scoutfs.error.Reason;

/**
 * A session's place in the roster, with a {@link StoreWatch} for each store. The loop {@code archive-house} keeps the
 * entry until the session has given up its stores. Thread-safe.
 */
final class RosterWork {
    private static final long MIN_POLL_MS = 1000;
    private static final long MAX_POLL_MS = 10_000;

    /** How long the end of a session waits for the volume to remove the entry. */
    private static final long LEAVE_MS = 5000;

    private final ArchiveContext context;
    private final SessionThreads threads;
    private final Membership membership;
    private final long pollMs;
    private final Map<ArchiveStore, StoreWatch> watches = new LinkedHashMap<>();
    private final Map<ArchiveStore, StoreWork> archived = new LinkedHashMap<>();
    private final boolean mayRelease;
    private boolean entered;
    private volatile boolean changed;
    private volatile boolean running;
    private volatile boolean closed;

    /**
     * @param own the stores that this agent may archive into
     * @param moves whether it takes batches of files from other hosts
     */
    RosterWork(
            ArchiveContext context,
            List<ArchiveStore> own,
            boolean mayRelease,
            boolean moves,
            AgentOptions options,
            SessionThreads threads) {
        this.context = context;
        this.threads = threads;
        this.mayRelease = mayRelease;
        this.pollMs = Math.clamp(options.pollMs(), MIN_POLL_MS, MAX_POLL_MS);
        Volume volume = context.volume();
        ProcessIdentity process = volume.process();
        AgentEntry.Identity who = new AgentEntry.Identity(
                1 + Math.floorMod(context.stores().host().random().nextLong(), Integer.MAX_VALUE - 1),
                volume.hostName(),
                volume.ident(),
                process == null ? "" : process.text(),
                options.once(),
                moves);
        this.membership = new Membership(volume, context.clock(), who, this::abilities, context.log()::problem);
        for (ArchiveStore store : context.stores().targets(volume)) {
            Runnable reopen = options.isService() ? threads::renew : () -> {};
            watches.put(
                    store, new StoreWatch(context, store, membership, own.contains(store), this::noteChange, reopen));
        }
    }

    Membership membership() {
        return membership;
    }

    StoreWatch watch(ArchiveStore store) {
        return Objects.requireNonNull(watches.get(store));
    }

    /** Adds a store whose archiving this agent may take over. Call it before {@link #start}. */
    void add(StoreWork work) {
        archived.put(work.store(), work);
    }

    /** Makes the agent's entry follow at once. */
    void noteChange() {
        changed = true;
        threads.wake();
    }

    private AgentEntry.Abilities abilities() {
        SortedMap<Long, StoreView> views = new TreeMap<>();
        SortedMap<Role, Integer> ranks = new TreeMap<>();
        context.stores().missing().stream()
                .filter(store -> store.id() != 0)
                .forEach(store -> views.put(store.id(), StoreView.none(Reason.of(store.why()))));
        watches.forEach((store, watch) -> views.put(store.id(), watch.view()));
        archived.forEach((store, work) -> {
            StoreView view = Objects.requireNonNull(views.get(store.id()));
            views.put(store.id(), view.withLockedOut(work.isLockedOut()));
            if (!view.access().isOtherCopy() && !work.lacksDrives()) {
                ranks.put(
                        Role.archiving(store.id()),
                        view.access() == StoreView.Access.WRITES
                                ? 2
                                : view.access().reaches() ? 1 : 0);
            }
        });
        if (mayRelease) {
            ranks.put(
                    Role.RELEASE,
                    1
                            + (int) views.values().stream()
                                    .filter(view -> view.access().reaches())
                                    .count());
        }
        return new AgentEntry.Abilities(views, ranks);
    }

    /**
     * Starts the housekeeping, and the watch of each store.
     *
     * @param house further chores of the housekeeping, which are short and call no store
     * @param others gives further chores for the watch of a store
     */
    void start(List<Chore> house, Function<ArchiveStore, List<Chore>> others) {
        running = true;
        threads.startOutliving("archive-house", () -> keepHouse(house));
        for (ArchiveStore store : context.stores().all()) {
            List<Chore> chores = new ArrayList<>(others.apply(store));
            if (watches.containsKey(store)) {
                chores.addFirst(threads.chore("cannot compare " + store.location() + " with the volume", () -> {
                    watch(store).poll();
                    return pollMs;
                }));
            }
            if (!chores.isEmpty()) {
                threads.loop("archive-watch", chores);
            }
        }
    }

    private void keepHouse(List<Chore> others) throws InterruptedException {
        // Most stores answer at once, and then the first entry has the claims.
        Chore entry = threads.chore("cannot write this agent's entry into the volume, will try again", this::keepEntry)
                .after(MIN_POLL_MS)
                .alsoWhen(() -> entered ? changed : watches.values().stream().allMatch(StoreWatch::isChecked));
        List<Chore> all = Stream.concat(Stream.of(entry), others.stream()).toList();
        try {
            while (!threads.isEnding()) {
                threads.turn(all, threads::isEnding);
            }
            while (!closed) {
                threads.turn(List.of(entry), () -> closed);
            }
            membership.leave();
        } catch (FsException e) {
            // The mount or another agent removes the entry.
        } finally {
            running = false;
            threads.wake();
        }
    }

    private long keepEntry() throws FsException {
        entered = true;
        changed = false;
        membership.tieToThread();
        step();
        return pollMs;
    }

    private void step() throws FsException {
        List<Membership.@Nullable Tenure> before = tenures();
        membership.step();
        if (!before.equals(tenures())) {
            threads.wake();
        }
    }

    private List<Membership.@Nullable Tenure> tenures() {
        return Stream.concat(
                        Stream.of(Role.RELEASE), archived.keySet().stream().map(store -> Role.archiving(store.id())))
                .<Membership.@Nullable Tenure>map(membership::tenure)
                .toList();
    }

    /**
     * Takes the role of archiving into a store unless a living agent has it, for a caller that cannot try again later.
     * An agent shows that it lives as soon as it sees a newcomer.
     *
     * @param until ends the wait
     */
    void awaitRole(ArchiveStore store, BooleanSupplier until) throws FsException, IOException, InterruptedException {
        Role role = Role.archiving(store.id());
        StoreWatch watch = watch(store);
        Map<Integer, Long> serials = new HashMap<>();
        while (true) {
            watch.poll();
            watch.requireReached();
            step();
            boolean taken = membership.others().claiming(role).stream()
                    .anyMatch(holder ->
                            serials.computeIfAbsent(holder.number(), _ -> holder.serial()) != holder.serial());
            if (taken
                    || membership.tenure(role) != null
                    || Objects.requireNonNull(archived.get(store)).lacksDrives()
                    || until.getAsBoolean()) {
                return;
            }
            threads.await(pollMs / 4, until);
        }
    }

    /** Leaves the roster, so that other agents take over at once. */
    void close() {
        closed = true;
        threads.wake();
        try {
            threads.await(LEAVE_MS, () -> !running);
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
        }
    }
}
