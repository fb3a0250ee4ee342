package org.scoutfs.archive.space;

import java.io.IOException;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;
import org.scoutfs.archive.AgentCount;
import org.scoutfs.archive.AgentLog;
import org.scoutfs.archive.ArchiveTrouble;
import org.scoutfs.archive.backend.RejectedObjectException;
import org.scoutfs.archive.hosts.ArchiveContext;
import org.scoutfs.archive.rules.FileStatus;
import org.scoutfs.archive.rules.RuleBook;
import org.scoutfs.archive.store.ArchiveRecord;
import org.scoutfs.archive.store.Copy;
import org.scoutfs.archive.store.DamagedCopies;
import org.scoutfs.archive.volume.Volume;
import org.scoutfs.archive.volume.VolumeFile;
import org.scoutfs.archive.volume.VolumeIndexes;
import org.scoutfs.error.FsException;

/** Reports the files whose release is refused, and remembers them, so that a bad copy is not read again and again. */
final class Refusals {
    /** How long the copies of a refused file are not checked again, unless the file gets new records. */
    private static final long REFUSED_NANOS = TimeUnit.HOURS.toNanos(6);

    private static final int MAX_REFUSED = 10_000;

    private final ArchiveContext context;
    private final Volume volume;
    private final AgentLog log;
    private final Map<Long, Refusal> refused = new HashMap<>();

    /**
     * A remembered refusal.
     *
     * @param untrusted the copy whose medium is suspect, if that was the reason; the refusal ends when the medium is
     *     trusted again, although no record changes
     * @param marked whether the file got a mark of damage; the refusal ends when a verification removes that
     */
    private record Refusal(
            List<ArchiveRecord> records,
            long nanos,
            @Nullable Copy untrusted,
            boolean marked) {}

    Refusals(ArchiveContext context) {
        this.context = context;
        this.volume = context.volume();
        this.log = context.log();
    }

    /** Whether a file was refused lately, and nothing has changed since. */
    boolean holdsFor(FileStatus file) {
        Refusal before = refused.get(file.ino());
        if (before != null
                && before.records.equals(ArchiveRecord.copies(file.facts()))
                && context.clock().nanoTime() - before.nanos < REFUSED_NANOS
                && (!before.marked || DamagedCopies.isAnyMarked(file.facts()))
                && !isLifted(before)) {
            return true;
        }
        refused.remove(file.ino());
        return false;
    }

    /**
     * Remembers that the release of a file was refused.
     *
     * @param bad the copy that has failed its check; null if the file differs from its copies
     */
    void remember(FileStatus file, @Nullable Copy bad) {
        if (refused.size() < MAX_REFUSED) {
            refused.put(
                    file.ino(),
                    new Refusal(
                            ArchiveRecord.copies(file.facts()),
                            context.clock().nanoTime(),
                            bad == null || !(failureOfTrust(bad) instanceof RejectedObjectException) ? null : bad,
                            bad != null && isMarkedNow(file.ino())));
        }
    }

    private boolean isMarkedNow(long ino) {
        try {
            VolumeIndexes indexes = volume.indexes();
            return indexes != null
                    && indexes.facts(List.of(ino), false, (_, _) -> {}).stream().anyMatch(DamagedCopies::isAnyMarked);
        } catch (FsException e) {
            return false;
        }
    }

    private boolean isLifted(Refusal refusal) {
        return refusal.untrusted != null && failureOfTrust(refusal.untrusted) == null;
    }

    private @Nullable IOException failureOfTrust(Copy copy) {
        try {
            context.stores().callBriefly(copy.store(), () -> {
                copy.store().requireTrusted(copy.location());
                return true;
            });
            return null;
        } catch (IOException e) {
            return e;
        }
    }

    /**
     * Counts and logs that a file is not released, and returns its result.
     *
     * @param report whether to list the file among the agent's troubles; false if the store already has a note of the
     *     damage
     */
    Releaser.Result refuse(long ino, String why, boolean report) {
        String name = volume.name(ino);
        log.count(AgentCount.RELEASES_REFUSED, 1);
        log.problem(name + " is not released: " + why);
        if (report) {
            log.troubles().report(ArchiveTrouble.RELEASING, ino, name + ": " + why);
        }
        return Releaser.Result.of(Releaser.Outcome.REFUSED);
    }

    /** Withdraws the reports of files that were refused and are gone, changed or released. */
    void removeObsolete() {
        for (long ino : log.troubles().of(ArchiveTrouble.RELEASING)) {
            if (ino != RuleBook.TROUBLE && isObsolete(ino)) {
                refused.remove(ino);
                log.troubles().clear(ArchiveTrouble.RELEASING, ino);
            }
        }
    }

    private boolean isObsolete(long ino) {
        try (VolumeFile file = volume.open(ino, Volume.Access.READ)) {
            Refusal refusal = refused.get(ino);
            VolumeFile.State state = file.state();
            return state.online() == 0
                    || refusal != null && (!refusal.records.getFirst().covers(state) || isLifted(refusal));
        } catch (FsException e) {
            return Volume.isGone(e);
        }
    }
}
