package org.scoutfs.app.archive;

import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.Callable;
import java.util.concurrent.atomic.AtomicBoolean;
import org.scoutfs.app.quota.QuotaThread;
import org.scoutfs.archive.AgentLog;
import org.scoutfs.archive.agent.Agent;
import org.scoutfs.archive.agent.AgentOptions;
import org.scoutfs.archive.store.ArchiveSettings;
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
            "Run the agent of a volume: archive changed files, release files by rules and settings, stage"
                    + " contents for programs that wait, and keep the sums of the quotas.",
            "Run one agent on every mount of the volume. Only one of them archives and releases, but each stages files"
                + " for the programs on its own mount. Releasing removes archived contents from the data device. An"
                + " agent runs in the foreground until it gets SIGTERM. The service scoutfs@MOUNT runs this command."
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
            defaultValue = "" + AgentOptions.COPIES,
            description = "Copy at most N files into each store at the same time. The agent uses fewer if more"
                    + " bring no gain. Default: ${DEFAULT-VALUE}.")
    private int copies;

    @Option(
            order = HelpLayout.RARE,
            names = "--stages",
            paramLabel = "N",
            defaultValue = "" + AgentOptions.STAGES,
            description = "Stage at most N files from each store at the same time for waiting programs, and half as"
                    + " many for requests. The agent uses fewer if more bring no gain. Default:"
                    + " ${DEFAULT-VALUE}.")
    private int stages;

    @Option(
            order = HelpLayout.RARE,
            names = "--interval",
            paramLabel = "TIME",
            converter = Seconds.class,
            defaultValue = AgentOptions.INTERVAL_SECONDS + "s",
            description =
                    "Poll for changed files this often, and before each state of the catalog. While no file changes,"
                            + " the agent polls five times as often. Default: ${DEFAULT-VALUE}.")
    private long interval;

    @Option(
            order = HelpLayout.RARE,
            names = "--poll-ms",
            paramLabel = "MS",
            defaultValue = "" + AgentOptions.POLL_MS,
            description = "Poll for waiting programs every MS milliseconds. Default: ${DEFAULT-VALUE}.")
    private long pollMs;

    @Option(
            order = HelpLayout.RARE,
            names = "--catalog-interval",
            paramLabel = "TIME",
            converter = Seconds.class,
            defaultValue = AgentOptions.CATALOG_SECONDS + "s",
            description = "Save a state of the catalog (names and attributes) in the store this often, so that the"
                    + " volume can be restored from it. Default: ${DEFAULT-VALUE}.")
    private long catalogInterval;

    @Override
    public Integer call() throws FsException, IOException, InterruptedException {
        AgentOptions options = options();
        if (!unmatched.isEmpty()) {
            throw MisplacedOptions.refusal(commandLine(), unmatched, mount.get());
        }
        try (Host host = Host.system()) {
            AgentLog log = ArchiveTarget.log(commandLine().getCommandSpec());
            try (QuotaThread quotas = new QuotaThread(mount.get(), host, log::info)) {
                Agent agent = MountAgent.create(options, host, log, quotas);
                Signals.on("TERM", agent::stop);
                Signals.on("INT", agent::stop);
                if (once && !dryRun && onlyCounts(quotas)) {
                    return 0;
                }
                AtomicBoolean died = new AtomicBoolean();
                if (options.isService()) {
                    quotas.start(() -> {
                        died.set(true);
                        agent.stop();
                    });
                }
                return agent.run() && !died.get() ? 0 : Failures.FAILED;
            }
        }
    }

    /** Brings the sums of the quotas up to date, if there are any. Returns whether the volume has no other work. */
    private boolean onlyCounts(QuotaThread quotas) throws FsException, IOException, InterruptedException {
        try (Volume volume = MountedVolume.supported(mount.get())) {
            boolean needed = quotas.isNeeded(volume);
            if (needed) {
                quotas.runOnce(volume);
            }
            return needed && ArchiveSettings.read(volume).stores().isEmpty();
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
