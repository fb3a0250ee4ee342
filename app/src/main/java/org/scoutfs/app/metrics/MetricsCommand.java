package org.scoutfs.app.metrics;

import com.sun.net.httpserver.HttpExchange;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;
import org.scoutfs.app.facts.WatchCommand;
import org.scoutfs.app.status.StatusSite;
import org.scoutfs.app.status.Watch;
import org.scoutfs.app.status.WebServer;
import org.scoutfs.common.value.TimeSpan;
import org.scoutfs.error.Errno;
import org.scoutfs.error.FsException;
import org.scoutfs.error.Reason;
import org.scoutfs.libc.NameText;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;

/** {@code scoutfs metrics}. */
@Command(
        name = "metrics",
        description = {
            "Give Prometheus the numbers of all mounts of this host.",
            "Without options they are printed once. With --http or --textfile this runs in the foreground until"
                    + " SIGTERM."
        },
        footer = {
            "",
            "Examples:",
            "  scoutfs metrics",
            "  scoutfs metrics --http 9843                      http://127.0.0.1:9843/metrics",
            "  scoutfs metrics --http 9843 --store /mnt/cold",
            "  scoutfs metrics --textfile /var/lib/prometheus/node-exporter"
        })
public final class MetricsCommand extends WatchCommand {
    private static final String PATH = "/metrics";
    private static final String FILE = "scoutfs.prom";

    @Option(
            names = "--http",
            paramLabel = "[ADDR:]PORT",
            converter = WebServer.AddressConverter.class,
            description =
                    "Answer everybody at http://ADDR:PORT/metrics (default ADDR: 127.0.0.1). The status page is at"
                            + " http://ADDR:PORT/.")
    private WebServer.@Nullable Address http;

    @Option(
            names = "--textfile",
            paramLabel = "DIR",
            description = "Write DIR/" + FILE + " again and again, for the textfile collector of node_exporter.")
    private @Nullable Path directory;

    @Option(
            names = "--interval",
            paramLabel = "SECONDS",
            converter = TimeSpan.OrNumber.class,
            defaultValue = "15",
            description = "Wait this long between two files (default ${DEFAULT-VALUE}).")
    private long interval;

    @Option(names = "--once", description = "Write the file once, and end.")
    private boolean once;

    @Override
    public Integer call() throws FsException, InterruptedException {
        check(http == null || !once, "--once does not go with --http");
        check(interval > 0, "--interval must be above 0");
        checkPlaces();
        if (http == null && directory == null) {
            out().print(MetricText.PROMETHEUS.write(new Collector(run, stores).collect()));
            return 0;
        }
        CountDownLatch stopped = stopped();
        try (Watch watch = http == null ? null : new Watch(run, stores, err())) {
            Collector collector = watch == null ? new Collector(run, stores) : new Collector(run, watch.stores());
            try (WebServer _ = http == null || watch == null ? null : serve(http, collector, watch)) {
                do {
                    if (directory != null) {
                        write(directory, MetricText.PROMETHEUS.write(collector.collect()));
                    }
                } while (!once && !stopped.await(interval, TimeUnit.SECONDS));
            }
        }
        return 0;
    }

    private WebServer serve(WebServer.Address address, Collector collector, Watch watch) throws FsException {
        WebServer.Page metrics = exchange -> answer(exchange, collector);
        WebServer server = WebServer.start(address, Map.of(PATH, metrics, "/", new StatusSite(watch, address)));
        out().println("serving " + server.url() + PATH);
        return server;
    }

    /** With what is found at that moment. */
    private static void answer(HttpExchange exchange, Collector collector) throws IOException, InterruptedException {
        if (!exchange.getRequestURI().getPath().equals(PATH)) {
            WebServer.sendText(exchange, 404, "The metrics are at /metrics.\n");
            return;
        }
        MetricText text = MetricText.accepted(
                Objects.requireNonNullElse(exchange.getRequestHeaders().getFirst("Accept"), ""));
        WebServer.send(exchange, 200, text.contentType(), text.write(collector.collect()));
    }

    /** Under another name first: node_exporter must not read half a file. */
    private static void write(Path directory, String text) throws FsException {
        Path file = directory.resolve(FILE);
        Path unfinished = directory.resolve(FILE + ".new");
        try {
            Files.write(unfinished, text.getBytes(StandardCharsets.UTF_8));
            Files.move(unfinished, file, StandardCopyOption.ATOMIC_MOVE, StandardCopyOption.REPLACE_EXISTING);
        } catch (IOException e) {
            throw new FsException(Errno.EIO, "cannot write '" + NameText.of(file) + "': " + Reason.of(e), e);
        }
    }
}
