package org.scoutfs.fuse.transport;

import java.util.List;
import java.util.concurrent.CompletableFuture;
import org.jspecify.annotations.Nullable;
import org.scoutfs.error.Errno;
import org.scoutfs.error.FsException;
import org.scoutfs.fuse.caller.CallerKind;
import org.scoutfs.host.CallerThread;
import org.scoutfs.host.CallerThread.EndsBy;
import org.scoutfs.host.HostThreads;
import org.scoutfs.host.WaitCause;

/**
 * A thread of the host that reads requests, has them executed and answers them, one at a time. Before it waits it tells
 * its {@link ReaderPool}, which lets another one read meanwhile.
 */
public final class Reader implements CallerThread {
    private static final System.Logger LOG = System.getLogger(Reader.class.getName());

    private final String name;
    private final ReaderPool pool;
    private final RequestHandler handler;
    private final Source source;

    /** The current request waits or has waited; written by this thread. */
    private volatile boolean waiting;

    private volatile long waitingSince;

    private volatile long turn;
    private long turns;

    private final WaitTimes times;
    private final Waits interruptible;
    private final Waits restartable;
    private final Waits killable;

    private volatile @Nullable Thread thread;

    private final CompletableFuture<Integer> opened = new CompletableFuture<>();

    Reader(String name, ReaderPool pool, RequestHandler handler, Source source) {
        this.name = name;
        this.pool = pool;
        this.handler = handler;
        this.source = source;
        this.times = new WaitTimes(pool::now);
        this.interruptible = new Waits(() -> exchange().inFlight().unique());
        this.restartable = new Waits(() -> exchange().inFlight().unique());
        this.killable = new Waits(() -> exchange().inFlight().unique());
    }

    /** With the current request, or the last one. */
    public Exchange exchange() {
        return source.exchange();
    }

    /** When the reader has gone. */
    void close() {
        source.close();
    }

    /** @return 0 or a negated errno */
    int awaitOpened() {
        return opened.join();
    }

    public boolean isWaiting() {
        return waiting;
    }

    /**
     * The same number from before it asks the device for a request until that is answered or begins to wait. 0 while it
     * waits or is a spare, and if it has another source.
     */
    public long turn() {
        return turn;
    }

    /** Clock of the host; meaningful while waiting. */
    public long waitingSince() {
        return waitingSince;
    }

    /** What its request waits for at this moment; null if for nothing that is known. */
    public @Nullable WaitCause waitsFor() {
        return times.now();
    }

    /** After {@link #waitsFor} has given a cause: what is waited for in particular; may be empty. */
    public String waitsForWhat() {
        return times.what().toString();
    }

    /** After {@link #waitsFor} has given a cause: since when its request has waited without a break. */
    public long waitsForSince() {
        return times.outerBegin();
    }

    /** Whether the calling thread is this reader. */
    public boolean isCurrent() {
        return Thread.currentThread().equals(thread);
    }

    /** Whether it runs, or could as soon as it gets a monitor. */
    public boolean isRunnable() {
        Thread own = thread;
        Thread.State state = own == null ? Thread.State.NEW : own.getState();
        return state == Thread.State.RUNNABLE || state == Thread.State.BLOCKED;
    }

    /** Its name and where it is, for the log. */
    public String describe() {
        Thread own = thread;
        return name + " at " + (own == null ? "its start" : List.of(own.getStackTrace()));
    }

    void start(HostThreads threads) {
        threads.platform(name, () -> {
            thread = Thread.currentThread();
            CallerThread.runAs(this, this::read);
        });
    }

    private void read() {
        int result;
        try {
            result = source.open();
        } catch (RuntimeException | Error e) {
            opened.completeExceptionally(e);
            pool.exited(this);
            throw e;
        }
        if (result < 0) {
            LOG.log(
                    System.Logger.Level.ERROR,
                    "{0} cannot start: {1}",
                    name,
                    Errno.of(-result).text());
        }
        opened.complete(result);
        boolean stay = result == 0;
        try {
            while (stay) {
                turn = source.reportsEnd() ? ++turns : 0;
                stay = serve();
                if (waiting) {
                    waiting = false;
                    stay &= pool.resumed();
                }
            }
        } finally {
            turn = 0;
            pool.exited(this);
        }
    }

    /**
     * One request. After an unexpected failure its caller may get no answer, and revocations wait for it: so the
     * handler ends the mount. The reader goes on, since some reader has to see that end.
     */
    private boolean serve() {
        try {
            boolean stay = handler.next(source);
            if (waiting) {
                source.flush();
            }
            return stay;
        } catch (RuntimeException | Error e) {
            handler.failed(source, e);
            return !pool.isStopping();
        }
    }

    @Override
    public void onBlocking() {
        // Between requests there is nobody to wait for.
        if (!waiting && exchange().inFlight().unique() != 0) {
            source.blocks();
            waitingSince = pool.now();
            waiting = true;
            turn = 0;
            pool.waits();
            handler.waits(exchange());
        }
    }

    @Override
    public Wait onWaitFor(WaitCause cause, Object what) {
        Exchange x = exchange();
        // Between requests there is nobody who waits.
        if (x.inFlight().unique() == 0) {
            return Wait.UNCOUNTED;
        }
        if (x.waited() == null) {
            times.restart();
            x.waits(times);
        }
        return times.begin(cause, what);
    }

    @Override
    public boolean onWait(EndsBy reason, Runnable wake) {
        return waits(reason).begin(wake);
    }

    @Override
    public boolean onWaitEnd(EndsBy reason) {
        return waits(reason).end();
    }

    private Waits waits(EndsBy reason) {
        return switch (reason) {
            case KILL -> killable;
            case SIGNAL -> interruptible;
            case RESTART -> restartable;
        };
    }

    @Override
    public Program program() {
        return new Program(exchange().request().uid(), exchange().request().pid());
    }

    @Override
    public boolean retries() {
        return exchange().caller().kind() == CallerKind.NFS_SERVER;
    }

    /** The interrupt may have come before there was anything to interrupt. */
    @Override
    public @Nullable Place onPark(Runnable cancel) throws FsException {
        Parked place = handler.park(exchange(), cancel);
        if (place != null) {
            boolean going = interruptible.begin(() -> {});
            interruptible.end();
            if (!going) {
                cancel.run();
            }
        }
        return place;
    }

    @Override
    public void onChange() {
        restartable.change();
    }

    /** The caller of this request is being killed: it waits for nothing any more. */
    public void kill(long unique) {
        exchange().killed(unique);
        giveUp(unique);
    }

    /**
     * The caller of this request, which asks for the attributes of the root, is umount(8): it does not need the latest.
     */
    void unmount(long unique) {
        exchange().forUnmount(unique);
        giveUp(unique);
    }

    /** This request brings back what was stored through a mapping, and has waited long enough. */
    void late(long unique) {
        exchange().late(unique);
        giveUp(unique);
    }

    private void giveUp(long unique) {
        killable.giveUp(unique);
        restartable.giveUp(unique);
        interruptible.giveUp(unique);
    }

    /** The caller of this request was interrupted. @return false if the request is not in flight any more */
    boolean cancel(long unique) {
        return interruptible.giveUp(unique);
    }

    /**
     * The caller of this request is to ask again. @return false if it is not in flight any more, or has begun to change
     * something
     */
    public boolean restart(long unique) {
        return restartable.beginAnew(unique);
    }
}
