package org.scoutfs.archive.catalog;

import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.List;
import org.jspecify.annotations.Nullable;
import org.scoutfs.catalog.CatalogRecord;

/**
 * A cursor over the records of a segment. A request to a storage takes milliseconds, so each read fetches twice as much
 * as the one before. A seek beyond the fetched bytes starts with small reads again.
 */
public final class SegmentCursor implements RecordCursor {
    private static final int FIRST_READ = 256 << 10;

    private final SegmentReader segment;
    private final int maxReadAhead;
    private int ahead = FIRST_READ;
    private ByteBuffer chunk = ByteBuffer.allocate(0);
    private long chunkAt;
    private long nextBlock;
    private List<CatalogRecord> records = List.of();
    private int at;

    /**
     * Opens a cursor at a key.
     *
     * @param mostAtOnce the most bytes that it may read ahead
     * @param from the key at which to begin
     */
    public SegmentCursor(SegmentReader segment, int mostAtOnce, CatalogRecord from) throws IOException {
        this.segment = segment;
        this.maxReadAhead = Math.max(FIRST_READ, mostAtOnce);
        this.nextBlock = from.ino() == 0 ? 0 : segment.find(from);
        readBlock();
        seek(from);
    }

    @Override
    public @Nullable CatalogRecord get() {
        return at < records.size() ? records.get(at) : null;
    }

    @Override
    public void next() throws IOException {
        at++;
        if (at == records.size()) {
            readBlock();
        }
    }

    @Override
    public void seek(CatalogRecord key) throws IOException {
        if (records.isEmpty() || RecordKeys.compare(records.get(at), key) >= 0) {
            return;
        }
        if (RecordKeys.compare(records.getLast(), key) < 0) {
            long position = segment.find(key);
            if (position > nextBlock) {
                nextBlock = position;
                if (position >= chunkAt + chunk.limit()) {
                    ahead = FIRST_READ;
                }
            }
            readBlock();
        }
        at = Math.max(at, ListCursor.find(records, key));
        if (at == records.size() && at > 0) {
            readBlock();
        }
    }

    /**
     * Loads the next block of records, skipping index blocks. At the end of the segment, leaves the list of records
     * empty.
     */
    private void readBlock() throws IOException {
        at = 0;
        while (nextBlock < segment.end()) {
            ByteBuffer block = block(nextBlock);
            records = segment.unpack(block, nextBlock);
            nextBlock += block.limit();
            if (PackedBlock.level(block) == 0) {
                return;
            }
        }
        records = List.of();
        chunk = ByteBuffer.allocate(0);
    }

    private ByteBuffer block(long position) throws IOException {
        long length = PackedBlock.length(bytes(position, PackedBlock.HEADER));
        if (length > segment.end() - position) {
            throw segment.damaged("is damaged, its block at " + position + " extends beyond the end of the segment");
        }
        return bytes(position, Math.toIntExact(length));
    }

    private ByteBuffer bytes(long position, int length) throws IOException {
        long left = segment.end() - position;
        if (length > left) {
            throw segment.damaged("is damaged, its block at " + position + " extends beyond the end of the segment");
        }
        if (position < chunkAt || position + length > chunkAt + chunk.limit()) {
            chunk = segment.read(position, (int) Math.min(left, Math.max(length, ahead)));
            chunkAt = position;
            ahead = Math.min(2 * ahead, maxReadAhead);
        }
        return chunk.slice((int) (position - chunkAt), length);
    }
}
