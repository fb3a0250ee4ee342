package org.scoutfs.archive.agent;

import java.io.IOException;
import java.util.Objects;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.ReentrantLock;
import org.jspecify.annotations.Nullable;
import org.scoutfs.archive.hosts.ArchiveContext;
import org.scoutfs.archive.hosts.Membership;
import org.scoutfs.archive.hosts.OtherCopyException;
import org.scoutfs.archive.hosts.Role;
import org.scoutfs.archive.hosts.Stamp;
import org.scoutfs.archive.hosts.Stamps;
import org.scoutfs.archive.hosts.StoreView;
import org.scoutfs.archive.store.ArchiveStore;
import org.scoutfs.archive.store.Need;
import org.scoutfs.archive.store.ReplacedStoreException;
import org.scoutfs.error.FsException;
import org.scoutfs.error.Reason;

/**
 * Finds out what this agent sees of one store, for its entry in the roster, and writes the store's stamps while the
 * agent archives into it. A store may hang, so each has a watch and a thread of its own. Thread-safe.
 */
final class StoreWatch {
    /** The time between two checks of a store that has a problem. Others are checked when their stamp changes. */
    private static final long RECHECK_NANOS = TimeUnit.SECONDS.toNanos(5);

    private final ArchiveContext context;
    private final ArchiveStore store;
    private final Stamps stamps;
    private final Membership membership;
    private final boolean writes;
    private final Runnable onChange;
    private final Runnable onReplaced;
    private final ReentrantLock lock = new ReentrantLock();
    private volatile StoreView view = StoreView.UNCHECKED;
    private volatile @Nullable IOException failure;

    /** Whether a call to the store has failed since the last check. */
    private volatile boolean suspect;

    /** Whether the store was seen with a stamp that was written after it was opened, so that it is no clone. */
    private volatile boolean proved;

    private @Nullable String firstStamp;
    private String checkedStamp = "";
    private long checkedNanos;
    private Membership.@Nullable Tenure stampedTenure;

    /** Whether this agent has written to the store since its last stamp. */
    private volatile boolean unstamped;

    /**
     * @param writes whether this agent may archive into the store
     * @param onChange is called when the {@link #view} has changed
     * @param onReplaced is called when the store has to be opened again
     */
    StoreWatch(
            ArchiveContext context,
            ArchiveStore store,
            Membership membership,
            boolean writes,
            Runnable onChange,
            Runnable onReplaced) {
        this.context = context;
        this.store = store;
        this.stamps = context.stamps(store);
        this.membership = membership;
        this.writes = writes;
        this.onChange = onChange;
        this.onReplaced = onReplaced;
    }

    /** Returns the result of the last check, unless the store hangs. It never waits. */
    StoreView view() {
        IOException hang = context.stores().whyHanging(store);
        return hang == null || view.access().isOtherCopy() ? view : StoreView.none(Reason.of(hang));
    }

    boolean isChecked() {
        return view.access() != StoreView.Access.UNCHECKED;
    }

    /** Whether this agent may give files copies in the store although another one archives into it. */
    boolean isProved() {
        return proved && view.access() == StoreView.Access.WRITES;
    }

    /** Throws if the last check has not found the store. */
    void requireReached() throws IOException {
        IOException why = failure;
        if (why != null) {
            throw why;
        }
    }

    /** Makes the next poll check the store, because a call to it has failed. */
    void suspect() {
        suspect = true;
    }

    /** Makes the next poll write a stamp, because this agent has written to the store. */
    void noteWrite() {
        unstamped = true;
    }

    /** Checks the store if that is due, and writes a stamp or asks for one. */
    void poll() throws FsException {
        lock.lock();
        try {
            Stamp stamp = stamps.read();
            boolean troubled = suspect || !view.problem().isEmpty();
            if (!isChecked()
                    || !stamp.name().equals(checkedStamp)
                    || troubled && context.clock().nanoTime() - checkedNanos >= RECHECK_NANOS
                    || !troubled && store.isReplaced()) {
                check(stamp);
            }
            if (view.access() == StoreView.Access.WRITES && !suspect) {
                exchangeStamp(stamp);
            }
        } finally {
            lock.unlock();
        }
    }

    private void check(Stamp stamp) throws FsException {
        boolean probes = suspect || !view.problem().isEmpty() || store.version() < ArchiveStore.VERSION;
        suspect = false;
        firstStamp = Objects.requireNonNullElse(firstStamp, stamp.name());
        StoreView.Access access;
        IOException why = null;
        String problem;
        try {
            store.check(Need.READ);
            proved |= !stamp.name().equals(firstStamp);
            problem = probes ? whyNotWritable() : "";
            access = writes && problem.isEmpty() ? StoreView.Access.WRITES : StoreView.Access.READS;
        } catch (IOException e) {
            why = e;
            problem = Reason.of(e);
            access = classify(e);
            context.stores().failed(store, e);
        }
        checkedStamp = stamp.name();
        checkedNanos = context.clock().nanoTime();
        failure = why;
        noteDispute(access);
        // A problem keeps its first text, because each change of the entry takes the root's lock from all hosts.
        setView(new StoreView(access, stamp.term(), false, access == view.access() ? view.problem() : problem));
    }

    private StoreView.Access classify(IOException why) {
        if (why instanceof ReplacedStoreException) {
            onReplaced.run();
        }
        if (!(why instanceof OtherCopyException)) {
            return StoreView.Access.NONE;
        }
        return view.access() == StoreView.Access.CLONE
                        || writes && whyNotWritable().isEmpty()
                ? StoreView.Access.CLONE
                : StoreView.Access.REPLICA;
    }

    /** Raises the store's version, too. That must not wait for the role, which a program that it stops may have. */
    private String whyNotWritable() {
        try {
            if (writes) {
                store.raiseVersion();
                store.stamps().probe(context.stores().host().random().nextLong());
            }
            return "";
        } catch (IOException e) {
            return Reason.of(e);
        }
    }

    /** The volume remembers a clone until its host sees the store, since the end of an agent settles nothing. */
    private void noteDispute(StoreView.Access access) throws FsException {
        String host = context.volume().hostName();
        boolean clone = access == StoreView.Access.CLONE;
        if (clone
                || access.reaches()
                        && membership.others().agents().stream()
                                .noneMatch(agent ->
                                        agent.host().equals(host) && agent.has(store.id(), StoreView.Access.CLONE))) {
            Stamp _ = stamps.change(now -> now.name().equals(checkedStamp) ? now.withClone(host, clone) : now);
        }
    }

    private void setView(StoreView next) {
        StoreView before = view;
        view = next;
        if (next.access() != before.access() && next.access() == StoreView.Access.READS && writes) {
            context.log()
                    .problem(store.location()
                            + " refuses writes from this host; files that it has can still be released: "
                            + next.problem());
        } else if (next.access() != before.access() && next.access().isOtherCopy() && !writes) {
            context.log().problem(next.problem());
        }
        if (!next.equals(before)) {
            onChange.run();
        }
    }

    private void exchangeStamp(Stamp stamp) throws FsException {
        Membership.Tenure tenure = membership.tenure(Role.archiving(store.id()));
        try {
            if (tenure != null) {
                stamp(tenure, stamp.asked());
            } else if (!proved
                    && !stamp.name().isEmpty()
                    && !membership.others().claiming(Role.archiving(store.id())).isEmpty()) {
                Stamp _ = stamps.change(now -> now.name().equals(firstStamp) ? now.asking() : now);
            }
        } catch (IOException e) {
            // The archiver meets the same failure, and reports it.
            suspect();
        }
    }

    /** Writes a stamp if this tenure has none yet, or the agent has written to the store since. */
    void stampIfDue(Membership.Tenure tenure) throws FsException, IOException {
        lock.lock();
        try {
            stamp(tenure, false);
        } finally {
            lock.unlock();
        }
    }

    private void stamp(Membership.Tenure tenure, boolean asked) throws FsException, IOException {
        boolean first = !tenure.equals(stampedTenure);
        if ((first || asked || unstamped) && tenure.isConfirmed()) {
            unstamped = false;
            Stamp written;
            try {
                written = stamps.write(membership.number(), first);
            } catch (FsException | IOException e) {
                unstamped = true;
                throw e;
            }
            stampedTenure = tenure;
            checkedStamp = written.name();
        }
    }
}
