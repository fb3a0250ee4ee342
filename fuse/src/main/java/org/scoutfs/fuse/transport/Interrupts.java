package org.scoutfs.fuse.transport;

import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.BooleanSupplier;
import org.scoutfs.fuse.caller.CallerState;
import org.scoutfs.fuse.protocol.Opcode;
import org.scoutfs.host.HostClock;
import org.scoutfs.host.HostThreads;
import org.scoutfs.host.WaitCause;
import org.scoutfs.vfs.Vfs;

/**
 * Signals for callers whose request is in flight. A caller sleeps until it is answered, also one that is being killed.
 *
 * <p>A wait for offline data ends with a signal that asks the caller to end ({@link #endsWait}). Everything else is
 * answered early only if the caller will not see the answer, because it is being killed: no other file system
 * interrupts a mkdir.
 *
 * <p>The kernel tells of the first signal alone, which may be followed by a kill, and over io_uring not even of that if
 * it came before the request: so callers are looked after as long as they wait. Safe for all threads.
 */
public final class Interrupts {
    /** How often a request is looked for that comes another way than its interrupt. */
    private static final int ATTEMPTS = 20;

    private static final long RETRY_PAUSE_NANOS = 1_000_000;
    private static final long WATCH_NANOS = 250_000_000;

    /** How long fsync(2) of a mapping may wait for what cannot be given up. */
    private static final long STORE_NANOS = 1_000_000_000;

    private static final long LONGEST_WATCH_NANOS = 2_000_000_000;

    /**
     * So many more callers that wait make the watch slower by as much as it takes with one: each costs a look into
     * /proc.
     */
    private static final int CALLERS = 16;

    private final ReaderList readers;
    private final ParkedRequests parked;
    private final CallerState callers;
    private final BooleanSupplier roomForLate;
    private final HostClock clock;
    private final HostThreads threads;
    private final int attempts;
    private final AtomicBoolean watching = new AtomicBoolean();

    /**
     * @param roomForLate whether what the kernel writes back may be taken over before it is written
     * @param rings whether requests come over io_uring
     */
    public Interrupts(
            ReaderList readers,
            ParkedRequests parked,
            CallerState callers,
            BooleanSupplier roomForLate,
            HostClock clock,
            HostThreads threads,
            boolean rings) {
        this.readers = readers;
        this.parked = parked;
        this.callers = callers;
        this.roomForLate = roomForLate;
        this.clock = clock;
        this.threads = threads;
        this.attempts = rings ? ATTEMPTS : 1;
    }

    /**
     * An interrupt may come before a reader has the request. Over the device the kernel sends it again when told so; of
     * what comes over io_uring it does not find the request then, so it is looked for a few times here.
     *
     * @return false if nobody has that request in flight
     */
    public boolean interrupt(long unique) {
        for (int attempt = 1; ; attempt++) {
            if (parked.interrupt(unique)) {
                return true;
            }
            boolean found = false;
            boolean inFlight = false;
            // All of them: one that has answered may show for a moment what another one has in the same place.
            for (Reader reader : readers.all()) {
                InFlight.View view = reader.exchange().inFlight().view();
                if (view.unique() == unique) {
                    found = true;
                    killIfDying(reader, view);
                    inFlight |= !endsWait(view, callers) || reader.cancel(unique);
                }
            }
            if (found) {
                // It may have been put aside this moment.
                return parked.interrupt(unique) || inFlight;
            }
            if (attempt == attempts) {
                return false;
            }
            pause(RETRY_PAUSE_NANOS);
        }
    }

    /**
     * Whether the signal that the kernel has reported for a request ends its wait. The kernel restarts an interrupted
     * lock call, but hands the EINTR of a read or write to the program, whatever SA_RESTART says. A program that was
     * only stopped and continued does not expect that, and {@code getline} and its like take it for the end of the
     * file.
     */
    static boolean endsWait(InFlight.View request, CallerState callers) {
        return request.opcode() == Opcode.SETLKW || callers.mayHaveEndingSignal(request.pid());
    }

    /** A reader is about to wait: its caller is looked after. */
    public void waits() {
        if (!watching.get() && watching.compareAndSet(false, true)) {
            threads.virtual("fuse-callers", this::watch);
        }
    }

    private void watch() {
        int waiting = 1;
        do {
            pause(Math.min(WATCH_NANOS + WATCH_NANOS / CALLERS * waiting, LONGEST_WATCH_NANOS));
            // Before the poll: whoever begins to wait after it is seen by the next one or starts it.
            watching.set(false);
            waiting = poll();
        } while (waiting > 0 && watching.compareAndSet(false, true));
    }

    /** @return how many wait */
    private int poll() {
        long now = clock.nanoTime();
        int waiting = 0;
        for (Reader reader : readers.all()) {
            if (reader.isWaiting()) {
                waiting++;
                InFlight.View view = reader.exchange().inFlight().view();
                if (view.unique() != 0 && now - reader.waitingSince() >= WATCH_NANOS) {
                    killIfDying(reader, view);
                    if (reader.waitsFor() == WaitCause.ARCHIVE && callers.sleepsWithEndingSignal(view.pid())) {
                        reader.cancel(view.unique());
                    }
                    if (isForUnmount(view)) {
                        reader.unmount(view.unique());
                    }
                    if (now - reader.waitingSince() >= STORE_NANOS
                            && reader.exchange().isStoring(view.unique())
                            && roomForLate.getAsBoolean()) {
                        reader.late(view.unique());
                    }
                }
            }
        }
        return waiting;
    }

    private void killIfDying(Reader reader, InFlight.View view) {
        if (callers.isKilled(view.pid())) {
            reader.kill(view.unique());
        }
    }

    private boolean isForUnmount(InFlight.View view) {
        return view.opcode() == Opcode.GETATTR && view.node() == Vfs.ROOT_INO && callers.isUnmounting(view.pid());
    }

    private void pause(long nanos) {
        try {
            clock.sleep(nanos);
        } catch (InterruptedException ignored) {
            // Nobody interrupts these threads on purpose.
        }
    }
}
