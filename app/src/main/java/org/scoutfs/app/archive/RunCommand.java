package org.scoutfs.app.archive;

import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import java.util.concurrent.Callable;
import org.jspecify.annotations.Nullable;
import org.scoutfs.archive.agent.Agent;
import org.scoutfs.archive.agent.AgentOptions;
import org.scoutfs.archive.record.Ownership;
import org.scoutfs.archive.release.ReleasePolicy;
import org.scoutfs.archive.report.AgentLog;
import org.scoutfs.archive.store.ArchiveStore;
import org.scoutfs.archive.volume.MountedVolume;
import org.scoutfs.archive.volume.Volume;
import org.scoutfs.cli.command.CommandWithHelp;
import org.scoutfs.cli.command.Failures;
import org.scoutfs.cli.system.Signals;
import org.scoutfs.error.FsException;
import org.scoutfs.host.Host;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.ParameterException;
import picocli.CommandLine.Spec;

/** {@code scoutfs archive run}. */
@Command(
        name = "run",
        description = {
            "Archive changed files, release files by policy, and stage contents for programs that wait.",
            "Run one agent on every mount of the volume. One of them archives and releases; each serves the programs"
                    + " of its mount. An agent runs in the foreground until SIGTERM."
        },
        footer = {
            "",
            "Spans of time: 90s, 1h30m, 30d, 2w. Without --release-after and --high-water only rules and users"
                    + " release files: see 'scoutfs archive rules'.",
            "",
            "Examples:",
            "  scoutfs archive run -p /mnt/volume --store /mnt/cold --release-after 30d",
            "  scoutfs archive run -p /mnt/volume --store /mnt/cold --high-water 85 --low-water 75",
            "  scoutfs archive run -p /mnt/volume --store /mnt/cold --once        archive all there is, then end",
            "  scoutfs archive run -p /mnt/volume --store /mnt/cold --dry-run --release-after 30d"
        })
public final class RunCommand extends CommandWithHelp implements Callable<Integer> {
    private static final int THREADS_MAX = 64;

    @Spec
    @SuppressWarnings("NullAway.Init") // picocli sets it before call
    private CommandSpec spec;

    @Mixin
    private ArchiveTarget target = new ArchiveTarget();

    @Option(
            names = "--release-after",
            paramLabel = "TIME",
            converter = Seconds.class,
            description = "Release files that were not changed, archived or staged for this time.")
    private @Nullable Long releaseAfter;

    @Option(
            names = "--high-water",
            paramLabel = "PERCENT",
            defaultValue = "101",
            description = "Release files when the data device is this full, the least recently used ones first.")
    private int highWater;

    @Option(
            names = "--low-water",
            paramLabel = "PERCENT",
            defaultValue = "-1",
            description = "Stop releasing when the data device is only this full. Default: 10 less than --high-water.")
    private int lowWater;

    @Option(
            names = "--keep",
            paramLabel = "TIME",
            converter = Seconds.class,
            defaultValue = "10m",
            description = "With --high-water, keep files that were archived or staged within this time. Default:"
                    + " ${DEFAULT-VALUE}.")
    private long keep;

    @Option(
            names = "--settle",
            paramLabel = "TIME",
            converter = Seconds.class,
            defaultValue = "10s",
            description = "Copy a file when it was unchanged for this time. Large files wait longer, up to an hour;"
                    + " a file that keeps changing is copied after six times its wait. Default: ${DEFAULT-VALUE}.")
    private long settle;

    @Option(names = "--stage-only", description = "Only stage contents for programs that wait.")
    private boolean stageOnly;

    @Option(
            names = "--no-recall",
            description =
                    "Let programs fail at once with ENODATA on offline files, unless 'archive stage' has requested"
                            + " them.")
    private boolean noRecall;

    @Option(
            names = "--once",
            description = "End when everything is archived and no program waits. No file waits to settle.")
    private boolean once;

    @Option(
            names = {"-n", "--dry-run"},
            description = "Say which files would be archived and released, and end.")
    private boolean dryRun;

    @Option(
            names = "--copies",
            paramLabel = "N",
            defaultValue = "4",
            description =
                    "Copy so many files at the same time, with 4 MiB of memory for each. Default: ${DEFAULT-VALUE}.")
    private int copies;

    @Option(
            names = "--stages",
            paramLabel = "N",
            defaultValue = "8",
            description = "Stage so many files at the same time, with 4 MiB of memory for each. Default:"
                    + " ${DEFAULT-VALUE}.")
    private int stages;

    @Option(
            names = "--interval",
            paramLabel = "TIME",
            converter = Seconds.class,
            defaultValue = "5s",
            description = "Poll for changed files this often, and before each state of the catalog. Default:"
                    + " ${DEFAULT-VALUE}.")
    private long interval;

    @Option(
            names = "--poll-ms",
            paramLabel = "MS",
            defaultValue = "100",
            description = "Poll for waiting programs after so many milliseconds. Default: ${DEFAULT-VALUE}.")
    private long pollMs;

    @Option(
            names = "--catalog-interval",
            paramLabel = "TIME",
            converter = Seconds.class,
            defaultValue = "1m",
            description =
                    "Save names and attributes in the store this often, so that the volume can be made anew from it. 0"
                            + " means never. Default: ${DEFAULT-VALUE}.")
    private long catalogInterval;

    @Override
    public Integer call() throws FsException, IOException, InterruptedException {
        AgentOptions options = options();
        try (Host host = Host.system()) {
            AgentLog log = target.log();
            AgentStart start = new AgentStart(
                    target.stores(),
                    host,
                    log,
                    (stores, all) -> new Agent(
                            stores, all ? options : options.withoutReleases(), host, log, path -> open(path, stores)));
            Signals.on("TERM", start::stop);
            Signals.on("INT", start::stop);
            return start.run(once || dryRun) ? 0 : Failures.FAILED;
        }
    }

    private Volume open(String path, List<ArchiveStore> stores) throws FsException {
        Volume volume = new MountedVolume(path);
        try {
            for (ArchiveStore store : stageOnly ? List.<ArchiveStore>of() : stores) {
                for (Path directory : Ownership.isOwner(volume, store) ? store.directories() : List.<Path>of()) {
                    ArchiveTarget.requireOutside(volume, directory);
                }
            }
            return volume;
        } catch (FsException e) {
            volume.close();
            throw e;
        }
    }

    private AgentOptions options() {
        if (lowWater < 0) {
            lowWater = Math.max(0, highWater - 10);
        }
        check(lowWater <= highWater, "--low-water must not be above --high-water");
        check(highWater > 0, "--high-water must be above 0");
        check(copies > 0 && copies <= THREADS_MAX, "--copies must be 1 to " + THREADS_MAX);
        check(stages > 0 && stages <= THREADS_MAX, "--stages must be 1 to " + THREADS_MAX);
        check(pollMs > 0, "--poll-ms must be above 0");
        return new AgentOptions(
                target.mountPath(),
                new ReleasePolicy(releaseAfter == null ? -1 : releaseAfter, highWater, lowWater, keep),
                stageOnly,
                once,
                dryRun,
                copies,
                stages,
                interval * 1000,
                pollMs,
                catalogInterval * 1000,
                settle,
                !noRecall);
    }

    private void check(boolean holds, String text) {
        if (!holds) {
            throw new ParameterException(spec.commandLine(), text);
        }
    }
}
