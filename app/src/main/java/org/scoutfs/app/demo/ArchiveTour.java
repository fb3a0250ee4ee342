package org.scoutfs.app.demo;

import java.io.IOException;
import java.io.PrintWriter;
import java.io.StringWriter;
import java.io.Writer;
import java.nio.file.Files;
import java.nio.file.LinkOption;
import java.nio.file.Path;
import java.util.Arrays;
import java.util.List;
import java.util.Objects;
import java.util.SplittableRandom;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.FutureTask;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import org.jspecify.annotations.Nullable;
import org.scoutfs.archive.agent.Agent;
import org.scoutfs.archive.agent.AgentOptions;
import org.scoutfs.archive.agent.AgentStores;
import org.scoutfs.archive.agent.Devices;
import org.scoutfs.archive.pool.ArchiveContext;
import org.scoutfs.archive.pool.ArchiveSettings;
import org.scoutfs.archive.pool.Setting;
import org.scoutfs.archive.pool.StoreSet;
import org.scoutfs.archive.release.NamedReleases;
import org.scoutfs.archive.release.ReleasePolicy;
import org.scoutfs.archive.release.Releaser;
import org.scoutfs.archive.report.AgentLog;
import org.scoutfs.archive.storage.DirectoryStorage;
import org.scoutfs.archive.store.ArchiveStore;
import org.scoutfs.archive.store.NewStore;
import org.scoutfs.archive.volume.Volume;
import org.scoutfs.archive.volume.VolumeFile;
import org.scoutfs.common.command.Failures;
import org.scoutfs.common.value.ByteSizes;
import org.scoutfs.error.Errno;
import org.scoutfs.error.FsException;
import org.scoutfs.host.Host;
import org.scoutfs.libc.NameText;

/**
 * Shows the archive with the real agent in this process: first the {@link Pouring}, then how one file is archived,
 * released and read back. An agent copies all that the volume has, so this comes first, while it has nothing else. No
 * agent runs afterwards.
 */
final class ArchiveTour {
    private static final int FILE_BYTES = 8 << 20;
    private static final long POLL_MS = 10;
    private static final long SERVICE_POLL_MS = 50;
    private static final long RECALL_SECONDS = 60;

    private final Demo demo;
    private final Host host;
    private final Stage stage;
    private final String name;
    private final Path file;
    private final StringWriter problems = new StringWriter();
    private final AgentLog log =
            new AgentLog(new PrintWriter(Writer.nullWriter()), new PrintWriter(problems), /* terminal= */ false);
    private volatile @Nullable Path storeDirectory;

    /** @param source is copied into the volume's root later */
    ArchiveTour(Demo demo, Host host, Stage stage, Path source) {
        this.demo = demo;
        this.host = host;
        this.stage = stage;
        this.name = unusedName(source, "report");
        this.file = demo.files.directory().resolve(DemoFiles.MOUNT).resolve(name);
    }

    private static String unusedName(Path directory, String wanted) {
        String name = wanted;
        for (int n = 2; Files.exists(directory.resolve(name), LinkOption.NOFOLLOW_LINKS); n++) {
            name = wanted + "-" + n;
        }
        return name;
    }

    /** The volume is mounted and empty. Its data device is small before, and has the usual size afterwards. */
    void play() throws IOException, FsException, InterruptedException {
        try (Volume volume = stage.volume()) {
            if (!agentMayRun(volume)) {
                growData();
                return;
            }
            try (ArchiveStore store = makeStore(volume)) {
                ArchiveSettings.change(volume, demo.clock, settings -> settings.with(Setting.MIN_COPIES, 1L));
                pour(volume, store);
                growData();
                byte[] contents = new byte[FILE_BYTES];
                new SplittableRandom(FILE_BYTES).nextBytes(contents);
                stage.write(name, contents);
                stage.sync();
                long ino = volume.lookup(Volume.ROOT, NameText.encode(name));
                runAgent(store, "archived", /* stageOnly= */ false);
                demo.say(
                        "archive  the agent has copied the file '%s', %s, to %s",
                        name, ByteSizes.humanSpaced(FILE_BYTES), store.location());
                release(volume, store, ino);
                demo.say("release  %s; name and size stay", blocks(volume, ino));
                long start = demo.clock.nanoTime();
                if (!Arrays.equals(recall(volume, store), contents)) {
                    throw failure("read back as it was written");
                }
                demo.say(
                        "recall   a read waited %.2f s for the agent and got every byte: %s",
                        demo.seconds(start), blocks(volume, ino));
            }
        }
    }

    /** Through FUSE it needs rights that root may lack in a container. */
    private boolean agentMayRun(Volume volume) {
        try {
            volume.open(Volume.ROOT, Volume.Access.READ).close();
            volume.waiting(0, 0, 1);
            return true;
        } catch (FsException e) {
            demo.say("archive  not shown: no agent can run here: %s. --embedded shows it", Failures.text(e.errno()));
            return false;
        }
    }

    private ArchiveStore makeStore(Volume volume) throws IOException {
        Path parent = demo.files.directory();
        Path directory = Files.createDirectory(parent.resolve(unusedName(parent, "store")));
        storeDirectory = directory;
        long id = host.random().nextNonZeroLong();
        try (DirectoryStorage storage = new DirectoryStorage(directory, id)) {
            new NewStore(id, volume.fsid(), /* packs= */ false).create(storage);
        }
        return ArchiveStore.open(directory, host.random().nextLong());
    }

    private void pour(Volume volume, ArchiveStore store) throws FsException, InterruptedException {
        try {
            new Pouring(demo, host, stage).play(volume, agent(store, Pouring.POLICY, false, /* once= */ false));
        } catch (ExecutionException | TimeoutException e) {
            throw failed("more than the data device holds could not be written and read back: "
                    + Objects.requireNonNullElse(e.getCause(), e));
        }
    }

    private void growData() throws IOException, FsException {
        demo.files.growData();
        stage.resizeData(DemoFiles.DEVICE_BYTES);
        demo.say("resize   the data device has %s now", ByteSizes.humanSpaced(DemoFiles.DEVICE_BYTES));
    }

    /** As {@code scoutfs archive run --once --catalog-interval 0}. */
    private void runAgent(ArchiveStore store, String goal, boolean stageOnly)
            throws IOException, FsException, InterruptedException {
        if (!agent(store, ReleasePolicy.NEVER, stageOnly, /* once= */ true).run()) {
            throw failure(goal);
        }
    }

    private Agent agent(ArchiveStore store, ReleasePolicy policy, boolean stageOnly, boolean once) {
        long pollMs = once ? POLL_MS : SERVICE_POLL_MS;
        AgentOptions options = new AgentOptions(
                NameText.of(demo.files.directory().resolve(DemoFiles.MOUNT)),
                policy,
                stageOnly,
                once,
                /* dryRun= */ false,
                /* copies= */ 1,
                /* stages= */ 1,
                /* intervalMs= */ pollMs,
                pollMs,
                /* catalogMs= */ 0,
                /* settleSeconds= */ once ? 0 : Setting.SETTLE.defaultValue());
        AgentStores stores = new AgentStores(
                List.of(store.location()),
                place -> ArchiveStore.open(NameText.path(place), host.random().nextLong()));
        return new Agent(stores, options, host, log, _ -> stage.volume(), (_, _, _) -> Devices.NONE);
    }

    private void release(Volume volume, ArchiveStore store, long ino) throws IOException, FsException {
        StoreSet stores = StoreSet.of(List.of(store), host);
        stores.apply(ArchiveSettings.read(volume));
        Releaser releaser = new Releaser(new ArchiveContext(volume, stores, log), _ -> false, false);
        NamedReleases releases = new NamedReleases(releaser, log);
        releases.add(name, ino, /* alone= */ true);
        if (!releases.finish()) {
            throw failure("released");
        }
    }

    /** Reads the file in another thread, as any program would, and has the agent serve the wait. */
    private byte[] recall(Volume volume, ArchiveStore store) throws IOException, FsException, InterruptedException {
        long start = demo.clock.nanoTime();
        FutureTask<byte[]> read = new FutureTask<>(() -> stage.read(name));
        host.threads().platform("scoutfs-demo-reader", read);
        try {
            while (!read.isDone()) {
                if (demo.seconds(start) > RECALL_SECONDS) {
                    throw failure("read back within " + RECALL_SECONDS + " s");
                } else if (volume.waiting(0, 0, 1).isEmpty()) {
                    demo.clock.sleep(TimeUnit.MILLISECONDS.toNanos(POLL_MS));
                } else {
                    runAgent(store, "staged", /* stageOnly= */ true);
                }
            }
            return read.get();
        } catch (ExecutionException e) {
            throw failure("read back: " + e.getCause());
        } finally {
            read.cancel(true);
        }
    }

    private static String blocks(Volume volume, long ino) throws FsException {
        try (VolumeFile opened = volume.open(ino, Volume.Access.READ)) {
            VolumeFile.State state = opened.state();
            return state.online() + " blocks on disk, " + state.offline() + " offline";
        }
    }

    private FsException failure(String goal) {
        return failed("the file '" + name + "' could not be " + goal);
    }

    private FsException failed(String what) {
        return new FsException(
                Errno.EIO,
                problems + what + "; the volume and its store are left in " + NameText.of(demo.files.directory()));
    }

    /** Prints the state of the archive, and commands for the mounted volume. */
    void suggest() {
        Path directory = storeDirectory;
        if (directory == null) {
            return;
        }
        String archive = Launcher.name() + " archive";
        String where = "-p " + NameText.of(demo.files.directory().resolve(DemoFiles.MOUNT)) + " --store "
                + NameText.of(directory);
        demo.say("No agent runs, and only '%s' is archived. To release and recall it yourself, as root:", name);
        demo.say("  %s release %s %s", archive, where, NameText.of(file));
        demo.say("  %s run %s --stage-only &", archive, where);
        demo.say("  sha256sum %s; kill $!; wait $!", NameText.of(file));
    }

    void removeStore() throws IOException {
        Path directory = storeDirectory;
        if (directory == null) {
            return;
        }
        DemoFiles.removeTree(directory);
        storeDirectory = null;
    }
}
