package org.scoutfs.fs.data;

import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.TimeUnit;
import java.util.stream.Collectors;
import org.scoutfs.format.SpaceDemand;
import org.scoutfs.fs.ArchiveContents.Waiting;
import org.scoutfs.fs.FileUse;

/** The open files of this mount that agents should not release now. All threads. */
final class FilesInUse {
    /** A file that is open and is not read or written for so long may be released. */
    private static final long IDLE_NANOS = TimeUnit.SECONDS.toNanos(30);

    private static final int MAX_FILES = 4096;

    /**
     * A file that is written is named when it has been in use for so long. Each change of the names takes the lock of
     * the root directory from all hosts, and most files are closed before an agent could come to them.
     */
    private static final long YOUNG_NANOS = TimeUnit.SECONDS.toNanos(1);

    private final Map<FileUse, Times> files = new LinkedHashMap<>();

    /** When a file was added, and when it was last seen active. */
    private record Times(long addedNanos, long activeNanos) {}

    /** Returns false if there is no room for the file. */
    synchronized boolean add(FileUse use, long nowNanos) {
        if (files.size() >= MAX_FILES) {
            return false;
        }
        files.put(use, new Times(nowNanos, nowNanos));
        return true;
    }

    synchronized boolean isEmpty() {
        return files.isEmpty();
    }

    /** Drops all files. Their programs add them again with their next reads and writes. */
    synchronized void clear() {
        files.keySet().forEach(FileUse::close);
        files.clear();
    }

    /** Drops the files that are closed or idle, and returns the others, after those that operations wait for. */
    synchronized List<SpaceDemand.Use> list(List<Waiting> waiting, long nowNanos) {
        Set<SpaceDemand.Use> uses = new LinkedHashSet<>();
        for (Waiting wait : waiting) {
            uses.add(new SpaceDemand.Use(
                    wait.ino(),
                    wait.ops() == OfflineWaits.READ ? DataContext.startOf(wait.block()) : SpaceDemand.Use.WRITTEN));
        }
        Set<Long> awaited = waiting.stream().map(Waiting::ino).collect(Collectors.toSet());
        files.replaceAll(
                (use, times) -> use.takeActivity() || awaited.contains(use.now().ino())
                        ? new Times(times.addedNanos, nowNanos)
                        : times);
        files.forEach((use, times) -> {
            if (nowNanos - times.activeNanos >= IDLE_NANOS) {
                use.close();
            }
        });
        files.keySet().removeIf(FileUse::isClosed);
        files.keySet().forEach(use -> uses.add(use.now()));
        Map<Long, Boolean> young = new HashMap<>();
        files.forEach((use, times) ->
                young.merge(use.now().ino(), nowNanos - times.addedNanos < YOUNG_NANOS, Boolean::logicalAnd));
        return uses.stream()
                .filter(use -> !use.isWritten() || !young.getOrDefault(use.ino(), false))
                .toList();
    }
}
