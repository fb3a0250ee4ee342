package org.scoutfs.archive.store;

import java.util.concurrent.atomic.AtomicReferenceArray;
import org.jspecify.annotations.Nullable;

/**
 * A trick: remembers the records that were parsed last, because a release and a review ask many times for the record of
 * each file of a batch. Without it, the agent spends two fifths of its time for small files on parsing
 * ({@code bench/run transfers small}). Thread-safe: a lost update only costs another parse.
 */
final class ParsedRecords {
    /** This is enough for a batch of files in several stores, and takes up to 3 MiB. */
    private static final int SLOTS = 4096;

    private static final AtomicReferenceArray<@Nullable Parsed> RECENT = new AtomicReferenceArray<>(SLOTS);

    private record Parsed(String text, @Nullable ArchiveRecord record) {}

    private ParsedRecords() {}

    static @Nullable ArchiveRecord get(String text) {
        int slot = Math.floorMod(text.hashCode(), SLOTS);
        Parsed known = RECENT.get(slot);
        if (known == null || !known.text.equals(text)) {
            known = new Parsed(text, RecordWords.parse(text));
            RECENT.set(slot, known);
        }
        return known.record;
    }
}
