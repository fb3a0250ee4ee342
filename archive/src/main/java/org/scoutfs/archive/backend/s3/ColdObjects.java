package org.scoutfs.archive.backend.s3;

import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;
import org.scoutfs.archive.backend.ColdObjectException;
import org.scoutfs.archive.backend.ObjectStorage;
import org.scoutfs.archive.backend.RejectedObjectException;
import org.scoutfs.host.HostClock;
import software.amazon.awssdk.services.s3.model.HeadObjectResponse;
import software.amazon.awssdk.services.s3.model.RestoreRequest;
import software.amazon.awssdk.services.s3.model.S3Object;

/**
 * Finds out which objects are cold, and orders and tracks their restores. Each restore is ordered only once, even if
 * several processes need it, because the server reports a restore that is in progress.
 *
 * <p>Sites name their storage classes themselves, so only the refusal of a read shows that one is cold. A read may be
 * billed, or count as an access, so of a class that can be read only the first object is tried. Thread-safe.
 */
final class ColdObjects {
    /** The error code with which all servers that have cold classes refuse to read a cold object. */
    static final String CODE = "InvalidObjectState";

    private static final String DEFAULT_CLASS = "STANDARD";
    private static final String IN_PROGRESS = "ongoing-request=\"true\"";
    private static final String RESTORED = "ongoing-request=\"false\"";

    private static final String LIFECYCLE_ADVICE =
            "; this object must stay readable: limit the bucket's lifecycle rule to objects/ and packs/"
                    + " below the prefix";

    private final S3Bucket bucket;
    private final HostClock clock;
    private final Map<String, Order> awaited = new ConcurrentHashMap<>();
    /** For each storage class that this process has met, whether its objects need restores. */
    private final Map<String, Boolean> classes = new ConcurrentHashMap<>();

    /**
     * An ordered restore. The first two times are those of {@link ColdObjectException}, and are 0 if another process
     * ordered it.
     *
     * @param expirySeconds the Unix time by which the restored copy has expired
     */
    private record Order(long sinceSeconds, long aboutSeconds, long expirySeconds) {
        static final Order NONE = new Order(0, 0, 0);

        ColdObjectException exception(String name, String advice) {
            return new ColdObjectException(name, sinceSeconds, aboutSeconds, advice);
        }
    }

    ColdObjects(S3Bucket bucket, HostClock clock) {
        this.bucket = bucket;
        this.clock = clock;
    }

    /** Whether the class of a listed object needs restores. Only the first object of a class costs requests. */
    boolean isInColdClass(String name, S3Object object) throws IOException {
        String storageClass = orDefault(object.storageClassAsString());
        if (!hasContents(name, object.size(), storageClass)) {
            return false;
        }
        if (!classes.containsKey(storageClass)) {
            try {
                boolean _ = isCold(name, storageClass, bucket.head(name));
            } catch (RefusedException e) {
                // A listing must not fail for one object. If that was only deleted, the next one shows the class.
                if (!e.isMissingObject()) {
                    classes.putIfAbsent(storageClass, false);
                }
            }
        }
        // An object without a length in another class may always be a stub.
        return object.size() == 0 || classes.getOrDefault(storageClass, false);
    }

    /** Whether an object is known to need a restore before it can be read. */
    boolean isCold(String name, HeadObjectResponse object) throws IOException {
        String storageClass = orDefault(object.storageClassAsString());
        return hasContents(name, object.contentLength(), storageClass) && isCold(name, storageClass, object);
    }

    private boolean isCold(String name, String storageClass, HeadObjectResponse object) throws IOException {
        if (object.archiveStatusAsString() != null) {
            // In Intelligent-Tiering the class says nothing: each object tells whether it is in an archive tier.
            classes.put(storageClass, false);
            return !hasRestore(object, RESTORED);
        }
        if (object.contentLength() == 0) {
            // What Ceph keeps of an object in a cloud tier looks empty.
            boolean stub = hasRestore(object, IN_PROGRESS) || !isEmpty(name);
            if (stub) {
                classes.put(storageClass, true);
            }
            return stub;
        }
        if (hasRestore(object, RESTORED) || hasRestore(object, IN_PROGRESS)) {
            classes.putIfAbsent(storageClass, true);
            return hasRestore(object, IN_PROGRESS);
        }
        boolean cold = classes.getOrDefault(storageClass, true) && refusesRead(name);
        classes.putIfAbsent(storageClass, cold);
        return cold;
    }

    private static boolean hasContents(String name, long bytes, String storageClass) {
        return ObjectStorage.isContents(name) && (bytes > 0 || !storageClass.equals(DEFAULT_CLASS));
    }

    /** Whether a read proves that an object has no bytes. */
    private boolean isEmpty(String name) throws IOException {
        try {
            return readFirstByte(name) == 0;
        } catch (RefusedException e) {
            if (e.status() != 416 && !e.code().equals(CODE)) {
                throw e;
            }
            return e.status() == 416;
        }
    }

    private long readFirstByte(String name) throws IOException {
        return bucket.withFewTries().read(name, null, 0, ByteBuffer.allocate(1));
    }

    /** An answer to HEAD leaves out the default class, which a listing names. */
    private static String orDefault(@Nullable String storageClass) {
        return Objects.requireNonNullElse(storageClass, DEFAULT_CLASS);
    }

    /** Reads one byte, and returns whether the server refuses that because the object is cold. */
    private boolean refusesRead(String name) throws IOException {
        try {
            long _ = readFirstByte(name);
            return false;
        } catch (RefusedException e) {
            // Any other refusal is reported to whoever needs the contents.
            return e.code().equals(CODE);
        }
    }

    private static boolean hasRestore(HeadObjectResponse object, String state) {
        return object.restore() != null && object.restore().contains(state);
    }

    /** Returns the objects whose restore is in progress, or is done but which were not read yet. */
    List<ColdObjectException> awaited() {
        long now = now();
        awaited.values().removeIf(order -> now > order.expirySeconds);
        return awaited.entrySet().stream()
                .map(entry -> entry.getValue().exception(entry.getKey(), ""))
                .toList();
    }

    private long now() {
        return clock.wallTime().seconds();
    }

    void wasRead(String name) {
        if (!awaited.isEmpty()) {
            awaited.remove(name);
        }
    }

    /**
     * Returns the exception for a read that the server refused because the object is cold. For control data it also
     * orders the restore, because that data is small and nothing works without it.
     */
    ColdObjectException onRefusedRead(String name) throws IOException {
        String advice = "";
        if (!name.startsWith(ObjectStorage.TABLES)
                && ObjectStorage.CONTENTS.stream().noneMatch(name::startsWith)) {
            try {
                orderRestore(name);
                advice = ", and its restore is ordered" + LIFECYCLE_ADVICE;
            } catch (RejectedObjectException e) {
                advice = " (" + e.getMessage() + ")" + LIFECYCLE_ADVICE;
            }
        }
        return awaited.getOrDefault(name, Order.NONE).exception(name, advice);
    }

    /** Orders the restore of an object. Sends no request while an earlier order of this process is not yet due. */
    void orderRestore(String name) throws IOException {
        if (now() < awaited.getOrDefault(name, Order.NONE).aboutSeconds) {
            return;
        }
        HeadObjectResponse object = bucket.head(name);
        if (hasRestore(object, RESTORED)) {
            return;
        }
        long about = now() + restoreSeconds(object);
        long expiry = about + TimeUnit.DAYS.toSeconds(bucket.settings().restoreDays());
        try {
            if (hasRestore(object, IN_PROGRESS)) {
                awaited.putIfAbsent(name, new Order(0, 0, expiry));
            } else {
                restore(name, null, object);
                awaited.put(name, new Order(now(), about, expiry));
            }
        } catch (RefusedException e) {
            if (e.code().equals("RestoreAlreadyInProgress")) {
                awaited.putIfAbsent(name, new Order(0, 0, expiry));
            } else if (!isWarm(e, name)) {
                throw e.isMissingObject() || e.isOverload() ? e : new RejectedObjectException(S3Failure.text(e));
            }
        }
    }

    /** Whether the server refused a restore because the object does not need one. */
    private boolean isWarm(RefusedException refused, String name) throws IOException {
        return List.of(CODE, "ObjectAlreadyInActiveTierError").contains(refused.code()) && !refusesRead(name);
    }

    /** Orders the restore of an earlier version, unless one is in progress. Nobody waits for it. */
    void orderVersion(String name, String version, HeadObjectResponse object) throws IOException {
        if (!hasRestore(object, IN_PROGRESS)) {
            restore(name, version, object);
        }
    }

    private void restore(String name, @Nullable String version, HeadObjectResponse object) throws IOException {
        RestoreRequest.Builder wish = RestoreRequest.builder().glacierJobParameters(job -> job.tier(tier(object)));
        if (!"INTELLIGENT_TIERING".equals(object.storageClassAsString())) {
            // Intelligent-Tiering objects stay warm once restored, so only other classes take a number of days.
            wish.days(bucket.settings().restoreDays());
        }
        bucket.send(
                "restore " + bucket.describe(name),
                s3 -> s3.restoreObject(request -> request.bucket(bucket.bucket())
                        .key(bucket.key(name))
                        .versionId(version)
                        .restoreRequest(wish.build())));
    }

    private static boolean isDeep(HeadObjectResponse object) {
        return "DEEP_ARCHIVE".equals(object.storageClassAsString())
                || "DEEP_ARCHIVE_ACCESS".equals(object.archiveStatusAsString());
    }

    /**
     * Returns the restore tier for an object. The deep classes have no Expedited tier, so they get Standard, their
     * fastest.
     */
    private String tier(HeadObjectResponse object) {
        String tier = bucket.settings().restoreTier();
        return tier.equals("Expedited") && isDeep(object) ? "Standard" : tier;
    }

    /** Returns the longest time that a restore takes according to Amazon. Other providers may differ. */
    private long restoreSeconds(HeadObjectResponse object) {
        boolean deep = isDeep(object);
        return switch (tier(object)) {
            case "Expedited" -> TimeUnit.MINUTES.toSeconds(5);
            case "Bulk" -> TimeUnit.HOURS.toSeconds(deep ? 48 : 12);
            default -> TimeUnit.HOURS.toSeconds(deep ? 12 : 5);
        };
    }
}
