package org.scoutfs.fuse;

import static java.util.concurrent.TimeUnit.SECONDS;
import static org.assertj.core.api.Assertions.assertThat;

import java.lang.foreign.MemorySegment;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Random;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicLong;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.params.Parameter;
import org.junit.jupiter.params.ParameterizedClass;
import org.junit.jupiter.params.provider.EnumSource;

/**
 * Another mount changes what four processes here look at all the time; a fifth one must see each change at once
 * (spec/fuse/coherence.md#evidence).
 */
@Timeout(value = 60, unit = SECONDS)
@ParameterizedClass
@EnumSource(
        value = Transport.class,
        names = {"DEVICE", "IO_URING"})
@Tag("slow")
class RevocationStressTest {
    @Parameter
    Transport transport;

    private static final int MILLIS = Integer.getInteger("scoutfs.stress.millis", 3000);
    private static final int MAX_BYTES = 100_000;
    private static final long SEED = Long.getLong("scoutfs.seed", System.nanoTime());

    @Test
    void remoteChangesOfNamesAndSizesAreSeenAtOnce() throws Exception {
        System.out.println("replay with -Dscoutfs.seed=" + SEED);
        Random random = new Random(SEED);
        try (Mounted m = new Mounted(options())) {
            Client checker = m.client();
            checker.call("mkdir", m.path("d"), "0755");
            long dir = Long.parseLong(checker.call("stat", m.path("d")).split(" ", -1)[0]);
            m.vfs.newGroup();
            m.vfs.holds = true;
            List<CompletableFuture<String>> hammers = new ArrayList<>();
            for (int i = 0; i < 4; i++) {
                hammers.add(m.client().later("hammer", m.path("d"), MILLIS, i));
            }
            MemoryNode[] remote = new MemoryNode[16];
            int changes = 0;
            int transientlyStale = 0;
            long longest = 0;
            long total = 0;
            while (hammers.stream().anyMatch(h -> !h.isDone())) {
                int i = random.nextInt(remote.length);
                MemoryNode before = remote[i];
                boolean resize = before != null && random.nextInt(3) != 0;
                MemoryVfs.Revocation revocation = m.vfs.revoke(resize ? before.ino : dir);
                revocation.drain();
                long start = System.nanoTime();
                revocation.tellOwner(false);
                longest = Math.max(longest, System.nanoTime() - start);
                total += System.nanoTime() - start;
                if (resize) {
                    synchronized (before) {
                        before.truncate(before.size + 1);
                    }
                } else {
                    if (before != null) {
                        m.vfs.remoteUnlink(dir, "r" + i);
                    }
                    if (random.nextInt(8) == 0) {
                        m.vfs.newGroup();
                    }
                    remote[i] = before == null || random.nextBoolean() ? m.vfs.remoteFile(dir, "r" + i) : null;
                }
                revocation.finish();
                changes++;
                String wanted = remote[i] == null ? "-2" : remote[i].ino + " 100644 1 " + remote[i].size + " ";
                String seen = checker.call("stat", m.path("d/r" + i));
                if (!seen.startsWith(wanted)) {
                    // spec/fuse/coherence.md#limits-that-remain: for less than a microsecond a fresh reply is valid
                    // before its size is there.
                    transientlyStale++;
                    assertThat(checker.call("stat", m.path("d/r" + i)))
                            .as("r" + i)
                            .startsWith(wanted);
                }
            }
            long operations =
                    hammers.stream().mapToLong(h -> Long.parseLong(h.join())).sum();
            System.out.printf(
                    "%d changes under %d operations, mean %d us, longest %d us; stale for a moment %d; attributes"
                            + " repeated %d, waits for names %d, lookups restarted %d%n",
                    changes,
                    operations,
                    total / changes / 1000,
                    longest / 1000,
                    transientlyStale,
                    m.count("fuse_notify_attributes_retried"),
                    m.count("fuse_name_lease_waits"),
                    m.count("fuse_lookups_restarted"));
            assertThat(transientlyStale).isLessThanOrEqualTo(1 + changes / 1000);
            assertThat(changes).isPositive();
            assertThat(m.count("fuse_unexpected_failures")).isZero();
        }
    }

    @Test
    void contentsNeverGoBack() throws Exception {
        try (Mounted m = new Mounted(options())) {
            Client c = m.client();
            m.vfs.newGroup();
            long fd = c.number("open", m.path("f"), 0x41, "0644");
            long ino = Long.parseLong(c.call("fstat", fd).split(" ", -1)[0]);
            c.number("ftruncate", fd, 1 << 20);
            List<CompletableFuture<String>> watchers = new ArrayList<>();
            for (int i = 0; i < 3; i++) {
                watchers.add(m.client().later("watch", m.path("f"), MILLIS / 2, i * 300_000));
            }
            MemoryNode node = m.vfs.node(ino);
            byte[] bytes = new byte[1 << 20];
            Client checker = m.client();
            long in = checker.number("open", m.path("f"), 0);
            int changes = 0;
            long longest = 0;
            long total = 0;
            while (watchers.stream().anyMatch(w -> !w.isDone())) {
                // The watchers know order from distance: bytes go up by one at a time.
                Arrays.fill(bytes, (byte) ++changes);
                MemoryVfs.Revocation revocation = m.vfs.revoke(ino);
                long start = System.nanoTime();
                revocation.tellOwner(false);
                longest = Math.max(longest, System.nanoTime() - start);
                total += System.nanoTime() - start;
                revocation.drain();
                synchronized (node) {
                    node.write(0, MemorySegment.ofArray(bytes));
                }
                revocation.finish();
                long map = checker.number("mmap", in, 1 << 20, 1);
                assertThat(checker.number("peek", map, 700_000)).isEqualTo(changes & 0xff);
                checker.number("munmap", map);
                if (changes % 50 == 0) {
                    checker.close();
                    checker = m.client();
                    in = checker.number("open", m.path("f"), 0);
                }
            }
            System.out.printf(
                    "%d changes of contents, mean %d us, longest %d us; reads repeated %d, rounds of pages repeated"
                            + " %d%n",
                    changes,
                    total / changes / 1000,
                    longest / 1000,
                    m.count("fuse_repeated_reads"),
                    m.count("fuse_notify_pages_repeated"));
            for (CompletableFuture<String> watcher : watchers) {
                assertThat(watcher.join()).isEqualTo("0");
            }
            assertThat(changes).isPositive();
        }
    }

    /** The kernel does not believe a size that it asks for while it is told to forget the file (decision 7). */
    @Test
    void readsEndWhereTheFileDoesWhileItsLockComesAndGoes() throws Exception {
        try (Mounted m = new Mounted(FuseOptions.of("memory").withTransport(transport))) {
            Client reader = m.client();
            m.vfs.newGroup();
            assertThat(reader.number("put", m.path("f"), "x")).isEqualTo(1);
            MemoryNode node =
                    m.vfs.node(Long.parseLong(reader.call("stat", m.path("f")).split(" ", -1)[0]));
            AtomicLong size = new AtomicLong(1);
            AtomicBoolean over = new AtomicBoolean();
            grow(m, node, size);
            CompletableFuture<Void> other = CompletableFuture.runAsync(
                    () -> {
                        while (!over.get()) {
                            grow(m, node, size);
                        }
                    },
                    task -> Thread.ofPlatform().start(task));
            long fd = reader.number("open", m.path("f"), 0);
            long end = System.nanoTime() + MILLIS * 500_000L;
            int reads = 0;
            try {
                for (; System.nanoTime() < end && size.get() < MAX_BYTES; reads++) {
                    long least = size.get();
                    long got = reader.number("count", fd, 0, 2 * MAX_BYTES);
                    assertThat(got).as("bytes of read %d", reads).isBetween(least, size.get() + 1);
                }
            } finally {
                over.set(true);
                other.join();
            }
            System.out.printf("%d reads while %d bytes came one by one%n", reads, size.get());
            assertThat(reads).isPositive();
        }
    }

    /** Another mount takes the lock, makes the file a byte longer, and lets go. */
    private static void grow(Mounted m, MemoryNode node, AtomicLong size) {
        try {
            MemoryVfs.Revocation revocation = m.vfs.revoke(node.ino);
            revocation.drain();
            revocation.tellOwner(false);
            synchronized (node) {
                node.truncate(node.size + 1);
            }
            revocation.finish();
            size.incrementAndGet();
        } catch (InterruptedException e) {
            throw new IllegalStateException(e);
        }
    }

    private FuseOptions options() {
        return FuseOptions.of("memory").withTransport(transport).withCalm(0).withNames(5);
    }
}
