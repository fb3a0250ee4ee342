package org.scoutfs.app.mount;

import java.io.File;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.FileSystemException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.util.Objects;
import java.util.stream.Stream;
import org.scoutfs.fuse.mount.MountCalls;

/** What this process may do with FUSE. */
public final class FuseAccess {
    private static final Path DEVICE = Path.of("/dev/fuse");
    private static final Path CONFIGURATION = Path.of("/etc/fuse.conf");

    private FuseAccess() {}

    /** Why this process cannot mount, with what would help; empty if it can. */
    public static String obstacle() {
        String obstacle = obstacleOf(DEVICE);
        return obstacle.isEmpty() && !isRoot() && !onPath("fusermount3")
                ? "not root, and there is no fusermount3 on PATH: install fuse3 or run as root"
                : obstacle;
    }

    static String obstacleOf(Path device) {
        if (!Files.exists(device)) {
            return device + " does not exist: load the fuse kernel module (modprobe fuse)";
        }
        if (!Files.isReadable(device) || !Files.isWritable(device)) {
            return "no access to " + device + ": run as root";
        }
        // the node may be there without the module, and a container may have it and not be allowed to open it
        try {
            Files.newByteChannel(device, StandardOpenOption.READ, StandardOpenOption.WRITE)
                    .close();
            return "";
        } catch (IOException e) {
            String reason = e instanceof FileSystemException file ? file.getReason() : e.getMessage();
            return "cannot open " + device + " (" + reason + "): load the fuse kernel module (modprobe fuse);"
                    + " a container has to be given the device";
        }
    }

    public static boolean isRoot() {
        return MountCalls.geteuid() == 0;
    }

    /** Whether other users may be let into a mount of this process: into root's, else if fuse.conf allows it. */
    static boolean othersMayAccess() {
        if (isRoot()) {
            return true;
        }
        try {
            return Files.readAllLines(CONFIGURATION, StandardCharsets.UTF_8).stream()
                    .anyMatch(line -> line.strip().equals("user_allow_other"));
        } catch (IOException e) {
            // the default
            return false;
        }
    }

    private static boolean onPath(String program) {
        String path = Objects.requireNonNullElse(System.getenv("PATH"), "/usr/bin:/bin");
        return Stream.of(path.split(File.pathSeparator)).anyMatch(dir -> Files.isExecutable(Path.of(dir, program)));
    }
}
