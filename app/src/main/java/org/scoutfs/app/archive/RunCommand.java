package org.scoutfs.app.archive;

import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.Callable;
import org.scoutfs.archive.agent.Agent;
import org.scoutfs.archive.agent.AgentOptions;
import org.scoutfs.archive.backend.s3.S3Options;
import org.scoutfs.archive.store.ArchiveStore;
import org.scoutfs.archive.store.Storages;
import org.scoutfs.archive.tape.TapeAccess;
import org.scoutfs.archive.tape.TapeWork;
import org.scoutfs.archive.volume.MountedVolume;
import org.scoutfs.archive.volume.Volume;
import org.scoutfs.common.command.CommandWithHelp;
import org.scoutfs.common.command.Failures;
import org.scoutfs.common.command.HelpLayout;
import org.scoutfs.common.ioctl.VolumePath;
import org.scoutfs.common.system.Signals;
import org.scoutfs.error.FsException;
import org.scoutfs.host.Host;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;
import picocli.CommandLine.Unmatched;

/** {@code scoutfs archive run}: runs the archive agent. */
@Command(
        name = "run",
        description = {
            "Run the archive agent: archive changed files, release files by rules and settings, and"
                    + " stage contents for programs that wait.",
            "Run one agent on every mount of the volume. Only one of them archives and releases, but"
                    + " each stages files for the programs on its own mount. Releasing removes archived"
                    + " contents from the data device. An agent runs in the foreground until it gets SIGTERM."
        },
        footer = {
            "",
            "The agent uses the stores and settings of the volume, and follows their changes: see"
                    + " 'scoutfs archive store' and 'scoutfs archive settings'.",
            "",
            "The agent that releases also verifies and repairs the stores each day, and prunes them each week. It"
                    + " does neither with --once.",
            "",
            "Without the settings release-after and high-water,"
                    + " files are released only by rules or on request: see 'scoutfs archive rules'.",
            "",
            "Examples:",
            "  scoutfs archive run -p /mnt/volume",
            "  scoutfs archive run -p /mnt/volume --once        archive all there is, then end",
            "  scoutfs archive run -p /mnt/volume --dry-run     list what it would do"
        })
public final class RunCommand extends CommandWithHelp implements Callable<Integer> {
    private static final int THREADS_MAX = 64;

    @Mixin
    private VolumePath mount = new VolumePath();

    @Mixin
    private S3Options buckets = new S3Options();

    @Unmatched
    private List<String> unmatched = new ArrayList<>();

    @Option(
            names = "--stage-only",
            description = "Only stage contents for programs that wait; do not archive or release.")
    private boolean stageOnly;

    @Option(
            order = HelpLayout.RARE,
            names = "--no-recall",
            description =
                    "Let programs fail at once with ENODATA on offline files, unless 'archive stage' has requested"
                            + " them.")
    private boolean noRecall;

    @Option(
            names = "--once",
            description = "Exit when everything is archived and no program is waiting. Changed files are archived"
                    + " at once, without the settle time.")
    private boolean once;

    @Option(
            names = {"-n", "--dry-run"},
            description = "Only list the files that would be archived and released, and exit.")
    private boolean dryRun;

    @Option(
            order = HelpLayout.RARE,
            names = "--copies",
            paramLabel = "N",
            defaultValue = "32",
            description = "Copy at most N files into each store at the same time. The agent uses fewer if more"
                    + " bring no gain. Default: ${DEFAULT-VALUE}.")
    private int copies;

    @Option(
            order = HelpLayout.RARE,
            names = "--stages",
            paramLabel = "N",
            defaultValue = "64",
            description = "Stage at most N files from each store at the same time for waiting programs, and half as"
                    + " many for requests. The agent uses fewer if more bring no gain. Default:"
                    + " ${DEFAULT-VALUE}.")
    private int stages;

    @Option(
            order = HelpLayout.RARE,
            names = "--interval",
            paramLabel = "TIME",
            converter = Seconds.class,
            defaultValue = "5s",
            description = "Poll for changed files this often, and before each state of the catalog. Default:"
                    + " ${DEFAULT-VALUE}.")
    private long interval;

    @Option(
            order = HelpLayout.RARE,
            names = "--poll-ms",
            paramLabel = "MS",
            defaultValue = "100",
            description = "Poll for waiting programs every MS milliseconds. Default: ${DEFAULT-VALUE}.")
    private long pollMs;

    @Option(
            order = HelpLayout.RARE,
            names = "--catalog-interval",
            paramLabel = "TIME",
            converter = Seconds.class,
            defaultValue = "1m",
            description = "Save a state of the catalog (names and attributes) in the store this often, so that the"
                    + " volume can be restored from it. Default: ${DEFAULT-VALUE}.")
    private long catalogInterval;

    @Override
    public Integer call() throws FsException, IOException, InterruptedException {
        AgentOptions options = options();
        if (!unmatched.isEmpty()) {
            throw MisplacedOptions.refusal(commandLine(), unmatched, mount.get(), buckets);
        }
        buckets.forMount(ArchiveTarget.mountPoint(mount.get()));
        try (Host host = Host.system()) {
            Agent agent = new Agent(
                    place -> Storages.openStore(place, buckets, host),
                    options,
                    host,
                    ArchiveTarget.log(commandLine().getCommandSpec()),
                    new Mounts(),
                    TapeWork.of(TapeAccess.ofHost()));
            Signals.on("TERM", agent::stop);
            Signals.on("INT", agent::stop);
            return agent.run() ? 0 : Failures.FAILED;
        }
    }

    private static final class Mounts implements Agent.Opener {
        @Override
        public Volume open(String path) throws FsException {
            return MountedVolume.supported(path);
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
        check(catalogInterval > 0, "--catalog-interval must be above 0, since only the catalog has the names of files");
        check(copies > 0 && copies <= THREADS_MAX, "--copies must be 1 to " + THREADS_MAX);
        check(stages > 0 && stages <= THREADS_MAX, "--stages must be 1 to " + THREADS_MAX);
        check(pollMs > 0, "--poll-ms must be above 0");
        return new AgentOptions(
                mount.get(),
                stageOnly,
                once,
                dryRun,
                copies,
                stages,
                interval * 1000,
                pollMs,
                // A benchmark needs thousands of states within minutes.
                Long.getLong("scoutfs.catalog_ms", catalogInterval * 1000),
                !noRecall);
    }

    private void check(boolean holds, String text) {
        if (!holds) {
            throw mistake(text);
        }
    }
}
