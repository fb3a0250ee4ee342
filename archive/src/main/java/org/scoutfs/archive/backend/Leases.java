package org.scoutfs.archive.backend;

import java.io.IOException;
import java.io.InterruptedIOException;
import java.time.Duration;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;
import org.scoutfs.host.HostClock;
import org.scoutfs.host.HostRandom;

/**
 * Implements locks for any remote storage. A lock is an object that its holder rewrites regularly. If another process
 * sees it unchanged for {@link #DEAD_NANOS} by its own clock, the holder counts as dead. Clocks of different hosts are
 * never compared.
 *
 * <p>Writes are conditional, so if two processes take a lock at once, one is refused. Some servers ignore conditions. A
 * process that has taken a lock tests for that with a write that must be refused. If the write succeeds, the process
 * waits until competing writes have arrived, and then reads who holds the lock. On such servers it also reads the lock
 * before each renewal.
 */
public final class Leases {
    /** The time from the start of one renewal to the start of the next. That makes 1,920 writes a day. */
    static final long RENEWAL_NANOS = TimeUnit.SECONDS.toNanos(45);

    /** The pause before a failed renewal is retried. */
    static final long RETRY_NANOS = TimeUnit.SECONDS.toNanos(2);

    /** A holder that could not renew its lock for this long treats it as lost, shortly before others may take it. */
    static final long LOST_NANOS = TimeUnit.SECONDS.toNanos(58);

    /** How long a lock must stay unchanged before its holder counts as dead. */
    static final long DEAD_NANOS = TimeUnit.SECONDS.toNanos(60);

    private static final long POLL_NANOS = TimeUnit.SECONDS.toNanos(5);

    /**
     * How long to wait for competing writes on a server that ignores conditions. It is longer than a small write takes.
     */
    private static final long SETTLING_NANOS = TimeUnit.SECONDS.toNanos(10);

    /** A tag that no object has, for a conditional write that must be refused. */
    private static final String NO_TAG = "0".repeat(32);

    private final TaggedObjects objects;
    private final HostClock clock;
    private final HostRandom random;

    /** What {@link #tryLock} last saw of each lock. */
    private final Map<String, Sighting> sightings = new ConcurrentHashMap<>();

    /** The latest lease that this instance has acquired on each lock. */
    private final Map<String, Lease> leases = new ConcurrentHashMap<>();

    /**
     * Whether the server has proved that it checks conditions. Until it has, a holder reads the lock before each write.
     */
    private volatile boolean checksConditions;

    /**
     * The tag that a lock was seen with.
     *
     * @param nanos when the first answer with this tag arrived
     */
    private record Sighting(String tag, long nanos) {}

    /** A lock object as it was read from the storage. */
    private record Found(
            LockText text, String tag, @Nullable Duration age) {
        boolean isFree() {
            return text.isFree() || text.process() != null && text.process().hasEnded();
        }

        /**
         * Guesses from the lock's age whether its holder is alive. The guess is never taken as proof that it is dead.
         */
        boolean seemsAlive() {
            return age == null || age.compareTo(Duration.ofNanos(DEAD_NANOS)) < 0;
        }
    }

    public Leases(TaggedObjects objects, HostClock clock, HostRandom random) {
        this.objects = objects;
        this.clock = clock;
        this.random = random;
    }

    public boolean isLocked(String name) throws IOException {
        Found found = readLock(name);
        return found != null && !found.isFree() && found.seemsAlive();
    }

    /**
     * Tries to acquire a lock, which costs one request while another process holds it. If calls find the lock unchanged
     * for a minute, its holder is dead. The first call waits for that minute if the holder seems dead, because a
     * command may make no second call. Later calls do not wait for it.
     */
    public ObjectStorage.@Nullable Held tryLock(String name) throws IOException {
        return tryLock(name, LockOwner.ALONE);
    }

    /** Tries to acquire a lock like {@link #tryLock(String)}, but takes it from a peer of its owner at once. */
    public ObjectStorage.@Nullable Held tryLock(String name, LockOwner owner) throws IOException {
        long asked = clock.nanoTime();
        Found found = readLock(name);
        if (found != null
                && !found.isFree()
                && !owner.peers().contains(found.text.agent())
                && !isOwnAndLost(name, found)
                && !isDead(name, found, asked)) {
            return null;
        }
        LockText mine =
                new LockText(Long.toHexString(random.nextNonZeroLong()), 1, ProcessIdentity.ofThis(), owner.number());
        String before = found == null ? null : found.tag();
        long begin = clock.nanoTime();
        String tag = replace(name, mine, before);
        if (tag == null || !confirmAcquired(name, mine, before)) {
            return null;
        }
        Lease lease = new Lease(this, name, mine, tag, begin, clock);
        leases.put(name, lease);
        return lease;
    }

    /**
     * Whether the lock still names a lease that this instance has lost, as in an outage. It can then be taken again at
     * once.
     */
    private boolean isOwnAndLost(String name, Found found) {
        Lease last = leases.get(name);
        return last != null && !last.isHeld() && last.holder().equals(found.text.holder());
    }

    private boolean isDead(String name, Found found, long askedNanos) throws IOException {
        Sighting last = sightings.get(name);
        if (last != null && last.tag.equals(found.tag())) {
            return askedNanos - last.nanos >= DEAD_NANOS;
        }
        sightings.put(name, new Sighting(found.tag(), clock.nanoTime()));
        return last == null && !leases.containsKey(name) && !found.seemsAlive() && staysUnchanged(name, found);
    }

    private @Nullable Found readLock(String name) throws IOException {
        TaggedObjects.Tagged object = objects.read(name);
        return object == null ? null : new Found(LockText.parse(object.bytes()), object.tag(), object.age());
    }

    private boolean staysUnchanged(String name, Found first) throws IOException {
        long begin = clock.nanoTime();
        while (clock.nanoTime() - begin < DEAD_NANOS) {
            sleep(POLL_NANOS);
            Found now = readLock(name);
            if (now == null || !now.tag().equals(first.tag())) {
                return false;
            }
        }
        return true;
    }

    private boolean confirmAcquired(String name, LockText mine, @Nullable String before) throws IOException {
        checksConditions = refusesStaleWrites(name, mine, before);
        if (checksConditions) {
            return true;
        }
        sleep(SETTLING_NANOS);
        Found now = readLock(name);
        return now != null && now.text.equals(mine);
    }

    /**
     * Tests whether the server refuses writes whose condition is false. It tests the condition for renewals too,
     * because a server may support only the one for creating an object.
     */
    private boolean refusesStaleWrites(String name, LockText mine, @Nullable String before) {
        try {
            return write(name, mine, before) == null && (before != null || write(name, mine, NO_TAG) == null);
        } catch (IOException e) {
            // Without proof, assume that the server ignores conditions.
            return false;
        }
    }

    /**
     * Writes a lock that this process holds, to renew or unlock it.
     *
     * @return the new tag; null if the lock has another holder now
     */
    @Nullable
    String rewrite(String name, String holder, LockText text, String before) throws IOException {
        if (checksConditions && objects.sendsConditions()) {
            return replace(name, text, before);
        }
        Found now = readLock(name);
        return now != null && now.text.holder().equals(holder) ? replace(name, text, now.tag()) : null;
    }

    /**
     * Writes a lock, provided that it has not changed since it was read.
     *
     * @param before the tag that was read; null if the lock object did not exist
     * @return the new tag; null if the lock has changed
     */
    private @Nullable String replace(String name, LockText text, @Nullable String before) throws IOException {
        String tag = write(name, text, before);
        if (tag != null) {
            return tag;
        }
        Found now = readLock(name);
        if (now != null && now.tag().equals(before)) {
            return objects.writeAfterWrongRefusal(name, text.bytes(), now.tag());
        }
        // The write may have succeeded: if its answer was lost, only the retry was refused.
        return now != null && now.text.equals(text) ? now.tag() : null;
    }

    private @Nullable String write(String name, LockText text, @Nullable String before) throws IOException {
        return objects.write(name, text.bytes(), before);
    }

    private void sleep(long nanos) throws IOException {
        try {
            clock.sleep(nanos);
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            throw new InterruptedIOException("interrupted while waiting for a lock");
        }
    }
}
