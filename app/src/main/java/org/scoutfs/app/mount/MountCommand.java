package org.scoutfs.app.mount;

import java.io.IOException;
import java.nio.file.FileSystemException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.Callable;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import org.scoutfs.common.command.CommandWithHelp;
import org.scoutfs.common.command.Failures;
import org.scoutfs.common.mounts.LocalMounts;
import org.scoutfs.common.progress.WaitLine;
import org.scoutfs.error.Errno;
import org.scoutfs.error.FsException;
import org.scoutfs.error.Reason;
import org.scoutfs.fuse.mount.KernelMount;
import org.scoutfs.fuse.mount.MountFlag;
import org.scoutfs.fuse.mount.MountTable;
import org.scoutfs.fuse.mount.MountUsers;
import org.scoutfs.fuse.mount.MountedDevice;
import org.scoutfs.libc.NameText;
import org.scoutfs.mount.MountOptions;
import picocli.CommandLine.Command;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;
import picocli.CommandLine.Spec;

/** {@code scoutfs mount}. */
@Command(
        name = "mount",
        exitCodeList = {"32:The volume was not mounted."},
        exitCodeOnExecutionException = MountCommand.MOUNT_FAILED,
        description =
                "Mount a volume through FUSE, and return when the mount answers. A daemon serves it from then on.")
public final class MountCommand extends CommandWithHelp implements Callable<Integer> {
    /** What mount(8) expects of a helper that could not mount. */
    static final int MOUNT_FAILED = 32;

    @Parameters(
            index = "0",
            paramLabel = "DATA-DEVICE",
            description = "Mount the volume of this data device: a block device or a regular file.")
    @SuppressWarnings("NullAway.Init") // picocli sets it before call
    private Path dataPath;

    @Parameters(index = "1", paramLabel = "DIR", description = "Mount it on this directory, which must exist.")
    @SuppressWarnings("NullAway.Init")
    private Path directory;

    @Option(
            names = "-o",
            paramLabel = "OPTION[,OPTION...]",
            description = "Use these mount options, see below. The option may be given more than once.")
    private List<String> optionTexts = new ArrayList<>();

    @Option(
            names = {"-f", "--foreground"},
            description = "Stay in the foreground and log to standard error. SIGINT or SIGTERM unmounts.")
    private boolean foreground;

    @Option(
            names = "--log",
            paramLabel = "FILE",
            description =
                    "Let the daemon log into this file. The default is NAME.log in /var/log/scoutfs, or for users other"
                            + " than root in ~/.local/state/scoutfs, where NAME is that of the data device.")
    private @Nullable Path log;

    @Option(
            names = "--from-mount8",
            hidden = true,
            description =
                    "Do as mount(8) expects: take the options of a remount for all that shall hold, and show a regular"
                            + " file that is mounted already at another place, as block devices always are.")
    private boolean fromMount8;

    @Option(names = "--sloppy", hidden = true, description = "Leave unknown options out, as mount -s does.")
    private boolean sloppy;

    @Spec
    void setFooter(CommandSpec spec) {
        spec.usageMessage().footer(MountHelp.footer());
    }

    /** What the daemon says; empty if that is nothing unusual. */
    private volatile String waitsFor = "";

    @Override
    public Integer call() throws Exception {
        try {
            MountWords words = MountWords.split(optionTexts);
            words = sloppy ? words.onlyKnown() : words;
            if (words.special().containsKey("remount")) {
                remount(words);
                return 0;
            }
            MountOptions options = MountOptions.parse(words.options());
            MountPoint mountPoint = new MountPoint(directory, words, foreground);
            check(options, mountPoint);
            if (!foreground) {
                MountCaller.watchMount8(() -> System.exit(MOUNT_FAILED));
            }
            try (DeviceTurn turn = awaitTurn()) {
                if (!showMounted(words)) {
                    mount(words, options, turn);
                }
            }
            mountPoint.setOwner();
            return 0;
        } catch (FsException e) {
            warn(Failures.line(e));
            if (System.getenv("SCOUTFS_DEBUG") != null) {
                e.printStackTrace(err());
            }
            return MOUNT_FAILED;
        }
    }

    /**
     * The flags of every file system change; options of ours are not looked at, as the reference does
     * (spec/interfaces/mounting.md#remount). mount(8) gives its helpers all words that shall hold: a flag that is not
     * among them goes. What is said of access times stays if nothing is.
     */
    private void remount(MountWords words) throws FsException {
        try {
            Path place = LocalMounts.real(directory);
            if (LocalMounts.at(place) == null) {
                throw new FsException(
                        Errno.EINVAL,
                        "no scoutfs volume is mounted on '" + NameText.of(directory)
                                + "'; 'scoutfs status' shows where they are");
            }
            long cleared = words.cleared();
            for (MountFlag flag : MountFlag.values()) {
                cleared |= fromMount8 && !flag.isOfAccessTimes() ? flag.bit() : 0;
            }
            MountedDevice.remount(place, words.flags(), cleared, words.special().containsKey("bind"));
        } catch (IOException e) {
            throw new FsException(Errno.EBUSY, Reason.of(e), e);
        }
    }

    private DeviceTurn awaitTurn() {
        String text = "mount: waits for another mount command of '" + NameText.of(dataPath) + "'";
        return WaitLine.during(err(), text, () -> DeviceTurn.await(dataPath));
    }

    /** In the foreground it returns when the mount has ended. */
    private void mount(MountWords words, MountOptions options, DeviceTurn turn) throws FsException {
        if (foreground) {
            new MountDaemon(options, words, dataPath, directory, reason -> {}).run(null, this::warn, line -> {
                turn.close();
                out().println(line);
            });
            return;
        }
        String text = options.exclusive()
                ? "mount: waits until no other mount is left"
                : "mount: waits for a leader of the cluster";
        List<String> warnings = new ArrayList<>();
        try {
            out().println(WaitLine.during(
                    err(),
                    text,
                    () -> "scoutfs " + (waitsFor.isEmpty() ? text : "mount: waits for " + waitsFor),
                    () -> DaemonLauncher.launch(
                            words,
                            dataPath.toAbsolutePath(),
                            directory.toAbsolutePath(),
                            log,
                            reason -> waitsFor = reason,
                            warnings::add)));
            warnings.forEach(this::warn);
        } catch (FsException e) {
            // Somebody in another container may have been faster.
            if (e.errno() != Errno.EBUSY || !showMounted(words)) {
                throw e;
            }
        }
    }

    /** Regular files may be mounted any number of times, each time as a member of the cluster of its own. */
    private boolean showMounted(MountWords words) throws FsException {
        boolean shared = FuseAccess.isRoot() && (fromMount8 || DeviceTurn.isBlockDevice(dataPath));
        if (!shared || !SecondPlace.show(words, dataPath, directory, this::warn)) {
            return false;
        }
        out().println("mounted " + NameText.of(dataPath) + " on " + NameText.of(directory)
                + ", where the mount that this machine has already is seen too");
        return true;
    }

    private void warn(String line) {
        err().println("scoutfs mount: " + line);
    }

    /** What can be said before a daemon is started. */
    private void check(MountOptions options, MountPoint mountPoint) throws FsException, IOException {
        if (options.metadevPath() == null) {
            throw new FsException(
                    Errno.EINVAL, "Required mount option \"metadev_path\" not found; give it as -o metadev_path=PATH");
        }
        if (options.onlyRoot() && !KernelMount.isRealRoot()) {
            throw new FsException(
                    Errno.EPERM,
                    "mount option only_root is for root of the machine: run the command as root, and not in a container"
                            + " with users of its own");
        }
        if (isDeadMount()) {
            throw new FsException(
                    Errno.ENOTCONN,
                    "'" + NameText.of(directory) + "' is a mount whose daemon is gone: " + users()
                            + NameText.of(directory) + "' takes it away");
        }
        mountPoint.make();
        if (!Files.isDirectory(directory)) {
            throw new FsException(
                    Files.exists(directory) ? Errno.ENOTDIR : Errno.ENOENT,
                    "mount point '" + NameText.of(directory) + "' is not a directory; make it first");
        }
        String obstacle = FuseAccess.obstacle();
        if (!obstacle.isEmpty()) {
            throw new FsException(FuseAccess.isRoot() ? Errno.ENODEV : Errno.EPERM, obstacle);
        }
    }

    /** Who has to leave the mount at the directory, and the command that takes it away at once. */
    private String users() throws IOException {
        MountTable.Entry entry = MountTable.read().at(LocalMounts.real(directory));
        List<MountUsers.User> users = entry == null ? List.of() : MountUsers.of(entry.number());
        return users.isEmpty() ? "'umount " : MountUsers.text(users) + "; 'umount -l ";
    }

    /** Its attributes may still be in the kernel's cache; its names are not. */
    private boolean isDeadMount() throws IOException {
        Path parent = directory.toAbsolutePath().getParent();
        if (parent == null || !Files.exists(parent) || LocalMounts.at(LocalMounts.real(directory)) == null) {
            return false;
        }
        try (Stream<Path> _ = Files.list(directory)) {
            return false;
        } catch (FileSystemException e) {
            return true;
        }
    }
}
