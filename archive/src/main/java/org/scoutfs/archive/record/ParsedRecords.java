package org.scoutfs.archive.record;

import java.util.List;
import java.util.concurrent.atomic.AtomicReferenceArray;
import java.util.function.Function;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;
import org.scoutfs.bulk.FileFacts;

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

    /** The last file whose copies were asked for. Most questions about a file follow each other. */
    private static volatile @Nullable Copies last;

    private record Copies(FileFacts file, List<ArchiveRecord> records) {}

    private ParsedRecords() {}

    @SuppressWarnings("ReferenceEquality") // Facts never change, and comparing them would cost what this saves.
    static List<ArchiveRecord> copies(FileFacts file, Supplier<List<ArchiveRecord>> finder) {
        Copies known = last;
        if (known == null || known.file != file) {
            known = new Copies(file, finder.get());
            last = known;
        }
        return known.records;
    }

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
