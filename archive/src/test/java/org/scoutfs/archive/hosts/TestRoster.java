package org.scoutfs.archive.hosts;

import java.util.Map;
import java.util.TreeMap;
import java.util.TreeSet;

/** Entries of the roster for tests that run no agent. */
public final class TestRoster {
    private TestRoster() {}

    /** Returns the mark of the root by which an agent runs on a mount. */
    public static Map<String, String> runningOn(String mount) {
        AgentEntry agent = new AgentEntry(
                new AgentEntry.Identity(1, "host", mount, "", false, false),
                new AgentEntry.Abilities(new TreeMap<>(), new TreeMap<>()),
                new TreeSet<>(),
                1);
        return Map.of(AgentEntry.markName(1), agent.encode());
    }
}
