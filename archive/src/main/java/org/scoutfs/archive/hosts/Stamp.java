package org.scoutfs.archive.hosts;

import static java.nio.charset.StandardCharsets.UTF_8;

import java.util.Collections;
import java.util.HexFormat;
import java.util.List;
import java.util.SortedSet;
import java.util.TreeSet;
import org.jspecify.annotations.Nullable;
import org.scoutfs.archive.backend.Fields;
import org.scoutfs.archive.store.StoreStamps;
import org.scoutfs.common.command.Advice;
import org.scoutfs.error.Errno;
import org.scoutfs.error.FsException;

/**
 * What the volume knows about the latest stamp in one store.
 *
 * @param name the name of the stamp; empty if none was written yet
 * @param host the host that has written it
 * @param agent the number of the agent that has written it; 0 for a command
 * @param term the number of the first stamp of that writer. All agents that can write the store must confirm it
 * @param asked whether a process waits for a new stamp, to prove that it sees no fresh clone
 * @param clones the hosts that have seen a writable copy without the latest stamp, and not yet the store itself
 */
public record Stamp(String name, String host, int agent, long term, boolean asked, SortedSet<String> clones) {
    public static final Stamp NONE = new Stamp("", "", 0, 0, false, Collections.emptySortedSet());

    public long number() {
        return Math.max(0, StoreStamps.number(name));
    }

    public Stamp asking() {
        return new Stamp(name, host, agent, term, true, clones);
    }

    /** Returns this stamp with a host added to those that see a clone, or removed from them. */
    public Stamp withClone(String onHost, boolean sees) {
        SortedSet<String> hosts = new TreeSet<>(clones);
        boolean _ = sees ? hosts.add(onHost) : hosts.remove(onHost);
        return new Stamp(name, host, agent, term, asked, hosts);
    }

    static String markName(long store) {
        return Roster.STAMPS + HexFormat.of().toHexDigits(store);
    }

    String encode() {
        Fields fields = new Fields()
                .with("name", name)
                .with("host", host)
                .with("agent", agent)
                .with("term", term)
                .with("asked", asked)
                .withList("clone", List.copyOf(clones));
        return new String(fields.encode(), UTF_8);
    }

    static Stamp decode(long store, @Nullable String text) throws FsException {
        if (text == null) {
            return NONE;
        }
        try {
            Fields fields = Fields.decode(text.getBytes(UTF_8));
            return new Stamp(
                    fields.text("name"),
                    fields.text("host"),
                    Integer.parseInt(fields.text("agent")),
                    fields.number("term"),
                    Boolean.parseBoolean(fields.text("asked")),
                    new TreeSet<>(fields.list("clone")));
        } catch (IllegalArgumentException e) {
            throw new FsException(
                    Errno.EINVAL,
                    "the attribute " + markName(store) + " of the root directory cannot be read: " + e.getMessage(),
                    new Advice("use the version of ScoutFS that wrote it, or remove it"));
        }
    }
}
