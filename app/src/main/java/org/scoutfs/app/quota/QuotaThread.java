package org.scoutfs.app.quota;

import java.io.IOException;
import java.util.Objects;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;
import org.scoutfs.archive.volume.CommittedChanges;
import org.scoutfs.archive.volume.MountedVolume;
import org.scoutfs.archive.volume.Volume;
import org.scoutfs.archive.volume.VolumeFile;
import org.scoutfs.bulk.QuotaRules;
import org.scoutfs.common.command.Failures;
import org.scoutfs.common.ioctl.IoctlFile;
import org.scoutfs.error.Errno;
import org.scoutfs.error.FsException;
import org.scoutfs.error.Reason;
import org.scoutfs.format.QuotaPosition;
import org.scoutfs.host.Host;
import org.scoutfs.libc.OpenFlags;

/** Runs the {@link QuotaService} beside the archive agent, from the time that the volume has its first limit. */
public final class QuotaThread implements AutoCloseable {
    /** How long the end waits for the position to be saved. The mount may hang. */
    private static final long JOIN_MS = 20_000;

    private final String path;
    private final Host host;
    private final Consumer<String> log;
    private final CountDownLatch stop = new CountDownLatch(1);
    private @Nullable Thread thread;
    private String lastFailure = "";

    public QuotaThread(String path, Host host, Consumer<String> log) {
        this.path = path;
        this.host = host;
        this.log = line -> log.accept("quotas: " + line);
    }

    /** Whether the volume has limits, or the sums of earlier ones. Other volumes are spared a mark on each file. */
    public boolean isNeeded(Volume volume) throws FsException {
        try (IoctlFile mount = IoctlFile.open(path, OpenFlags.O_RDONLY);
                VolumeFile root = volume.open(Volume.ROOT, Volume.Access.READ)) {
            return root.record(QuotaPosition.NAME) != null
                    || !QuotaRules.read(RuleStore.of(mount)).isEmpty();
        }
    }

    /** Brings the sums up to date on the calling thread. */
    public void runOnce(Volume volume) throws FsException, IOException, InterruptedException {
        try (IoctlFile mount = IoctlFile.open(path, OpenFlags.O_RDONLY);
                CommittedChanges committed = volume.changes()) {
            if (service(volume, mount, committed).once() > 0) {
                throw new FsException(Errno.EIO, "the sums of the quotas lack damaged files; run 'scoutfs scrub'");
            }
        }
    }

    private QuotaService service(Volume volume, IoctlFile mount, @Nullable CommittedChanges committed)
            throws FsException {
        return new QuotaService(
                volume, volume.indexes(), Objects.requireNonNull(committed), RuleStore.of(mount), host.clock(), log);
    }

    /**
     * Keeps the sums until {@link #close}, also if the volume is mounted anew.
     *
     * @param onDeath is called if a bug ends the thread
     */
    public void start(Runnable onDeath) {
        thread = host.threads().platform("quota", () -> {
            try {
                do {
                    serveMount();
                } while (pause());
            } catch (InterruptedException e) {
                Thread.currentThread().interrupt();
            } finally {
                if (stop.getCount() > 0) {
                    onDeath.run();
                }
            }
        });
    }

    /** Returns false if the thread is to end. */
    private boolean pause() throws InterruptedException {
        return !stop.await(QuotaService.POLL_SECONDS, TimeUnit.SECONDS);
    }

    private void serveMount() throws InterruptedException {
        boolean needed = false;
        try (Volume volume = MountedVolume.supported(path)) {
            do {
                needed = isNeeded(volume);
            } while (!needed && pause());
            if (needed) {
                try (IoctlFile mount = IoctlFile.open(path, OpenFlags.O_RDONLY);
                        CommittedChanges committed = volume.changes()) {
                    serve(service(volume, mount, committed), volume);
                }
            }
        } catch (FsException | IOException e) {
            // The agent reports a mount that is gone.
            if (needed) {
                report(e);
            }
        }
    }

    private void serve(QuotaService service, Volume volume) throws FsException, InterruptedException {
        boolean more;
        do {
            try {
                more = service.poll();
                lastFailure = "";
            } catch (FsException e) {
                if (!volume.isAlive()) {
                    throw e;
                }
                report(e);
                more = false;
            }
        } while (!stop.await(more ? 0 : QuotaService.POLL_SECONDS, TimeUnit.SECONDS));
        service.stop();
    }

    private void report(Exception e) {
        String reason = e instanceof FsException fs ? Failures.line(fs) : Reason.of(e);
        if (!reason.equals(lastFailure)) {
            lastFailure = reason;
            log.accept("cannot update the sums, and will try again: " + reason);
        }
    }

    @Override
    public void close() {
        stop.countDown();
        try {
            if (thread != null) {
                thread.join(JOIN_MS);
            }
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
        }
    }
}
