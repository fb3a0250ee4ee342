package org.scoutfs.archive.space;

import com.google.errorprone.annotations.concurrent.GuardedBy;
import java.io.IOException;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.SequencedMap;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.TimeUnit;
import java.util.function.LongPredicate;
import java.util.function.Predicate;
import org.scoutfs.archive.store.DamagedCopies;
import org.scoutfs.archive.store.Neighbours;
import org.scoutfs.archive.store.PackWriter;
import org.scoutfs.bulk.FileFacts;
import org.scoutfs.error.FsException;

/**
 * Stages the neighbours of a recalled file, so that a program that walks through files finds the next ones online. This
 * optimization saves {@code grep -r} a request for each small file, and keeps many files in flight ({@code bench/run
 * archive far}). Thread-safe.
 *
 * <p>A user's first recall in a directory or pack stages only that file. The next recall stages four more, and each
 * later one twice as many. The neighbours are the offline files that follow in a listing of the directory, then those
 * that precede, and then the same owner's files with the next inode numbers, because the next directories of a copied
 * tree have these. A program that reads in another order misses more often, and so soon gets the whole directory. If
 * room is short, files are released again at once, so a file that was just staged is then not read ahead again.
 */
final class ReadAhead {
    private static final int FIRST_FILES = 4;
    private static final int MAX_FILES = 2048;
    /**
     * The byte budget of read-ahead for each neighbouring file that it may stage. The total is at most
     * {@link #MAX_BYTES}.
     */
    private static final long BYTES_PER_FILE = 512 << 10;

    private static final long MAX_BYTES = 16 << 20;

    /**
     * From this number of neighbours on, a program is taken to read a whole tree. If the data device has ample room,
     * they are then staged in the background, with many requests at once.
     */
    private static final int TREE_FILES = 256;

    private static final long TREE_BYTES_PER_FILE = 128 << 10;

    /**
     * Neighbours that need their own request to the store are read ahead only in batches of at least this number of
     * files, and with at most {@code MAX_REQUESTS} requests.
     */
    private static final int MIN_BATCH_FILES = 4;

    private static final int MAX_REQUESTS = 4;

    /** A user's walk through files counts as ended after this time without a recall. */
    private static final long WALK_NANOS = TimeUnit.SECONDS.toNanos(30);

    /**
     * For files on tape, a user's walk through files counts as ended after this time without a recall. It is long,
     * because loading a medium takes minutes, and reading the neighbours in a tar file adds little to that.
     */
    private static final long LOADED_WALK_NANOS = TimeUnit.MINUTES.toNanos(15);

    private static final int LOADED_FACTOR = 16;

    /**
     * The maximum size of a file that is read ahead on its own, outside of a batch. {@code MAX_SINGLES_BYTES} limits
     * their total.
     */
    private static final long MAX_SINGLE_BYTES = 64 << 20;

    private static final long MAX_SINGLES_BYTES = 512 << 20;

    private static final int MAX_WALKS = 4096;
    private static final int MAX_RECENT_FILES = 16_384;
    private static final long RECENT_NANOS = TimeUnit.MINUTES.toNanos(2);
    private static final int GROUP_INODES = 1024;

    private final RecallQueue queue;
    private final Staging staging;
    private final LongPredicate isStaging;
    private final Set<Long> inFlight = ConcurrentHashMap.newKeySet();

    /** The time and read-ahead size of each user's last recall in a directory or pack, the least recent first. */
    @GuardedBy("this")
    private final Map<Area, Walk> walks = new LinkedHashMap<>();

    /** When small files were recalled or read ahead, the earliest first. */
    @GuardedBy("this")
    private final SequencedMap<Long, Long> recent = new LinkedHashMap<>();

    /** An area in which one user reads: a directory, named by its inode number, or the packs with a file's copies. */
    private record Area(int uid, String name) {}

    private record Walk(int files, long nanos) {}

    /**
     * Creates the read-ahead.
     *
     * @param isStaging whether other work is already staging a file
     */
    ReadAhead(RecallQueue queue, LongPredicate isStaging) {
        this.queue = queue;
        this.staging = queue.staging();
        this.isStaging = isStaging;
    }

    /** Whether a file is being read ahead in a batch right now. */
    boolean isInFlight(long ino) {
        return inFlight.contains(ino) || queue.isInBatchAhead(ino);
    }

    /**
     * Reads ahead for a file that a user's program waits for. A small file is staged here together with its neighbours.
     * For a larger file, only the neighbours are queued.
     */
    void recall(long ino, int uid) throws FsException, IOException {

        List<FileFacts> found = staging.indexes.facts(List.of(ino), true, (_, _) -> {});
        if (found.isEmpty() || found.getFirst().links().isEmpty()) {
            return;
        }
        FileFacts facts = found.getFirst();
        OfflineFile wanted = OfflineFile.of(facts, staging.stores.all());
        if (!isBatched(wanted)) {
            if (isSingle(wanted)) {
                startSingles(facts, wanted, uid);
            }
            return;
        }
        remember(List.of(wanted));
        long startNanos = staging.clock.nanoTime();
        int window = grow(WALK_NANOS, areas(uid, facts, wanted));
        if (window >= TREE_FILES && staging.space.isAmple(window * TREE_BYTES_PER_FILE)) {
            startTree(facts, window, uid);
            return;
        }
        List<OfflineFile> files = window == 0 ? List.of() : smallNeighbours(facts, window, MAX_BYTES);
        if (files.stream().anyMatch(this::isRecent) && !staging.space.isAmple(MAX_BYTES)) {
            files = files.stream().filter(file -> !isRecent(file)).toList();
        }
        long room = staging.space.fitAhead(
                files.stream().mapToLong(OfflineFile::bytes).sum());
        List<OfflineFile> all = new ArrayList<>(List.of(wanted));
        for (OfflineFile file : files) {
            room -= file.bytes();
            // Skip a neighbour that other work has staged, or begun to, while the neighbours were being looked up.
            if (room >= 0 && !isStaging.test(file.ino()) && !wasRecalledSince(file, startNanos)) {
                all.add(file);
            }
        }
        if (all.size() > 1) {
            List<List<OfflineFile>> batches = batches(all);
            batches.forEach(this::remember);
            stage(batches, uid);
        }
    }

    /** Queues the next files of all sizes. The walk may be beyond their directories and packs when it next waits. */
    private void startTree(FileFacts facts, int window, int uid) throws FsException {
        List<OfflineFile> files =
                neighbours(facts, window, window * TREE_BYTES_PER_FILE, file -> isBatched(file) || isSingle(file));
        remember(files);
        queue.readAhead(files, uid);
        note(
                window,
                files.stream()
                        .filter(ReadAhead::isBatched)
                        .map(file -> new Area(uid, file.objects()))
                        .distinct()
                        .toList());
    }

    private synchronized void remember(List<OfflineFile> files) {
        long now = staging.clock.nanoTime();
        for (OfflineFile file : files) {
            recent.putLast(file.ino(), now);
        }
        while (recent.size() > MAX_RECENT_FILES) {
            recent.pollFirstEntry();
        }
    }

    private boolean isRecent(OfflineFile file) {
        return wasRecalledSince(file, staging.clock.nanoTime() - RECENT_NANOS);
    }

    private synchronized boolean wasRecalledSince(OfflineFile file, long sinceNanos) {
        Long nanos = recent.get(file.ino());
        return nanos != null && nanos - sinceNanos >= 0;
    }

    private static boolean isBatched(OfflineFile file) {
        return file.simple() && file.copies().stream().anyMatch(copy -> Neighbours.isPacked(copy.location()));
    }

    private static boolean isSingle(OfflineFile file) {
        return file.bytes() > PackWriter.FILE_BYTES
                && file.bytes() <= MAX_SINGLE_BYTES
                && file.copies().stream()
                        .anyMatch(copy -> !copy.store().layout().needsDrives());
    }

    /**
     * Queues the neighbours of a larger file for read-ahead. For each neighbour that may be staged it allows twice the
     * size of the wanted file, but only if the data device has ample room.
     */
    private void startSingles(FileFacts facts, OfflineFile wanted, int uid) throws FsException {
        int window = grow(WALK_NANOS, areas(uid, facts, wanted).subList(0, 1));
        long room = Math.min(MAX_SINGLES_BYTES, 2L * window * wanted.bytes());
        while (room > 0 && !staging.space.isAmple(room)) {
            room = room > wanted.bytes() ? room / 2 : 0;
        }
        if (room > 0) {
            queue.readAhead(neighbours(facts, window, room, ReadAhead::isSingle), uid);
        }
    }

    /**
     * Returns the neighbours in the same tar file that should be requested together with a file whose medium has to be
     * loaded.
     */
    List<Long> onSameMedium(long ino, int uid) throws FsException {
        List<FileFacts> found = staging.indexes.facts(List.of(ino), true, (_, _) -> {});
        if (found.isEmpty() || found.getFirst().links().isEmpty()) {
            return List.of();
        }
        FileFacts facts = found.getFirst();
        OfflineFile wanted = OfflineFile.of(facts, staging.stores.all());
        int window = wanted.simple() ? LOADED_FACTOR * grow(LOADED_WALK_NANOS, areas(uid, facts, wanted)) : 0;
        List<OfflineFile> files = window == 0
                ? List.of()
                : smallNeighbours(facts, Math.min(MAX_FILES, window), LOADED_FACTOR * MAX_BYTES).stream()
                        .filter(file -> file.objects().equals(wanted.objects()))
                        .toList();
        return staging.space.isAmple(
                        files.stream().mapToLong(OfflineFile::bytes).sum())
                ? files.stream().map(OfflineFile::ino).toList()
                : List.of();
    }

    private static List<Area> areas(int uid, FileFacts facts, OfflineFile file) {
        return List.of(
                new Area(uid, Long.toString(facts.links().getFirst().directory())), new Area(uid, file.objects()));
    }

    /**
     * Notes a recall in the given directories or packs, and doubles their read-ahead if it follows another recall
     * closely. Returns the number of neighbours to stage with this recall.
     */
    private synchronized int grow(long walkNanos, List<Area> areas) {
        long now = staging.clock.nanoTime();
        int files = 0;
        for (Area area : areas) {
            Walk walk = walks.remove(area);
            if (walk != null && now - walk.nanos < walkNanos) {
                files = Math.max(files, Math.clamp(2L * walk.files, FIRST_FILES, MAX_FILES));
            }
        }
        note(files, areas);
        return files;
    }

    private synchronized void note(int files, List<Area> areas) {
        for (Area area : areas) {
            walks.put(area, new Walk(files, staging.clock.nanoTime()));
            if (walks.size() > MAX_WALKS) {
                walks.remove(walks.keySet().iterator().next());
            }
        }
    }

    private List<OfflineFile> smallNeighbours(FileFacts of, int window, long maxBytes) throws FsException {
        return neighbours(of, window, Math.min(maxBytes, window * BYTES_PER_FILE), OfflineFile::simple);
    }

    /** Returns the offline neighbours of a file, in the order in which they are expected to be read. */
    private List<OfflineFile> neighbours(FileFacts of, int window, long maxBytes, Predicate<OfflineFile> kind)
            throws FsException {
        Set<Long> siblings = new LinkedHashSet<>(staging.volume.offlineSiblings(of.ino(), window));
        Set<Long> inos = new LinkedHashSet<>(siblings);
        for (long at = of.ino(); inos.size() < window && at <= of.ino() + window + GROUP_INODES; at += GROUP_INODES) {
            for (long ino : staging.volume.group(at)) {
                if (ino > of.ino() && inos.size() < window) {
                    inos.add(ino);
                }
            }
        }
        inos.removeIf(isStaging::test);
        List<OfflineFile> files = new ArrayList<>();
        long room = maxBytes;
        for (FileFacts facts : staging.indexes.facts(List.copyOf(inos), false, (_, _) -> {})) {
            OfflineFile file = OfflineFile.of(facts, staging.stores.all());
            boolean related = siblings.contains(file.ino())
                    || facts.stat().uid() == of.stat().uid();
            // A file with a damaged copy may stay offline, and each recall nearby would fetch it again.
            if (related && !DamagedCopies.isAnyMarked(facts) && kind.test(file) && file.bytes() <= room) {
                room -= file.bytes();
                files.add(file);
            }
        }
        return files;
    }

    /**
     * Groups the files into batches, and returns those that are worth a request, in the order of the files. The first
     * file is the one that the program waits for.
     */
    private List<List<OfflineFile>> batches(List<OfflineFile> files) {
        Map<Long, Integer> ranks = new LinkedHashMap<>();
        files.forEach(file -> ranks.putIfAbsent(file.ino(), ranks.size()));
        Comparator<OfflineFile> expected = Comparator.comparing(file -> ranks.getOrDefault(file.ino(), 0));
        return SmallStaging.batches(staging, files).stream()
                .map(batch -> batch.stream().sorted(expected).toList())
                .filter(batch -> batch.size() >= MIN_BATCH_FILES || batch.contains(files.getFirst()))
                .sorted(Comparator.comparing(List::getFirst, expected))
                .limit(MAX_REQUESTS)
                .toList();
    }

    private void stage(List<List<OfflineFile>> batches, int uid) throws FsException, IOException {
        List<Long> claimed = batches.stream()
                .flatMap(List::stream)
                .map(OfflineFile::ino)
                .filter(inFlight::add)
                .toList();
        try {
            for (List<OfflineFile> batch : batches) {
                if (!(queue.ahead
                                .stageBatch(batch.stream()
                                        .map(file -> file.readBy(uid))
                                        .toList())
                                .get(batch.getFirst().ino())
                        instanceof RecallResult.Staged)) {
                    // The batch is cold, damaged or lacks room. Do not make the program wait for more failures.
                    return;
                }
            }
        } finally {
            claimed.forEach(inFlight::remove);
        }
    }
}
