package org.scoutfs.archive.space;

import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import org.jspecify.annotations.Nullable;
import org.scoutfs.archive.hosts.ArchiveContext;
import org.scoutfs.archive.rules.FileReview;
import org.scoutfs.archive.rules.RuledFile;
import org.scoutfs.bulk.AttributeChange;
import org.scoutfs.bulk.FileFacts;
import org.scoutfs.bulk.StagedFile;
import org.scoutfs.error.FsException;
import org.scoutfs.format.IndexMark;

/**
 * Updates the marks of small files, and ends their stage requests, in the call that stages them. This optimization
 * saves each file one change and one read of its facts, which is a quarter of the time ({@code bench/run archive
 * local}). Thread-safe.
 *
 * <p>The mount changes the marks after the contents, so a crash that loses the contents leaves the request. The next
 * pass through the index ends a request that has stayed, and the review corrects the marks of a file that has changed
 * since they were planned.
 */
final class PlannedMarks {
    private final ArchiveContext context;

    /** The changes for each file. The list is empty once the mount has got them. */
    private final Map<Long, List<Change>> planned = new ConcurrentHashMap<>();

    /** Neighbours mostly get the same changes, and share one list while they wait. */
    private volatile List<Change> lastPlanned = List.of();

    /** An {@link AttributeChange} for any file. */
    private record Change(String name, @Nullable String value) {
        Change usedAt(long seconds) {
            IndexMark online = value == null ? null : IndexMark.Kind.ONLINE.parse(name);
            return online == null || online.low() >= seconds
                    ? this
                    : new Change(new IndexMark(online.kind(), online.high(), seconds).name(), value);
        }
    }

    PlannedMarks(ArchiveContext context) {
        this.context = context;
    }

    /** Plans the marks of a file that is small and wholly offline. {@link #forget} must follow. */
    void plan(RuledFile file) {
        FileFacts facts = file.facts();
        if (facts.attribute(LoadRequests.AWAITED_BYTE) == null) {
            List<Change> changes = new ArrayList<>();
            FileReview.afterStage(
                            new RuledFile(facts.staged(), file.rule()),
                            context.stores().all(),
                            context.nowSeconds())
                    .forEach(change -> changes.add(new Change(change.name(), change.value())));
            facts.marks(IndexMark.Kind.STAGE).forEach(mark -> changes.add(new Change(mark.name(), null)));
            List<Change> last = lastPlanned;
            List<Change> shared = changes.equals(last) ? last : changes;
            lastPlanned = shared;
            planned.put(file.ino(), shared);
        }
    }

    /**
     * Stages files, with their planned marks. Returns the files that were staged.
     *
     * @param useSeconds the Unix time of their last use. With any other time, the review would change the files again
     */
    Set<Long> stage(List<StagedFile> files, long useSeconds) throws FsException {
        List<AttributeChange> marks = new ArrayList<>();
        Map<Change, Change> dated = new HashMap<>();
        for (StagedFile file : files) {
            for (Change change : planned.getOrDefault(file.ino(), List.of())) {
                Change now = dated.computeIfAbsent(change, _ -> change.usedAt(useSeconds));
                marks.add(new AttributeChange(file.ino(), now.name, now.value));
            }
        }
        Set<Long> done = context.volume().stageAndMark(files, marks);
        done.forEach(ino -> planned.replace(ino, List.of()));
        return done;
    }

    /** Forgets a file, and returns whether it was staged with its marks. */
    boolean forget(long ino) {
        List<Change> left = planned.remove(ino);
        return left != null && left.isEmpty();
    }
}
