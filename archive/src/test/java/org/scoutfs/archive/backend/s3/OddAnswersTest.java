package org.scoutfs.archive.backend.s3;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.assertj.core.api.Assertions.fail;

import java.io.EOFException;
import java.io.IOException;
import java.lang.foreign.MemorySegment;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.atomic.AtomicReference;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;
import org.scoutfs.archive.TestKeys;
import org.scoutfs.archive.backend.ColdObjectException;
import org.scoutfs.archive.backend.ObjectStorage;
import org.scoutfs.archive.store.ArchiveStore;
import org.scoutfs.archive.store.CopyLocation;
import org.scoutfs.archive.store.EncryptedStorage;
import org.scoutfs.archive.store.FileVersion;
import org.scoutfs.archive.store.NewStore;
import org.scoutfs.archive.store.ObjectWriter;
import org.scoutfs.archive.store.RewrittenObjectException;
import org.scoutfs.format.Timespec;

/** Answers that lack a field of Amazon's, or have a zero in it. */
@Tag("slow")
class OddAnswersTest extends S3Fixture {
    private static final byte[] CONTENTS = random(1000, 1);

    /** Replaces what matches in the bodies of the answers to listings. */
    private void editListings(String pattern, String replacement) {
        faulty.filter("GET", "list-type", request -> {
            HttpMessage answer = faulty.forward(request).without("Content-Length");
            return answer.with(new String(answer.body(), UTF_8)
                    .replaceAll(pattern, replacement)
                    .getBytes(UTF_8));
        });
    }

    /** Each # is the number of the request, and each % that number modulo 3. */
    @ParameterizedTest
    @ValueSource(
            strings = {
                "",
                "<IsTruncated>true</IsTruncated><NextMarker>#</NextMarker>",
                "<IsTruncated>true</IsTruncated><NextContinuationToken>a</NextContinuationToken>",
                "<IsTruncated>true</IsTruncated><NextContinuationToken>%</NextContinuationToken>",
                "<IsTruncated>true</IsTruncated><NextContinuationToken>#</NextContinuationToken>"
                        + "<Contents><Key>p/a</Key><Size>1</Size></Contents>"
            })
    void aListingThatMakesNoProgressFails(String page) throws IOException {
        AtomicInteger requests = new AtomicInteger();
        faulty.filter("GET", "list-type", _ -> {
            int number = requests.incrementAndGet();
            String body = page.replace("#", "t" + number).replace("%", "t" + number % 3);
            return HttpMessage.answer(200, "<ListBucketResult>" + body + "</ListBucketResult>");
        });
        try (ObjectStorage storage = client.open(store)) {
            assertThatThrownBy(() -> storage.forEach("", _ -> true)).hasMessageContaining("cannot list");
        }
        assertThat(requests).hasValueLessThan(10);
    }

    @Test
    void listingsOfVersionsAndUploadsFailWithoutMarkersOrIds() throws IOException {
        String endless = "<Result><IsTruncated>true</IsTruncated></Result>";
        faulty.answer(1, "GET", "uploads", _ -> HttpMessage.answer(200, endless));
        faulty.answer(1, "GET", "versions", _ -> HttpMessage.answer(200, endless));
        faulty.answer(
                1,
                "GET",
                "versions",
                _ -> HttpMessage.answer(
                        200,
                        "<Result><Version><Key>p/store</Key><Generation>1</Generation><Size>1</Size></Version></Result>"));
        try (S3Storage storage = client.open(store)) {
            assertThatThrownBy(storage::removeLeftovers).hasMessageContaining("nor names the next page");
            assertThatThrownBy(() -> storage.versions().forEach("", _ -> {}))
                    .hasMessageContaining("nor names the next page");
            assertThatThrownBy(() -> storage.versions().forEach("", _ -> {}))
                    .hasMessageContaining("lacks the id of a version");
        }
    }

    @Test
    void anObjectOfUnknownAgeIsNew() throws IOException {
        try (ObjectStorage storage = client.open(store)) {
            storage.put("a", CONTENTS);
            editListings("<IsTruncated>false</IsTruncated>|<LastModified>[^<]*</LastModified>", "");
            List<Long> times = new ArrayList<>();
            storage.forEach("", object -> times.add(object.modifiedSeconds()));
            assertThat(times).containsExactly(clock.wallTime().seconds());
        }
    }

    @Test
    void aLengthThatHeadLacksComesFromAListing() throws IOException {
        try (ObjectStorage storage = client.open(store)) {
            storage.put("a", CONTENTS);
            faulty.filter("HEAD", "", request -> faulty.forward(request).chunked());
            assertThat(storage.info("a").bytes()).isEqualTo(CONTENTS.length);
            editListings("<Size>[^<]*</Size>", "");
            assertThatThrownBy(() -> storage.info("a")).hasMessageContaining("lacks the length of a");
            assertThatThrownBy(() -> storage.forEach("", _ -> true)).hasMessageContaining("lacks the length of a");
        }
    }

    @Test
    void aRangeIsReadWithoutALengthAndAShortAnswerIsNoShortObject() throws IOException {
        try (ObjectStorage storage = client.open(store)) {
            storage.put("a", CONTENTS);
            faulty.answer(
                    1,
                    "GET",
                    "/p/a",
                    request -> faulty.forward(request).with(new byte[7]).chunked());
            faulty.answer(2, "GET", "/p/a", request -> faulty.forward(request).chunked());
            assertThat(read(storage, "a", CONTENTS.length)).isEqualTo(CONTENTS);
            assertThatThrownBy(() -> read(storage, "a", CONTENTS.length + 1)).isInstanceOf(EOFException.class);
        }
    }

    @Test
    void aStubOfACloudTierIsColdAndComparedByItsChecksum() throws IOException {
        ObjectStorage storage = client.open(store);
        new NewStore(1, 1, true).create(storage);
        try (ArchiveStore archive = ArchiveStore.open(storage, 1);
                ObjectWriter writer = archive.write(new FileVersion(7, 1, CONTENTS.length, 0, Timespec.ZERO))) {
            writer.addPart(MemorySegment.ofArray(CONTENTS));
            CopyLocation copy = writer.finish();
            ObjectStorage encrypted = new EncryptedStorage(storage, TestKeys.KEY, 1);
            encrypted.put("objects/secret", CONTENTS);
            AtomicReference<String> more = new AtomicReference<>("Via: test");
            faulty.filter(
                    "HEAD",
                    "/p/objects/",
                    request -> faulty.forward(request)
                            .with("Content-Length: 0")
                            .with("x-amz-storage-class: CLOUDTIER")
                            .with(more.get()));
            faulty.filter("GET", "/p/objects/", _ -> HttpMessage.error(403, "InvalidObjectState", ""));

            assertThat(archive.inspect(copy).cold()).isTrue();
            assertThatThrownBy(() -> read(encrypted, "objects/secret", 1)).isInstanceOf(ColdObjectException.class);
            more.set("ETag: other");
            assertThatThrownBy(() -> archive.inspect(copy)).isInstanceOf(RewrittenObjectException.class);
        }
    }

    @Test
    void onlyTheContentsOfTheTestObjectShowThatABucketIsPublic() throws IOException {
        try (ObjectStorage storage = client.open(store)) {
            assertThat(storage.isPublic()).isFalse();
            faulty.answer(1, "GET", "tmp/public", _ -> HttpMessage.answer(200, "<html>Please sign in.</html>"));
            assertThat(storage.isPublic()).isFalse();
            faulty.answer(1, "GET", "tmp/public", request -> {
                assertThat(request.header("Authorization") + request.header("Upgrade"))
                        .isEmpty();
                return HttpMessage.answer(200, request.first().replaceAll(".*/p/| .*$", ""));
            });
            assertThat(storage.isPublic()).isTrue();
            storage.forEach("tmp/public", object -> fail(object.name() + " is left"));
        }
    }
}
