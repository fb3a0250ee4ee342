package org.scoutfs.app.archive;

import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import java.util.concurrent.Callable;
import org.scoutfs.archive.agent.Agent;
import org.scoutfs.archive.agent.AgentOptions;
import org.scoutfs.archive.agent.AgentStores;
import org.scoutfs.archive.store.ArchiveStore;
import org.scoutfs.archive.stores.ArchiveSettings;
import org.scoutfs.archive.tape.agent.TapeWork;
import org.scoutfs.archive.tape.drives.TapeAccess;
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
            "The stores and settings are those of the volume, and the agent follows their changes: see 'scoutfs"
                    + " archive store' and 'scoutfs archive settings'. An option overrides the setting of its name. The"
                    + " volume learns the stores after --store, and stops using the learned ones that are left out.",
            "",
            "Spans of time: 90s, 1h30m, 30d, 2w. Without release-after and high-water only rules and users release"
                    + " files: see 'scoutfs archive rules'.",
            "",
            "Examples:",
            "  scoutfs archive run -p /mnt/volume",
            "  scoutfs archive run -p /mnt/volume --once        archive all there is, then end",
            "  scoutfs archive run -p /mnt/volume --dry-run --release-after 30d",
            "  scoutfs archive run -p /mnt/volume --store /mnt/cold --high-water 85 --low-water 75"
        })
public final class RunCommand extends CommandWithHelp implements Callable<Integer> {
    private static final int THREADS_MAX = 64;

    @Spec
    @SuppressWarnings("NullAway.Init") // picocli sets it before call
    private CommandSpec spec;

    @Mixin
    private ArchiveTarget target = new ArchiveTarget();

    @Mixin
    private PolicyOptions policy = new PolicyOptions();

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
            defaultValue = "32",
            description = "Copy at most so many files into each store at the same time. The agent finds out how many"
                    + " help. Default: ${DEFAULT-VALUE}.")
    private int copies;

    @Option(
            names = "--stages",
            paramLabel = "N",
            defaultValue = "64",
            description = "Stage at most so many files from each store for programs at the same time, and half as many"
                    + " for requests. The agent finds out how many help. Default: ${DEFAULT-VALUE}.")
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
            Agent agent = new Agent(
                    new AgentStores(places(), target.stores().opener(host)),
                    options,
                    host,
                    target.log(),
                    new Mounts(),
                    TapeWork.of(TapeAccess.ofHost()));
            Signals.on("TERM", agent::stop);
            Signals.on("INT", agent::stop);
            return agent.run() ? 0 : Failures.FAILED;
        }
    }

    private List<String> places() throws FsException {
        StoreOptions stores = target.stores();
        stores.forMount(target.mountPath());
        ArchiveSettings settings = ArchiveSettings.NONE;
        if (!stores.isEmpty()) {
            try (Volume volume = new MountedVolume(target.mountPath())) {
                settings = ArchiveSettings.read(volume);
            }
        }
        return stores.places(settings);
    }

    private static final class Mounts implements Agent.Opener {
        @Override
        public Volume open(String path) throws FsException {
            return new MountedVolume(path);
        }

        @Override
        public void check(Volume volume, List<ArchiveStore> targets) throws FsException {
            for (ArchiveStore store : targets) {
                for (Path directory : store.directories()) {
                    ArchiveTarget.requireOutside(volume, directory);
                }
            }
        }
    }

    private AgentOptions options() {
        String problem = PolicyOptions.problem(policy.given());
        check(problem.isEmpty(), problem);
        check(copies > 0 && copies <= THREADS_MAX, "--copies must be 1 to " + THREADS_MAX);
        check(stages > 0 && stages <= THREADS_MAX, "--stages must be 1 to " + THREADS_MAX);
        check(pollMs > 0, "--poll-ms must be above 0");
        return new AgentOptions(
                target.mountPath(),
                policy.given(),
                stageOnly,
                once,
                dryRun,
                copies,
                stages,
                interval * 1000,
                pollMs,
                catalogInterval * 1000,
                !noRecall);
    }

    private void check(boolean holds, String text) {
        if (!holds) {
            throw new ParameterException(spec.commandLine(), text);
        }
    }
}
