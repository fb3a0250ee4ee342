package org.scoutfs.app.demo;

import java.io.IOException;
import java.io.PrintWriter;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.SplittableRandom;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.FutureTask;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;
import org.scoutfs.archive.AgentLog;
import org.scoutfs.archive.agent.Agent;
import org.scoutfs.archive.agent.AgentOptions;
import org.scoutfs.archive.agent.Devices;
import org.scoutfs.archive.backend.DirectoryStorage;
import org.scoutfs.archive.store.ArchiveSettings;
import org.scoutfs.archive.store.ArchiveStore;
import org.scoutfs.archive.store.KnownStore;
import org.scoutfs.archive.store.NewStore;
import org.scoutfs.archive.store.Setting;
import org.scoutfs.archive.store.StoreOpener;
import org.scoutfs.archive.store.VerifyState;
import org.scoutfs.archive.volume.SpaceMarks;
import org.scoutfs.archive.volume.Volume;
import org.scoutfs.archive.volume.VolumeFile;
import org.scoutfs.bulk.AttributeChange;
import org.scoutfs.common.value.ByteSizes;
import org.scoutfs.error.FsException;
import org.scoutfs.error.Reason;
import org.scoutfs.format.IndexMark;
import org.scoutfs.host.Host;
import org.scoutfs.libc.NameText;

/**
 * Shows the archive, with the real agent in this process. A program first writes more than the data device holds, and
 * reads it back. Then one file is archived, released and recalled. No agent runs afterwards.
 */
final class ArchiveSteps {
    /** The name of the file that stays in the volume. */
    static final String NAME = "report";

    static final String STORE_NAME = "disk";
    static final long DISK_BYTES = 16 << 20;

    private static final int REPORT_BYTES = 8 << 20;
    private static final int POURED_BYTES = 2 << 20;
    private static final int POURED_FILES = 12;
    private static final long POLL_MS = 50;

    /** The settings with which the agent acts at once. They are removed when the agent has stopped. */
    private static final Map<Setting, Long> EAGER =
            Map.of(Setting.HIGH_WATER, 90L, Setting.LOW_WATER, 20L, Setting.KEEP, 0L, Setting.SETTLE, 0L);

    private final Tour tour;
    private final Host host;
    private final Stage stage;
    private final Volume volume;

    ArchiveSteps(Tour tour, Volume volume) {
        this.tour = tour;
        this.host = tour.host;
        this.stage = tour.stage;
        this.volume = volume;
    }

    /** Plays on an empty volume. A small data device has the usual size afterwards. */
    void play() throws IOException, FsException, InterruptedException {
        addStore();
        SpaceMarks marks = new SpaceMarks(volume, host.clock());
        try (PrintWriter log = new PrintWriter(Files.newBufferedWriter(tour.files.agentLog()), true)) {
            Agent agent = agent(new AgentLog(log, log, /* terminal= */ false));
            FutureTask<Boolean> service = new FutureTask<>(agent::run);
            host.threads().platform("scoutfs-demo-agent", service);
            try {
                tour.await("the agent to start", () -> marks.read().offer() != null || service.isDone());
                if (!service.isDone()) {
                    if (tour.mounts.size() <= 1) {
                        pour();
                    }
                    releaseAndRecall();
                }
            } finally {
                agent.stop();
                service.get();
            }
        } catch (ExecutionException e) {
            throw tour.failure("the agent has failed: " + Reason.of(Objects.requireNonNull(e.getCause())));
        }
        // No agent makes room from here on.
        marks.write(null);
        for (Setting setting : EAGER.keySet()) {
            set(setting, null);
        }
    }

    private void addStore() throws IOException, FsException {
        Path directory = Files.createDirectory(tour.files.store());
        long id = host.random().nextNonZeroLong();
        try (DirectoryStorage storage = new DirectoryStorage(directory, id)) {
            new NewStore(id, volume.fsid(), /* packs= */ true).create(storage);
            VerifyState.begunAt(host.clock().wallTime().seconds()).write(storage);
        }
        KnownStore store = new KnownStore(id, STORE_NAME, NameText.of(directory), KnownStore.State.ACTIVE, 0, 0);
        ArchiveSettings.change(volume, host.clock(), settings -> settings.with(store));
        set(Setting.MIN_COPIES, 1L);
        for (Map.Entry<Setting, Long> setting : EAGER.entrySet()) {
            set(setting.getKey(), setting.getValue());
        }
    }

    private void set(Setting setting, @Nullable Long value) throws FsException {
        ArchiveSettings.change(volume, host.clock(), settings -> settings.with(setting, value));
    }

    private Agent agent(AgentLog log) {
        AgentOptions options = new AgentOptions(
                NameText.of(tour.files.mountPoint()),
                /* stageOnly= */ false,
                /* once= */ false,
                /* dryRun= */ false,
                /* copies= */ 1,
                /* stages= */ 1,
                /* intervalMs= */ POLL_MS,
                POLL_MS,
                /* catalogMs= */ TimeUnit.MINUTES.toMillis(1),
                /* recalls= */ true);
        StoreOpener.Places stores =
                place -> ArchiveStore.open(NameText.path(place), host.random().nextLong());
        return new Agent(stores, options, host, log, _ -> stage.volume(), (_, _, _) -> Devices.NONE);
    }

    private void pour() throws IOException, FsException, InterruptedException {
        long start = tour.now();
        for (int i = 0; i < POURED_FILES; i++) {
            write("poured-" + i, POURED_BYTES);
        }
        tour.say(
                "pour     %s went into a data device of %s in %.2f s: the writer waited while the agent made room",
                ByteSizes.humanSpaced((long) POURED_FILES * POURED_BYTES),
                ByteSizes.humanSpaced(DISK_BYTES),
                tour.seconds(start));
        start = tour.now();
        // The last files are still on disk, and leave room for the others when they are removed.
        for (int i = POURED_FILES - 1; i >= 0; i--) {
            compare(tour, "poured-" + i, POURED_BYTES);
            stage.remove("poured-" + i);
        }
        tour.say(
                "compare  all %d files were read back with every byte in %.2f s, and removed",
                POURED_FILES, tour.seconds(start));
        stage.sync();
        tour.files.growData();
        stage.resizeData(DemoFiles.DEVICE_BYTES);
        tour.say("resize   the data device has %s now", ByteSizes.humanSpaced(DemoFiles.DEVICE_BYTES));
    }

    private void releaseAndRecall() throws IOException, FsException, InterruptedException {
        write(NAME, REPORT_BYTES);
        stage.sync();
        long ino = volume.lookup(Volume.ROOT, NameText.encode(NAME));
        // A request for a release waits until its file is archived.
        AttributeChange request = AttributeChange.add(ino, new IndexMark(IndexMark.Kind.RELEASE, 0, 0));
        Objects.requireNonNull(volume.indexes()).change(List.of(request), (_, _) -> {});
        tour.await("the release of '" + NAME + "'", () -> state(ino).online() == 0);
        tour.say(
                "archive  the agent has copied the file '%s', %s, to %s",
                NAME, ByteSizes.humanSpaced(REPORT_BYTES), NameText.of(tour.files.store()));
        tour.say("release  %s; name and size stay", blocks(ino));
        long start = tour.now();
        compareReport(tour);
        tour.say(
                "recall   a read waited %.2f s for the agent and got every byte: %s", tour.seconds(start), blocks(ino));
    }

    private void write(String name, int bytes) throws IOException, FsException, InterruptedException {
        tour.awaitResult("writing '" + name + "'", () -> {
            stage.write(name, contents(name, bytes));
            return name;
        });
    }

    /** Reads the file that stays in the volume, as any program would, and fails unless it has every byte. */
    static void compareReport(Tour tour) throws IOException, FsException, InterruptedException {
        compare(tour, NAME, REPORT_BYTES);
    }

    private static void compare(Tour tour, String name, int bytes)
            throws IOException, FsException, InterruptedException {
        byte[] read = tour.awaitResult("reading '" + name + "'", () -> tour.stage.read(name));
        if (!Arrays.equals(read, contents(name, bytes))) {
            throw tour.failure("the file '" + name + "' is not as it was written");
        }
    }

    private static byte[] contents(String name, int bytes) {
        byte[] contents = new byte[bytes];
        new SplittableRandom(name.hashCode()).nextBytes(contents);
        return contents;
    }

    private VolumeFile.State state(long ino) throws FsException {
        try (VolumeFile opened = volume.open(ino, Volume.Access.READ)) {
            return opened.state();
        }
    }

    private String blocks(long ino) throws FsException {
        VolumeFile.State state = state(ino);
        return state.online() + " blocks on disk, " + state.offline() + " offline";
    }
}
