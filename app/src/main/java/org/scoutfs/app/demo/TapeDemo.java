package org.scoutfs.app.demo;

import static java.nio.charset.StandardCharsets.UTF_8;

import java.io.BufferedReader;
import java.io.IOException;
import java.io.PrintWriter;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Set;
import java.util.SplittableRandom;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.Future;
import java.util.concurrent.FutureTask;
import java.util.concurrent.TimeUnit;
import java.util.stream.Stream;
import org.scoutfs.archive.store.ArchiveStore;
import org.scoutfs.archive.tape.rebuild.CatalogOnTape;
import org.scoutfs.common.system.ProcessText;
import org.scoutfs.error.Counted;
import org.scoutfs.error.Errno;
import org.scoutfs.error.FsException;
import org.scoutfs.host.Host;
import org.scoutfs.libc.NameText;

/**
 * {@code scoutfs demo --tape}: archives to a simulated library, recalls, loses the volume and the warm place, and
 * restores from the cartridges. It runs the commands of the manual, each as a process of its own.
 */
final class TapeDemo extends Demo {
    private static final List<String> NAMES = List.of("survey", "results", "report");
    private static final int FILE_BYTES = 8 << 20;
    private static final long END_SECONDS = 90;
    private static final long RECALL_SECONDS = 120;

    private final Host host;
    private final DemoMount mount;
    private final String volume;
    private final Path library;
    private final Path warm;
    private final Set<Process> running = ConcurrentHashMap.newKeySet();
    private volatile boolean cancelled;

    TapeDemo(PrintWriter out, Host host, DemoFiles files) {
        super(out, host.clock(), files);
        this.host = host;
        this.mount = new DemoMount(files, DemoFiles.MOUNT, files.mountOptions(0));
        this.volume = NameText.of(mount.directory());
        this.library = files.directory().resolve("library");
        this.warm = files.directory().resolve("warm");
    }

    @Override
    void make() throws IOException, FsException {
        if (Files.exists(library) || Files.exists(warm)) {
            throw new FsException(
                    Errno.EEXIST,
                    NameText.of(files.directory()) + " has 'library' or 'warm' already; give another DIR");
        }
        files.make(3L * NAMES.size() * FILE_BYTES, DemoFiles.DEVICE_BYTES, List.of(DemoFiles.MOUNT));
    }

    @Override
    void play() throws IOException, FsException, InterruptedException {
        mount.mount();
        step("A simulated library in a folder gets a store.");
        run("tape", "simulate", NameText.of(library), "--size", "12M");
        run("archive", "store", "add", "-p", volume, "tape", NameText.of(warm), "--tape");
        run("archive", "settings", "-p", volume, "--min-copies", "1");
        run("tape", "label", "-p", volume, "--blank", "4");

        step("Three files of 8 MiB are archived, read back and released.");
        List<String> paths = NAMES.stream().map(name -> volume + "/" + name).toList();
        for (String name : NAMES) {
            mount.write(name, contents(name));
        }
        run("archive", "run", "-p", volume, "--once");
        run(Stream.concat(Stream.of("tape", "where"), paths.stream()).toArray(String[]::new));
        run("tape", "verify", "-p", volume, "--all");
        run(Stream.concat(Stream.of("archive", "release", "-p", volume, "--store", "tape"), paths.stream())
                .toArray(String[]::new));
        recall("recall", NAMES.subList(0, 1));

        String last;
        try (ArchiveStore store = ArchiveStore.open(warm, host.random().nextLong())) {
            last = CatalogOnTape.lastBarcode(store);
        }
        step("Both devices and the warm place are lost. Only the cartridges are left.");
        mount.unmount();
        DemoFiles.removeTree(warm);
        files.wipeDevices();
        run(
                "archive",
                "restore",
                "--from-tape",
                "--last",
                last,
                "--store",
                NameText.of(warm),
                NameText.of(files.meta()),
                NameText.of(files.data()));
        mount.mount();
        recall("restore", NAMES);
    }

    private void step(String sentence) {
        say("%n%s", sentence);
    }

    private static byte[] contents(String name) {
        byte[] contents = new byte[FILE_BYTES];
        new SplittableRandom(name.hashCode()).nextBytes(contents);
        return contents;
    }

    /** Reads files as any program would, while an agent runs. */
    private void recall(String what, List<String> names) throws IOException, FsException, InterruptedException {
        Path log = files.directory().resolve(DemoFiles.AGENT_LOG);
        Process agent = start(ProcessBuilder.Redirect.appendTo(log.toFile()), "archive", "run", "-p", volume);
        long start = clock.nanoTime();
        try {
            for (String name : names) {
                FutureTask<byte[]> read = new FutureTask<>(() -> mount.read(name));
                host.threads().platform("scoutfs-demo-reader", read);
                while (!read.isDone() && agent.isAlive() && seconds(start) < RECALL_SECONDS) {
                    agent.waitFor(50, TimeUnit.MILLISECONDS);
                }
                if (read.cancel(true)
                        || read.state() != Future.State.SUCCESS
                        || !Arrays.equals(read.resultNow(), contents(name))) {
                    throw new FsException(
                            Errno.EIO, "the file '" + name + "' did not come back from tape; see " + NameText.of(log));
                }
            }
            say(
                    "%-8s %s came from tape in %.1f s, with every byte",
                    what, Counted.of(names.size(), "file"), seconds(start));
        } finally {
            end(agent);
        }
    }

    private void run(String... words) throws IOException, FsException, InterruptedException {
        Process command = start(ProcessBuilder.Redirect.PIPE, words);
        try (BufferedReader lines = command.inputReader(UTF_8)) {
            lines.lines().forEach(line -> say("  %s", line));
            if (command.waitFor() != 0) {
                throw new FsException(
                        Errno.EIO, "that command has failed; all is left in " + NameText.of(files.directory()));
            }
        } finally {
            end(command);
        }
    }

    private Process start(ProcessBuilder.Redirect output, String... words) throws IOException, InterruptedException {
        if (cancelled) {
            throw new InterruptedException();
        }
        say("$ scoutfs %s%s", String.join(" ", words), output.file() == null ? "" : " &");
        List<String> command = new ArrayList<>(List.of(
                Path.of(System.getProperty("java.home"), "bin", "java").toString(),
                "--enable-native-access=ALL-UNNAMED",
                "-XX:+UseSerialGC",
                "-XX:TieredStopAtLevel=1",
                "-cp",
                System.getProperty("java.class.path"),
                "org.scoutfs.app.Main"));
        command.addAll(List.of(words));
        ProcessBuilder builder = new ProcessBuilder(ProcessText.command(command))
                .redirectErrorStream(true)
                .redirectOutput(output);
        builder.environment().put("SCOUTFS_TAPE_FOLDER", NameText.of(library));
        Process process = builder.start();
        running.add(process);
        return process;
    }

    private void end(Process process) throws InterruptedException {
        process.destroy();
        if (!process.waitFor(END_SECONDS, TimeUnit.SECONDS)) {
            process.destroyForcibly();
        }
        running.remove(process);
    }

    @Override
    void cancel() {
        cancelled = true;
        running.forEach(Process::destroy);
    }

    @Override
    void leave() {
        keepMounted();
        say("%nThe restored volume stays mounted, and no agent runs. To go on:");
        say("  export SCOUTFS_TAPE_FOLDER=%s", NameText.of(library));
        say("  %s archive run -p %s &", Launcher.name(), volume);
        say("  %s tape status -p %s", Launcher.name(), volume);
        say("  kill $!; wait $!; %s umount %s", Launcher.name(), volume);
    }

    @Override
    void unmountAll() throws IOException, FsException {
        mount.close();
    }

    @Override
    void remove() throws IOException {
        DemoFiles.removeTree(library);
        DemoFiles.removeTree(warm);
        super.remove();
    }
}
