package org.scoutfs.archive.catalog;

import java.io.IOException;
import java.lang.foreign.MemorySegment;
import java.nio.ByteBuffer;
import java.util.List;
import org.jspecify.annotations.Nullable;
import org.scoutfs.archive.backend.DamagedObjectException;
import org.scoutfs.archive.backend.LaterFormatException;
import org.scoutfs.catalog.CatalogRecord;
import org.scoutfs.format.Le;

/**
 * Reads one segment. It keeps the last 64 KiB in memory, which contain the root block, or all of a small segment. Not
 * thread-safe.
 */
public final class SegmentReader {
    private static final int TAIL_BYTES = 64 << 10;
    private static final int MAX_AHEAD_BYTES = 2 << 20;

    private final SegmentBytes from;
    private final Segment segment;
    private final BlockCache cache;
    private final long tailAt;
    private final ByteBuffer tail;
    private final SegmentTrailer trailer;

    /** The bytes that the last lookup has read, from {@link #aheadAt} on. */
    private ByteBuffer ahead = ByteBuffer.allocate(0);

    private long aheadAt;

    public SegmentReader(SegmentBytes from, Segment segment, BlockCache cache) throws IOException {
        this.from = from;
        this.segment = segment;
        this.cache = cache;
        this.tailAt = Math.max(0, segment.bytes() - TAIL_BYTES);
        this.tail = ByteBuffer.allocate((int) (segment.bytes() - tailAt));
        from.read(tailAt, tail);
        this.trailer = trailer();
    }

    private SegmentTrailer trailer() throws DamagedObjectException {
        byte[] bytes = new byte[SegmentTrailer.SIZE];
        if (tail.capacity() < bytes.length) {
            throw damaged("is too short");
        }
        tail.get(tail.capacity() - bytes.length, bytes);
        int version = SegmentTrailer.version(bytes);
        if (version != 0 && !SegmentTrailer.isKnown(version)) {
            throw new LaterFormatException("%s has format version %d, which this scoutfs does not know: use a newer one"
                    .formatted(from.name(), version));
        }
        SegmentTrailer found = SegmentTrailer.decode(bytes);
        if (version == 0 || !SegmentTrailer.isSound(bytes) || found.id() != segment.id()) {
            throw damaged("has a damaged trailer");
        }
        return found;
    }

    /** Returns the exception that reports damage to this segment. */
    DamagedObjectException damaged(String what) {
        return new DamagedObjectException(from.name() + " " + what + ": " + from.remedy());
    }

    /** Returns the offset at which the blocks end and the trailer begins. */
    long end() {
        return segment.bytes() - SegmentTrailer.SIZE;
    }

    /** Returns a range of the segment's bytes. A range within the cached end is not read again. */
    ByteBuffer read(long position, int length) throws IOException {
        if (position >= tailAt) {
            return tail.slice((int) (position - tailAt), length);
        }
        ByteBuffer bytes = ByteBuffer.allocate(length);
        from.read(position, bytes);
        return bytes.flip();
    }

    List<CatalogRecord> unpack(ByteBuffer block, long position) throws DamagedObjectException {
        try {
            return PackedBlock.unpack(block, segment.id(), position);
        } catch (PackedBlock.DamagedBlockException e) {
            throw damaged("is damaged, its block at " + position + " " + e.getMessage());
        }
    }

    private record BlockExtent(long position, int length) {
        static BlockExtent of(CatalogRecord entry) {
            MemorySegment value = MemorySegment.ofArray(entry.value());
            return new BlockExtent(Le.u64(value, 0), Le.i32(value, Long.BYTES));
        }
    }

    private List<CatalogRecord> block(BlockExtent place) throws IOException {
        long position = place.position;
        int length = place.length;
        if (position < 0 || length < PackedBlock.HEADER || position > end() - length) {
            throw damaged("is damaged, it has no block at " + position);
        }
        return cache.get(segment.id(), position, () -> unpack(readAhead(position, length), position));
    }

    /** Reads a block. While lookups go from each block to the next, each request reads twice as much as the last. */
    private ByteBuffer readAhead(long position, int length) throws IOException {
        long aheadEnd = aheadAt + ahead.limit();
        if (position >= tailAt) {
            return read(position, length);
        }
        if (position < aheadAt || position + length > aheadEnd) {
            boolean follows = position >= aheadAt && position <= aheadEnd;
            long bytes = follows ? Math.min(Math.min(2L * ahead.limit(), MAX_AHEAD_BYTES), end() - position) : 0;
            ahead = read(position, (int) Math.max(length, bytes));
            aheadAt = position;
        }
        return ahead.slice((int) (position - aheadAt), length);
    }

    private BlockExtent blockOf(CatalogRecord key) throws IOException {
        BlockExtent place = new BlockExtent(trailer.root(), trailer.rootLength());
        for (int level = trailer.rootLevel(); level > 0; level--) {
            List<CatalogRecord> entries = block(place);
            int at = ListCursor.find(entries, key);
            boolean exact = at < entries.size() && RecordKeys.compare(entries.get(at), key) == 0;
            place = BlockExtent.of(entries.get(exact || at == 0 ? at : at - 1));
        }
        return place;
    }

    /**
     * Returns the offset of the block of records that would contain a key. All earlier blocks of records have smaller
     * keys.
     */
    long find(CatalogRecord key) throws IOException {
        return blockOf(key).position;
    }

    /** Returns the record with this key, or null if the segment has none. */
    @Nullable
    public CatalogRecord get(CatalogRecord key) throws IOException {
        List<CatalogRecord> records = block(blockOf(key));
        int at = ListCursor.find(records, key);
        return at < records.size() && RecordKeys.compare(records.get(at), key) == 0 ? records.get(at) : null;
    }
}
