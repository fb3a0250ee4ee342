package org.scoutfs.app.it;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.concurrent.Callable;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.concurrent.TimeUnit;
import java.util.stream.IntStream;
import org.awaitility.Awaitility;
import org.jspecify.annotations.Nullable;
import org.scoutfs.app.mount.DaemonLauncher;
import org.scoutfs.app.mount.Unmount;
import org.scoutfs.common.mounts.LocalMounts;
import org.scoutfs.common.mounts.MountFacts;
import org.scoutfs.common.system.ProcessEnd;
import org.scoutfs.error.FsException;

/**
 * A volume of two sparse images, mounted by several daemons of this machine, the first of them members of the quorum.
 * Closing it ends them all, whatever state they are in.
 */
final class TestCluster implements AutoCloseable {
    private static final long UNMOUNT_SECONDS = 60;
    private static final long KILL_SECONDS = 20;

    /** A tenth of what others get. */
    static final int NICENESS = 10;

    private final TestVolume volume;
    private final Path directory;
    private final List<String> moreOptions;
    private final int members;
    private final @Nullable ProcessHandle[] daemons;

    private TestCluster(TestVolume volume, Path directory, int members, List<String> moreOptions) {
        this.volume = volume;
        this.directory = directory;
        this.members = members;
        this.daemons = new ProcessHandle[moreOptions.size()];
        this.moreOptions = moreOptions;
    }

    /**
     * A new volume, mounted everywhere.
     *
     * @param port of the first quorum slot; the others follow
     * @param moreOptions of each mount; may be empty
     */
    static TestCluster create(Path directory, int port, int members, int mounts, String moreOptions) throws Exception {
        return create(directory, port, members, Collections.nCopies(mounts, moreOptions));
    }

    /** The same with options for each mount of its own. */
    static TestCluster create(Path directory, int port, int members, List<String> moreOptions) throws Exception {
        return create(directory, port, members, moreOptions, List.of());
    }

    static TestCluster create(Path directory, int port, int members, List<String> moreOptions, List<String> mkfsOptions)
            throws Exception {
        TestVolume volume = TestVolume.existing(directory);
        // Small, so that blocks come round again in long runs, which do not fill the disk then.
        // Each mount has more than 1 GiB of metadata in reserve.
        int gib = Math.max(16, 3 * moreOptions.size());
        Programs.shell(10, "truncate -s %dG '%s' '%s'".formatted(gib, volume.meta(), volume.data()));
        List<String> words = new ArrayList<>(List.of("mkfs", "--allow-small-size"));
        words.addAll(mkfsOptions);
        for (int i = 0; i < members; i++) {
            words.addAll(List.of("-Q", i + ",127.0.0.1," + (port + i)));
        }
        words.addAll(List.of(volume.meta().toString(), volume.data().toString()));
        Programs.scoutfs(words.toArray(String[]::new));
        TestCluster cluster = new TestCluster(volume, directory.toRealPath(), members, moreOptions);
        try {
            cluster.each(IntStream.range(0, moreOptions.size()).boxed().toList(), i -> {
                cluster.mount(i);
                return null;
            });
            return cluster;
        } catch (Exception e) {
            try (cluster) {
                throw e;
            }
        }
    }

    Path mountPoint(int i) {
        return directory.resolve("m" + i);
    }

    List<String> mountPoints() {
        return IntStream.range(0, daemons.length)
                .mapToObj(i -> mountPoint(i).toString())
                .toList();
    }

    Path log(int i) {
        return directory.resolve("daemon" + i + ".log");
    }

    /** Starts a daemon and waits until the mount answers. The mount ends with that daemon. */
    void mount(int i) throws FsException, IOException {
        Files.createDirectories(mountPoint(i));
        String options = "norestart,metadev_path=" + volume.meta() + (i < members ? ",quorum_slot_nr=" + i : "")
                + (moreOptions.get(i).isEmpty() ? "" : "," + moreOptions.get(i));
        DaemonLauncher.launch(options, volume.data(), mountPoint(i), log(i));
        ProcessHandle daemon = LocalMounts.daemonOf(mountPoint(i));
        assertThat(daemon).as("daemon of %s", mountPoint(i)).isNotNull();
        daemons[i] = daemon;
    }

    /** Hands the mount to a new daemon. */
    void restart(int i) throws FsException, IOException, InterruptedException {
        Programs.scoutfs("restart", mountPoint(i).toString());
        daemons[i] = LocalMounts.daemonOf(mountPoint(i));
    }

    /** Unmounts and waits until the daemon has left the cluster. */
    void unmount(int i) throws FsException, IOException {
        Unmount.unmount(mountPoint(i), Unmount.How.CLEAN, UNMOUNT_SECONDS);
        daemons[i] = null;
    }

    /**
     * Unmounts one after the other, each as soon as the one before is out of the tree, and waits until all have left
     * the cluster: the last majority of members leaves only together.
     */
    void unmountOneByOne(List<Integer> order) throws Exception {
        try (ExecutorService threads = Executors.newVirtualThreadPerTaskExecutor()) {
            List<Future<@Nullable Void>> running = new ArrayList<>();
            for (int i : order) {
                running.add(threads.submit((Callable<@Nullable Void>) () -> {
                    unmount(i);
                    return null;
                }));
                Awaitility.await()
                        .atMost(UNMOUNT_SECONDS, TimeUnit.SECONDS)
                        .pollInterval(5, TimeUnit.MILLISECONDS)
                        .until(() -> LocalMounts.at(mountPoint(i)) == null);
            }
            for (Future<@Nullable Void> one : running) {
                one.get();
            }
        }
    }

    /**
     * Takes a smaller share of the processors than others who want them: for a test that takes its time whatever it
     * gets, beside tests that take as long as their work.
     */
    void giveWay() throws IOException {
        for (ProcessHandle daemon : daemons) {
            if (daemon != null) {
                // Each daemon has a session of its own; among sessions the niceness of processes does not count.
                Path session = Path.of("/proc", Long.toString(daemon.pid()), "autogroup");
                if (Files.exists(session)) {
                    Files.writeString(session, Integer.toString(NICENESS));
                }
            }
        }
    }

    /** The mount that serves at the moment, -1 if none says so: what its runtime directory shows. */
    int leader() throws IOException, InterruptedException {
        for (int i = 0; i < members; i++) {
            ProcessHandle daemon = daemons[i];
            if (daemon != null && isLeader(i)) {
                return i;
            }
        }
        return -1;
    }

    private boolean isLeader(int i) throws InterruptedException {
        return MountFacts.all(MountFacts.RUN).stream()
                .anyMatch(mount -> mountPoint(i).toString().equals(mount.get("mountpoint")) && mount.isLeader());
    }

    /** kill -9, and the dead mount goes out of the tree. */
    void kill(int i) throws Exception {
        ProcessHandle victim = daemons[i];
        if (victim == null) {
            return;
        }
        daemons[i] = null;
        victim.destroyForcibly();
        // All of it: a thread that waits in the kernel is freed by the daemon's guardian.
        ProcessEnd.await(victim, KILL_SECONDS);
        for (int attempt = 0; attempt < 3 && LocalMounts.at(mountPoint(i)) != null; attempt++) {
            Programs.run(10, List.of("umount", "-i", "-l", mountPoint(i).toString()));
        }
        assertThat(LocalMounts.at(mountPoint(i)))
                .as("mount on %s", mountPoint(i))
                .isNull();
    }

    /** Checks the images; nothing is mounted. */
    void check() throws IOException {
        volume.check();
    }

    /** Does something with several mounts at the same time. */
    void each(List<Integer> mounts, Step step) throws Exception {
        try (ExecutorService threads = Executors.newVirtualThreadPerTaskExecutor()) {
            List<Future<@Nullable Void>> running = new ArrayList<>();
            for (int i : mounts) {
                running.add(threads.submit((Callable<@Nullable Void>) () -> step.run(i)));
            }
            for (Future<@Nullable Void> one : running) {
                one.get();
            }
        }
    }

    /** What to do with one mount. */
    @FunctionalInterface
    interface Step {
        @Nullable
        Void run(int mount) throws Exception;
    }

    @Override
    public void close() throws IOException {
        IOException failure = new IOException("mounts could not be removed");
        for (int i = 0; i < daemons.length; i++) {
            try {
                kill(i);
            } catch (Exception | AssertionError e) {
                // The others have to go all the same. Once interrupted, they are killed but not waited for.
                if (e instanceof InterruptedException) {
                    Thread.currentThread().interrupt();
                }
                failure.addSuppressed(e);
            }
        }
        if (failure.getSuppressed().length > 0) {
            throw failure;
        }
    }
}
