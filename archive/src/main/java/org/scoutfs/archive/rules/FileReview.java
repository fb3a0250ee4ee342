package org.scoutfs.archive.rules;

import java.util.ArrayList;
import java.util.EnumSet;
import java.util.List;
import java.util.Set;
import java.util.concurrent.TimeUnit;
import org.scoutfs.archive.store.ArchiveRecord;
import org.scoutfs.archive.store.ArchiveStore;
import org.scoutfs.archive.store.DamagedCopies;
import org.scoutfs.bulk.AttributeChange;
import org.scoutfs.bulk.FileFacts;
import org.scoutfs.format.FailureMark;
import org.scoutfs.format.IndexMark;
import org.scoutfs.format.IndexMark.Kind;
import org.scoutfs.format.Marks;

/** Computes the changes that bring the marks of one regular file up to date. There are none if the marks are right. */
public final class FileReview {
    /**
     * The name of the mark that says that a stage request was already set for the file's {@link GatewayFlags#STAGING}
     * flag, by which the S3 gateway asks for staging.
     */
    private static final String FLAG_TAKEN = Marks.PLAIN + "flag_taken";

    /** The longest time from setting a record to the review of its file, while the review is up to date. */
    private static final long LAG_SECONDS = 60;

    /** How long a file stays pinned after it was staged for the S3 gateway (versitygw). */
    private static final long RESTORED_SECONDS = TimeUnit.DAYS.toSeconds(1);

    private static final Set<FailureMark> STAGE_FAILURES =
            EnumSet.of(FailureMark.LOST, FailureMark.TOO_LARGE, FailureMark.STAGE_REFUSED);

    private final RuledFile file;
    private final FileFacts facts;
    private final long now;
    private final List<AttributeChange> changes = new ArrayList<>();

    FileReview(RuledFile file, long now) {
        this.file = file;
        this.facts = file.facts();
        this.now = now;
    }

    private List<ArchiveRecord> copies() {
        return ArchiveRecord.copies(facts);
    }

    /** Whether the file will have a mark that depends on its rule once the changes are applied. */
    boolean dependsOnRule() {
        return isCandidate() || !facts.marks(Kind.EXCLUDED).isEmpty();
    }

    private boolean isCandidate() {
        return facts.stat().onlineBlocks() > 0 && !copies().isEmpty();
    }

    /** Whether the file has no copy, and its rule gives it none. */
    private boolean isInNoStore() {
        return (!file.rule().archives() || file.rule().lacksStore()) && copies().isEmpty();
    }

    /**
     * Returns the changes of the file's marks.
     *
     * @param currentSeconds see {@link ReviewPosition#currentSeconds}
     */
    List<AttributeChange> changes(List<ArchiveStore> stores, long currentSeconds) {
        followRecords(stores, currentSeconds);
        changes.addAll(ContentSums.offline(facts, facts.stat().offlineBlocks()));
        changes.addAll(ContentSums.excluded(facts, isInNoStore() ? facts.stat().onlineBlocks() : 0));
        followGateway();
        stagePinned();
        return changes;
    }

    /**
     * Returns the changes of marks that a new record causes. The process that sets the record also makes these, so that
     * the file changes once, and the catalog reads it once. The review corrects them if the file or its rule has
     * changed meanwhile.
     *
     * @param file has the new record already
     */
    public static List<AttributeChange> afterCopy(RuledFile file, List<ArchiveStore> stores, long now) {
        FileReview review = new FileReview(file, now);
        review.followRecords(stores, 0);
        return review.changes;
    }

    /** Returns the changes of marks for a file that was just staged, like {@link #afterCopy}. It counts as used now. */
    public static List<AttributeChange> afterStage(RuledFile file, List<ArchiveStore> stores, long now) {
        FileReview review = new FileReview(file, now);
        review.followRecords(stores, Long.MAX_VALUE);
        review.changes.addAll(
                ContentSums.offline(file.facts(), file.facts().stat().offlineBlocks()));
        return review.changes;
    }

    private void followRecords(List<ArchiveStore> stores, long currentSeconds) {
        replace(facts.marks(Kind.ONLINE), isCandidate() ? List.of(onlineMark(stores, currentSeconds)) : List.of());
        replace(facts.marks(Kind.EXCLUDED), exclusions());
    }

    /**
     * Adds the changes that replace the present marks by the wanted ones. New marks are added first, so that a crash in
     * between leaves the file in an index twice, and not missing.
     */
    private void replace(List<IndexMark> present, List<IndexMark> wanted) {
        for (IndexMark mark : wanted) {
            if (!present.contains(mark)) {
                changes.add(AttributeChange.add(file.ino(), mark));
            }
        }
        for (IndexMark mark : present) {
            if (!wanted.contains(mark)) {
                changes.add(AttributeChange.remove(file.ino(), mark));
            }
        }
    }

    /**
     * Returns the mark that should list the file in the index of online files, with its time of last use. Staging
     * leaves no timestamp, but a file that should have been marked long ago must have been offline until now, and
     * counts as used now.
     */
    private IndexMark onlineMark(List<ArchiveStore> stores, long currentSeconds) {
        long ageClass = AgeClass.of(file, now);
        List<IndexMark> before = facts.marks(Kind.ONLINE);
        boolean staged = before.isEmpty()
                ? ageClass != AgeClass.STUB
                        && (facts.stat().offlineBlocks() > 0 || archivedSeconds() < currentSeconds - LAG_SECONDS)
                : before.getFirst().high() == AgeClass.STUB && ageClass != AgeClass.STUB;
        return new IndexMark(Kind.ONLINE, ageClass, staged ? now : file.lastUse(stores, now));
    }

    private long archivedSeconds() {
        long latest = 0;
        for (ArchiveRecord copy : copies()) {
            latest = Math.max(latest, copy.archivedSeconds());
        }
        return latest;
    }

    /**
     * Returns the marks that the file should keep to show that a rule has excluded it from a store, updated for its
     * present rule. Only the archiver of a store and repack create such marks. This needs no open store, because the
     * store may be unavailable.
     */
    private List<IndexMark> exclusions() {
        Set<Long> named = file.rule().stores();
        List<IndexMark> wanted = new ArrayList<>();
        for (IndexMark mark : facts.marks(Kind.EXCLUDED)) {
            boolean due = named == null || named.stream().anyMatch(store -> Exclusion.isOf(mark, store));
            boolean copied = facts.stat().size() == 0
                    || copies().stream()
                            .anyMatch(
                                    copy -> Exclusion.isOf(mark, copy.store()) && !DamagedCopies.isMarked(facts, copy));
            if (!due || !copied) {
                wanted.add(Exclusion.mark(mark.low(), due));
            }
        }
        return wanted;
    }

    private void followGateway() {
        long flags = GatewayFlags.of(facts);
        boolean taken = facts.attribute(FLAG_TAKEN) != null;
        if ((flags & GatewayFlags.STAGING) != 0) {
            boolean offline = facts.stat().offlineBlocks() > 0;
            if (offline && !facts.marks(Kind.STAGE).isEmpty() && taken) {
                return;
            }
            if (offline && !(taken && hasFailed())) {
                changes.add(AttributeChange.remove(file.ino(), FailureMark.NAME));
                requestStage(Integer.toUnsignedLong(facts.stat().uid()));
                changes.add(new AttributeChange(file.ino(), FLAG_TAKEN, ""));
                return;
            }
            long next = flags & ~(GatewayFlags.STAGING | GatewayFlags.STAGE_FAILED)
                    | (offline ? GatewayFlags.STAGE_FAILED : 0);
            if (!offline) {
                pinRestored();
            }
            changes.add(new AttributeChange(file.ino(), FileFacts.GATEWAY_FLAGS, Long.toUnsignedString(next)));
        }
        if (taken) {
            changes.add(AttributeChange.remove(file.ino(), FLAG_TAKEN));
        }
    }

    /**
     * Pins a file that was staged for the S3 gateway, because the gateway's client fetches the file only at its next
     * poll. The pin counts towards the owner's limit.
     */
    private void pinRestored() {
        long uid = Integer.toUnsignedLong(facts.stat().uid());
        if (file.pinnedUntil() < now + RESTORED_SECONDS) {
            replace(
                    facts.marks(Kind.PIN).stream()
                            .filter(pin -> pin.low() == uid)
                            .toList(),
                    List.of(new IndexMark(Kind.PIN, now + RESTORED_SECONDS, uid)));
        }
    }

    /**
     * Requests staging for a pinned file that is offline. It was released just as it was pinned, or by another program.
     */
    private void stagePinned() {
        if (file.pinnedUntil() > now
                && facts.stat().offlineBlocks() > 0
                && facts.marks(Kind.STAGE).isEmpty()
                && !hasFailed()) {
            requestStage(facts.marks(Kind.PIN).getLast().low());
        }
    }

    private boolean hasFailed() {
        return STAGE_FAILURES.contains(FailureMark.parse(facts.attribute(FailureMark.NAME)));
    }

    private void requestStage(long uid) {
        changes.add(AttributeChange.add(file.ino(), new IndexMark(Kind.STAGE, uid, archivedSeconds())));
    }
}
