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
 * Objects that must be restored from a cold class before they can be read. Each restore is ordered once, also if
 * several processes want it: the server reports one that is under way. All threads.
 */
final class ColdObjects {
    /** The error of a read, by all servers that have such classes. */
    static final String CODE = "InvalidObjectState";

    private static final String UNDER_WAY = "ongoing-request=\"true\"";
    private static final String RESTORED = "ongoing-request=\"false\"";
    private static final String DEEP_ARCHIVE = "DEEP_ARCHIVE";

    private static final String LIFECYCLE_ADVICE =
            "; the store needs it warm: limit the bucket's lifecycle rule to objects/ and packs/ below the prefix";

    private final S3Bucket bucket;
    private final HostClock clock;
    private final Map<String, Order> awaited = new ConcurrentHashMap<>();

    /**
     * The first two times as {@link ColdObjectException} has them: 0 for the order of another process.
     *
     * @param expirySeconds Unix time at which the restored copy is gone at the latest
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

    /** Intelligent-Tiering keeps its class, and has an archive status while the object is in an archive tier. */
    static boolean isCold(HeadObjectResponse object) {
        return (needsRestores(object.storageClassAsString()) || object.archiveStatusAsString() != null)
                && !hasRestore(object, RESTORED);
    }

    private static boolean hasRestore(HeadObjectResponse object, String state) {
        return object.restore() != null && object.restore().contains(state);
    }

    /** Those that may still come, or may be read and were not yet. */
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

    /** A read was refused because of the class. Control data is small and nothing works without it: it is restored. */
    ColdObjectException refused(String name) throws IOException {
        String advice = "";
        if (!name.startsWith(ObjectStorage.TABLES)
                && ObjectStorage.CONTENTS.stream().noneMatch(name::startsWith)) {
            try {
                order(name);
                advice = ", and its restore is ordered" + LIFECYCLE_ADVICE;
            } catch (RejectedObjectException e) {
                advice = " (" + e.getMessage() + ")" + LIFECYCLE_ADVICE;
            }
        }
        return awaited.getOrDefault(name, Order.NONE).exception(name, advice);
    }

    /** Sends no request while this process's own order is not yet due. */
    void order(String name) throws IOException {
        if (now() < awaited.getOrDefault(name, Order.NONE).aboutSeconds) {
            return;
        }
        HeadObjectResponse object = bucket.head(name);
        if (hasRestore(object, RESTORED)) {
            return;
        }
        long about = now() + seconds(object);
        long expiry = about + TimeUnit.DAYS.toSeconds(bucket.settings().restoreDays());
        try {
            if (hasRestore(object, UNDER_WAY)) {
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

    /** Only the server knows whether classes with other names than Amazon's need restores. */
    private static boolean isWarm(RefusedException refused, HeadObjectResponse object) {
        return !isCold(object)
                && List.of(CODE, "ObjectAlreadyInActiveTierError").contains(refused.code());
    }

    private void restore(String name, HeadObjectResponse object) throws IOException {
        RestoreRequest.Builder wish = RestoreRequest.builder().glacierJobParameters(job -> job.tier(tier(object)));
        if (!"INTELLIGENT_TIERING".equals(object.storageClassAsString())) {
            // those stay for good once they are back
            wish.days(bucket.settings().restoreDays());
        }
        bucket.requests()
                .send(
                        "restore " + bucket.place(name),
                        () -> bucket.client()
                                .restoreObject(request -> request.bucket(bucket.bucket())
                                        .key(bucket.key(name))
                                        .restoreRequest(wish.build())));
    }

    private static boolean isDeep(HeadObjectResponse object) {
        return DEEP_ARCHIVE.equals(object.storageClassAsString())
                || "DEEP_ARCHIVE_ACCESS".equals(object.archiveStatusAsString());
    }

    /** The deep classes have no expedited restores: Standard is their fastest. */
    private String tier(HeadObjectResponse object) {
        String tier = bucket.settings().restoreTier();
        return tier.equals("Expedited") && isDeep(object) ? "Standard" : tier;
    }

    /** What Amazon says it takes at most; others may differ. */
    private long seconds(HeadObjectResponse object) {
        boolean deep = isDeep(object);
        return switch (tier(object)) {
            case "Expedited" -> TimeUnit.MINUTES.toSeconds(5);
            case "Bulk" -> TimeUnit.HOURS.toSeconds(deep ? 48 : 12);
            default -> TimeUnit.HOURS.toSeconds(deep ? 12 : 5);
        };
    }
}
