package org.scoutfs.fuse.transport;

import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.atomic.AtomicInteger;
import org.jspecify.annotations.Nullable;
import org.scoutfs.counter.Counters;
import org.scoutfs.host.Host;
import org.scoutfs.host.HostClock;
import org.scoutfs.host.HostThreads;
import org.scoutfs.libc.ProcessFiles;

/**
 * All readers of one mount: of the device alone, or over io_uring one pool for each processor's queue and one reader of
 * the device for what does not come by a queue (FORGET, INTERRUPT, the end); and of requests that waited for offline
 * data. Safe for all threads.
 */
public final class Readers implements ReaderList {
    /** All waiters of a file are woken at once, and then may wait for its lock one after the other. */
    private static final int MAX_PARKED_READERS = 32;

    private final CopyOnWriteArrayList<Reader> all = new CopyOnWriteArrayList<>();
    private final List<ReaderPool> pools = new ArrayList<>();
    private final List<RingQueue> queues = new ArrayList<>();
    private final @Nullable Courtesy courtesy;
    private final @Nullable RingAnchor anchor;
    private final RingBudget budget;
    private final HostThreads threads;

    /**
     * @param wanted readers that serve when nobody waits, 0: by number of processors
     * @param limit with those that stand in for waiting ones
     * @param ringMemory for requests over io_uring; null if they come over the device
     * @param keptBytes limit of what all queues keep of {@code ringMemory}
     * @param slots null if the mount ends with this process; else {@code ringMemory} is in the ledger, too
     */
    public Readers(
            FuseDevice device,
            ProcessFiles processes,
            RequestHandler handler,
            ParkedRequests parked,
            int wanted,
            int limit,
            int maxWriteBytes,
            @Nullable RingMemory ringMemory,
            long keptBytes,
            @Nullable RequestSlots slots,
            Host host,
            Counters counters)
            throws IOException {
        HostClock clock = host.clock();
        threads = host.threads();
        budget = new RingBudget(keptBytes, device, clock);
        counters.gauge("fuse_ring_bytes", budget::usedBytes);
        boolean rings = ringMemory != null;
        anchor = rings && slots != null ? new RingAnchor() : null;
        AtomicInteger indexes = new AtomicInteger();
        int places = wanted > 0 ? wanted : Math.clamp(Runtime.getRuntime().availableProcessors(), 2, 16);
        pools.add(new ReaderPool(
                "fuse-reader",
                handler,
                () -> new DeviceChannel(
                        device, processes, indexes.getAndIncrement(), maxWriteBytes, slots, rings ? clock : null),
                all,
                rings ? 1 : places,
                limit,
                true,
                clock,
                threads,
                counters));
        pools.add(new ReaderPool(
                "fuse-parked",
                handler,
                () -> new ParkedSource(
                        parked,
                        new DeviceChannel(device, processes, indexes.getAndIncrement(), maxWriteBytes, slots, null),
                        anchor),
                all,
                1,
                Math.min(limit, MAX_PARKED_READERS),
                // one that has offered entries of a queue has to stay
                !rings,
                clock,
                threads,
                counters));
        int queueCount = ringMemory == null ? 0 : RingSupport.queues();
        courtesy = queueCount > 1 ? Courtesy.make(host, counters) : null;
        for (int q = 0; q < queueCount; q++) {
            RingQueue queue = new RingQueue(
                    device.fd(),
                    budget.addQueue(Objects.requireNonNull(ringMemory)),
                    courtesy == null ? null : courtesy.turn(),
                    anchor);
            queues.add(queue);
            pools.add(new ReaderPool(
                    "fuse-ring-" + q,
                    handler,
                    () -> new RingQueue.End(queue),
                    all,
                    1,
                    limit,
                    false,
                    clock,
                    threads,
                    counters));
        }
    }

    @Override
    public List<Reader> all() {
        return all;
    }

    /** @throws IOException if a queue cannot be served */
    public void start() throws IOException {
        if (!queues.isEmpty()) {
            budget.start(threads);
        }
        for (ReaderPool pool : pools) {
            pool.start();
        }
    }

    /** No more requests will come. */
    public void stop() {
        pools.forEach(ReaderPool::stop);
    }

    public void awaitAllGone() {
        pools.forEach(ReaderPool::awaitAllGone);
        budget.close();
        queues.forEach(RingQueue::close);
        if (courtesy != null) {
            courtesy.close();
        }
        if (anchor != null) {
            anchor.close();
        }
    }
}
