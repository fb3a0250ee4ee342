package org.scoutfs.app.archive;

import java.io.Console;
import java.io.IOException;
import java.io.PrintWriter;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import org.scoutfs.archive.record.Ownership;
import org.scoutfs.archive.report.AgentLog;
import org.scoutfs.archive.store.ArchiveStore;
import org.scoutfs.archive.volume.MountedVolume;
import org.scoutfs.archive.volume.Volume;
import org.scoutfs.cli.command.Failures;
import org.scoutfs.cli.ioctl.VolumePath;
import org.scoutfs.error.Errno;
import org.scoutfs.error.FsException;
import org.scoutfs.host.Host;
import org.scoutfs.libc.NameText;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Spec;

/** Which mount and which store a command of {@code scoutfs archive} works on. */
public final class ArchiveTarget {
    @Spec(Spec.Target.MIXEE)
    @SuppressWarnings("NullAway.Init") // picocli sets it before call
    private CommandSpec spec;

    @Mixin
    private VolumePath mount = new VolumePath();

    @Mixin
    private StoreOptions stores = new StoreOptions();

    String mountPath() {
        return mount.get();
    }

    StoreOptions stores() {
        return stores;
    }

    /** All stores that were named. */
    List<ArchiveStore> stores(Host host) throws FsException {
        return stores.open(host);
    }

    AgentLog log() {
        return log(spec);
    }

    /** What a command tells. */
    public static AgentLog log(CommandSpec command) {
        PrintWriter out = command.commandLine().getOut();
        return new AgentLog(out, command.commandLine().getErr(), isTerminal());
    }

    @SuppressWarnings("SystemConsoleNull") // JDK 25 has none without a terminal
    static boolean isTerminal() {
        Console console = System.console();
        return console != null && console.isTerminal();
    }

    /** The mounted volume; it must be that of the stores. */
    Volume volume(List<ArchiveStore> of) throws FsException {
        Volume volume = new MountedVolume(mountPath());
        for (ArchiveStore store : of) {
            try {
                Ownership.requireReader(volume, mountPath(), store);
            } catch (FsException e) {
                volume.close();
                throw e;
            }
        }
        return volume;
    }

    /** A store on its own volume would archive its own objects for ever, and be lost with the volume. */
    static void requireOutside(Volume volume, Path store) throws FsException {
        Path there = store.toAbsolutePath();
        while (!Files.isDirectory(there) && there.getParent() != null) {
            there = there.getParent();
        }
        long fsid;
        try (Volume other = new MountedVolume(NameText.of(there))) {
            fsid = other.fsid();
        } catch (FsException e) {
            // no volume
            return;
        }
        if (fsid == volume.fsid()) {
            throw new FsException(
                    Errno.EINVAL,
                    NameText.of(store)
                            + " is on the volume that it is to keep: name a place on other disks, or a bucket");
        }
    }

    /** The inode number of a file on the mount. */
    long ino(Path file) throws FsException {
        try {
            Object ino = Files.getAttribute(file, "unix:ino");
            Object device = Files.getAttribute(file, "unix:dev");
            if (!device.equals(Files.getAttribute(NameText.path(mountPath()), "unix:dev"))) {
                throw new FsException(Errno.EXDEV, NameText.of(file) + " is not on the volume at " + mountPath());
            }
            return (Long) ino;
        } catch (IOException e) {
            throw new FsException(
                    Errno.ENOENT, "cannot look at " + NameText.of(file) + ": " + Failures.text(Failures.errno(e)), e);
        }
    }
}
