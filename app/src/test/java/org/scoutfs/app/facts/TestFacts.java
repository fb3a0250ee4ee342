package org.scoutfs.app.facts;

import java.io.IOException;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import org.scoutfs.archive.hosts.AgentEntry;
import org.scoutfs.archive.hosts.Role;
import org.scoutfs.archive.hosts.Roster;
import org.scoutfs.archive.hosts.Stamp;
import org.scoutfs.archive.hosts.StoreView;
import org.scoutfs.archive.store.ArchiveSettings;
import org.scoutfs.archive.store.KnownStore;

/** Makes the facts of stores for the tests of those who show them. */
public final class TestFacts {
    private TestFacts() {}

    /** Returns the facts of a store that could not be opened. */
    public static StoreFacts failed(String path, IOException why) {
        Unanswered cause = Unanswered.of(Unanswered.READING_STORE, why);
        return new StoreFacts(
                path,
                null,
                new Fact.Unknown<>(cause),
                new Fact.Unknown<>(cause),
                Fact.unavailable(""),
                Fact.unavailable("no volume lists it"));
    }

    public static KnownStore active(long id, String name, String place) {
        return new KnownStore(id, name, place, KnownStore.State.ACTIVE, 0, 0);
    }

    /** Returns the entry of an agent with a view of store 1. It archives into that store if it can write. */
    public static AgentEntry agent(String host, StoreView.Access access, String problem) {
        return new AgentEntry(
                new AgentEntry.Identity(1, host, "mount of " + host, "", false, false),
                new AgentEntry.Abilities(
                        new TreeMap<>(Map.of(1L, new StoreView(access, 0, false, problem))), new TreeMap<>()),
                new TreeSet<>(access == StoreView.Access.WRITES ? Set.of(Role.archiving(1)) : Set.of()),
                0);
    }

    /** Returns the facts as those of store 1, {@code cold}, of the volume on {@code /mnt/a}. */
    public static StoreFacts listed(StoreFacts store, AgentEntry... agents) {
        KnownStore cold = active(1, "cold", store.path());
        Roster roster =
                new Roster(List.of(agents), Map.of(1L, new Stamp("1.0", "host1", 1, 0, false, new TreeSet<>())));
        return listed(store, cold, new VolumeArchive("/mnt/a", ArchiveSettings.NONE.with(cold), roster, Map.of()));
    }

    static StoreFacts listed(StoreFacts store, KnownStore entry, VolumeArchive volume) {
        return new StoreFacts(
                store.path(),
                new StoreFacts.Owner(volume.mountPoint(), entry),
                store.progress(),
                store.comparison(),
                store.disk(),
                new Fact.Known<>(volume));
    }

    public static ArchiveStatus status(long nowSeconds, StoreFacts... stores) {
        return new ArchiveStatus(nowSeconds, List.of(stores), new TreeMap<>(), Set.of(), List.of());
    }
}
