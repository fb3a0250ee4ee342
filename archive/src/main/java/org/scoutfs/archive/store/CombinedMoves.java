package org.scoutfs.archive.store;

import java.io.IOException;
import java.nio.file.NoSuchFileException;
import java.util.ArrayList;
import java.util.Collections;
import java.util.Comparator;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.SequencedMap;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;
import org.scoutfs.archive.storage.ObjectException;
import org.scoutfs.archive.storage.ObjectStorage;
import org.scoutfs.archive.transfer.OrderedRequests;

/**
 * Reads the {@linkplain MovedObjects lists of moves} of many packs with few requests. Each pack that prune has merged
 * leaves a list for as long as one of its files lives. So prune keeps a copy of all lists of one folder in one object,
 * {@code moves/FOLDER}. A list is taken from there only if the listing of {@code moved/} shows it unchanged. This only
 * saves requests, as the row "prune" of {@code bench/run growth} shows: the readers of files, and the gate, read the
 * lists themselves. Not thread-safe.
 */
public final class CombinedMoves {
    public static final String PREFIX = "moves/";

    /** A list with more runs stays by itself, and so do the lists of a folder that has few. */
    private static final int MAX_RUNS = 256;

    private static final int MIN_LISTS = 4;
    private static final int MAX_FOLDERS = 16;
    private static final int MAX_LARGE = 8;
    private static final String LARGE = "large";

    private final ArchiveStore store;
    private final ObjectStorage storage;
    private final SequencedMap<String, SortedMap<String, Listed>> folders = new LinkedHashMap<>(16, 0.75f, true);
    private final SequencedMap<String, List<Run>> large = new LinkedHashMap<>(16, 0.75f, true);

    /** Neighbours in a pack that have moved together, from an offset to a range of another pack. */
    public record Run(long offset, CopyLocation.Part to) {}

    /**
     * @param stamp changes when the list is written
     * @param runs null if there are too many to keep
     */
    private record Listed(String stamp, @Nullable List<Run> runs) {}

    public CombinedMoves(ArchiveStore store) {
        this.store = store;
        this.storage = store.storage();
    }

    /** Returns the name of an object up to its last slash. */
    public static String folderOf(String object) {
        return object.substring(0, object.lastIndexOf('/') + 1);
    }

    static String nameFor(String folder) {
        return PREFIX + folder + "all";
    }

    /** Returns the packs of a folder that have lists. */
    Set<String> packs(String folder) throws IOException {
        return folder(folder).keySet();
    }

    /** Returns the packs that the list of a pack names. */
    public List<String> targets(String pack) throws IOException {
        return runs(pack).stream().map(run -> run.to.object()).distinct().toList();
    }

    /** Returns where a copy has moved next; null if no list says that. */
    public CopyLocation.@Nullable Part next(CopyLocation.Part part) throws IOException {
        List<Run> runs = runs(part.object());
        int at = Collections.binarySearch(runs, new Run(part.offset(), part), Comparator.comparingLong(Run::offset));
        Run run = at == -1 ? null : runs.get(at < 0 ? -at - 2 : at);
        return run == null || part.offset() + part.bytes() > run.offset + run.to.bytes()
                ? null
                : new CopyLocation.Part(run.to.object(), run.to.offset() + part.offset() - run.offset, part.bytes());
    }

    List<Run> runs(String pack) throws IOException {
        Listed list = folder(folderOf(pack)).get(pack);
        if (list == null || list.runs != null) {
            return list == null ? List.of() : Objects.requireNonNull(list.runs);
        }
        List<Run> runs = large.get(pack);
        if (runs == null) {
            runs = Objects.requireNonNullElse(read(pack).orElse(null), List.of());
            large.put(pack, runs);
            if (large.size() > MAX_LARGE) {
                large.pollFirstEntry();
            }
        }
        return runs;
    }

    private SortedMap<String, Listed> folder(String folder) throws IOException {
        SortedMap<String, Listed> lists = folders.get(folder);
        if (lists == null) {
            lists = current(folder, saved(folder));
            folders.put(folder, lists);
            if (folders.size() > MAX_FOLDERS) {
                folders.pollFirstEntry();
            }
        }
        return lists;
    }

    private SortedMap<String, Listed> current(String folder, Map<String, Listed> saved) throws IOException {
        SortedMap<String, Listed> lists = new TreeMap<>();
        List<String> unread = new ArrayList<>();
        storage.forEach(MovedObjects.PREFIX + folder, object -> {
            String pack = object.name().substring(MovedObjects.PREFIX.length());
            Listed list = new Listed(object.bytes() + "/" + object.modifiedSeconds() + "/" + object.checksum(), null);
            Listed known = saved.getOrDefault(pack, new Listed("", null));
            lists.put(pack, known.stamp.equals(list.stamp) ? known : list);
            return known.stamp.equals(list.stamp) || unread.add(pack);
        });
        try (OrderedRequests<String, Optional<List<Run>>> read =
                new OrderedRequests<>(storage.requestLink(), unread, this::read)) {
            for (int i = 0; i < unread.size(); i++) {
                List<Run> runs =
                        read.get(i).filter(found -> found.size() <= MAX_RUNS).orElse(null);
                lists.computeIfPresent(unread.get(i), (_, list) -> new Listed(list.stamp, runs));
            }
        }
        return lists;
    }

    /** Returns nothing if the list cannot be read. Its copies then count as not found. */
    private Optional<List<Run>> read(String pack) throws IOException {
        List<Run> runs = new ArrayList<>();
        try {
            store.moved().read(pack).forEach((offset, to) -> {
                Run last = runs.isEmpty() ? null : runs.getLast();
                if (last != null
                        && last.to.object().equals(to.object())
                        && last.offset + last.to.bytes() == offset
                        && last.to.offset() + last.to.bytes() == to.offset()) {
                    runs.set(
                            runs.size() - 1,
                            new Run(
                                    last.offset,
                                    new CopyLocation.Part(
                                            last.to.object(), last.to.offset(), last.to.bytes() + to.bytes())));
                } else {
                    runs.add(new Run(offset, to));
                }
            });
        } catch (ObjectException e) {
            return Optional.empty();
        }
        return Optional.of(runs);
    }

    private Map<String, Listed> saved(String folder) throws IOException {
        Map<String, Listed> lists = new HashMap<>();
        try {
            for (String line : storage.isRemote()
                    ? Fields.decode(storage.get(nameFor(folder))).list("list")
                    : List.<String>of()) {
                String[] words = line.split(" ", -1);
                List<Run> runs = new ArrayList<>();
                for (int i = 2; i + 1 < words.length; i += 2) {
                    runs.add(new Run(
                            Long.parseLong(words[i]), Objects.requireNonNull(CopyLocation.Part.parse(words[i + 1]))));
                }
                lists.put(words[0], new Listed(words[1], line.endsWith(" " + LARGE) ? null : runs));
            }
        } catch (NoSuchFileException | ObjectException | IllegalArgumentException e) {
            // The lists are read one by one instead.
        }
        return lists;
    }

    /**
     * Brings the copy of the lists of a folder up to date, or removes it. A directory needs none. The caller holds
     * prune's lock.
     */
    public void save(String folder) throws IOException {
        if (!storage.isRemote()) {
            return;
        }
        Map<String, Listed> saved = saved(folder);
        SortedMap<String, Listed> lists = current(folder, saved);
        if (lists.size() < MIN_LISTS && !saved.isEmpty()) {
            storage.delete(List.of(nameFor(folder)));
        } else if (lists.size() >= MIN_LISTS && !lists.equals(saved)) {
            List<String> lines = new ArrayList<>();
            lists.forEach((pack, list) -> lines.add(pack + " " + list.stamp
                    + (list.runs == null
                            ? " " + LARGE
                            : list.runs.stream()
                                    .map(run -> " " + run.offset + " " + run.to)
                                    .collect(Collectors.joining()))));
            storage.put(nameFor(folder), new Fields().withList("list", lines).encode());
        }
    }
}
