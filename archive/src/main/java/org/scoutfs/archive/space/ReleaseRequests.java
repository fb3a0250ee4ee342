package org.scoutfs.archive.space;

import java.io.IOException;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.List;
import org.jspecify.annotations.Nullable;
import org.scoutfs.archive.rules.FileStatus;
import org.scoutfs.archive.rules.RuleBook;
import org.scoutfs.archive.store.GivenSum;
import org.scoutfs.archive.volume.VolumeIndexes.Marked;
import org.scoutfs.bulk.AttributeChange;
import org.scoutfs.error.FsException;
import org.scoutfs.format.FailureMark;
import org.scoutfs.format.IndexMark;

/**
 * Releases the files that users have requested to release. Users take turns, a batch at a time. A request waits until
 * its file is archived. Not thread-safe.
 */
public final class ReleaseRequests {
    private static final int BATCH = 1024;

    private final Releaser releaser;
    private final RuleBook book;

    /** The next index entry of each user in this round. Users who are not listed have finished the round. */
    private final Deque<Marked> round = new ArrayDeque<>();

    public ReleaseRequests(Releaser releaser, RuleBook book) {
        this.releaser = releaser;
        this.book = book;
    }

    /** Finds the users who have release requests, and adds those that are missing to the users who take turns. */
    public void poll() throws FsException {
        for (long uid = 0; uid <= IndexMark.MAX_NUMBER; uid++) {
            List<Marked> found = book.indexes().marked(Marked.first(IndexMark.Kind.RELEASE, uid), 1);
            if (found.isEmpty()) {
                return;
            }
            long user = found.getFirst().mark().high();
            if (round.stream().noneMatch(next -> next.mark().high() == user)) {
                round.add(found.getFirst());
            }
            uid = user;
        }
    }

    public boolean isInRound() {
        return !round.isEmpty();
    }

    /** Serves a batch of the next user. */
    public void serve() throws FsException, IOException {
        Marked first = round.remove();
        List<Marked> batch = book.indexes().marked(first, BATCH).stream()
                .filter(entry -> entry.mark().high() == first.mark().high())
                .toList();
        if (batch.size() == BATCH) {
            round.add(batch.getLast().next());
        }
        List<FileStatus> files = releaser
                .statuses()
                .read(batch.stream().map(Marked::ino).distinct().toList())
                .stream()
                .filter(file -> !file.facts().marks(IndexMark.Kind.RELEASE).isEmpty())
                .toList();
        List<Releaser.Result> results = releaser.releaseAll(files, _ -> 0, Long.MAX_VALUE);
        List<AttributeChange> changes = new ArrayList<>();
        for (int i = 0; i < results.size(); i++) {
            FileStatus file = files.get(i);
            Releaser.Outcome outcome = results.get(i).outcome();
            FailureMark failure = failure(file, outcome);
            // The agent requests a release along with the staging of a file that it only wants to copy.
            boolean own = file.facts().marks(IndexMark.Kind.RELEASE).stream()
                    .allMatch(mark -> mark.low() == IndexMark.FOR_COPY);
            if (own && !file.facts().marks(IndexMark.Kind.STAGE).isEmpty()) {
                continue;
            }
            if (failure != null && !own) {
                changes.add(new AttributeChange(file.ino(), FailureMark.NAME, failure.value()));
            }
            // A release ends the requests itself. If it leaves one, the next round ends it.
            if (failure != null || outcome == Releaser.Outcome.NOTHING) {
                file.facts()
                        .marks(IndexMark.Kind.RELEASE)
                        .forEach(mark -> changes.add(AttributeChange.remove(file.ino(), mark)));
            }
        }
        book.indexes().change(changes, book::reportFailure);
    }

    /** Returns the failure mark that ends a request; null if the request is done, or keeps waiting. */
    private static @Nullable FailureMark failure(FileStatus file, Releaser.Outcome outcome) {
        return switch (outcome) {
            case NEVER -> FailureMark.NEVER_RELEASED;
            case PINNED -> FailureMark.PINNED;
            case EXECUTED -> FailureMark.IN_USE;
            case WRONG_SUM -> FailureMark.WRONG_SUM;
            case TOO_FEW_COPIES -> FailureMark.TOO_FEW_COPIES;
            case REFUSED -> FailureMark.RELEASE_REFUSED;
            case NOT_ARCHIVED -> file.facts().attribute(GivenSum.WRONG_MARK) == null ? null : FailureMark.WRONG_SUM;
            case RELEASED, NOTHING, KEPT, CHANGED, STORE_DOWN, NOT_READ_BACK -> null;
        };
    }
}
