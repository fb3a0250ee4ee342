package org.scoutfs.archive.store;

import static java.nio.charset.StandardCharsets.US_ASCII;

import java.io.ByteArrayInputStream;
import java.io.ByteArrayOutputStream;
import java.io.EOFException;
import java.io.IOException;
import java.nio.file.NoSuchFileException;
import java.time.LocalDate;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.zip.Deflater;
import java.util.zip.GZIPInputStream;
import java.util.zip.GZIPOutputStream;
import java.util.zip.ZipException;
import org.jspecify.annotations.Nullable;
import org.scoutfs.archive.Event;
import org.scoutfs.archive.SortedLines;
import org.scoutfs.archive.backend.ObjectException;
import org.scoutfs.archive.backend.OrderedRequests;

/**
 * The journal as some stores have it: objects {@code journal/DAY/ID.gz} with a line for each {@link Event}. The objects
 * never change, and an event counts once however many of them have it. Not thread-safe.
 */
public final class JournalDays {
    public static final String FOLDER = "journal/";

    /** The start of the id of an object that upkeep has made of others. */
    private static final String MERGED = "all-";

    private static final Pattern NAME = Pattern.compile(FOLDER + "(\\d{4}-\\d\\d-\\d\\d)/[\\w.-]+\\.gz");
    private static final int OBJECT_CHARS = 16 << 20;
    private static final long MEMORY_BYTES = 16 << 20;

    private final List<ArchiveStore> stores;
    private final Consumer<String> problems;

    /** The objects of each day, with the stores that have them. */
    private final NavigableMap<String, Map<String, List<ArchiveStore>>> days = new TreeMap<>();

    /** Receives events. */
    @FunctionalInterface
    public interface Visitor {
        void event(Event event) throws IOException;
    }

    /**
     * Lists the journal.
     *
     * @param problems receives a sentence for each object of which no store has a sound copy
     */
    public JournalDays(List<ArchiveStore> stores, long sinceSeconds, Consumer<String> problems) throws IOException {
        this.stores = stores.stream()
                .sorted(Comparator.comparing(store -> store.storage().isRemote()))
                .toList();
        this.problems = problems;
        for (ArchiveStore store : this.stores) {
            store.storage().forEachAfter(FOLDER, FOLDER + day(sinceSeconds), object -> {
                Matcher name = NAME.matcher(object.name());
                return !name.matches()
                        || days.computeIfAbsent(name.group(1), _ -> new TreeMap<>())
                                .computeIfAbsent(object.name(), _ -> new ArrayList<>())
                                .add(store);
            });
            store.check(Need.READ);
        }
    }

    /** Returns the date in UTC. */
    public static String day(long seconds) {
        return LocalDate.ofEpochDay(TimeUnit.SECONDS.toDays(Math.max(0, seconds)))
                .toString();
    }

    /** Returns the day of a line of {@link Event#encode}. */
    public static String dayOf(String line) {
        return day(Long.parseLong(line, 0, line.indexOf('\t'), 10) / 1000);
    }

    public static String name(String day, String id) {
        return FOLDER + day + "/" + id + ".gz";
    }

    public static byte[] compress(CharSequence lines) throws IOException {
        ByteArrayOutputStream bytes = new ByteArrayOutputStream();
        try (GZIPOutputStream out = new GZIPOutputStream(bytes) {
            {
                def.setLevel(Deflater.BEST_SPEED);
            }
        }) {
            out.write(lines.toString().getBytes(US_ASCII));
        }
        return bytes.toByteArray();
    }

    /** Returns the days that have events, in order. */
    public List<String> days() {
        return List.copyOf(days.keySet());
    }

    private Map<String, List<ArchiveStore>> objects(String day) {
        return days.getOrDefault(day, Map.of());
    }

    /** Visits the events of a day in the order of their times. Returns false if an object is damaged in all stores. */
    public boolean read(String day, Visitor visitor) throws IOException {
        return read(day, false, new HashSet<>(), visitor);
    }

    /**
     * Visits some events of a day like {@link #read(String, Visitor)}.
     *
     * @param onlyNew whether the objects are left out that {@link #rewrite} has made of others
     * @param seen the objects to leave out. It gets those that are read
     */
    public boolean read(String day, boolean onlyNew, Set<String> seen, Visitor visitor) throws IOException {
        List<String> names = objects(day).keySet().stream()
                .filter(name -> seen.add(name) && !(onlyNew && name.contains(MERGED)))
                .toList();
        boolean sound = true;
        try (SortedLines lines = new SortedLines(MEMORY_BYTES);
                OrderedRequests<String, Optional<byte[]>> objects = new OrderedRequests<>(
                        stores.getFirst().storage().requestLink(), names, name -> fetch(day, name))) {
            for (int i = 0; i < names.size(); i++) {
                byte[] bytes = objects.get(i).orElse(null);
                if (bytes == null) {
                    sound = false;
                    problems.accept(names.get(i) + " is damaged, or was merged just now: its events are missing");
                }
                for (String line :
                        bytes == null ? List.<String>of() : text(bytes).lines().toList()) {
                    lines.add(line);
                }
            }
            SortedLines.Cursor cursor = lines.cursor();
            for (String line = cursor.next(); line != null; line = cursor.next()) {
                visitor.event(Event.decode(line));
            }
        }
        return sound;
    }

    private static String text(byte[] object) throws IOException {
        try (GZIPInputStream in = new GZIPInputStream(new ByteArrayInputStream(object))) {
            return new String(in.readAllBytes(), US_ASCII);
        }
    }

    private Optional<byte[]> fetch(String day, String name) throws IOException {
        for (ArchiveStore store : objects(day).getOrDefault(name, List.of())) {
            try {
                byte[] bytes = store.storage().get(name);
                String _ = text(bytes);
                return Optional.of(bytes);
            } catch (NoSuchFileException | ObjectException | ZipException | EOFException e) {
                // Another store may have a sound copy.
            }
        }
        return Optional.empty();
    }

    /** Returns whether a day has several objects, of which not all come from {@link #rewrite}. */
    public boolean needsMerge(String day) {
        return objects(day).size() > 1 && !objects(day).keySet().stream().allMatch(name -> name.contains(MERGED));
    }

    /** Gives a store the objects of a day that it lacks. */
    public void complete(String day, ArchiveStore store) throws IOException {
        for (Map.Entry<String, List<ArchiveStore>> object : objects(day).entrySet()) {
            byte[] bytes = object.getValue().contains(store)
                    ? null
                    : fetch(day, object.getKey()).orElse(null);
            if (bytes != null) {
                store.storage().put(object.getKey(), bytes);
            }
        }
    }

    /**
     * Replaces the objects of a day in all stores with a few large ones. The caller holds the stores' prune locks.
     *
     * @param id a word that no other call has
     * @param change returns what stays of an event, or null
     */
    public void rewrite(String day, String id, Function<Event, @Nullable Event> change) throws IOException {
        StringBuilder text = new StringBuilder();
        int[] count = {0};
        boolean _ = read(day, event -> {
            Optional.ofNullable(change.apply(event))
                    .ifPresent(kept -> text.append(kept.encode()).append('\n'));
            if (text.length() >= OBJECT_CHARS) {
                put(name(day, MERGED + id + "." + count[0]++), text);
            }
        });
        put(name(day, MERGED + id + "." + count[0]), text);
        delete(day);
    }

    private void put(String name, StringBuilder text) throws IOException {
        byte[] bytes = compress(text);
        for (ArchiveStore store : text.isEmpty() ? List.<ArchiveStore>of() : stores) {
            store.storage().put(name, bytes);
        }
        text.setLength(0);
    }

    /** Deletes the objects of a day that were listed. */
    public void delete(String day) throws IOException {
        for (ArchiveStore store : stores) {
            store.storage().delete(objects(day).keySet());
        }
    }
}
