package org.scoutfs.archive.store;

import java.lang.foreign.MemorySegment;
import java.security.MessageDigest;
import java.util.Arrays;
import java.util.LinkedHashMap;
import java.util.SequencedMap;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;

/**
 * Computes the {@link ContentsSum} of a file once for its copies in all stores. The copy that comes to a part first
 * adds it to the sum, so no copy waits for another store. This optimization saves each further store one of its two
 * passes of SHA-256 ({@code bench/run transfers two-stores}). Thread-safe.
 *
 * <p>The copy that adds a part has another thread compute the part's digest meanwhile. Otherwise one file could be
 * stored at no more than half of the rate at which a processor hashes ({@code bench/run transfers far-large}).
 *
 * <p>Each copy reads the file itself, and the data device may give them different bytes. So a copy gets the sum only if
 * the digests of its own parts are those of the parts that were added.
 */
public final class SharedSums {
    /** A store that is more files behind than this computes its own sums. Each takes about a kilobyte. */
    private static final int MAX_FILES = 2048;

    private final SequencedMap<Key, Sum> recent = new LinkedHashMap<>();
    private final Executor digests;

    /** Creates sums that do all their work on the calling thread. */
    public SharedSums() {
        this(Runnable::run);
    }

    /** Creates sums that compute the digests of parts with an executor, whose threads must be able to read them. */
    public SharedSums(Executor digests) {
        this.digests = digests;
    }

    private record Key(long ino, long version, long size) {}

    /** Returns the share of one copy in the sum of a file. */
    synchronized Share join(FileVersion file) {
        Key key = new Key(file.ino(), file.version(), file.size());
        Sum sum = recent.computeIfAbsent(key, _ -> new Sum());
        if (recent.size() > MAX_FILES) {
            recent.pollFirstEntry();
        }
        return new Share(key, sum);
    }

    private synchronized void forget(Key key, Sum sum) {
        recent.remove(key, sum);
    }

    /** The sum of the parts that any copy has added so far. */
    private final class Sum {
        private final ContentsSum contents = new ContentsSum();
        private final MessageDigest parts = Digests.sha256();

        /** The end of what was added, or is being added. A copy that is behind this needs no lock. */
        private volatile long end;

        /** Adds a part unless it was added, and returns its digest. */
        byte[] add(long offset, MemorySegment part) {
            if (offset == end) {
                synchronized (this) {
                    if (offset == end) {
                        return append(offset, part);
                    }
                }
            }
            return Digests.of(part);
        }

        private byte[] append(long offset, MemorySegment part) {
            // The sum of the first part is also its digest.
            CompletableFuture<byte[]> ofPart =
                    offset == 0 ? null : CompletableFuture.supplyAsync(() -> Digests.of(part), digests);
            end = offset + part.byteSize();
            contents.add(part);
            byte[] digest = ofPart == null ? contents.digest() : ofPart.join();
            identify(parts, offset, digest);
            return digest;
        }

        void addZerosUntil(long offset) {
            if (offset > end) {
                synchronized (this) {
                    end = Math.max(end, offset);
                    contents.addZeros(end - contents.bytes());
                }
            }
        }

        synchronized String textIfOf(long size, MessageDigest ownParts) {
            return size == end && Arrays.equals(Digests.soFar(parts), Digests.soFar(ownParts)) ? contents.text() : "";
        }
    }

    private static void identify(MessageDigest parts, long offset, byte[] digest) {
        parts.update(ObjectWriter.number(offset));
        parts.update(digest);
    }

    /** What one copy adds to the sum, in the order of the file. Not thread-safe. */
    final class Share {
        private final Key key;
        private final Sum sum;
        private final MessageDigest parts = Digests.sha256();
        private long size;

        private Share(Key key, Sum sum) {
            this.key = key;
            this.sum = sum;
        }

        /** Adds a part that is not all zeros, and returns its digest. */
        byte[] add(MemorySegment part) {
            byte[] digest = sum.add(size, part);
            identify(parts, size, digest);
            size += part.byteSize();
            return digest;
        }

        void addZeros(long count) {
            size += count;
            sum.addZerosUntil(size);
        }

        /**
         * Returns the sum of this copy's bytes. Empty if another copy has read other bytes; the next one then starts
         * over.
         */
        String text() {
            String text = sum.textIfOf(size, parts);
            if (text.isEmpty()) {
                forget(key, sum);
            }
            return text;
        }
    }
}
