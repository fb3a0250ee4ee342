package org.scoutfs.app.status;

import java.io.IOException;
import java.io.InputStream;
import java.io.UncheckedIOException;
import java.nio.charset.StandardCharsets;
import java.security.MessageDigest;
import java.security.NoSuchAlgorithmException;
import java.time.Instant;
import java.time.ZoneId;
import java.time.format.DateTimeFormatter;
import java.util.Base64;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Objects;
import org.jspecify.annotations.Nullable;
import org.scoutfs.app.facts.ArchiveFigures;
import org.scoutfs.app.facts.Problem;
import org.scoutfs.app.facts.StoreTable;
import org.scoutfs.app.status.Overview.Space;
import org.scoutfs.common.output.Amounts;
import org.scoutfs.error.Counted;

/** A snapshot as one page of HTML that needs nothing else: style and script are in it. */
final class StatusPage {
    private static final String STYLE = resource("status.css");
    private static final String SCRIPT = resource("status.js");
    private static final DateTimeFormatter TIME = DateTimeFormatter.ofPattern("HH:mm:ss", Locale.ROOT);

    /** Nothing but the page's own style and script is used, whatever got into it. */
    static final String POLICY = "default-src 'none'; style-src '" + hash(STYLE) + "'; script-src '" + hash(SCRIPT)
            + "'; connect-src 'self'; img-src data:; base-uri 'none'; form-action 'none'; frame-ancestors 'none'";

    private final Html page = new Html();
    private final Watch.Snapshot snapshot;
    private final Overview overview;

    private StatusPage(Watch.Snapshot snapshot) {
        this.snapshot = snapshot;
        this.overview = snapshot.overview();
    }

    static String of(Watch.Snapshot snapshot) {
        return new StatusPage(snapshot).write();
    }

    private String write() {
        page.add("""
            <!DOCTYPE html>
            <html lang="en"><head><meta charset="utf-8"><title>{} - {}</title>\
            <meta name="viewport" content="width=device-width, initial-scale=1">\
            <meta name="color-scheme" content="light dark"><link rel="icon" href=\"\
            """, overview.summary(), overview.host());
        page.add(icon()).add("\"><style>").add(STYLE);
        page.add(
                """
                </style></head><body><header><h1><bdi>{}</bdi></h1><p id="state" role="status" class="{}">{}</p>\
                <p id="time">As of <time>{}</time></p>\
                <button id="pause" type="button" hidden>Pause updates</button></header><main>\
                """,
                overview.host(),
                overview.levelWord(),
                overview.summary(),
                TIME.format(Instant.ofEpochSecond(overview.seconds()).atZone(ZoneId.systemDefault())));
        problems();
        overview.volumes().forEach(this::volume);
        overview.archives().tables().forEach(this::stores);
        page.add("</main><footer><p>The same in a terminal: <code>scoutfs status</code></p></footer><script>")
                .add(SCRIPT)
                .add("</script></body></html>\n");
        return page.toString();
    }

    /** A dot in the browser's tab. */
    private String icon() {
        String colour = switch (overview.level()) {
            case FINE -> "2b8a3e";
            case WARNING -> "d9820b";
            case URGENT -> "c92a2a";
            case NOTHING -> "868e96";
        };
        return "data:image/svg+xml,%3Csvg xmlns='http://www.w3.org/2000/svg' viewBox='0 0 8 8'%3E%3Ccircle cx='4'"
                + " cy='4' r='4' fill='%23" + colour + "'/%3E%3C/svg%3E";
    }

    private void problems() {
        if (overview.problems().isEmpty()) {
            return;
        }
        page.add("<section aria-labelledby=\"problems\"><h2 id=\"problems\">Problems</h2><ul class=\"problems\">");
        for (Problem problem : overview.problems()) {
            page.add(
                    """
                    <li class="{}"><h3>{}: {}</h3><p class="where"><strong>Where:</strong> <bdi>{}</bdi></p>\
                    <p><strong>What to do:</strong> {}</p>\
                    <p class="small">More under {} in <code>man 7 scoutfs-metrics</code></p></li>\
                    """,
                    problem.urgent() ? "urgent" : "warning",
                    problem.urgent() ? "Urgent" : "Warning",
                    problem.what(),
                    problem.where(),
                    problem.advice(),
                    problem.alert());
        }
        page.add("</ul></section>");
    }

    private void volume(Overview.Volume volume) {
        String id = "v" + volume.fsid();
        page.add("<section aria-labelledby=\"{}\"><h2 id=\"{}\">", id, id);
        String separator = "";
        for (String mountPoint : volume.mountPoints()) {
            page.add("{}<bdi>{}</bdi>", separator, mountPoint);
            separator = ", ";
        }
        page.add("</h2><p class=\"small\">Volume {}, ", volume.fsid());
        if (volume.leader().isEmpty()) {
            page.add("<strong>no leader</strong>");
        } else {
            page.add("led by {}", volume.leader());
        }
        page.add("{}", volume.isExclusive() ? ", mounted exclusively" : "");
        volume.fileLocks().forEach(words -> page.add("; {}", words));
        page.add("</p><div class=\"tiles\">");
        space("Data", volume.data());
        space("Metadata", volume.metadata());
        Map<History.Flow, List<Double>> rates = snapshot.rates().getOrDefault(volume.fsid(), Map.of());
        chart("Operations", rates, History.Flow.OPERATIONS);
        chart("Read", rates, History.Flow.READ);
        chart("Written", rates, History.Flow.WRITTEN);
        page.add("</div>");
        ArchiveFigures archive = volume.archive();
        if (archive != null) {
            contents(archive, volume.waiters());
            TrendCharts.draw(page, archive, overview.seconds());
        }
        mounts(volume);
        page.add("</section>");
    }

    private void contents(ArchiveFigures archive, List<SpaceWaiters> waiters) {
        page.add("<div class=\"contents\"><h3>Contents</h3><p>{}</p>", sentence(archive.contentsText()));
        page.add("<p>{}</p>", sentence(archive.flowText()));
        waiters.forEach(mount -> page.add("<p><bdi>{}</bdi></p>", sentence(mount.words())));
        page.add("</div>");
    }

    private void chart(String heading, Map<History.Flow, List<Double>> rates, History.Flow flow) {
        Chart.draw(
                page,
                heading,
                rates.getOrDefault(flow, List.of()),
                flow == History.Flow.OPERATIONS ? Amounts::number : Amounts::bytes,
                overview.seconds());
    }

    private void space(String heading, @Nullable Space space) {
        page.add("<div class=\"tile\"><h3>{}</h3>", heading);
        if (space == null) {
            page.add("<p>The metadata device does not answer.</p></div>");
            return;
        }
        long reserve = Math.min(space.reserve(), space.free());
        double used = space.percent(space.used());
        double reserved = space.percent(reserve);
        page.add(
                """
                <p><strong>{}</strong> used</p>\
                <svg aria-hidden="true" viewBox="0 0 100 8" preserveAspectRatio="none" class="bar">\
                <rect class="all" width="100" height="8"/><rect class="{}" width="{}" height="8"/>\
                <rect class="reserve" x="{}" width="{}" height="8"/></svg>\
                <p class="small">{} of {} free\
                """,
                Html.amount(Amounts.percent(used)),
                used + reserved > 95 ? "used low" : "used",
                decimals(used),
                decimals(100 - reserved),
                decimals(reserved),
                Html.amount(Amounts.bytes(space.free())),
                Html.amount(Amounts.bytes(space.size())));
        if (space.reserve() != 0) {
            page.add(", of which {} are reserved", Html.amount(Amounts.bytes(space.reserve())));
        }
        page.add("</p></div>");
    }

    private static String decimals(double number) {
        return String.format(Locale.ROOT, "%.2f", number);
    }

    private void mounts(Overview.Volume volume) {
        long count = volume.mounts().stream()
                .filter(mount -> mount.role() != ClusterMount.Role.MISSING)
                .count();
        page.add("""
            <table><caption>{}</caption><thead><tr><th scope="col">Host</th><th scope="col">Role</th>\
            <th scope="col">Directory here</th></tr></thead><tbody>\
            """, Counted.of(count, "mount"));
        for (ClusterMount mount : volume.mounts()) {
            page.add(
                    "<tr class=\"{}\"><th scope=\"row\">{}</th><td>{}{}</td><td><bdi>{}</bdi></td></tr>",
                    mount.role().name().toLowerCase(Locale.ROOT),
                    mount.address().isEmpty() ? "this host" : mount.address(),
                    mount.role().words(),
                    mount.slot() < 0 ? "" : ", " + Html.amount("slot " + mount.slot()),
                    mount.place());
        }
        page.add("</tbody></table>");
    }

    /** On a narrow screen each row becomes a card, whose cells show their own headings. */
    private void stores(StoreTable table) {
        page.add(
                "<section><h2>{}<bdi>{}</bdi></h2><table class=\"stores\"><thead><tr>",
                table.mountPoint().isEmpty() ? "Other stores" : "Stores of ",
                table.mountPoint());
        StoreTable.HEADINGS.forEach(heading -> page.add("<th scope=\"col\">{}</th>", heading));
        page.add("</tr></thead><tbody>");
        for (List<String> row : table.rows()) {
            // The problems are sorted, so the first of a store is its worst.
            String level = overview.problems().stream()
                    .filter(problem -> overview.archives().stores().stream()
                            .anyMatch(store -> store.path().equals(row.getLast())
                                    && store.where().equals(problem.where())))
                    .map(problem -> problem.urgent() ? "urgent" : "warning")
                    .findFirst()
                    .orElse("");
            page.add("<tr class=\"{}\"><th scope=\"row\">{}", level, row.getFirst());
            if (!level.isEmpty()) {
                page.add(" <a href=\"#problems\">{}</a>", level);
            }
            page.add("</th>");
            for (int i = 1; i < row.size(); i++) {
                page.add(
                        "<td class=\"{}\" data-heading=\"{}\"><bdi>{}</bdi></td>",
                        row.get(i).equals(StoreTable.UNKNOWN)
                                ? "unknown"
                                : row.get(i).equals("-") ? "empty" : "",
                        StoreTable.HEADINGS.get(i),
                        row.get(i));
            }
            page.add("</tr>");
        }
        page.add("</tbody></table>");
        table.notes().forEach(note -> page.add("<p class=\"note\"><bdi>{}</bdi></p>", note));
        page.add("</section>");
    }

    private static String sentence(String words) {
        return Character.toUpperCase(words.charAt(0)) + words.substring(1) + ".";
    }

    private static String resource(String name) {
        try (InputStream in = Objects.requireNonNull(StatusPage.class.getResourceAsStream(name), name)) {
            return new String(in.readAllBytes(), StandardCharsets.UTF_8);
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    private static String hash(String text) {
        try {
            byte[] digest = MessageDigest.getInstance("SHA-256").digest(text.getBytes(StandardCharsets.UTF_8));
            return "sha256-" + Base64.getEncoder().encodeToString(digest);
        } catch (NoSuchAlgorithmException e) {
            throw new IllegalStateException(e);
        }
    }
}
