package org.scoutfs.archive.store;

import static java.lang.foreign.ValueLayout.JAVA_BYTE;
import static java.lang.foreign.ValueLayout.JAVA_INT;
import static java.lang.foreign.ValueLayout.JAVA_LONG;

import java.io.IOException;
import java.lang.foreign.Arena;
import java.lang.foreign.MemorySegment;
import java.lang.foreign.SymbolLookup;
import java.lang.ref.Reference;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.NoSuchElementException;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import org.scoutfs.libc.CFunction;

/**
 * Computes the SHA-256 of up to 16 inputs at once, each in a lane of the vector registers, with Intel's Multi-Buffer
 * Crypto library. That takes about as long as two inputs take one after the other. This optimization is for processors
 * with AVX-512 and without SHA instructions ({@code bench/run transfers small large}). Not thread-safe.
 */
final class Sha256Lanes {
    static final int LANES = 16;

    /** The library promises the right digest only up to this length. Its version 1.3 also computes longer ones. */
    static final int MAX_PROMISED_BYTES = 65_534;

    /** The library of this host; null if it has none, or its processor would not gain. */
    static final @Nullable Library OF_HOST = Library.loadIfFaster();

    // These are the offsets in IMB_MGR and IMB_JOB, and the constants, of intel-ipsec-mb.h.
    private static final int MANAGER_NEXT_JOB = 64;
    private static final int MANAGER_SUBMIT_UNCHECKED = 80;
    private static final int MANAGER_FLUSH = 96;
    private static final int JOB_SOURCE = 24;
    private static final int JOB_HASHED_BYTES = 64;
    private static final int JOB_DIGEST = 88;
    private static final int JOB_DIGEST_BYTES = 96;
    private static final int JOB_STATUS = 128;
    private static final int JOB_CIPHER = 132;
    private static final int JOB_DIRECTION = 136;
    private static final int JOB_HASH = 140;
    private static final int JOB_ORDER = 144;
    private static final int CIPHER_NULL = 3;
    private static final int DIR_ENCRYPT = 1;
    private static final int AUTH_SHA_256 = 15;
    private static final int ORDER_HASH_CIPHER = 2;
    private static final int STATUS_COMPLETED = 3;

    private final MemorySegment manager;
    private final CFunction nextJob;
    private final CFunction submit;
    private final CFunction flush;
    private final MemorySegment digests = Arena.ofAuto().allocate(LANES * Digests.BYTES);

    /** The library keeps addresses between its calls, so an input in the heap is copied to here. */
    private final MemorySegment[] copies = new MemorySegment[LANES];

    /** The functions of the library that create an {@code IMB_MGR}, which has the addresses of the others. */
    record Library(CFunction allocate, CFunction init) {
        /** Other major versions may have other offsets. */
        static final String NAME = "libIPSec_MB.so.1";

        /** The first version with lanes for SHA-256, as {@code imb_get_version} returns it. */
        private static final int FIRST_VERSION = 0x1_03_00;

        /** Returns null if the host lacks the library, or it is too old. */
        static @Nullable Library load(String name) {
            try {
                SymbolLookup symbols = SymbolLookup.libraryLookup(name, Arena.global());
                return new CFunction(symbols.findOrThrow("imb_get_version"), true).call(0) < FIRST_VERSION
                        ? null
                        : new Library(
                                new CFunction(symbols.findOrThrow("alloc_mb_mgr"), false),
                                new CFunction(symbols.findOrThrow("init_mb_mgr_auto"), false));
            } catch (IllegalArgumentException | NoSuchElementException e) {
                return null;
            }
        }

        private static @Nullable Library loadIfFaster() {
            try (Stream<String> lines = Files.lines(Path.of("/proc/cpuinfo"), StandardCharsets.ISO_8859_1)) {
                String flags = lines.filter(line -> line.startsWith("flags"))
                        .findFirst()
                        .orElse("");
                Library library = isFasterWith(flags) && Digests.hasDefaultProvider() ? load(NAME) : null;
                return library != null && new Sha256Lanes(library).passesTest() ? library : null;
            } catch (IOException | RuntimeException e) {
                // The usual hash gives the same digests.
                return null;
            }
        }

        /**
         * Whether lanes gain on a processor with this line of flags in {@code /proc/cpuinfo}. The library asks only the
         * processor, and would crash if the kernel has turned AVX-512 off.
         */
        static boolean isFasterWith(String flags) {
            List<String> words = List.of(flags.split("\\s+", -1));
            return !words.contains("sha_ni") && words.containsAll(List.of("aes", "avx512f", "avx512bw", "avx512vl"));
        }

        /** Its 200 KiB are never freed. */
        private MemorySegment newManager() {
            long address = allocate.call(0);
            if (address == 0) {
                throw new OutOfMemoryError(NAME + " could not allocate its state");
            }
            return MemorySegment.ofAddress(address).reinterpret(MANAGER_FLUSH + Long.BYTES);
        }
    }

    /** Creates lanes whose memory is never freed, so the caller must keep them. */
    Sha256Lanes(Library library) {
        this.manager = library.newManager();
        long _ = library.init.call(manager.address(), 0);
        this.nextJob = function(MANAGER_NEXT_JOB);
        this.submit = function(MANAGER_SUBMIT_UNCHECKED);
        this.flush = function(MANAGER_FLUSH);
        Arrays.fill(copies, MemorySegment.NULL);
    }

    private CFunction function(int offset) {
        return new CFunction(MemorySegment.ofAddress(manager.get(JAVA_LONG, offset)), false);
    }

    private boolean passesTest() {
        MemorySegment numbers = MemorySegment.ofArray(new byte[LANES * LANES * Integer.BYTES]);
        numbers.copyFrom(MemorySegment.ofArray(IntStream.range(0, LANES * LANES).toArray()));
        List<MemorySegment> inputs = IntStream.range(0, LANES)
                .mapToObj(lane -> numbers.asSlice(lane * 61L))
                .toList();
        return Arrays.deepEquals(
                digests(inputs).toArray(), inputs.stream().map(Digests::of).toArray());
    }

    /** Whether lanes are faster for these inputs. They take as long as if all had the size of the largest. */
    static boolean areFasterFor(List<MemorySegment> inputs) {
        long total = 0;
        long largest = 0;
        for (MemorySegment input : inputs) {
            total += input.byteSize();
            largest = Math.max(largest, input.byteSize());
        }
        return total > 3 * largest;
    }

    /** Returns the digests of at most {@link #LANES} inputs. Native inputs must stay allocated until then. */
    List<byte[]> digests(List<MemorySegment> inputs) {
        try {
            return runJobs(inputs);
        } finally {
            Reference.reachabilityFence(inputs);
            Reference.reachabilityFence(this);
        }
    }

    private List<byte[]> runJobs(List<MemorySegment> inputs) {
        // Copy first: if memory runs out, the library must not be left with jobs.
        long[] addresses = new long[inputs.size()];
        Arrays.setAll(addresses, lane -> addressOf(inputs.get(lane), lane));
        int completed = 0;
        for (int lane = 0; lane < addresses.length; lane++) {
            long digest = digests.address() + (long) lane * Digests.BYTES;
            completed += isCompleted(submit(addresses[lane], inputs.get(lane).byteSize(), digest)) ? 1 : 0;
        }
        for (long job = flush.call(manager.address()); job != 0; job = flush.call(manager.address())) {
            completed += isCompleted(job) ? 1 : 0;
        }
        if (completed != addresses.length) {
            throw new IllegalStateException(Library.NAME + " has failed to compute a SHA-256");
        }
        List<byte[]> results = new ArrayList<>();
        for (int lane = 0; lane < addresses.length; lane++) {
            results.add(
                    digests.asSlice((long) lane * Digests.BYTES, Digests.BYTES).toArray(JAVA_BYTE));
        }
        return results;
    }

    private long addressOf(MemorySegment input, int lane) {
        if (input.isNative()) {
            return input.address();
        }
        if (copies[lane].byteSize() < Math.max(1, input.byteSize())) {
            // Two sizes serve all inputs, so that few buffers wait for the garbage collector.
            long usual = input.byteSize() <= MAX_PROMISED_BYTES ? MAX_PROMISED_BYTES : ArchiveStore.PART_BYTES;
            copies[lane] = Arena.ofAuto().allocate(Math.max(usual, input.byteSize()));
        }
        return copies[lane].copyFrom(input).address();
    }

    private static MemorySegment job(long address) {
        return MemorySegment.ofAddress(address).reinterpret(JOB_ORDER + Integer.BYTES);
    }

    private static boolean isCompleted(long job) {
        return job != 0 && job(job).get(JAVA_INT, JOB_STATUS) == STATUS_COMPLETED;
    }

    /** Returns the address of the oldest job if that has ended, and otherwise 0. */
    private long submit(long source, long bytes, long digest) {
        MemorySegment job = job(nextJob.call(manager.address()));
        job.fill((byte) 0);
        job.set(JAVA_LONG, JOB_SOURCE, source);
        job.set(JAVA_LONG, JOB_HASHED_BYTES, bytes);
        job.set(JAVA_LONG, JOB_DIGEST, digest);
        job.set(JAVA_LONG, JOB_DIGEST_BYTES, Digests.BYTES);
        job.set(JAVA_INT, JOB_CIPHER, CIPHER_NULL);
        job.set(JAVA_INT, JOB_DIRECTION, DIR_ENCRYPT);
        job.set(JAVA_INT, JOB_HASH, AUTH_SHA_256);
        job.set(JAVA_INT, JOB_ORDER, ORDER_HASH_CIPHER);
        return submit.call(manager.address());
    }
}
