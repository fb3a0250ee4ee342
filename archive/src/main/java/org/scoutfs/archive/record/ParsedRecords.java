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
    /**
     * The size of the cache: enough for a batch of files in several stores. Each collection of garbage copies the
     * entries, up to 3 MiB.
     */
    private static final int SLOTS = 4096;

    private static final AtomicReferenceArray<@Nullable Parsed> RECENT = new AtomicReferenceArray<>(SLOTS);

    private record Parsed(String text, @Nullable ArchiveRecord record) {}

    /** The last file whose copies a thread has asked for. Most questions about a file follow each other. */
    private static final ThreadLocal<@Nullable Copies> LAST = new ThreadLocal<>();

    private record Copies(FileFacts file, List<ArchiveRecord> records) {}

    private ParsedRecords() {}

    @SuppressWarnings("ReferenceEquality") // Facts never change, and comparing them would cost what this saves.
    static List<ArchiveRecord> copies(FileFacts file, Supplier<List<ArchiveRecord>> finder) {
        Copies known = LAST.get();
        if (known == null || known.file != file) {
            known = new Copies(file, finder.get());
            LAST.set(known);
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
