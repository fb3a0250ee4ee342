package org.scoutfs.archive.storage.s3;

import java.io.IOException;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;
import org.scoutfs.archive.storage.ColdObjectException;
import org.scoutfs.archive.storage.ObjectStorage;
import org.scoutfs.archive.storage.RejectedObjectException;
import org.scoutfs.host.HostClock;
import software.amazon.awssdk.services.s3.model.HeadObjectResponse;
import software.amazon.awssdk.services.s3.model.RestoreRequest;

/**
 * Orders and tracks the restores of objects in cold storage classes. Each restore is ordered only once, even if several
 * processes need it, because the server reports a restore that is in progress. Thread-safe.
 */
final class ColdObjects {
    /** The error code with which all servers that have cold classes refuse to read a cold object. */
    static final String CODE = "InvalidObjectState";

    private static final String IN_PROGRESS = "ongoing-request=\"true\"";
    private static final String RESTORED = "ongoing-request=\"false\"";
    private static final String DEEP_ARCHIVE = "DEEP_ARCHIVE";

    private static final String LIFECYCLE_ADVICE =
            "; this object must stay readable: limit the bucket's lifecycle rule to objects/ and packs/"
                    + " below the prefix";

    private final S3Bucket bucket;
    private final HostClock clock;
    private final Map<String, Order> awaited = new ConcurrentHashMap<>();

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

    static boolean needsRestores(@Nullable String storageClass) {
        return "GLACIER".equals(storageClass) || DEEP_ARCHIVE.equals(storageClass);
    }

    /**
     * Whether an object cannot be read now. An Intelligent-Tiering object keeps its class, but has an archive status
     * while it is in an archive tier.
     */
    static boolean isCold(HeadObjectResponse object) {
        return (needsRestores(object.storageClassAsString()) || object.archiveStatusAsString() != null)
                && !hasRestore(object, RESTORED);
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
                restore(name, object);
                awaited.put(name, new Order(now(), about, expiry));
            }
        } catch (RefusedException e) {
            if (e.code().equals("RestoreAlreadyInProgress")) {
                awaited.putIfAbsent(name, new Order(0, 0, expiry));
            } else if (!isWarm(e, object)) {
                throw e.isMissingObject() || e.isOverload() ? e : new RejectedObjectException(S3Failure.text(e));
            }
        }
    }

    /**
     * Whether the server refused a restore because the object does not need one. For classes that Amazon does not have,
     * only the server knows that.
     */
    private static boolean isWarm(RefusedException refused, HeadObjectResponse object) {
        return !isCold(object)
                && List.of(CODE, "ObjectAlreadyInActiveTierError").contains(refused.code());
    }

    private void restore(String name, HeadObjectResponse object) throws IOException {
        RestoreRequest.Builder wish = RestoreRequest.builder().glacierJobParameters(job -> job.tier(tier(object)));
        if (!"INTELLIGENT_TIERING".equals(object.storageClassAsString())) {
            // Intelligent-Tiering objects stay warm once restored, so only other classes take a number of days.
            wish.days(bucket.settings().restoreDays());
        }
        bucket.requests()
                .send(
                        "restore " + bucket.describe(name),
                        () -> bucket.client()
                                .restoreObject(request -> request.bucket(bucket.bucket())
                                        .key(bucket.key(name))
                                        .restoreRequest(wish.build())));
    }

    private static boolean isDeep(HeadObjectResponse object) {
        return DEEP_ARCHIVE.equals(object.storageClassAsString())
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
