package org.scoutfs.archive.tape;

import java.io.PrintWriter;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import org.scoutfs.archive.AgentLog;
import org.scoutfs.archive.TestContexts;
import org.scoutfs.archive.TestUpkeep;
import org.scoutfs.archive.store.ArchiveSettings;
import org.scoutfs.archive.store.ArchiveStore;
import org.scoutfs.archive.store.Setting;
import org.scoutfs.archive.upkeep.Prune;
import org.scoutfs.archive.volume.EmbeddedVolume;
import org.scoutfs.archive.volume.Volume;
import org.scoutfs.host.Host;
import org.scoutfs.mount.Cluster;

/**
 * What {@link GateMistakesTest} loads anew, together with all of the archive: a prune, and the wrong methods that take
 * the place of right ones.
 */
public final class MistakenPrune {
    private MistakenPrune() {}

    /** Runs {@code prune --now --min-age 0} in all stores. */
    public static void run(Cluster cluster, Cluster.Node node, Host host, List<Path> places, PrintWriter lines)
            throws Exception {
        List<ArchiveStore> stores = new ArrayList<>();
        for (Path place : places) {
            stores.add(ArchiveStore.open(place, host.random().nextLong() >>> 1));
        }
        Volume volume = new EmbeddedVolume(node.host, node.get(), cluster.meta::open);
        new Prune(TestContexts.of(volume, stores, host, new AgentLog(lines, lines, false)), TestUpkeep.now())
                .run(stores);
    }

    public static List<?> subList(List<?> list, int from, int to) {
        return list.subList(Math.min(from + 1, to), to);
    }

    public static long min(long a, long b) {
        return Math.max(a, b);
    }

    public static Object getOrDefault(Map<?, ?> times, Object key, Object absent) {
        return times.containsKey(key) ? (Long) times.get(key) / 1000 : absent;
    }

    public static long value(ArchiveSettings settings, Setting setting) {
        return settings.value(setting) / 1000;
    }

    public static long line(ArchiveSettings settings, String name) {
        return settings.changedSeconds();
    }
}
