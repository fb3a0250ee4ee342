package org.scoutfs.archive.agent;

import java.io.IOException;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import org.scoutfs.archive.hosts.ArchiveContext;
import org.scoutfs.archive.hosts.Batch;
import org.scoutfs.archive.hosts.Job;
import org.scoutfs.archive.hosts.Mover;
import org.scoutfs.archive.space.BatchReleases;
import org.scoutfs.archive.space.Staging;
import org.scoutfs.archive.store.StoreSet;
import org.scoutfs.archive.upkeep.CopyScan;
import org.scoutfs.archive.volume.VolumeIndexes;
import org.scoutfs.error.FsException;

/**
 * The work that a session does for other hosts. The housekeeping finds their batches, and each batch runs on an
 * {@code archive-batch} thread.
 */
final class MoverWork implements Mover.Jobs {
    private final Staging staging;
    private final StoreSet stores;
    private final List<StoreTasks> tasks;
    private final RecallWork recalls;
    private final SessionThreads threads;
    private final Mover mover;

    MoverWork(
            Staging staging,
            VolumeIndexes indexes,
            List<StoreTasks> tasks,
            RecallWork recalls,
            SessionThreads threads) {
        this.staging = staging;
        this.stores = staging.stores();
        this.tasks = tasks;
        this.recalls = recalls;
        this.threads = threads;
        this.mover = new Mover(staging.context(), indexes, this);
    }

    Chore chore() {
        return threads.chore("cannot take over work from the agents of other hosts", mover::poll)
                .alsoWhen(mover::isDue);
    }

    private Optional<StoreTasks> of(Job job) {
        return tasks.stream()
                .filter(own -> own.store().id() == job.store() && !stores.isDown(own.store()))
                .findFirst();
    }

    @Override
    public boolean accepts(Job job) {
        return !job.isLimited(stores)
                && switch (job.kind()) {
                    case COPY -> of(job).filter(StoreTasks::isStandingBy).isPresent();
                    case VERIFY ->
                        of(job).filter(own -> CopyScan.isShared(stores, own.store()))
                                .isPresent();
                    case STAGE, RELEASE -> stores.all().stream().anyMatch(store -> !stores.isDown(store));
                };
    }

    @Override
    public Set<Long> run(Batch batch, ArchiveContext context) throws FsException, IOException, InterruptedException {
        StoreTasks own = of(batch.job()).orElse(null);
        return switch (batch.job().kind()) {
            case COPY -> own == null ? Set.of() : own.copy(batch, staging.until(context.stop()));
            case VERIFY -> own == null ? Set.of() : CopyScan.readFor(batch, context, own.store());
            case STAGE -> recalls.stage(batch, context.stop());
            case RELEASE -> BatchReleases.run(batch, context, recalls::isStaging);
        };
    }

    @Override
    public void start(Runnable work) {
        threads.start("archive-batch", work::run);
    }
}
