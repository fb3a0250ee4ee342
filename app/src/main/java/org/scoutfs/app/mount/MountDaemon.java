package org.scoutfs.app.mount;

import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import java.util.Locale;
import java.util.Objects;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import java.util.function.LongConsumer;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import org.scoutfs.app.control.ControlDirectory;
import org.scoutfs.app.control.FenceDirectory;
import org.scoutfs.common.system.LocalAddresses;
import org.scoutfs.device.FileDevice;
import org.scoutfs.error.Errno;
import org.scoutfs.error.FsException;
import org.scoutfs.error.Reason;
import org.scoutfs.fuse.CacheMode;
import org.scoutfs.fuse.FuseMount;
import org.scoutfs.fuse.FuseOptions;
import org.scoutfs.fuse.Transport;
import org.scoutfs.fuse.mount.DeviceHeldException;
import org.scoutfs.fuse.mount.DeviceMountedException;
import org.scoutfs.fuse.mount.KernelMount;
import org.scoutfs.fuse.restart.Succession;
import org.scoutfs.host.Host;
import org.scoutfs.host.MountIdent;
import org.scoutfs.ledger.Ledger;
import org.scoutfs.ledger.LedgerFile;
import org.scoutfs.libc.NameText;
import org.scoutfs.mount.Mount;
import org.scoutfs.mount.MountOption;
import org.scoutfs.mount.MountOptions;
import org.scoutfs.mount.Surroundings;
import org.scoutfs.quorum.QuorumStatus;

/** One mount from start to end: volume, FUSE, control directory. The process that runs it never touches the mount. */
final class MountDaemon {
    private static final System.Logger LOG = System.getLogger(MountDaemon.class.getName());

    /** What log lines have before the volume is known. */
    static final String NO_VOLUME_YET = "f.000000.r.000000";

    /**
     * How long the unmount of a mount that was never ready may take: so short that a command which gives up sees its
     * end.
     */
    private static final long GIVE_UP_NANOS = 10_000_000_000L;

    /** A busy machine may take some seconds until its devices are open. */
    private static final long DEVICES_NANOS = 8_000_000_000L;

    private static final long POLL_NANOS = 200_000_000;

    private final MountOptions options;
    private final MountWords words;
    private final Path dataPath;
    private final Path directory;
    private final Consumer<String> waits;
    private final MountStart start = new MountStart();
    private final long startedNanos = System.nanoTime();
    private final FenceDirectory fences = new FenceDirectory();
    private final MountEnding ending;

    /** @param waits is told what the mount waits for before it is ready, a phrase; empty if that is nothing unusual */
    MountDaemon(MountOptions options, MountWords words, Path dataPath, Path directory, Consumer<String> waits) {
        this.options = options;
        this.words = words;
        this.dataPath = dataPath;
        this.directory = directory;
        this.waits = waits;
        this.ending = new MountEnding(start, directory);
    }

    /**
     * The daemon's main class and its arguments: {@code -o OPTIONS DATA DIR}, so that people can read them in a list of
     * processes. The command line library would take a quarter of a second to read them.
     */
    static List<String> commandLine(MountWords words, Path data, Path directory) {
        return List.of(MountDaemon.class.getName(), "-o", words.text(), NameText.of(data), NameText.of(directory));
    }

    public static void main(String[] args) {
        DaemonProcess.run(args);
    }

    /**
     * Mounts, gives {@code ready} a line when the mount answers, serves until the unmount, leaves the cluster.
     *
     * @param file null if the mount is to end with this process
     * @param warnings gets the lines for the user who mounts, before {@code ready} gets its line
     */
    void run(@Nullable LedgerFile file, Consumer<String> warnings, Consumer<String> ready) throws FsException {
        ending.onSignals();
        Ledger ledger = file == null ? null : Ledger.create(file);
        try (Host host = Host.system();
                MountWait wait = new MountWait(host, this::waitsFor, waits)) {
            tryOut();
            Mount mount;
            try (EarlyControl early = earlyControl(host)) {
                mount = prepare(host, early, ledger);
                join(mount, _ -> {});
            }
            MountIdent.call(mount.ident(), () -> {
                try {
                    start.joined();
                    FuseMount mounted = mountFuse(host, mount, ledger);
                    serve(
                            host,
                            mount,
                            mounted,
                            keep(mount, mounted, restartContext(mount, mounted, file, ledger)),
                            () -> {
                                wait.end();
                                LOG.log(System.Logger.Level.INFO, "mounted on {0}", NameText.of(directory));
                                warnIfFull(mount, warnings);
                                ready.accept("mounted " + NameText.of(dataPath) + " on " + NameText.of(directory) + " ("
                                        + mount.ident() + ")");
                            });
                } finally {
                    leave(mount);
                }
                return mount;
            });
        } finally {
            ending.over();
        }
    }

    private static RestartCoordinator.@Nullable RestartContext restartContext(
            Mount mount, FuseMount mounted, @Nullable LedgerFile file, @Nullable Ledger ledger) {
        Succession succession = mounted.succession();
        if (file == null || ledger == null || succession == null || !(mount.metaDevice() instanceof FileDevice meta)) {
            return null;
        }
        new DaemonProcesses(file, ledger).take(LedgerFile.Role.DAEMON);
        return new RestartCoordinator.RestartContext(
                new InheritedDescriptors(mounted.descriptor(), file, meta.descriptor()), ledger, succession);
    }

    MountOptions options() {
        return options;
    }

    Path metaPath() {
        return NameText.path(Objects.requireNonNull(options.metadevPath()));
    }

    EarlyControl earlyControl(Host host) {
        return new EarlyControl(fences, directory, NameText.of(metaPath()), host);
    }

    /** Before the cluster counts on this host: a member of the quorum cannot always leave when it likes. */
    private void tryOut() throws FsException {
        try {
            FuseMount.tryOut(directory, fuseOptions(DeviceTurn.isBlockDevice(dataPath)));
        } catch (IOException e) {
            throw refused(e);
        }
    }

    private String waitsFor() {
        Mount mount = ending.mount();
        if (mount == null) {
            return System.nanoTime() - startedNanos < DEVICES_NANOS
                    ? ""
                    : "the devices '" + options.metadevPath() + "' and '" + NameText.of(dataPath)
                            + "' to answer. The kernel log may say why they do not";
        }
        String leaving = mount.closeWaitsFor();
        return leaving.isEmpty() ? mount.openWaitsFor() : leaving;
    }

    /** One that nobody could use has nothing to write, and waits for others only for a while. */
    private void leave(Mount mount) throws FsException {
        if (start.withdraw()) {
            mount.close(GIVE_UP_NANOS);
        } else {
            mount.close();
        }
    }

    private FsException refused(IOException e) {
        return e instanceof DeviceMountedException || e instanceof DeviceHeldException
                ? new FsException(Errno.EBUSY, String.valueOf(e.getMessage()), e)
                : new FsException(Errno.EIO, "cannot mount on '" + NameText.of(directory) + "': " + Reason.of(e), e);
    }

    /** As {@link Mount#prepare}. */
    Mount prepare(Host host, EarlyControl early, @Nullable Ledger ledger) throws FsException {
        Surroundings around = new Surroundings(early, LocalAddresses::contains, early::made, ledger);
        Mount mount = MountIdent.call(NO_VOLUME_YET, () -> Mount.prepare(host, metaPath(), dataPath, options, around));
        ending.begins(mount);
        return mount;
    }

    /** As {@link Mount#join}. */
    void join(Mount mount, LongConsumer firstTransaction) throws FsException {
        mount.join(firstTransaction);
        ending.joined();
    }

    MountEnding ending() {
        return ending;
    }

    /** A thread that only reports on the mount has failed: the host below has logged it, and the mount goes on. */
    private static void ignore(Thread thread, Throwable failure) {}

    private FuseMount mountFuse(Host machine, Mount mount, @Nullable Ledger ledger) throws FsException {
        try {
            FuseMount mounted = FuseMount.mount(
                    mount.vfs(),
                    directory,
                    fuseOptions(mount.dataDevice().isBlockSpecial()),
                    ledger,
                    ending.of(mount),
                    watched(machine, mount),
                    mount.counters());
            mounted.warnOfRequestTimeout();
            return mounted;
        } catch (IOException e) {
            throw refused(e);
        }
    }

    /** As {@link FuseMount#inherit}. */
    FuseMount inherit(Host machine, Mount mount, KernelMount kernel, Ledger ledger, long sinceNanos)
            throws IOException {
        return FuseMount.inherit(
                kernel,
                mount.vfs(),
                Objects.requireNonNull(kernel.entry()).directory(),
                fuseOptions(kernel.isBlockDevice()),
                ledger,
                sinceNanos,
                ending.of(mount),
                watched(machine, mount),
                mount.counters());
    }

    private static Host watched(Host machine, Mount mount) {
        return machine.watchedBy((thread, failure) -> mount.failAfter(failure), mount.ident());
    }

    /**
     * Returns when the mount has ended, with {@code mounted} and {@code kept} closed.
     *
     * @param ready is run when the mount has its control directory too
     */
    void serve(Host machine, Mount mount, FuseMount mounted, RestartCoordinator kept, Runnable ready)
            throws FsException {
        try (kept;
                mounted) {
            ending.serves(mounted, kept);
            mounted.logSlowOperations(() -> options.get(MountOption.SLOW_OPERATION_MS));
            if (mount.exclusive()) {
                // The kernel may keep what it has read for as long as nobody else can change it: no longer.
                mount.whenForced(mounted::force);
            }
            show(machine, mount, mounted, kept, ready);
        } catch (InterruptedException e) {
            throw new FsException(Errno.EINTR, "interrupted while mounted", e);
        }
    }

    private RestartCoordinator keep(
            Mount mount, FuseMount mounted, RestartCoordinator.@Nullable RestartContext restartContext)
            throws FsException {
        try {
            return new RestartCoordinator(mount, mounted, restartContext);
        } catch (IOException e) {
            mounted.close();
            throw refused(e);
        }
    }

    private void show(Host machine, Mount mount, FuseMount mounted, RestartCoordinator kept, Runnable ready)
            throws FsException, InterruptedException {
        try (ControlDirectory published = ControlDirectory.publish(
                        mount,
                        mounted.mountPoint(),
                        mounted,
                        Objects.requireNonNull(options.metadevPath()),
                        fences,
                        machine.watchedBy(MountDaemon::ignore, mount.ident()));
                LeaderScrub scrub = leaderScrub(mount)) {
            published.connections().forEach(kept::watch);
            ending.shows(published);
            // An earlier process had the same number, perhaps.
            DaemonEnd.takeLost(ProcessHandle.current().pid());
            start.ready();
            published.setState(ControlDirectory.State.READY);
            ready.run();
            while (!mounted.awaitUnmounted(POLL_NANOS)) {
                kept.poll();
                scrub.poll(scrubRate(mount), TimeUnit.NANOSECONDS.toSeconds(System.nanoTime()));
            }
            mounted.removeRemains();
        }
    }

    private LeaderScrub leaderScrub(Mount mount) {
        List<String> command = ClassPath.scoutfs("-XX:MaxNewSize=128m");
        command.addAll(List.of("scrub", LeaderScrub.OPTION, "%016x".formatted(mount.fsid())));
        Stream.of(metaPath(), dataPath, directory).forEach(path -> command.add(NameText.of(path.toAbsolutePath())));
        return new LeaderScrub(command, mount.counters());
    }

    /** Returns 0 unless this mount leads. Only root can write the record of a scrub. */
    private long scrubRate(Mount mount) {
        QuorumStatus quorum = mount.quorumStatus();
        boolean leads = quorum != null && quorum.isLeader() && !mount.isForced();
        return leads && FuseAccess.isRoot() ? options.get(MountOption.SCRUB_RATE) : 0;
    }

    FuseOptions fuseOptions(boolean blockDevice) {
        return FuseOptions.of(NameText.of(dataPath.toAbsolutePath()))
                .withBlockDevice(blockDevice)
                .withCacheMode(CacheMode.valueOf(options.kernelCache().toUpperCase(Locale.ROOT)))
                .withTransport(Transport.valueOf(options.transport().toUpperCase(Locale.ROOT)))
                .withAcl(options.acl())
                .withAllowOther(!options.onlyRoot() && FuseAccess.othersMayAccess())
                .withMountFlags(words.flags())
                .withLabels(words.labels());
    }

    /** Each mount enlarges the reserve, so this one may have filled a volume that was writable before. */
    private static void warnIfFull(Mount mount, Consumer<String> warnings) {
        if (mount.counters().gauges().getOrDefault("metadata_full", 0L) != 0) {
            warnings.accept(
                    "warning: the metadata device is full, so no host can create or write files. Each mount takes 1.62"
                            + " GiB of it (1.12 GiB of reserve, and 0.5 GiB ready for use): use fewer mounts, delete"
                            + " files, or enlarge the device and run 'scoutfs resize-devices'");
        }
    }
}
