package org.scoutfs.app.archive;

import java.io.IOException;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;
import org.scoutfs.archive.LocalTimes;
import org.scoutfs.archive.hosts.ArchiveContext;
import org.scoutfs.archive.store.ArchiveStore;
import org.scoutfs.archive.store.Trend;
import org.scoutfs.archive.upkeep.Report;
import org.scoutfs.archive.volume.Volume;
import org.scoutfs.common.output.Amounts;
import org.scoutfs.common.output.Columns;
import org.scoutfs.common.output.Output;
import org.scoutfs.error.FsException;
import org.scoutfs.libc.Accounts;
import org.scoutfs.libc.ShownText;

/** Puts a {@link Report} into the rows of {@code scoutfs archive report}. Not thread-safe. */
final class ReportRows {
    private static final String UNKNOWN = "-";

    private final Report report;
    private final long now;

    /** By the names of the stores, and the empty text for the data device. Users get none. */
    private final Map<String, Room> rooms = new LinkedHashMap<>();

    /** What the rows are for. */
    enum By {
        OWNER,
        PROJECT,
        DIRECTORY,
        STORE
    }

    /** How full a place is. What is not known is null. */
    private record Room(
            @Nullable Long holds,
            @Nullable Long free,
            @Nullable Long growth,
            @Nullable Long days) {
        static final Room NONE = new Room(null, null, null, null);
    }

    /** One value of a row: a text, a number, or null. An empty heading keeps it out of the table. */
    private record Cell(
            String heading, String field, @Nullable Object value, String shown) {
        static Cell bytes(String heading, String field, @Nullable Long bytes) {
            String shown = bytes == null ? UNKNOWN : (bytes < 0 ? "-" : "") + Amounts.bytes(Math.abs(bytes));
            return new Cell(heading, field, bytes, shown);
        }

        static Cell count(String heading, String field, @Nullable Long count) {
            return new Cell(heading, field, count, count == null ? UNKNOWN : String.format(Locale.ROOT, "%,d", count));
        }

        static Cell text(String heading, String field, String text) {
            return new Cell(heading, field, text, ShownText.of(text));
        }
    }

    ReportRows(Report report, long now) {
        this.report = report;
        this.now = now;
    }

    /** Reads how full the stores and the data device are, which is the same for any directory. */
    void addRoom(ArchiveContext context) throws FsException, IOException {
        Trend longest = Trend.NONE;
        for (ArchiveStore store : context.stores().answering()) {
            Trend trend = Trend.read(store.storage());
            Trend.Point last = trend.last();
            ArchiveStore.Space space = store.space();
            longest = trend.points().size() > longest.points().size() ? trend : longest;
            rooms.put(
                    context.stores().name(store.id()),
                    new Room(
                            last == null ? null : last.holdsBytes(),
                            space == null ? null : space.roomBytes(),
                            trend.growth(Trend.Point::holdsBytes),
                            space == null ? null : trend.daysUntilFull(Trend.Point::holdsBytes, space.roomBytes())));
        }
        Volume.Space disk = context.volume().space();
        rooms.put(
                "",
                new Room(
                        disk.totalBytes() - disk.freeBytes(),
                        disk.freeBytes(),
                        longest.growth(Trend.Point::diskBytes),
                        longest.daysUntilFull(Trend.Point::diskBytes, disk.freeBytes())));
    }

    void show(By by, Output out) {
        out.decoration("Counted at " + LocalTimes.text(report.seconds()) + ", "
                + Amounts.longDuration(now - report.seconds()) + " ago.\n\n");
        List<List<Cell>> rows = by == By.STORE ? ofStores() : ofFiles(by);
        for (List<Cell> row : rows) {
            out.row(to -> {
                for (Cell cell : row) {
                    switch (cell.value) {
                        case null -> to.unknown(cell.field);
                        case Long number -> to.signed(cell.field, number);
                        default -> to.text(cell.field, cell.value.toString());
                    }
                }
                to.signed("time", report.seconds());
            });
        }
        out.decoration(table(rows));
        if (by != By.STORE && !rooms.isEmpty()) {
            out.decoration("\n" + table(ofStores()));
        }
    }

    private static String table(List<List<Cell>> rows) {
        if (rows.isEmpty()) {
            return "There are no files.\n";
        }
        List<List<String>> lines = new ArrayList<>(List.of(shown(rows.getFirst(), Cell::heading)));
        rows.forEach(row -> lines.add(shown(row, Cell::shown)));
        return String.join("\n", Columns.leftAligned(lines)) + "\n";
    }

    private static List<String> shown(List<Cell> row, Function<Cell, String> text) {
        return row.stream().filter(cell -> !cell.heading.isEmpty()).map(text).toList();
    }

    private List<List<Cell>> ofFiles(By by) {
        List<List<Cell>> rows = new ArrayList<>();
        report.grouped(key -> new Report.Key(
                        by == By.OWNER ? key.owner() : 0,
                        by == By.PROJECT ? key.project() : 0,
                        by == By.DIRECTORY ? key.directory() : ""))
                .rows()
                .forEach((key, sums) -> {
                    List<Cell> row = new ArrayList<>(
                            switch (by) {
                                case OWNER ->
                                    List.of(
                                            Cell.text("OWNER", "owner", Accounts.USERS.name((int) key.owner())),
                                            Cell.count("", "uid", key.owner()));
                                case PROJECT ->
                                    List.of(Cell.text("PROJECT", "project", Long.toUnsignedString(key.project())));
                                default ->
                                    List.of(Cell.text(
                                            "DIRECTORY",
                                            "directory",
                                            key.directory().isEmpty() ? "/" : key.directory()));
                            });
                    addSums(sums, row);
                    rows.add(row);
                });
        return rows;
    }

    private void addSums(long[] sums, List<Cell> row) {
        row.add(Cell.count("FILES", "files", sums[Report.FILES]));
        row.add(Cell.bytes("SIZE", "bytes", sums[Report.BYTES]));
        row.add(Cell.bytes("ON DISK", "disk_bytes", sums[Report.DISK_BYTES]));
        row.add(Cell.bytes("PAST", "past_bytes", sums[Report.PAST_BYTES]));
        row.add(Cell.bytes("NEW", "new_bytes", sums[Report.NEW_BYTES]));
        Long verified = null;
        for (int i = 0; i < report.stores().size(); i++) {
            String name = report.stores().get(i);
            long past = sums[Report.inStore(i, true)];
            long all = sums[Report.inStore(i, false)] + past;
            row.add(Cell.bytes("IN " + name, "bytes_in_" + name, all));
            row.add(Cell.bytes("", "past_bytes_in_" + name, past));
            long seconds = report.verified().get(i);
            verified = all == 0 || verified != null && verified < seconds ? verified : Long.valueOf(seconds);
        }
        String copies = String.format(Locale.ROOT, "%,d of %,d", sums[Report.COPIES], sums[Report.WANTED_COPIES]);
        row.add(new Cell("COPIES", "copies", sums[Report.COPIES], copies));
        row.add(Cell.count("", "wanted_copies", sums[Report.WANTED_COPIES]));
        row.add(Cell.count("LACKING", "lacking_files", sums[Report.LACKING_FILES]));
        row.add(Cell.count("MISPLACED", "misplaced_files", sums[Report.MISPLACED_FILES]));
        row.add(verified(verified));
    }

    private Cell verified(@Nullable Long seconds) {
        String shown =
                seconds == null ? UNKNOWN : seconds == 0 ? "never" : Amounts.longDuration(now - seconds) + " ago";
        return new Cell("VERIFIED", "verified", seconds, shown);
    }

    private List<List<Cell>> ofStores() {
        List<List<Cell>> rows = new ArrayList<>(List.of(place("", report.total(Report.DISK_BYTES), null, null)));
        for (int i = 0; i < report.stores().size(); i++) {
            long present = report.total(Report.inStore(i, false));
            rows.add(place(
                    report.stores().get(i),
                    present,
                    report.total(Report.inStore(i, true)),
                    report.verified().get(i)));
        }
        return rows;
    }

    private List<Cell> place(String name, long present, @Nullable Long past, @Nullable Long verified) {
        Room room = rooms.getOrDefault(name, Room.NONE);
        return List.of(
                Cell.text("STORE", "store", name.isEmpty() ? "(disk)" : name),
                Cell.bytes("FILES", "bytes", present),
                Cell.bytes("PAST", "past_bytes", past),
                verified(verified),
                Cell.bytes("HOLDS", "holds_bytes", room.holds),
                Cell.bytes("ROOM", "room_bytes", room.free),
                Cell.bytes("GROWTH A DAY", "growth_bytes_per_day", room.growth),
                Cell.count("DAYS UNTIL FULL", "days_until_full", room.days));
    }
}
