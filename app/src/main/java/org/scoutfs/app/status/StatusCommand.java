package org.scoutfs.app.status;

import java.util.Map;
import org.jspecify.annotations.Nullable;
import org.scoutfs.app.facts.Stores;
import org.scoutfs.app.facts.WatchCommand;
import org.scoutfs.common.command.HelpLayout;
import org.scoutfs.error.FsException;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;

/** {@code scoutfs status}. */
@Command(
        name = "status",
        exitCodeList = {
            "0:All is well.",
            "1:There is a warning.",
            "2:Something is urgent.",
            "3:Nothing is mounted, or the command failed."
        },
        description = {
            "Show the state of this host's volumes, their problems with what to do, and all mounts of the cluster.",
            "With --http the same is a page for browsers that also shows the throughput of the last hour; it is served"
                    + " in the foreground until SIGTERM. The service scoutfs-metrics has it, too, at its port 9843."
        },
        footer = {
            "",
            "Nagios and others take these exit codes.",
            "",
            "Examples:",
            "  scoutfs status",
            "  scoutfs status --store /mnt/cold --json | jq .problems",
            "  scoutfs status --http 8080                    http://127.0.0.1:8080/"
        },
        exitCodeOnExecutionException = 3)
public final class StatusCommand extends WatchCommand {
    @Option(names = "--json", description = "Print one JSON object instead. The page has it at /status.json.")
    private boolean json;

    @Option(
            names = "--http",
            paramLabel = "[ADDR:]PORT",
            converter = WebServer.AddressConverter.class,
            description = "Serve the page at http://ADDR:PORT/ to everybody who reaches it (default ADDR: 127.0.0.1).")
    private WebServer.@Nullable Address http;

    @Option(
            order = HelpLayout.FIRST,
            names = {"-p", "--volume"},
            paramLabel = "PATH",
            description = "Show only the volume that is mounted here, and its stores.")
    private @Nullable String volume;

    private final Stores.Source source;

    public StatusCommand() {
        this(new Stores.Source());
    }

    StatusCommand(Stores.Source source) {
        this.source = source;
    }

    @Override
    public Integer call() throws FsException, InterruptedException {
        check(http == null || !json, "--json does not go with --http: the page has /status.json");
        check(http == null || volume == null, "-p does not go with --http: the page shows all volumes");
        checkPlaces();
        if (http != null) {
            serve(http);
            return 0;
        }
        Overview overview =
                new Observer(run, new Stores(stores, Observer.TIMEOUT_MS, 0, 0, source)).observeCluster(volume);
        out().print(json ? StatusSite.json(overview) : overview.text());
        return switch (overview.level()) {
            case FINE -> 0;
            case WARNING -> 1;
            case URGENT -> 2;
            case NOTHING -> 3;
        };
    }

    private void serve(WebServer.Address address) throws FsException, InterruptedException {
        try (Watch watch = new Watch(run, stores, err());
                WebServer server = WebServer.start(address, Map.of("/", new StatusSite(watch, address)))) {
            out().println("serving " + server.url() + "/");
            stopped().await();
        }
    }
}
