package org.scoutfs.archive.backend.s3;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.io.IOException;
import java.nio.file.Path;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.stream.IntStream;
import javax.net.ServerSocketFactory;
import org.awaitility.Awaitility;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.scoutfs.archive.TestKeys;
import org.scoutfs.archive.backend.KeptVersions.Protection;
import org.scoutfs.archive.backend.KeptVersions.Version;
import org.scoutfs.archive.backend.ObjectStorage;
import org.scoutfs.archive.backend.StoreLink;
import org.scoutfs.archive.past.Rewind;
import org.scoutfs.archive.past.Rewind.Step;
import org.scoutfs.archive.store.EncryptedStorage;

/** Rewinds and probes against MinIO. A proxy adds the answers that only other servers give. */
@Tag("system")
class BucketVersionsTest {
    @TempDir
    private static Path directory;

    private static S3Server server;
    private static final AtomicInteger PREFIXES = new AtomicInteger();

    private FaultyServer proxy;
    private ObjectStorage storage;

    @BeforeAll
    static void start() throws IOException {
        server = S3Server.startMinio(directory);
        server.createBucket("plain", false);
        server.createBucket("versioned", true);
    }

    @AfterAll
    static void end() {
        if (server != null) {
            server.close();
        }
    }

    @BeforeEach
    void connect() throws IOException {
        proxy = new FaultyServer(server, ServerSocketFactory.getDefault());
        storage = open("versioned", "");
        put("store", "header");
    }

    @AfterEach
    void disconnect() {
        proxy.close();
    }

    private ObjectStorage open(String bucket, String options) throws IOException {
        return new TestClient(server.environment())
                .open("s3://" + bucket + "/" + PREFIXES.incrementAndGet() + "?endpoint=" + proxy.endpoint() + options);
    }

    private void put(String name, String text) throws IOException {
        storage.put(name, S3Fixture.text(text));
    }

    /** Returns the present second when it has ended. */
    private static long moment() {
        long now = Instant.now().getEpochSecond();
        Awaitility.await().until(() -> Instant.now().getEpochSecond() > now);
        return now;
    }

    private Map<String, Step> rewind(long seconds, boolean dryRun) throws Exception {
        Map<String, Step> steps = new LinkedHashMap<>();
        new Rewind(storage, storage.versions(), StoreLink.serial(), seconds, dryRun)
                .run(Instant.now().getEpochSecond(), steps::put);
        steps.values().removeAll(List.of(Step.NONE, Step.UNCHANGED));
        return steps;
    }

    private Map<String, String> visible() throws IOException {
        Map<String, String> sums = new TreeMap<>();
        storage.forEach("", object -> sums.put(object.name(), object.checksum()) == null);
        return sums;
    }

    private List<String> versionIds() throws IOException {
        List<Version> all = new ArrayList<>();
        storage.versions().forEach("", all::add);
        return all.stream()
                .filter(version -> !version.isMarker())
                .map(Version::id)
                .toList();
    }

    @Test
    void undoesEachKindOfDamageAlsoAfterAnInterruptionAndDestroysNoVersion() throws Exception {
        for (String name : List.of("catalog/deleted", "settings", "packs/pruned")) {
            put(name, name);
        }
        S3Fixture.write(storage, "packs/large", S3Fixture.random(17 << 20, 1));
        storage.delete(List.of("packs/pruned"));
        Map<String, String> sound = visible();
        long before = moment();
        for (String name : List.of("store", "settings", "packs/large", "catalog/false")) {
            put(name, "junk");
        }
        storage.delete(List.of("store", "catalog/deleted"));
        List<String> versions = versionIds();
        Map<String, String> damaged = visible();

        assertThat(rewind(before, true))
                .isEqualTo(Map.of(
                        "store",
                        Step.COPIED,
                        "settings",
                        Step.COPIED,
                        "packs/large",
                        Step.COPIED,
                        "catalog/false",
                        Step.HIDDEN,
                        "catalog/deleted",
                        Step.UNDELETED));
        assertThat(visible()).isEqualTo(damaged);

        proxy.answer(1, "PUT", "settings", _ -> HttpMessage.error(403, "AccessDenied", ""));
        assertThatThrownBy(() -> rewind(before, false)).isInstanceOf(IOException.class);
        assertThat(rewind(before, false).keySet()).containsExactly("settings", "store");

        assertThat(visible()).isEqualTo(sound);
        assertThat(rewind(before, false)).isEmpty();
        assertThat(versionIds()).containsAll(versions);
    }

    @Test
    void failsIfTheServerIgnoresARequestOrAnAgentStartsMeanwhile() throws Exception {
        put("settings", "sound");
        long before = moment();
        put("store", "junk!!");
        proxy.answer(1, "PUT", "/store", _ -> HttpMessage.answer(200, "<CopyObjectResult/>"));
        assertThatThrownBy(() -> rewind(before, false)).hasMessageContaining("readers still get other bytes");

        storage.delete(List.of("settings"));
        proxy.answer(1, "DELETE", "versionId", _ -> HttpMessage.answer(204, ""));
        assertThatThrownBy(() -> rewind(before, false)).hasMessageContaining("settings is not rewound");

        proxy.answer(1, "DELETE", "versionId", request -> {
            put("lock", "");
            return proxy.forward(request);
        });
        assertThatThrownBy(() -> rewind(before, false)).hasMessageContaining("lock is not rewound");
    }

    @Test
    void keepsLaterContentsAndNeighboursAndCanGoForwardAgain() throws Exception {
        long early = moment();
        for (String name : List.of("packs/later", "catalog/later", "neighbour/store")) {
            put(name, name);
        }
        Map<String, String> sound = visible();
        long late = moment();
        put("packs/later", "junk");

        assertThat(rewind(early, false)).isEqualTo(Map.of("packs/later", Step.COPIED, "catalog/later", Step.HIDDEN));
        rewind(late, false);

        assertThat(visible()).isEqualTo(sound);
    }

    @Test
    void findsAVersionBehindAPageOfMarkers() throws Exception {
        put("catalog/z", "sound");
        long before = moment();
        String prefix = PREFIXES.get() + "/";
        String markers = "<DeleteMarker><Key>" + prefix
                + "catalog/z</Key><VersionId>a</VersionId><IsLatest>true</IsLatest><LastModified>" + Instant.now()
                + "</LastModified></DeleteMarker>";
        put("catalog/z", "junk");
        proxy.filter(
                "GET",
                "versions",
                request -> request.first().contains("store") || request.first().contains("key-marker")
                        ? proxy.forward(request)
                        : HttpMessage.answer(
                                200,
                                "<ListVersionsResult><IsTruncated>true</IsTruncated><NextKeyMarker>" + prefix
                                        + "a</NextKeyMarker>" + markers.repeat(1000) + "</ListVersionsResult>"));

        assertThat(rewind(before, false)).isEqualTo(Map.of("catalog/z", Step.COPIED));
        assertThat(storage.get("catalog/z")).asString().isEqualTo("sound");
    }

    @Test
    void changesObjectsWhileItReadsFurtherPages() throws Exception {
        put("catalog/0-stays", "");
        List<String> names =
                IntStream.range(1, 520).mapToObj(number -> "catalog/" + number).toList();
        for (String name : names) {
            put(name, name);
        }
        Map<String, String> sound = visible();
        long before = moment();
        storage.delete(names);

        assertThat(rewind(before, false).values()).hasSameSizeAs(names).containsOnly(Step.UNDELETED);
        assertThat(visible()).isEqualTo(sound);
    }

    @Test
    void ordersColdVersionsAndCopiesThemLater() throws Exception {
        put("packs/a", "sound");
        long before = moment();
        put("packs/a", "junk");
        proxy.answer(1, "PUT", "packs/a", _ -> HttpMessage.error(403, "InvalidObjectState", ""));
        proxy.answer(1, "POST", "restore", _ -> HttpMessage.answer(202, ""));

        assertThat(rewind(before, false)).isEqualTo(Map.of("packs/a", Step.COLD));
        assertThat(proxy.heard()).anyMatch(line -> line.contains("restore") && line.contains("versionId="));
        assertThat(rewind(before, false)).isEqualTo(Map.of("packs/a", Step.COPIED));
    }

    @Test
    void copiesAnObjectAbove5GibInParts() throws IOException {
        long bytes = (5L << 30) + 1;
        List<String> ranges = new CopyOnWriteArrayList<>();
        proxy.filter(
                "HEAD",
                "packs/a",
                _ -> new HttpMessage("HTTP/1.1 200 OK", List.of("Content-Length: " + bytes, "ETag: e"), new byte[0]));
        proxy.filter("POST", "uploadId", _ -> HttpMessage.answer(200, "<CompleteMultipartUploadResult/>"));
        proxy.filter("PUT", "partNumber", request -> {
            ranges.add(request.header("x-amz-copy-source-range"));
            return HttpMessage.answer(200, "<CopyPartResult><ETag>e</ETag></CopyPartResult>");
        });

        assertThat(storage.versions().makeCurrent(new Version("packs/a", "v", Instant.EPOCH, bytes, "e", false)))
                .isTrue();
        assertThat(ranges).hasSize(641).startsWith("bytes=0-8388607").endsWith("bytes=5368709120-5368709120");
    }

    @Test
    void refusesATimeBeforeTheStoreARunningAgentAndABucketWithoutVersions() throws Exception {
        assertThatThrownBy(() -> rewind(1000, false)).hasMessageContaining("had no store");
        try (ObjectStorage.Held _ = storage.tryLock("lock")) {
            assertThatThrownBy(() -> rewind(moment(), false)).hasMessageContaining("still writes");
        }
        storage = open("plain", "");
        assertThatThrownBy(() -> rewind(1000, false)).hasMessageContaining("versioning is not enabled");
    }

    @Test
    void theProbeBelievesWhatHappensAndNotTheAnswers() throws IOException {
        assertThat(open("plain", "").versions().probe()).isEqualTo(Protection.NO_VERSIONS);

        // The server claims a retention, and ignores it in batches.
        proxy.answer(2, "DELETE", "versionId", _ -> HttpMessage.error(403, "AccessDenied", ""));
        assertThat(storage.versions().probe()).isEqualTo(Protection.DELETABLE);

        // Only MinIO's forced deletion works.
        proxy.filter("POST", "delete", _ -> HttpMessage.error(403, "AccessDenied", ""));
        assertThat(storage.versions().probe()).isEqualTo(Protection.DELETABLE);

        // Retention protects the new version, but the keys have the right.
        proxy.answer(1, "DELETE", "versionId", _ -> HttpMessage.error(403, "AccessDenied", ""));
        proxy.filter(
                "DELETE",
                "",
                request -> request.header("x-minio-force-delete").isEmpty()
                        ? null
                        : HttpMessage.error(400, "InvalidRequest", ""));
        assertThat(storage.versions().probe()).isEqualTo(Protection.RETAINED);

        proxy.filter("DELETE", "versionId", _ -> HttpMessage.error(403, "AccessDenied", ""));
        assertThat(storage.versions().probe()).isEqualTo(Protection.PROTECTED);
        assertThat(visible()).containsOnlyKeys("store");
    }

    @Test
    void eachWriteAsksForTheEncryptionOfThePlace() throws Exception {
        storage = open("versioned", "&kms-key=test");
        put("store", "header");
        S3Fixture.write(storage, "packs/large", S3Fixture.random(17 << 20, 1));
        long before = moment();
        put("store", "junk");
        rewind(before, false);
        storage.tryLock("lock").close();
        List<String> keys = new CopyOnWriteArrayList<>();
        proxy.filter("HEAD", "", request -> {
            HttpMessage answer = proxy.forward(request);
            keys.add(answer.header("x-amz-server-side-encryption-aws-kms-key-id"));
            return answer;
        });

        for (String name : List.of("store", "packs/large", "lock")) {
            assertThat(storage.info(name)).isNotNull();
        }

        assertThat(keys).hasSize(3).allMatch(key -> key.endsWith("test"));
        assertThatThrownBy(() -> open("plain", "&sse=aes256&kms-key=a")).hasMessageContaining("does not go with");
    }

    @Test
    void anEncryptedUploadThatIsResumedSendsAllPartsAgain() throws IOException {
        ObjectStorage encrypted = new EncryptedStorage(storage, TestKeys.KEY, 1);
        byte[] bytes = S3Fixture.random(17 << 20, 1);
        proxy.answer(1, "POST", "uploadId", _ -> HttpMessage.error(403, "AccessDenied", ""));
        assertThatThrownBy(() -> S3Fixture.write(encrypted, "packs/a", bytes)).isInstanceOf(IOException.class);

        S3Fixture.write(encrypted, "packs/a", bytes);

        assertThat(proxy.heard())
                .filteredOn(line -> line.contains("partNumber=1"))
                .hasSize(2);
        assertThat(Arrays.equals(S3Fixture.read(encrypted, "packs/a", bytes.length), bytes))
                .isTrue();
    }
}
