package org.scoutfs.app.demo;

import java.io.IOException;
import java.io.PrintWriter;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Objects;
import java.util.Random;
import java.util.concurrent.Callable;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.concurrent.TimeUnit;
import java.util.function.BooleanSupplier;
import java.util.stream.Collectors;
import org.scoutfs.error.Counted;
import org.scoutfs.error.Errno;
import org.scoutfs.error.FsException;
import org.scoutfs.host.HostClock;
import org.scoutfs.libc.NameText;

/**
 * {@code scoutfs demo --mounts N}: daemons with mount points of their own on one volume. Creates on one and reads on
 * the others, kills the leader while all of them are used, and says how long each was without service and whether
 * anything that was synced is missing.
 */
final class ClusterDemo extends Demo {
    private static final int FILES = 200;
    private static final int FILE_BYTES = 16 << 10;
    private static final long NEEDED_BYTES = 64L << 20;
    private static final long POLL_NANOS = 20_000_000;
    /** Before the kill, so that all probes are at work. */
    private static final long WARM_NANOS = TimeUnit.SECONDS.toNanos(2);

    private static final long SERVICE_NANOS = TimeUnit.SECONDS.toNanos(60);

    /** The killed leader stays dead, as if its host had failed. */
    private static final String OPTIONS = ",quorum_heartbeat_timeout_ms=2000,norestart";

    private final Thread player = Thread.currentThread();
    private final List<DemoMount> mounts = new ArrayList<>();
    private final byte[] contents = new byte[FILE_BYTES];

    ClusterDemo(PrintWriter out, HostClock clock, DemoFiles files, int count) {
        super(out, clock, files);
        for (int slot = 0; slot < count; slot++) {
            mounts.add(new DemoMount(files, "m" + slot, files.mountOptions(slot) + OPTIONS));
        }
        new Random(1).nextBytes(contents);
    }

    /** Step of one mount. */
    @FunctionalInterface
    private interface Step {
        void run(DemoMount mount) throws IOException, FsException;
    }

    @Override
    void make() throws IOException, FsException {
        List<Integer> ports = files.make(
                NEEDED_BYTES,
                DemoFiles.DEVICE_BYTES,
                mounts.stream().map(DemoMount::name).toList());
        say(
                "volume   %s and data.img, sparse, %d quorum slots at 127.0.0.1:%d and up",
                NameText.of(files.meta()), mounts.size(), ports.getFirst());
    }

    @Override
    void play() throws IOException, FsException, InterruptedException {
        long start = clock.nanoTime();
        onAll(DemoMount::mount);
        String first = NameText.of(mounts.getFirst().directory());
        say("mount    %d daemons on %s ... in %.2f s", mounts.size(), first, seconds(start));
        try (LeaderView view = new LeaderView(this, mounts)) {
            create();
            for (DemoMount mount : mounts.subList(1, mounts.size())) {
                read(mount);
            }
            failover(view);
        }
    }

    private void create() throws IOException {
        DemoMount first = mounts.getFirst();
        long start = clock.nanoTime();
        Path directory = Files.createDirectory(first.directory().resolve("shared"));
        for (int i = 0; i < FILES; i++) {
            Files.write(directory.resolve("file-" + i), contents);
        }
        say("create   %d files of 16 KiB on %s in %.2f s", FILES, first.name(), seconds(start));
    }

    private void read(DemoMount mount) throws IOException, FsException {
        long start = clock.nanoTime();
        for (int i = 0; i < FILES; i++) {
            Path file = mount.directory().resolve("shared/file-" + i);
            if (!Arrays.equals(Files.readAllBytes(file), contents)) {
                throw new FsException(Errno.EIO, file + " does not hold what was written");
            }
        }
        say("read     all of them on %s, unchanged, in %.2f s", mount.name(), seconds(start));
    }

    private void failover(LeaderView view) throws IOException, FsException, InterruptedException {
        // what was created before the probes is synced by them
        List<ServiceProbe> probes =
                mounts.stream().map(mount -> new ServiceProbe(mount, clock)).toList();
        clock.sleep(WARM_NANOS);
        await("nobody leads", () -> view.leader() != null);
        DemoMount victim = Objects.requireNonNull(view.leader());
        say("kill -9  %s, the leader, while every mount writes and syncs small files", victim.name());
        victim.kill();
        long killed = clock.nanoTime();
        List<ServiceProbe> survivors =
                probes.stream().filter(probe -> probe.mount != victim).toList();
        try {
            for (ServiceProbe probe : survivors) {
                String name = probe.mount.name();
                await(
                        name + " is without service for 60 s",
                        () -> probe.servedSince(killed) || !probe.failure().isEmpty());
                if (!probe.failure().isEmpty()) {
                    throw new FsException(Errno.EIO, name + " failed: " + probe.failure() + seeLogs());
                }
            }
        } catch (FsException | InterruptedException e) {
            // a request that is never answered ends with its daemon only
            for (DemoMount mount : mounts) {
                mount.kill();
            }
            throw e;
        } finally {
            for (ServiceProbe probe : probes) {
                probe.stop();
            }
        }
        for (ServiceProbe probe : survivors) {
            say("service  %s was without for %.2f s", probe.mount.name(), probe.longestSeconds());
        }
        int promised = probes.stream().mapToInt(probe -> probe.synced.size()).sum();
        DemoMount reader = survivors.getFirst().mount;
        check(probes, reader);
        read(reader);
        say(
                "verify   all %d files that were synced, also through %s, are there on %s",
                promised, victim.name(), reader.name());
        long start = clock.nanoTime();
        victim.detach();
        victim.mount();
        say("mount    %s again in %.2f s", victim.name(), seconds(start));
        check(probes, victim);
        read(victim);
    }

    private void await(String problem, BooleanSupplier end) throws FsException, InterruptedException {
        long start = clock.nanoTime();
        while (!end.getAsBoolean()) {
            if (clock.nanoTime() - start > SERVICE_NANOS) {
                throw new FsException(Errno.ETIMEDOUT, problem + seeLogs());
            }
            clock.sleep(POLL_NANOS);
        }
    }

    private String seeLogs() {
        return "; see the logs in " + NameText.of(files.directory());
    }

    private static void check(List<ServiceProbe> probes, DemoMount reader) throws FsException {
        List<String> wrong = probes.stream()
                .flatMap(probe -> probe.missingOn(reader).stream())
                .toList();
        if (!wrong.isEmpty()) {
            throw new FsException(
                    Errno.EIO,
                    Counted.of(wrong.size(), "synced file is", "synced files are") + " lost or wrong, first: "
                            + wrong.getFirst());
        }
    }

    @Override
    void cancel() {
        player.interrupt();
    }

    @Override
    void leave() {
        keepMounted();
        String first = NameText.of(mounts.getFirst().directory());
        String scoutfs = Launcher.name();
        say("The volume is mounted on %s to %s. Try:", first, mounts.getLast().name());
        say("  %s mounts", scoutfs);
        say("  %s quorum status", scoutfs);
        say(
                "  echo hello > %s/hello; cat %s/hello",
                first, NameText.of(mounts.getLast().directory()));
        say("When you have seen enough (together: the last majority leaves only as a whole):");
        String all = mounts.stream()
                .map(mount -> scoutfs + " umount " + NameText.of(mount.directory()) + " & ")
                .collect(Collectors.joining());
        say("  %swait; rm -r %s", all, NameText.of(files.directory()));
    }

    /** All at once: the last majority of members leaves only together. */
    @Override
    void unmountAll() throws IOException, FsException {
        try {
            onAll(DemoMount::close);
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
        }
    }

    private void onAll(Step step) throws IOException, FsException, InterruptedException {
        List<Callable<Boolean>> tasks = new ArrayList<>();
        for (DemoMount mount : mounts) {
            tasks.add(() -> {
                step.run(mount);
                return true;
            });
        }
        try (ExecutorService each = Executors.newVirtualThreadPerTaskExecutor()) {
            for (Future<Boolean> done : each.invokeAll(tasks)) {
                switch (done.state() == Future.State.FAILED ? done.exceptionNow() : null) {
                    case null -> {}
                    case IOException e -> throw e;
                    case FsException e -> throw e;
                    case Throwable e -> throw new IllegalStateException(e);
                }
            }
        }
    }
}
