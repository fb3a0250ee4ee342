package org.scoutfs.archive.storage.s3;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.scoutfs.archive.storage.ObjectStorage;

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
        return expected.isEmpty() || Md5.of(there, there.length).isOf(expected);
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

    @Test
    void aLockOfAProcessOfThisHostThatHasEndedIsFree() throws IOException {
        try (ObjectStorage storage = client.open(store)) {
            ProcessMark here = ProcessMark.ofThis();
            assertThat(here).isNotNull();
            assertThat(here.hasEnded()).isFalse();
            ProcessMark ended = new ProcessMark(here.place(), here.pid(), "1");
            storage.put("lock", new LockText("dead", 7, ended).bytes());
            assertThat(storage.isLocked("lock")).isFalse();
            try (ObjectStorage.Held held = storage.tryLock("lock")) {
                assertThat(held).isNotNull();
                assertThat(clock.seconds()).isZero();
            }
        }
    }

    /** That its last write is long ago by the server's clock is only a reason to look for a minute. */
    @Test
    void aLockOfAnotherHostIsTakenWhenItHasStoodStill() throws IOException {
        try (ObjectStorage storage = client.open(store)) {
            storage.put("lock", new LockText("dead", 7, new ProcessMark("elsewhere/1", 1, "1")).bytes());
            assertThat(storage.tryLock("lock")).isNull();
            assertThat(clock.seconds()).isZero();
            faulty.answer(
                    2, "GET", "/lock", request -> faulty.forward(request).with("Date: Fri, 21 Dec 2040 00:00:00 GMT"));
            assertThat(storage.isLocked("lock")).isFalse();
            try (ObjectStorage.Held held = storage.tryLock("lock")) {
                assertThat(held).isNotNull();
                assertThat(clock.seconds()).isEqualTo(60);
            }
        }
    }

    @Test
    void aHolderThatOnlySeemedDeadKeepsItsLock() throws IOException {
        try (ObjectStorage storage = client.open(store)) {
            LockText alive = new LockText("alive", 7, new ProcessMark("elsewhere/1", 1, "1"));
            storage.put("lock", alive.bytes());
            faulty.answer(
                    1, "GET", "/lock", request -> faulty.forward(request).with("Date: Fri, 21 Dec 2040 00:00:00 GMT"));
            faulty.answer(1, "GET", "/lock", request -> {
                storage.put("lock", alive.next().bytes());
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
            clock.pass(30);
            assertThat(held.isHeld()).isTrue();
            clock.pass(20);
            assertThat(held.isHeld()).isFalse();
        }
    }

    @Test
    void whoseLockWasTakenLearnsIt() throws IOException {
        try (ObjectStorage one = client.open(store);
                ObjectStorage other = client.open(store)) {
            LockText taken = new LockText("other", 1, new ProcessMark("elsewhere/1", 1, "1"));
            try (ObjectStorage.Held held = one.tryLock("lock")) {
                other.put("lock", taken.bytes());
                clock.pass(15);
                assertThat(held.isHeld()).isFalse();
            }
            assertThat(LockText.parse(other.get("lock"))).isEqualTo(taken);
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
            LockText other = new LockText("other", 1, new ProcessMark("elsewhere/1", 1, "1"));
            faulty.answer(1, "GET", "/lock", faulty::forward);
            faulty.answer(1, "GET", "/lock", request -> {
                storage.put("lock", other.bytes());
                return faulty.forward(request);
            });
            assertThat(storage.tryLock("lock"))
                    .as("another one wrote at the same time")
                    .isNull();
        }
    }
}
