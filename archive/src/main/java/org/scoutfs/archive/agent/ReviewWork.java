package org.scoutfs.archive.agent;

import java.util.concurrent.TimeUnit;
import java.util.function.BooleanSupplier;
import org.jspecify.annotations.Nullable;
import org.scoutfs.archive.AgentLog;
import org.scoutfs.archive.hosts.ArchiveContext;
import org.scoutfs.archive.rules.Reviewer;
import org.scoutfs.archive.rules.RuleBook;
import org.scoutfs.archive.store.StoreSet;
import org.scoutfs.archive.volume.Volume;
import org.scoutfs.error.FsException;
import org.scoutfs.host.HostClock;

/** Keeps the marks of files up to date while this agent is the one that releases. Not thread-safe. */
final class ReviewWork {
    /** How long a review may run before releases get their turn. */
    private static final long TURN_NANOS = TimeUnit.SECONDS.toNanos(2);

    private final Volume volume;
    private final RuleBook book;
    private final StoreSet stores;
    private final AgentOptions options;
    private final HostClock clock;
    private final AgentLog log;
    private final BooleanSupplier stop;

    /** The running review of files' marks. If it is null, the next review continues from the saved position. */
    private @Nullable Reviewer reviewer;

    private volatile boolean behind;

    ReviewWork(ArchiveContext context, RuleBook book, AgentOptions options) {
        this.volume = context.volume();
        this.book = book;
        this.stores = context.stores();
        this.options = options;
        this.clock = context.clock();
        this.log = context.log();
        this.stop = context.stop();
    }

    /**
     * Reviews changed files for a limited time or, with {@code --once}, until none is left.
     *
     * @return whether the review found files that now have to be copied into a store
     */
    boolean reviewChanges() throws FsException {
        Reviewer running = reviewer == null ? begin() : reviewer;
        reviewer = null;
        behind = false;
        long due = running.dueFiles();
        long start = clock.nanoTime();
        boolean more;
        do {
            more = running.step();
        } while (more && shouldContinue(start));
        if (options.once()) {
            running.save();
            running.publish();
        }
        reviewer = running;
        behind = more;
        return running.dueFiles() != due;
    }

    private boolean shouldContinue(long startNanos) {
        return !stop.getAsBoolean() && (options.once() || clock.nanoTime() - startNanos < TURN_NANOS);
    }

    private Reviewer begin() throws FsException {
        return new Reviewer(volume, book, stores, log);
    }

    boolean isBehind() {
        return behind;
    }

    /** Makes the marks that were set so far visible in the indexes. */
    void publish() throws FsException {
        if (reviewer != null) {
            reviewer.publish();
        }
    }

    /** Drops the running review of files' marks, because another agent may have reviewed meanwhile. */
    void reset() {
        reviewer = null;
        behind = false;
    }
}
