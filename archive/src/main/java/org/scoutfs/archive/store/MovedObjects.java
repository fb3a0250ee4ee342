package org.scoutfs.archive.store;

import static java.nio.charset.StandardCharsets.US_ASCII;

import java.io.IOException;
import java.nio.file.NoSuchFileException;
import java.util.ArrayList;
import java.util.Collection;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;
import org.scoutfs.archive.storage.ObjectStorage;

/**
 * The lists that say where the copies in a pack went when prune moved them to a fuller pack, or when a repair replaced
 * them. Each list is an object {@code moved/PACK} with lines {@code OFFSET NAME@OFFSET+BYTES}, and is durable before
 * the old pack is removed. So no record has to change in the volume, its snapshots or the catalog. A lost or damaged
 * list can be rebuilt from the indexes of the packs. Thread-safe.
 */
public final class MovedObjects {
    public static final String PREFIX = "moved/";

    /**
     * The most moves that are followed for one copy. A copy moves only when half of its pack is unused or the pack is
     * small, so a longer chain must be a loop.
     */
    public static final int MAX_HOPS = 1000;

    private static final Pattern LINE = Pattern.compile("(\\d{1,18}) (\\S+)");

    private final ObjectStorage storage;

    /**
     * Caches the moves of the pack whose list was read last, because neighbours in a pack are usually requested
     * together.
     */
    private volatile Map.Entry<String, Map<Long, CopyLocation.Part>> last = Map.entry("", Map.of());

    /**
     * A copy whose moves are being followed.
     *
     * @param named the location that the file's record has
     * @param now the location to which the lists have led so far
     */
    public record Located(CopyLocation named, CopyLocation now) {}

    /** An operation on copies that are all expected in the same storage object. */
    @FunctionalInterface
    public interface Attempt {
        /** Runs the operation. Returns false if the storage object is missing. */
        boolean succeeds(List<Located> together) throws IOException;
    }

    MovedObjects(ObjectStorage storage) {
        this.storage = storage;
    }

    /**
     * Writes the list of moves for a pack.
     *
     * @param locations the new locations, by the old offsets in the pack
     */
    public void write(String pack, SortedMap<Long, CopyLocation.Part> locations) throws IOException {
        StringBuilder text = new StringBuilder();
        locations.forEach(
                (offset, to) -> text.append(offset).append(' ').append(to).append('\n'));
        storage.put(PREFIX + pack, text.toString().getBytes(US_ASCII));
        dropCache();
    }

    /** Drops the cached list. Call it when a copy was not found, because another process may repair the list. */
    public void dropCache() {
        last = Map.entry("", Map.of());
    }

    /** Adds lines to the list of a pack, or replaces them. Returns whether the list has changed. */
    public boolean amend(String pack, SortedMap<Long, CopyLocation.Part> locations) throws IOException {
        SortedMap<Long, CopyLocation.Part> all = read(pack);
        if (all.entrySet().containsAll(locations.entrySet())) {
            return false;
        }
        all.putAll(locations);
        // The listing may not show a change within the same second.
        storage.delete(List.of(CombinedMoves.nameFor(CombinedMoves.folderOf(pack))));
        write(pack, all);
        return true;
    }

    /**
     * Makes the list of a pack durable, and returns whether it reads back as expected. Call it before the pack is
     * removed.
     */
    public boolean confirm(String pack, SortedMap<Long, CopyLocation.Part> expected) throws IOException {
        storage.makeDurable(PREFIX + pack);
        return read(pack).equals(expected);
    }

    /** Returns the new locations of a pack's copies, by their old offsets; empty if nothing has moved. */
    public SortedMap<Long, CopyLocation.Part> read(String pack) throws IOException {
        SortedMap<Long, CopyLocation.Part> locations = new TreeMap<>();
        try {
            for (String line :
                    new String(storage.get(PREFIX + pack), US_ASCII).lines().toList()) {
                Matcher words = LINE.matcher(line);
                CopyLocation.Part to = words.matches() ? CopyLocation.Part.parse(words.group(2)) : null;
                if (to != null) {
                    locations.put(Long.parseLong(words.group(1)), to);
                }
            }
        } catch (NoSuchFileException e) {
            // Without a list, nothing has moved.
        }
        return locations;
    }

    /**
     * Returns where the list of a pack has one of its copies; null if it has none. A reader that finds the copy damaged
     * goes on there.
     */
    public CopyLocation.@Nullable Part replacement(CopyLocation.Part part) throws IOException {
        return part.isInPack() ? read(part.object()).get(part.offset()) : null;
    }

    /**
     * Runs {@code attempt} for each storage object that the locations refer to. If a pack is missing, runs it again for
     * the packs to which its copies have moved.
     *
     * @return the copies that were not found, each with the last location that was tried
     */
    public List<Located> follow(Collection<CopyLocation> locations, Attempt attempt) throws IOException {
        List<Located> lost = new ArrayList<>();
        List<Located> sought = locations.stream()
                .map(location -> new Located(location, location))
                .toList();
        for (int hops = 0; !sought.isEmpty(); hops++) {
            List<Located> movedOn = new ArrayList<>();
            for (List<Located> together : byObject(sought)) {
                if (attempt.succeeds(together)) {
                    continue;
                }
                Map<Long, CopyLocation.Part> list = hops < MAX_HOPS ? listFor(together) : Map.of();
                for (Located one : together) {
                    CopyLocation.Part to = list.get(offset(one));
                    if (to == null) {
                        lost.add(one);
                    } else {
                        movedOn.add(new Located(one.named, new CopyLocation(one.named.name(), to)));
                    }
                }
            }
            sought = movedOn;
        }
        if (!lost.isEmpty()) {
            dropCache();
        }
        return lost;
    }

    private static Collection<List<Located>> byObject(List<Located> all) {
        Map<String, List<Located>> groups = new LinkedHashMap<>();
        all.forEach(one ->
                groups.computeIfAbsent(one.now.object(), _ -> new ArrayList<>()).add(one));
        return groups.values();
    }

    private static long offset(Located one) {
        CopyLocation.Part part = one.now.in();
        return part == null ? 0 : part.offset();
    }

    private Map<Long, CopyLocation.Part> listFor(List<Located> together) throws IOException {
        CopyLocation first = together.getFirst().now;
        if (!first.isInPack()) {
            return Map.of();
        }
        Map.Entry<String, Map<Long, CopyLocation.Part>> known = last;
        if (known.getKey().equals(first.object())
                && together.stream().allMatch(one -> known.getValue().containsKey(offset(one)))) {
            return known.getValue();
        }
        Map<Long, CopyLocation.Part> list = read(first.object());
        last = Map.entry(first.object(), list);
        return list;
    }
}
