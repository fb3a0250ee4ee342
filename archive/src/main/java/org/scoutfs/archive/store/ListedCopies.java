package org.scoutfs.archive.store;

import java.io.IOException;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Comparator;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.SequencedMap;
import org.jspecify.annotations.Nullable;
import org.scoutfs.archive.storage.ObjectStorage;

/**
 * Finds out from listings whether copies exist, for a job that asks about many. It lists a folder when it is first
 * asked about one of its objects, so the job should ask in the order of inode numbers. It never says that a copy is
 * missing: the caller asks the store about one that it does not find. This only saves requests, a thousand to one: see
 * {@code bench/run growth}. Not thread-safe.
 */
public final class ListedCopies {
    /** A job that has fewer questions asks the store directly. */
    private static final int FEW = 4;

    /** Packs hold the files of one time, and so are needed again and again. An entry takes about 60 bytes. */
    private static final int MAX_PACK_ENTRIES = 1_000_000;

    private static final int MAX_OTHER_ENTRIES = 100_000;
    private static final Comparator<Range> ORDER =
            Comparator.comparingLong(Range::name).thenComparingLong(Range::from);

    private final ArchiveStore store;
    private final CombinedMoves moves;
    private final Folders packs = new Folders(MAX_PACK_ENTRIES);
    private final Folders others = new Folders(MAX_OTHER_ENTRIES);
    private int questions;

    /** The pack that was found last, and its listing. Most copies are in the same pack as the one before. */
    private String lastPack = "";

    private @Nullable Range last;

    /** What the listings show of a copy. */
    public enum Found {
        WARM,
        /** Its storage class needs a restore before reading. */
        COLD,
        UNKNOWN
    }

    /**
     * An object, or a part of a former pack.
     *
     * @param name a hash of the object's name
     * @param movedTo null for an object that exists
     */
    private record Range(
            long name,
            long from,
            long to,
            boolean cold,
            @Nullable String movedTo,
            long movedOffset) {}

    @FunctionalInterface
    private interface Lister {
        void list(String folder, List<Range> into) throws IOException;
    }

    /** The folders that were used last. */
    private static final class Folders {
        private final SequencedMap<String, Range[]> all = new LinkedHashMap<>(16, 0.75f, true);
        private final int maxEntries;
        private long entries;

        Folders(int maxEntries) {
            this.maxEntries = maxEntries;
        }

        /** Returns the range that has a part of an object. */
        @Nullable
        Range find(String prefix, CopyLocation.Part part, Lister lister) throws IOException {
            String folder = CombinedMoves.folderOf(part.object());
            Range[] ranges = all.get(prefix + folder);
            if (ranges == null) {
                List<Range> listed = new ArrayList<>();
                lister.list(folder, listed);
                ranges = listed.stream().sorted(ORDER).toArray(Range[]::new);
                for (entries += ranges.length + 1; entries > maxEntries && !all.isEmpty(); ) {
                    entries -= all.pollFirstEntry().getValue().length + 1;
                }
                all.put(prefix + folder, ranges);
            }
            Range key = new Range(hash(part.object()), part.offset(), 0, false, null, 0);
            int at = Arrays.binarySearch(ranges, key, ORDER);
            Range range = at == -1 ? null : ranges[at < 0 ? -at - 2 : at];
            return range != null && range.name == key.name && part.offset() + part.bytes() <= range.to ? range : null;
        }
    }

    public ListedCopies(ArchiveStore store) {
        this.store = store;
        this.moves = new CombinedMoves(store);
    }

    /** Looks for a copy where a reader would, and compares its length. */
    public Found find(CopyLocation location) throws IOException {
        CopyLocation.Part part = location.in();
        if (part == null || !ObjectStorage.isContents(part.object()) || questions < FEW && ++questions < FEW) {
            return Found.UNKNOWN;
        }
        if (last != null && part.object().equals(lastPack) && part.offset() + part.bytes() <= last.to) {
            return last.cold ? Found.COLD : Found.WARM;
        }
        for (int hops = 0; hops < MovedObjects.MAX_HOPS; hops++) {
            Range object = (part.isInPack() ? packs : others).find("", part, this::listObjects);
            if (object != null) {
                if (part.isInPack()) {
                    lastPack = part.object();
                    last = object;
                }
                return !part.isInPack() && object.to != part.bytes()
                        ? Found.UNKNOWN
                        : object.cold ? Found.COLD : Found.WARM;
            }
            Range run = part.isInPack() ? packs.find(MovedObjects.PREFIX, part, this::listMoves) : null;
            if (run == null) {
                break;
            }
            part = new CopyLocation.Part(
                    Objects.requireNonNull(run.movedTo), run.movedOffset + part.offset() - run.from, part.bytes());
        }
        return Found.UNKNOWN;
    }

    private void listObjects(String folder, List<Range> into) throws IOException {
        store.storage()
                .forEach(
                        folder,
                        object -> into.add(new Range(hash(object.name()), 0, object.bytes(), object.cold(), null, 0))
                                && into.size() < MAX_PACK_ENTRIES);
    }

    private void listMoves(String folder, List<Range> into) throws IOException {
        Map<String, String> targets = new HashMap<>();
        for (String pack : moves.packs(folder)) {
            for (CombinedMoves.Run run :
                    into.size() < MAX_PACK_ENTRIES / 2 ? moves.runs(pack) : List.<CombinedMoves.Run>of()) {
                String target = targets.computeIfAbsent(run.to().object(), name -> name);
                into.add(new Range(
                        hash(pack),
                        run.offset(),
                        run.offset() + run.to().bytes(),
                        false,
                        target,
                        run.to().offset()));
            }
        }
    }

    private static long hash(String name) {
        long hash = 0;
        for (int i = 0; i < name.length(); i++) {
            hash = (hash ^ name.charAt(i)) * 0x9e3779b97f4a7c15L;
            hash ^= hash >>> 29;
        }
        return hash;
    }
}
