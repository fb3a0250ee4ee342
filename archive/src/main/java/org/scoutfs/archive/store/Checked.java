package org.scoutfs.archive.store;

import java.io.IOException;
import java.lang.foreign.MemorySegment;
import java.util.Collection;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.SequencedMap;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;
import org.scoutfs.archive.backend.ObjectException;

/**
 * The result of reading one copy completely.
 *
 * @param dataBytes its size without holes
 * @param sha256 the sum of its contents; empty if that was not computed
 * @param failure null if the copy is sound
 */
public record Checked(
        long size, long dataBytes, String sha256, @Nullable IOException failure) {
    /**
     * Reads copies of one store.
     *
     * @param summed selects the copies whose SHA-256 is wanted. It is left out if the holes would take too long
     * @return the results in the order of the copies; each failure is an {@link ObjectException}
     * @throws IOException if the store is down
     */
    public static SequencedMap<CopyLocation, Checked> read(
            StoreSet stores,
            ArchiveStore store,
            Collection<CopyLocation> copies,
            CopyAccess access,
            Predicate<CopyLocation> summed)
            throws IOException {
        SequencedMap<CopyLocation, BatchReader.Item> items = new LinkedHashMap<>();
        for (CopyLocation at : copies) {
            items.put(
                    at,
                    new BatchReader.Item(
                            List.of(new Copy(store, at)),
                            at.in() == null ? 1 : at.in().bytes()));
        }
        SequencedMap<CopyLocation, Checked> results = new LinkedHashMap<>();
        try (BatchReader<CopyLocation, Checked> reader =
                BatchReader.using(stores, access, items, (at, read) -> of(read, summed.test(at)))) {
            for (CopyLocation at : items.keySet()) {
                Checked result = reader.take(at);
                if (result.failure != null && !(result.failure instanceof ObjectException)) {
                    throw result.failure;
                }
                results.put(at, result);
            }
        }
        return results;
    }

    private static Checked of(Read read, boolean wantsSum) {
        try {
            CopyReader contents = read.orThrow();
            boolean summed = wantsSum
                    && ContentsSum.isAffordable(contents.size(), contents.size() - contents.storedBytes(), false);
            ContentsSum sum = new ContentsSum();
            MemorySegment buffer =
                    MemorySegment.ofArray(new byte[(int) Math.min(ArchiveStore.PART_BYTES, contents.size())]);
            contents.expect(contents.endPart());
            for (long part = contents.nextStored(0); part < contents.endPart(); part = contents.nextStored(part + 1)) {
                MemorySegment bytes = contents.readPart(part, buffer);
                if (summed) {
                    sum.addZeros(part * ArchiveStore.PART_BYTES - sum.bytes());
                    sum.add(bytes);
                }
            }
            if (summed) {
                sum.addZeros(contents.size() - sum.bytes());
            }
            return new Checked(contents.size(), contents.dataBytes(), summed ? sum.text() : "", null);
        } catch (IOException e) {
            return new Checked(0, 0, "", e);
        }
    }
}
