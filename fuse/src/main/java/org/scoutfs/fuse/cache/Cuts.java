package org.scoutfs.fuse.cache;

import java.util.LinkedHashMap;
import java.util.List;
import java.util.SequencedMap;
import java.util.function.BooleanSupplier;
import org.scoutfs.fuse.caller.CallerState;
import org.scoutfs.fuse.transport.Exchange;
import org.scoutfs.host.HostClock;

/**
 * Replies that give the kernel another size of a file. The caller sets that size when it next runs. Then it locks the
 * page with the new end and zeroes the rest of it, whatever has been put there since (rule S3 of
 * spec/fuse/coherence.md#sizes). Safe for all threads.
 */
final class Cuts {
    /** The size of a cut whose request is still being executed. */
    static final long UNKNOWN = Long.MAX_VALUE;

    /** Older replies are taken for applied. */
    private static final int MAX_CUTS = 256;

    /** A caller that does not get on for so long is not waited for any more. */
    private static final long TIMEOUT_NANOS = 5_000_000_000L;

    private static final long PAUSE_NANOS = 100_000;
    private static final long LONGEST_PAUSE_NANOS = 100_000_000;

    record Key(int tid, long ino) {}

    /** @param binding the kernel takes this size whatever it has heard since, and the request waits for no lock */
    record Cut(Key key, long sizeBytes, boolean binding, ReplyTaker taker) {}

    private enum State {
        /** The kernel may still have the size of before. */
        PENDING,
        /** It has the size, and the caller waits for a page. */
        BLOCKED,
        DONE
    }

    private final CallerState callers;
    private final HostClock clock;

    /** Guarded by this. */
    private final SequencedMap<Key, Cut> cuts = new LinkedHashMap<>();

    Cuts(CallerState callers, HostClock clock) {
        this.callers = callers;
        this.clock = clock;
    }

    /** The reply to the current request will be a cut. This replaces an earlier one of the same thread and file. */
    synchronized void add(Exchange x, long ino, long sizeBytes, boolean binding) {
        Key key = new Key(x.request().pid(), ino);
        cuts.putLast(key, new Cut(key, sizeBytes, binding, new ReplyTaker(callers, x)));
        if (cuts.size() > MAX_CUTS) {
            cuts.pollFirstEntry();
        }
    }

    /** The thread of the current request is through with its earlier replies. */
    synchronized void end(Exchange x, long ino) {
        if (!cuts.isEmpty()) {
            cuts.remove(new Key(x.request().pid(), ino));
        }
    }

    boolean isPending(long ino) {
        return of(ino).stream().anyMatch(cut -> poll(cut) == State.PENDING);
    }

    List<Cut> blocked(long ino) {
        return of(ino).stream().filter(cut -> poll(cut) == State.BLOCKED).toList();
    }

    /** Returns when the kernel has the sizes so far; with {@code onlyBinding} no cluster lock is waited for. */
    void awaitSizes(long ino, boolean onlyBinding) {
        for (Cut cut : of(ino)) {
            if (cut.binding || !onlyBinding) {
                await(cut, () -> poll(cut) != State.PENDING);
            }
        }
    }

    /** Returns when the caller has zeroed its page. */
    void awaitDone(Cut cut) {
        await(cut, () -> poll(cut) == State.DONE);
    }

    private void await(Cut cut, BooleanSupplier over) {
        long start = clock.nanoTime();
        long sent = start;
        while (!over.getAsBoolean()) {
            long now = clock.nanoTime();
            if (!cut.taker.isSent()) {
                sent = now;
            } else if (now - sent > TIMEOUT_NANOS) {
                remove(cut);
            }
            Pause.sleep(clock, Math.min(PAUSE_NANOS + (now - start) / 8, LONGEST_PAUSE_NANOS));
        }
    }

    private State poll(Cut cut) {
        if (!has(cut)) {
            return State.DONE;
        } else if (!cut.taker.hasAppliedName()) {
            return State.PENDING;
        } else if (callers.waitsForPage(cut.key.tid)) {
            return State.BLOCKED;
        } else if (!cut.taker.hasAppliedName()) {
            // Its page was unlocked between the two looks.
            return State.PENDING;
        }
        remove(cut);
        return State.DONE;
    }

    private synchronized boolean has(Cut cut) {
        return cut.equals(cuts.get(cut.key));
    }

    private synchronized void remove(Cut cut) {
        cuts.remove(cut.key, cut);
    }

    private synchronized List<Cut> of(long ino) {
        return cuts.isEmpty()
                ? List.of()
                : cuts.values().stream().filter(cut -> cut.key.ino == ino).toList();
    }
}
