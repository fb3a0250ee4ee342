package org.scoutfs.archive.store;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import java.lang.foreign.MemorySegment;
import java.util.Arrays;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.TimeUnit;
import java.util.function.Function;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.scoutfs.archive.transfer.Awaited;

@Timeout(value = 60, threadMode = Timeout.ThreadMode.SEPARATE_THREAD)
class GatheredChecksTest {
    private static final long FOREVER = TimeUnit.HOURS.toNanos(1);
    private static final int MIN_PARTS = 4;

    /** With this many downloads in flight, a batch has six parts. */
    private static final int IN_FLIGHT = 12;

    private static final int PARTS = 6;

    private final List<Integer> batches = new CopyOnWriteArrayList<>();
    private final List<Thread> threads = new CopyOnWriteArrayList<>();

    private List<byte[]> hash(List<MemorySegment> parts) {
        batches.add(parts.size());
        return parts.stream().map(Digests::of).toList();
    }

    private static MemorySegment part(int number) {
        return MemorySegment.ofArray(new byte[1 << 20]).fill((byte) number);
    }

    /** Checks the bytes of one part against the digest of another or the same one. */
    private static boolean check(GatheredChecks checks, int read, int archived, int inFlight) {
        byte[] expected = Digests.of(part(archived));
        return checks.check(part(read), inFlight, digest -> Arrays.equals(digest, expected));
    }

    private CompletableFuture<Boolean> start(GatheredChecks checks, int read, int archived) {
        return CompletableFuture.supplyAsync(
                () -> check(checks, read, archived, IN_FLIGHT),
                work -> threads.add(Thread.ofPlatform().daemon().start(work)));
    }

    /** Starts a whole batch, in which part 2 has the bytes of part 3. */
    private List<CompletableFuture<Boolean>> startBatch(Function<List<MemorySegment>, List<byte[]>> lanes) {
        GatheredChecks checks = new GatheredChecks(lanes, MIN_PARTS, FOREVER);
        return IntStream.range(0, PARTS)
                .mapToObj(number -> start(checks, number == 2 ? 3 : number, number))
                .toList();
    }

    @Test
    void oneCallHashesABatchAndOnlyItsDamagedPartFails() {
        assertThat(startBatch(this::hash).stream().map(CompletableFuture::join))
                .containsExactly(true, true, false, true, true, true);
        assertThat(batches).containsExactly(PARTS);
    }

    @Test
    void wrongDigestsOfTheLibraryReportNoDamage() {
        assertThat(startBatch(parts ->
                                parts.stream().map(_ -> new byte[Digests.BYTES]).toList())
                        .stream()
                        .map(CompletableFuture::join))
                .containsExactly(true, true, false, true, true, true);
    }

    @Test
    void aFailureOfTheHashingThreadLeavesNoOtherWaiting() {
        List<CompletableFuture<Boolean>> results = startBatch(_ -> {
            throw new IllegalStateException("planted");
        });
        await().until(() -> results.stream().allMatch(CompletableFuture::isDone));
        assertThat(results)
                .filteredOn(CompletableFuture::isCompletedExceptionally)
                .hasSize(1);
    }

    @Test
    void aPartStopsWaitingForDownloadsThatHang() {
        assertThat(check(new GatheredChecks(this::hash, MIN_PARTS, 1), 1, 1, IN_FLIGHT))
                .isTrue();
        assertThat(batches).isEmpty();
    }

    @Test
    void neitherAFewDownloadsNorAProgramWaitForOthers() {
        GatheredChecks checks = new GatheredChecks(this::hash, MIN_PARTS, FOREVER);
        assertThat(check(checks, 1, 1, MIN_PARTS)).isTrue();
        Awaited.run(() -> true, () -> assertThat(check(checks, 1, 1, IN_FLIGHT)).isTrue());
    }

    @Test
    void theLastDownloadEndsTheWaitOfOthers() {
        GatheredChecks checks = new GatheredChecks(this::hash, MIN_PARTS, FOREVER);
        CompletableFuture<Boolean> first = start(checks, 1, 1);
        await().until(() -> threads.getFirst().getState() == Thread.State.TIMED_WAITING);
        assertThat(check(checks, 2, 2, 2)).isTrue();
        assertThat(first.join()).isTrue();
    }

    @Test
    void afterAWaitForNothingTheNextPartDoesNotWait() {
        GatheredChecks checks = new GatheredChecks(this::hash, MIN_PARTS, FOREVER);
        // The interrupt ends the wait as a timeout does.
        Thread.currentThread().interrupt();
        assertThat(check(checks, 1, 1, IN_FLIGHT)).isTrue();
        assertThat(Thread.interrupted()).isTrue();

        assertThat(check(checks, 2, 2, IN_FLIGHT)).isTrue();
    }
}
