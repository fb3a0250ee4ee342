package org.scoutfs.archive.backend.s3;

import java.io.EOFException;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.nio.file.NoSuchFileException;
import java.time.Instant;
import java.util.Arrays;
import java.util.Collection;
import java.util.Comparator;
import java.util.HexFormat;
import java.util.List;
import java.util.Optional;
import org.jspecify.annotations.Nullable;
import org.scoutfs.archive.backend.ColdObjectException;
import org.scoutfs.archive.backend.KeptVersions;
import org.scoutfs.archive.backend.Leases;
import org.scoutfs.archive.backend.LockOwner;
import org.scoutfs.archive.backend.ObjectStorage;
import org.scoutfs.archive.backend.RetriedRequests;
import org.scoutfs.archive.backend.StorageOptions;
import org.scoutfs.archive.backend.StoreLink;
import org.scoutfs.host.HostClock;
import org.scoutfs.host.HostRandom;
import software.amazon.awssdk.services.s3.model.HeadObjectResponse;
import software.amazon.awssdk.services.s3.model.ListObjectsV2Response;
import software.amazon.awssdk.services.s3.model.S3Object;

/** Stores objects in an S3 bucket, or under a prefix in one. */
public final class S3Storage implements ObjectStorage {
    private final String location;
    private final S3Bucket bucket;
    private final UnfinishedUploads unfinished;
    private final ColdObjects cold;
    private final Leases locks;
    private final S3Deletion deletion;
    private final Versioning versioning;
    private final KeptVersions versions;
    private final HostClock clock;
    private final HostRandom random;

    /**
     * Whether the bucket is known to exist. From then on, a 404 without an error code means that the object is missing.
     */
    private volatile boolean bucketIsKnown;

    private S3Storage(String location, S3Bucket bucket, Versioning versioning, HostClock clock, HostRandom random) {
        this.location = location;
        this.bucket = bucket;
        this.versioning = versioning;
        this.clock = clock;
        this.random = random;
        this.unfinished = new UnfinishedUploads(bucket, clock);
        this.cold = new ColdObjects(bucket, clock);
        this.locks = new Leases(new S3TaggedObjects(bucket), clock, random);
        this.deletion = new S3Deletion(bucket);
        this.versions = new S3Versions(bucket, cold, random);
    }

    /**
     * Opens the storage without sending a request.
     *
     * @param text {@code s3://BUCKET/PREFIX?option=value}
     */
    static S3Storage open(
            String text, StorageOptions options, S3Environment environment, HostClock clock, HostRandom random)
            throws IOException {
        try {
            S3Name name = S3Name.parse(text);
            S3Settings settings = S3Settings.of(name, options, environment);
            String server = settings.endpoint() == null
                    ? "the S3 server"
                    : settings.endpoint().toString();
            RetriedRequests requests =
                    new RetriedRequests(new S3Classifier(new S3Reasons(name.bucket(), server, clock)), clock, random);
            Versioning versioning = new Versioning();
            S3Bucket bucket =
                    new S3Bucket(S3Clients.open(settings, environment, versioning, clock), name, settings, requests);
            return new S3Storage(text, bucket, versioning, clock, random);
        } catch (IllegalArgumentException e) {
            throw new IOException(e.getMessage(), e);
        }
    }

    @Override
    public String location() {
        return location;
    }

    @Override
    public Upload create(String name, long expectedBytes) throws IOException {
        return create(name, expectedBytes, StoreLink.serial());
    }

    @Override
    public Upload create(String name, long expectedBytes, StoreLink link) throws IOException {
        return new S3Upload(bucket, name, expectedBytes, storageClass(name), unfinished, link);
    }

    private @Nullable String storageClass(String name) {
        return ObjectStorage.isContents(name) ? bucket.settings().storageClass() : null;
    }

    @Override
    public void put(String name, byte[] contents) throws IOException {
        String _ = bucket.put(name, contents, request -> request.storageClass(storageClass(name)));
    }

    @Override
    public byte[] get(String name) throws IOException {
        try {
            byte[] bytes = bucket.get(name).bytes();
            cold.wasRead(name);
            return bytes;
        } catch (RefusedException e) {
            throw unreadable(name, e);
        }
    }

    @Override
    public void read(String name, long position, ByteBuffer to) throws IOException {
        long wanted = to.remaining();
        if (wanted == 0) {
            return;
        }
        long count;
        try {
            count = bucket.read(name, null, position, to);
            cold.wasRead(name);
        } catch (RefusedException e) {
            if (e.status() != 416) {
                throw unreadable(name, e);
            }
            count = 0;
        }
        if (count < wanted) {
            throw new EOFException(bucket.describe(name) + " ends before " + (position + wanted));
        }
        to.position(to.limit());
    }

    private IOException unreadable(String name, RefusedException refused) throws IOException {
        if (refused.isMissingObject()) {
            return missing(name);
        }
        return refused.code().equals(ColdObjects.CODE) ? cold.onRefusedRead(name) : refused;
    }

    @Override
    public void orderRestore(String name) throws IOException {
        try {
            cold.orderRestore(name);
        } catch (RefusedException e) {
            throw e.isMissingObject() ? missing(name) : e;
        }
    }

    private NoSuchFileException missing(String name) {
        return new NoSuchFileException(bucket.name().place() + "/" + name);
    }

    @Override
    public @Nullable Info info(String name) throws IOException {
        try {
            HeadObjectResponse object = bucket.head(name);
            bucketIsKnown = true;
            return new Info(
                    name,
                    object.contentLength(),
                    seconds(object.lastModified()),
                    cold.isCold(name, object),
                    ETags.normalize(object.eTag()));
        } catch (RefusedException e) {
            if (!e.isMissingObject() || !bucketIsKnown) {
                // Answers to HEAD have no error message. If the bucket itself does not work, this listing fails with
                // one.
                ListObjectsV2Response _ = bucket.list(name, request -> request.maxKeys(1));
                bucketIsKnown = true;
            }
            if (e.isMissingObject()) {
                return null;
            }
            throw e;
        }
    }

    @Override
    public void forEach(String prefix, Visitor visitor) throws IOException {
        forEachAfter(prefix, "", visitor);
    }

    @Override
    public void forEachAfter(String prefix, String after, Visitor visitor) throws IOException {
        String top = bucket.name().prefix();
        Pages<ListObjectsV2Response> pages = new Pages<>(
                bucket,
                "list " + bucket.name().place(),
                (s3, last) -> s3.listObjectsV2(request -> request.bucket(bucket.bucket())
                        .prefix(top + prefix)
                        .startAfter(after.isEmpty() || last != null ? null : top + after)
                        .continuationToken(last == null ? null : last.nextContinuationToken())),
                page -> Pages.Shape.of(page.name(), page.contents(), page.isTruncated(), page.nextContinuationToken()));
        for (ListObjectsV2Response page = pages.next(); page != null; page = pages.next()) {
            for (S3Object object : page.contents()) {
                String name = bucket.object(object.key());
                if (name != null && name.compareTo(after) > 0 && !visitor.visit(info(name, object))) {
                    return;
                }
            }
        }
    }

    private Info info(String name, S3Object object) throws IOException {
        return new Info(
                name,
                bucket.required(object.size(), "the length of " + name),
                seconds(object.lastModified()),
                cold.isInColdClass(name, object),
                ETags.normalize(object.eTag()));
    }

    /** An object of unknown age counts as new, so that nothing is deleted for being old. */
    private long seconds(@Nullable Instant modified) {
        Instant known = S3Bucket.known(modified);
        return known == null ? clock.wallTime().seconds() : known.getEpochSecond();
    }

    @Override
    public void delete(Collection<String> names) throws IOException {
        deletion.delete(names);
    }

    @Override
    public String whyDeleteFreesNothing() throws IOException {
        return versioning.isUsed(bucket, this::headNewestAtTop)
                ? "bucket '" + bucket.bucket() + "' keeps old versions: only a lifecycle rule that expires noncurrent"
                        + " versions frees space; take the rules from 'Versioned buckets' in archive-s3.md"
                : "";
    }

    @Override
    public String durabilityWarning() throws IOException {
        List<String> servers =
                bucket.list("", request -> request.maxKeys(1)).sdkHttpResponse().matchingHeaders("Server");
        return servers.stream().anyMatch(server -> server.contains("SeaweedFS"))
                ? bucket.name().place() + " is on SeaweedFS, which by default confirms objects before they are on"
                        + " disk, so a power cut there can lose released files: see 'Servers that do"
                        + " not sync' in archive-s3.md"
                : "";
    }

    @Override
    public boolean isPublic() throws IOException {
        String name = PUBLIC_PROBE + HexFormat.of().toHexDigits(random.nextLong());
        byte[] contents = name.getBytes(StandardCharsets.US_ASCII);
        // A place of contents may take only their class.
        String _ = bucket.put(
                name,
                contents,
                request -> request.storageClass(bucket.settings().storageClass()));
        try {
            // A page for signing in may come with a status of success, so only the contents count.
            return Arrays.equals(contents, bucket.getWithoutKeys(name, contents.length));
        } catch (RefusedException e) {
            if (e.isOverload()) {
                throw e;
            }
            return e.code().equals(ColdObjects.CODE);
        } finally {
            try {
                delete(List.of(name));
            } catch (RefusedException e) {
                // Keys that may not delete still serve for archiving.
            }
        }
    }

    @Override
    public KeptVersions versions() {
        return versions;
    }

    @Override
    public String recoveryAdvice() {
        return Versioning.mayBeUsed(bucket.withFewTries()) ? ObjectStorage.super.recoveryAdvice() : "";
    }

    /**
     * Sends HEAD for the newest object at the top of the store, where the lock is too. The newest is the most likely to
     * have been written after versioning was turned on.
     */
    private void headNewestAtTop() throws IOException {
        Optional<S3Object> newest = bucket.list("", request -> request.delimiter("/")).contents().stream()
                .max(Comparator.comparingLong(object -> seconds(object.lastModified())));
        String name = newest.isEmpty() ? null : bucket.object(newest.get().key());
        if (name != null) {
            Info _ = info(name);
        }
    }

    @Override
    public List<ColdObjectException> pendingRestores() {
        return cold.awaited();
    }

    @Override
    public @Nullable Held tryLock(String name) throws IOException {
        return locks.tryLock(name);
    }

    @Override
    public @Nullable Held tryLock(String name, LockOwner owner) throws IOException {
        return locks.tryLock(name, owner);
    }

    @Override
    public boolean isLocked(String name) throws IOException {
        return locks.isLocked(name);
    }

    @Override
    public long removeLeftovers() throws IOException {
        return unfinished.removeIdle();
    }

    @Override
    public void close() {
        bucket.client().close();
    }
}
