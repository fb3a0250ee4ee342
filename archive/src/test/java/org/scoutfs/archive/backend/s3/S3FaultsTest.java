package org.scoutfs.archive.backend.s3;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.io.IOException;
import java.time.Duration;
import java.util.Arrays;
import java.util.List;
import java.util.concurrent.CountDownLatch;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;
import org.scoutfs.archive.backend.ObjectStorage;

/** What passes is tried again; each test has the same request fail a few times. */
@Tag("slow")
class S3FaultsTest extends S3Fixture {
    private static final byte[] CONTENTS = random(100_000, 1);

    enum Passing {
        BROKEN_CONNECTION,
        INTERNAL_ERROR,
        SLOW_DOWN,
        UNAVAILABLE,
        ERROR_OF_A_PROXY,
        TOO_MANY,
        CHANGED_ON_THE_WAY;

        private HttpMessage answer(HttpMessage request) {
            assertThat(request.first()).endsWith("HTTP/1.1");
            return switch (this) {
                case BROKEN_CONNECTION -> null;
                case INTERNAL_ERROR -> HttpMessage.error(500, "InternalError", "");
                case SLOW_DOWN -> HttpMessage.error(503, "SlowDown", "");
                case UNAVAILABLE -> HttpMessage.answer(503, "");
                case ERROR_OF_A_PROXY -> HttpMessage.answer(502, "<html>a proxy</html>", "Content-Type: text/html");
                case TOO_MANY -> HttpMessage.answer(429, "");
                case CHANGED_ON_THE_WAY -> HttpMessage.error(400, "BadDigest", "");
            };
        }
    }

    @ParameterizedTest
    @EnumSource
    void requestsAreSentAgain(Passing fault) throws IOException {
        try (ObjectStorage storage = client.open(store)) {
            for (String method : List.of("PUT", "GET", "DELETE")) {
                faulty.answer(3, method, "/p/a", fault::answer);
            }
            if (fault != Passing.CHANGED_ON_THE_WAY) {
                // answers to HEAD have no codes
                faulty.answer(3, "HEAD", "/p/a", fault::answer);
            }
            storage.put("a", CONTENTS);
            assertThat(storage.get("a")).isEqualTo(CONTENTS);
            assertThat(storage.info("a")).isNotNull();
            storage.delete(List.of("a"));
            assertThat(storage.info("a")).isNull();
            if (fault == Passing.TOO_MANY) {
                assertThat(clock.seconds()).as("a second for each").isEqualTo(12);
            } else {
                // the JDK itself sends some again
                assertThat(clock.seconds()).isBetween(0.3, 4 * 0.7);
            }
        }
    }

    @Test
    void pausesAreAsLongAsTheServerAsksFor() throws IOException {
        try (ObjectStorage storage = client.open(store)) {
            faulty.answer(2, "PUT", "", request -> HttpMessage.error(503, "SlowDown", "", "Retry-After: 17"));
            storage.put("a", CONTENTS);
            assertThat(clock.seconds()).isEqualTo(34);
        }
    }

    @Test
    void whatDoesNotPassEndsInWords() throws IOException {
        try (ObjectStorage storage = client.open(store)) {
            faulty.answer(1000, "PUT", "", request -> HttpMessage.error(503, "SlowDown", ""));
            assertThatThrownBy(() -> storage.put("a", CONTENTS))
                    .isInstanceOf(IOException.class)
                    .hasMessage("cannot write 'a' in " + store + ": " + faulty.endpoint()
                            + " answers with status 503 (SlowDown words of the server)");
            assertThat(faulty.heard()).hasSize(9);
            assertThat(clock.seconds()).isBetween(10.0, 30.0);
        }
    }

    @Test
    void anAnswerThatEndsEarlyIsAskedForAgain() throws IOException {
        try (ObjectStorage storage = client.open(store)) {
            storage.put("a", CONTENTS);
            faulty.answer(2, "GET", "/p/a", request -> {
                HttpMessage answer = faulty.forward(request);
                return answer.with(Arrays.copyOf(answer.body(), answer.body().length / 2));
            });
            assertThat(storage.get("a")).isEqualTo(CONTENTS);
            faulty.answer(2, "GET", "/p/a", request -> {
                HttpMessage answer = faulty.forward(request);
                return answer.with(Arrays.copyOf(answer.body(), answer.body().length / 2));
            });
            assertThat(read(storage, "a", CONTENTS.length)).isEqualTo(CONTENTS);
        }
    }

    @Test
    void anAnswerWithAWrongByteIsAskedForAgain() throws IOException {
        try (ObjectStorage storage = client.open(store)) {
            storage.put("a", CONTENTS);
            faulty.answer(2, "GET", "/p/a", request -> {
                HttpMessage answer = faulty.forward(request);
                answer.body()[5000] ^= 1;
                return answer;
            });
            assertThat(storage.get("a")).isEqualTo(CONTENTS);
        }
    }

    /** The real server finds it. */
    @Test
    void bytesThatWereChangedOnTheWayToTheServerAreSentAgain() throws IOException {
        try (ObjectStorage storage = client.open(store)) {
            faulty.answer(2, "PUT", "/p/a", request -> {
                byte[] changed = request.body().clone();
                changed[5000] ^= 1;
                return faulty.forward(request.with(changed));
            });
            storage.put("a", CONTENTS);
            assertThat(storage.get("a")).isEqualTo(CONTENTS);
            assertThat(faulty.heard()).hasSize(4);
        }
    }

    @Test
    void aSilentServerIsAskedAgain() throws IOException {
        CountDownLatch end = new CountDownLatch(1);
        try (ObjectStorage storage = client.timeout(Duration.ofMillis(500)).open(store)) {
            faulty.answer(1, "PUT", "/p/a", request -> {
                awaitEnd(end);
                return null;
            });
            storage.put("a", CONTENTS);
            assertThat(storage.get("a")).isEqualTo(CONTENTS);
        } finally {
            end.countDown();
        }
    }

    private static void awaitEnd(CountDownLatch end) {
        try {
            end.await();
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
        }
    }

    /** Servers send the head of this answer before they know. */
    @Test
    void anErrorAfterTheHeadOfTheLastAnswerIsSeen() throws IOException {
        byte[] contents = random(17 * MIB, 2);
        try (ObjectStorage storage = client.open(store)) {
            faulty.answer(2, "POST", "uploadId=", request -> HttpMessage.error(200, "InternalError", ""));
            write(storage, "a", contents);
            assertThat(read(storage, "a", contents.length)).isEqualTo(contents);
        }
    }

    @Test
    void aLostAnswerToTheLastRequestOfAnUploadDoesNoHarm() throws IOException {
        byte[] contents = random(17 * MIB, 3);
        try (ObjectStorage storage = client.open(store)) {
            faulty.answer(1, "POST", "uploadId=", request -> {
                faulty.forward(request);
                return null;
            });
            write(storage, "a", contents);
            assertThat(read(storage, "a", contents.length)).isEqualTo(contents);
        }
    }
}
