package org.scoutfs.archive.store;

import static org.assertj.core.api.Assertions.assertThat;

import java.lang.foreign.MemorySegment;
import java.util.ArrayList;
import java.util.List;
import java.util.Random;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicInteger;
import org.junit.jupiter.api.Test;
import org.scoutfs.format.Timespec;

class SharedSumsTest {
    private static final int PART = 1000;
    private static final int PARTS = 40;

    private final long seed = new Random().nextLong();
    private final Random random = new Random(seed);
    private final AtomicInteger helpers = new AtomicInteger();
    private final SharedSums sums = new SharedSums(digest -> {
        helpers.incrementAndGet();
        Thread.ofPlatform().start(digest);
    });
    private final byte[] contents = new byte[PARTS * PART];

    SharedSumsTest() {
        for (int at = 0; at < contents.length; at += PART) {
            contents[at] = (byte) (random.nextInt(3) == 0 ? 0 : 1 + random.nextInt(100));
        }
    }

    private SharedSums.Share join() {
        return sums.join(new FileVersion(2, 1, contents.length, 0, Timespec.ZERO));
    }

    private void add(SharedSums.Share share, byte[] bytes, int part) {
        MemorySegment read = MemorySegment.ofArray(bytes).asSlice((long) part * PART, PART);
        if (Digests.isZero(read)) {
            share.addZeros(PART);
        } else {
            assertThat(share.add(read)).as("seed %d", seed).isEqualTo(Digests.of(read));
        }
    }

    private String sumOf(byte[] bytes) {
        SharedSums.Share share = join();
        for (int part = 0; part < PARTS; part++) {
            add(share, bytes, part);
        }
        return share.text();
    }

    @Test
    void copiesThatOvertakeEachOtherGetThePlainSum() {
        List<SharedSums.Share> shares = List.of(join(), join(), join());
        int[] next = new int[shares.size()];
        for (int done = 0; done < PARTS * shares.size(); ) {
            int copy = random.nextInt(shares.size());
            if (next[copy] < PARTS) {
                add(shares.get(copy), contents, next[copy]++);
                done++;
            }
        }
        for (SharedSums.Share share : shares) {
            assertThat(share.text()).as("seed %d", seed).isEqualTo(ContentsSum.of(MemorySegment.ofArray(contents)));
        }
    }

    @Test
    void onlyAPartThatIsHashedTwiceTakesAnotherThread() {
        random.nextBytes(contents);

        assertThat(sumOf(contents)).as("seed %d", seed).isEqualTo(sumOf(contents));
        assertThat(helpers).hasValue(PARTS - 1);
    }

    @Test
    void copiesOnSeveralThreadsGetThePlainSum() {
        List<CompletableFuture<String>> copies = new ArrayList<>();
        for (int i = 0; i < 4; i++) {
            copies.add(CompletableFuture.supplyAsync(() -> sumOf(contents), Thread.ofPlatform()::start));
        }
        assertThat(copies.stream().map(CompletableFuture::join))
                .as("seed %d", seed)
                .containsOnly(ContentsSum.of(MemorySegment.ofArray(contents)));
    }

    @Test
    void aCopyThatHasReadOtherBytesGetsNoSumAndTheNextOneItsOwn() {
        for (int part = 0; part < PARTS; part++) {
            // This turns data into a hole, or a hole into data.
            byte[] other = contents.clone();
            other[part * PART] = (byte) (other[part * PART] == 0 ? 1 : 0);
            assertThat(sumOf(contents)).isEqualTo(ContentsSum.of(MemorySegment.ofArray(contents)));
            assertThat(sumOf(other)).as("seed %d, part %d", seed, part).isEmpty();
            assertThat(sumOf(other)).isEqualTo(ContentsSum.of(MemorySegment.ofArray(other)));
            assertThat(sumOf(contents)).isEmpty();
        }
    }
}
