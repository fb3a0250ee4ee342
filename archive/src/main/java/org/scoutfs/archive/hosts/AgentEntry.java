package org.scoutfs.archive.hosts;

import static java.nio.charset.StandardCharsets.UTF_8;

import java.util.HexFormat;
import java.util.SortedMap;
import java.util.SortedSet;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;
import org.scoutfs.archive.backend.Fields;
import org.scoutfs.archive.backend.ProcessIdentity;

/**
 * One agent in the roster.
 *
 * @param claims the roles that the agent has, or is about to take
 * @param serial rises with each write, so that others see that the agent is alive
 */
public record AgentEntry(Identity who, Abilities can, SortedSet<Role> claims, long serial) {
    /**
     * Who an agent is.
     *
     * @param number random, positive, and new for each session
     * @param mount the {@link Volume#ident} of its mount
     * @param process a {@link ProcessIdentity}; empty if it is not known
     * @param once whether the agent ends when its work is done
     * @param moves whether the agent takes batches of files from other hosts
     */
    public record Identity(int number, String host, String mount, String process, boolean once, boolean moves) {}

    /**
     * What an agent can do.
     *
     * @param views by the id of the store
     * @param ranks for each role that the agent may take, how well it can do it; 0 means not at all for now
     */
    public record Abilities(SortedMap<Long, StoreView> views, SortedMap<Role, Integer> ranks) {}

    public int number() {
        return who.number;
    }

    public String host() {
        return who.host;
    }

    /** Returns the agent's name for messages. */
    public String shown() {
        return who.mount + " on " + who.host;
    }

    /** Returns what the agent sees of a store; null if it does not work with that store. */
    public @Nullable StoreView view(long store) {
        return can.views.get(store);
    }

    public boolean has(long store, StoreView.Access access) {
        StoreView view = view(store);
        return view != null && view.access() == access;
    }

    /** Returns how well the agent can do a role; -1 if it does not take that role. */
    public int rank(Role role) {
        return can.ranks.getOrDefault(role, -1);
    }

    /** Whether the agent's process was on this host, and has ended. */
    boolean hasEndedHere() {
        ProcessIdentity process = ProcessIdentity.parse(who.process);
        return process != null && process.hasEnded();
    }

    static String markName(int number) {
        return Roster.AGENTS + HexFormat.of().toHexDigits(number);
    }

    String encode() {
        Fields fields = new Fields()
                .with("number", who.number)
                .with("host", who.host)
                .with("mount", who.mount)
                .with("process", who.process)
                .with("once", who.once)
                .with("moves", who.moves)
                .with("serial", serial)
                .withList(
                        "view",
                        can.views.entrySet().stream()
                                .map(view -> HexFormat.of().toHexDigits(view.getKey()) + " "
                                        + view.getValue().encode())
                                .toList())
                .withList(
                        "rank",
                        can.ranks.entrySet().stream()
                                .map(rank -> rank.getKey().word() + " " + rank.getValue())
                                .toList())
                .withList("claim", claims.stream().map(Role::word).toList());
        return new String(fields.encode(), UTF_8);
    }

    /** Returns null for an entry in an unknown form. The store's lock then keeps that agent and this one apart. */
    static @Nullable AgentEntry decode(String text) {
        try {
            Fields fields = Fields.decode(text.getBytes(UTF_8));
            Abilities can = new Abilities(new TreeMap<>(), new TreeMap<>());
            for (String line : fields.list("view")) {
                String[] words = line.split(" ", 2);
                can.views.put(HexFormat.fromHexDigitsToLong(words[0]), StoreView.decode(words[words.length - 1]));
            }
            for (String line : fields.list("rank")) {
                String[] words = line.split(" ", 2);
                can.ranks.put(Role.parse(words[0]), Integer.valueOf(words[words.length - 1]));
            }
            Identity who = new Identity(
                    Integer.parseInt(fields.text("number")),
                    fields.text("host"),
                    fields.text("mount"),
                    fields.text("process"),
                    Boolean.parseBoolean(fields.text("once")),
                    Boolean.parseBoolean(fields.text("moves")));
            return new AgentEntry(
                    who,
                    can,
                    fields.list("claim").stream().map(Role::parse).collect(Collectors.toCollection(TreeSet::new)),
                    fields.number("serial"));
        } catch (IllegalArgumentException e) {
            return null;
        }
    }
}
