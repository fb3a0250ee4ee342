package org.scoutfs.app.mount;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.InvalidPathException;
import java.nio.file.LinkOption;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.nio.file.attribute.PosixFilePermissions;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import org.jspecify.annotations.Nullable;
import org.scoutfs.error.Reason;
import org.scoutfs.libc.NameText;
import org.scoutfs.libc.ProcessFiles;

/**
 * Where a daemon logs if nobody says where: below a directory in which only its user can put anything. Where everybody
 * may write, somebody else could lay a file, a link or a pipe at that name in advance, and take the lines or keep the
 * volume from being mounted.
 */
final class LogPlace {
    /** If there is no such directory; the last lines are in the control directory all the same. */
    static final Path NOWHERE = Path.of("/dev/null");

    private static final System.Logger LOG = System.getLogger(LogPlace.class.getName());

    private static final int ROOT = 0;
    private static final int STICKY = 01000;
    private static final int OTHERS_WRITE = 0002;
    private static final int ANYBODY_ELSE_WRITES = 0022;

    private final int uid;

    LogPlace(int uid) {
        this.uid = uid;
    }

    /** The file for a mount; {@link #NOWHERE}, and a line about it, if this user has no fitting directory. */
    static Path of(Path data, Path directory) throws IOException {
        int uid = ProcessFiles.uid(ProcessFiles.SELF);
        List<Path> places = places(uid, System.getenv());
        Path file = new LogPlace(uid).in(places, NameText.of(data.getFileName()) + ".log", directory.toRealPath());
        if (file == null) {
            LOG.log(
                    System.Logger.Level.WARNING,
                    "no log: {0} cannot be written to, or others may write there as well; name a file with --log",
                    places);
            return NOWHERE;
        }
        return file;
    }

    /** In the order of preference: what outlasts a restart of the machine first. */
    static List<Path> places(int uid, Map<String, String> environment) {
        if (uid == ROOT) {
            return List.of(Path.of("/var/log/scoutfs"), Path.of("/run/scoutfs-log"));
        }
        List<Path> places = new ArrayList<>();
        addBelow(places, environment.get("XDG_STATE_HOME"), "scoutfs");
        addBelow(places, environment.get("HOME"), ".local/state/scoutfs");
        addBelow(places, environment.get("XDG_RUNTIME_DIR"), "scoutfs");
        return places;
    }

    private static void addBelow(List<Path> places, @Nullable String directory, String name) {
        try {
            // the XDG specification has relative ones ignored
            if (directory != null && directory.startsWith("/")) {
                places.add(Path.of(directory, name));
            }
        } catch (InvalidPathException e) {
            // nothing can be there
            return;
        }
    }

    /** @param mountPoint what is below it is hidden once the volume is mounted */
    @Nullable
    Path in(List<Path> places, String name, Path mountPoint) {
        for (Path place : places) {
            try {
                Files.createDirectories(
                        place,
                        PosixFilePermissions.asFileAttribute(
                                PosixFilePermissions.fromString(uid == ROOT ? "rwxr-xr-x" : "rwx------")));
                Path file = place.toRealPath().resolve(NameText.path(name));
                if (isOwn(place) && !file.startsWith(mountPoint) && canAppend(file)) {
                    return file;
                }
            } catch (IOException e) {
                LOG.log(System.Logger.Level.DEBUG, "no log in {0}: {1}", place, Reason.of(e));
            }
        }
        return null;
    }

    /**
     * Whether nobody but this user and root can write there or put another directory in its place. A group may write to
     * directories above it: /var/log often belongs to one of system services, and homes to one of their user alone.
     */
    boolean isOwn(Path directory) throws IOException {
        Path real = directory.toRealPath();
        for (Path path : List.of(real, directory.toAbsolutePath())) {
            for (Path at = path; at != null; at = at.getParent()) {
                Map<String, Object> found = Files.readAttributes(at, "unix:uid,mode", LinkOption.NOFOLLOW_LINKS);
                int owner = (Integer) Objects.requireNonNull(found.get("uid"));
                int mode = Files.isSymbolicLink(at) ? 0 : (Integer) Objects.requireNonNull(found.get("mode"));
                boolean replaceable = at.equals(real)
                        ? (mode & ANYBODY_ELSE_WRITES) != 0
                        : (mode & (OTHERS_WRITE | STICKY)) == OTHERS_WRITE;
                if (owner != uid && owner != ROOT || replaceable) {
                    return false;
                }
            }
        }
        return true;
    }

    private static boolean canAppend(Path file) throws IOException {
        if (Files.exists(file) && !Files.isRegularFile(file)) {
            return false;
        }
        Files.newOutputStream(file, StandardOpenOption.CREATE, StandardOpenOption.APPEND)
                .close();
        return true;
    }
}
