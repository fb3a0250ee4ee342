package org.scoutfs.archive.catalog;

import java.io.IOException;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import org.jspecify.annotations.Nullable;
import org.scoutfs.archive.backend.ObjectException;
import org.scoutfs.catalog.CatalogInode;
import org.scoutfs.catalog.CatalogRecord;
import org.scoutfs.catalog.CatalogSource;
import org.scoutfs.error.FsException;
import org.scoutfs.format.InodeItem;

/**
 * Writes states again without what a purge erases. Each new state has the number of the one that it
 * {@linkplain CatalogState#replaces replaces}, and hides that from all readers. It deletes nothing. Not thread-safe.
 */
public final class CatalogRewriter {
    private final List<Catalog> catalogs;
    private final Filter filter;

    /** What has become of each segment that was read: itself, another one, or none. */
    private final Map<Map.Entry<HistoryId, Segment>, Optional<Segment>> results = new HashMap<>();

    private final Set<CatalogState> clean = new HashSet<>();
    private final Set<String> replaced = new HashSet<>();

    /** Says what stays of a record. Its answers must not change. */
    @FunctionalInterface
    public interface Filter {
        /** Returns the record itself, another one with its key, or null. */
        @Nullable
        CatalogRecord apply(HistoryId history, CatalogRecord record) throws FsException, IOException;
    }

    /** @param catalogs the copies of all stores, the cheapest to read first */
    public CatalogRewriter(List<Catalog> catalogs, Filter filter) {
        this.catalogs = catalogs;
        this.filter = filter;
    }

    /** Returns the states that a store still has, although it also has their replacements. */
    public static List<CatalogState> replacedIn(Catalog catalog) throws IOException {
        List<CatalogState> all = StoredStates.listWithReplaced(catalog.storage(), "");
        all.removeAll(Set.copyOf(CatalogState.current(all)));
        return all;
    }

    /** Gives up a complete state that is still being read, since its segments may have the erased names. */
    public static void forgetUnfinished(Catalog catalog) throws IOException {
        catalog.storage().delete(List.of(FirstState.NOTE));
    }

    /** Returns whether a segment was found to have something that is erased. */
    public boolean isReplaced(String segment) {
        return replaced.contains(segment);
    }

    /**
     * Replaces a state in each store that has it.
     *
     * @param storedSeconds the Unix time at which the first store got it
     * @return the state itself if it has nothing to erase
     */
    public CatalogState rewrite(CatalogState state, long storedSeconds) throws FsException, IOException {
        List<Catalog> having = new ArrayList<>();
        for (Catalog catalog : clean.contains(state) ? List.<Catalog>of() : catalogs) {
            if (catalog.has(state)) {
                having.add(catalog);
            }
        }
        if (having.isEmpty()) {
            return state;
        }
        Catalog first = having.getFirst();
        List<Segment> before = first.storedStates().segments(state);
        List<Segment> after = new ArrayList<>();
        for (Segment segment : before) {
            Optional<Segment> result = rewrite(first, state.history(), segment);
            if (result.isEmpty() && state.thinned() && after.isEmpty()) {
                // The first segment says which inodes a thinned state keeps, and no segment can be empty.
                CatalogRecord none = new CatalogRecord(
                        0,
                        CatalogRecord.Kind.INODE,
                        0,
                        CatalogInode.of(new InodeItem()).encode());
                result = Optional.ofNullable(
                        first.storedSegments().write(visitor -> visitor.record(none), SegmentWriter.size(none)));
            }
            result.ifPresent(after::add);
        }
        CatalogState result = after.equals(before) ? state : state.purged(storedSeconds);
        for (Catalog catalog : result.equals(state) ? List.<Catalog>of() : having) {
            for (Segment segment : after) {
                if (!before.contains(segment)) {
                    new CatalogCopier(catalog).copy(segment, catalogs, false);
                }
            }
            catalog.storage().put(result.name(), StateText.encode(result, after));
        }
        clean.add(result);
        return result;
    }

    private Optional<Segment> rewrite(Catalog in, HistoryId history, Segment segment) throws FsException, IOException {
        Optional<Segment> result = results.get(Map.entry(history, segment));
        if (result == null) {
            result = changes(in, history, segment) ? write(in, history, segment) : Optional.of(segment);
            results.put(Map.entry(history, segment), result);
            result.ifPresent(made -> results.put(Map.entry(history, made), Optional.of(made)));
        }
        return result;
    }

    private boolean changes(Catalog in, HistoryId history, Segment segment) throws FsException, IOException {
        RecordCursor records = in.records(segment);
        for (CatalogRecord record = records.get(); record != null; records.next(), record = records.get()) {
            CatalogRecord left = filter.apply(history, record);
            if (left == null || !Arrays.equals(left.value(), record.value())) {
                return true;
            }
        }
        return false;
    }

    private Optional<Segment> write(Catalog in, HistoryId history, Segment segment) throws FsException, IOException {
        CatalogSource left = visitor -> RecordCursor.forEach(in.records(segment), record -> {
            CatalogRecord kept = filter.apply(history, record);
            if (kept != null) {
                visitor.record(kept);
            }
        });
        // The name that stands for an erased one may be longer.
        Segment made = in.storedSegments().write(left, 2 * segment.unpacked());
        ObjectException damage = made == null ? null : new CatalogCheck(in).failure(made);
        if (damage != null) {
            throw damage;
        }
        replaced.add(segment.name());
        return Optional.ofNullable(made);
    }
}
