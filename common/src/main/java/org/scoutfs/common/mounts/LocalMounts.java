package org.scoutfs.common.mounts;

import java.io.IOException;
import java.nio.file.FileSystemException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Instant;
import java.util.Comparator;
import java.util.List;
import java.util.Objects;
import java.util.Set;
import java.util.function.Predicate;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import org.scoutfs.common.system.ProcessText;
import org.scoutfs.fuse.mount.MountTable;
import org.scoutfs.fuse.mount.MountedDevice;
import org.scoutfs.libc.NameText;
import org.scoutfs.libc.ProcessFiles;

/** The scoutfs mounts in this process's mount table, and their daemons. Reads {@code /proc}, never the mounts. */
public final class LocalMounts {
    /** How the names of the classes end that daemons and commands are started with: they are not known here. */
    private static final String DAEMON = ".app.mount.MountDaemon";

    private static final String COMMAND = ".scoutfs.app.Main";

    /** As many symbolic links as Linux follows in one path. */
    private static final int MAX_LINKS = 40;

    /** The oldest first. */
    static final Comparator<ProcessHandle> BY_START =
            Comparator.comparing(process -> process.info().startInstant().orElse(Instant.MAX));

    private LocalMounts() {}

    /** In the order of the mount table. */
    public static List<MountTable.Entry> all() throws IOException {
        return in(MountTable.read());
    }

    static List<MountTable.Entry> in(MountTable table) {
        return table.entries().stream().filter(LocalMounts::isOurs).toList();
    }

    /** The scoutfs mount that is seen on a directory, given as an absolute path without symbolic links. */
    public static MountTable.@Nullable Entry at(Path directory) throws IOException {
        MountTable.Entry top = MountTable.read().at(directory);
        return top != null && isOurs(top) ? top : null;
    }

    /** A mounted file system of any kind, with its device number as {@code MAJOR:MINOR}. */
    public record FileSystem(String type, String device) {}

    /** Returns the file system of an absolute path without symbolic links; null if the mount table has none. */
    public static @Nullable FileSystem around(Path path) throws IOException {
        MountTable.Entry mount = MountTable.read().around(path);
        return mount == null ? null : new FileSystem(mount.type(), mount.device());
    }

    /** Whether it is a place of a volume; control directories are none. */
    public static boolean isOurs(MountTable.Entry entry) {
        return (entry.type().equals("fuse.scoutfs") || entry.type().equals("fuseblk.scoutfs"))
                && !entry.source().startsWith(ControlSource.PREFIX);
    }

    /**
     * The daemon that serves a directory, found by its command line: the last two words of it are the data device and
     * the directory. Null if there is none that this user may see. For a mount that is in the table {@link MountOwner}
     * is exact.
     */
    public static @Nullable ProcessHandle daemonOf(Path directory) {
        return find(process -> isDaemonOf(process, directory) && seesTheSame(process, directory));
    }

    /** False for a process in a mount namespace that has another volume there. */
    private static boolean seesTheSame(ProcessHandle process, Path directory) {
        try {
            return devicesAt(MountTable.ofThread(process.pid()), directory)
                    .equals(devicesAt(MountTable.read(), directory));
        } catch (IOException e) {
            // It has just ended.
            return false;
        }
    }

    private static Set<String> devicesAt(MountTable table, Path directory) {
        return in(table).stream()
                .filter(entry -> entry.directory().equals(directory))
                .map(MountTable.Entry::device)
                .collect(Collectors.toSet());
    }

    /** All daemons that this user may see, in all mount namespaces. */
    static Stream<ProcessHandle> daemons() {
        return ProcessHandle.allProcesses().filter(process -> serves(ProcessText.commandLine(process.pid())));
    }

    /** Whether a daemon was given the data device of a mount, and a directory on which it sees that mount. */
    static boolean wasStartedFor(ProcessHandle daemon, MountTable.Entry mount) {
        List<String> words = ProcessText.commandLine(daemon.pid());
        Path directory = words.size() > 2 ? realPath(daemon, words.getLast()) : null;
        try {
            return directory != null
                    && devicesAt(MountTable.ofThread(daemon.pid()), directory).contains(mount.device())
                    && Objects.equals(realPath(daemon, words.get(words.size() - 2)), realPath(daemon, mount.source()));
        } catch (IOException e) {
            // It has just ended.
            return false;
        }
    }

    /** The oldest: a successor that waits for the mount has the same command line. */
    private static @Nullable ProcessHandle find(Predicate<ProcessHandle> wanted) {
        return ProcessHandle.allProcesses().filter(wanted).min(BY_START).orElse(null);
    }

    /**
     * The same for a process id and a directory that a daemon has told of itself. In a container it counts processes
     * from another start, so the number may be anybody's here, and a dead daemon's may have been given to another
     * process.
     *
     * @param pid may be empty
     * @param mountPoint empty if it is not known
     */
    public static @Nullable ProcessHandle daemon(String pid, String mountPoint) {
        return !pid.matches("[0-9]{1,10}")
                ? null
                : ProcessHandle.of(Long.parseLong(pid))
                        .filter(process -> mountPoint.isEmpty()
                                ? serves(ProcessText.commandLine(process.pid()))
                                : isDaemonOf(process, NameText.path(mountPoint)))
                        .orElse(null);
    }

    private static boolean isDaemonOf(ProcessHandle process, Path directory) {
        List<String> words = ProcessText.commandLine(process.pid());
        return serves(words) && Objects.equals(realPath(process, words.getLast()), directory);
    }

    /**
     * The options that a data device was mounted with, found as {@link #daemonOf} finds the daemon. Null if there is no
     * mount of it whose daemon this user may see.
     */
    public static @Nullable String optionsOf(Path data) {
        ProcessHandle daemon = find(process -> isDaemonOfDevice(process, data));
        if (daemon == null) {
            return null;
        }
        List<String> words = ProcessText.commandLine(daemon.pid());
        return IntStream.range(1, words.size())
                .filter(i -> words.get(i - 1).equals("-o"))
                .mapToObj(words::get)
                .collect(Collectors.joining(","));
    }

    private static boolean isDaemonOfDevice(ProcessHandle process, Path data) {
        List<String> words = ProcessText.commandLine(process.pid());
        Path device = serves(words) && words.size() > 2 ? realPath(process, words.get(words.size() - 2)) : null;
        return device != null && MountedDevice.isSame(device, data);
    }

    /** Started by a mount command, or a mount command that stays in the foreground. */
    private static boolean serves(List<String> words) {
        List<String> command = command(words);
        return words.stream().anyMatch(word -> word.endsWith(DAEMON))
                || !command.isEmpty()
                        && command.getFirst().equals("mount")
                        && (command.contains("-f") || command.contains("--foreground"));
    }

    /** What a process was told that runs the {@code scoutfs} command; empty if it runs something else. */
    public static List<String> command(List<String> words) {
        return words.stream().dropWhile(word -> !word.endsWith(COMMAND)).skip(1).toList();
    }

    /** Of a word on a command line, relative to where that process works; touches only the directory above. */
    private static @Nullable Path realPath(ProcessHandle process, String word) {
        try {
            if (word.startsWith("/")) {
                return real(NameText.path(word));
            }
            Path workingDirectory = Files.readSymbolicLink(ProcessFiles.path(process.pid(), "cwd"));
            return real(NameText.path(NameText.of(workingDirectory) + "/" + word));
        } catch (IOException e) {
            // gone, or not for us to see
            return null;
        }
    }

    /**
     * Without symbolic links. The last name is not looked into and need not exist, as it may be a mount whose daemon
     * hangs; the same holds for the last name of a link's target.
     */
    public static Path real(Path path) throws IOException {
        Path next = path.toAbsolutePath();
        for (int links = 0; links <= MAX_LINKS; links++) {
            while (next.endsWith(".")) {
                next = Objects.requireNonNull(next.getParent());
            }
            Path parent = next.getParent();
            if (parent == null) {
                return next;
            }
            // Only now may '..' go: it leads up from where a link before it leads.
            Path found = parent.toRealPath().resolve(next.getFileName()).normalize();
            try {
                // Asking for attributes would ask the daemon; the kernel knows by itself that a mounted directory is no
                // link. The target goes through text, which drops a slash at its end.
                next = found.resolveSibling(NameText.path(NameText.of(Files.readSymbolicLink(found))));
            } catch (FileSystemException e) {
                return found;
            }
        }
        throw new FileSystemException(NameText.of(path), null, "too many levels of symbolic links");
    }
}
