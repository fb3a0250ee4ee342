package org.scoutfs.app.archive;

import java.io.IOException;
import java.util.EnumMap;
import java.util.Map;
import java.util.concurrent.Callable;
import org.scoutfs.archive.AgentLog;
import org.scoutfs.archive.LocalTimes;
import org.scoutfs.archive.backend.KeptVersions;
import org.scoutfs.archive.backend.MemoryBudget;
import org.scoutfs.archive.backend.ObjectStorage;
import org.scoutfs.archive.backend.StoreLink;
import org.scoutfs.archive.past.Rewind;
import org.scoutfs.common.command.Advice;
import org.scoutfs.common.command.CommandWithHelp;
import org.scoutfs.common.ioctl.VolumePath;
import org.scoutfs.error.Counted;
import org.scoutfs.error.Errno;
import org.scoutfs.error.FsException;
import org.scoutfs.host.Host;
import org.scoutfs.libc.ShownText;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/** {@code scoutfs archive store rewind}: brings a store in a versioned bucket back to an earlier time. */
@Command(
        name = "rewind",
        description = {
            "Bring a store in a versioned bucket back to an earlier time.",
            "Objects that were deleted or overwritten since then come back, and later states and settings are hidden."
                    + " Later contents stay. No version is destroyed, so you can repeat the command, also with another"
                    + " time.",
            "Stop all agents first, and use the keys of the bucket's owner. Only a name needs the volume. If the store"
                    + " keeps its contents in another bucket, rewind that one, too."
        },
        exitCodeList = {"1:The command failed, or versions have to come from cold storage first."},
        footer = {
            "",
            "Examples:",
            "  scoutfs archive store rewind -p /mnt/volume far --to '2026-03-01 18:30' --dry-run",
            "  scoutfs archive store rewind 's3://bucket/volume?profile=owner' --to '2026-03-01 18:30'"
        })
final class StoreRewindCommand extends CommandWithHelp implements Callable<Integer> {
    @Mixin
    private VolumePath mount = new VolumePath();

    @Parameters(paramLabel = "STORE", description = "The name of the store, or s3://BUCKET/PREFIX?OPTION=VALUE.")
    private String store = "";

    @Option(
            names = "--to",
            required = true,
            paramLabel = "TIME",
            converter = Moment.class,
            description =
                    "The last moment before the damage, by the server's clock, such as 2026-03-01 18:30, or 3h for"
                            + " three hours ago. A date alone means the end of that day.")
    private Moment.At to = new Moment.At(true, 0);

    @Option(
            names = {"-n", "--dry-run"},
            description = "Change nothing; list what would be done.")
    private boolean dryRun;

    private final Map<Rewind.Step, Long> counts = new EnumMap<>(Rewind.Step.class);
    private long seen;
    private long damageNotes;

    @Override
    public Integer call() throws FsException, IOException {
        AgentLog log = ArchiveTarget.log(commandLine().getCommandSpec());
        long seconds = to.unixSeconds();
        ArchiveTarget target = ArchiveTarget.of(commandLine(), mount.get(), store);
        String place = target.stores().places(target.settings()).getFirst();
        try (Host host = Host.system();
                ObjectStorage storage = target.stores().storage(place, host)) {
            KeptVersions versions = storage.versions();
            long now = host.clock().wallTime().seconds();
            if (versions == null) {
                throw mistake(
                        "name a bucket as s3://BUCKET/PREFIX; a directory comes back from the snapshots of its server");
            }
            if (seconds > now) {
                throw mistake("--to is " + LocalTimes.text(seconds) + ", which is in the future");
            }
            new Rewind(storage, versions, new StoreLink(host, MemoryBudget.OF_PROCESS), seconds, dryRun)
                    .run(now, (name, step) -> report(name, step, log));
        }
        if (dryRun && damageNotes > 0) {
            log.plain("would hide " + Counted.of(damageNotes, "note") + " of damage in damaged/");
        }
        log.plain("%s %s: %,d objects undeleted, %,d copied back, %,d hidden, %,d unchanged"
                .formatted(
                        dryRun ? "would rewind to" : "rewound to",
                        LocalTimes.text(seconds),
                        count(Rewind.Step.UNDELETED),
                        count(Rewind.Step.COPIED),
                        count(Rewind.Step.HIDDEN),
                        count(Rewind.Step.UNCHANGED)));
        if (count(Rewind.Step.COLD) > 0) {
            throw new FsException(
                    Errno.EAGAIN,
                    Counted.of(count(Rewind.Step.COLD), "version was", "versions were") + " ordered from cold storage",
                    new Advice(
                            "repeat the command with --to @" + seconds + " when they have arrived, which takes hours"));
        }
        if (!dryRun) {
            log.plain(
                    "restore the volume, or run 'scoutfs archive store accept' on it; then run 'scoutfs archive verify"
                            + " --all --repair'");
        }
        return 0;
    }

    private long count(Rewind.Step step) {
        return counts.getOrDefault(step, 0L);
    }

    private void report(String name, Rewind.Step step, AgentLog log) {
        counts.merge(step, 1L, Long::sum);
        log.progress("checked " + Counted.of(++seen, "object"));
        String line = switch (step) {
            case UNDELETED -> "would undelete ";
            case COPIED -> "would copy back ";
            case HIDDEN -> "would hide ";
            case COLD, UNCHANGED, NONE -> "";
        };
        if (step == Rewind.Step.HIDDEN && name.startsWith("damaged/")) {
            // A verification after the damage leaves one of these for each copy.
            damageNotes++;
        } else if (dryRun && !line.isEmpty()) {
            log.plain(line + ShownText.of(name));
        }
    }
}
