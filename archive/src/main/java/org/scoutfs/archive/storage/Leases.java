package org.scoutfs.archive.storage;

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
 * The locks of any remote storage. A lock is an object that its holder writes again and again. One that has not changed
 * for {@link #DEAD_NANOS}, by the clock of the one who looks, has no holder any more. No clocks of hosts are compared.
 *
 * <p>Writes have conditions, so of two who take a lock one is refused. Some servers ignore conditions. Each who has
 * taken a lock finds that out by a write that must be refused; if it is not, it waits until others who began before
 * have written as well, and looks whose lock it is. On such servers it also reads the lock before each later write.
 */
public final class Leases {
    /** From the start of one write of a holder to that of the next: 1,920 a day. */
    static final long RENEWAL_NANOS = TimeUnit.SECONDS.toNanos(45);

    /** After a renewal that failed. */
    static final long RETRY_NANOS = TimeUnit.SECONDS.toNanos(2);

    /** A holder that has written nothing for so long takes itself for dead, before others do. */
    static final long LOST_NANOS = TimeUnit.SECONDS.toNanos(58);

    /** The same in all releases: their agents may share a store. */
    static final long DEAD_NANOS = TimeUnit.SECONDS.toNanos(60);

    private static final long POLL_NANOS = TimeUnit.SECONDS.toNanos(5);

    /** Longer than a small write takes. */
    private static final long SETTLING_NANOS = TimeUnit.SECONDS.toNanos(10);

    /** No object has this tag. */
    private static final String NO_TAG = "0".repeat(32);

    private final TaggedObjects objects;
    private final HostClock clock;
    private final HostRandom random;

    /** What {@link #tryLock} last saw of each lock. */
    private final Map<String, Sighting> sightings = new ConcurrentHashMap<>();

    /** The last hold of each lock through this object. */
    private final Map<String, Lease> leases = new ConcurrentHashMap<>();

    /** Until the server has proved that it checks conditions, a read comes before each write of a holder. */
    private volatile boolean checksConditions;

    /** @param nanos at which the first answer with this tag had arrived */
    private record Sighting(String tag, long nanos) {}

    /** A lock as it was found. */
    private record Found(
            LockText text, String tag, @Nullable Duration age) {
        boolean isFree() {
            return text.isFree() || text.process() != null && text.process().hasEnded();
        }

        /** The age is only good for a guess whether to wait for a proof. */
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
        Found found = inspect(name);
        return found != null && !found.isFree() && found.seemsAlive();
    }

    /**
     * One request while another process holds it. Calls that find it unchanged for a minute prove its holder dead. Only
     * the first call waits for that proof, and only if the holder seems dead: a command may make no second call.
     */
    public ObjectStorage.@Nullable Held tryLock(String name) throws IOException {
        long asked = clock.nanoTime();
        Found found = inspect(name);
        if (found != null && !found.isFree() && !isOwnAndLost(name, found) && !isDead(name, found, asked)) {
            return null;
        }
        LockText mine = new LockText(Long.toHexString(random.nextNonZeroLong()), 1, ProcessIdentity.ofThis());
        String before = found == null ? null : found.tag();
        long begin = clock.nanoTime();
        String tag = replace(name, mine, before);
        if (tag == null || !isCertain(name, mine, before)) {
            return null;
        }
        Lease lease = new Lease(this, name, mine, tag, begin, clock);
        leases.put(name, lease);
        return lease;
    }

    /** After an outage the last holder need not wait for its own lock to stand still. */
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
        return last == null && !leases.containsKey(name) && !found.seemsAlive() && standsStill(name, found);
    }

    private @Nullable Found inspect(String name) throws IOException {
        TaggedObjects.Tagged object = objects.read(name);
        return object == null ? null : new Found(LockText.parse(object.bytes()), object.tag(), object.age());
    }

    private boolean standsStill(String name, Found first) throws IOException {
        long begin = clock.nanoTime();
        while (clock.nanoTime() - begin < DEAD_NANOS) {
            sleep(POLL_NANOS);
            Found now = inspect(name);
            if (now == null || !now.tag().equals(first.tag())) {
                return false;
            }
        }
        return true;
    }

    private boolean isCertain(String name, LockText mine, @Nullable String before) throws IOException {
        checksConditions = refusesStaleWrites(name, mine, before);
        if (checksConditions) {
            return true;
        }
        sleep(SETTLING_NANOS);
        Found now = inspect(name);
        return now != null && now.text.equals(mine);
    }

    /**
     * The lock is not as before any more. A server may know the condition of a first write, and not that of renewals.
     */
    private boolean refusesStaleWrites(String name, LockText mine, @Nullable String before) {
        try {
            return write(name, mine, before) == null && (before != null || write(name, mine, NO_TAG) == null);
        } catch (IOException e) {
            // no proof: the way that needs none is taken
            return false;
        }
    }

    /**
     * Writes a lock as its holder.
     *
     * @return the new tag; null if it has another holder now
     */
    @Nullable
    String rewrite(String name, String holder, LockText text, String before) throws IOException {
        if (checksConditions && objects.sendsConditions()) {
            return replace(name, text, before);
        }
        Found now = inspect(name);
        return now != null && now.text.holder().equals(holder) ? replace(name, text, now.tag()) : null;
    }

    /**
     * Writes a lock that is as it was found.
     *
     * @param before null if there was none
     * @return the new tag; null if it is not as it was found
     */
    private @Nullable String replace(String name, LockText text, @Nullable String before) throws IOException {
        String tag = write(name, text, before);
        if (tag != null) {
            return tag;
        }
        Found now = inspect(name);
        if (now != null && now.tag().equals(before)) {
            return objects.writeAfterWrongRefusal(name, text.bytes(), now.tag());
        }
        // An answer may have been lost, and the request was sent again.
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
