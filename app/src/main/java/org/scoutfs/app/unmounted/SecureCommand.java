package org.scoutfs.app.unmounted;

import java.io.IOException;
import java.io.PrintWriter;
import java.nio.file.Path;
import java.util.concurrent.Callable;
import org.jspecify.annotations.Nullable;
import org.scoutfs.block.AcceptanceBlock;
import org.scoutfs.block.SecretCopies;
import org.scoutfs.block.SecureSwitch;
import org.scoutfs.common.command.Advice;
import org.scoutfs.common.command.CommandWithHelp;
import org.scoutfs.common.mounts.MountedDevices;
import org.scoutfs.device.Access;
import org.scoutfs.device.BlockDevice;
import org.scoutfs.device.PrivateImages;
import org.scoutfs.device.Sharing;
import org.scoutfs.error.Errno;
import org.scoutfs.error.FsException;
import org.scoutfs.format.SuperBlock;
import org.scoutfs.host.NewSecret;
import org.scoutfs.mount.SecretExposure;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/** {@code scoutfs secure}: spec/format/super-block.md#secure-volumes. */
@Command(
        name = "secure",
        description = "Admit only hosts that can read the metadata device, and encrypt their connections.",
        footer = {
            "",
            "The hosts of a secure volume prove to each other that they know a secret on its metadata device. The"
                    + " kernel module cannot mount it.",
            "New volumes are secure, unless 'scoutfs mkfs --open' makes them.",
            "A change that was cut short is finished by running the command again.",
            "",
            "Examples:",
            "  scoutfs secure on -F /dev/vg/meta",
            "  scoutfs secure off -p /mnt/scoutfs"
        },
        subcommands = {SecureCommand.On.class, SecureCommand.Off.class, SecureCommand.Renew.class})
public final class SecureCommand extends CommandWithHelp implements Runnable {
    @Override
    public void run() {
        throw mistake("name what to do: on, off or new-secret");
    }

    static void warnIfExposed(Path meta, PrintWriter err) {
        String warning = SecretExposure.of(meta);
        if (warning != null) {
            err.println("warning: " + warning);
        }
    }

    private static String line(SuperBlock superBlock, String state) {
        return "volume %016x %s".formatted(superBlock.fsid(), state);
    }

    /** Changes a volume, and returns the rest of a sentence that begins with it. */
    @FunctionalInterface
    private interface Step {
        String apply(BlockDevice meta, SuperBlock superBlock) throws FsException, IOException;
    }

    private static String change(Path metaPath, Step step) throws FsException, IOException {
        try (BlockDevice meta = UnmountedDevices.open("meta", metaPath, Access.READ_WRITE)) {
            SuperBlock superBlock = UnmountedDevices.readMetaSuper(meta);
            try {
                return line(superBlock, step.apply(meta, superBlock));
            } catch (IOException e) {
                throw new FsException(
                        Errno.EIO,
                        "the change is not finished: " + e.getMessage()
                                + "; run the command again when the device works",
                        e);
            }
        }
    }

    @Command
    abstract static class Change extends UnmountedCommand {
        @Option(
                names = {"-F", "--offline"},
                required = true,
                description = "Confirm that the volume is mounted nowhere. This must be given.")
        @SuppressWarnings("UnusedVariable") // that it is there is all
        private boolean offline;

        /** @return the rest of a sentence that begins with the volume */
        abstract String change(BlockDevice meta, SuperBlock superBlock) throws FsException, IOException;

        final void writeNewSecret(BlockDevice meta) throws FsException, IOException {
            PrivateImages.restrict(metaPath);
            SecureSwitch.on(meta, NewSecret.generate());
        }

        @Override
        public final Integer call() throws FsException, IOException {
            out().println(SecureCommand.change(metaPath, this::change));
            return 0;
        }
    }

    @Command(
            name = "on",
            description = "Make an unmounted volume secure. One that is secure keeps its secret, and a damaged copy of"
                    + " that is written again.",
            footer = {"", "Example:", "  scoutfs secure on -F /dev/vg/meta"})
    static final class On extends Change {
        @Override
        String change(BlockDevice meta, SuperBlock superBlock) throws FsException, IOException {
            String state = superBlock.isSecure() ? keep(meta, superBlock) : switchOn(meta, superBlock);
            warnIfExposed(metaPath, err());
            return state;
        }

        private String switchOn(BlockDevice meta, SuperBlock superBlock) throws FsException, IOException {
            UnmountedDevices.requireUnused(meta, superBlock, "be made secure");
            writeNewSecret(meta);
            return "is now secure";
        }

        /** Nothing changes for mounts, so those that have crashed are no obstacle. */
        private static String keep(BlockDevice meta, SuperBlock superBlock) throws FsException, IOException {
            SecretCopies copies = SecretCopies.read(meta, superBlock.fsid());
            if (copies.areSound()) {
                meta.flush();
                return "is secure already";
            }
            SecureSwitch.on(meta, copies.require());
            return "is secure already, and its secret has two copies again";
        }
    }

    @Command(
            name = "off",
            description = {
                "Make an unmounted volume an open one, which every host that reaches its ports can join and destroy,"
                        + " and erase its secret.",
                "It also records that the volume is meant to be open, so that 'scoutfs status' does not report that."
                        + " A volume that is open already may stay mounted for this: name it with -p."
            },
            footer = {"", "Examples:", "  scoutfs secure off -F /dev/vg/meta", "  scoutfs secure off -p /mnt/scoutfs"})
    static final class Off extends CommandWithHelp implements Callable<Integer> {
        @Parameters(arity = "0..1", paramLabel = "META-DEVICE", description = "Name the volume's metadata device.")
        private @Nullable Path metaPath;

        @Option(
                names = {"-F", "--offline"},
                description = "Confirm that the volume is mounted nowhere. META-DEVICE needs it.")
        private boolean offline;

        @Option(
                names = {"-p", "--path"},
                paramLabel = "PATH",
                description = "Name any path within the mount of an open volume.")
        private @Nullable Path mountPath;

        @Override
        public Integer call() throws FsException, IOException, InterruptedException {
            if (metaPath != null && offline && mountPath == null) {
                out().println(change(metaPath, Off::switchOff));
            } else if (metaPath == null && !offline && mountPath != null) {
                out().println(accept(MountedDevices.at(mountPath)));
            } else {
                throw mistake("give either -F META-DEVICE, or -p PATH");
            }
            return 0;
        }

        private static String switchOff(BlockDevice meta, SuperBlock superBlock) throws FsException, IOException {
            if (superBlock.isSecure()) {
                UnmountedDevices.requireUnused(meta, superBlock, "be made an open one");
            } else if (SecretCopies.read(meta, superBlock.fsid()).secret() == null) {
                AcceptanceBlock.write(meta, superBlock.fsid());
                return "is open already";
            }
            SecureSwitch.off(meta);
            AcceptanceBlock.write(meta, superBlock.fsid());
            return "is now open";
        }

        private static String accept(MountedDevices mount) throws FsException, IOException {
            try (BlockDevice meta =
                    UnmountedDevices.open("meta", mount.metaDevice(), Access.READ_WRITE, Sharing.SHARED)) {
                SuperBlock superBlock = UnmountedDevices.readMetaSuper(meta);
                if (superBlock.fsid() != Long.parseUnsignedLong(mount.fsid(), 16)) {
                    throw new FsException(
                            Errno.EINVAL,
                            "volume " + mount.fsid() + " was mounted from '" + meta.name()
                                    + "', but that name now belongs to " + line(superBlock, "instead"),
                            new Advice("run the command on another host, or mount the volume again"));
                }
                if (superBlock.isSecure()) {
                    throw new FsException(
                            Errno.EBUSY,
                            line(superBlock, "is secure, and stays so while it is mounted"),
                            new Advice("unmount it everywhere, and run 'scoutfs secure off -F META-DEVICE'"));
                }
                AcceptanceBlock.write(meta, superBlock.fsid());
                return line(superBlock, "is accepted as open");
            }
        }
    }

    @Command(
            name = "new-secret",
            description = "Replace the secret of an unmounted secure volume. Earlier copies of the metadata device"
                    + " then admit no host.",
            footer = {"", "Example:", "  scoutfs secure new-secret -F /dev/vg/meta"})
    static final class Renew extends Change {
        @Override
        String change(BlockDevice meta, SuperBlock superBlock) throws FsException, IOException {
            if (!superBlock.isSecure()) {
                throw new FsException(
                        Errno.EINVAL,
                        line(superBlock, "is open and has no secret"),
                        new Advice("'scoutfs secure on' makes it secure"));
            }
            // Only a mount cleans up after a crash, and without a secret there is none.
            if (SecretCopies.read(meta, superBlock.fsid()).secret() != null) {
                UnmountedDevices.requireUnused(meta, superBlock, "get a new secret");
            }
            writeNewSecret(meta);
            warnIfExposed(metaPath, err());
            return "has a new secret";
        }
    }
}
