package org.scoutfs.server;

import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import org.scoutfs.counter.Counter;
import org.scoutfs.counter.Counters;
import org.scoutfs.counter.Triggers;
import org.scoutfs.error.Errno;
import org.scoutfs.error.FsException;
import org.scoutfs.format.DataAllocZones;
import org.scoutfs.format.Key;
import org.scoutfs.format.Keys;
import org.scoutfs.format.LogMergeRange;
import org.scoutfs.format.LogMergeStatus;
import org.scoutfs.format.LogTrees;
import org.scoutfs.format.wire.Command;
import org.scoutfs.format.wire.Payloads;

/**
 * Decides when log trees get no more items, and starts a log merge when all trees of all mounts are final
 * (spec/engine/log-merge.md#finalizing-log-trees).
 *
 * <p>A merge may only take in trees whose items are all older than whatever is written from then on: with one quiet
 * mount's old item left out, a deletion that was merged before it would be undone when it is merged later. Hence trees
 * are not finalized one by one: as soon as one is final all mounts follow at their next GET_LOG_TREES, and are asked to
 * come by soon.
 *
 * <p>All methods: the volume's lock is kept, a commit is held.
 */
final class LogFinalizer {
    static final String TRIGGER_FORCE_FINALIZE = "log_merge_force_finalize_ours";
    static final String TRIGGER_SKIP_FINALIZE = "reclaim_skip_finalize";

    private static final System.Logger LOG = System.getLogger(LogFinalizer.class.getName());
    /** A tree that is taller is merged. */
    private static final int TALL = 2;

    /** What {@link #finalizeAndStart} came to. */
    enum Outcome {
        /** The caller goes on with the tree it has. */
        UNCHANGED,
        /** The caller's tree is final; it goes on with a new one. */
        FINALIZED,
        /** There is more to do in another commit. */
        AGAIN,
        /** Other mounts are still to finalize theirs. */
        WAIT
    }

    private record Survey(boolean sawFinalized, List<LogTrees> othersActive, List<LogTrees> orphans) {
        boolean isQuiet() {
            return !sawFinalized && orphans.isEmpty();
        }
    }

    private final ServerVolume volume;
    private final ServerItems items;
    private final LogTreesDrain drain;
    private final Peers peers;
    private final Triggers triggers;
    private final Counter mergeStart;
    private final Counter waitTimeout;
    private final Counter noFinalized;
    private final Counter reclaimedOpen;

    /**
     * Mounts whose transaction is not younger than this were asked to commit it (race R51). Under the volume's lock.
     */
    private long syncSentSeq;

    /** But these could not be asked: they had not come to this server yet. Under the volume's lock. */
    private Set<Long> unasked = Set.of();

    /**
     * {@link #keyChanges} at the last survey, if that found no final tree and no orphan and no tree was finalized
     * since; else -1. It saves each commit of each mount a look at the trees of all others. Under the volume's lock.
     */
    private long quietAt = -1;

    LogFinalizer(ServerContext context, LogTreesDrain drain, Peers peers, Counters counters, Triggers triggers) {
        this.volume = context.volume();
        this.items = context.items();
        this.drain = drain;
        this.peers = peers;
        this.triggers = triggers;
        this.mergeStart = counters.get("log_merge_start");
        this.waitTimeout = counters.get("log_merge_wait_timeout");
        this.noFinalized = counters.get("log_merge_no_finalized");
        this.reclaimedOpen = counters.get("reclaimed_open_logs");
    }

    /**
     * Whether {@link #finalizeAndStart} would leave everything as it is; {@code ours} is the caller's last tree, stored
     * and not final.
     */
    boolean hasNothingToDo(LogTrees ours) throws FsException {
        if (items.mergeStatus() != null) {
            return true;
        }
        return !mayWant(ours) && (isKnownQuiet() || survey(ours.rid()).isQuiet());
    }

    private boolean mayWant(LogTrees ours) {
        return isDue(ours) || triggers.isArmed(TRIGGER_FORCE_FINALIZE);
    }

    private boolean isKnownQuiet() {
        return quietAt == keyChanges();
    }

    /** Grows when a log tree or a mount comes or goes. */
    private long keyChanges() {
        return items.logTrees.keyChanges() + items.mountedClients.keyChanges();
    }

    private static boolean isDue(LogTrees ours) {
        return ours.itemRoot().height() > TALL || ours.metaAvail().isLow();
    }

    /**
     * Finalizes the caller's tree if it is time for that, and starts a merge if it was the last.
     *
     * @param ours the caller's last tree, with no open transaction
     * @param stored whether it is in the tree of log trees
     * @param late whether the caller has waited long enough for others
     */
    Outcome finalizeAndStart(LogTrees ours, boolean stored, boolean late) throws FsException {
        if (items.mergeStatus() != null) {
            return Outcome.UNCHANGED;
        }
        if (isKnownQuiet() && !mayWant(ours)) {
            noFinalized.increment();
            return Outcome.UNCHANGED;
        }
        Survey survey = survey(ours.rid());
        if (!survey.orphans.isEmpty()) {
            LogTrees orphan = survey.orphans.getFirst();
            LOG.log(
                    System.Logger.Level.ERROR,
                    "reclaiming orphan log trees for rid {0} nr {1}",
                    "%016x".formatted(orphan.rid()),
                    Long.toUnsignedString(orphan.nr()));
            finalizeStep(orphan, true);
            return Outcome.AGAIN;
        }
        boolean want = stored && (isDue(ours) || triggers.fire(TRIGGER_FORCE_FINALIZE));
        if (!want && !survey.sawFinalized) {
            noFinalized.increment();
            return Outcome.UNCHANGED;
        }
        if (!want && survey.othersActive.stream().anyMatch(other -> peers.isUnfit(other.rid()))) {
            // No merge can start until that mount is back or fenced, and each commit would wait for it in vain.
            return Outcome.UNCHANGED;
        }
        askToSync(survey.othersActive);
        if (stored && !finalizeStep(ours, false)) {
            return Outcome.AGAIN;
        }
        if (survey.othersActive.isEmpty()) {
            startMerge();
        } else if (!late) {
            return Outcome.WAIT;
        } else {
            waitTimeout.increment();
        }
        return stored ? Outcome.FINALIZED : Outcome.UNCHANGED;
    }

    /**
     * One step of finalizing the open tree of a mount that is gone, fenced or after its farewell; whether it is done.
     */
    boolean reclaim(long rid) throws FsException {
        LogTrees last = items.lastLogTrees(rid);
        return last == null || last.isFinalized() || finalizeStep(last, true);
    }

    private boolean finalizeStep(LogTrees trees, boolean gone) throws FsException {
        quietAt = -1;
        items.logTrees.dirty(trees.key());
        LogTrees.Builder next = trees.toBuilder();
        boolean done = false;
        try {
            if (gone) {
                // What the mount did since its last commit is lost: all it refers to is in the lists that are taken
                // back.
                next.commitTransSeq(trees.getTransSeq()).dataAllocZoneBlocks(0).dataAllocZones(DataAllocZones.EMPTY);
            }
            done = drain.all(trees, next);
            if (done && !(gone && triggers.fire(TRIGGER_SKIP_FINALIZE))) {
                next.flags(trees.flags() | LogTrees.FLAG_FINALIZED).finalizeSeq(volume.nextSeq());
            }
        } finally {
            items.logTrees.update(trees.key(), next.build());
        }
        if (done && gone) {
            reclaimedOpen.increment();
        }
        return done;
    }

    /** Looks at the last tree of each mount. The caller, {@code rid}, is mounted. */
    private Survey survey(long rid) throws FsException {
        List<LogTrees> othersActive = new ArrayList<>();
        List<LogTrees> orphans = new ArrayList<>();
        boolean sawFinalized = false;
        for (LogTrees last : items.lastLogTreesOfAll()) {
            if (last.isFinalized()) {
                sawFinalized = true;
            } else if (last.rid() != rid) {
                (items.isMounted(last.rid()) ? othersActive : orphans).add(last);
            }
        }
        Survey survey = new Survey(sawFinalized, othersActive, orphans);
        quietAt = survey.isQuiet() ? keyChanges() : -1;
        return survey;
    }

    private void askToSync(List<LogTrees> active) throws FsException {
        Set<Long> absent = new HashSet<>();
        for (LogTrees trees : active) {
            if (Long.compareUnsigned(trees.getTransSeq(), syncSentSeq) > 0 || unasked.contains(trees.rid())) {
                try {
                    peers.request(trees.rid(), Command.SYNC_LOG_TREES, Payloads.EMPTY);
                } catch (FsException e) {
                    if (e.errno() != Errno.ENOTCONN) {
                        throw e;
                    }
                    absent.add(trees.rid());
                }
            }
        }
        unasked = absent;
        if (!active.isEmpty()) {
            syncSentSeq = volume.seq();
        }
    }

    private void startMerge() throws FsException {
        // The range first: a range without a status is no merge, a status without ranges would end at once with nothing
        // merged.
        items.mergeRanges.put(Keys.mergeRange(Key.ZERO), LogMergeRange.ALL);
        items.insertMergeStatus(new LogMergeStatus(Key.ZERO, 0, 0, volume.nextSeq()));
        mergeStart.increment();
        LOG.log(System.Logger.Level.INFO, "log merge started");
    }
}
