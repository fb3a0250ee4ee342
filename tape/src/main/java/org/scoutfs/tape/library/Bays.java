package org.scoutfs.tape.library;

import java.io.IOException;
import java.io.InterruptedIOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.locks.Condition;
import java.util.concurrent.locks.ReentrantLock;
import java.util.function.BooleanSupplier;
import java.util.function.Consumer;
import java.util.function.Supplier;
import org.scoutfs.host.HostClock;
import org.scoutfs.tape.device.TapeAlert;
import org.scoutfs.tape.library.LibraryState.DriveState;
import org.scoutfs.tape.library.LibraryState.Use;

/**
 * The data that the threads of a library share, and its lock. Fields may be used only inside {@link #read},
 * {@link #change} and {@link #await}.
 */
final class Bays {
    private static final long CANCEL_POLL_NANOS = Duration.ofSeconds(1).toNanos();

    /** A condition to wait for. It is evaluated under the lock, and may claim what it waits for. */
    interface Until {
        boolean holds() throws IOException;
    }

    final HostClock clock;
    final List<Bay> all = new CopyOnWriteArrayList<>();
    final List<Request> queue = new ArrayList<>();
    final Stock stock = new Stock();
    final Alerts changerAlerts = new Alerts();
    final Spellings spellings = new Spellings();

    /**
     * Whether the inventory must be read again, because one of its barcodes is now written differently, such as with
     * its media id.
     */
    final AtomicBoolean respelled = new AtomicBoolean();

    /**
     * For each barcode, the drives in which its last mounts had errors that no other drive has confirmed or refuted.
     */
    final Map<String, List<Bay>> doubts = new HashMap<>();

    Set<String> drained = Set.of();
    long loads;

    /** Whether the last attempt to read the library's contents has succeeded. */
    volatile boolean known;

    volatile boolean closed;

    private final ReentrantLock lock = new ReentrantLock();
    private final Condition changed = lock.newCondition();
    private final Consumer<String> log;
    private final List<String> lines = new ArrayList<>();
    private String problem = "";

    Bays(HostClock clock, Consumer<String> log) {
        this.clock = clock;
        this.log = log;
    }

    <T> T read(Supplier<T> reader) {
        lock.lock();
        try {
            return reader.get();
        } finally {
            lock.unlock();
        }
    }

    /** Makes a change under the lock, and then gives free drives to waiting requests. */
    void change(Runnable change) {
        List<String> toLog = read(() -> {
            change.run();
            dispatch().run(stock.present()::contains);
            changed.signalAll();
            List<String> copy = List.copyOf(lines);
            lines.clear();
            return copy;
        });
        toLog.forEach(log);
    }

    /** Logs a line once the lock is free. Call it only inside {@link #change}. */
    void log(String line) {
        lines.add(line);
    }

    void await(Until until, BooleanSupplier cancel) throws IOException {
        while (true) {
            throwIfCancelled(cancel);
            lock.lock();
            try {
                if (until.holds()) {
                    return;
                }
                clock.awaitNanos(lock, changed, CANCEL_POLL_NANOS);
            } catch (InterruptedException e) {
                Thread.currentThread().interrupt();
                throw new InterruptedIOException("interrupted while waiting for the tape library");
            } finally {
                lock.unlock();
            }
        }
    }

    void pause(long nanos, BooleanSupplier cancel) throws IOException {
        long start = clock.nanoTime();
        await(() -> clock.nanoTime() - start >= nanos, cancel);
    }

    void throwIfCancelled(BooleanSupplier cancel) throws InterruptedIOException {
        if (closed || cancel.getAsBoolean()) {
            throw new InterruptedIOException(
                    closed ? "the tape library is closed" : "cancelled while waiting for the tape library");
        }
    }

    Dispatch dispatch() {
        return new Dispatch(all, this::isUsable, queue);
    }

    boolean isUsable(Bay bay) {
        return bay.problem.isEmpty() && !drained.contains(bay.serial());
    }

    int usable() {
        return read(() -> (int) all.stream().filter(this::isUsable).count());
    }

    List<String> wanted() {
        return read(() -> stock.wanted(clock.nanoTime()));
    }

    /**
     * Claims a drive for housekeeping, if the drive is free and the condition holds under the lock. Returns whether it
     * did.
     */
    boolean claimIf(Bay bay, BooleanSupplier condition) {
        return read(() -> {
            boolean takes = !bay.claimed && condition.getAsBoolean();
            bay.claimed |= takes;
            return takes;
        });
    }

    void unclaim(Bay bay) {
        change(() -> free(bay));
    }

    /** Ends a thread's exclusive claim on a drive. Call it only inside {@link #change}. */
    void free(Bay bay) {
        bay.claimed = false;
        bay.claimedFor = "";
        bay.mounted = false;
    }

    /** Records which cartridge a drive holds. Call it only inside {@link #change}. */
    void setCartridge(Bay bay, boolean full, String barcode) {
        if (full != bay.full || !barcode.equals(bay.barcode)) {
            bay.idleSinceNanos = clock.nanoTime();
            bay.changed = true;
        }
        bay.full = full;
        bay.barcode = barcode;
    }

    /**
     * Sets the library's problem, or clears it with an empty text, and logs any change. Call it only inside
     * {@link #change}.
     */
    void problem(String text) {
        if (!text.equals(problem) && !closed) {
            log(text.isEmpty() ? "the tape devices work again" : text);
        }
        problem = text;
    }

    long othersWaitNanos(Bay bay) {
        return read(() -> drained.contains(bay.serial())
                ? Mount.DRAINED_NANOS
                : queue.stream()
                        .filter(request -> request.waitsFor.contains(bay))
                        .mapToLong(request -> Math.max(1, clock.nanoTime() - request.sinceNanos))
                        .max()
                        .orElse(0));
    }

    boolean isWanted(String barcode) {
        return read(() -> queue.stream().anyMatch(request -> request.barcodes.contains(barcode)));
    }

    LibraryState state() {
        return read(() -> new LibraryState(
                all.stream().map(this::stateOf).toList(),
                changerAlerts.current(clock.nanoTime()),
                List.copyOf(stock.present()),
                stock.inMailSlots,
                wanted(),
                stock.stuck(),
                stock.leftOut.stream().map(Stock.LeftOut::text).toList(),
                stock.leftOut.stream()
                        .map(Stock.LeftOut::barcode)
                        .filter(barcode -> !barcode.isEmpty())
                        .toList(),
                loads,
                problem));
    }

    private DriveState stateOf(Bay bay) {
        List<TapeAlert> alerts = bay.alerts.current(clock.nanoTime());
        Use use = bay.mounted || !bay.claimedFor.isEmpty()
                ? Use.IN_USE
                : !bay.problem.isEmpty() ? Use.FAILED : drained.contains(bay.serial()) ? Use.DRAINED : Use.IDLE;
        return new DriveState(
                bay.serial(),
                bay.device().name(),
                bay.barcode,
                use,
                bay.problem,
                bay.errors,
                alerts.stream().anyMatch(Alerts::asksForCleaning),
                alerts);
    }
}
