package org.scoutfs.app.demo;

import java.io.IOException;
import java.io.PrintWriter;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Objects;
import java.util.concurrent.Callable;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;
import org.scoutfs.app.mount.FuseAccess;
import org.scoutfs.common.command.CommandWithHelp;
import org.scoutfs.error.Errno;
import org.scoutfs.error.FsException;
import org.scoutfs.error.Reason;
import org.scoutfs.format.VolumeLayout;
import org.scoutfs.fs.Capability;
import org.scoutfs.host.Host;
import org.scoutfs.libc.NameText;
import org.scoutfs.libc.ProcessFiles;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/** {@code scoutfs demo}. */
@Command(
        name = "demo",
        description = {
            "Make a volume, and show how a file is archived, released and recalled.",
            "Before that, write and read back more than the volume's data device holds.",
            "The command makes the volume from two sparse files, and leaves it mounted for you to play with."
        },
        footer = {
            "",
            "Without root or without FUSE the engine does the same in this process.",
            "",
            "Examples:",
            "  scoutfs demo",
            "  scoutfs demo /var/tmp/scoutfs",
            "  scoutfs demo --mounts 5 --cleanup",
            "  scoutfs demo --tape --cleanup"
        })
public final class DemoCommand extends CommandWithHelp implements Callable<Integer> {
    private static final long STOP_SECONDS = 30;

    @Parameters(
            arity = "0..1",
            paramLabel = "DIR",
            description = "Make the volume's files, the archive store and the mount point in this empty directory. The"
                    + " default is a new temporary directory.")
    private @Nullable Path directory;

    @Option(
            names = "--mounts",
            arity = "0..1",
            paramLabel = "N",
            fallbackValue = "3",
            description = "Mount the volume N times, 3 to 15, and kill the leader at the end. The default is"
                    + " ${FALLBACK-VALUE}. This needs root and FUSE.")
    private @Nullable Integer mounts;

    @Option(
            names = "--tape",
            description =
                    "At the end, archive to a simulated tape library, and restore the volume from its cartridges. This"
                            + " needs root and FUSE.")
    private boolean tape;

    @Option(names = "--cleanup", description = "Unmount and remove everything at the end.")
    private boolean cleanup;

    private final CountDownLatch stopped = new CountDownLatch(1);
    private volatile boolean cancelled;

    @Override
    public Integer call() throws IOException, FsException {
        // the engine tells its state changes to daemons' logs, not to whoever watches this
        if (System.getProperty("scoutfs.log.level") == null) {
            System.setProperty("scoutfs.log.level", "WARN");
        }
        PrintWriter out = commandLine().getOut();
        String noFuse = obstacle();
        if (tape && mounts != null) {
            throw new FsException(Errno.EINVAL, "--tape does not go with --mounts");
        } else if (mounts != null && (mounts < 3 || mounts > VolumeLayout.QUORUM_SLOTS)) {
            throw new FsException(Errno.EINVAL, "--mounts " + mounts + " is not in 3.." + VolumeLayout.QUORUM_SLOTS);
        } else if ((tape || mounts != null) && !noFuse.isEmpty()) {
            throw new FsException(Errno.EPERM, (tape ? "--tape" : "--mounts") + " needs root and FUSE: " + noFuse);
        }
        int count = Objects.requireNonNullElse(mounts, 1);
        DemoFiles files = files();
        files.make(count);
        try (Host host = Host.system();
                Tour tour = new Tour(out, host, files, count, noFuse)) {
            play(tour);
            if (!cleanup) {
                tour.leave(tape);
                return 0;
            }
        }
        DemoFiles.removeTree(files.directory());
        out.println("Unmounted and removed.");
        return 0;
    }

    /** Returns why the engine must run in this process; empty if the tour can use FUSE. */
    private static String obstacle() throws IOException {
        // An agent opens files by their numbers. Root may lack that right in a container.
        long rights = Long.parseUnsignedLong(ProcessFiles.PROC.status(ProcessFiles.SELF, "CapEff"), 16);
        boolean root = FuseAccess.isRoot() && (rights >>> Capability.DAC_READ_SEARCH.number() & 1) != 0;
        return root ? FuseAccess.obstacle() : "not root, or without all rights of root";
    }

    private DemoFiles files() throws IOException {
        Path place =
                directory == null ? Files.createTempDirectory("scoutfs-demo-") : Files.createDirectories(directory);
        return new DemoFiles(place.toRealPath());
    }

    private void play(Tour tour) throws IOException, FsException {
        Thread onInterrupt = new Thread(() -> cleanUpOnInterrupt(tour), "scoutfs-demo-interrupt");
        Runtime.getRuntime().addShutdownHook(onInterrupt);
        try {
            tour.play(tape);
        } catch (InterruptedException e) {
            throw new FsException(Errno.EINTR, "interrupted", e);
        } finally {
            // it has done its work: what follows unmounts
            boolean interrupted = Thread.interrupted();
            stopped.countDown();
            if (!cancelled && !interrupted) {
                Runtime.getRuntime().removeShutdownHook(onInterrupt);
            }
        }
    }

    /** A shutdown hook: waits until the work has noticed, so that nothing uses the mount any more. */
    private void cleanUpOnInterrupt(Tour tour) {
        cancelled = true;
        PrintWriter err = commandLine().getErr();
        String place = NameText.of(tour.files.directory());
        try {
            err.println();
            err.println("interrupted: unmounting and removing " + place);
            tour.cancel();
            if (!stopped.await(STOP_SECONDS, TimeUnit.SECONDS)) {
                err.println("the demo does not stop; unmounting all the same");
            }
            tour.close();
            DemoFiles.removeTree(tour.files.directory());
        } catch (IOException | FsException e) {
            err.println("scoutfs demo: " + place + " is left behind: " + Reason.of(e));
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
        }
    }
}
