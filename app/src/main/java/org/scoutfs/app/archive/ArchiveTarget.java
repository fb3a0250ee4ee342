package org.scoutfs.app.archive;

import java.io.Console;
import java.io.IOException;
import java.io.PrintWriter;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import org.scoutfs.archive.AgentLog;
import org.scoutfs.archive.backend.ObjectStorage;
import org.scoutfs.archive.hosts.ArchiveContext;
import org.scoutfs.archive.store.ArchiveSettings;
import org.scoutfs.archive.store.ArchiveStore;
import org.scoutfs.archive.store.HeaderKeeper;
import org.scoutfs.archive.store.KnownStore;
import org.scoutfs.archive.store.Ownership;
import org.scoutfs.archive.store.StoreSet;
import org.scoutfs.archive.store.Timeouts;
import org.scoutfs.archive.volume.MountedVolume;
import org.scoutfs.archive.volume.Volume;
import org.scoutfs.common.command.Advice;
import org.scoutfs.common.command.Failures;
import org.scoutfs.common.ioctl.VolumePath;
import org.scoutfs.error.Errno;
import org.scoutfs.error.FsException;
import org.scoutfs.error.Reason;
import org.scoutfs.fuse.mount.MountCalls;
import org.scoutfs.fuse.mount.MountTable;
import org.scoutfs.host.Host;
import org.scoutfs.libc.NameText;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Spec;

/** The options that select the mount and the stores for a subcommand of {@code scoutfs archive}. */
public final class ArchiveTarget {
    @Spec(Spec.Target.MIXEE)
    @SuppressWarnings("NullAway.Init") // picocli sets this field before call().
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

    /** An open volume with its stores, some of which may be missing. */
    record Opened(Volume volume, StoreSet stores, AgentLog log) implements AutoCloseable {
        ArchiveContext context() {
            return new ArchiveContext(volume, stores, log);
        }

        @Override
        public void close() throws FsException {
            stores.close();
            volume.close();
        }
    }

    /**
     * Opens the volume with the stores from the command line, or else with all stores that it knows. Fails if a store
     * from the command line cannot be opened. Any other such store is reported, and is listed as missing in the result.
     *
     * @param withOthers whether to open the volume's other stores in addition to those from the command line
     */
    Opened open(Host host, boolean withOthers) throws FsException, IOException {
        return open(host, withOthers, false);
    }

    /**
     * Opens volume and stores like {@link #open(Host, boolean)}, and may first write the lost headers of stores again.
     */
    Opened open(Host host, boolean withOthers, boolean repairsHeaders) throws FsException, IOException {
        Volume volume = MountedVolume.supported(mountPath());
        StoreSet set = null;
        try {
            stores.forMount(mountPath());
            ArchiveSettings settings = ArchiveSettings.read(volume);
            set = stores.open(host, settings, withOthers);
            if (repairsHeaders && repairHeaders(volume, set)) {
                set.close();
                set = stores.open(host, settings, withOthers);
            }
            List<String> named = stores.places(settings);
            for (StoreSet.Missing store : set.missing()) {
                if (named.contains(store.place())) {
                    throw store.failure();
                }
            }
            if (set.requireAny(log()::problem).all().isEmpty()) {
                throw noStore(mountPath());
            }
            for (ArchiveStore store : set.all()) {
                if (settings.store(store.id()) == null) {
                    Ownership.requireReader(volume, mountPath(), store);
                }
            }
            return new Opened(volume, set, log());
        } catch (FsException | IOException | RuntimeException e) {
            try (volume;
                    StoreSet _ = set) {
                throw e;
            }
        }
    }

    /**
     * Returns the error for a volume that seems to have no store. For a user other than root it says that root is
     * needed, since only root sees the stores.
     */
    static FsException noStore(String mountPath) {
        return MountCalls.geteuid() == 0
                ? StoreSet.noStore(mountPath)
                : new FsException(
                        Errno.EPERM,
                        "only root can use the stores of the volume at " + mountPath,
                        new Advice("run the command as root"));
    }

    /**
     * Returns the mount point of the volume that contains a path, in the form used in the name of the agent's service.
     */
    static String mountPoint(String path) {
        Path absolute = NameText.path(path).toAbsolutePath().normalize();
        try {
            MountTable.Entry mount = MountTable.read().around(absolute.toRealPath());
            return NameText.of(
                    mount == null || mount.directory().equals(absolute.toRealPath()) ? absolute : mount.directory());
        } catch (IOException e) {
            return NameText.of(absolute);
        }
    }

    /** Returns whether any of the missing stores has got its header back. */
    private boolean repairHeaders(Volume volume, StoreSet set) throws FsException {
        boolean repaired = false;
        for (StoreSet.Missing store : set.missing()) {
            KnownStore known = set.settings().store(store.id());
            if (known == null || !known.state().isUsable() || Timeouts.isTimeout(store.why())) {
                continue;
            }
            try (ObjectStorage control = stores.storage(store.place(), set.host())) {
                if (HeaderKeeper.repair(volume, store.id(), control, place -> stores.storage(place, set.host()))) {
                    log().plain("wrote the lost header of the store " + known.shown() + " again");
                    repaired = true;
                }
            } catch (IOException e) {
                log().problem("cannot check or repair the header of the store " + known.shown() + ": " + Reason.of(e));
            }
        }
        return repaired;
    }

    AgentLog log() {
        return log(spec);
    }

    /** Returns a log that writes to a command's standard output and standard error. */
    public static AgentLog log(CommandSpec command) {
        PrintWriter out = command.commandLine().getOut();
        return new AgentLog(out, command.commandLine().getErr(), isTerminal());
    }

    @SuppressWarnings("SystemConsoleNull") // In JDK 25, the console is null if there is no terminal.
    static boolean isTerminal() {
        Console console = System.console();
        return console != null && console.isTerminal();
    }

    /**
     * Throws if a store's directory is on the volume itself. Such a store would archive its own objects forever, and be
     * lost with the volume.
     */
    static void requireOutside(Volume volume, Path store) throws FsException {
        Path there = store.toAbsolutePath();
        while (!Files.isDirectory(there) && there.getParent() != null) {
            there = there.getParent();
        }
        long fsid;
        try (Volume other = new MountedVolume(NameText.of(there))) {
            fsid = other.fsid();
        } catch (FsException e) {
            // The directory is not on a ScoutFS volume.
            return;
        }
        if (fsid == volume.fsid()) {
            throw new FsException(
                    Errno.EINVAL,
                    NameText.of(store)
                            + " is on the volume that it is to keep, and would be lost with it: name a directory on"
                            + " other disks, or a bucket");
        }
    }

    /** Returns the inode number of a file, which must be on the mount. */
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
                    Errno.ENOENT, "cannot access " + NameText.of(file) + ": " + Failures.text(Failures.errno(e)), e);
        }
    }
}
