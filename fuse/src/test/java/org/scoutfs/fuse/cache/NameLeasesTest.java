package org.scoutfs.fuse.cache;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.ArrayList;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Random;
import java.util.Set;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.scoutfs.counter.Counters;
import org.scoutfs.device.Seeds;
import org.scoutfs.host.Simulation;
import org.scoutfs.testing.Needs;

/**
 * No directory is given up while the kernel has a name of it, however late callers are and however slowly the kernel
 * counts.
 */
@Tag("slow")
class NameLeasesTest {
    private static final long MILLI = 1_000_000;

    private static final int DIRECTORIES = 4;
    private static final int CALLERS = 6;

    /** Timeouts as kernels count them: in ticks, of which some come late. */
    private static final class Ticks {
        final Simulation simulation;
        final long tickNanos;
        long countedAt;

        Ticks(Simulation simulation, long tickNanos) {
            this.simulation = simulation;
            this.tickNanos = tickNanos;
        }

        void count() {
            countedAt = simulation.clock().nanoTime();
        }

        long now() {
            return countedAt / tickNanos;
        }

        long lagNanos() {
            return simulation.clock().nanoTime() - countedAt;
        }

        /** The last tick in which something counts that is put down now. */
        long last(long validNanos) {
            return now() + (validNanos + tickNanos - 1) / tickNanos;
        }
    }

    /** A name that the kernel has, compared by identity. */
    private static final class Entry {
        long dir;

        /** The last tick in which it is believed. */
        long last;

        Entry(long dir) {
            this.dir = dir;
        }
    }

    @BeforeEach
    void simulations() {
        Needs.that(Simulation.isAvailable(), "--add-opens java.base/java.lang=ALL-UNNAMED");
    }

    @Test
    void noNameIsLeftWhenADirectoryIsGivenUp() throws Exception {
        long seed = Seeds.next("NameLeasesTest");
        int found = 0;
        for (int round = 0; round < 12; round++) {
            found += new Model(seed + round).run();
        }
        assertThat(found).as("revocations of directories in use").isGreaterThan(12);
    }

    /** One mount's kernel, its callers, and another mount that wants the directories. */
    private static final class Model {
        private final Random random;
        private final Simulation simulation;
        private final Ticks ticks;
        private final PendingReplies pending;
        private final NameLeases leases;
        private final KernelGroups groups;

        private final Set<Entry> kernel = new LinkedHashSet<>();

        private int inUse;
        private boolean over;

        Model(long seed) {
            this.random = new Random(seed);
            this.simulation = new Simulation(seed);
            this.ticks = new Ticks(simulation, List.of(1, 4, 7, 10).get(random.nextInt(4)) * MILLI);
            this.groups = new KernelGroups(simulation.clock(), List.of(0, 20).get(random.nextInt(2)), 1000);
            this.pending = new PendingReplies(groups, simulation.clock());
            this.leases = new NameLeases(groups, pending, simulation.clock(), ticks::lagNanos, new Counters());
            for (int i = 0; i < DIRECTORIES; i++) {
                groups.giveLookup(directory(i), groups.now(), false);
            }
        }

        /** Two in each group. */
        private static long directory(int number) {
            return 1024 + number * 512L;
        }

        /** @return how many revocations found names */
        int run() throws Exception {
            simulation.run(() -> {
                List<Thread> threads = new ArrayList<>();
                threads.add(start("ticks", this::count));
                for (int i = 1; i <= CALLERS; i++) {
                    int tid = i;
                    threads.add(start("caller" + i, () -> call(tid)));
                }
                for (int i = 0; i < 40; i++) {
                    sleep(random.nextInt(300) * MILLI);
                    revoke(directory(random.nextInt(DIRECTORIES)));
                }
                over = true;
                for (Thread thread : threads) {
                    thread.join();
                }
            });
            // The last look at who is through.
            simulation.advance(10_000 * MILLI);
            simulation.close();
            return inUse;
        }

        private Thread start(String name, Runnable body) {
            return simulation.host(1).threads().virtual(name, body);
        }

        private void count() {
            while (!over) {
                ticks.count();
                sleep(random.nextInt(200) == 0 ? random.nextInt(300) * MILLI : ticks.tickNanos);
            }
            ticks.count();
        }

        private void call(int tid) {
            while (!over) {
                sleep(random.nextInt(50) * MILLI);
                long dir = directory(random.nextInt(DIRECTORIES));
                if (random.nextInt(20) == 0) {
                    rename(dir, directory(random.nextInt(DIRECTORIES)));
                } else {
                    lookup(tid, dir);
                }
            }
        }

        /** Of a name that the kernel has, which it then renews wherever that is by now, or of a new one. */
        private void lookup(int tid, long dir) {
            Entry entry = random.nextInt(10) == 0 ? new Entry(dir) : anyOf(dir);
            long since = groups.now();
            sleep(random.nextInt(3) * MILLI);
            boolean[] through = new boolean[1];
            long valid = leases.give(tid, dir, since, random.nextBoolean(), () -> through[0]);
            if (valid == 0) {
                return;
            }
            // Some do not get to run for long.
            sleep(random.nextInt(10) == 0 ? random.nextInt(1_500) * MILLI : random.nextInt(2) * MILLI);
            entry.last = ticks.last(valid);
            kernel.add(entry);
            through[0] = true;
        }

        private Entry anyOf(long dir) {
            return kernel.stream().filter(entry -> entry.dir == dir).findAny().orElseGet(() -> new Entry(dir));
        }

        private void rename(long dir, long newDir) {
            if (dir == newDir || isRevoked(dir) || isRevoked(newDir)) {
                return;
            }
            leases.move(dir, newDir);
            anyOf(dir).dir = newDir;
        }

        private boolean isRevoked(long dir) {
            return groups.of(dir).isRevokedSince(groups.now());
        }

        private void revoke(long dir) {
            KernelGroup group = groups.enter(dir, KernelGroup.State.TAKING_BACK);
            if (kernel.stream().anyMatch(entry -> isValid(entry, dir))) {
                inUse++;
            }
            pending.awaitCallers(one -> one / 1024 == dir / 1024, () -> {});
            leases.awaitExpiry(List.of(group));
            assertThat(simulation.failures()).isEmpty();
            assertThat(kernel.stream().filter(entry -> isValid(entry, dir)).count())
                    .isZero();
            sleep(random.nextInt(20) * MILLI);
            group.enter(KernelGroup.State.LOWERED);
            group.taken();
            group.enter(KernelGroup.State.GIVING);
        }

        private boolean isValid(Entry entry, long dir) {
            return entry.dir / 1024 == dir / 1024 && ticks.now() <= entry.last;
        }

        private void sleep(long nanos) {
            try {
                simulation.clock().sleep(nanos);
            } catch (InterruptedException e) {
                throw new IllegalStateException(e);
            }
        }
    }
}
