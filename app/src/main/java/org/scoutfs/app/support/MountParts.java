package org.scoutfs.app.support;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.InvalidPathException;
import java.nio.file.Path;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.Callable;
import java.util.stream.Stream;
import org.scoutfs.app.support.SupportArchive.Part;
import org.scoutfs.app.support.SupportArchive.Target;
import org.scoutfs.common.mounts.ClusterLocks;
import org.scoutfs.common.mounts.ControlSource;
import org.scoutfs.common.mounts.LocalMounts;
import org.scoutfs.common.mounts.MountFacts;
import org.scoutfs.common.system.TimedCalls;
import org.scoutfs.fuse.mount.MountTable;
import org.scoutfs.libc.NameText;
import org.scoutfs.libc.ProcessFiles;

/** What is asked of one mount and its daemon. */
final class MountParts {
    private static final List<String> DEBUG_FILES =
            List.of("client_locks", "server_locks", "server_lock_stats", "connections", "messages");
    private static final long ANSWER_MS = 5_000;
    private static final int DEPTH = 4;

    private MountParts() {}

    /** @param directory of the mount */
    static List<Part> of(Path directory) {
        String ident = directory.getFileName().toString();
        String place = "mounts/" + ident + "/";
        return List.of(
                new Part(
                        "figures, options, log and quorum state of " + ident,
                        2 * ANSWER_MS,
                        to -> files(directory, place, to)),
                new Part("locks and connections of " + ident, 2 * ANSWER_MS, to -> {
                    Path debug = MountFacts.RUN_DEBUG.resolve(ident);
                    List<Path> files = DEBUG_FILES.stream()
                            .map(debug::resolve)
                            .filter(Files::exists)
                            .toList();
                    read(files, debug, place + "debug/", to);
                    if (files.isEmpty()) {
                        to.miss("only root may read them, while the daemon lives");
                    }
                }),
                new Part("process of " + ident, ANSWER_MS, to -> process(pid(ident), place, to)),
                new Part("Java threads of " + ident, 3 * ANSWER_MS, to -> threads(pid(ident), place, to)));
    }

    /** All but the directory of counters: they are in {@code figures}. The list of file locks has users' paths. */
    private static void files(Path directory, String place, Target to) throws IOException, InterruptedException {
        // its daemon may hang, or may be dead
        Path real = directory.toRealPath();
        try (Stream<Path> found = Files.walk(real, DEPTH)) {
            List<Path> files = found.filter(file -> !file.startsWith(real.resolve("counters"))
                            && !file.endsWith(ClusterLocks.FILE)
                            && Files.isRegularFile(file))
                    .toList();
            read(files, real, place, to);
        } catch (UncheckedIOException e) {
            throw e.getCause();
        }
    }

    /** All at once: some are answered by the leader, which may not answer. */
    private static void read(List<Path> files, Path root, String place, Target to)
            throws IOException, InterruptedException {
        Map<String, Callable<String>> questions = new LinkedHashMap<>();
        for (Path file : files) {
            questions.put(NameText.of(root.relativize(file)), () -> {
                try {
                    return HostParts.read(file);
                } catch (IOException e) {
                    return "cannot be read: " + e.getMessage() + "\n";
                }
            });
        }
        Map<String, String> answers = new TimedCalls<String>().ask(questions, ANSWER_MS);
        for (String name : questions.keySet()) {
            String text = answers.get(name);
            if (text == null) {
                to.miss(name + " has no answer");
            } else {
                to.add(place + name, text);
            }
        }
    }

    /** From the mount table: a daemon that hangs does not say it. */
    private static String pid(String ident) throws IOException {
        return MountTable.read().entries().stream()
                .filter(mount -> mount.mountPoint().endsWith("/" + ident))
                .map(mount -> ControlSource.parse(mount.source()))
                .filter(source -> source != null && LocalMounts.daemon(source.pid(), source.mountPoint()) != null)
                .map(ControlSource::pid)
                .findFirst()
                .orElseThrow(() -> new IOException("it has no process on this host"));
    }

    /** What the kernel says of it, also where it waits for a device. */
    private static void process(String pid, String place, Target to) throws IOException {
        Path process = ProcessFiles.ROOT.resolve(pid);
        to.add(place + "process/status", HostParts.read(process.resolve("status")));
        StringBuilder threads = new StringBuilder();
        for (Path thread : HostParts.entries(process.resolve("task"), "*")) {
            try {
                threads.append(HostParts.read(thread.resolve("stat"))).append(HostParts.read(thread.resolve("stack")));
            } catch (IOException e) {
                // it has just ended, or this user may not see where it is
                threads.append('\n');
            }
        }
        to.add(place + "process/threads", threads.toString());
    }

    /** The tool of the JDK asks the daemon, which writes the file itself. */
    private static void threads(String pid, String place, Target to) throws IOException, InterruptedException {
        Path jcmd = Path.of(System.getProperty("java.home"), "bin", "jcmd");
        if (!Files.isExecutable(jcmd)) {
            to.miss("this Java has no jcmd");
            return;
        }
        Path work = Files.createTempDirectory("scoutfs-support");
        Path dump = work.resolve("threads");
        try {
            Program asked =
                    Program.run(2 * ANSWER_MS, List.of(jcmd.toString(), pid, "Thread.dump_to_file", dump.toString()));
            if (asked.exitCode() < 0) {
                to.miss("the daemon does not answer jcmd");
            } else if (Files.exists(dump)) {
                to.add(place + "threads.txt", HostParts.read(dump));
            } else {
                to.miss(asked.text().strip());
            }
        } finally {
            Files.deleteIfExists(dump);
            Files.deleteIfExists(work);
        }
    }

    /** Where a daemon logs; empty if that is no file of its own. */
    static List<Path> log(MountFacts mount) {
        try {
            Path log = Files.readSymbolicLink(ProcessFiles.ROOT.resolve(mount.get("pid"), "fd/2"));
            return log.startsWith("/dev") || !Files.isRegularFile(log) ? List.of() : List.of(log);
        } catch (IOException | InvalidPathException e) {
            return List.of();
        }
    }
}
