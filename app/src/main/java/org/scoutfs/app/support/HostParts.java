package org.scoutfs.app.support;

import java.io.IOException;
import java.nio.file.DirectoryStream;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Predicate;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import org.scoutfs.app.support.SupportArchive.Part;
import org.scoutfs.common.command.BuildVersion;
import org.scoutfs.libc.NameText;
import org.scoutfs.libc.ProcessFiles;

/** What is asked of the host and of other commands. */
final class HostParts {
    static final long LIMIT_MS = 10_000;

    private static final Path LOGS = Path.of("/var/log/scoutfs");
    private static final List<String> FILES = List.of(
            "/etc/os-release",
            "/proc/version",
            "/proc/meminfo",
            "/proc/loadavg",
            "/proc/uptime",
            "/proc/pressure/cpu",
            "/proc/pressure/io",
            "/proc/pressure/memory",
            "/proc/self/limits",
            "/sys/module/fuse/parameters/enable_uring");

    /** Of the kernel log, only what can concern a mount or its devices. */
    private static final Pattern KERNEL_LINE = Pattern.compile(
            "scoutfs|fuse|i/o error|blocked for more|out of memory|oom|segfault|nvme|scsi|sd [0-9]|nbd|rbd|iscsi|link"
                    + " is",
            Pattern.CASE_INSENSITIVE);

    /** Settings whose values can be no secrets. */
    private static final Pattern SETTING = Pattern.compile(
            "\\s*(SCOUTFS_FENCED_(DELAY|RUN|RUN_TIMEOUT)|SCOUTFS_ARCHIVE_OPTIONS)\\s*=.*", Pattern.DOTALL);

    private HostParts() {}

    static Part versions() {
        return new Part("versions, kernel, memory", LIMIT_MS, to -> {
            to.add(
                    "host/versions.txt",
                    "scoutfs %s\nJava %s, %s %s\n%d processors, %s\n"
                            .formatted(
                                    BuildVersion.text(),
                                    System.getProperty("java.runtime.version"),
                                    System.getProperty("java.vm.name"),
                                    System.getProperty("java.home"),
                                    Runtime.getRuntime().availableProcessors(),
                                    System.getProperty("os.arch")));
            for (String file : FILES) {
                try {
                    to.add("host" + file, read(Path.of(file)));
                } catch (NoSuchFileException e) {
                    // of another kernel
                }
            }
            to.add(
                    "host/mountinfo",
                    lines(read(ProcessFiles.path(ProcessFiles.SELF, "mountinfo")), line -> line.contains("scoutfs")));
        });
    }

    private static String lines(String text, Predicate<String> wanted) {
        return text.lines().filter(wanted).collect(Collectors.joining("\n", "", "\n"));
    }

    static Part configuration() {
        return new Part("configuration, without values that could be secrets", LIMIT_MS, to -> {
            for (Path file : entries(Path.of("/etc/scoutfs"), "*.conf")) {
                to.add("configuration/" + NameText.of(file.getFileName()), settings(read(file)));
            }
        });
    }

    /** Comments may have passwords as well. */
    static String settings(String text) {
        return text.lines()
                .filter(line -> !line.isBlank() && !line.strip().startsWith("#"))
                .map(line -> SETTING.matcher(line).matches()
                        ? line
                        : line.replaceFirst("=.*", "=(taken out)").replaceFirst("^[^=]*$", "(taken out)"))
                .collect(Collectors.joining("\n", "", "\n"));
    }

    /** @param more log files of mounts of this host */
    static Part logs(List<Path> more) {
        return new Part("logs of mounts", LIMIT_MS, to -> {
            List<Path> files = new ArrayList<>(entries(LOGS, "*.log"));
            more.stream().filter(file -> !files.contains(file)).forEach(files::add);
            int number = 0;
            for (Path file : files) {
                // in its text other words can be put for the name
                to.add("logs/mount-" + number++ + ".log", NameText.of(file) + ":\n" + Program.end(file));
            }
        });
    }

    static Part systemLogs() {
        return new Part("journal and kernel log", 2 * LIMIT_MS, to -> {
            log(to, "logs/journal.txt", line -> true, "journalctl", "--no-pager", "-n", "5000", "-u", "scoutfs*");
            log(to, "logs/kernel.txt", line -> KERNEL_LINE.matcher(line).find(), "dmesg");
        });
    }

    private static void log(SupportArchive.Target to, String path, Predicate<String> wanted, String... command)
            throws InterruptedException {
        try {
            Program program = Program.run(LIMIT_MS, List.of(command));
            if (program.exitCode() < 0) {
                to.miss(command[0] + " does not end");
            }
            to.add(path, lines(program.text(), wanted));
        } catch (IOException e) {
            to.miss(command[0] + " cannot be run");
        }
    }

    static List<Path> entries(Path directory, String glob) throws IOException {
        List<Path> found = new ArrayList<>();
        try (DirectoryStream<Path> stream = Files.newDirectoryStream(directory, glob)) {
            stream.forEach(found::add);
        } catch (NoSuchFileException e) {
            return found;
        }
        found.sort(null);
        return found;
    }

    static String read(Path file) throws IOException {
        return NameText.decode(Files.readAllBytes(file));
    }
}
