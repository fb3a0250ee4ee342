package org.scoutfs.app.requestfiles;

import java.io.IOException;
import java.nio.file.DirectoryIteratorException;
import java.nio.file.DirectoryStream;
import java.nio.file.Files;
import java.nio.file.LinkOption;
import java.nio.file.Path;
import java.nio.file.attribute.FileTime;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;
import org.scoutfs.archive.volume.MountedVolume;
import org.scoutfs.error.Errno;
import org.scoutfs.error.FsException;
import org.scoutfs.libc.NameText;
import org.scoutfs.libc.ShownText;

/**
 * Finds the requests in a folder, and starts a process for each. It runs as root, so it only lists the folder: it
 * opens, writes and removes nothing there. One thread.
 */
final class RequestFolder implements AutoCloseable {
    /** Requests of so many users run at once, one of each. */
    private static final int MAX_PROCESSES = 8;

    /** A request has not changed for this long before it is read: programs create a file first, and then write it. */
    private static final Duration QUIET = Duration.ofSeconds(1);

    /** From the start of one request of a user to that of the next. */
    private static final Duration INTERVAL = Duration.ofSeconds(2);

    /** So many requests that cannot be served are remembered, and reported once. */
    private static final int MAX_SKIPPED = 10_000;

    private static final int STICKY = 01000;

    /** A request as it is now. */
    private record Found(String name, long ino, int uid, Instant changed) {}

    private final Path folder;
    private final Consumer<String> log;
    private final Instant started = Instant.now();
    private final Map<Found, RequestProcess> running = new HashMap<>();
    private final Map<Integer, Instant> lastStarts = new HashMap<>();
    private final Set<Found> skipped = new HashSet<>();

    RequestFolder(Path folder, Consumer<String> log) throws FsException, IOException {
        this.folder = folder.toRealPath();
        this.log = log;
        String shown = "'" + ShownText.of(NameText.of(folder)) + "'";
        new MountedVolume(NameText.of(this.folder)).close();
        if (RequestFile.ownUid() != 0) {
            throw new FsException(Errno.EPERM, "only root can answer the requests of other users");
        }
        if (!Files.isDirectory(this.folder)
                || (Integer) Files.getAttribute(this.folder, "unix:uid") != 0
                || ((Integer) Files.getAttribute(this.folder, "unix:mode") & STICKY) == 0) {
            throw new FsException(
                    Errno.EINVAL,
                    shown + " must be a directory of root with the sticky bit, or users could replace each other's"
                            + " requests: make it with 'install -d -m 1777'");
        }
    }

    /** Users take turns: the one who has waited longest since their last request comes first. */
    void poll() throws IOException {
        Instant now = Instant.now();
        endProcesses(now);
        List<Found> due = new ArrayList<>(oldestOfEachUser(now).values());
        lastStarts.values().removeIf(start -> start.plus(RequestProcess.TIMEOUT).isBefore(now));
        due.sort(Comparator.comparing(request -> lastStarts.getOrDefault(request.uid, Instant.MIN)));
        for (Found request : due) {
            boolean busy = running.keySet().stream().anyMatch(other -> other.uid == request.uid)
                    || lastStarts
                            .getOrDefault(request.uid, Instant.MIN)
                            .plus(INTERVAL)
                            .isAfter(now);
            if (!busy && running.size() < MAX_PROCESSES) {
                lastStarts.put(request.uid, now);
                running.put(
                        request,
                        new RequestProcess(folder, request.name, request.uid, request.changed.isBefore(started)));
            }
        }
    }

    private void endProcesses(Instant now) throws IOException {
        for (Found request : List.copyOf(running.keySet())) {
            RequestProcess process = Objects.requireNonNull(running.get(request));
            String outcome = process.outcome(now);
            if (outcome != null) {
                running.remove(request);
                if (process.hasBegun()) {
                    skip(request, outcome);
                } else {
                    report(request, outcome);
                }
            }
        }
    }

    /** A request that its process has left in the folder is not started again until it changes. */
    private void skip(Found request, String why) {
        if (skipped.size() < MAX_SKIPPED && skipped.add(request)) {
            report(request, why);
        }
    }

    private void report(Found request, String what) {
        log.accept(
                "'" + ShownText.of(request.name) + "' of user " + Integer.toUnsignedString(request.uid) + " " + what);
    }

    private Map<Integer, Found> oldestOfEachUser(Instant now) throws IOException {
        Map<Integer, Found> oldest = new HashMap<>();
        Set<Found> gone = new HashSet<>(skipped);
        try (DirectoryStream<Path> entries = Files.newDirectoryStream(folder)) {
            for (Path entry : entries) {
                Found request = find(entry);
                if (request == null
                        || gone.remove(request)
                        || request.changed.plus(QUIET).isAfter(now)) {
                    continue;
                }
                if (request.uid == 0) {
                    skip(request, "is ignored: root has the commands");
                } else {
                    oldest.merge(request.uid, request, (a, b) -> a.changed.isAfter(b.changed) ? b : a);
                }
            }
        } catch (DirectoryIteratorException e) {
            throw e.getCause();
        }
        skipped.removeAll(gone);
        return oldest;
    }

    /** Returns null unless it is a regular file with the name of a request, and with contents. */
    private static @Nullable Found find(Path entry) {
        String name = NameText.of(entry.getFileName());
        if (RequestFile.stem(name) == null) {
            return null;
        }
        try {
            Map<String, Object> file =
                    Files.readAttributes(entry, "unix:isRegularFile,size,ino,uid,ctime", LinkOption.NOFOLLOW_LINKS);
            return file.get("isRegularFile") instanceof Boolean regular
                            && regular
                            && file.get("size") instanceof Long size
                            && size > 0
                            && file.get("ino") instanceof Long ino
                            && file.get("uid") instanceof Integer uid
                            && file.get("ctime") instanceof FileTime changed
                    ? new Found(name, ino, uid, changed.toInstant())
                    : null;
        } catch (IOException e) {
            // It is gone. If the mount has failed, the next listing says so.
            return null;
        }
    }

    @Override
    public void close() {
        running.keySet().forEach(request -> skip(request, "is stopped"));
        running.values().forEach(RequestProcess::stop);
        running.values().forEach(RequestProcess::awaitStop);
    }
}
