package org.scoutfs.app.demo;

import java.io.IOException;
import java.io.PrintWriter;
import java.nio.file.Files;
import java.nio.file.Path;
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
import org.scoutfs.host.Host;
import org.scoutfs.libc.NameText;
import picocli.CommandLine.Command;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;
import picocli.CommandLine.Spec;

/** {@code scoutfs demo}. */
@Command(
        name = "demo",
        description = {
            "Make a volume, and show how a file is archived, released and recalled.",
            "Before that, write and read back more than the volume's data device holds.",
            "Then copy a real tree into the volume, and compare the copy after a second mount.",
            "The command makes the volume from two sparse files, and leaves it mounted for you to play with.",
            "With --mounts it mounts one volume several times, creates files on one mount and reads them on the others,"
                    + " kills the leader, and shows how long each mount was without service."
        },
        footer = {
            "",
            "Without root or without FUSE the engine does the same in this process.",
            "",
            "Examples:",
            "  scoutfs demo",
            "  scoutfs demo /var/tmp/scoutfs --source /usr/share/doc",
            "  scoutfs demo --mounts 5 --cleanup",
            "  scoutfs demo --tape --cleanup"
        })
public final class DemoCommand extends CommandWithHelp implements Callable<Integer> {
    private static final long STOP_SECONDS = 30;

    @Spec
    @SuppressWarnings("NullAway.Init") // picocli sets it before call
    private CommandSpec spec;

    @Parameters(
            arity = "0..1",
            paramLabel = "DIR",
            description =
                    "Make the volume's files, the archive store and the mount point in this directory. The default is"
                            + " a new temporary directory.")
    private @Nullable Path directory;

    @Option(
            names = "--source",
            paramLabel = "PATH",
            description = "Copy this tree. The default is the Java that runs the command, some hundreds of MB.")
    private @Nullable Path source;

    @Option(
            names = "--mounts",
            arity = "0..1",
            paramLabel = "N",
            fallbackValue = "3",
            description = "Mount one volume N times, 3 to 15. The default is ${FALLBACK-VALUE}. This needs FUSE.")
    private @Nullable Integer mounts;

    @Option(
            names = "--tape",
            description =
                    "Archive to a simulated tape library, recall, and restore from its cartridges. This needs root and"
                            + " FUSE.")
    private boolean tape;

    @Option(names = "--cleanup", description = "Unmount and remove everything at the end.")
    private boolean cleanup;

    @Option(names = "--embedded", description = "Use the engine in this process even if FUSE can be used.")
    private boolean embedded;

    private final CountDownLatch stopped = new CountDownLatch(1);
    private volatile boolean cancelled;

    @Override
    public Integer call() throws IOException, FsException {
        // the engine tells its state changes to daemons' logs, not to whoever watches this
        if (System.getProperty("scoutfs.log.level") == null) {
            System.setProperty("scoutfs.log.level", "WARN");
        }
        PrintWriter out = spec.commandLine().getOut();
        try (Host host = Host.system()) {
            Demo demo = demo(out, host);
            // closed only from here on: what was mounted before is not ours
            demo.make();
            try (demo) {
                play(demo);
                if (!cleanup) {
                    demo.leave();
                    return 0;
                }
            }
            demo.remove();
        }
        out.println("Unmounted and removed.");
        return 0;
    }

    private Demo demo(PrintWriter out, Host host) throws IOException, FsException {
        String noFuse = embedded ? "--embedded was given" : FuseAccess.obstacle();
        if (tape) {
            if (mounts != null || source != null) {
                throw new FsException(Errno.EINVAL, "--tape goes with neither --mounts nor --source");
            }
            if (!noFuse.isEmpty() || !FuseAccess.isRoot()) {
                throw new FsException(
                        Errno.EPERM, "--tape needs root and FUSE" + (noFuse.isEmpty() ? "" : ": " + noFuse));
            }
            return new TapeDemo(out, host, files());
        }
        if (mounts != null) {
            if (mounts < 3 || mounts > VolumeLayout.QUORUM_SLOTS) {
                throw new FsException(
                        Errno.EINVAL, "--mounts " + mounts + " is not in 3.." + VolumeLayout.QUORUM_SLOTS);
            }
            if (!noFuse.isEmpty()) {
                throw new FsException(Errno.EPERM, "--mounts needs FUSE: " + noFuse);
            }
            return new ClusterDemo(out, host.clock(), files(), mounts);
        }
        Path from = absolute(source == null ? Path.of(System.getProperty("java.home")) : source);
        if (!Files.isDirectory(from)) {
            throw new FsException(Errno.ENOTDIR, "--source " + NameText.of(from) + " is not a directory");
        }
        if (directory != null && absolute(directory).startsWith(from)) {
            throw new FsException(
                    Errno.EINVAL,
                    "DIR " + NameText.of(absolute(directory)) + " lies within the source " + NameText.of(from));
        }
        if (noFuse.isEmpty() && !FuseAccess.isRoot()) {
            // such a mount could neither be written to, since root owns a new volume, nor have an agent
            noFuse = "not root";
        }
        return new TreeDemo(out, host, files(), from, noFuse);
    }

    private static Path absolute(Path path) {
        return path.toAbsolutePath().normalize();
    }

    private DemoFiles files() throws IOException {
        Path place = directory == null
                ? Files.createTempDirectory("scoutfs-demo-")
                : Files.createDirectories(absolute(directory));
        return new DemoFiles(place.toRealPath());
    }

    private void play(Demo demo) throws IOException, FsException {
        Thread onInterrupt = new Thread(() -> cleanUpOnInterrupt(demo), "scoutfs-demo-interrupt");
        Runtime.getRuntime().addShutdownHook(onInterrupt);
        try {
            demo.play();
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
    private void cleanUpOnInterrupt(Demo demo) {
        cancelled = true;
        PrintWriter err = spec.commandLine().getErr();
        String place = NameText.of(demo.files.directory());
        try {
            err.println();
            err.println("interrupted: unmounting and removing " + place);
            demo.cancel();
            if (!stopped.await(STOP_SECONDS, TimeUnit.SECONDS)) {
                err.println("the demonstration does not stop; unmounting all the same");
            }
            demo.close();
            demo.remove();
        } catch (IOException | FsException e) {
            err.println("scoutfs demo: " + place + " is left behind: " + Reason.of(e));
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
        }
    }
}
