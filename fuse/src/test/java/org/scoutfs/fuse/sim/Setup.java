package org.scoutfs.fuse.sim;

import java.util.ArrayList;
import java.util.List;
import java.util.SplittableRandom;
import org.scoutfs.fuse.CacheMode;
import org.scoutfs.fuse.FuseOptions;
import org.scoutfs.fuse.Transport;
import org.scoutfs.fuse.linux.LinuxVersion;

/**
 * The hosts of a seed, their options, and the names that programs use.
 *
 * @param exclusive there is one host, which mounts so
 * @param inodesPerLock with few, files lie in groups of their own
 * @param parents directories that stay, the root first
 * @param movable directories that come, go and move between these
 * @param files paths of regular files
 * @param fillers so many more files lie in the last parent, and nothing changes them: its listing takes several replies
 * @param cells writes and truncations make no file longer; appends do
 */
record Setup(
        List<Host> hosts,
        boolean exclusive,
        int inodesPerLock,
        List<String> parents,
        List<String> movable,
        List<String> files,
        int fillers,
        int cells) {
    static final int PROGRAMS_PER_HOST = 3;

    private static final int MAX_WRITE_BYTES = 32 << 10;
    private static final int MAX_READERS = 64;

    /** One host's kernel and mount options. */
    record Host(LinuxVersion version, CacheMode cacheMode, int calmMs, int nameMs, int readers) {}

    /** @param versions each host has one of them */
    static Setup of(SplittableRandom random, List<LinuxVersion> versions, int mounts) {
        boolean exclusive = random.nextInt(10) == 0;
        int calmMs = Draw.of(random, 0, 0, 20, FuseOptions.of("").calmMs());
        int nameMs = Draw.of(random, FuseOptions.of("").nameMs(), 2_000, 4_000);
        List<Host> hosts = new ArrayList<>();
        for (int i = 0; i < (exclusive ? 1 : mounts); i++) {
            CacheMode mode =
                    random.nextInt(6) > 0 ? CacheMode.LEASED : Draw.of(random, CacheMode.NONE, CacheMode.ATTRIBUTES);
            hosts.add(new Host(Draw.from(random, versions), mode, calmMs, nameMs, Draw.of(random, 1, 2, 2, 4)));
        }
        List<String> parents = List.of(Walk.ROOT, "p", "q").subList(0, 1 + random.nextInt(3));
        List<String> movable = List.of(
                Walk.join(parents.getFirst(), "d0"),
                Walk.join(parents.getLast(), "d1"),
                Walk.join(Draw.from(random, parents), "d2"));
        List<String> files = new ArrayList<>();
        for (int i = Draw.of(random, 2, 3, 4, 6); i > 0; i--) {
            boolean deep = !files.isEmpty() && random.nextInt(4) == 0;
            files.add(Walk.join(Draw.from(random, deep ? movable : parents), "f" + i));
        }
        int inodesPerLock = Draw.of(random, 1, 3, 1024, 1024);
        int fillers = inodesPerLock == 1024 ? Draw.of(random, 0, 0, 30) : 0;
        return new Setup(
                List.copyOf(hosts),
                exclusive,
                inodesPerLock,
                parents,
                movable,
                List.copyOf(files),
                fillers,
                Draw.of(random, 4, 10, 24));
    }

    int programs() {
        return hosts.size() * programsPerHost();
    }

    int programsPerHost() {
        return exclusive ? 2 * PROGRAMS_PER_HOST : PROGRAMS_PER_HOST;
    }

    /** For the engine, each with a comma before it. */
    String mountOptions() {
        return ",ino_alloc_per_lock=" + inodesPerLock + (exclusive ? ",exclusive" : "");
    }

    FuseOptions fuseOptions(Host host) {
        FuseOptions usual = FuseOptions.of("simulated");
        return usual.withTransport(Transport.DEVICE)
                .withCacheMode(host.cacheMode)
                .withCalm(host.calmMs)
                .withNames(host.nameMs)
                .withReaders(host.readers, MAX_READERS)
                .withTransfers(MAX_WRITE_BYTES, usual.maxBackground(), usual.readaheadKiB());
    }
}
