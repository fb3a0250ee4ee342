package org.scoutfs.archive.hosts;

import java.io.IOException;
import java.io.InterruptedIOException;
import java.util.Collections;
import java.util.HexFormat;
import java.util.List;
import java.util.concurrent.TimeUnit;
import java.util.function.UnaryOperator;
import org.jspecify.annotations.Nullable;
import org.scoutfs.archive.store.ArchiveStore;
import org.scoutfs.archive.store.DisputedStoreException;
import org.scoutfs.archive.store.Need;
import org.scoutfs.archive.store.StoreHistory;
import org.scoutfs.archive.store.StoreStamps;
import org.scoutfs.archive.volume.Volume;
import org.scoutfs.archive.volume.VolumeFile;
import org.scoutfs.bulk.RecordChange;
import org.scoutfs.common.command.Advice;
import org.scoutfs.common.command.Failures;
import org.scoutfs.error.Errno;
import org.scoutfs.error.FsException;
import org.scoutfs.host.Host;

/**
 * Proves that a process sees the same store as the other hosts (docs/dev/archive-store.md#the-same-store). The agent
 * that archives writes a new stamp into the store whenever it has written something else, and then names it in the
 * volume. Thread-safe.
 */
public final class Stamps {
    static final String ADVICE =
            "Mount the same store on all hosts; if the hosts already do, or the other copy is gone,"
                    + " run 'scoutfs archive store accept' on a host that sees the store to keep";

    private static final int MAX_ATTEMPTS = 20;
    private static final long POLL_NANOS = TimeUnit.MILLISECONDS.toNanos(200);

    /** How long a process waits for the other agents to confirm a term. They look at the roster each second. */
    private static final long CONFIRM_NANOS = TimeUnit.SECONDS.toNanos(15);

    private final Volume volume;
    private final ArchiveStore store;
    private final Host host;

    public Stamps(Volume volume, ArchiveStore store, Host host) {
        this.volume = volume;
        this.store = store;
        this.host = host;
    }

    /**
     * Makes {@link ArchiveStore#check} refuse any copy of the store. So nothing counts as missing, damaged or unneeded
     * because a copy lacks it, and nothing is released or deleted while another host sees a clone.
     */
    public void guard() {
        store.askVolume(
                () -> {
                    try {
                        Stamp _ = check();
                    } catch (FsException e) {
                        throw new IOException(
                                "the volume does not say what " + store.location() + " should have: "
                                        + Failures.reason(e),
                                e);
                    }
                },
                () -> {
                    try {
                        requireAgreement(Roster.readAll(volume));
                    } catch (FsException e) {
                        throw new DisputedStoreException(
                                "the roster of the volume cannot be read: " + Failures.reason(e));
                    }
                });
    }

    public Stamp read() throws FsException {
        try (VolumeFile root = volume.open(Volume.ROOT, Volume.Access.READ)) {
            return Stamp.decode(store.id(), root.record(Stamp.markName(store.id())));
        }
    }

    /** Throws an {@link OtherCopyException} if this host sees a copy that lacks the latest stamp. */
    public void requireLatest() throws FsException, IOException {
        Stamp _ = check();
    }

    public boolean isLatestInStore() throws FsException, IOException {
        try {
            Stamp _ = check();
            return true;
        } catch (OtherCopyException e) {
            return false;
        }
    }

    /** Returns the latest stamp, if the store has it. */
    private Stamp check() throws FsException, IOException {
        store.check(Need.RECORD);
        Stamp stamp = read();
        while (!stamp.name().isEmpty() && !store.stamps().hasAtLeast(stamp.name())) {
            Stamp later = read();
            if (later.name().equals(stamp.name())) {
                // To rebuild a store from its cartridges is to accept it.
                if (StoreHistory.isRebuilt(store.storage())) {
                    break;
                }
                throw new OtherCopyException(store.location(), stamp);
            }
            stamp = later;
        }
        return stamp;
    }

    /** Changes what the volume knows of the stamp, durably. The change may be computed more than once. */
    public Stamp change(UnaryOperator<Stamp> change) throws FsException {
        String mark = Stamp.markName(store.id());
        for (int attempt = 0; attempt < MAX_ATTEMPTS; attempt++) {
            try (VolumeFile root = volume.open(Volume.ROOT, Volume.Access.READ)) {
                String former = root.record(mark);
                Stamp present = Stamp.decode(store.id(), former);
                Stamp next = change.apply(present);
                if (next.equals(present)) {
                    return present;
                }
                if (root.replaceRecord(new RecordChange(Volume.ROOT, mark, former, next.encode()))) {
                    volume.sync();
                    return next;
                }
            }
        }
        throw new FsException(Errno.EAGAIN, "other processes keep changing the stamp of " + store.location());
    }

    /**
     * Writes a new stamp into a store that has the latest one.
     *
     * @param agent the number of the agent that writes; 0 for a command
     * @param newTerm whether the other agents must confirm this stamp. They must in any case if another process has
     *     written the last one
     */
    public Stamp write(int agent, boolean newTerm) throws FsException, IOException {
        for (int attempt = 0; attempt < MAX_ATTEMPTS; attempt++) {
            store.check(Need.WRITE);
            Stamp former = check();
            Stamp written = replace(former, agent, newTerm || former.agent() != agent, false);
            if (written != null) {
                return written;
            }
        }
        throw new FsException(Errno.EAGAIN, "other processes keep changing the stamp of " + store.location());
    }

    /** Declares that this host sees the store, whatever it lacks, and ends any dispute. */
    public void accept() throws FsException, IOException {
        store.check(Need.WRITE);
        if (replace(read(), 0, true, true) == null) {
            throw new FsException(
                    Errno.EAGAIN, "an agent has just written to the store", new Advice("repeat this command"));
        }
    }

    /** Returns null if another process has written a stamp meanwhile. */
    private @Nullable Stamp replace(Stamp former, int agent, boolean newTerm, boolean endsDispute)
            throws FsException, IOException {
        List<String> before = store.stamps().listFrom(newTerm ? 0 : former.number());
        // A clone may have taken the place of the store since it was checked. A stamp would make it the store.
        if (!endsDispute && StoreStamps.highest(before) < former.number() && !StoreHistory.isRebuilt(store.storage())) {
            return null;
        }
        // The time keeps the numbers rising even for a copy that lacks the later stamps, after the volume went back.
        long number = Math.max(
                Math.max(former.number(), StoreStamps.highest(before)) + 1,
                host.clock().wallTime().seconds());
        String name = number + "." + HexFormat.of().toHexDigits(host.random().nextLong());
        List<String> added = store.stamps().add(name);
        store.check(Need.RECORD);
        Stamp now = change(present -> !present.name().equals(former.name())
                ? present
                : new Stamp(
                        name,
                        volume.hostName(),
                        agent,
                        newTerm ? number : present.term(),
                        false,
                        endsDispute ? Collections.emptySortedSet() : present.clones()));
        boolean named = now.name().equals(name);
        store.stamps().remove(named ? before : added);
        return named ? now : null;
    }

    /**
     * Proves that the store is not even a fresh clone, for a command that is about to give files new copies in it. The
     * agent that archives writes a new stamp for that. If there is none, the command writes it.
     */
    public void prove() throws FsException, IOException {
        Stamp before = check();
        long start = host.clock().nanoTime();
        while (!before.name().isEmpty()
                && hasArchiver()
                && host.clock().nanoTime() - start < Membership.SILENCE_NANOS) {
            if (!change(now -> now.name().equals(before.name()) ? now.asking() : now)
                    .name()
                    .equals(before.name())) {
                Stamp _ = check();
                awaitAgreement(0);
                return;
            }
            pause();
        }
        Stamp _ = write(0, true);
        awaitAgreement(0);
    }

    private boolean hasArchiver() throws FsException {
        return Roster.read(volume).claiming(Role.archiving(store.id())).stream()
                .anyMatch(agent -> agent.has(store.id(), StoreView.Access.WRITES));
    }

    private void requireAgreement(Roster roster) throws IOException {
        String dispute = roster.dispute(store.id(), store.location());
        if (!dispute.isEmpty()) {
            throw new DisputedStoreException(dispute);
        }
    }

    /**
     * Waits until all agents that can write the store have seen the latest term, and throws if one has not. A new
     * writer calls it before its first copy, because it may be the one that sees a clone.
     *
     * @param self the number of the agent that waits, which has just seen the store; 0 for a command
     */
    public void awaitAgreement(int self) throws FsException, IOException {
        for (long start = host.clock().nanoTime(); ; pause()) {
            Roster roster = Roster.readAll(volume);
            requireAgreement(roster);
            List<AgentEntry> unconfirmed = roster.unconfirmed(store.id()).stream()
                    .filter(agent -> agent.number() != self)
                    .toList();
            if (unconfirmed.isEmpty() || roster.dead(volume, true).containsAll(unconfirmed)) {
                return;
            }
            if (host.clock().nanoTime() - start >= CONFIRM_NANOS) {
                throw new IOException("the agent " + unconfirmed.getFirst().shown()
                        + " has not answered whether it sees the same " + store.location()
                        + "; if that agent has ended, start one, or run 'scoutfs archive run --once'");
            }
        }
    }

    private void pause() throws InterruptedIOException {
        try {
            host.clock().sleep(POLL_NANOS);
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            throw new InterruptedIOException("interrupted while waiting for the other agents");
        }
    }
}
