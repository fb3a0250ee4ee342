package org.scoutfs.archive.agent;

import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;
import org.scoutfs.archive.AgentTroubles;
import org.scoutfs.archive.ArchiveTrouble;
import org.scoutfs.archive.hosts.ArchiveContext;
import org.scoutfs.archive.rules.FileStatus;
import org.scoutfs.archive.rules.FileStatuses;
import org.scoutfs.archive.rules.Rule;
import org.scoutfs.archive.store.KnownStore;
import org.scoutfs.archive.volume.ChangeIndex;
import org.scoutfs.archive.volume.Volume;
import org.scoutfs.error.FsException;
import org.scoutfs.vfs.ArchiveQueries.SeqEntry;

/**
 * Finds the released files whose contents are only in stores that the volume no longer uses, and reports them as
 * troubles. It runs in the agent that releases files. Not thread-safe.
 */
public final class StrandedSearch {
    /**
     * The time between two saves of the result, since saving locks the root directory for all hosts. A complete result
     * is rechecked at the same interval.
     */
    private static final long PAUSE_NANOS = TimeUnit.MINUTES.toNanos(1);

    private final ArchiveContext context;
    private final Volume volume;
    private final FileStatuses statuses;
    private final Set<Long> reported = new HashSet<>();
    private @Nullable StrandedFiles state;
    private long dueNanos;

    public StrandedSearch(ArchiveContext context) throws FsException {
        this.context = context;
        this.volume = context.volume();
        this.statuses = new FileStatuses(context);
        this.dueNanos = context.clock().nanoTime();
    }

    /** Searches a batch of files, and returns whether there are more. */
    public boolean step() throws FsException {
        StrandedFiles before =
                state == null ? StrandedFiles.read(volume, context.stores().settings()) : state;
        boolean due = context.clock().nanoTime() - dueNanos >= 0;
        if (before == null || before.next() == null && !due) {
            return false;
        }
        StrandedFiles now = before.next() == null ? before : search(before, before.next());
        state = now;
        if (now.next() == null || due) {
            dueNanos = context.clock().nanoTime() + PAUSE_NANOS;
            if (!now.equals(before)) {
                now.write(volume);
            }
            List<Long> left = report(now);
            if (left.size() < now.first().size() && now.next() == null) {
                // Some of the files that were found have since been removed, or staged from a store that was named by
                // hand.
                StrandedFiles fewer = now.withFirst(left);
                state = fewer;
                fewer.write(volume);
                dueNanos = context.clock().nanoTime();
                return true;
            }
        }
        return now.next() != null;
    }

    private StrandedFiles search(StrandedFiles before, SeqEntry from) throws FsException {
        List<SeqEntry> batch = new ChangeIndex(volume, from).next();
        List<Long> found = stranded(batch.stream().map(SeqEntry::ino).toList()).stream()
                .map(FileStatus::ino)
                .toList();
        return before.plus(
                found,
                batch.isEmpty()
                        ? null
                        : ChangeIndex.after(
                                batch.getLast().seq(), batch.getLast().ino()));
    }

    private List<FileStatus> stranded(List<Long> inos) throws FsException {
        Set<Long> unusable = context.stores().unusable();
        return inos.isEmpty()
                ? List.of()
                : statuses.facts(inos, (_, _) -> {}).stream()
                        .map(facts -> new FileStatus(facts, Rule.UNKNOWN, Set.of(), unusable))
                        .filter(FileStatus::isStranded)
                        .toList();
    }

    /**
     * Reports the files that a result lists, and returns whether all of them still have their contents only in unused
     * stores.
     */
    private List<Long> report(StrandedFiles result) throws FsException {
        List<FileStatus> files = stranded(result.first());
        AgentTroubles troubles = context.log().troubles();
        Set<Long> over = new HashSet<>(reported);
        for (FileStatus file : files) {
            String text = volume.name(file.ino()) + ": no store in use has it; a copy is in the store "
                    + context.stores().shown(file.offlineCopies().getFirst().store())
                    + ", which the volume no longer uses"
                    + (result.count() > StrandedFiles.MAX_NAMED ? " (one of " + result.count() + " such files)" : "")
                    + advice(file);
            troubles.report(ArchiveTrouble.LOST, file.ino(), text);
            if (reported.add(file.ino()) && reported.size() == 1) {
                context.log().problem(text + "; 'scoutfs status --long' shows the details");
            }
            over.remove(file.ino());
        }
        over.forEach(ino -> troubles.clear(ArchiveTrouble.LOST, ino));
        reported.removeAll(over);
        return files.stream().map(FileStatus::ino).toList();
    }

    private String advice(FileStatus file) {
        return context.stores().settings().stores().stream()
                .filter(store -> store.state() == KnownStore.State.RETIRED
                        && file.offlineCopies().stream().anyMatch(copy -> copy.store() == store.id()))
                .map(store -> "; the retired store " + store.name() + " has it: " + store.takeBackAdvice())
                .findFirst()
                .orElse("");
    }
}
