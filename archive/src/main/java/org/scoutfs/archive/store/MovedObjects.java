package org.scoutfs.archive.store;

import static java.nio.charset.StandardCharsets.US_ASCII;

import java.io.IOException;
import java.nio.file.NoSuchFileException;
import java.util.Map;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;
import org.scoutfs.archive.storage.ObjectStorage;

/**
 * Where the objects of a pack went when prune wrote them into a fuller one: {@code moved/PACK}, lines of {@code OFFSET
 * NAME@OFFSET+BYTES}. It is durable before the pack is removed. So no record has to change, in the volume, in its
 * snapshots or in the catalog. All threads.
 */
public final class MovedObjects {
    public static final String PREFIX = "moved/";

    /** An object moves only when half of its pack is dead or the pack is small; more hops are a loop. */
    public static final int MAX_HOPS = 1000;

    private static final Pattern LINE = Pattern.compile("(\\d{1,18}) (\\S+)");

    private final ObjectStorage storage;

    /** The list that was read last: neighbours in a pack are asked for together. */
    private volatile Map.Entry<String, Map<Long, Place.Part>> last = Map.entry("", Map.of());

    MovedObjects(ObjectStorage storage) {
        this.storage = storage;
    }

    /** @param places by the offsets in the pack */
    public void write(String pack, SortedMap<Long, Place.Part> places) throws IOException {
        StringBuilder text = new StringBuilder();
        places.forEach(
                (offset, to) -> text.append(offset).append(' ').append(to).append('\n'));
        storage.put(PREFIX + pack, text.toString().getBytes(US_ASCII));
        last = Map.entry("", Map.of());
    }

    /** Called before the pack is removed: the list is the only way to its contents then. */
    public void makeDurable(String pack) throws IOException {
        storage.makeDurable(PREFIX + pack);
    }

    /** By the offsets in the pack; empty if nothing has moved. */
    public SortedMap<Long, Place.Part> read(String pack) throws IOException {
        SortedMap<Long, Place.Part> places = new TreeMap<>();
        try {
            for (String line :
                    new String(storage.get(PREFIX + pack), US_ASCII).lines().toList()) {
                Matcher words = LINE.matcher(line);
                Place.Part to = words.matches() ? Place.Part.parse(words.group(2)) : null;
                if (to != null) {
                    places.put(Long.parseLong(words.group(1)), to);
                }
            }
        } catch (NoSuchFileException e) {
            // nothing has moved
        }
        return places;
    }

    /** Where an object of a pack that is missing went; null if nowhere. */
    public Place.@Nullable Part next(Place.Part from) throws IOException {
        Map.Entry<String, Map<Long, Place.Part>> known = last;
        if (!known.getKey().equals(from.object()) || !known.getValue().containsKey(from.offset())) {
            known = Map.entry(from.object(), read(from.object()));
            last = known;
        }
        return known.getValue().get(from.offset());
    }
}
