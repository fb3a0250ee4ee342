package org.scoutfs.archive.upkeep;

import java.io.IOException;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Comparator;
import java.util.List;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.function.Function;
import java.util.stream.Collectors;
import java.util.stream.LongStream;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import org.scoutfs.archive.Event;
import org.scoutfs.archive.backend.Fields;
import org.scoutfs.archive.hosts.ArchiveContext;
import org.scoutfs.archive.store.ArchiveStore;
import org.scoutfs.archive.store.Ownership;

/**
 * What a {@link Census} has counted: the object {@code upkeep/report}. All bytes are sizes of files, except those on
 * disk.
 *
 * @param seconds the Unix time at which the count began
 * @param stores the names of the stores that were counted, in the order of their figures in each row
 * @param verified for each of them, the Unix time at which its last complete verification began; 0 if it had none
 * @param gap why something is not counted; empty if all is
 */
public record Report(long seconds, List<String> stores, List<Long> verified, String gap, SortedMap<Key, long[]> rows) {
    public static final String OBJECT = "upkeep/report";

    /** The indexes of the figures in a row. */
    public static final int FILES = 0;

    public static final int BYTES = 1;
    public static final int DISK_BYTES = 2;
    public static final int PAST_BYTES = 3;

    /** What was first archived in the last {@link #NEW_DAYS}. */
    public static final int NEW_BYTES = 4;

    public static final int COPIES = 5;
    public static final int WANTED_COPIES = 6;
    public static final int LACKING_FILES = 7;
    public static final int MISPLACED_FILES = 8;

    /** From here on, each store has the bytes of present files, and then those of the past. */
    private static final int STORES = 9;

    public static final int NEW_DAYS = 30;

    /** @param directory from the root of the volume; users' text */
    public record Key(long owner, long project, String directory) implements Comparable<Key> {
        private static final Comparator<Key> ORDER = Comparator.comparingLong(Key::owner)
                .thenComparing(Key::project, Long::compareUnsigned)
                .thenComparing(Key::directory);

        @Override
        public int compareTo(Key other) {
            return ORDER.compare(this, other);
        }
    }

    /** Returns the index of the bytes that the store with some index has of present files, or of the past. */
    public static int inStore(int store, boolean past) {
        return STORES + 2 * store + (past ? 1 : 0);
    }

    /** Returns the figures of a row, which is added if it is new. */
    long[] row(Key key) {
        return rows.computeIfAbsent(key, _ -> new long[inStore(stores.size(), false)]);
    }

    /** Returns this report with the rows added up that get the same key. Those that get none are left out. */
    public Report grouped(Function<Key, @Nullable Key> group) {
        Report sums = new Report(seconds, stores, verified, gap, new TreeMap<>());
        rows.forEach((key, figures) -> {
            Key to = group.apply(key);
            long[] sum = to == null ? new long[0] : sums.row(to);
            Arrays.setAll(sum, i -> plus(sum[i], figures[i]));
        });
        return sums;
    }

    /** A few sparse files can be larger than any number. */
    static long plus(long one, long other) {
        return one + other < 0 ? Long.MAX_VALUE : one + other;
    }

    /** Returns the sum of one figure over all rows. */
    public long total(int figure) {
        return rows.values().stream().mapToLong(row -> row[figure]).reduce(0, Report::plus);
    }

    public byte[] encode() {
        List<String> lines = new ArrayList<>();
        rows.forEach((key, figures) -> lines.add(key.owner + " " + key.project + " "
                + LongStream.of(figures).mapToObj(Long::toString).collect(Collectors.joining(",")) + " "
                + Event.escape(key.directory)));
        return new Fields()
                .with("time", seconds)
                .with("gap", gap)
                .withList("store", stores)
                .withList("verified", verified.stream().map(Object::toString).toList())
                .withList("row", lines)
                .encode();
    }

    public static Report decode(Fields fields) {
        Report report = new Report(
                fields.number("time"),
                fields.list("store"),
                fields.list("verified").stream().map(Long::valueOf).toList(),
                fields.text("gap"),
                new TreeMap<>());
        for (String line : fields.list("row")) {
            String[] words = line.split(" ", 4);
            report.rows.put(
                    new Key(Long.parseLong(words[0]), Long.parseLong(words[1]), Event.unescape(words[3])),
                    Stream.of(words[2].split(",", -1))
                            .mapToLong(Long::parseLong)
                            .toArray());
        }
        return report;
    }

    /** Returns the latest report that a store of the volume has; null if none that answers has one. */
    public static @Nullable Report saved(ArchiveContext context) throws IOException {
        Report latest = null;
        for (ArchiveStore store : context.stores().answering()) {
            Fields fields = Ownership.isOwner(context.volume(), store) ? Fields.read(store.storage(), OBJECT) : null;
            if (fields != null && (latest == null || fields.number("time") > latest.seconds)) {
                latest = decode(fields);
            }
        }
        return latest;
    }
}
