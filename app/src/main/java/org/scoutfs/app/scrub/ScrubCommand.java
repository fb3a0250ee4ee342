package org.scoutfs.app.scrub;

import java.io.IOException;
import java.nio.channels.FileChannel;
import java.nio.file.Path;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Set;
import java.util.concurrent.Callable;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;
import org.scoutfs.app.facts.ScrubFiles;
import org.scoutfs.app.facts.ScrubRecord;
import org.scoutfs.app.mount.LeaderScrub;
import org.scoutfs.archive.upkeep.ContentsScrub;
import org.scoutfs.check.VolumeScrub;
import org.scoutfs.common.command.Advice;
import org.scoutfs.common.command.CommandWithHelp;
import org.scoutfs.common.command.DeviceErrors;
import org.scoutfs.common.mounts.MountedDevices;
import org.scoutfs.common.output.Output;
import org.scoutfs.common.progress.Progress;
import org.scoutfs.common.progress.ProgressOption;
import org.scoutfs.common.value.ByteSizes;
import org.scoutfs.common.value.TimeSpan;
import org.scoutfs.device.Access;
import org.scoutfs.device.BlockDevice;
import org.scoutfs.device.DeviceException;
import org.scoutfs.device.FileDevice;
import org.scoutfs.device.Sharing;
import org.scoutfs.error.Counted;
import org.scoutfs.error.Errno;
import org.scoutfs.error.FsException;
import org.scoutfs.error.Reason;
import org.scoutfs.host.Host;
import org.scoutfs.host.Pace;
import org.scoutfs.libc.NameText;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/** {@code scoutfs scrub}. */
@Command(
        name = "scrub",
        exitCodeList = {"0:The volume is sound.", "1:The command could not look.", "4:It has found problems."},
        description =
                "Read all metadata of a mounted volume, slowly, and verify it while all hosts go on. Changes nothing.",
        footer = {
            "",
            "It finds damaged blocks and what contradicts itself within an inode. Whether each block has one owner,"
                    + " and whether distant items agree, only 'scoutfs check' can tell, when nobody has the volume"
                    + " mounted.",
            "The leader of the cluster scrubs each month by itself. An interrupted scrub goes on where it was.",
            "",
            "Examples:",
            "  scoutfs scrub /mnt/volume",
            "  scoutfs scrub --rate 200M --progress /mnt/volume",
            "  scoutfs scrub --data /mnt/cold /mnt/volume      contents, not metadata"
        })
public final class ScrubCommand extends CommandWithHelp implements Callable<Integer> {
    /** As {@code scoutfs check}. */
    private static final int PROBLEMS = 4;

    /** So much is read again after an interruption: nothing has to be done at the end of the process. */
    private static final long SAVE_NANOS = TimeUnit.SECONDS.toNanos(2);

    @Parameters(index = "0", paramLabel = "DIR", description = "Read the volume that is mounted here on this host.")
    @SuppressWarnings("NullAway.Init") // picocli sets it before call
    private Path directory;

    @Option(
            names = "--data",
            paramLabel = "STORE",
            description = "Instead of metadata, read the contents of files that are online, and compare them with the"
                    + " checksums that this archive store has. Files that have changed since are left out.")
    private @Nullable Path store;

    @Option(
            names = "--rate",
            paramLabel = "SIZE",
            converter = ByteSizes.RateConverter.class,
            defaultValue = "32M",
            description = "Read this much in a second (default ${DEFAULT-VALUE}).")
    private long rate;

    @Option(
            names = "--every",
            paramLabel = "TIME",
            converter = TimeSpan.class,
            defaultValue = "0",
            description =
                    "Do nothing if the last complete scrub began less than this ago, such as 30d. A scrub that was"
                            + " interrupted goes on anyway.")
    private long every;

    @Option(names = "--restart", description = "Start from the beginning instead of resuming an interrupted scrub.")
    private boolean restart;

    @Option(names = "--json", description = "Print JSON lines: one for each problem, then one with the sums.")
    private boolean json;

    @Option(
            names = "--state",
            paramLabel = "DIR",
            description = "Remember the progress and the result here (default: /var/lib/scoutfs/scrub, where 'scoutfs"
                    + " status' and 'scoutfs metrics' look).")
    private Path state = ScrubFiles.DIRECTORY;

    @Option(names = LeaderScrub.OPTION, hidden = true, arity = "3")
    private @Nullable List<String> ofDaemon;

    @Mixin
    @SuppressWarnings("NullAway.Init")
    private ProgressOption progressOption;

    @Override
    public Integer call() throws FsException, IOException, InterruptedException {
        if (rate <= 0) {
            throw mistake("--rate must be above 0");
        }
        MountedDevices mount = devices();
        ScrubFiles files = new ScrubFiles(state, mount.fsid(), store != null);
        try (FileChannel lock = files.openLock();
                Host host = Host.system()) {
            if (lock.tryLock() == null) {
                throw new FsException(
                        Errno.EBUSY, "another scrub of this volume runs on this host", new Advice("wait for it"));
            }
            ScrubRecord begun = restart ? ScrubRecord.NONE : files.running();
            long now = host.clock().wallTime().seconds();
            if (!begun.isKnown()) {
                if (now - files.last().beganSeconds() < (ofDaemon == null ? every : LeaderScrub.PERIOD_SECONDS)) {
                    return 0;
                }
                begun = new ScrubRecord(now, 0, 0, "", List.of(), 0);
            }
            ScrubRecord ended;
            try {
                ended = run(host, mount, files, begun);
            } catch (FsException | IOException e) {
                files.saveFailure(Reason.of(e));
                throw e;
            }
            files.saveFailure("");
            show(ended);
            return ended.problems().isEmpty() ? 0 : PROBLEMS;
        }
    }

    private MountedDevices devices() throws FsException, InterruptedException {
        if (ofDaemon == null) {
            return MountedDevices.at(directory);
        }
        LeaderScrub.endWithDaemon();
        return new MountedDevices(ofDaemon.get(0), NameText.path(ofDaemon.get(1)), NameText.path(ofDaemon.get(2)));
    }

    private ScrubRecord run(Host host, MountedDevices mount, ScrubFiles files, ScrubRecord begun)
            throws FsException, IOException, InterruptedException {
        Pace pace = new Pace(host.clock(), rate);
        if (store != null) {
            try (ContentsScrub scrub = ContentsScrub.open(host, NameText.of(directory), store, pace)) {
                return run(host, Scrub.of(scrub), pace, 0, files, begun);
            }
        }
        try (BlockDevice meta = open(mount.metaDevice());
                BlockDevice data = open(mount.dataDevice());
                VolumeScrub scrub = new VolumeScrub(host, meta, data, pace)) {
            return run(host, Scrub.of(scrub), pace, scrub.usedBytes(), files, begun);
        }
    }

    private static BlockDevice open(Path device) throws FsException {
        try {
            return FileDevice.open(device, Access.READ_ONLY, Sharing.SHARED);
        } catch (DeviceException e) {
            throw DeviceErrors.notOpened("device", device, e);
        }
    }

    /**
     * Reads piece by piece until the end, noting now and then how far it is.
     *
     * @param totalBytes about how many there are; 0 if nobody knows
     */
    private ScrubRecord run(Host host, Scrub scrub, Pace pace, long totalBytes, ScrubFiles files, ScrubRecord begun)
            throws FsException, IOException, InterruptedException {
        Set<String> problems = new LinkedHashSet<>(begun.problems());
        long restless = begun.restless();
        String place = begun.place();
        long saved = host.clock().nanoTime();
        try (Progress progress = progressOption.start(err(), "scrub", Progress.Unit.BYTES, totalBytes, false)) {
            progress.add(begun.bytes());
            while (true) {
                long before = pace.bytes();
                long start = host.clock().nanoTime();
                Scrub.Piece piece = scrub.read(place);
                progress.add(pace.bytes() - before);
                piece.problems().stream()
                        .limit(Math.max(0, ScrubRecord.KEPT - problems.size()))
                        .forEach(problems::add);
                restless += piece.settled() ? 0 : 1;
                place = piece.place();
                long now = host.clock().nanoTime();
                if (place == null || now - saved >= SAVE_NANOS) {
                    ScrubRecord record = new ScrubRecord(
                            begun.beganSeconds(),
                            place == null ? host.clock().wallTime().seconds() : 0,
                            begun.bytes() + pace.bytes(),
                            place == null ? "end" : place,
                            List.copyOf(problems),
                            restless);
                    files.save(record);
                    saved = now;
                    if (place == null) {
                        return record;
                    }
                }
                // A device that is busy takes longer to answer, and is left alone for longer.
                host.clock().sleep(now - start);
                pace.rest();
            }
        }
    }

    private void show(ScrubRecord record) {
        if (json) {
            Output rows = Output.json(out());
            record.problems().forEach(problem -> rows.row(to -> to.text("problem", problem)));
            rows.row(to -> {
                to.flag("clean", record.problems().isEmpty());
                to.unsigned("problems", record.problems().size());
                to.unsigned("restless", record.restless());
                to.unsigned("read_bytes", record.bytes());
                to.unsigned("began", record.beganSeconds());
                to.unsigned("ended", record.endedSeconds());
            });
            rows.end();
        } else {
            record.problems().forEach(problem -> out().println("problem: " + problem));
            if (record.restless() > 0) {
                out().println("warning: " + Counted.of(record.restless(), "piece")
                        + " changed faster than could be read; only 'scoutfs check' can verify that");
            }
            int problems = record.problems().size();
            out().println(NameText.of(directory) + ": " + (problems == 0 ? "clean" : Counted.of(problems, "problem"))
                    + "; " + ByteSizes.humanSpaced(record.bytes()) + " read");
        }
    }
}
