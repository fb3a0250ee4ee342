package org.scoutfs.archive.backend.s3;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Random;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicBoolean;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;
import org.scoutfs.archive.backend.MemoryBudget;
import org.scoutfs.archive.backend.ObjectStorage;
import org.scoutfs.archive.backend.RejectedObjectException;
import org.scoutfs.archive.backend.StoreLink;
import org.scoutfs.host.Host;

/** Which requests uploads cost, and what becomes of unfinished ones. */
@Tag("slow")
class S3UploadsTest extends S3Fixture {
    private static final byte[] CONTENTS = random(25 * MIB, 5);

    private long partsSent() {
        return faulty.heard().stream()
                .filter(line -> line.startsWith("PUT ") && line.contains("partNumber="))
                .count();
    }

    /** Sends the first parts, and is never heard of again. */
    private void beginAndDie(String name, int length) throws IOException {
        ObjectStorage killed = client.open(store);
        killed.create(name, CONTENTS.length).write(ByteBuffer.wrap(CONTENTS, 0, length));
    }

    @Test
    void whatAKilledProcessHasSentIsNotSentAgain() throws IOException {
        beginAndDie("objects/a", 17 * MIB);
        assertThat(partsSent()).isEqualTo(2);
        try (ObjectStorage next = client.open(store)) {
            assertThat(next.removeLeftovers()).isZero();
            String checksum = write(next, "objects/a", CONTENTS);
            assertThat(partsSent()).isEqualTo(2);
            assertThat(next.info("objects/a").checksum()).isNotEmpty().isEqualTo(checksum);
            assertThat(read(next, "objects/a", CONTENTS.length)).isEqualTo(CONTENTS);
        }
    }

    private static void writeInFlight(ObjectStorage storage, Host host) throws IOException {
        StoreLink link = new StoreLink(host, new MemoryBudget(256 * MIB));
        try (ObjectStorage.Upload upload = storage.create("objects/a", CONTENTS.length, link)) {
            upload.write(ByteBuffer.wrap(CONTENTS));
            upload.finish();
        }
    }

    @Test
    void partsAreInFlightTogetherAndOneThatFailsIsTheOnlyOneToBeSentAgain() throws IOException {
        CompletableFuture<Boolean> lastArrived = new CompletableFuture<>();
        AtomicBoolean refuses = new AtomicBoolean(true);
        faulty.filter("PUT", "partNumber=4", _ -> {
            lastArrived.complete(true);
            return null;
        });
        faulty.answer(
                100,
                "PUT",
                "partNumber=2",
                request -> lastArrived.join() && refuses.get() ? null : faulty.forward(request));
        try (Host host = Host.system();
                ObjectStorage storage = client.open(store)) {
            assertThatThrownBy(() -> writeInFlight(storage, host)).hasMessageContaining("cannot write part 2");
            assertThat(storage.info("objects/a")).isNull();
            refuses.set(false);
            faulty.heard();

            writeInFlight(storage, host);

            assertThat(partsSent()).isOne();
            assertThat(read(storage, "objects/a", CONTENTS.length)).isEqualTo(CONTENTS);
        }
    }

    @Test
    void otherContentsAreSentAgain() throws IOException {
        beginAndDie("objects/a", 17 * MIB);
        faulty.heard();
        byte[] changed = CONTENTS.clone();
        changed[10 * MIB] ^= 1;
        try (ObjectStorage next = client.open(store)) {
            write(next, "objects/a", changed);
            assertThat(partsSent()).isEqualTo(3);
            assertThat(read(next, "objects/a", changed.length)).isEqualTo(changed);
        }
    }

    @Test
    void anUploadThatTheServerHasFailedGoesOnLater() throws IOException {
        try (ObjectStorage storage = client.open(store)) {
            faulty.answer(20, "PUT", "partNumber=3", request -> null);
            assertThatThrownBy(() -> write(storage, "objects/a", CONTENTS)).hasMessageContaining("cannot write part 3");
            faulty.heard();
            faulty.answer(0, "", "", request -> null);
            while (true) {
                try {
                    write(storage, "objects/a", CONTENTS);
                    break;
                } catch (IOException e) {
                    // until the server has failed often enough
                }
            }
            assertThat(faulty.heard())
                    .noneMatch(line -> line.contains("partNumber=1") || line.contains("partNumber=2"));
            assertThat(read(storage, "objects/a", CONTENTS.length)).isEqualTo(CONTENTS);
        }
    }

    @Test
    void twoUploadsOfOneNameDoNotMix() throws IOException {
        byte[] other = random(CONTENTS.length, 6);
        try (ObjectStorage storage = client.open(store);
                ObjectStorage.Upload one = storage.create("a", CONTENTS.length);
                ObjectStorage.Upload two = storage.create("a", other.length)) {
            for (int at = 0; at < CONTENTS.length; at += 5 * MIB) {
                one.write(ByteBuffer.wrap(CONTENTS, at, 5 * MIB));
                two.write(ByteBuffer.wrap(other, at, 5 * MIB));
            }
            one.finish();
            assertThat(read(storage, "a", CONTENTS.length)).isEqualTo(CONTENTS);
            two.finish();
            assertThat(read(storage, "a", other.length)).isEqualTo(other);
        }
    }

    @Test
    void anUploadThatIsGivenUpLeavesNoParts() throws IOException {
        try (ObjectStorage storage = client.open(store)) {
            try (ObjectStorage.Upload upload = storage.create("a", CONTENTS.length)) {
                upload.write(ByteBuffer.wrap(CONTENTS));
            }
            faulty.heard();
            write(storage, "a", CONTENTS);
            assertThat(partsSent()).isEqualTo(4);
        }
    }

    /** The server's clock counts, and it is the server that gives it. */
    @Test
    void whatNobodyGoesOnWithIsRemovedAfterADay() throws IOException {
        beginAndDie("objects/a", 17 * MIB);
        try (ObjectStorage next = client.open(store)) {
            assertThat(next.removeLeftovers()).isZero();
            faulty.answer(
                    1,
                    "GET",
                    "uploads",
                    request -> faulty.forward(request).with("Date: Fri, 21 Dec 2040 00:00:00 GMT"));
            assertThat(next.removeLeftovers()).as("looks once an hour").isZero();
            clock.pass(3600);
            assertThat(next.removeLeftovers()).isEqualTo(16L * MIB);
            faulty.heard();
            write(next, "objects/a", CONTENTS);
            assertThat(partsSent()).isEqualTo(4);
        }
    }

    @Test
    void smallThingsCostOneRequest() throws IOException {
        try (ObjectStorage storage = client.open(store)) {
            write(storage, "a", text("abcdef"));
            assertThat(faulty.heard()).hasSize(1);
            ByteBuffer middle = ByteBuffer.allocateDirect(3);
            storage.read("a", 2, middle);
            assertThat(faulty.heard()).hasSize(1);
            assertThat(middle.flip()).isEqualTo(ByteBuffer.wrap(text("cde")));
        }
    }

    @Test
    void partsAreAsLargeAsTheyMustBe() throws IOException {
        assertThat(PartSizes.of("a", 0)).isEqualTo(8 * MIB);
        long seed = new Random().nextLong();
        for (long length :
                new Random(seed).longs(1000, 1, PartSizes.LONGEST_OBJECT).toArray()) {
            long size = PartSizes.of("a", length);
            assertThat(Math.ceilDiv(length, size))
                    .as("seed %d, length %d", seed, length)
                    .isLessThanOrEqualTo(PartSizes.MAX_PARTS);
        }
        assertThat(PartSizes.of("a", PartSizes.LONGEST_OBJECT)).isLessThan(530 * MIB);
        assertThatThrownBy(() -> PartSizes.of("a", PartSizes.LONGEST_OBJECT + 1))
                .isInstanceOf(RejectedObjectException.class)
                .hasMessageContaining("at most");
    }

    @Test
    void anObjectThatIsTooLargeForTheServerIsRejectedAndLeavesNoParts() throws IOException {
        try (ObjectStorage storage = client.open(store)) {
            faulty.answer(1, "PUT", "small", request -> HttpMessage.error(400, "EntityTooLarge", ""));
            faulty.answer(1, "PUT", "partNumber=2", request -> HttpMessage.answer(413, ""));
            faulty.answer(1, "POST", "uploadId", request -> HttpMessage.error(400, "EntityTooLarge", ""));
            assertThatThrownBy(() -> write(storage, "small", text("a"))).isInstanceOf(RejectedObjectException.class);
            for (int i = 0; i < 2; i++) {
                assertThatThrownBy(() -> write(storage, "a", CONTENTS)).isInstanceOf(RejectedObjectException.class);
                assertThat(faulty.heard().getLast()).startsWith("DELETE").contains("uploadId");
            }
        }
    }

    @Test
    void aLostAnswerToTheLastRequestGivesTheSameChecksum() throws IOException {
        try (ObjectStorage storage = client.open(store)) {
            faulty.answer(1, "POST", "uploadId", request -> {
                faulty.forward(request);
                return null;
            });
            faulty.answer(1, "POST", "uploadId", request -> HttpMessage.error(404, "NoSuchUpload", ""));
            assertThat(write(storage, "a", CONTENTS))
                    .matches("[0-9a-f]{32}")
                    .isEqualTo(storage.info("a").checksum());
        }
    }

    @Test
    void anOlderObjectIsNotTakenForAnUploadThatTheServerHasLost() throws IOException {
        try (ObjectStorage storage = client.open(store)) {
            write(storage, "a", CONTENTS);
            faulty.answer(1, "POST", "uploadId", request -> HttpMessage.error(404, "NoSuchUpload", ""));
            assertThatThrownBy(() -> write(storage, "a", random(CONTENTS.length, 6)))
                    .hasMessageContainingAll("NoSuchUpload", "has removed the unfinished upload");
        }
    }

    @Test
    void anUploadThatTheServerHasExpiredNamesTheSettingAndBeginsAgain() throws IOException {
        try (ObjectStorage storage = client.open(store)) {
            faulty.answer(1, "PUT", "partNumber=2", request -> HttpMessage.answer(404, ""));
            assertThatThrownBy(() -> write(storage, "a", CONTENTS))
                    .hasMessageContainingAll("has removed the unfinished upload", "stale_uploads_expiry");
            write(storage, "a", CONTENTS);
        }
    }

    @Test
    void nothingOutsideOfThePrefixIsTouched() throws IOException {
        try (ObjectStorage storage = client.open(store);
                ObjectStorage neighbour = client.open(store + "q");
                ObjectStorage all = client.open("s3://" + bucket)) {
            neighbour.put("a", text("neighbour"));
            all.put("pa", text("all"));
            storage.put("a", text("own"));
            storage.forEach("", object -> {
                assertThat(object.name()).isEqualTo("a");
                return true;
            });
            storage.delete(List.of("a", "b"));
            assertThat(neighbour.get("a")).isEqualTo(text("neighbour"));
            assertThat(all.get("pa")).isEqualTo(text("all"));
            for (String name : List.of("../pq/a", "/pa", "", "a//b", "a/.")) {
                assertThatThrownBy(() -> storage.put(name, new byte[1])).isInstanceOf(IllegalArgumentException.class);
                assertThatThrownBy(() -> storage.delete(List.of(name))).isInstanceOf(IllegalArgumentException.class);
            }
        }
    }

    @Test
    void thousandsAreListedAndRemovedWithFewRequests() throws IOException {
        Path folder = Files.createDirectories(files.resolve("p/many"));
        for (int i = 0; i < 2500; i++) {
            Path file = Files.createFile(folder.resolve("%04d".formatted(i)));
            // the server wants it
            Files.setAttribute(
                    file,
                    "user:user.content-md5",
                    ByteBuffer.wrap(Md5.of(Body.of(new byte[0])).bytes()));
        }
        try (ObjectStorage storage = client.open(store)) {
            List<String> names = new ArrayList<>();
            storage.forEach("many/", object -> names.add(object.name()));
            assertThat(names).hasSize(2500).isSorted().doesNotHaveDuplicates();
            assertThat(faulty.heard()).hasSize(3);
            storage.delete(names);
            assertThat(faulty.heard()).hasSize(3);
            storage.forEach("", object -> {
                throw new AssertionError(object);
            });
        }
    }

    @Test
    void aServerMayAnswerNotFoundWhenItHasNoUploads() throws IOException {
        try (ObjectStorage storage = client.open(store)) {
            faulty.answer(2, "GET", "uploads", request -> HttpMessage.error(404, "NoSuchUpload", ""));
            assertThat(storage.removeLeftovers()).isZero();
            write(storage, "a", CONTENTS);
            assertThat(read(storage, "a", CONTENTS.length)).isEqualTo(CONTENTS);
        }
    }

    @Test
    void anUploadMayEndWhileItIsListed() throws IOException {
        beginAndDie("objects/a", 17 * MIB);
        try (ObjectStorage storage = client.open(store)) {
            faulty.answer(2, "GET", "uploadId", request -> HttpMessage.error(404, "NoSuchUpload", ""));
            assertThat(storage.removeLeftovers()).isZero();
            write(storage, "objects/a", CONTENTS);
            assertThat(read(storage, "objects/a", CONTENTS.length)).isEqualTo(CONTENTS);
        }
    }

    @ParameterizedTest
    @CsvSource({"Enabled, true", "Suspended, true", "'', false"})
    void aBucketIsAskedWhetherItKeepsVersions(String status, boolean keeps) throws IOException {
        String answer = status.isEmpty() ? "" : "<Status>" + status + "</Status>";
        faulty.answer(
                1,
                "GET",
                "versioning",
                request ->
                        HttpMessage.answer(200, "<VersioningConfiguration>" + answer + "</VersioningConfiguration>"));
        try (ObjectStorage storage = client.open(store)) {
            assertThat(storage.whyDeleteFreesNothing().contains("lifecycle rule"))
                    .isEqualTo(keeps);
        }
    }

    @ParameterizedTest
    @CsvSource({"3HL4kqtJlcpXroDTDmJ, true", "null, false"})
    void withoutTheRightToAskAVersionIdShowsIt(String id, boolean keeps) throws IOException {
        faulty.answer(1, "GET", "versioning", request -> HttpMessage.error(403, "AccessDenied", ""));
        faulty.answer(1, "HEAD", "/store", request -> faulty.forward(request).with("x-amz-version-id: " + id));
        try (ObjectStorage storage = client.open(store)) {
            storage.put("store", text("mark"));
            assertThat(storage.whyDeleteFreesNothing().contains("lifecycle rule"))
                    .isEqualTo(keeps);
        }
    }

    @ParameterizedTest
    @ValueSource(ints = {501, 400})
    void aServerThatRemovesOnlyOneByOneIsAskedSo(int status) throws IOException {
        List<String> names = List.of("a", "b", "c");
        try (ObjectStorage storage = client.open(store)) {
            faulty.answer(1, "POST", "?delete", request -> HttpMessage.error(status, "NotImplemented", ""));
            for (int i = 0; i < 2; i++) {
                for (String name : names) {
                    storage.put(name, text(name));
                }
                faulty.heard();
                storage.delete(names);
                assertThat(faulty.heard()).hasSize(i == 0 ? 4 : 3);
                assertThat(storage.info("b")).isNull();
            }
        }
    }
}
