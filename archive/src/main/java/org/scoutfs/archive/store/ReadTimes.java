package org.scoutfs.archive.store;

import static java.nio.charset.StandardCharsets.US_ASCII;

import java.io.IOException;
import java.nio.file.NoSuchFileException;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.TreeMap;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.scoutfs.archive.storage.ObjectStorage;

/**
 * Keeps the times at which verification last found each copy sound. There is one list for each pack and one for each
 * folder of other objects, {@code verified/PACK} and {@code verified/FOLDER}, with lines {@code INO DIGEST READ
 * COMPARED}. So copies that are read together are noted together, and nothing is written to the volume. If two
 * processes write a list at once, one loses its times. Not thread-safe.
 */
public final class ReadTimes {
    public static final String PREFIX = "verified/";

    private static final int DIGEST_DIGITS = 16;
    private static final int MAX_CACHED_LISTS = 16;
    private static final Pattern LINE = Pattern.compile("(\\d{1,18}) (\\p{XDigit}{16}) (\\d{1,18}) (\\d{1,18})");

    private final ObjectStorage storage;
    private final Map<String, Map<Long, Entry>> unwritten = new TreeMap<>();
    private final LinkedHashMap<String, Map<Long, Entry>> cached = new LinkedHashMap<>();
    private int unwrittenCopies;

    /**
     * When a copy was last verified, as Unix times; 0 for never.
     *
     * @param readSeconds when all of its bytes were last read
     * @param comparedSeconds when the length and the server's checksum of the cold copy were last compared
     */
    public record Times(long readSeconds, long comparedSeconds) {
        public static final Times NEVER = new Times(0, 0);

        /** Returns these times, with each one that is before {@code seconds} replaced by 0 (never). */
        public Times since(long seconds) {
            return new Times(readSeconds < seconds ? 0 : readSeconds, comparedSeconds < seconds ? 0 : comparedSeconds);
        }
    }

    private record Entry(String digest, Times times) {
        Entry mergedWith(Entry later) {
            return !digest.equals(later.digest)
                    ? later
                    : new Entry(
                            digest,
                            new Times(
                                    Math.max(times.readSeconds, later.times.readSeconds),
                                    Math.max(times.comparedSeconds, later.times.comparedSeconds)));
        }
    }

    public ReadTimes(ObjectStorage storage) {
        this.storage = storage;
    }

    private static String listName(CopyLocation location) {
        String object = location.object();
        return PREFIX
                + (object.startsWith(PackWriter.PREFIX)
                        ? object
                        : object.substring(0, Math.max(0, object.lastIndexOf('/'))));
    }

    private static String digest(CopyLocation location) {
        return location.name().digest().substring(0, DIGEST_DIGITS);
    }

    /** Notes the times of a copy. They stay in memory until {@link #write} is called. */
    public void add(CopyLocation location, Times times) {
        unwritten
                .computeIfAbsent(listName(location), _ -> new TreeMap<>())
                .merge(location.name().ino(), new Entry(digest(location), times), Entry::mergedWith);
        unwrittenCopies++;
    }

    public int unwritten() {
        return unwrittenCopies;
    }

    /** Merges the added times into the lists in the store. If that fails, the added times are lost. */
    public void write() throws IOException {
        try {
            for (Map.Entry<String, Map<Long, Entry>> list : unwritten.entrySet()) {
                Map<Long, Entry> all = read(list.getKey());
                list.getValue().forEach((ino, entry) -> all.merge(ino, entry, Entry::mergedWith));
                StringBuilder text = new StringBuilder();
                all.forEach((ino, entry) -> text.append(Long.toUnsignedString(ino) + " " + entry.digest + " "
                        + entry.times.readSeconds + " " + entry.times.comparedSeconds + "\n"));
                storage.put(list.getKey(), text.toString().getBytes(US_ASCII));
            }
        } finally {
            unwritten.clear();
            cached.clear();
            unwrittenCopies = 0;
        }
    }

    /**
     * Returns the times of a copy that are saved in the store. Times that were added but not yet written do not count.
     */
    public Times of(CopyLocation location) throws IOException {
        String name = listName(location);
        Map<Long, Entry> list = cached.get(name);
        list = list == null ? read(name) : list;
        cached.putLast(name, list);
        if (cached.size() > MAX_CACHED_LISTS) {
            cached.pollFirstEntry();
        }
        Entry entry = list.get(location.name().ino());
        return entry != null && entry.digest.equals(digest(location)) ? entry.times : Times.NEVER;
    }

    /** Reads one list from the store, skipping damaged lines. */
    private Map<Long, Entry> read(String name) throws IOException {
        Map<Long, Entry> list = new TreeMap<>();
        try {
            new String(storage.get(name), US_ASCII)
                    .lines()
                    .map(LINE::matcher)
                    .filter(Matcher::matches)
                    .forEach(line -> list.put(
                            Long.parseLong(line.group(1)),
                            new Entry(
                                    line.group(2),
                                    new Times(Long.parseLong(line.group(3)), Long.parseLong(line.group(4))))));
        } catch (NoSuchFileException e) {
            // No copy of this list was verified yet.
        }
        return list;
    }
}
