package org.scoutfs.tape.library;

import java.io.IOException;
import java.time.Duration;
import java.util.concurrent.locks.Condition;
import java.util.concurrent.locks.ReentrantLock;
import java.util.function.BooleanSupplier;
import org.scoutfs.host.Host;
import org.scoutfs.host.Uninterruptibly;

/** The library's own thread. It notices changes, empties idle and drained drives, and retries failed drives. */
final class Poller {
    private static final long POLL_NANOS = Duration.ofSeconds(30).toNanos();
    private static final long WANTED_POLL_NANOS = Duration.ofSeconds(5).toNanos();
    private static final long END_TIMEOUT_NANOS = Duration.ofSeconds(2).toNanos();

    private final Bays bays;
    private final Loader loader;
    private final Health health;
    private final ReentrantLock lock = new ReentrantLock();
    private final Condition changed = lock.newCondition();
    private final Thread thread;
    private volatile boolean used;
    private boolean due;
    private boolean ended;
    private String importFailure = "";

    Poller(Bays bays, Loader loader, Host host) {
        this.bays = bays;
        this.loader = loader;
        this.health = new Health(bays);
        this.thread = host.threads().platform("tape-library", this::run);
    }

    /** Starts the polling. Until this call, the thread accesses no device. */
    void begin() {
        used = true;
    }

    void pollSoon() {
        signal(() -> due = true);
    }

    /**
     * Waits briefly for the thread to end after the library was closed. Does not wait for a command in flight, which
     * may take minutes.
     */
    void end() {
        pollSoon();
        if (await(() -> ended, END_TIMEOUT_NANOS)) {
            Uninterruptibly.await(thread::join);
        }
    }

    private void run() {
        try {
            while (!bays.closed && !Thread.currentThread().isInterrupted()) {
                await(() -> due, bays.wanted().isEmpty() ? POLL_NANOS : WANTED_POLL_NANOS);
                signal(() -> due = false);
                if (used && !bays.closed) {
                    poll();
                }
            }
        } finally {
            signal(() -> ended = true);
        }
    }

    private void poll() {
        bays.change(() -> bays.stock.retryStuck(
                bays.clock.nanoTime(),
                bays.all.stream()
                        .filter(bay -> !bay.problem.isEmpty())
                        .map(bay -> bay.barcode)
                        .toList()));
        try {
            loader.refresh(Loader.NEVER);
            importWanted();
            for (Bay bay : bays.all) {
                if (bays.claimIf(bay, () -> isDueForRetry(bay) || isDueForEmptying(bay))) {
                    try {
                        emptyOrRetry(bay);
                    } finally {
                        bays.unclaim(bay);
                    }
                }
            }
        } catch (IOException _) {
            // The loader has reported the failure, and the next poll tries again.
        }
    }

    private void importWanted() {
        String failure = "";
        try {
            if (bays.read(() -> bays.wanted().stream().anyMatch(bays.stock.inMailSlots::contains))) {
                loader.importFromMailSlots(true);
            }
        } catch (IOException e) {
            failure = "a wanted cartridge stays in its mail slot: " + e.getMessage();
        }
        String line = failure;
        if (!line.isEmpty() && !line.equals(importFailure) && !bays.closed) {
            bays.change(() -> bays.log(line));
        }
        importFailure = line;
    }

    private void emptyOrRetry(Bay bay) throws IOException {
        boolean failed = bays.read(() -> !bay.problem.isEmpty());
        // Without a robot, a cartridge is not ejected just because its drive had failed.
        boolean empties = bay.full && (!failed || loader instanceof Robot);
        if ((empties ? new Mounter(bays, loader, Loader.NEVER).empty(bay) : health.isReachable(bay)) && failed) {
            health.recovered(bay);
        }
    }

    private boolean isDueForRetry(Bay bay) {
        return !bay.problem.isEmpty() && bays.clock.nanoTime() - bay.retryNanos >= 0;
    }

    private boolean isDueForEmptying(Bay bay) {
        return bay.full
                && bay.problem.isEmpty()
                && (!bays.isUsable(bay) || loader.isIdleTooLong(bay, bays.clock.nanoTime() - bay.idleSinceNanos));
    }

    private void signal(Runnable change) {
        lock.lock();
        try {
            change.run();
            changed.signalAll();
        } finally {
            lock.unlock();
        }
    }

    private boolean await(BooleanSupplier condition, long nanos) {
        lock.lock();
        try {
            long left = nanos;
            while (!condition.getAsBoolean() && left > 0) {
                left = bays.clock.awaitNanos(lock, changed, left);
            }
            return condition.getAsBoolean();
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            return false;
        } finally {
            lock.unlock();
        }
    }
}
