package org.scoutfs.archive.store;

import java.lang.foreign.MemorySegment;
import java.security.MessageDigest;
import java.util.Comparator;
import java.util.List;
import java.util.Queue;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.stream.IntStream;
import org.jspecify.annotations.Nullable;

/**
 * Hashes many small files with {@link Sha256Lanes}, where the host has them. For files of 4 KiB, this optimization
 * takes about a quarter of the time ({@code bench/run transfers small}). Thread-safe.
 */
final class SmallDigests {
    static final SmallDigests OF_PROCESS = new SmallDigests(Sha256Lanes.OF_HOST);

    private final Sha256Lanes.@Nullable Library library;

    /** The lanes that no thread uses now. Each has about 1 MiB of memory. */
    private final Queue<Sha256Lanes> spare = new ConcurrentLinkedQueue<>();

    SmallDigests(Sha256Lanes.@Nullable Library library) {
        this.library = library;
    }

    /** Returns the SHA-256 of each input, in the same order. */
    List<byte[]> of(List<MemorySegment> inputs) {
        byte[][] digests = new byte[inputs.size()][];
        if (library != null) {
            Sha256Lanes kept = spare.poll();
            Sha256Lanes lanes = kept == null ? new Sha256Lanes(library) : kept;
            hashInGroups(lanes, inputs, digests);
            spare.add(lanes);
        }
        MessageDigest single = SystemSha256.create();
        return IntStream.range(0, digests.length)
                .mapToObj(i -> digests[i] == null ? Digests.of(inputs.get(i), single) : digests[i])
                .toList();
    }

    /** Computes the digests of those inputs that have enough others of a similar size. */
    private static void hashInGroups(Sha256Lanes lanes, List<MemorySegment> inputs, byte[][] digests) {
        List<Integer> bySize = IntStream.range(0, inputs.size())
                .filter(i -> inputs.get(i).byteSize() <= Sha256Lanes.MAX_PROMISED_BYTES)
                .boxed()
                .sorted(Comparator.comparingLong(i -> inputs.get(i).byteSize()))
                .toList();
        for (int first = 0; first < bySize.size(); first += Sha256Lanes.LANES) {
            List<Integer> numbers = bySize.subList(first, Math.min(bySize.size(), first + Sha256Lanes.LANES));
            List<MemorySegment> group = numbers.stream().map(inputs::get).toList();
            List<byte[]> computed = Sha256Lanes.areFasterFor(group) ? lanes.digests(group) : List.of();
            for (int lane = 0; lane < computed.size(); lane++) {
                digests[numbers.get(lane)] = computed.get(lane);
            }
        }
    }
}
