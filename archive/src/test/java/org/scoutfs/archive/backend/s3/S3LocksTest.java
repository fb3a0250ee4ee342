package org.scoutfs.archive.backend.s3;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicReference;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;
import org.scoutfs.archive.backend.ObjectStorage;

/** Who has a lock, when holders die or are cut off. Time passes as the test says. */
@Tag("slow")
class S3LocksTest extends S3Fixture {
    private boolean conditions = true;
    private boolean quotes;

    /** The real server has no conditional writes. */
    @BeforeEach
    void checkConditions() {
        faulty.filter(
                "PUT",
                "/lock",
                request ->
                        conditions && !isAsExpected(request) ? HttpMessage.error(412, "PreconditionFailed", "") : null);
    }

    private boolean isAsExpected(HttpMessage request) throws IOException {
        Path lock = files.resolve("p/lock");
        if (!request.header("If-None-Match").isEmpty()) {
            return Files.notExists(lock);
        }
        String expected = request.header("If-Match");
        if (quotes && !expected.isEmpty() && !expected.startsWith("\"")) {
            return false;
        }
        byte[] there = Files.exists(lock) ? Files.readAllBytes(lock) : new byte[0];
        return expected.isEmpty() || Md5.of(Body.of(there)).matchesETag(expected);
    }

    /** Returns the lock of a process on another host. */
    private static byte[] lockOf(String holder, int turn) {
        return text("scoutfs-lock 1\nholder " + holder + "\nturn " + turn + "\nprocess elsewhere/1 1 1\n");
    }

    @Test
    void aHolderThatLivesKeepsItsLock() throws IOException {
        try (ObjectStorage one = client.open(store);
                ObjectStorage other = client.open(store);
                ObjectStorage.Held held = one.tryLock("lock")) {
            for (int i = 0; i < 10; i++) {
                clock.pass(60);
                assertThat(held.isHeld()).isTrue();
                assertThat(other.tryLock("lock")).isNull();
            }
        }
    }

    /** Some servers compare ETags with the quotes of HTTP, others without. */
    @Test
    void aServerMayWantQuotes() throws IOException {
        quotes = true;
        try (ObjectStorage storage = client.open(store)) {
            try (ObjectStorage.Held held = storage.tryLock("lock")) {
                clock.pass(600);
                assertThat(held.isHeld()).isTrue();
            }
            assertThat(storage.isLocked("lock")).isFalse();
        }
    }

    /** That its last write is long ago by the server's clock is only a reason to look for a minute. */
    @Test
    void aLockOfAnotherHostIsTakenWhenItHasStoodStill() throws IOException {
        try (ObjectStorage storage = client.open(store)) {
            storage.put("lock", lockOf("dead", 7));
            assertThat(storage.tryLock("lock")).isNull();
            assertThat(clock.seconds()).isZero();
            faulty.answer(
                    2, "GET", "/lock", request -> faulty.forward(request).with("Date: Fri, 21 Dec 2040 00:00:00 GMT"));
            assertThat(storage.isLocked("lock")).isFalse();
            try (ObjectStorage command = client.open(store);
                    ObjectStorage.Held held = command.tryLock("lock")) {
                assertThat(held).isNotNull();
                assertThat(clock.seconds()).isEqualTo(60);
            }
        }
    }

    @Test
    void aHolderThatOnlySeemedDeadKeepsItsLock() throws IOException {
        try (ObjectStorage storage = client.open(store)) {
            byte[] alive = lockOf("alive", 7);
            storage.put("lock", alive);
            faulty.answer(
                    1, "GET", "/lock", request -> faulty.forward(request).with("Date: Fri, 21 Dec 2040 00:00:00 GMT"));
            faulty.answer(1, "GET", "/lock", request -> {
                storage.put("lock", lockOf("alive", 8));
                return faulty.forward(request);
            });
            assertThat(storage.tryLock("lock")).isNull();
            assertThat(clock.seconds()).isLessThan(60);
        }
    }

    @Test
    void whoCannotReachTheServerHasTheLockNoMore() throws IOException {
        try (ObjectStorage storage = client.open(store);
                ObjectStorage.Held held = storage.tryLock("lock")) {
            faulty.answer(1000, "PUT", "/lock", request -> null);
            clock.pass(50);
            assertThat(held.isHeld()).isTrue();
            clock.pass(9);
            assertThat(clock.seconds()).as("before others take it for dead").isLessThan(60);
            assertThat(held.isHeld()).isFalse();
        }
    }

    @Test
    void aShortOutageCostsNoLockAndAfterALongOneItIsTakenAgainAtOnce() throws IOException {
        AtomicBoolean down = new AtomicBoolean();
        faulty.answer(1000, "PUT", "/lock", request -> down.get() ? null : faulty.forward(request));
        try (ObjectStorage storage = client.open(store);
                ObjectStorage.Held held = storage.tryLock("lock")) {
            down.set(true);
            clock.pass(52);
            down.set(false);
            clock.pass(100);
            assertThat(held.isHeld()).isTrue();
            assertThat(storage.tryLock("lock")).isNull();
            down.set(true);
            clock.pass(100);
            down.set(false);
            assertThat(held.isHeld()).isFalse();
            double before = clock.seconds();
            try (ObjectStorage.Held again = storage.tryLock("lock")) {
                assertThat(again).isNotNull();
                assertThat(clock.seconds()).isEqualTo(before);
            }
        }
    }

    @ParameterizedTest
    @CsvSource({"checks, 1920", "quotes, 1920", "ignores, 3840", "refuses, 3840"})
    void requestsOfAHeldLockInADay(String server, int expected) throws IOException {
        behave(server);
        try (ObjectStorage storage = client.open(store);
                ObjectStorage.Held held = storage.tryLock("lock")) {
            clock.pass(60);
            faulty.heard();
            clock.pass(900);
            assertThat(faulty.heard().size() * 96).isEqualTo(expected);
            assertThat(held.isHeld()).isTrue();
        }
    }

    /** @param server what it does with conditions */
    private void behave(String server) {
        conditions = List.of("checks", "quotes").contains(server);
        quotes = server.equals("quotes");
        faulty.filter("PUT", "/lock", request -> {
            boolean first = !request.header("If-None-Match").isEmpty();
            if (server.equals("refuses")
                    && (first || !request.header("If-Match").isEmpty())) {
                return HttpMessage.error(501, "NotImplemented", "");
            }
            return server.equals("checks first writes") && first && !isAsExpected(request)
                    ? HttpMessage.error(412, "PreconditionFailed", "")
                    : null;
        });
    }

    @Test
    void aStandbyPaysOneRequestAndNeverWaits() throws IOException {
        try (ObjectStorage holder = client.open(store);
                ObjectStorage standby = client.open(store)) {
            byte[] text = lockOf("other", 7);
            holder.put("lock", text);
            assertThat(standby.tryLock("lock")).isNull();
            holder.put("lock", lockOf("other", 8));
            faulty.answer(
                    9, "GET", "/lock", request -> faulty.forward(request).with("Date: Fri, 21 Dec 2040 00:00:00 GMT"));
            faulty.heard();
            for (int seconds : List.of(60, 59)) {
                clock.pass(seconds);
                assertThat(standby.tryLock("lock")).isNull();
                assertThat(faulty.heard()).hasSize(1);
            }
            clock.pass(1);
            try (ObjectStorage.Held held = standby.tryLock("lock")) {
                assertThat(held).as("unchanged for a minute").isNotNull();
                assertThat(clock.seconds()).isEqualTo(120);
            }
        }
    }

    @Test
    void aServerMayTakeOneWriteASecond() throws IOException {
        AtomicReference<Double> last = new AtomicReference<>(-1.0);
        faulty.filter("PUT", "/lock", request -> {
            if (clock.seconds() - last.get() < 1) {
                return HttpMessage.error(429, "TooManyRequests", "");
            }
            last.set(clock.seconds());
            return null;
        });
        conditions = false;
        try (ObjectStorage storage = client.open(store)) {
            for (int i = 0; i < 3; i++) {
                try (ObjectStorage.Held held = storage.tryLock("lock")) {
                    assertThat(held).isNotNull();
                }
                assertThat(storage.isLocked("lock")).isFalse();
            }
        }
    }

    @ParameterizedTest
    @ValueSource(strings = {"checks", "ignores", "refuses"})
    void aLockThatWasTakenIsNotGivenBack(String server) throws IOException {
        behave(server);
        byte[] taken = lockOf("other", 1);
        try (ObjectStorage storage = client.open(store)) {
            try (ObjectStorage.Held _ = storage.tryLock("lock")) {
                storage.put("lock", taken);
            }
            assertThat(storage.get("lock")).isEqualTo(taken);
        }
    }

    @ParameterizedTest
    @ValueSource(strings = {"checks", "ignores", "refuses", "checks first writes"})
    void whoseLockWasTakenLearnsIt(String server) throws IOException {
        behave(server);
        try (ObjectStorage one = client.open(store);
                ObjectStorage other = client.open(store)) {
            byte[] taken = lockOf("other", 1);
            try (ObjectStorage.Held held = one.tryLock("lock")) {
                other.put("lock", taken);
                clock.pass(45);
                assertThat(held.isHeld()).isFalse();
            }
            assertThat(other.get("lock")).isEqualTo(taken);
        }
    }

    @Test
    void aLostAnswerCostsNoLock() throws IOException {
        try (ObjectStorage storage = client.open(store)) {
            faulty.answer(1, "PUT", "/lock", request -> {
                faulty.forward(request);
                return null;
            });
            try (ObjectStorage.Held held = storage.tryLock("lock")) {
                assertThat(held).isNotNull();
            }
        }
    }

    /** As the real one does. */
    @Test
    void onAServerThatIgnoresConditionsALockIsLookedAtAgain() throws IOException {
        conditions = false;
        try (ObjectStorage storage = client.open(store)) {
            try (ObjectStorage.Held held = storage.tryLock("lock")) {
                assertThat(held).isNotNull();
                assertThat(clock.seconds()).isEqualTo(10);
            }
            assertThat(storage.isLocked("lock")).isFalse();
            byte[] other = lockOf("other", 1);
            faulty.answer(1, "GET", "/lock", faulty::forward);
            faulty.answer(1, "GET", "/lock", request -> {
                storage.put("lock", other);
                return faulty.forward(request);
            });
            assertThat(storage.tryLock("lock"))
                    .as("another one wrote at the same time")
                    .isNull();
        }
    }
}
