package org.scoutfs.app.demo;

import java.io.IOException;
import java.io.PrintWriter;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.LinkOption;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import org.scoutfs.app.bulk.CopyCommand;
import org.scoutfs.app.bulk.Report;
import org.scoutfs.bulk.BulkOrder;
import org.scoutfs.common.command.Failures;
import org.scoutfs.common.progress.Progress;
import org.scoutfs.common.value.ByteSizes;
import org.scoutfs.error.Errno;
import org.scoutfs.error.FsException;
import org.scoutfs.host.Host;
import org.scoutfs.libc.NameText;

/**
 * {@code scoutfs demo}: shows the archive on a new volume, copies a tree into it, and compares that after a second
 * mount.
 */
final class TreeDemo extends Demo implements Report {
    private static final int FAILURES_SHOWN = 10;

    private final Path source;
    private final String noFuse;
    private final Stage stage;
    private final ArchiveTour archive;
    private final List<String> failures = new ArrayList<>();
    private long entries;
    private long bytes;
    private volatile boolean stopped;
    private @Nullable Progress progress;

    /** @param noFuse why the engine is to run in this process; empty if it is not */
    TreeDemo(PrintWriter out, Host host, DemoFiles files, Path source, String noFuse) {
        super(out, host.clock(), files);
        this.source = source;
        this.noFuse = noFuse;
        this.stage = noFuse.isEmpty()
                ? new DemoMount(files, DemoFiles.MOUNT, files.mountOptions(0))
                : new EmbeddedMount(files, host);
        this.archive = new ArchiveTour(this, host, stage, source);
    }

    @Override
    void make() throws IOException, FsException {
        count();
        say("source   %s: %,d entries, %s", NameText.of(source), entries, ByteSizes.humanSpaced(bytes));
        int port = files.make(bytes + Pouring.BYTES, Pouring.DISK_BYTES, List.of(DemoFiles.MOUNT))
                .getFirst();
        say("volume   %s and data.img, sparse, quorum slot 0 at 127.0.0.1:%d", NameText.of(files.meta()), port);
    }

    @Override
    void play() throws IOException, FsException, InterruptedException {
        String embedded = "in this process, without a kernel in between (" + noFuse + ")";
        say("mount    %s", noFuse.isEmpty() ? "through FUSE, served by a daemon" : embedded);
        mount();
        archive.play();
        walk("copy", BulkOrder.WRITE, "not everything could be copied from ");
        long start = clock.nanoTime();
        stage.unmount();
        say("unmount  %.2f s", seconds(start));
        mount();
        walk("verify", BulkOrder.VERIFY, "the copy differs from ");
        say("         every name, type, owner, mode, mtime, symlink and byte is as copied");
        say("%n%s", stage.usage().table(true));
    }

    private void count() throws IOException {
        try (Stream<Path> tree = Files.walk(source).skip(1)) {
            for (Path path : (Iterable<Path>) tree::iterator) {
                entries++;
                bytes += Files.isRegularFile(path, LinkOption.NOFOLLOW_LINKS) ? Files.size(path) : 0;
            }
        } catch (UncheckedIOException e) {
            throw e.getCause();
        }
    }

    private void mount() throws IOException, FsException {
        long start = clock.nanoTime();
        stage.mount();
        say("mount    %.2f s", seconds(start));
    }

    /** @param problem begins the sentence that says that something has failed */
    private void walk(String name, BulkOrder order, String problem) throws IOException, FsException {
        long start = clock.nanoTime();
        Progress.Form form = terminal ? Progress.Form.TERMINAL : Progress.Form.LINES;
        try (Progress shown = new Progress(out, form, clock, name, Progress.Unit.FILES, entries, () -> {})) {
            progress = shown;
            CopyCommand.run(order, source, stage.root(), this, out::println);
            stage.sync();
        }
        double seconds = seconds(start);
        if (!failures.isEmpty()) {
            List<String> lines = new ArrayList<>(failures);
            lines.add(problem + NameText.of(source) + "; the volume is left in " + NameText.of(files.directory()));
            throw Failures.ofLines(Errno.EIO, lines, null);
        }
        if (stopped) {
            throw new FsException(Errno.EINTR, "interrupted");
        }
        say("%-8s %.2f s: %,.0f files/s, %,.1f MiB/s", name, seconds, entries / seconds, bytes / 0x1p20 / seconds);
    }

    @Override
    public boolean isStopped() {
        return stopped;
    }

    @Override
    void cancel() {
        stopped = true;
    }

    @Override
    public void hopeless(String path, Errno errno) {
        failed(path, errno, "");
        stopped = true;
    }

    @Override
    public synchronized void failed(String path, Errno errno, String more) {
        if (failures.size() < FAILURES_SHOWN) {
            failures.add("  " + path + ": " + (more.isEmpty() ? Failures.text(errno) : more));
        } else if (failures.size() == FAILURES_SHOWN) {
            failures.add("  ... and more");
        }
    }

    @Override
    public synchronized void done(long names) {
        if (progress != null) {
            progress.add(names);
        }
    }

    @Override
    void leave() throws IOException, FsException {
        String mountPoint = NameText.of(files.directory().resolve(DemoFiles.MOUNT));
        String scoutfs = Launcher.name();
        if (noFuse.isEmpty()) {
            keepMounted();
            say("The volume is mounted on %s. Try:", mountPoint);
            say("  ls %s", mountPoint);
            say("  %s df -h -p %s", scoutfs, mountPoint);
            say("  %s stat %s", scoutfs, mountPoint);
            archive.suggest();
            say("When you have seen enough:");
            say("  %s umount %s && rm -r %s", scoutfs, mountPoint, NameText.of(files.directory()));
        } else {
            close();
            say("The volume is unmounted. Try:");
            say("  %s print %s | head -20", scoutfs, NameText.of(files.meta()));
            say("  %s    (as root, with FUSE)", files.mountCommand());
            archive.suggest();
            say("When you have seen enough:");
            say("  rm -r %s", NameText.of(files.directory()));
        }
    }

    @Override
    void remove() throws IOException {
        archive.removeStore();
        super.remove();
    }

    @Override
    void unmountAll() throws IOException, FsException {
        stage.close();
    }
}
