package org.scoutfs.fuse.operation;

import java.util.concurrent.atomic.AtomicBoolean;
import org.jspecify.annotations.Nullable;
import org.scoutfs.counter.Counter;
import org.scoutfs.counter.Counters;
import org.scoutfs.device.DeviceNumber;
import org.scoutfs.error.Errno;
import org.scoutfs.error.FsException;
import org.scoutfs.error.Reason;
import org.scoutfs.fuse.caller.CallerKind;
import org.scoutfs.fuse.mount.ConnectionLimits;
import org.scoutfs.fuse.protocol.MalformedRequestException;
import org.scoutfs.fuse.protocol.Opcode;
import org.scoutfs.fuse.protocol.RequestKind;
import org.scoutfs.fuse.transport.Exchange;
import org.scoutfs.fuse.transport.InFlight;
import org.scoutfs.fuse.transport.Parked;
import org.scoutfs.fuse.transport.ParkedRequests;
import org.scoutfs.fuse.transport.RequestHandler;
import org.scoutfs.fuse.transport.Source;
import org.scoutfs.host.HostClock;
import org.scoutfs.host.ParkedWork;

/**
 * Takes one request from the kernel, has it executed, and answers it: whatever happens inside, the caller gets a reply.
 */
public final class Dispatcher implements RequestHandler {
    private static final System.Logger LOG = System.getLogger(Dispatcher.class.getName());
    private static final int EINTR = -Errno.EINTR.number();
    private static final int EAGAIN = -Errno.EAGAIN.number();
    private static final int ENOENT = -Errno.ENOENT.number();
    private static final int EINVAL = -Errno.EINVAL.number();
    private static final int EIO = -Errno.EIO.number();
    private static final int ESTALE = -Errno.ESTALE.number();
    private static final int ENODEV = -Errno.ENODEV.number();
    private static final int ENOTCONN = -Errno.ENOTCONN.number();
    private static final int ECANCELED = -Errno.ECANCELED.number();
    private static final int ECONNABORTED = -Errno.ECONNABORTED.number();

    private final Session session;
    private final ParkedRequests parked;
    private final Lifecycle lifecycle;
    private final RequestTable table;
    private final InputOutputErrors inputOutputErrors;
    private final Counter malformed;
    private final Counter unexpected;
    private final HostClock clock;
    private final SlowOperations slow;
    private final Callers callers;

    /** A reader has failed. */
    private final AtomicBoolean broken = new AtomicBoolean();

    /** @param device MAJ:MIN of this mount, empty if it is not known */
    public Dispatcher(
            Session session, ParkedRequests parked, Lifecycle lifecycle, String device, Counters allCounters) {

        this.session = session;
        this.clock = session.host.clock();
        this.slow = new SlowOperations(clock, allCounters);
        this.inputOutputErrors = new InputOutputErrors(clock, allCounters);
        this.callers = new Callers(clock);
        this.parked = parked;
        if (!device.isEmpty()) {
            parked.background().adjustThrough(new ConnectionLimits(DeviceNumber.parse(device)));
        }
        this.lifecycle = lifecycle;
        this.table = new RequestTable(session, lifecycle, device, allCounters);
        this.malformed = allCounters.get("fuse_malformed_requests");
        this.unexpected = allCounters.get("fuse_unexpected_failures");
    }

    /** Who logs operations that take long. */
    public SlowOperations slow() {
        return slow;
    }

    /** Who sends the requests. */
    public Callers callers() {
        return callers;
    }

    @Override
    public boolean next(Source source) {
        long n = source.receive();
        if (n < 0) {
            return readFailed(source, (int) n);
        }
        Exchange x = source.exchange();
        int result;
        try {
            if (!x.request().received((int) n)) {
                malformed.increment();
                return true;
            }
        } catch (MalformedRequestException e) {
            malformed.increment();
            LOG.log(System.Logger.Level.ERROR, "the kernel sent a request that is none: {0}", e.getMessage());
            x.port().send(EIO, 0);
            return true;
        }
        RequestTable.Row row = table.of(x.request().opcode());
        x.begin(row.kind(), session.groups.now());
        boolean inTurn = x.isTimed();
        result = inTurn || callers.isWatched() ? timed(x, row, inTurn) : again(x, row);
        if (x.hasWaited() && result != Exchange.PARKED) {
            slow.executed(x);
        }
        if (result == Exchange.PARKED) {
            putAside(source, x);
        } else if (result != Exchange.NO_REPLY) {
            answer(x, result);
        } else if (x.port().answersAlways()) {
            answer(x, 0);
        } else {
            x.end();
        }
        return true;
    }

    /** Callers get errors, and nothing waits for the current request any more. */
    @Override
    public void failed(Source source, Throwable failure) {
        // The log comes last: there may be no memory for it.
        unexpected.increment();
        Exchange x = source.exchange();
        x.closeWindow();
        x.end();
        lifecycle.failed(failure);
        if (broken.getAndSet(true)) {
            // Readers fail again and again, so perhaps none can read that the connection has ended.
            lifecycle.disconnected(true);
        } else {
            lifecycle.broken();
        }
        LOG.log(
                System.Logger.Level.ERROR,
                "a FUSE reader failed unexpectedly and the mount ends. This is a defect, please report it with this"
                        + " log",
                failure);
    }

    /**
     * Measures one request. What is put aside is left out: it would tell how long somebody waited for the archive.
     *
     * @param inTurn it is one of those that are always timed; others are only for who watches
     */
    private int timed(Exchange x, RequestTable.Row row, boolean inTurn) {
        long start = clock.nanoTime();
        int result = again(x, row);
        if (result != Exchange.PARKED) {
            long nanos = clock.nanoTime() - start;
            if (inTurn) {
                row.latencies().add(nanos);
            }
            if (callers.isWatched()) {
                callers.add(row.kind().opcode(), x.request().pid(), x.caller().uid(), nanos);
            }
        }
        return result;
    }

    /** As {@link #execute}, unless the request was put aside and its wait has ended with an error. */
    private int again(Exchange x, RequestTable.Row row) {
        int instead = admit(x);
        Parked before = x.takeResumed();
        if (before != null) {
            parked.begun(before);
            x.wasAside(clock.nanoTime() - before.first);
            if (before.errno == Errno.ENODATA.number() && x.caller().kind() == CallerKind.SAMBA) {
                // Samba would report that there is no such file.
                return EIO;
            }
            if (before.errno != 0) {
                return Failures.toKernel(before.errno);
            }
        }
        return instead == RequestWatch.EXECUTE ? session.watch.after(x, execute(x, row)) : instead;
    }

    /** As {@link RequestWatch#before}. */
    private int admit(Exchange x) {
        try {
            return session.watch.before(x);
        } catch (MalformedRequestException e) {
            return refuse(e);
        } catch (FsException e) {
            inputOutputErrors.met(x.request().opcode(), x.ino(), new FsException(Errno.EIO, Reason.of(e), e));
            return EIO;
        }
    }

    private int refuse(MalformedRequestException e) {
        malformed.increment();
        LOG.log(System.Logger.Level.ERROR, "the kernel sent a request that is none: {0}", e.getMessage());
        return EIO;
    }

    @Override
    public @Nullable Parked park(Exchange x, Runnable cancel) throws FsException {
        // A buffered write has its data in the kernel's pages already; others have to see that it is under way.
        if (x.inFlight().type().anew() != RequestKind.Anew.BY_DAEMON
                || x.inFlight().is(InFlight.Kind.BUFFERED_WRITE)) {
            parked.beginOnReader(x);
            return null;
        }
        Parked place = parked.begin(x, cancel);
        x.parks(place);
        return place;
    }

    private void putAside(Source source, Exchange x) {
        Parked place = x.takeParking();
        place.leaveReader();
        source.leave();
        parked.putAside(place);
    }

    @Override
    public void waits(Exchange x) {
        WriteOperations.waits(session, x);
        lifecycle.waits();
    }

    /** @return body length, negated errno or {@link Exchange#NO_REPLY} */
    private int execute(Exchange x, RequestTable.Row row) {
        int opcode = x.request().opcode();
        row.count().increment();
        try {
            if (row.kind().has(RequestKind.Trait.AFTER_STORES)) {
                session.files.deferred.await(x.ino());
            }
            return row.handler().execute(x);
        } catch (ParkedWork e) {
            return Exchange.PARKED;
        } catch (MalformedRequestException e) {
            return refuse(e);
        } catch (FsException e) {
            inputOutputErrors.met(opcode, x.ino(), e);
            // At ESTALE the kernel would ask again, and over io_uring say nothing of the signal that is pending.
            return e.errno() == Errno.ESTALE && x.isKilled() ? EINTR : Failures.toKernel(e.errno(), x);
        } catch (RuntimeException | Error e) {
            unexpected.increment();
            LOG.log(
                    System.Logger.Level.ERROR,
                    Opcode.name(opcode) + " of inode " + x.ino()
                            + " failed unexpectedly; the caller gets EIO. This is a defect, please"
                            + " report it with this log",
                    e);
            if (e instanceof Error || !x.inFlight().view().changesNothing()) {
                lifecycle.failed(e);
            }
            return EIO;
        } finally {
            parked.executed(x);
        }
    }

    private void answer(Exchange x, int result) {
        if (x.inFlight().unique() != x.request().unique()) {
            // Revocations have not waited for it.
            LOG.log(
                    System.Logger.Level.ERROR,
                    "a request was taken for answered before it was: {0} of inode {1}",
                    Opcode.name(x.request().opcode()),
                    x.ino());
            unexpected.increment();
        }
        int error = Math.min(result, 0);
        if (error != ESTALE) {
            session.cache.answered(x);
        }
        if (error != 0) {
            takeBack(x);
        }
        if (x.window() == 0) {
            session.grants.openWindow(x);
        }
        int sent = x.port().send(error, Math.max(result, 0));
        if (sent == 0) {
            return;
        }
        if (sent == EINVAL) {
            // Without any answer the caller would wait for ever.
            LOG.log(
                    System.Logger.Level.ERROR,
                    "the kernel refuses our reply to {0}: error {1}, {2} bytes",
                    Opcode.name(x.request().opcode()),
                    error,
                    Math.max(result, 0));
            unexpected.increment();
            x.port().send(EIO, 0);
        }
        if (error == 0) {
            takeBack(x);
        }
    }

    /**
     * The reply did not arrive, since the connection is gone or the kernel did not like it, or is an error: what it
     * gave is not given.
     */
    private void takeBack(Exchange x) {
        x.closeWindow();
        if (x.givenListing() > 0) {
            DirectoryOperations.takeBack(session, x.reply().body(), x.givenListing());
        }
        if (x.givenHandle() >= 0) {
            try {
                session.files.release(x.givenHandle());
            } catch (FsException e) {
                throw new IllegalStateException("handle " + x.givenHandle() + " vanished", e);
            }
        }
        if (x.givenNode() != 0) {
            session.grants.forget(x.givenNode(), 1);
        }
    }

    private boolean readFailed(Source source, int error) {
        if (!source.reportsEnd()) {
            if (error != ENOTCONN && error != ECONNABORTED && error != ENODEV && error != ECANCELED) {
                LOG.log(
                        System.Logger.Level.ERROR,
                        "requests over io_uring failed, the mount ends: {0}; mount again with -o transport=device",
                        Errno.of(-error).text());
                lifecycle.broken();
            }
            return false;
        }
        if (error == EINTR || error == EAGAIN || error == ENOENT) {
            return true;
        }
        lifecycle.disconnected(error == ECONNABORTED);
        return false;
    }
}
