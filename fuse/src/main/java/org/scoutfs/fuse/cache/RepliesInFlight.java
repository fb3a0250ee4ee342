package org.scoutfs.fuse.cache;

import java.util.function.BooleanSupplier;
import java.util.function.Predicate;
import org.scoutfs.fuse.protocol.RequestKind;
import org.scoutfs.fuse.transport.Exchange;
import org.scoutfs.fuse.transport.InFlight;
import org.scoutfs.fuse.transport.Reader;
import org.scoutfs.fuse.transport.ReaderList;
import org.scoutfs.host.HostClock;

/**
 * The requests that readers have in flight while something is taken back from the kernel. {@link KernelGroup} explains
 * the windows. Safe for all threads.
 */
final class RepliesInFlight {
    private static final long WARNING_NANOS = 1_000_000_000;
    private static final long PAUSE_NANOS = 20_000;
    private static final long ANSWERS_NANOS = 2_000_000;
    private static final int SPINS = 100;
    private static final System.Logger LOG = System.getLogger(RepliesInFlight.class.getName());

    private final ReaderList readers;
    private final KernelGroups groups;
    private final HostClock clock;

    RepliesInFlight(ReaderList readers, KernelGroups groups, HostClock clock) {
        this.readers = readers;
        this.groups = groups;
        this.clock = clock;
    }

    /** Returns when the kernel has all replies whose windows are open now. */
    void awaitWindows() {
        long sequence = groups.advance();
        for (Reader reader : readers.all()) {
            await(reader, () -> {
                long window = reader.exchange().window();
                return window != 0 && window < sequence;
            });
        }
    }

    /**
     * READs that fill pages, and listings, begin again if they are among these. Those whose reply is on its way have
     * arrived on return.
     */
    void overtake(Predicate<InFlight.View> wanted) {
        for (Reader reader : readers.all()) {
            Exchange x = reader.exchange();
            InFlight.View view = x.inFlight().view();
            boolean fills =
                    view.kind() == InFlight.Kind.BUFFERED_READ || view.type().has(RequestKind.Trait.LISTS);
            if (fills && !reader.isCurrent() && wanted.test(view)) {
                x.overtaken(view.unique());
                await(reader, () -> x.inFlight().unique() == view.unique() && x.window() != 0);
            }
        }
    }

    private void await(Reader reader, BooleanSupplier replying) {
        for (int i = 0; i < SPINS && replying.getAsBoolean(); i++) {
            Thread.onSpinWait();
        }
        boolean warned = false;
        for (long start = clock.nanoTime(); !reader.isCurrent() && replying.getAsBoolean(); ) {
            Pause.sleep(clock, PAUSE_NANOS + (clock.nanoTime() - start) / 16);
            if (!warned && clock.nanoTime() - start > WARNING_NANOS) {
                warned = true;
                LOG.log(
                        System.Logger.Level.WARNING,
                        "a reader has been writing a reply to the kernel for a second, others wait for that: {0}",
                        reader.describe());
            }
        }
    }

    /**
     * Gives requests that have found out a size or contents of these inodes a moment to be answered. A stat gets its
     * answer in any case, but a read(2) would go on with the size of before. And a page that can be stored into would
     * have to be read again.
     */
    void awaitAnswers(long firstIno, long lastIno) {
        long deadline = clock.nanoTime() + ANSWERS_NANOS;
        for (Reader reader : readers.all()) {
            InFlight.View view = reader.exchange().inFlight().view();
            if (view.type().has(RequestKind.Trait.REPORTS_SIZE) && firstIno <= view.node() && view.node() <= lastIno) {
                while (reader.exchange().inFlight().unique() == view.unique()
                        && reader.isRunnable()
                        && clock.nanoTime() < deadline) {
                    Pause.sleep(clock, PAUSE_NANOS);
                }
            }
        }
    }

    /** Whether the caller of a request in flight has the mutex of this directory for itself. */
    boolean isLockedExclusively(long dir) {
        return readers.all().stream()
                .anyMatch(reader -> reader.exchange().inFlight().view().ownsExclusively(dir));
    }
}
