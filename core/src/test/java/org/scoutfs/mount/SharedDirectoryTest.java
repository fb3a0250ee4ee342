package org.scoutfs.mount;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.concurrent.Callable;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.scoutfs.device.Seeds;
import org.scoutfs.fs.Modes;
import org.scoutfs.vfs.Vfs;

/**
 * Fifteen mounts make files in one directory, whose lock goes from mount to mount. Times are those of a simulated
 * clock: a transfer takes a millisecond, as on storage that is shared by a network, and a caller makes at most a
 * thousand files a second.
 */
@Tag("slow")
class SharedDirectoryTest {
    private static final int MOUNTS = 15;
    private static final long TRANSFER_NANOS = 1_000_000;
    private static final long SLOW_TRANSFER_NANOS = 50_000_000;
    private static final long BETWEEN_NANOS = 1_000_000;
    private static final int SECONDS = 4;

    /**
     * Each mount has its turn in this time, also one that only looks at the directory before it makes its first file.
     */
    private static final long ROUND_NANOS = 1_500_000_000;

    private final long seed = Seeds.next("SharedDirectoryTest");

    /** What one caller did. */
    private record Work(int files, long longestNanos) {}

    @Test
    void allTogetherMakeHalfOfWhatOneMakesAndShareFairly() throws Exception {
        try (Cluster cluster = new Cluster(seed, 1)) {
            List<Cluster.Node> nodes = new ArrayList<>(List.of(cluster.member(0)));
            while (nodes.size() < MOUNTS) {
                nodes.add(cluster.client());
            }
            cluster.mountAll(nodes);
            nodes.forEach(node -> node.slowMetadata(TRANSFER_NANOS));
            long dir = cluster.call(() -> nodes.getFirst()
                    .vfs()
                    .mkdir(Cluster.ROOT, Vfs.ROOT_INO, Cluster.name("shared"), 0755)
                    .ino());
            int alone = create(cluster, nodes.subList(1, 2), dir, "alone", 1).getFirst().files;
            long commits = commitsForLocks(nodes);
            long grants = requests(nodes, dir);
            List<Work> together = create(cluster, nodes, dir, "together", SECONDS);
            commits = commitsForLocks(nodes) - commits;
            grants = requests(nodes, dir) - grants;

            int total = together.stream().mapToInt(Work::files).sum();
            String what = "%d files, alone %d a second; %d changes of hands, %d commits; by mount %s"
                    .formatted(total, alone, grants, commits, together);
            assertThat(total).as(what).isGreaterThanOrEqualTo(alone * SECONDS / 2);
            assertThat(together).as(what).allSatisfy(work -> {
                assertThat(work.files).isGreaterThanOrEqualTo(total / MOUNTS / 2);
                assertThat(work.longestNanos).isLessThan(ROUND_NANOS);
            });
            // the first look at the directory of each mount asks for READ
            assertThat(grants).as(what).isLessThanOrEqualTo(commits + 2 * MOUNTS);
            cluster.run(() -> readsWhatAllHaveChangedAtOnce(nodes.getLast(), dir));
        }
    }

    /** Each of the others has changed a bloom block or a leaf, or both: one after the other takes as many transfers. */
    private static void readsWhatAllHaveChangedAtOnce(Cluster.Node reader, long dir) throws Exception {
        reader.slowMetadata(SLOW_TRANSFER_NANOS);
        long before = reader.host.clock().nanoTime();
        reader.vfs().lookup(Cluster.ROOT, dir, Cluster.name("together0-0"));
        assertThat(reader.host.clock().nanoTime() - before).isLessThan(MOUNTS * SLOW_TRANSFER_NANOS);
    }

    private static long commitsForLocks(List<Cluster.Node> nodes) {
        return nodes.stream()
                .mapToLong(node -> node.get().counters().snapshot().getOrDefault("lock_invalidate_sync", 0L))
                .sum();
    }

    /** How often the lock of an inode was asked for. */
    private static long requests(List<Cluster.Node> nodes, long ino) {
        String lock = "16." + (ino & -1024) + ".0.0.0.0 req ";
        return nodes.getFirst().get().debug().serverLockStats().stream()
                .filter(line -> line.startsWith(lock))
                .mapToLong(line -> Long.parseLong(line.substring(lock.length()).replaceAll(" .*", "")))
                .sum();
    }

    private static List<Work> create(Cluster cluster, List<Cluster.Node> nodes, long dir, String name, int seconds)
            throws Exception {
        Work[] done = new Work[nodes.size()];
        List<Callable<Boolean>> callers = new ArrayList<>();
        for (int i = 0; i < done.length; i++) {
            int me = i;
            callers.add(() -> {
                done[me] = create(nodes.get(me), dir, name + me, seconds);
                return true;
            });
        }
        cluster.together(callers, 60);
        return Arrays.asList(done);
    }

    private static Work create(Cluster.Node node, long dir, String name, int seconds) throws Exception {
        Vfs vfs = node.vfs();
        long now = node.host.clock().nanoTime();
        long end = now + TimeUnit.SECONDS.toNanos(seconds);
        long longest = 0;
        int files = 0;
        while (now < end) {
            Vfs.Created made = vfs.create(Cluster.ROOT, dir, Cluster.name(name + "-" + files), 0644, Modes.O_WRONLY);
            vfs.release(made.file());
            vfs.forget(made.attributes().ino(), 1);
            files++;
            node.host.clock().sleep(BETWEEN_NANOS);
            long before = now;
            now = node.host.clock().nanoTime();
            longest = Math.max(longest, now - before);
        }
        return new Work(files, longest);
    }
}
