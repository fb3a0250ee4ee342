package org.scoutfs.fuse.restart;

import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.function.BooleanSupplier;
import java.util.function.Supplier;
import java.util.stream.Collectors;
import java.util.stream.LongStream;
import org.jspecify.annotations.Nullable;
import org.scoutfs.counter.Counters;
import org.scoutfs.error.Errno;
import org.scoutfs.error.FsException;
import org.scoutfs.fuse.cache.KernelCache;
import org.scoutfs.fuse.file.OpenFiles;
import org.scoutfs.fuse.notify.NotificationRecords;
import org.scoutfs.fuse.notify.Notifier;
import org.scoutfs.fuse.operation.RequestWatch;
import org.scoutfs.fuse.protocol.NodeId;
import org.scoutfs.fuse.protocol.Opcode;
import org.scoutfs.fuse.transport.Exchange;
import org.scoutfs.fuse.transport.InFlight;
import org.scoutfs.fuse.transport.QueueKicks;
import org.scoutfs.fuse.transport.ReaderList;
import org.scoutfs.fuse.transport.RequestSlots;
import org.scoutfs.host.Host;
import org.scoutfs.host.Uninterruptibly;
import org.scoutfs.ledger.Ledger;
import org.scoutfs.vfs.CacheOwner;
import org.scoutfs.vfs.Vfs;

/**
 * How one daemon of a mount follows another (spec/fuse/restarts.md). Safe for all threads.
 *
 * <pre>
 * the old daemon                     the new one
 *   {@link #handOver}, or it crashes
 *   its process ends                   {@link #inherit}: what the kernel has is entered, requests are held
 *                                      it joins the cluster, and gets the transaction
 *                                      {@link #assessLosses}: the mount may end here
 *                                      {@link #resume}: requests and revocations go on
 * </pre>
 */
public final class Succession implements RequestWatch {
    private static final long PAUSE_NANOS = 500_000;

    private static final long FIRST_COMMIT_NANOS = 10_000_000_000L;

    /** Inodes whose pages are dropped at a time: revocations of their groups wait meanwhile. */
    private static final int AT_A_TIME = 4096;

    /** Requests about an open file, for which "no such file" would be a riddle. */
    private static final Set<Integer> OF_OPEN_FILE = Set.of(Opcode.READ, Opcode.WRITE, Opcode.FALLOCATE, Opcode.LSEEK);

    private final Ledger ledger;
    private final Vfs vfs;
    private final OpenFiles files;
    private final KernelCache cache;
    private final Notifier notifier;
    private final RequestSlots slots;
    private final Host host;
    private final RecoveryRecords records;
    private final LostChanges losses;
    private final NotificationRecords notifications;
    private final Gate gate;
    private final HeldRevocations revocations;
    private final LostLookups lostLookups;
    private final RepeatedRequests repeated;
    private final QueueKicks kicks = new QueueKicks();

    /** The predecessor has not handed over. */
    private final boolean crashed;

    /** From {@link #inherit} to {@link #resume}. */
    private long[] inheritedNodes = {};

    private long namesEndNanos;

    public Succession(
            Ledger ledger,
            Vfs vfs,
            OpenFiles files,
            KernelCache cache,
            Notifier notifier,
            ReaderList readers,
            RequestSlots slots,
            Host host,
            Counters counters) {
        this.ledger = ledger;
        this.vfs = vfs;
        this.files = files;
        this.cache = cache;
        this.notifier = notifier;
        this.slots = slots;
        this.host = host;
        this.records = new RecoveryRecords(ledger, files);
        this.losses = new LostChanges(ledger, vfs, files, records.handles, counters);
        this.notifications = new NotificationRecords(ledger);
        notifier.recordIn(notifications);
        this.gate = new Gate(readers, ledger.isInherited() ? Gate.Level.EVERYTHING : Gate.Level.NOTHING);
        this.revocations = new HeldRevocations(cache, ledger.isInherited());
        this.lostLookups = new LostLookups(records.lookups, notifier, host.clock(), this::giveBack);
        this.repeated = new RepeatedRequests(vfs);
        this.crashed = ledger.isInherited() && ledger.stage() != Ledger.Stage.HANDED_OVER;
    }

    /** What the file system is to tell of locks that go. */
    public CacheOwner cacheOwner() {
        return revocations;
    }

    // The old daemon.

    /**
     * Brings the mount to a state in which this process can end without any loss, and leaves it so: the caller ends the
     * process, or calls {@link #goOn}.
     *
     * @param timeoutNanos for how long programs may be held for that
     * @throws FsException ETIMEDOUT with what has taken too long; the mount goes on
     */
    public void handOver(long timeoutNanos) throws FsException {
        // While programs go on: the last commit is then a small one.
        commit(host.clock().nanoTime() + Math.max(timeoutNanos, FIRST_COMMIT_NANOS));
        long deadline = host.clock().nanoTime() + timeoutNanos;
        boolean done = false;
        try {
            // Each step may need what the later ones hold.
            hold(Gate.Level.CHANGES, deadline);
            revocations.hold(true);
            await(() -> !revocations.isAnyRunning(), deadline, () -> "a lock that is on its way to another mount");
            hold(Gate.Level.WRITE_BACK, deadline);
            commit(deadline);
            losses.committed();
            ledger.enter(Ledger.Stage.HANDED_OVER);
            hold(Gate.Level.EVERYTHING, deadline);
            // A thread that waits in the kernel would keep the process from ending.
            await(notifier::isIdle, deadline, () -> "the kernel to drop what it has cached");
            done = true;
        } finally {
            if (!done) {
                goOn();
            }
        }
    }

    /** This daemon serves the mount. */
    public void goOn() {
        if (ledger.stage() == Ledger.Stage.HANDED_OVER) {
            ledger.enter(Ledger.Stage.SERVING);
        }
        gate.hold(Gate.Level.NOTHING);
        revocations.hold(false);
    }

    private void hold(Gate.Level level, long deadline) throws FsException {
        gate.hold(level);
        await(() -> gate.straggler() == null, deadline, () -> {
            InFlight.View view = gate.straggler();
            return view == null
                    ? "a request"
                    : "the request " + view.type().name() + " of process " + view.pid() + " for inode " + view.node();
        });
    }

    /** On a thread of its own: without a leader it does not end. */
    private void commit(long deadline) throws FsException {
        CompletableFuture<@Nullable FsException> outcome = new CompletableFuture<>();
        host.threads().virtual("fuse-hand-over", () -> {
            try {
                files.deferred.awaitWritten(0, -1);
                vfs.fsync(Vfs.ROOT_INO);
                outcome.complete(null);
            } catch (FsException e) {
                outcome.complete(e);
            }
        });
        await(outcome::isDone, deadline, () -> "a commit, which needs the leader and both devices");
        FsException failure = outcome.join();
        if (failure != null) {
            throw failure;
        }
    }

    private void await(BooleanSupplier condition, long deadline, Supplier<String> what) throws FsException {
        while (!condition.getAsBoolean()) {
            if (host.clock().nanoTime() - deadline > 0) {
                throw new FsException(Errno.ETIMEDOUT, "it has waited in vain for " + what.get());
            }
            Uninterruptibly.await(() -> host.clock().sleep(PAUSE_NANOS));
        }
    }

    // The new daemon.

    /**
     * Enters the lookups and the open files of the kernel. Takes no cluster lock; no reader runs yet.
     *
     * @param sinceNanos the predecessor has given no name since then
     * @param nameNanos how long the kernel keeps a name
     */
    public void inherit(long sinceNanos, long nameNanos) {
        List<LookupRecords.Count> counts = new ArrayList<>();
        records.lookups.inherit(counts::add);
        Set<Long> split = counts.stream()
                .filter(count -> !NodeId.isFirst(count.node()))
                .map(count -> NodeId.ino(count.node()))
                .collect(Collectors.toSet());
        cache.inherit(NodeId.of(Vfs.ROOT_INO), 0, false, sinceNanos);
        for (LookupRecords.Count count : counts) {
            long ino = NodeId.ino(count.node());
            vfs.inheritLookups(ino, count.lookups());
            cache.inherit(count.node(), count.lookups(), split.contains(ino), sinceNanos);
        }
        inheritedNodes = counts.stream().mapToLong(LookupRecords.Count::node).toArray();
        records.handles.inherit(vfs);
        namesEndNanos = sinceNanos + nameNanos;
    }

    /** Has the kernel give out what has come to its queues of io_uring meanwhile. The readers run. */
    public void kick(Path mountPoint, int queues) {
        host.threads().platform("fuse-kicks", () -> kicks.run(mountPoint, queues));
    }

    /**
     * For a predecessor that was killed and does not end: one of its notifications may wait in the kernel for a page,
     * which a request keeps locked. While this is on, such requests fail.
     *
     * @return the inodes of those notifications
     */
    public Set<Long> failPageRequests(boolean on) {
        Set<Long> inos = on ? notifications.inherited() : Set.of();
        gate.failPages(inos);
        return inos;
    }

    /**
     * The leader has given the mount this transaction, and nothing can be committed before this returns.
     *
     * @return the number of files and directories that have lost changes which programs were told are done
     */
    public long assessLosses(long firstSeq) {
        return losses.assess(firstSeq);
    }

    /** Lets requests and revocations go on, whatever was lost. */
    public void resume() {
        notifications.dropInherited();
        losses.accept();
        // Before any reply: the kernel does not believe one that such a message overtakes.
        long[] nodes = inheritedNodes;
        notifier.submit(1, (sender, _) -> {
                    sender.invalidateAttributes(Vfs.ROOT_INO);
                    LongStream.of(nodes)
                            .filter(node -> !sender.invalidateNode(node))
                            .forEach(lostLookups::doubt);
                })
                .await(host.clock(), Long.MAX_VALUE / 2);
        long namesNanos = namesEndNanos - host.clock().nanoTime();
        if (crashed && namesNanos > 0) {
            // The kernel may have names that the crash has undone.
            Uninterruptibly.await(() -> host.clock().sleep(namesNanos));
        }
        goOn();
        if (crashed) {
            dropPages(nodes);
        }
        inheritedNodes = new long[0];
    }

    /** The kernel may have pages and listings that the crash has undone. Requests have to be served for that. */
    private void dropPages(long[] nodes) {
        SortedMap<Long, Boolean> some = new TreeMap<>(Map.of(Vfs.ROOT_INO, true));
        for (long node : nodes) {
            some.put(NodeId.ino(node), true);
            if (some.size() == AT_A_TIME) {
                cache.changed(some);
                some.clear();
            }
        }
        cache.changed(some);
    }

    /** The kernel has let go. */
    public void close() {
        gate.close();
        revocations.hold(false);
    }

    // Requests.

    @Override
    public int before(Exchange x) throws FsException {
        if (kicks.isKick(x)) {
            return -Errno.EAGAIN.number();
        }
        slots.unpark(x);
        int refused = gate.pass(x);
        if (refused != 0) {
            return refused;
        }
        int instead = crashed && x.isInherited() ? repeated.before(x) : EXECUTE;
        if (instead == EXECUTE) {
            records.before(x);
            losses.before(x);
        }
        return instead;
    }

    @Override
    public int after(Exchange x, int result) {
        if (result == Exchange.PARKED) {
            slots.park(x);
            return result;
        }
        if (result == -Errno.ENOENT.number()
                && OF_OPEN_FILE.contains(x.request().opcode())) {
            return -Errno.EIO.number();
        }
        try {
            if (result >= 0) {
                records.succeeded(x);
            }
            int answer = losses.after(x, result);
            return crashed && x.isInherited() ? RepeatedRequests.after(x, answer) : answer;
        } catch (FsException e) {
            throw new IllegalStateException("a request that was executed cannot be noted", e);
        }
    }

    @Override
    public void forgotten(long node, long lookups) {
        if (NodeId.ino(node) == Vfs.ROOT_INO) {
            return;
        }
        switch (records.lookups.forget(node, lookups)) {
            case NOTHING -> records.handles.forgotten(node);
            case DOUBTFUL -> lostLookups.doubt(node);
            case SOME -> {}
        }
    }

    private void giveBack(LookupRecords.Count lost) {
        records.handles.forgotten(lost.node());
        cache.grants().forget(lost.node(), lost.lookups());
    }
}
