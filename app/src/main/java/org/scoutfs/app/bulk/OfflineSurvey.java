package org.scoutfs.app.bulk;

import java.io.IOException;
import java.nio.file.Path;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.scoutfs.bulk.BulkEntry;
import org.scoutfs.bulk.BulkEntry.Kind;
import org.scoutfs.bulk.BulkOrder;
import org.scoutfs.bulk.FileStat;
import org.scoutfs.common.command.Advice;
import org.scoutfs.common.mounts.LocalMounts;
import org.scoutfs.error.Counted;
import org.scoutfs.error.Errno;
import org.scoutfs.error.FsException;
import org.scoutfs.fuse.mount.MountTable;
import org.scoutfs.libc.NameText;
import org.scoutfs.libc.OpenFlags;

/**
 * Counts what of the sources of a copy is offline, before anything is copied. Volumes that are mounted in a source
 * count, too. What cannot be read is passed over: the copy tells of it.
 */
final class OfflineSurvey {
    private static final byte[] NO_NAME = {};

    private final Calls calls;
    private final Calls.Found end;
    private final Report report;
    private final Map<MountTable.Entry, OfflineFiles.Sum> sums = new LinkedHashMap<>();

    /** Directories on the way, from the one that is not counted on. */
    private int skipped;

    /** @param end the directory into which is copied, which is not a part of its copy */
    OfflineSurvey(Calls calls, Calls.Found end, Report report) {
        this.calls = calls;
        this.end = end;
        this.report = report;
    }

    void add(String source) {
        int fd = -1;
        try {
            FileStat stat = calls.stat(Calls.HERE, NameText.encode(source)).stat();
            if (stat.isRegular()) {
                fd = calls.open(Calls.HERE, NameText.encode(source), OpenFlags.O_RDONLY, 0);
                count(calls.statOffline(fd), sum(source));
            } else if (stat.isDirectory()) {
                directory(source);
            }
        } catch (FsException | IOException e) {
            // gone, or not for this user: the copy says so
        } finally {
            Calls.close(fd);
        }
    }

    private void directory(String source) throws IOException {
        tree(source);
        Path top = NameText.path(source).toRealPath();
        List<Path> below = LocalMounts.all().stream()
                .map(MountTable.Entry::directory)
                .filter(mount -> mount.startsWith(top) && !mount.equals(top))
                .distinct()
                .toList();
        for (Path mount : below) {
            tree(NameText.of(mount));
        }
    }

    private static void count(Calls.Found found, OfflineFiles.Sum sum) {
        if (found.stat().offlineBlocks() > 0) {
            sum.add(Item.bare(NO_NAME, found.stat(), found.device()));
        }
    }

    private void tree(String path) throws IOException {
        try (VolumeDirectory tree = new VolumeDirectory(path)) {
            Calls.Found top = calls.stat(Calls.HERE, NameText.encode(path + "/"));
            OfflineFiles.Sum sum = sum(path);
            skipped = top.isSame(end) ? 1 : 0;
            tree.walk(BulkOrder.SURVEY, NO_NAME, report, answer -> {
                for (BulkEntry entry : answer.entries()) {
                    Calls.Found found = new Calls.Found(entry.stat(), top.device());
                    if (entry.kind() == Kind.LEAVE) {
                        skipped -= skipped > 0 ? 1 : 0;
                    } else if (entry.kind() == Kind.ENTER) {
                        skipped += skipped > 0 || found.isSame(end) ? 1 : 0;
                    } else if (skipped == 0) {
                        count(found, sum);
                    }
                }
            });
        } catch (FsException e) {
            // another file system, or told later
        }
    }

    /** That of the mount in which a path lies. */
    private OfflineFiles.Sum sum(String path) throws IOException {
        MountTable.Entry mount = MountPoints.of(NameText.path(path).toRealPath());
        return sums.computeIfAbsent(mount, _ -> new OfflineFiles.Sum());
    }

    /** Mounts with offline files. */
    private Stream<Map.Entry<MountTable.Entry, OfflineFiles.Sum>> found() {
        return sums.entrySet().stream().filter(entry -> entry.getValue().files() > 0);
    }

    private static String text(Map.Entry<MountTable.Entry, OfflineFiles.Sum> found) {
        String on = " on " + found.getKey().mountPoint();
        OfflineFiles.Sum sum = found.getValue();
        return Counted.of(sum.files(), "file" + on + " is", "files" + on + " are") + " offline (" + sum.size() + ")";
    }

    /** A line for each of them: that they are waited for, and whether an agent brings them. */
    List<String> waits() {
        return found().map(entry -> text(entry)
                        + ". The copy waits for contents that it lacks; --offline=skip leaves them out. "
                        + (ArchiveAgents.isServed(entry.getKey().number()) ? "'scoutfs" : "No 'scoutfs")
                        + " archive run' works on this mount")
                .toList();
    }

    /** Fails if there are any. */
    void refuse() throws FsException {
        String found = found().map(OfflineSurvey::text).collect(Collectors.joining(", "));
        if (!found.isEmpty()) {
            String advice = "--offline=wait copies them when the archive has brought them back, --offline=skip leaves"
                    + " them out";
            throw new FsException(Errno.ENODATA, found + ": nothing was copied", new Advice(advice));
        }
    }
}
