package org.scoutfs.archive.backend;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatCode;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.io.IOException;
import java.io.InterruptedIOException;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.TimeUnit;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.scoutfs.host.Host;
import org.scoutfs.mount.Cluster;

/** Links in simulated time. */
class StoreLinkTest {
    private static final long MIB = 1 << 20;
    private static final long SECOND = TimeUnit.SECONDS.toNanos(1);

    private final Cluster cluster = new Cluster(1, 1);
    private final Host host = cluster.member(0).host;
    private final MemoryBudget budget = new MemoryBudget(256 * MIB);
    private final StoreLink link = new StoreLink(host, budget);

    StoreLinkTest() throws Exception {}

    @AfterEach
    void close() throws Exception {
        cluster.close();
    }

    /** Returns the depth after many rounds on a line that so many transfers fill, of which one alone takes 100 ms. */
    private static int settled(Depth depth, int filling) {
        for (int round = 0; round < 30; round++) {
            int inFlight = depth.get();
            for (int i = 0; i < inFlight; i++) {
                depth.adjust(MIB, SECOND / 10 * Math.max(inFlight, filling) / filling, inFlight, true);
            }
        }
        return depth.get();
    }

    @Test
    void theDepthFollowsWhatFillsTheLine() {
        Depth depth = new Depth();

        assertThat(settled(depth, 12)).isBetween(12, 36);
        assertThat(settled(depth, 1)).isBetween(Depth.MIN, 8);
        assertThat(settled(depth, 100)).isEqualTo(Depth.MAX);
    }

    @Test
    void aLinkThatHoldsAllItCanLeavesMemoryToOthersAndToPrograms() throws Exception {
        StoreLink other = new StoreLink(host, budget);
        List<StoreLink.Slot> held = new ArrayList<>();
        for (StoreLink.Slot slot = link.tryTake(32 * MIB, false); slot != null; slot = link.tryTake(32 * MIB, false)) {
            held.add(slot);
        }
        assertThat(held).hasSize(6);

        held.add(Objects.requireNonNull(other.tryTake(32 * MIB, false)));
        assertThat(other.tryTake(1, false)).isNull();
        held.add(Objects.requireNonNull(link.tryTake(32 * MIB, true)));
        held.add(other.take(MIB));

        held.forEach(StoreLink.Slot::close);
        assertThat(budget.reservedBytes()).isZero();
    }

    @Test
    void aStepThatWasDroppedKeepsItsMemoryUntilItEnds() throws Exception {
        cluster.run(() -> {
            OrderedRequests.Step<Integer, Integer> step = number -> {
                sleep(number * SECOND);
                if (number == 2) {
                    throw new IOException("step 2 fails");
                }
                return number;
            };
            try (OrderedRequests<Integer, Integer> ahead =
                    new OrderedRequests<>(link, List.of(0, 1, 2, 3), _ -> MIB, step)) {
                assertThat(ahead.getIfBegun(0)).isNull();
                assertThat(ahead.getIfBegun(1)).isOne();
                assertThatThrownBy(() -> ahead.getIfBegun(2)).hasMessage("step 2 fails");
            }
            assertThat(budget.reservedBytes()).isEqualTo(2 * MIB);
            sleep(2 * SECOND);
            assertThat(budget.reservedBytes()).isZero();
        });
    }

    @Test
    void nothingIsDoneAheadBeyondAnItemThatMayTakeHours() throws Exception {
        List<Long> sizes = List.of(MIB, 0L, MIB, 100 * MIB, MIB, MIB);
        cluster.run(() -> {
            List<List<Integer>> begun = new ArrayList<>();
            try (OrderedRequests<Long, Long> requests = new OrderedRequests<>(link, sizes, Long::longValue, n -> n)) {
                for (int i = 0; i < sizes.size(); i++) {
                    assertThat(requests.get(i)).isEqualTo(sizes.get(i));
                    begun.add(IntStream.range(0, sizes.size())
                            .filter(requests::isBegun)
                            .boxed()
                            .toList());
                }
            }
            assertThat(begun).containsExactly(List.of(2), List.of(2), List.of(), List.of(), List.of(5), List.of());
        });
    }

    private void sleep(long nanos) throws InterruptedIOException {
        try {
            host.clock().sleep(nanos);
        } catch (InterruptedException e) {
            throw StoreLink.interrupted();
        }
    }

    @Test
    void aProgramGoesFirstWithinTheLimitWhichCanBeLifted() throws Exception {
        List<String> started = new CopyOnWriteArrayList<>();
        cluster.run(() -> {
            link.limit(MIB);
            long start = host.clock().nanoTime();
            for (String name : List.of("a", "b", "c", "program")) {
                Runnable transfer = () -> {
                    assertThatCode(() -> link.awaitRateLimit(2 * MIB)).doesNotThrowAnyException();
                    started.add(name + " " + Math.round((double) (host.clock().nanoTime() - start) / SECOND));
                };
                host.threads().platform(name, () -> StoreLink.runAwaited(() -> name.equals("program"), transfer));
                sleep(SECOND / 100);
            }
            sleep(5 * SECOND);
            assertThat(link.isThrottling()).isTrue();
            link.limit(0);
            sleep(SECOND / 100);
        });

        assertThat(started).containsExactly("a 0", "program 2", "b 4", "c 5");
    }
}
