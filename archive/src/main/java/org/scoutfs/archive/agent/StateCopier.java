package org.scoutfs.archive.agent;

import java.io.IOException;
import java.util.Comparator;
import java.util.HashSet;
import java.util.List;
import java.util.Objects;
import java.util.Set;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.BooleanSupplier;
import org.jspecify.annotations.Nullable;
import org.scoutfs.archive.backend.ObjectStorage;
import org.scoutfs.archive.catalog.Catalog;
import org.scoutfs.archive.catalog.CatalogCopier;
import org.scoutfs.archive.catalog.CatalogState;
import org.scoutfs.archive.hosts.ArchiveContext;
import org.scoutfs.archive.store.ArchiveStore;
import org.scoutfs.archive.store.CatalogMark;
import org.scoutfs.archive.store.Need;
import org.scoutfs.error.FsException;

/**
 * Copies into one store the states that the other stores have got. It usually reads only the state that the
 * {@link CatalogMark} names. It compares the listings of the stores at first, and after another store has begun to
 * write, because a writer that fails may leave a state that the mark does not name. Not thread-safe.
 */
final class StateCopier {
    /** The pause before what is still owed is tried again. It grows with each failure, since a try lists all states. */
    private static final long FIRST_RETRY_NANOS = TimeUnit.SECONDS.toNanos(2);

    private static final long MAX_RETRY_NANOS = TimeUnit.MINUTES.toNanos(10);

    private final ArchiveContext context;
    private final StoreWork work;
    private final StoreSteps steps;
    private final Catalog catalog;
    private final long term;

    /** The ids of the stores whose listings were compared since the writer has last changed. */
    private final Set<Long> compared = new HashSet<>();

    private CatalogCopier copier;
    private @Nullable CatalogState latest;

    /** The mark when it last named another state. */
    private @Nullable CatalogMark followed;

    private long nextRetryNanos;
    private long retryNanos = FIRST_RETRY_NANOS;

    StateCopier(ArchiveContext context, StoreWork work, StoreSteps steps) throws IOException {
        this.context = context;
        this.work = work;
        this.steps = steps;
        this.term = work.term();
        ArchiveStore store = work.store();
        ObjectStorage guarded = store.storage(() -> {
            store.check(Need.WRITE);
            if (!isValid()) {
                throw new IOException("this agent has lost the lock of the store since it read the changes");
            }
        });
        this.catalog = Catalog.forWriting(guarded, context.stores().host());
        this.copier = new CatalogCopier(catalog);
        this.latest = catalog.latest();
        retryNow();
    }

    /** Returns whether no other agent can have archived into the store since this copier was made. Thread-safe. */
    boolean isValid() {
        return work.isHeld() && work.term() == term;
    }

    /**
     * Returns the store's catalog. It takes writes only while this copier is valid, since a state that was read before
     * another agent took over could hide the newer states of that agent. Thread-safe.
     */
    Catalog catalog() {
        return catalog;
    }

    /** Returns the latest state of the store; null if it has none. */
    @Nullable
    CatalogState latest() {
        return latest;
    }

    /** Notes a state that the store has written for itself. */
    void wrote(CatalogState state) {
        latest = state;
    }

    /** Makes the next {@link #copy} try all that is still owed. */
    void retryNow() {
        nextRetryNanos = context.clock().nanoTime();
    }

    /** Copies what is due. A source that fails or hangs is left out, since the store can write for itself. */
    void copy(CatalogMark mark, BooleanSupplier stop) throws FsException, IOException, InterruptedException {
        boolean isNew = followed == null || !Objects.equals(mark.state(), followed.state());
        if (isNew) {
            if (followed != null && followed.writer() != mark.writer()) {
                compared.clear();
            }
            followed = mark;
        }
        boolean retries = context.clock().nanoTime() - nextRetryNanos >= 0;
        List<ArchiveStore> sources = context.stores().targets(context.volume()).stream()
                .filter(other ->
                        other.id() != work.store().id() && !context.stores().isDown(other))
                .sorted(Comparator.comparing((ArchiveStore other) -> other.id() != mark.writer())
                        .thenComparing(other -> other.storage().isRemote()))
                .toList();
        for (ArchiveStore source : sources) {
            boolean compares = retries && !compared.contains(source.id());
            if (compares || mark.isAfter(latest) && (isNew || retries)) {
                copyFrom(source, compares ? null : mark.state(), stop);
            }
        }
    }

    /** @param wanted the state up to which the store has to get; null to compare the listings */
    private void copyFrom(ArchiveStore source, @Nullable CatalogState wanted, BooleanSupplier stop)
            throws FsException, IOException, InterruptedException {
        CatalogState before = latest;
        CatalogCopier own = copier;
        AtomicBoolean lists = new AtomicBoolean();
        if (wanted != null) {
            // The token shows it if the volume later loses what the copied states have.
            work.history().confirm();
        }
        IOException failure = steps.runOne(source, stop, _ -> {
            Catalog from = source.catalog(context.stores().host());
            lists.set(before == null || wanted == null || !own.copyBetween(before, wanted, from));
            if (lists.get()) {
                CatalogMark _ = CatalogMark.follow(
                        context.volume(), source, context.stores().host());
                own.catchUp(List.of(from), CatalogMark.dropped(context.volume(), work.store()), _ -> {});
            }
            return true;
        });
        if (failure == null && !lists.get()) {
            latest = wanted;
            return;
        }
        if (failure == null) {
            compared.add(source.id());
        } else {
            // The step may still hang in the former copier.
            copier = new CatalogCopier(catalog);
            compared.remove(source.id());
            work.store().check(Need.READ);
        }
        latest = catalog.latest();
        boolean isDone = failure == null && (wanted == null || wanted.equals(latest));
        retryNanos = isDone ? FIRST_RETRY_NANOS : Math.min(MAX_RETRY_NANOS, 2 * retryNanos);
        nextRetryNanos = context.clock().nanoTime() + retryNanos;
        if (!Objects.equals(latest, before) && !Objects.equals(latest, wanted)) {
            work.history().confirm();
        }
    }
}
