package org.scoutfs.archive.upkeep;

import java.io.IOException;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;
import org.scoutfs.archive.backend.ColdObjectException;
import org.scoutfs.archive.hosts.ArchiveContext;
import org.scoutfs.archive.store.ArchiveStore;
import org.scoutfs.archive.store.Checked;
import org.scoutfs.archive.store.CopyAccess;
import org.scoutfs.archive.store.CopyLocation;
import org.scoutfs.archive.store.PackWriter;
import org.scoutfs.archive.store.StoreSet;
import org.scoutfs.error.Reason;

/**
 * Puts small copies into new packs, and hands over their locations only when they were read back. Not thread-safe.
 *
 * @param <K> what the caller knows a copy by
 */
final class NewPack<K> implements AutoCloseable {
    private final ArchiveContext context;
    private final ArchiveStore store;
    private final boolean freesSpace;
    private final Map<K, CopyLocation> added = new LinkedHashMap<>();
    private @Nullable PackWriter writer;

    /** @param freesSpace whether the pack replaces larger ones, and so may use the reserve of the store */
    NewPack(ArchiveContext context, ArchiveStore store, boolean freesSpace) {
        this.context = context;
        this.store = store;
        this.freesSpace = freesSpace;
    }

    void add(K key, PackWriter.Encoded copy) throws IOException {
        if (writer == null) {
            writer = freesSpace ? store.newFullerPack(context.nowSeconds()) : store.newPack(context.nowSeconds());
        }
        added.put(key, writer.add(copy));
    }

    boolean isFull() {
        return writer != null && writer.isFull();
    }

    /** Completes the pack, and returns its copies. Further copies go into another one. */
    Map<K, CopyLocation> finish() throws IOException {
        if (writer == null) {
            return Map.of();
        }
        Map<K, CopyLocation> written = new LinkedHashMap<>(added);
        writer.finish();
        close();
        readBack(context.stores(), store, List.copyOf(written.values()));
        return written;
    }

    /** Makes the object of some new copies durable, and throws unless they are sound. A cold one is only compared. */
    static void readBack(StoreSet stores, ArchiveStore store, List<CopyLocation> copies) throws IOException {
        store.storage().makeDurable(copies.getFirst().object());
        for (Checked copy : Checked.read(stores, store, copies, CopyAccess.EXACT, _ -> false)
                .values()) {
            if (copy.failure() instanceof ColdObjectException) {
                store.tables().compareRefused(copies.getLast());
                return;
            } else if (copy.failure() != null) {
                throw new IOException("a new copy does not read back as it was written: " + Reason.of(copy.failure()));
            }
        }
    }

    @Override
    public void close() throws IOException {
        added.clear();
        try (PackWriter _ = writer) {
            writer = null;
        }
    }
}
