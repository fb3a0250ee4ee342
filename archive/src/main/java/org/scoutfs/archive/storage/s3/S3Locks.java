package org.scoutfs.archive.storage.s3;

import java.io.IOException;
import java.io.InterruptedIOException;
import java.time.Duration;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;
import org.scoutfs.host.HostClock;
import org.scoutfs.host.HostRandom;
import software.amazon.awssdk.services.s3.model.PutObjectRequest;

/**
 * Locks that are objects. Their holder writes them again and again. One that has not changed for {@link #DEAD_NANOS},
 * by the clock of the one who looks, has no holder any more. No clocks of hosts are compared.
 *
 * <p>Writes have conditions, so of two who take a lock one is refused. Some servers ignore conditions. Each who has
 * taken a lock finds that out by a write that must be refused; if it is not, it waits until others who began before
 * have written as well, and looks whose lock it is. On such servers it also reads the lock before each later write.
 */
final class S3Locks {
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

    /** Of no object. */
    private static final String NO_ETAG = "0".repeat(32);

    private final S3Bucket bucket;
    private final HostClock clock;
    private final HostRandom random;

    /** What {@link #tryLock} last saw of each lock. */
    private final Map<String, Sighting> sightings = new ConcurrentHashMap<>();

    /** The last hold of each lock through this object. */
    private final Map<String, S3Lease> leases = new ConcurrentHashMap<>();

    /** Until the server has proved that it checks conditions, a read comes before each write of a holder. */
    private volatile boolean checksConditions;

    /** The server refuses every write that has a condition. */
    private volatile boolean refusesConditions;

    /** ETags go without the quotes that HTTP wants, since Ceph takes them only so, until a server wants them. */
    private volatile boolean wantsQuotes;

    /** @param nanos at which the first answer with this ETag had arrived */
    private record Sighting(String etag, long nanos) {}

    /** A lock as it was found. */
    private record Found(LockText text, S3Bucket.Contents contents) {
        String etag() {
            return contents.etag();
        }

        boolean isFree() {
            return text.isFree() || text.process() != null && text.process().hasEnded();
        }

        /** Says the server, with one clock: good for a guess whether to wait for a proof. */
        boolean seemsAlive() {
            return contents.modified() == null
                    || contents.serverTime() == null
                    || Duration.between(contents.modified(), contents.serverTime())
                                    .toNanos()
                            < DEAD_NANOS;
        }
    }

    S3Locks(S3Bucket bucket, HostClock clock, HostRandom random) {
        this.bucket = bucket;
        this.clock = clock;
        this.random = random;
    }

    boolean isLocked(String name) throws IOException {
        Found found = inspect(name);
        return found != null && !found.isFree() && found.seemsAlive();
    }

    /**
     * One request while another process holds it. Calls that find it unchanged for a minute prove its holder dead. Only
     * the first call waits for that proof, and only if the holder seems dead: a command may make no second call.
     */
    @Nullable
    S3Lease tryLock(String name) throws IOException {
        long asked = clock.nanoTime();
        Found found = inspect(name);
        if (found != null && !found.isFree() && !isOwnAndLost(name, found) && !isDead(name, found, asked)) {
            return null;
        }
        LockText mine = new LockText(Long.toHexString(random.nextNonZeroLong()), 1, ProcessMark.ofThis());
        String before = found == null ? null : found.etag();
        long begin = clock.nanoTime();
        String etag = replace(name, mine, before);
        if (etag == null || !isCertain(name, mine, before)) {
            return null;
        }
        S3Lease lease = new S3Lease(this, name, mine, etag, begin, clock);
        leases.put(name, lease);
        return lease;
    }

    /** After an outage the last holder need not wait for its own lock to stand still. */
    private boolean isOwnAndLost(String name, Found found) {
        S3Lease last = leases.get(name);
        return last != null && !last.isHeld() && last.holder().equals(found.text.holder());
    }

    private boolean isDead(String name, Found found, long askedNanos) throws IOException {
        Sighting last = sightings.get(name);
        if (last != null && last.etag.equals(found.etag())) {
            return askedNanos - last.nanos >= DEAD_NANOS;
        }
        sightings.put(name, new Sighting(found.etag(), clock.nanoTime()));
        return last == null && !leases.containsKey(name) && !found.seemsAlive() && standsStill(name, found);
    }

    @Nullable
    private Found inspect(String name) throws IOException {
        try {
            S3Bucket.Contents contents = bucket.get(name);
            return new Found(LockText.parse(contents.bytes()), contents);
        } catch (RefusedException e) {
            if (e.isMissingObject()) {
                return null;
            }
            throw e;
        }
    }

    private boolean standsStill(String name, Found first) throws IOException {
        long begin = clock.nanoTime();
        while (clock.nanoTime() - begin < DEAD_NANOS) {
            sleep(POLL_NANOS);
            Found now = inspect(name);
            if (now == null || !now.etag().equals(first.etag())) {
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
            return write(name, mine, before) == null && (before != null || write(name, mine, NO_ETAG) == null);
        } catch (IOException e) {
            // no proof: the way that needs none is taken
            return false;
        }
    }

    /**
     * Writes a lock as its holder.
     *
     * @return the new ETag; null if it has another holder now
     */
    @Nullable
    String rewrite(String name, String holder, LockText text, String before) throws IOException {
        if (checksConditions) {
            return replace(name, text, before);
        }
        Found now = inspect(name);
        return now != null && now.text.holder().equals(holder) ? replace(name, text, now.etag()) : null;
    }

    /**
     * Writes a lock that is as it was found.
     *
     * @param before null if there was none
     * @return the new ETag; null if it is not as it was found
     */
    private @Nullable String replace(String name, LockText text, @Nullable String before) throws IOException {
        String etag = write(name, text, before);
        if (etag != null) {
            return etag;
        }
        Found now = inspect(name);
        if (now != null && now.etag().equals(before)) {
            // It is as before all the same: this server wants the other spelling.
            boolean quotes = !wantsQuotes;
            etag = write(name, text, request -> request.ifMatch(spelled(now.etag(), quotes)));
            if (etag != null) {
                wantsQuotes = quotes;
            }
            return etag;
        }
        // An answer may have been lost, and the request was sent again.
        return now != null && now.text.equals(text) ? now.etag() : null;
    }

    private static String spelled(String etag, boolean quotes) {
        String bare = etag.replace("\"", "");
        return quotes ? '"' + bare + '"' : bare;
    }

    private @Nullable String write(String name, LockText text, @Nullable String before) throws IOException {
        return write(
                name,
                text,
                before == null
                        ? request -> request.ifNoneMatch("*")
                        : request -> request.ifMatch(spelled(before, wantsQuotes)));
    }

    private @Nullable String write(String name, LockText text, Consumer<PutObjectRequest.Builder> condition)
            throws IOException {
        byte[] bytes = text.bytes();
        if (!refusesConditions) {
            try {
                return bucket.put(name, bytes, bytes.length, condition);
            } catch (RefusedException e) {
                if (e.isOtherThanExpected()) {
                    return null;
                }
                if (!e.isUnsupported()) {
                    throw e;
                }
                refusesConditions = true;
                checksConditions = false;
            }
        }
        return bucket.put(name, bytes, bytes.length, request -> {});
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
