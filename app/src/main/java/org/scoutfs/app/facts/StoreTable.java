package org.scoutfs.app.facts;

import java.util.ArrayList;
import java.util.Collections;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Locale;
import java.util.Objects;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.function.Function;
import java.util.stream.Stream;
import org.scoutfs.archive.agent.ArchiveBacklog;
import org.scoutfs.archive.agent.ArchiveProgress;
import org.scoutfs.archive.agent.StrandedFiles;
import org.scoutfs.archive.backend.StorageKinds;
import org.scoutfs.archive.store.KnownStore;
import org.scoutfs.archive.tape.LibraryReport;
import org.scoutfs.archive.tape.TapeProgress;
import org.scoutfs.common.output.Amounts;
import org.scoutfs.common.output.Columns;
import org.scoutfs.error.Counted;
import org.scoutfs.libc.ShownText;

/**
 * The stores of one volume as a table, which {@code status}, {@code top} and the page show. It has no error texts, so
 * everybody may see it.
 *
 * @param mountPoint that of the volume; empty for stores that no volume of this host lists
 * @param rows a cell for each of the {@link #HEADINGS}
 * @param notes sentences on what the cells have no room for, and on why a cell is not known
 */
public record StoreTable(String mountPoint, List<List<String>> rows, List<String> notes) {
    public static final List<String> HEADINGS =
            List.of("Store", "State", "Not archived", "Agent", "Holds", "Room", "Verified", "Reached by", "Place");

    public static final String UNKNOWN = "not known";

    static List<StoreTable> of(ArchiveStatus poll) {
        SortedMap<String, StoreTable> tables = new TreeMap<>();
        Function<String, StoreTable> tableOf = mountPoint -> tables.computeIfAbsent(
                mountPoint, _ -> new StoreTable(mountPoint, new ArrayList<>(), new ArrayList<>()));
        for (StoreFacts store : poll.stores()) {
            StoreFacts.Owner owner = store.owner();
            tableOf.apply(owner == null ? "" : owner.mountPoint()).add(store, poll.seconds());
        }
        for (Fact<VolumeArchive> fact : poll.volumes().values()) {
            fact.ifKnown(volume -> {
                if (volume.stranded() != null) {
                    tableOf.apply(volume.mountPoint()).addUnused(volume, poll.stores());
                }
            });
        }
        return tables.values().stream().filter(table -> !table.rows.isEmpty()).toList();
    }

    private void add(StoreFacts store, long now) {
        StoreFacts.Owner owner = store.owner();
        List<String> row = new ArrayList<>(
                owner == null
                        ? List.of("-", "-")
                        : List.of(store.name(), owner.store().state().word()));
        Set<String> causes = new LinkedHashSet<>();
        for (Fact<String> cell : List.of(
                store.backlogText(),
                agent(store),
                holds(store),
                room(store),
                store.verifiedSeconds().map(time -> time == 0 ? "never" : ago(time, now)),
                hosts(store))) {
            Unanswered cause = cell.cause();
            if (cause != null) {
                causes.add(cause.text());
            }
            row.add(Objects.requireNonNullElse(cell.orNull(), UNKNOWN));
        }
        row.add(store.path());
        rows.add(row);
        Stream<String> remarks = Stream.of(
                store.retirementText(now),
                oldest(store, now),
                store.coldText(now),
                store.condemnedText(),
                Objects.requireNonNullElse(store.daysUntilFull(), Long.MAX_VALUE) > 365
                        ? ""
                        : "it is full in about " + Counted.of(Objects.requireNonNull(store.daysUntilFull()), "day")
                                + " if it grows as in the last month",
                Objects.requireNonNullElse(
                        store.progress()
                                .map(known -> known.reports().catalog().progress())
                                .orNull(),
                        ""));
        Stream.concat(remarks, causes.stream())
                .filter(text -> !text.isEmpty())
                .forEach(text -> notes.add(store.name() + ": " + text));
    }

    /** Adds the stores that are lost, and the retired ones that are needed again. */
    private void addUnused(VolumeArchive volume, List<StoreFacts> shown) {
        for (KnownStore store : volume.settings().stores()) {
            boolean done = store.state() == KnownStore.State.RETIRED
                    && !volume.settings().isNeededAgain(store);
            StoreFacts.Owner owner = new StoreFacts.Owner(mountPoint, store);
            if (!store.state().isUsable() && !done && shown.stream().noneMatch(other -> owner.equals(other.owner()))) {
                List<String> row = new ArrayList<>(Collections.nCopies(HEADINGS.size() - 1, "-"));
                row.set(0, store.name());
                row.set(1, store.state().word());
                row.add(StorageKinds.withoutOptions(store.place()));
                rows.add(row);
            }
        }
        StrandedFiles stranded = Objects.requireNonNull(volume.stranded());
        if (stranded.count() > 0) {
            notes.add(Counted.of(stranded.count(), "released file is", "released files are")
                    + " only in stores that are no longer used; see 'scoutfs status --long'");
        }
    }

    private static Fact<String> agent(StoreFacts store) {
        String host = Objects.requireNonNullElse(
                store.hosts().map(StoreHosts::archiver).orNull(), "");
        return store.progress()
                .map(progress -> progress.agent() != ArchiveProgress.Agent.RUNNING
                        ? "none"
                        : host.isEmpty() ? "running" : "on " + host);
    }

    private static Fact<String> holds(StoreFacts store) {
        return store.progress()
                .flatMap(progress -> TapeProgress.of(progress) != null
                        ? library(progress)
                                .map(library -> Amounts.bytes(library.counts().bytes()))
                        : store.holdsBytes().map(Amounts::bytes));
    }

    private static Fact<String> room(StoreFacts store) {
        return store.progress()
                .flatMap(progress -> TapeProgress.of(progress) != null
                        ? library(progress)
                                .map(library -> Counted.of(library.counts().free(), "cartridge"))
                        : store.space().map(space -> Amounts.bytes(space.roomBytes())));
    }

    private static Fact<LibraryReport> library(ArchiveProgress progress) {
        LibraryReport library =
                Objects.requireNonNull(TapeProgress.of(progress)).library();
        return library == null ? Fact.unavailable("no agent reports on the tape drives") : new Fact.Known<>(library);
    }

    private static Fact<String> hosts(StoreFacts store) {
        return store.hosts().flatMap(StoreHosts::reaching).map(reaching -> {
            Set<String> others = new TreeSet<>(store.faults().keySet());
            others.removeAll(reaching);
            return reaching.isEmpty()
                    ? "no host"
                    : StoreHosts.named(reaching) + (others.isEmpty() ? "" : "; not " + StoreHosts.named(others));
        });
    }

    private static String oldest(StoreFacts store, long now) {
        ArchiveBacklog backlog = store.backlog().orNull();
        return backlog == null || backlog.oldestSeconds() == 0
                ? ""
                : "the oldest file that it lacks was changed " + ago(backlog.oldestSeconds(), now);
    }

    private static String ago(long seconds, long now) {
        return Amounts.longDuration(now - seconds) + " ago";
    }

    /** Returns the headings, the rows and the notes for a terminal. */
    public List<String> lines() {
        List<String> lines = new ArrayList<>(Columns.leftAligned(Stream.concat(
                        Stream.of(HEADINGS.stream()
                                .map(text -> text.toUpperCase(Locale.ROOT))
                                .toList()),
                        rows.stream().map(row -> row.stream().map(ShownText::of).toList()))
                .toList()));
        notes.forEach(note -> lines.add("  " + ShownText.of(note)));
        return lines;
    }
}
