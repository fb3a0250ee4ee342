package org.scoutfs.app.tape;

import java.io.IOException;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.Iterator;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Objects;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import org.scoutfs.app.facts.Problem;
import org.scoutfs.archive.agent.ArchiveProgress;
import org.scoutfs.archive.store.ArchiveStore;
import org.scoutfs.archive.tape.Attachment;
import org.scoutfs.archive.tape.CartridgeRecord;
import org.scoutfs.archive.tape.CatalogOnTape;
import org.scoutfs.archive.tape.DeadCopies;
import org.scoutfs.archive.tape.JobFiles;
import org.scoutfs.archive.tape.JobReport;
import org.scoutfs.archive.tape.JobRunner;
import org.scoutfs.archive.tape.LibraryReport;
import org.scoutfs.archive.tape.TapeProgress;
import org.scoutfs.archive.tape.TapeSettings;
import org.scoutfs.archive.tape.TapeStores;
import org.scoutfs.common.output.Amounts;
import org.scoutfs.common.output.Columns;
import org.scoutfs.common.output.NamedValues;
import org.scoutfs.common.output.Output;
import org.scoutfs.common.output.Row;
import org.scoutfs.error.Counted;
import org.scoutfs.libc.ShownText;

/** What {@code scoutfs tape status --store} shows. It reads only the warm place. */
final class StoreRows {
    /** The number of most recent jobs that are shown even if they have ended. */
    private static final int LAST_JOBS = 5;

    private final ArchiveStore store;
    private final ArchiveProgress progress;
    private final TapeProgress tape;
    private final @Nullable LibraryReport library;
    private final long now;
    private final Output out;

    StoreRows(ArchiveStore store, ArchiveProgress progress, long nowSeconds, Output out) {
        this.store = store;
        this.progress = progress;
        this.tape = Objects.requireNonNull(TapeProgress.of(progress));
        this.library = tape.library();
        this.now = nowSeconds;
        this.out = out;
    }

    void show() throws IOException {
        out.row(summary(TapeStores.data(store).settings()));
        for (Problem problem : Problem.ofTapeStore(store, progress, now)) {
            out.row(NamedValues.shownAs("%s%s\n         %s\n"
                            .formatted(
                                    problem.urgent() ? "URGENT   " : "warning  ",
                                    ShownText.of(problem.what()),
                                    problem.advice()))
                    .text("kind", "problem")
                    .text("alert", problem.alert())
                    .flag("urgent", problem.urgent())
                    .text("what", problem.what())
                    .text("advice", problem.advice()));
        }
        if (library != null) {
            drives(library.drives());
        }
        cartridges();
        jobs();
    }

    private Row summary(TapeSettings settings) throws IOException {
        String last = CatalogOnTape.lastBarcode(store);
        StringBuilder text = new StringBuilder(ShownText.of(store.location()) + " " + Attachment.text(settings) + "\n");
        if (library != null) {
            LibraryReport.Queues queues = library.queues();
            text.append("to write: %s (%s)%s\nto recall: %s\nas reported %s ago\n"
                    .formatted(
                            Counted.of(queues.files(), "file"),
                            Amounts.bytes(queues.bytes()),
                            queues.dueSeconds() > now
                                    ? ", within " + Amounts.longDuration(queues.dueSeconds() - now)
                                    : "",
                            Counted.of(queues.recalls(), "file"),
                            since(tape.seconds())));
            library.stock().leftOut().forEach(sentence -> text.append(sentence).append('\n'));
        }
        text.append(last.isEmpty() ? "" : "written last, with the catalog: " + last + "\n");
        NamedValues row = NamedValues.shownAs(text.toString())
                .text("kind", "store")
                .text("store", store.location())
                .text("host", settings.host())
                .text("library", settings.library())
                .unsigned("batch_bytes", settings.limits().batchBytes())
                .unsigned("wait_seconds", settings.waitSeconds())
                .texts("drained", List.copyOf(settings.drained()))
                .text("written_last", last)
                .flag("served", library != null);
        return library == null
                ? row
                : row.unsigned("reported", tape.seconds())
                        .unsigned("waiting_files", library.queues().files())
                        .unsigned("waiting_bytes", library.queues().bytes())
                        .unsigned("waiting_recalls", library.queues().recalls())
                        .unsigned("free_cartridges", library.counts().free())
                        .texts("insert", library.stock().wanted())
                        .texts("left_out", library.stock().leftOut());
    }

    private void drives(List<LibraryReport.Drive> drives) {
        Iterator<String> lines = table(
                List.of("drive", "device", "state", "cartridge", "errors", "problem"),
                drives.stream()
                        .map(drive -> List.of(
                                drive.serial(),
                                drive.device(),
                                drive.use().replace('_', ' '),
                                drive.cartridge(),
                                Long.toString(drive.errors()),
                                Stream.concat(
                                                Stream.of(drive.why()),
                                                drive.alerts().stream().map(LibraryReport.Flag::text))
                                        .filter(text -> !text.isEmpty())
                                        .collect(Collectors.joining("; ")))));
        for (LibraryReport.Drive drive : drives) {
            out.row(NamedValues.shownAs(lines.next())
                    .text("kind", "drive")
                    .text("serial", drive.serial())
                    .text("device", drive.device())
                    .text("state", drive.use())
                    .text("barcode", drive.cartridge())
                    .unsigned("errors", drive.errors())
                    .flag("needs_cleaning", drive.needsCleaning())
                    .rows(
                            "alerts",
                            drive.alerts().stream()
                                    .map(flag -> NamedValues.shownAs("")
                                            .unsigned("flag", flag.number())
                                            .text("text", flag.text()))
                                    .toList())
                    .text("problem", drive.why()));
        }
    }

    private record Entry(
            String barcode,
            List<String> states,
            String where,
            long bytes,
            long needed,
            boolean counted,
            long errors,
            long verified,
            String problem) {
        /** Returns an amount of the cartridge's bytes for the table, where 0 must not stand for unknown. */
        String amount(long count) {
            return counted ? Amounts.bytes(count) : "unknown";
        }
    }

    private void cartridges() throws IOException {
        Map<String, String> places = whereByBarcode();
        String elsewhere = library == null || !library.problem().isEmpty() ? "unknown" : "absent";
        List<Entry> entries = new ArrayList<>();
        DeadCopies dead = TapeStores.deadCopies(store);
        for (CartridgeRecord record : TapeStores.data(store).cartridges().all()) {
            boolean empty = record.isEmpty() && record.state() == CartridgeRecord.State.OPEN;
            entries.add(new Entry(
                    record.barcode(),
                    empty ? List.of("empty") : record.words(),
                    places.getOrDefault(record.barcode(), elsewhere),
                    record.bytes(),
                    dead.neededBytes(record),
                    !record.is(CartridgeRecord.State.UNSEEN),
                    record.errors(),
                    record.verifiedSeconds(),
                    record.problem()));
        }
        for (String barcode : TapeStores.data(store).cartridges().damaged()) {
            entries.add(new Entry(
                    barcode,
                    List.of("suspect"),
                    places.getOrDefault(barcode, elsewhere),
                    0,
                    0,
                    false,
                    0,
                    0,
                    "its record is damaged"));
        }
        Iterator<String> lines = table(
                List.of("cartridge", "state", "where", "written", "needed", "errors", "verified", "problem"),
                entries.stream()
                        .map(entry -> List.of(
                                entry.barcode,
                                String.join(",", entry.states),
                                entry.where.replace('_', ' '),
                                entry.amount(entry.bytes),
                                entry.amount(entry.needed),
                                Long.toString(entry.errors),
                                entry.verified == 0 ? "never" : since(entry.verified) + " ago",
                                entry.problem)));
        for (Entry entry : entries) {
            places.remove(entry.barcode);
            out.row(NamedValues.shownAs(lines.next())
                    .text("kind", "cartridge")
                    .text("barcode", entry.barcode)
                    .text("state", entry.states.getFirst())
                    .text("where", entry.where)
                    .unsigned("bytes", entry.bytes)
                    .unsigned("needed_bytes", entry.needed)
                    .unsigned("errors", entry.errors)
                    .unsigned("verified", entry.verified)
                    .text("problem", entry.problem)
                    .texts("states", entry.states));
        }
        if (!places.isEmpty()) {
            out.decoration("\nthe library also has " + Counted.of(places.size(), "cartridge")
                    + " that this store does not know\n");
        }
    }

    /** Returns where each cartridge is, by barcode. */
    private Map<String, String> whereByBarcode() {
        Map<String, String> places = new HashMap<>();
        if (library != null) {
            library.stock().present().forEach(barcode -> places.put(barcode, "slot"));
            library.stock().inMailSlots().forEach(barcode -> places.put(barcode, "mail_slot"));
            library.drives().forEach(drive -> places.put(drive.cartridge(), "drive"));
            library.stock().stuck().forEach(barcode -> places.put(barcode, "stuck"));
            library.stock().wanted().forEach(barcode -> places.putIfAbsent(barcode, "wanted"));
            places.remove("");
        }
        return places;
    }

    private void jobs() throws IOException {
        List<JobFiles.Job> all = new JobFiles(store.storage()).jobs();
        List<JobFiles.Job> jobs = IntStream.range(0, all.size())
                .filter(i -> i >= all.size() - LAST_JOBS || state(all.get(i)).matches("waiting|running"))
                .mapToObj(all::get)
                .toList();
        Iterator<String> lines = table(
                List.of("job", "requested", "state", ""),
                jobs.stream()
                        .map(job -> List.of(
                                job.request().text(),
                                since(job.request().seconds()) + " ago",
                                state(job),
                                detail(job))));
        for (JobFiles.Job job : jobs) {
            out.row(NamedValues.shownAs(lines.next())
                    .text("kind", "job")
                    .text("job", job.request().kind())
                    .texts("arguments", job.request().arguments())
                    .unsigned("requested", job.request().seconds())
                    .text("state", state(job))
                    .text("detail", detail(job)));
        }
    }

    private String state(JobFiles.Job job) {
        JobReport report = job.report();
        if (report == null) {
            return job.cancelled() || now - job.request().seconds() > JobRunner.EXPIRY_SECONDS ? "stopped" : "waiting";
        }
        return !report.isFinal() && progress.agent() != ArchiveProgress.Agent.RUNNING
                ? "stopped"
                : report.state().name().toLowerCase(Locale.ROOT);
    }

    private static String detail(JobFiles.Job job) {
        JobReport report = job.report();
        return report == null ? "" : report.isFinal() ? report.failure() : report.progress();
    }

    /** Shows the heading of a table if it has rows, and returns the formatted lines of the rows. */
    private Iterator<String> table(List<String> heading, Stream<List<String>> rows) {
        List<String> lines = Columns.leftAligned(Stream.concat(Stream.of(heading), rows)
                .map(row -> row.stream().map(ShownText::of).toList())
                .toList());
        if (lines.size() > 1) {
            out.decoration("\n" + lines.getFirst() + "\n");
        }
        return lines.stream().skip(1).map(line -> line + "\n").iterator();
    }

    private String since(long seconds) {
        return Amounts.longDuration(Math.max(0, now - seconds));
    }
}
