package org.scoutfs.archive.catalog;

import java.io.IOException;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.SequencedMap;
import org.scoutfs.catalog.CatalogRecord;

/** Caches the most recently used blocks of segments, uncompressed. Not thread-safe. */
public final class BlockCache {
    public static final int BLOCKS = 256;

    private final int maxBlocks;

    private final SequencedMap<BlockKey, List<CatalogRecord>> blocks = new LinkedHashMap<>(BLOCKS, 0.75f, true);

    private record BlockKey(long segment, long position) {}

    public BlockCache() {
        this(BLOCKS);
    }

    public BlockCache(int maxBlocks) {
        this.maxBlocks = maxBlocks;
    }

    /** Reads a block that is not in the cache. */
    @FunctionalInterface
    interface Reader {
        List<CatalogRecord> read() throws IOException;
    }

    List<CatalogRecord> get(long segment, long position, Reader reader) throws IOException {
        BlockKey place = new BlockKey(segment, position);
        List<CatalogRecord> block = blocks.get(place);
        if (block == null) {
            block = reader.read();
            blocks.put(place, block);
            if (blocks.size() > maxBlocks) {
                blocks.pollFirstEntry();
            }
        }
        return block;
    }
}
