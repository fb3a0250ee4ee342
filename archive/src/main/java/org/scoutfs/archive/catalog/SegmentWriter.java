package org.scoutfs.archive.catalog;

import java.io.IOException;
import java.lang.foreign.MemorySegment;
import java.nio.ByteBuffer;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.List;
import java.util.Queue;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import org.scoutfs.catalog.CatalogRecord;
import org.scoutfs.format.Le;

/**
 * Writes sorted records as a segment. Each block of records gets an entry in a block of level 1, each full block of
 * level 1 an entry in a block of level 2, and so on. So the writer keeps one block per level in memory, and the few
 * that are being compressed. Not thread-safe.
 */
public final class SegmentWriter {
    /** The size limit of a block before compression. */
    public static final int BLOCK_BYTES = 128 << 10;

    /** The length of the value that locates a block: offset u64, length u32. */
    static final int EXTENT_BYTES = 12;

    /** The blocks that are compressed at once. Compressing one takes longer than adding the records of the next. */
    public static final int MAX_PACKING = 3;

    /** The most blocks that are queued or being compressed. Compression so goes on while the writer uploads. */
    private static final int MAX_QUEUED = 16;

    /** Receives the bytes of a segment in order. */
    @FunctionalInterface
    public interface Sink {
        void write(ByteBuffer bytes) throws IOException;
    }

    private final Sink sink;
    private final long id;
    private final int effort;
    private final int blockBytes;
    private final List<Level> levels = new ArrayList<>();
    private final Executor compressor;
    private final Queue<CompletableFuture<Packed>> packing = new ArrayDeque<>();
    private long position;
    private long records;
    private long unpacked;

    private static final class Level {
        private List<CatalogRecord> records = new ArrayList<>();
        private long bytes;

        List<CatalogRecord> take() {
            List<CatalogRecord> taken = records;
            records = new ArrayList<>();
            bytes = 0;
            return taken;
        }
    }

    @SuppressWarnings("ArrayRecordComponent") // equals() is never called on this record
    private record Packed(CatalogRecord first, byte[] block) {}

    /**
     * Creates a writer with the default block size.
     *
     * @param effort the compression level of {@link java.util.zip.Deflater}; 0 does not compress
     */
    public SegmentWriter(Sink sink, long id, int effort) {
        this(sink, id, effort, BLOCK_BYTES, Runnable::run);
    }

    /** @param compressor compresses full blocks of records while the caller adds further records */
    public SegmentWriter(Sink sink, long id, int effort, int blockBytes, Executor compressor) {
        this.compressor = compressor;
        this.sink = sink;
        this.id = id;
        this.effort = effort;
        this.blockBytes = blockBytes;
    }

    /** Returns an upper bound for the length of a segment, given the uncompressed size of its records. */
    public static long maxBytes(long unpacked) {
        return unpacked + unpacked / 64 + BLOCK_BYTES;
    }

    /** Appends a record, which must sort after all records added before. */
    public void add(CatalogRecord record) throws IOException {
        records++;
        unpacked += size(record);
        add(0, record);
    }

    static long size(CatalogRecord record) {
        return record.value().length + (long) RecordBytes.OVERHEAD;
    }

    public boolean isEmpty() {
        return records == 0;
    }

    private void add(int level, CatalogRecord record) throws IOException {
        if (level == levels.size()) {
            levels.add(new Level());
        }
        Level to = levels.get(level);
        if (to.bytes > 0 && to.bytes + size(record) > blockBytes) {
            if (level == 0) {
                writePacked(MAX_QUEUED - 1);
                List<CatalogRecord> full = to.take();
                packing.add(CompletableFuture.supplyAsync(() -> pack(full, 0), compressor));
            } else {
                add(level + 1, write(level));
            }
        }
        to.records.add(record);
        to.bytes += size(record);
    }

    private Packed pack(List<CatalogRecord> full, int level) {
        return new Packed(full.getFirst(), PackedBlock.pack(full, level, effort));
    }

    /** Writes the oldest of the blocks that are being compressed, until at most {@code left} remain. */
    private void writePacked(int left) throws IOException {
        while (packing.size() > left) {
            add(1, write(packing.remove().join()));
        }
    }

    private CatalogRecord write(int level) throws IOException {
        return write(pack(levels.get(level).take(), level));
    }

    /** Writes a block. Returns its entry for the level above, which has the block's first key. */
    private CatalogRecord write(Packed packed) throws IOException {
        byte[] block = packed.block;
        PackedBlock.seal(block, id, position);
        sink.write(ByteBuffer.wrap(block));
        byte[] place = new byte[EXTENT_BYTES];
        Le.put64(MemorySegment.ofArray(place), 0, position);
        Le.put32(MemorySegment.ofArray(place), Long.BYTES, block.length);
        position += block.length;
        CatalogRecord first = packed.first;
        return new CatalogRecord(first.ino(), first.kind(), first.part(), place);
    }

    /** Writes the remaining blocks and the trailer. At least one record must have been added. */
    public Segment finish() throws IOException {
        writePacked(0);
        CatalogRecord root = write(0);
        for (int level = 1; level < levels.size(); level++) {
            add(level, root);
            root = write(level);
        }
        if (levels.size() == 1) {
            add(1, root);
            root = write(1);
        }
        MemorySegment place = MemorySegment.ofArray(root.value());
        SegmentTrailer trailer = new SegmentTrailer(id, Le.u64(place, 0), Le.i32(place, Long.BYTES), levels.size() - 1);
        sink.write(ByteBuffer.wrap(trailer.encode()));
        return new Segment(id, position + SegmentTrailer.SIZE, records, unpacked);
    }
}
