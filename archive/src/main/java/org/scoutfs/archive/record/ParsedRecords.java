package org.scoutfs.archive.record;

import java.util.concurrent.atomic.AtomicReferenceArray;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/**
 * Caches the most recently parsed records. A release asks about ten times for the record of each file of a batch, and
 * without this cache spent a quarter of its time on parsing ({@code bench/run recall}). Thread-safe: a lost update only
 * costs another parse.
 */
final class ParsedRecords {
    /** The size of the cache: enough for a batch of files in several stores. The entries take up to 6 MiB. */
    private static final int SLOTS = 8192;

    private static final AtomicReferenceArray<@Nullable Parsed> RECENT = new AtomicReferenceArray<>(SLOTS);

    private record Parsed(String text, @Nullable ArchiveRecord record) {}

    private ParsedRecords() {}

    static @Nullable ArchiveRecord get(String text, Function<String, @Nullable ArchiveRecord> parser) {
        int slot = text.hashCode() & SLOTS - 1;
        Parsed known = RECENT.getPlain(slot);
        if (known == null || !known.text.equals(text)) {
            known = new Parsed(text, parser.apply(text));
            RECENT.setPlain(slot, known);
        }
        return known.record;
    }
}
