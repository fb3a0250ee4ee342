package org.scoutfs.app.status;

import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;
import org.scoutfs.app.facts.Stores;
import org.scoutfs.app.facts.WatchCommand;
import org.scoutfs.common.command.HelpLayout;
import org.scoutfs.error.FsException;
import org.scoutfs.libc.ShownText;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/** {@code scoutfs status}. */
@Command(
        name = "status",
        exitCodeList = {
            "0:All is well.",
            "1:There is a warning.",
            "2:Something is urgent.",
            "3:Nothing is mounted on this host, or the command failed."
        },
        description = {
            "Show the state of this host's volumes, their problems with what to do, all mounts of the cluster, and"
                    + " what each archive store lacks.",
            "With --http the same is a page for browsers that also shows the throughput of the last hour; it is served"
                    + " in the foreground until SIGTERM. The service scoutfs-metrics has it, too, at its port 9843."
        },
        footer = {
            "",
            "Nagios and others take these exit codes.",
            "",
            "All files are in a store when its column NOT ARCHIVED says 'nothing'.",
            "",
            "The Event of a quorum slot is what its mount recorded last. begin: takes part; term: has seen this term;"
                + " elect: was elected; fence: leads, earlier leaders are fenced; stop: its server has stopped; end:"
                + " left the quorum. A slot whose mount has crashed looks as it was left; Server is 'fenced' once it"
                + " was fenced.",
            "",
            "Examples:",
            "  scoutfs status",
            "  scoutfs status --long /mnt/volume",
            "  scoutfs status /dev/vg/meta                   also where it is not mounted",
            "  scoutfs status --json | jq .problems",
            "  until scoutfs status --archived /mnt/volume; do sleep 10; done",
            "  scoutfs status --http 8080                    http://127.0.0.1:8080/"
        },
        exitCodeOnExecutionException = 3)
public final class StatusCommand extends WatchCommand {
    /** With --long, which other warnings refer to, a slow volume has this long for its answer. */
    private static final long PATIENT_MS = 600_000;

    @Parameters(
            index = "0",
            arity = "0..1",
            paramLabel = "PATH|META-DEVICE",
            description = "Show only the volume that contains this path, or that has this metadata device.")
    private @Nullable String operand;

    @Option(
            names = {"-l", "--long"},
            description =
                    "Also show the quorum slots, who waits for which files, the files with troubles, and each store's"
                            + " key, upkeep and agents. Wait up to ten minutes for a slow volume.")
    private boolean detailed;

    @Option(
            names = "--archived",
            description =
                    "Only say what the active stores lack. The exit code is 0 if they have all files, and else 1.")
    private boolean archived;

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
            names = {"-p", "--path"},
            paramLabel = "PATH",
            description = "Show only the volume that contains this path.")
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
        String path = volume == null ? operand : volume;
        check(volume == null || operand == null, "name the volume only once");
        check(http == null || path == null, "a path does not go with --http: the page shows all volumes");
        check(http == null || !(detailed || archived), "--long and --archived do not go with --http");
        check(!archived || path != null, "--archived needs the path of a volume");
        check(!archived || !(json || detailed), "--archived does not go with --json or --long");
        checkPlaces();
        if (http != null) {
            serve(http);
            return 0;
        }
        Stores polls = new Stores(stores, detailed || archived ? PATIENT_MS : Observer.TIMEOUT_MS, 0, 0, source);
        Overview overview = new Observer(run, detailed || json ? polls.withDetails() : polls).observeCluster(path);
        if (archived) {
            List<String> lacking = overview.archives().unarchived();
            (lacking.isEmpty() ? List.of("all files are archived") : lacking)
                    .forEach(line -> out().println(ShownText.of(line)));
            return lacking.isEmpty() ? 0 : 1;
        }
        out().print(json ? StatusSite.json(overview) : new OverviewText(overview, detailed).toString());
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
