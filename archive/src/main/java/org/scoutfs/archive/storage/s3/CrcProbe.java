package org.scoutfs.archive.storage.s3;

import java.io.Closeable;
import java.io.IOException;
import java.io.InterruptedIOException;
import java.util.HexFormat;
import java.util.List;
import java.util.Map;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.ReentrantLock;
import java.util.function.Consumer;
import org.scoutfs.archive.storage.ObjectStorage;
import org.scoutfs.archive.storage.RetriedRequests;
import org.scoutfs.host.HostClock;
import org.scoutfs.host.HostRandom;
import software.amazon.awssdk.core.exception.SdkException;
import software.amazon.awssdk.core.sync.RequestBody;
import software.amazon.awssdk.services.s3.model.PutObjectRequest;
import software.amazon.awssdk.services.s3.model.UploadPartRequest;

/**
 * Finds out whether a server checks CRC32C, so that large contents need no MD5. This optimization saves about two
 * processor seconds for each GiB ({@code bench/run transfers large}). Some servers accept that checksum and ignore it,
 * so the server must be seen to refuse wrong bytes. Thread-safe.
 */
final class CrcProbe {
    private static final System.Logger LOG = System.getLogger(CrcProbe.class.getName());

    /** Smaller objects are not worth the nine requests of a probe. */
    private static final long MIN_BYTES = 1 << 20;

    /** The server may be upgraded or replaced while an agent runs. */
    private static final long VALID_NANOS = TimeUnit.HOURS.toNanos(1);

    /** An upload waits this long for the probe of another one, and then uses MD5. */
    private static final long WAIT_SECONDS = 5;

    private static final Body RIGHT = Body.of(new byte[] {'a'});
    private static final Body WRONG = Body.of(new byte[] {'b'});

    private final S3Bucket bucket;

    /** Without TLS, only the signed checksum protects a body on its way, and a CRC is easy to forge. */
    private final boolean overTls;

    private final HostClock clock;
    private final HostRandom random;
    private final ReentrantLock lock = new ReentrantLock();

    private BodySum found = BodySum.MD5;
    private long dueNanos;
    private boolean reported;

    CrcProbe(S3Bucket bucket, HostClock clock, HostRandom random) {
        this.bucket = bucket.withFewTries();
        this.overTls = bucket.client()
                .serviceClientConfiguration()
                .endpointOverride()
                .map(server -> "https".equalsIgnoreCase(server.getScheme()))
                .orElse(true);
        this.clock = clock;
        this.random = random;
        this.dueNanos = clock.nanoTime();
    }

    /** Returns the checksum for an object. Control data keeps its MD5, which its readers compare too. */
    BodySum sumFor(String name, long bytes) throws InterruptedIOException {
        try {
            if (!overTls
                    || bytes < MIN_BYTES
                    || !ObjectStorage.isContents(name)
                    || !lock.tryLock(WAIT_SECONDS, TimeUnit.SECONDS)) {
                return BodySum.MD5;
            }
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            throw RetriedRequests.interrupted("write " + bucket.describe(name));
        }
        try {
            if (clock.nanoTime() - dueNanos >= 0) {
                found = passes() ? BodySum.CRC : BodySum.MD5;
                dueNanos = clock.nanoTime() + VALID_NANOS;
            }
            return found;
        } finally {
            lock.unlock();
        }
    }

    private boolean passes() {
        String name = "tmp/checksum-" + HexFormat.of().toHexDigits(random.nextLong(Long.MAX_VALUE));
        try (Closeable _ = () -> new S3Deletion(bucket).delete(List.of(name))) {
            if (checksObjects(name) && checksParts(name)) {
                reported = false;
                return true;
            }
            report("it has not refused wrong bytes, or does not list the kind of checksum");
        } catch (IOException | SdkException e) {
            report(S3Failure.text(e));
        }
        return false;
    }

    /** MD5 is right for any server, so this is no warning. */
    private void report(String why) {
        LOG.log(
                reported ? System.Logger.Level.DEBUG : System.Logger.Level.INFO,
                "uploads to {0} use MD5, which takes more processor time, since the server has failed the test of"
                        + " CRC32C: {1}",
                bucket.name().place(),
                why);
        reported = true;
    }

    private boolean checksObjects(String name) {
        PutObjectRequest request = BodySum.CRC
                .addTo(PutObjectRequest.builder().bucket(bucket.bucket()).key(bucket.key(name)), RIGHT)
                .build();
        bucket.client().putObject(request, RIGHT.forRequest());
        return refusesWrongBytes(body -> bucket.client().putObject(request, body));
    }

    private boolean checksParts(String name) throws IOException {
        String id = UnfinishedUploads.start(bucket, name, null, BodySum.CRC);
        S3Parts upload = new S3Parts(bucket, name, id, BodySum.CRC, Map.of(), () -> {});
        UploadPartRequest request = upload.request(1, RIGHT);
        boolean finished = false;
        try {
            // A process that resumes an upload learns its kind of checksum from the list of parts.
            if (refusesWrongBytes(body -> bucket.client().uploadPart(request, body))
                    && bucket.client()
                                    .listParts(list -> list.bucket(request.bucket())
                                            .key(request.key())
                                            .uploadId(id))
                                    .checksumAlgorithm()
                            == BodySum.CRC.announced()) {
                String _ = upload.finish(List.of(upload.send(1, RIGHT)), RIGHT.length());
                finished = true;
            }
            return finished;
        } finally {
            if (!finished) {
                upload.remove();
            }
        }
    }

    private static boolean refusesWrongBytes(Consumer<RequestBody> request) {
        try {
            request.accept(WRONG.forRequest());
            return false;
        } catch (SdkException e) {
            return S3Failure.of(e).isWrongChecksum();
        }
    }
}
