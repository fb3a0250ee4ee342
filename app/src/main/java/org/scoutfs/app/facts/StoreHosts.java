package org.scoutfs.app.facts;

import java.util.ArrayList;
import java.util.Collection;
import java.util.List;
import java.util.Objects;
import java.util.SortedMap;
import java.util.SortedSet;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.scoutfs.archive.hosts.AgentEntry;
import org.scoutfs.archive.hosts.Role;
import org.scoutfs.archive.hosts.Roster;
import org.scoutfs.archive.hosts.StoreView;
import org.scoutfs.libc.ShownText;

/**
 * What the hosts of a volume see of one store, by the roster.
 *
 * @param store the id of the store
 */
public record StoreHosts(Roster roster, long store) {
    /** The most hosts that a cell or a problem names. */
    private static final int MAX_NAMED = 3;

    /** Why a host cannot use a store as it should. */
    public enum Fault {
        /** The host sees a writable copy without the last writes, so it is unclear which copy is the store. */
        CLONE,
        /** The host sees a copy without the last writes, and has not written to it. */
        REPLICA,
        UNREACHABLE,
        WRITES_REFUSED
    }

    /** Returns the hosts whose agents see the store with all that was written to it. */
    public Fact<SortedSet<String>> reaching() {
        if (views().allMatch(view -> view.access() == StoreView.Access.UNCHECKED)) {
            return Fact.unavailable("no agent reports on the store");
        }
        SortedSet<String> hosts = new TreeSet<>();
        for (AgentEntry agent : roster.agents()) {
            StoreView view = agent.view(store);
            if (view != null && view.access().reaches()) {
                hosts.add(agent.host());
            }
        }
        return new Fact.Known<>(hosts);
    }

    private Stream<StoreView> views() {
        return roster.agents().stream().map(agent -> agent.view(store)).filter(Objects::nonNull);
    }

    /** Returns the faults by the names of their hosts. */
    SortedMap<String, Fault> faults() {
        SortedMap<String, Fault> faults = new TreeMap<>();
        for (AgentEntry agent : roster.agents()) {
            StoreView view = agent.view(store);
            if (view != null && !view.problem().isEmpty()) {
                faults.put(
                        agent.host(),
                        view.access().reaches()
                                ? Fault.WRITES_REFUSED
                                : view.access().isOtherCopy() ? Fault.REPLICA : Fault.UNREACHABLE);
            }
        }
        roster.clones(store).forEach(host -> faults.put(host, Fault.CLONE));
        return faults;
    }

    /** Returns the host whose agent archives into the store; empty if the roster has none. */
    String archiver() {
        return roster.claiming(Role.archiving(store)).stream()
                .map(AgentEntry::host)
                .findFirst()
                .orElse("");
    }

    /** Returns one problem for all hosts that see a clone, and one for all other faults. */
    List<Problem> problems(String where, String name) {
        List<Problem> found = new ArrayList<>();
        if (!roster.clones(store).isEmpty()) {
            found.add(Alert.ARCHIVE_STORE_DISPUTED.problem(
                    where, "", named(roster.clones(store)), roster.stamp(store).host(), ShownText.asArgument(name)));
        }
        List<String> sentences = new ArrayList<>(roster.problems(store, name));
        sentences.remove(roster.dispute(store, name));
        if (!sentences.isEmpty()) {
            // The errors of agents are not for a page without a login.
            Problem general = Alert.ARCHIVE_HOST_CUT_OFF.problem(where, Problem.FOR_ROOT, named(cutOff()));
            String what = sentences.stream().limit(MAX_NAMED).collect(Collectors.joining("; "))
                    + (sentences.size() > MAX_NAMED ? "; and " + (sentences.size() - MAX_NAMED) + " more" : "");
            found.add(new Problem(general.alert(), general.urgent(), where, what, general.advice(), general.what()));
        }
        return found;
    }

    private List<String> cutOff() {
        return roster.agents().stream()
                .filter(agent -> {
                    StoreView view = agent.view(store);
                    return view != null && !view.problem().isEmpty() && view.access() != StoreView.Access.CLONE;
                })
                .map(AgentEntry::host)
                .distinct()
                .sorted()
                .toList();
    }

    static String named(Collection<String> hosts) {
        return hosts.stream().limit(MAX_NAMED).collect(Collectors.joining(", "))
                + (hosts.size() > MAX_NAMED ? " and " + (hosts.size() - MAX_NAMED) + " more" : "");
    }
}
