package org.scoutfs.app.archive;

import java.io.Console;
import java.io.IOException;
import java.io.PrintWriter;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Objects;
import java.util.Set;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import org.scoutfs.archive.AgentLog;
import org.scoutfs.archive.backend.ObjectStorage;
import org.scoutfs.archive.hosts.ArchiveContext;
import org.scoutfs.archive.hosts.Journal;
import org.scoutfs.archive.store.ArchiveSettings;
import org.scoutfs.archive.store.ArchiveStore;
import org.scoutfs.archive.store.HeaderKeeper;
import org.scoutfs.archive.store.KnownStore;
import org.scoutfs.archive.store.Ownership;
import org.scoutfs.archive.store.StoreSet;
import org.scoutfs.archive.store.Timeouts;
import org.scoutfs.archive.tape.TapeStores;
import org.scoutfs.archive.volume.MountedVolume;
import org.scoutfs.archive.volume.Volume;
import org.scoutfs.common.command.Advice;
import org.scoutfs.common.command.EmptyWords;
import org.scoutfs.common.command.Failures;
import org.scoutfs.common.command.HelpLayout;
import org.scoutfs.common.ioctl.VolumePath;
import org.scoutfs.common.system.Users;
import org.scoutfs.common.value.PastedText;
import org.scoutfs.error.Errno;
import org.scoutfs.error.FsException;
import org.scoutfs.error.Reason;
import org.scoutfs.fuse.mount.MountCalls;
import org.scoutfs.fuse.mount.MountTable;
import org.scoutfs.host.Host;
import org.scoutfs.libc.Accounts;
import org.scoutfs.libc.NameText;
import org.scoutfs.libc.ShownText;
import picocli.CommandLine;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.ParameterException;
import picocli.CommandLine.Spec;

/**
 * The options {@code -p} and {@code --store}, which select the volume and the stores of a command.
 *
 * <p>Without {@code -p}, the volume is that of the first operand that lies on one, and else the default of
 * {@link VolumePath}. An operand counts if its label is PATH, FILE or DIR. It need not exist.
 */
public final class ArchiveTarget {
    private static final Set<String> PATH_LABELS = Set.of("PATH", "FILE", "DIR");

    @Spec(Spec.Target.MIXEE)
    @SuppressWarnings("NullAway.Init") // picocli sets this field before call().
    private CommandSpec spec;

    @Option(
            order = HelpLayout.FIRST,
            names = {"-p", "--path"},
            paramLabel = "PATH",
            description = "Name any path within the mount (default: the files named, SCOUTFS_MOUNT_PATH or the working"
                    + " directory).")
    private @Nullable String volume;

    @Mixin
    private StoreOptions stores = new StoreOptions();

    /** Returns the target of a command that has one store as its operand. A place needs no volume at that path. */
    static ArchiveTarget of(CommandLine command, String mountPath, String store) {
        ArchiveTarget target = new ArchiveTarget();
        target.spec = command.getCommandSpec();
        target.volume = command.getParseResult().hasMatchedOption("--path") ? mountPath : null;
        target.stores.name(store);
        return target;
    }

    /** Returns a path within the mount. Only opening it shows whether a volume is there. */
    public String mountPath() {
        return namesVolume() ? Objects.requireNonNull(volume) : new VolumePath().get();
    }

    /** Returns whether {@code -p} or an operand names the volume. */
    private boolean namesVolume() {
        if (volume == null) {
            volume = spec.commandLine().getCommandSpec().positionalParameters().stream()
                    .filter(operand -> PATH_LABELS.contains(operand.paramLabel()))
                    .flatMap(operand -> operand.stringValues().stream())
                    .map(EmptyWords::given)
                    .filter(operand -> !operand.equals("-"))
                    .map(operand -> NameText.path(operand).toAbsolutePath())
                    .flatMap(path -> Stream.of(path, path.getParent()).filter(Objects::nonNull))
                    .map(ArchiveTarget::volumeAround)
                    .filter(Objects::nonNull)
                    .findFirst()
                    .orElse(null);
        }
        return volume != null;
    }

    /** Returns the mount point of the volume that has a path or its nearest existing parent, or null. */
    private static @Nullable String volumeAround(Path path) {
        Path there = path;
        while (!Files.exists(there) && there.getParent() != null) {
            there = there.getParent();
        }
        String mountPoint = mountPoint(NameText.of(there));
        if (!Files.isDirectory(NameText.path(mountPoint))) {
            return null;
        }
        try (Volume _ = new MountedVolume(mountPoint)) {
            return mountPoint;
        } catch (FsException e) {
            return null;
        }
    }

    public StoreOptions stores() {
        return stores;
    }

    /** Returns whether neither a store nor a volume was named. */
    public boolean isEmpty() {
        return stores.isEmpty() && !namesVolume();
    }

    /** An open volume with its stores, some of which may be missing. */
    record Opened(Volume volume, StoreSet stores, AgentLog log) implements AutoCloseable {
        ArchiveContext context() {
            return new ArchiveContext(volume, stores, log);
        }

        @Override
        public void close() throws FsException {
            new Journal(volume, stores, log).write();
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
            return new Opened(volume, set, ofCaller(log()));
        } catch (FsException | IOException | RuntimeException e) {
            try (volume;
                    StoreSet _ = set) {
                throw e;
            }
        }
    }

    /**
     * Returns the settings of the volume; {@link ArchiveSettings#NONE} if stores were given, and no volume is needed or
     * available to resolve them.
     */
    ArchiveSettings settings() throws FsException {
        boolean optional = !namesVolume() && !stores.isEmpty() && !stores.hasNames();
        if (optional && stores.bareBuckets().isEmpty()) {
            return ArchiveSettings.NONE;
        }
        String path = mountPath();
        ArchiveSettings settings;
        try (Volume mounted = new MountedVolume(path)) {
            settings = ArchiveSettings.read(mounted);
        } catch (FsException e) {
            if (namesVolume()) {
                throw e;
            }
            if (stores.isEmpty()) {
                throw new ParameterException(
                        spec.commandLine(), "name a store with --store, or a mounted volume with -p");
            }
            return ArchiveSettings.NONE;
        }
        if (optional && stores.bareBuckets().stream().map(settings::findStore).allMatch(Objects::isNull)) {
            // The working directory is on a volume that has nothing to do with these stores.
            return ArchiveSettings.NONE;
        }
        stores.forMount(path);
        if (stores.isEmpty() && settings.ids(KnownStore.State::isUsable).isEmpty()) {
            throw noStore(path);
        }
        return settings;
    }

    /** Opens the given stores, which must be tape stores, or else the tape stores of the volume. */
    public List<ArchiveStore> openTapes(Host host) throws FsException, IOException {
        StoreSet all = stores.open(host, settings(), false);
        List<ArchiveStore> tapes =
                all.all().stream().filter(TapeStores::isTapeStore).toList();
        if (!stores.isEmpty() || tapes.isEmpty()) {
            for (ArchiveStore store : all.requireAll().all()) {
                if (!TapeStores.isTapeStore(store)) {
                    all.close();
                    throw new FsException(
                            Errno.EINVAL,
                            store.location() + " is not a tape store: 'scoutfs archive store add --tape' creates one");
                }
            }
        }
        all.all().stream().filter(store -> !tapes.contains(store)).forEach(ArchiveStore::close);
        return tapes;
    }

    /** Opens a tape store like {@link #openTapes}, for a command that takes exactly one. */
    ArchiveStore openTape(Host host) throws FsException, IOException {
        List<ArchiveStore> tapes = !stores.isEmpty() && stores.names().size() > 1 ? List.of() : openTapes(host);
        if (tapes.size() != 1) {
            tapes.forEach(ArchiveStore::close);
            throw new ParameterException(spec.commandLine(), "name one store with --store");
        }
        return tapes.getFirst();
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

    /** Makes the user of this command the cause of all events in a log. */
    static AgentLog ofCaller(AgentLog log) {
        long loggedIn = Users.loggedIn();
        log.events().user = loggedIn >= 0 ? loggedIn : Integer.toUnsignedLong(MountCalls.geteuid());
        return log;
    }

    /** Returns the path from the root of its volume of a path that need not exist; the empty text for the root. */
    static String inVolume(String given, boolean follows) throws FsException, IOException {
        Path path = UserPath.absolute(given, follows);
        MountTable.Entry mount = MountTable.read().around(path);
        if (mount == null || !mount.type().endsWith("scoutfs")) {
            throw new FsException(Errno.EINVAL, "'" + given + "' is not on a mounted ScoutFS volume");
        }
        Path inside = NameText.path(mount.root())
                .resolve(mount.directory().relativize(path))
                .normalize();
        return inside.getNameCount() == 0 ? "" : NameText.of(inside);
    }

    /** Throws unless a path that need not exist is on the volume that {@code -p} names. */
    void requireOnVolume(String given, Volume opened) throws FsException {
        String around = volumeAround(NameText.path(given).toAbsolutePath());
        try (Volume other = new MountedVolume(Objects.requireNonNullElse(around, given))) {
            if (other.fsid() != opened.fsid()) {
                throw new FsException(Errno.EXDEV, "'" + given + "' is not on the volume at " + mountPath());
            }
        }
    }

    /** Returns the uid of a name or a number, as it was typed. */
    static long uid(CommandLine command, String user) {
        Integer uid = Accounts.USERS.id(PastedText.strip(user));
        if (uid == null) {
            throw new ParameterException(
                    command, "there is no user '" + ShownText.of(user) + "': give the number of one who has left");
        }
        return Integer.toUnsignedLong(uid);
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
