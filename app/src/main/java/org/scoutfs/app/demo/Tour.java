package org.scoutfs.app.demo;

import com.google.errorprone.annotations.FormatMethod;
import java.io.IOException;
import java.io.PrintWriter;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.concurrent.Callable;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.concurrent.FutureTask;
import java.util.concurrent.TimeUnit;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import org.scoutfs.archive.volume.Volume;
import org.scoutfs.error.Counted;
import org.scoutfs.error.Errno;
import org.scoutfs.error.FsException;
import org.scoutfs.host.Host;
import org.scoutfs.libc.NameText;

/** The volume of the demo, and the order of its steps. One thread plays; any thread may cancel or close the tour. */
final class Tour implements AutoCloseable {
    private static final long POLL_MS = 20;
    private static final long WAIT_SECONDS = 120;

    final Host host;
    final DemoFiles files;

    /** The FUSE mounts; empty if the engine runs in this process. */
    final List<DemoMount> mounts = new ArrayList<>();

    /** The first mount, or the engine in this process. */
    final Stage stage;

    private final PrintWriter out;
    private final String noFuse;
    private volatile boolean cancelled;
    private boolean over;

    /** Something that the tour waits for. */
    interface Condition {
        boolean holds() throws IOException, FsException, InterruptedException;
    }

    private interface Step {
        void run(DemoMount mount) throws IOException, FsException;
    }

    /** Prepares a tour. {@code noFuse} says why the engine must run in this process, and is empty if it need not. */
    Tour(PrintWriter out, Host host, DemoFiles files, int count, String noFuse) {
        this.out = out;
        this.host = host;
        this.files = files;
        this.noFuse = noFuse;
        for (int slot = 0; noFuse.isEmpty() && slot < count; slot++) {
            String options = files.mountOptions(slot) + (count > 1 ? FailoverSteps.MOUNT_OPTIONS : "");
            mounts.add(new DemoMount(files, DemoFiles.mountName(slot), options));
        }
        this.stage = mounts.isEmpty() ? new EmbeddedMount(files, host) : mounts.getFirst();
    }

    void play(boolean tape) throws IOException, FsException, InterruptedException {
        say("volume   %s and data.img, sparse", NameText.of(files.meta()));
        long start = now();
        if (mounts.isEmpty()) {
            stage.mount();
            say("mount    in this process, without a kernel in between (%s)", noFuse);
        } else {
            onAll(DemoMount::mount);
            say("mount    through FUSE, %s in %.2f s", Counted.of(mounts.size(), "daemon"), seconds(start));
        }
        try (Volume volume = stage.volume()) {
            new ArchiveSteps(this, volume).play();
        }
        if (mounts.size() > 1) {
            new FailoverSteps(this).play();
        }
        if (tape) {
            new TapeSteps(this).play();
        }
    }

    @FormatMethod
    void say(String format, Object... arguments) {
        out.println(String.format(Locale.ROOT, format, arguments));
        out.flush();
    }

    /** Prints a sentence after an empty line. */
    void paragraph(String sentence) {
        out.println();
        say("%s", sentence);
    }

    long now() {
        return host.clock().nanoTime();
    }

    double seconds(long sinceNanos) {
        return (now() - sinceNanos) / 1e9;
    }

    /** Waits for a condition. Fails if the tour is cancelled, or if {@code what} has not happened in two minutes. */
    void await(String what, Condition condition) throws IOException, FsException, InterruptedException {
        long start = now();
        while (!cancelled && !condition.holds()) {
            if (seconds(start) > WAIT_SECONDS) {
                throw failure("the demo has waited " + WAIT_SECONDS + " s for " + what);
            }
            host.clock().sleep(TimeUnit.MILLISECONDS.toNanos(POLL_MS));
        }
        if (cancelled) {
            throw new InterruptedException();
        }
    }

    /** Runs work that may wait for an agent in another thread, so that the wait has a limit. */
    <T> T awaitResult(String what, Callable<T> work) throws IOException, FsException, InterruptedException {
        FutureTask<T> task = new FutureTask<>(work);
        host.threads().platform("scoutfs-demo-program", task);
        try {
            await(what, task::isDone);
            return task.get();
        } catch (ExecutionException e) {
            throw failure(what + " has failed: " + e.getCause());
        } finally {
            task.cancel(true);
        }
    }

    FsException failure(String what) {
        return new FsException(Errno.EIO, what + "; the volume and its logs are in " + NameText.of(files.directory()));
    }

    void cancel() {
        cancelled = true;
    }

    /** Tells the user how to go on. The FUSE mounts stay. */
    void leave(boolean tape) throws IOException, FsException {
        String scoutfs = Launcher.name();
        String volume = NameText.of(files.mountPoint());
        if (mounts.isEmpty()) {
            paragraph("The volume is unmounted. With root and FUSE, try:");
            say("  %s", files.mountCommand());
        } else {
            synchronized (this) {
                over = true;
            }
            paragraph("The volume is mounted on " + volume + ". No agent runs. Try:");
        }
        if (tape) {
            say("  export %s=%s", TapeSteps.LIBRARY_VARIABLE, NameText.of(files.library()));
        }
        say("  %s archive run -p %s &", scoutfs, volume);
        say("  %s archive release %s/%s", scoutfs, volume, ArchiveSteps.NAME);
        say("  sha256sum %s/%s; kill $!; wait $!", volume, ArchiveSteps.NAME);
        say("When you have seen enough:");
        // The last majority of members leaves only together.
        String unmounts = IntStream.range(0, Math.max(1, mounts.size()))
                .mapToObj(slot -> NameText.of(files.directory().resolve(DemoFiles.mountName(slot))))
                .map(mount -> scoutfs + " umount " + mount + " & ")
                .collect(Collectors.joining());
        say("  %swait; rm -r %s", unmounts, NameText.of(files.directory()));
    }

    /** Unmounts everything, unless the mounts were left to the user. */
    @Override
    public synchronized void close() throws IOException, FsException {
        if (over) {
            return;
        }
        over = true;
        if (mounts.isEmpty()) {
            stage.unmount();
        } else {
            onAll(DemoMount::close);
        }
    }

    /** Runs a step on all mounts at once, because only a majority can mount, and the last one leaves together. */
    private void onAll(Step step) throws IOException, FsException {
        List<Future<?>> results = new ArrayList<>();
        try (ExecutorService each = Executors.newVirtualThreadPerTaskExecutor()) {
            for (DemoMount mount : mounts) {
                results.add(each.submit(() -> {
                    step.run(mount);
                    return mount;
                }));
            }
        }
        for (Future<?> done : results) {
            switch (done.state() == Future.State.FAILED ? done.exceptionNow() : null) {
                case null -> {}
                case IOException e -> throw e;
                case FsException e -> throw e;
                case Throwable e -> throw new IllegalStateException(e);
            }
        }
    }
}
