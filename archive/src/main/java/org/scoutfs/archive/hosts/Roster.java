package org.scoutfs.archive.hosts;

import java.util.ArrayList;
import java.util.Collection;
import java.util.HexFormat;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.SortedSet;
import java.util.TreeMap;
import java.util.TreeSet;
import org.scoutfs.archive.volume.Volume;
import org.scoutfs.error.FsException;
import org.scoutfs.format.Marks;

/**
 * The agents of a volume and the stamps of its stores, at one moment.
 *
 * @param agents in the order of their numbers
 * @param stamps by the id of the store
 */
public record Roster(List<AgentEntry> agents, Map<Long, Stamp> stamps) {
    public static final Roster EMPTY = new Roster(List.of(), Map.of());

    private static final String FAMILY = Marks.PLAIN + "roster.";
    static final String AGENTS = FAMILY + "agent.";
    static final String STAMPS = FAMILY + "stamp.";

    /** Reads the roster without the agents that are known to be dead. It changes nothing. Only root sees any. */
    public static Roster read(Volume volume) throws FsException {
        Roster all = readAll(volume);
        return all.without(all.dead(volume, true));
    }

    /** Reads the roster like {@link #read}, but includes the entries of dead agents that were not removed yet. */
    public static Roster readAll(Volume volume) throws FsException {
        List<AgentEntry> agents = new ArrayList<>();
        Map<Long, Stamp> stamps = new TreeMap<>();
        for (Map.Entry<String, String> mark : volume.rootMarks(FAMILY).entrySet()) {
            String name = mark.getKey();
            AgentEntry agent = name.startsWith(AGENTS) ? AgentEntry.decode(mark.getValue()) : null;
            if (agent != null) {
                agents.add(agent);
            } else if (name.startsWith(STAMPS)
                    && name.substring(STAMPS.length()).matches("\\p{XDigit}{16}")) {
                long store = HexFormat.fromHexDigitsToLong(name.substring(STAMPS.length()));
                stamps.put(store, Stamp.decode(store, mark.getValue()));
            }
        }
        return new Roster(List.copyOf(agents), stamps);
    }

    /**
     * Returns the agents whose process or mount has ended.
     *
     * @param asksMounts whether to read the list of mounts, which costs reads of the metadata device
     */
    List<AgentEntry> dead(Volume volume, boolean asksMounts) {
        boolean local = agents.stream().allMatch(agent -> agent.who().mount().equals(volume.ident()));
        Set<String> mounts = local || !asksMounts ? null : volume.mounts();
        return agents.stream()
                .filter(agent -> agent.hasEndedHere()
                        || mounts != null && !mounts.contains(agent.who().mount()))
                .toList();
    }

    Roster without(Collection<AgentEntry> gone) {
        return new Roster(agents.stream().filter(agent -> !gone.contains(agent)).toList(), stamps);
    }

    public Stamp stamp(long store) {
        return stamps.getOrDefault(store, Stamp.NONE);
    }

    /** Returns the agents that claim a role. There are several only for a moment. */
    public List<AgentEntry> claiming(Role role) {
        return agents.stream().filter(agent -> agent.claims().contains(role)).toList();
    }

    /** Returns the agents that can write a store, and have yet to say whether they see its latest term. */
    List<AgentEntry> unconfirmed(long store) {
        return agents.stream()
                .filter(agent -> agent.has(store, StoreView.Access.WRITES)
                        && agent.number() != stamp(store).agent()
                        && Objects.requireNonNull(agent.view(store)).term()
                                < stamp(store).term())
                .toList();
    }

    /** Returns the hosts that see a writable copy of a store without its latest stamp, or did when they last looked. */
    public SortedSet<String> clones(long store) {
        SortedSet<String> hosts = new TreeSet<>(stamp(store).clones());
        agents.stream()
                .filter(agent -> agent.has(store, StoreView.Access.CLONE))
                .forEach(agent -> hosts.add(agent.host()));
        return hosts;
    }

    /** Returns why nothing may be released on the strength of a store, or deleted in it; empty if all hosts agree. */
    public String dispute(long store, String shown) {
        SortedSet<String> hosts = clones(store);
        return hosts.isEmpty()
                ? ""
                : "on " + String.join(" and ", hosts) + ", the store " + shown
                        + " lacks what was last written to it on "
                        + stamp(store).host()
                        + ": one side sees a clone, or the store went back in time. Until that is settled,"
                        + " nothing is released or deleted, and no agent begins to archive. " + Stamps.ADVICE;
    }

    /** Returns a sentence for each host that cannot use a store as it should. */
    public List<String> problems(long store, String shown) {
        List<String> problems = new ArrayList<>();
        if (!clones(store).isEmpty()) {
            problems.add(dispute(store, shown));
        }
        for (AgentEntry agent : agents) {
            StoreView view = agent.view(store);
            if (view != null && !view.problem().isEmpty() && view.access() != StoreView.Access.CLONE) {
                problems.add("on " + agent.host() + ", the store " + shown + " "
                        + (view.access().reaches() ? "refuses writes" : "cannot be used") + ": " + view.problem());
            }
        }
        return problems.stream().distinct().toList();
    }
}
