package org.scoutfs.fuse.mount;

import java.io.IOException;
import java.nio.file.DirectoryIteratorException;
import java.nio.file.DirectoryStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;
import org.scoutfs.device.DeviceNumber;
import org.scoutfs.libc.NameText;
import org.scoutfs.libc.ProcessFiles;

/**
 * Who keeps a mounted file system from going away, as far as this process may see it. No file system is asked, so it
 * can be told of mounts whose daemon is dead or hangs, and of those that were unmounted lazily.
 */
public final class MountUsers {
    private static final int MAX_NAMED = 5;

    /** What a process has of it. */
    public enum Use {
        WORKS_THERE("works there"),
        HAS_FILES_OPEN("has files open"),
        HAS_FILES_MAPPED("has files mapped"),
        HAS_IT_MOUNTED("has it in a mount namespace of its own");

        private final String text;

        Use(String text) {
            this.text = text;
        }
    }

    /**
     * One process.
     *
     * @param program its name
     */
    public record User(long pid, String program, Use use) {
        @Override
        public String toString() {
            return "process " + pid + " (" + program + ") " + use.text;
        }
    }

    private MountUsers() {}

    /** As {@link #of(DeviceNumber)}; none when it is gone, whoever has its number since. */
    public static List<User> of(FuseConnection connection) {
        List<User> users = connection.isThere() ? of(connection.device()) : List.of();
        return connection.isThere() ? users : List.of();
    }

    /**
     * The processes, each with the first use that it makes; of those that share a mount namespace one stands for all.
     *
     * @param device the number that its files have as theirs
     */
    public static List<User> of(DeviceNumber device) {
        List<User> users = new ArrayList<>();
        if (isOfAnother(device)) {
            return users;
        }
        Set<String> namespaces = new HashSet<>();
        namespaces.add(ProcessFiles.namespace(ProcessFiles.PROC.ownThread(), "mnt"));
        try (DirectoryStream<Path> processes = Files.newDirectoryStream(ProcessFiles.ROOT, "[0-9]*")) {
            for (Path process : processes) {
                long pid = Long.parseLong(process.getFileName().toString());
                Use use = use(pid, device, namespaces);
                if (use != null) {
                    users.add(new User(pid, text(pid, "comm").strip(), use));
                }
            }
        } catch (IOException | DirectoryIteratorException e) {
            // Without /proc nobody can be named.
            return users;
        }
        return users;
    }

    /** For a message: the first of them. */
    public static String text(List<User> users) {
        String named = users.stream().limit(MAX_NAMED).map(User::toString).collect(Collectors.joining(", "));
        return users.size() > MAX_NAMED ? named + " and " + (users.size() - MAX_NAMED) + " more" : named;
    }

    private static @Nullable Use use(long pid, DeviceNumber device, Set<String> namespaces) {
        if (isOn(ProcessFiles.path(pid, "cwd"), device) || isOn(ProcessFiles.path(pid, "root"), device)) {
            return Use.WORKS_THERE;
        }
        if (isOn(ProcessFiles.path(pid, "exe"), device) || maps(pid, device)) {
            return Use.HAS_FILES_MAPPED;
        }
        try (DirectoryStream<Path> files = Files.newDirectoryStream(ProcessFiles.path(pid, "fd"))) {
            for (Path file : files) {
                if (isOn(file, device)) {
                    return Use.HAS_FILES_OPEN;
                }
            }
        } catch (IOException | DirectoryIteratorException e) {
            // gone, or another user's
            return null;
        }
        String namespace = ProcessFiles.namespace(pid, "mnt");
        return !namespace.isEmpty() && namespaces.add(namespace) && isMounted(pid, device) ? Use.HAS_IT_MOUNTED : null;
    }

    /** Numbers are given again, and that of a mount that has just ended may mean any file system. */
    private static boolean isOfAnother(DeviceNumber device) {
        try {
            return MountTable.read().entries().stream()
                    .anyMatch(entry -> entry.device().equals(device.toString()) && !isOurs(entry));
        } catch (IOException e) {
            return false;
        }
    }

    private static boolean isOurs(MountTable.Entry entry) {
        return entry.type().endsWith("." + KernelMount.SUBTYPE);
    }

    private static boolean isOn(Path link, DeviceNumber device) {
        return device.equals(MountCalls.deviceOf(link.toString()));
    }

    /** {@code FROM-TO PERMISSIONS OFFSET MAJ:MIN INODE FILE}, the device in hexadecimal. */
    private static boolean maps(long pid, DeviceNumber device) {
        String wanted = "%02x:%02x".formatted(device.major(), device.minor());
        for (String line : text(pid, "maps").split("\n", -1)) {
            String[] words = line.split(" ", 5);
            if (words.length == 5 && words[3].equals(wanted)) {
                return true;
            }
        }
        return false;
    }

    private static boolean isMounted(long pid, DeviceNumber device) {
        try {
            return MountTable.ofThread(pid).entries().stream()
                    .anyMatch(entry -> entry.device().equals(device.toString()) && isOurs(entry));
        } catch (IOException e) {
            return false;
        }
    }

    /** Empty if it is gone or not for us. */
    private static String text(long pid, String name) {
        try {
            return NameText.decode(Files.readAllBytes(ProcessFiles.path(pid, name)));
        } catch (IOException e) {
            return "";
        }
    }
}
