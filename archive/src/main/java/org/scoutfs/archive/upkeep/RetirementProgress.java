package org.scoutfs.archive.upkeep;

import org.scoutfs.archive.JobProgress;
import org.scoutfs.archive.hosts.ArchiveContext;

/** Shows what a retirement is doing, on its terminal or in its log, and in the status of all hosts. Not thread-safe. */
final class RetirementProgress implements AutoCloseable {
    /** The least time between two marks within one step. Each takes the root's lock from all hosts. */
    private static final long MARK_SECONDS = 10;

    private final ArchiveContext context;
    private final long store;
    private final JobProgress progress;
    private long markedSeconds;

    RetirementProgress(ArchiveContext context, long store) {
        this.context = context;
        this.store = store;
        this.progress = new JobProgress(context.log(), context.clock());
    }

    /** Shows a step at once, and its first figures too, because one large copy may keep it from reporting for long. */
    void begin(String text) {
        markedSeconds = 0;
        show(text);
        markedSeconds = 0;
    }

    /** Shows a text with the time that its step will still take. */
    void show(String step, String text, long done, long all) {
        show(text + progress.timeLeft(step, done, all));
    }

    void show(String text) {
        progress.show(text);
        long now = context.nowSeconds();
        if (Math.abs(now - markedSeconds) >= MARK_SECONDS) {
            markedSeconds = now;
            StoreMarks.setRetirement(context.volume(), store, text, now);
        }
    }

    @Override
    public void close() {
        StoreMarks.removeRetirement(context.volume(), store);
    }
}
