package org.scoutfs.app.quota;

import java.io.IOException;
import java.util.concurrent.Callable;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;
import org.scoutfs.archive.volume.CommittedChanges;
import org.scoutfs.archive.volume.MountedVolume;
import org.scoutfs.archive.volume.Volume;
import org.scoutfs.archive.volume.VolumeIndexes;
import org.scoutfs.bulk.QuotaRules;
import org.scoutfs.common.command.CommandWithHelp;
import org.scoutfs.common.command.Failures;
import org.scoutfs.common.ioctl.IoctlFile;
import org.scoutfs.common.ioctl.VolumePath;
import org.scoutfs.common.system.Signals;
import org.scoutfs.error.Errno;
import org.scoutfs.error.FsException;
import org.scoutfs.host.Host;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;

/** {@code scoutfs quota run}. */
@Command(
        name = "run",
        description = {
            "Keep the sums that quota limits compare, until a signal ends it.%n",
            "The first run counts all files. After that it reads only those that change. It needs root, and may run on"
                    + " several hosts: one works, and the others stand by.%n"
        },
        footer = {"", "Example:", "  scoutfs quota run -p /mnt/archive --once"})
final class RunCommand extends CommandWithHelp implements Callable<Integer> {
    @Mixin
    private VolumePath path = new VolumePath();

    @Option(names = "--once", description = "Bring the sums up to date, and end.")
    private boolean once;

    @Override
    public Integer call() throws FsException, IOException, InterruptedException {
        try (IoctlFile mount = path.open();
                MountedVolume volume = MountedVolume.supported(path.get())) {
            RuleStore rules = RuleStore.of(mount);
            // Fails with advice for other users than root.
            QuotaRules.read(rules);
            VolumeIndexes indexes = volume.indexes();
            try (Host host = Host.system();
                    CommittedChanges committed = volume.changes()) {
                QuotaService service = new QuotaService(volume, indexes, committed, rules, host.clock(), this::log);
                if (!once) {
                    serve(service, volume);
                } else if (service.once() > 0) {
                    throw new FsException(Errno.EIO, "the sums lack damaged files; run 'scoutfs scrub'");
                }
            }
        }
        return 0;
    }

    private void serve(QuotaService service, Volume volume) throws FsException, InterruptedException {
        CountDownLatch stop = new CountDownLatch(1);
        Signals.on("INT", stop::countDown);
        Signals.on("TERM", stop::countDown);
        String lastFailure = "";
        boolean more;
        do {
            try {
                more = service.poll();
                lastFailure = "";
            } catch (FsException e) {
                if (e.errno() == Errno.EROFS || !volume.isAlive()) {
                    throw e;
                }
                if (!Failures.line(e).equals(lastFailure)) {
                    lastFailure = Failures.line(e);
                    log("cannot update the sums, and will try again: " + lastFailure);
                }
                more = false;
            }
        } while (!stop.await(more ? 0 : QuotaService.POLL_SECONDS, TimeUnit.SECONDS));
        service.stop();
    }

    private void log(String line) {
        err().println("scoutfs quota: " + line);
        err().flush();
    }
}
