package org.scoutfs.app.tape;

import java.io.IOException;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.function.UnaryOperator;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import org.scoutfs.app.facts.Problem;
import org.scoutfs.archive.agent.ArchiveProgress;
import org.scoutfs.archive.store.ArchiveStore;
import org.scoutfs.archive.tape.Attachment;
import org.scoutfs.archive.tape.CartridgeRecord;
import org.scoutfs.archive.tape.CartridgeRecords;
import org.scoutfs.archive.tape.CatalogOnTape;
import org.scoutfs.archive.tape.DeadCopies;
import org.scoutfs.archive.tape.JobFiles;
import org.scoutfs.archive.tape.JobReport;
import org.scoutfs.archive.tape.JobRequest;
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
            table(
                    "drive",
                    List.of("device", "state", "cartridge", "errors", "problem"),
                    library.drives().stream().map(StoreRows::drive).toList());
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

    private static Line drive(LibraryReport.Drive drive) {
        String problems = Stream.concat(
                        Stream.of(drive.why()), drive.alerts().stream().map(LibraryReport.Flag::text))
                .filter(text -> !text.isEmpty())
                .collect(Collectors.joining("; "));
        return new Line(
                List.of(
                        drive.serial(),
                        drive.device(),
                        drive.use().replace('_', ' '),
                        drive.cartridge(),
                        Long.toString(drive.errors()),
                        problems),
                row -> row.text("serial", drive.serial())
                        .text("device", drive.device())
                        .text("state", drive.use())
                        .text("barcode", drive.cartridge())
                        .unsigned("errors", drive.errors())
                        .flag("needs_cleaning", drive.needsCleaning())
                        .rows(
                                "alerts",
                                drive.alerts().stream()
                                        .map(flag -> StatusRows.alert(flag.number(), flag.text()))
                                        .toList())
                        .text("problem", drive.why()));
    }

    /** One line of a table, with what it adds to the row for JSON. */
    private record Line(List<String> cells, UnaryOperator<NamedValues> fields) {}

    private void cartridges() throws IOException {
        Map<String, String> places = whereByBarcode();
        String elsewhere = library == null || !library.problem().isEmpty() ? "unknown" : "absent";
        CartridgeRecords records = TapeStores.data(store).cartridges();
        DeadCopies dead = TapeStores.deadCopies(store);
        List<CartridgeRecord> all = new ArrayList<>(records.all());
        Set<String> damaged = records.damaged();
        damaged.forEach(barcode -> all.add(CartridgeRecord.inPlaceOfDamaged(barcode)));
        List<Line> lines = new ArrayList<>();
        for (CartridgeRecord record : all) {
            String where = Objects.requireNonNullElse(places.remove(record.barcode()), elsewhere);
            boolean counted = !record.is(CartridgeRecord.State.UNSEEN) && !damaged.contains(record.barcode());
            lines.add(cartridge(record, where, dead.neededBytes(record), counted));
        }
        table("cartridge", List.of("state", "where", "written", "needed", "errors", "verified", "problem"), lines);
        if (!places.isEmpty()) {
            out.decoration("\nthe library also has " + Counted.of(places.size(), "cartridge")
                    + " that this store does not know\n");
        }
    }

    /** @param counted whether the amounts are known. In the table, 0 must not stand for unknown */
    private Line cartridge(CartridgeRecord record, String where, long needed, boolean counted) {
        List<String> states =
                record.isEmpty() && record.is(CartridgeRecord.State.OPEN) ? List.of("empty") : record.words();
        long verified = record.verifiedSeconds();
        return new Line(
                List.of(
                        record.barcode(),
                        String.join(",", states),
                        where.replace('_', ' '),
                        counted ? Amounts.bytes(record.bytes()) : "unknown",
                        counted ? Amounts.bytes(needed) : "unknown",
                        Long.toString(record.errors()),
                        verified == 0 ? "never" : since(verified) + " ago",
                        record.problem()),
                row -> row.text("barcode", record.barcode())
                        .text("state", states.getFirst())
                        .text("where", where)
                        .unsigned("bytes", record.bytes())
                        .unsigned("needed_bytes", needed)
                        .unsigned("errors", record.errors())
                        .unsigned("verified", verified)
                        .text("problem", record.problem())
                        .texts("states", states));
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
        List<Line> lines = IntStream.range(0, all.size())
                .filter(i -> i >= all.size() - LAST_JOBS || state(all.get(i)).matches("waiting|running"))
                .mapToObj(i -> job(all.get(i)))
                .toList();
        table("job", List.of("requested", "state", ""), lines);
    }

    private Line job(JobFiles.Job job) {
        JobRequest request = job.request();
        JobReport report = job.report();
        String detail = report == null ? "" : report.isFinal() ? report.failure() : report.progress();
        return new Line(
                List.of(request.text(), since(request.seconds()) + " ago", state(job), detail),
                row -> row.text("job", request.kind())
                        .texts("arguments", request.arguments())
                        .unsigned("requested", request.seconds())
                        .text("state", state(job))
                        .text("detail", detail));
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

    /** Shows a table unless it is empty. The kind of its rows heads the first column. */
    private void table(String kind, List<String> columns, List<Line> lines) {
        List<String> heading = Stream.concat(Stream.of(kind), columns.stream()).toList();
        List<String> texts = Columns.leftAligned(
                Stream.concat(Stream.of(heading), lines.stream().map(Line::cells))
                        .map(row -> row.stream().map(ShownText::of).toList())
                        .toList());
        out.decoration(lines.isEmpty() ? "" : "\n" + texts.getFirst() + "\n");
        for (int i = 0; i < lines.size(); i++) {
            out.row(lines.get(i)
                    .fields
                    .apply(NamedValues.shownAs(texts.get(i + 1) + "\n").text("kind", kind)));
        }
    }

    private String since(long seconds) {
        return Amounts.longDuration(Math.max(0, now - seconds));
    }
}
