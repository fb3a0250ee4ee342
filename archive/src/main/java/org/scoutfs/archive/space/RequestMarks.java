package org.scoutfs.archive.space;

import java.util.ArrayList;
import java.util.Collection;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import org.scoutfs.archive.Event;
import org.scoutfs.archive.rules.FileReview;
import org.scoutfs.archive.rules.RuledFile;
import org.scoutfs.archive.volume.Volume;
import org.scoutfs.archive.volume.VolumeFile;
import org.scoutfs.bulk.AttributeChange;
import org.scoutfs.bulk.FileFacts;
import org.scoutfs.error.FsException;
import org.scoutfs.format.FailureMark;
import org.scoutfs.format.IndexMark;

/** Ends the stage requests for files, of all users who have asked for them. */
record RequestMarks(Staging staging) {
    /** Returns a user who has asked to stage or to release a file; {@link Event#NOBODY} if there is none. */
    static long asker(FileFacts file, IndexMark.Kind kind) {
        for (IndexMark mark : file.marks(kind)) {
            if (mark.high() != 0
                    || mark.low() != (kind == IndexMark.Kind.STAGE ? LoadRequests.NO_PROGRAM : IndexMark.FOR_COPY)) {
                return mark.high();
            }
        }
        return Event.NOBODY;
    }

    /**
     * Ends the requests for those of the given files that are online or have failed. A failed file gets its failure
     * mark first, and an online file gets its marks in the same call to the mount.
     *
     * @return the files whose requests remain
     */
    Set<Long> end(Collection<Long> inos, Map<Long, FailureMark> failures) throws FsException {
        Set<Long> stay = new HashSet<>();
        if (inos.isEmpty()) {
            return stay;
        }
        // Sync first: a crash of the mount's daemon can leave staged contents offline again, without an error.
        staging.volume.sync();
        List<AttributeChange> failed = new ArrayList<>();
        List<AttributeChange> changes = new ArrayList<>();
        long now = staging.context().nowSeconds();
        for (RuledFile ruled : staging.files()
                .book()
                .find(List.copyOf(inos), (ino, _) -> stay.add(ino))
                .inodes()) {
            FileFacts file = ruled.facts();
            if (file.stat().isRegular() && !OfflineFile.isOffline(file)) {
                changes.addAll(FileReview.afterStage(ruled, staging.stores.all(), now));
            }
            List<IndexMark> marks = file.marks(IndexMark.Kind.STAGE);
            FailureMark failure = failures.get(file.ino());
            long awaited = LoadRequests.awaitedByte(file.attribute(LoadRequests.AWAITED_BYTE));
            if (!marks.isEmpty() && lacksContents(file, 0, file.stat().size())) {
                if (failure != null) {
                    failed.add(new AttributeChange(file.ino(), FailureMark.NAME, failure.value()));
                } else if (awaited >= 0 && !lacksContents(file, awaited, awaited + VolumeFile.BLOCK)) {
                    // End only the program's request: it has got its part, and asks again for the next one.
                    marks = marks.stream()
                            .filter(mark -> mark.low() == LoadRequests.PROGRAM)
                            .toList();
                } else {
                    stay.add(file.ino());
                }
            }
            marks.forEach(mark -> changes.add(AttributeChange.remove(file.ino(), mark)));
            if (awaited >= 0) {
                changes.add(AttributeChange.remove(file.ino(), LoadRequests.AWAITED_BYTE));
            }
        }
        staging.indexes.change(failed, (ino, _) -> stay.add(ino));
        changes.removeIf(change -> stay.contains(change.ino()));
        staging.indexes.change(changes, (ino, _) -> stay.add(ino));
        return stay;
    }

    /** Whether a range of a file has offline contents. Offline blocks beyond the end of the file do not count. */
    private boolean lacksContents(FileFacts facts, long from, long to) {
        if (!OfflineFile.isOffline(facts)) {
            return false;
        }
        try (VolumeFile file = staging.volume.open(facts.ino(), Volume.Access.READ)) {
            return !file.offline(from, to).isEmpty();
        } catch (FsException e) {
            return true;
        }
    }
}
