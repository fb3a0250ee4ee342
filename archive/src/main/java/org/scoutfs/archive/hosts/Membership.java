package org.scoutfs.archive.hosts;

import java.util.ArrayList;
import java.util.HashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.SequencedSet;
import java.util.Set;
import java.util.SortedSet;
import java.util.TreeSet;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.ReentrantLock;
import java.util.function.Consumer;
import java.util.function.Predicate;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;
import org.scoutfs.archive.backend.LockOwner;
import org.scoutfs.archive.volume.Volume;
import org.scoutfs.archive.volume.VolumeFile;
import org.scoutfs.bulk.RecordChange;
import org.scoutfs.error.FsException;
import org.scoutfs.host.HostClock;

/**
 * Keeps the entry of one agent in the roster, takes and gives up its roles, and removes the entries of dead agents.
 * Thread-safe. Its lock is held across calls to the volume; the methods that only return a fact do not take it.
 */
public final class Membership {
    /** An agent that has a role or owes a confirmation is removed if its entry does not change for this long. */
    static final long SILENCE_NANOS = TimeUnit.SECONDS.toNanos(60);

    /** The time between two writes of an agent that has a role, and is not alone. Each takes the root's lock. */
    private static final long HEARTBEAT_NANOS = TimeUnit.SECONDS.toNanos(20);

    /** For this long after it has shown that it is alive, an agent knows that it was not removed for its silence. */
    private static final long VALID_NANOS = TimeUnit.SECONDS.toNanos(45);

    /**
     * A longer time between two reads of the roster counts only as this much silence, since this host may have hung.
     */
    private static final long MAX_GAP_NANOS = TimeUnit.SECONDS.toNanos(10);

    private static final long MOUNTS_NANOS = TimeUnit.SECONDS.toNanos(2);
    private static final int MAX_PEERS = 256;

    private final Volume volume;
    private final HostClock clock;
    private final AgentEntry.Identity who;
    private final Supplier<AgentEntry.Abilities> abilities;
    private final Consumer<String> log;
    private final ReentrantLock lock = new ReentrantLock();
    private final RoleChoice choice = new RoleChoice();
    private final Map<Role, Tenure> tenures = new ConcurrentHashMap<>();
    private final Map<Integer, Silence> silences = new HashMap<>();
    private final SequencedSet<Integer> seen = new LinkedHashSet<>();
    private volatile Set<Integer> peers = Set.of();
    private volatile Roster others = Roster.EMPTY;
    private volatile long confirmedNanos;
    private long writtenNanos;
    private long readNanos;
    private long mountsNanos;
    private long serial;
    private boolean left;

    /** How long an agent has owed a write since it wrote the entry with this serial number. */
    private record Silence(long serial, long nanos) {}

    /** The time for which this agent has a role without a break. Once it has ended, it never holds again. */
    public final class Tenure {
        private volatile boolean ended;

        /** Whether the role is not known to be lost. It never waits. */
        public boolean isHeld() {
            return !ended;
        }

        /** Whether the role is held for sure. If this process has hung, the roster is read first. */
        public boolean isConfirmed() {
            try {
                if (!ended && clock.nanoTime() - confirmedNanos >= VALID_NANOS) {
                    step();
                }
                return !ended;
            } catch (FsException e) {
                return false;
            }
        }
    }

    /** @param abilities returns what this agent can do now */
    public Membership(
            Volume volume,
            HostClock clock,
            AgentEntry.Identity who,
            Supplier<AgentEntry.Abilities> abilities,
            Consumer<String> log) {
        this.volume = volume;
        this.clock = clock;
        this.who = who;
        this.abilities = abilities;
        this.log = log;
        this.readNanos = clock.nanoTime();
        this.mountsNanos = clock.nanoTime() - MOUNTS_NANOS;
    }

    public int number() {
        return who.number();
    }

    /** Returns the roster without this agent, as it was last read. */
    public Roster others() {
        return others;
    }

    /** Returns null if this agent does not have the role. */
    public @Nullable Tenure tenure(Role role) {
        return tenures.get(role);
    }

    /** Returns this agent as the owner of a store's lock. Its peers are the agents known to be of this very volume. */
    public LockOwner lockOwner() {
        return new LockOwner(who.number(), peers);
    }

    /** Asks the mount to remove this agent's entry when the calling thread ends. A new daemon has to be asked again. */
    public void tieToThread() {
        volume.tie(AgentEntry.markName(who.number()));
    }

    /** Reads the roster, and writes this agent's entry if that is due. It has to be called every few seconds. */
    public void step() throws FsException {
        lock.lock();
        try {
            if (!left) {
                update();
            }
        } finally {
            lock.unlock();
        }
    }

    private void update() throws FsException {
        long start = clock.nanoTime();
        Roster all = Roster.readAll(volume);
        AgentEntry own = all.agents().stream().filter(this::isThis).findAny().orElse(null);
        boolean met = !seen.containsAll(numbers(withoutThis(all)));
        others = removeDead(withoutThis(all), met);
        AgentEntry.Abilities can = abilities.get();
        // An agent that was removed has lost its roles, whether or not another has taken them.
        AgentEntry self = new AgentEntry(who, can, own == null ? new TreeSet<>() : own.claims(), serial);
        SortedSet<Role> claims = choice.claims(self, own == null ? Set.of() : tenures.keySet(), others, start);
        endTenures(role -> !claims.contains(role) || own == null);
        boolean watched = !claims.isEmpty() && !others.agents().isEmpty();
        if (own == null
                || !new AgentEntry(who, can, claims, own.serial()).encode().equals(own.encode())
                || watched && (met || start - writtenNanos >= HEARTBEAT_NANOS)) {
            if (!write(own, new AgentEntry(who, can, claims, ++serial))) {
                endTenures(_ -> true);
                return;
            }
            writtenNanos = start;
            others = withoutThis(Roster.readAll(volume));
        }
        confirmedNanos = watched ? writtenNanos : start;
        claims.stream()
                .filter(role -> others.claiming(role).isEmpty())
                .forEach(role -> tenures.computeIfAbsent(role, _ -> new Tenure()));
    }

    private boolean isThis(AgentEntry agent) {
        return agent.number() == who.number();
    }

    private Roster withoutThis(Roster all) {
        return all.without(all.agents().stream().filter(this::isThis).toList());
    }

    private static List<Integer> numbers(Roster roster) {
        return roster.agents().stream().map(AgentEntry::number).toList();
    }

    private boolean write(@Nullable AgentEntry former, AgentEntry next) throws FsException {
        try (VolumeFile root = volume.open(Volume.ROOT, Volume.Access.READ)) {
            return root.replaceRecord(new RecordChange(
                    Volume.ROOT,
                    AgentEntry.markName(who.number()),
                    former == null ? null : former.encode(),
                    next.encode()));
        }
    }

    private void endTenures(Predicate<Role> which) {
        tenures.forEach((role, tenure) -> tenure.ended |= which.test(role));
        tenures.values().removeIf(tenure -> tenure.ended);
    }

    /** Removes the entries of the agents that are dead or silent, and returns the rest. */
    private Roster removeDead(Roster roster, boolean met) throws FsException {
        boolean asksMounts = met || clock.nanoTime() - mountsNanos >= MOUNTS_NANOS;
        mountsNanos = asksMounts ? clock.nanoTime() : mountsNanos;
        List<AgentEntry> gone = new ArrayList<>(roster.dead(volume, asksMounts));
        Roster living = roster.without(gone);
        notePeers(roster, living);
        for (AgentEntry agent : silent(living)) {
            log.accept("the agent " + agent.shown() + " has not answered for a minute, so the others work without it");
            gone.add(agent);
        }
        for (AgentEntry agent : gone) {
            volume.setRootMark(AgentEntry.markName(agent.number()), null);
        }
        return roster.without(gone);
    }

    /**
     * A clone of the volume begins with the entries of agents that still work on the original. So only an agent that
     * was seen alive is a peer, or the writer of a stamp that had already left the roster when this agent joined.
     */
    private void notePeers(Roster listed, Roster living) {
        if (serial == 0) {
            listed.stamps().values().stream()
                    .map(Stamp::agent)
                    .filter(agent -> agent != 0 && !numbers(listed).contains(agent))
                    .forEach(seen::add);
        }
        numbers(living).forEach(seen::addLast);
        while (seen.size() > MAX_PEERS) {
            seen.removeFirst();
        }
        peers = Set.copyOf(seen);
    }

    private List<AgentEntry> silent(Roster roster) {
        long gap = Math.min(MAX_GAP_NANOS, clock.nanoTime() - readNanos);
        readNanos = clock.nanoTime();
        List<AgentEntry> owing = roster.agents().stream()
                .filter(agent -> !agent.claims().isEmpty()
                        || roster.stamps().keySet().stream()
                                .anyMatch(store -> roster.unconfirmed(store).contains(agent)))
                .toList();
        silences.keySet().retainAll(owing.stream().map(AgentEntry::number).toList());
        List<AgentEntry> silent = new ArrayList<>();
        for (AgentEntry agent : owing) {
            Silence before = silences.get(agent.number());
            long nanos = before == null || before.serial != agent.serial() ? 0 : before.nanos + gap;
            silences.put(agent.number(), new Silence(agent.serial(), nanos));
            if (nanos >= SILENCE_NANOS) {
                silent.add(agent);
            }
        }
        return silent;
    }

    /** Gives up all roles, and removes the entry for good. */
    public void leave() throws FsException {
        lock.lock();
        try {
            left = true;
            endTenures(_ -> true);
            volume.setRootMark(AgentEntry.markName(who.number()), null);
        } finally {
            lock.unlock();
        }
    }
}
