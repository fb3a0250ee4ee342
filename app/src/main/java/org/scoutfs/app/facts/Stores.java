package org.scoutfs.app.facts;

import java.io.IOException;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.Callable;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;
import org.scoutfs.archive.status.ArchiveBacklog;
import org.scoutfs.archive.status.ArchiveProgress;
import org.scoutfs.archive.store.Storages;
import org.scoutfs.common.Questions;
import org.scoutfs.common.mounts.MountFacts;
import org.scoutfs.error.FsException;

/** Looks at archive stores, again and again if need be. All threads. */
public final class Stores {
    /** An answer that took longer than its caller could wait is good for the next one, unless it is as old as this. */
    private static final long LATE_NANOS = TimeUnit.SECONDS.toNanos(60);

    private final List<String> names;
    private final long patienceMs;
    private final long restNanos;
    private final Questions<Optional<ArchiveProgress>> questions = new Questions<>();
    private final Map<String, Backlog> known = new ConcurrentHashMap<>();
    private final Map<String, Boolean> forbidden = new ConcurrentHashMap<>();

    private record Backlog(@Nullable ArchiveBacklog found, long nanos) {}

    /**
     * @param names directories, or {@code s3://BUCKET/PREFIX}
     * @param patienceMs how long stores and volumes have for their answers
     * @param restMs between two looks at what a store lacks, which open some hundred files
     */
    public Stores(List<String> names, long patienceMs, long restMs) {
        this.names = names.stream().map(Storages::shown).distinct().toList();
        this.patienceMs = patienceMs;
        this.restNanos = TimeUnit.MILLISECONDS.toNanos(restMs);
    }

    /** @param mounts of this host */
    public List<StoreFacts> look(List<MountFacts> mounts) throws InterruptedException {
        Map<Long, String> mountPoints = new HashMap<>();
        mounts.stream()
                .filter(MountFacts::isUp)
                .forEach(mount -> mountPoints.put(Long.parseUnsignedLong(mount.fsid(), 16), mount.mountPoint()));
        Map<String, Callable<Optional<ArchiveProgress>>> asked = new LinkedHashMap<>();
        for (String path : names) {
            asked.put(path, () -> {
                forbidden.put(path, Storages.isForbidden(path));
                return answer(() -> ArchiveProgress.of(path));
            });
            if (age(path) >= restNanos) {
                // Apart from the others: these are asked of volumes, which may not answer.
                asked.put("backlog of " + path, () -> {
                    ArchiveBacklog found =
                            answer(() -> ArchiveBacklog.of(path, mountPoints)).orElse(null);
                    known.put(path, new Backlog(found, System.nanoTime()));
                    return Optional.empty();
                });
            }
        }
        Map<String, Optional<ArchiveProgress>> answers = questions.ask(asked, patienceMs);
        List<StoreFacts> found = new ArrayList<>();
        for (String path : names) {
            ArchiveProgress progress =
                    answers.getOrDefault(path, Optional.empty()).orElse(null);
            Backlog backlog = age(path) > restNanos + LATE_NANOS ? null : known.get(path);
            found.add(new StoreFacts(
                    path, progress, backlog == null ? null : backlog.found, forbidden.getOrDefault(path, false)));
        }
        return found;
    }

    /** Of what is known. */
    private long age(String path) {
        Backlog backlog = known.get(path);
        return backlog == null ? Long.MAX_VALUE : System.nanoTime() - backlog.nanos;
    }

    private interface Question<T> {
        T ask() throws FsException, IOException;
    }

    /** Empty if it cannot be had; 'scoutfs archive status' says why. */
    private static <T> Optional<T> answer(Question<T> question) {
        try {
            return Optional.of(question.ask());
        } catch (FsException | IOException e) {
            return Optional.empty();
        }
    }
}
