package org.scoutfs.archive.space;

import static org.assertj.core.api.Assertions.assertThat;
import static org.scoutfs.archive.space.RecallFixture.BLOCK;

import java.io.RandomAccessFile;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.atomic.AtomicReference;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.scoutfs.archive.AgentCount;
import org.scoutfs.archive.TestContexts;
import org.scoutfs.archive.TestStores;
import org.scoutfs.archive.Workers;
import org.scoutfs.archive.store.CopyLocation;
import org.scoutfs.archive.volume.Volume;
import org.scoutfs.archive.volume.VolumeIndexes;
import org.scoutfs.bulk.AttributeChange;
import org.scoutfs.bulk.QueueLength;
import org.scoutfs.format.FailureMark;

/** The requests of users on a simulated mount. */
class RequestedRecallsTest {
    private static final int ALICE = 1000;
    /** Beyond the signed numbers. */
    private static final int BOB = -2;

    private RecallFixture f;
    private ProgramRecalls stager;
    private RequestedRecalls queue;

    @BeforeEach
    void mount(@TempDir Path directory) throws Exception {
        f = new RecallFixture(directory);
        use(f.staging);
    }

    private void use(Staging staging) {
        RecallQueue shared = TestContexts.queue(staging);
        stager = new ProgramRecalls(shared, true);
        queue = new RequestedRecalls(shared, () -> true);
    }

    @Test
    void aNameInAMessageCannotEndItsLine() throws Exception {
        f.run(() -> assertThat(f.volume.name(f.directory("two\nlines"))).isEqualTo("/two\\x0alines"));
    }

    @Test
    void aPackComesWithOneRequestAndTheMarksOfAllUsersGo() throws Exception {
        f.run(() -> {
            List<Long> files = f.released(300, 100);
            f.request(ALICE, files);
            f.request(BOB, files.subList(0, 5));
            assertThat(QueueLength.count(f.indexes()::index, 10_000))
                    .containsExactly(new QueueLength(ALICE, 300, false), new QueueLength(BOB, 5, false));

            assertThat(queue.drain()).isTrue();

            assertThat(f.online(files)).isEqualTo(files);
            assertThat(f.storage.reads).hasSize(1);
            assertThat(f.queued()).isEmpty();
            assertThat(f.log.get(AgentCount.FILES_STAGED)).isEqualTo(300);
            assertThat(f.log.get(AgentCount.BYTES_STAGED)).isEqualTo(300 * 100);
            assertThat(f.store.uses().last(files.getLast())).isPositive();
            assertThat(files).noneMatch(stager::isStaging);
        });
    }

    @Test
    void usersTakeTurnsAndEachGetsTheOrderOfTheStore() throws Exception {
        f.run(() -> {
            List<Long> many = new ArrayList<>();
            for (int i = 0; i < 70; i++) {
                many.addAll(f.released(1, 100));
            }
            List<String> packs = new ArrayList<>();
            for (long ino : many) {
                packs.add(f.place(ino).object());
            }
            packs.sort(null);
            List<Long> one = f.released(1, 100);
            f.request(ALICE, many.reversed());
            f.request(BOB, one);

            assertThat(queue.round()).isTrue();

            List<String> reads = new ArrayList<>(f.storage.reads);
            assertThat(reads.remove(1)).isEqualTo(f.place(one.getFirst()).object());
            assertThat(reads).containsExactlyElementsOf(packs);
            assertThat(f.online(one)).isEqualTo(one);
            assertThat(f.online(many)).isEqualTo(many);
            assertThat(f.queued()).isEmpty();
        });
    }

    @Test
    void allRestoresAreOrderedAtOnceAndWarmFilesDoNotWait() throws Exception {
        f.run(() -> {
            List<Long> cold = new ArrayList<>(f.released(20, 100));
            cold.addAll(f.released(20, 100));
            cold.addAll(f.released(1, 2 << 20));
            List<Long> warm = f.released(20, 100);
            String warmPack = f.place(warm.getFirst()).object();
            AtomicInteger refused = new AtomicInteger();
            f.storage.cold = name -> !name.equals(warmPack) && refused.incrementAndGet() > 0;
            f.request(ALICE, cold);
            f.request(ALICE, warm);

            assertThat(queue.drain()).isFalse();

            assertThat(f.storage.ordered).hasSize(3);
            assertThat(refused.get()).as("requests for cold objects").isLessThan(10);
            assertThat(f.online(warm)).isEqualTo(warm);
            assertThat(f.queued()).isEqualTo(cold);
            assertThat(cold).noneMatch(stager::isStaging);

            f.storage.cold = _ -> false;
            f.pause(31);
            assertThat(queue.drain()).isTrue();
            assertThat(f.online(cold)).isEqualTo(cold);
            assertThat(f.queued()).isEmpty();
        });
    }

    @Test
    void aDamagedCopyFailsAloneAndIsNoted() throws Exception {
        f.run(() -> {
            List<Long> files = f.released(10, 100);
            long lost = files.get(4);
            CopyLocation location = f.place(lost);
            try (RandomAccessFile pack =
                    new RandomAccessFile(TestStores.path(f.store, location).toFile(), "rw")) {
                pack.seek(Objects.requireNonNull(location.in()).offset());
                pack.writeLong(1);
            }
            f.request(ALICE, files);

            assertThat(queue.drain()).isFalse();

            assertThat(f.online(files)).hasSize(9).doesNotContain(lost);
            assertThat(f.failure(lost)).isEqualTo(FailureMark.LOST);
            assertThat(f.failure(files.get(5))).isNull();
            assertThat(f.store.damage().inos()).containsExactly(lost);
            assertThat(f.queued()).isEmpty();
        });
    }

    @Test
    void requestsForStagedFilesEndTogetherWhileOthersAreInFlight() throws Exception {
        f.run(() -> {
            List<Long> files = f.released(5, 2 << 20);
            f.request(ALICE, files, LoadRequests.NO_PROGRAM);
            f.storage.delay = _ -> f.pause(2);
            try (Workers threads = new Workers("stage", 1, f.node.host.threads()::platform)) {
                queue = new RequestedRecalls(TestContexts.queue(f.staging, threads), () -> true);

                serveUntilOnline(files.get(1));
                assertThat(f.queued()).isEqualTo(files);
                serveUntilOnline(files.get(3));
                assertThat(f.queued()).isEqualTo(files.subList(3, 5));
                serveUntilOnline(files.get(4));
                queue.round();
                assertThat(f.queued()).isEmpty();
            }
        });
    }

    @Test
    void aRequestDoesNotWaitForThoseOfAnotherUser() throws Exception {
        f.run(() -> {
            List<Long> files = f.released(3, 2 << 20);
            f.request(ALICE, files.subList(0, 1), LoadRequests.NO_PROGRAM);
            f.request(BOB, files.subList(1, 3), LoadRequests.NO_PROGRAM);
            f.storage.delay = _ -> f.pause(2);
            try (Workers threads = new Workers("stage", 1, f.node.host.threads()::platform)) {
                queue = new RequestedRecalls(TestContexts.queue(f.staging, threads), () -> true);

                serveUntilOnline(files.getFirst());
                assertThat(f.queued()).isEqualTo(files.subList(1, 3));
                serveUntilOnline(files.getLast());
            }
        });
    }

    @Test
    void usersBeforeAndAfterOneWithManyRequestsAreServedDuringThatPass() throws Exception {
        f.run(() -> {
            List<Long> many = f.released(20, 2 << 20);
            List<Long> others = f.released(2, 100);
            f.request(ALICE, many, LoadRequests.NO_PROGRAM);
            f.storage.delay = _ -> f.pause(2);
            try (Workers threads = new Workers("stage", 1, f.node.host.threads()::platform)) {
                queue = new RequestedRecalls(TestContexts.queue(f.staging, threads), () -> true);
                serveUntilOnline(many.getFirst());

                f.request(ALICE - 1, others.subList(0, 1), LoadRequests.NO_PROGRAM);
                f.request(BOB, others.subList(1, 2), LoadRequests.NO_PROGRAM);
                serveUntilOnline(others.getFirst());
                serveUntilOnline(others.getLast());

                assertThat(f.online(many)).hasSizeLessThan(many.size() / 2);
                serveUntilOnline(many.getLast());
            }
        });
    }

    @Test
    void aRequestFailsAtOnceWhileOthersAreInFlight() throws Exception {
        f.run(() -> {
            List<Long> files = f.released(3, 2 << 20);
            Files.write(TestStores.path(f.store, f.place(files.getFirst())), new byte[1]);
            f.request(ALICE, files, LoadRequests.NO_PROGRAM);
            f.storage.delay = _ -> f.pause(2);
            try (Workers threads = new Workers("stage", 1, f.node.host.threads()::platform)) {
                queue = new RequestedRecalls(TestContexts.queue(f.staging, threads), () -> true);

                serveUntilOnline(files.get(1));
                assertThat(f.failure(files.getFirst())).isEqualTo(FailureMark.LOST);
                serveUntilOnline(files.get(2));
            }
        });
    }

    private void serveUntilOnline(long ino) throws Exception {
        for (int round = 0; f.facts(ino).stat().offlineBlocks() > 0; round++) {
            assertThat(round).isLessThan(100);
            queue.round();
        }
    }

    @Test
    void aFileWithoutRoomWaitsAndOneThatCanNeverFitFails() throws Exception {
        f.run(() -> {
            List<Long> huge = f.released(1, 3 << 20);
            List<Long> large = f.released(1, 200 * BLOCK);
            List<Long> small = f.released(1, BLOCK);
            AtomicReference<Volume.Space> space = new AtomicReference<>(new Volume.Space(2 << 20, 100 * BLOCK));
            use(f.staging(f.withSpace(space::get)));
            f.request(ALICE, List.of(huge.getFirst(), large.getFirst(), small.getFirst()));

            assertThat(queue.drain()).isFalse();

            assertThat(f.failure(huge.getFirst())).isEqualTo(FailureMark.TOO_LARGE);
            assertThat(f.online(small)).isEqualTo(small);
            assertThat(f.queued()).isEqualTo(large);
            assertThat(f.lines.toString()).contains("a request of user 1000 stays in the queue");

            space.set(new Volume.Space(2 << 20, 2 << 20));
            f.pause(20);
            assertThat(queue.drain()).isTrue();
            assertThat(f.online(large)).isEqualTo(large);
        });
    }

    @Test
    void marksOfOnlineFilesGoAndForeignEntriesStageNothing() throws Exception {
        f.run(() -> {
            List<Long> files = f.released(2, 100);
            f.staging.stageNow(files.getFirst());
            f.indexes()
                    .change(
                            List.of(new AttributeChange(files.getLast(), "scoutfs.hide.indx.other.240.5", "")),
                            VolumeIndexes.Failed.THROW);
            f.request(ALICE, files.subList(0, 1));

            assertThat(queue.drain()).isTrue();

            assertThat(f.online(files)).containsExactly(files.getFirst());
            assertThat(f.queued()).containsExactly(files.getLast());
        });
    }

    @Test
    void theLockIsAskedForOnlyWhileThereAreRequests() throws Exception {
        f.run(() -> {
            List<Long> files = f.released(2, 100);
            AtomicInteger asked = new AtomicInteger();
            queue = new RequestedRecalls(TestContexts.queue(f.staging), () -> asked.incrementAndGet() > 1);
            assertThat(queue.round()).isFalse();
            assertThat(asked).hasValue(0);

            f.request(ALICE, files);
            assertThat(queue.round()).isFalse();
            assertThat(f.online(files)).isEmpty();
            assertThat(queue.round()).isTrue();
            assertThat(f.online(files)).isEqualTo(files);
        });
    }

    @Test
    void aFileCountsAsStagingWhileItsRequestIsServed() throws Exception {
        f.run(() -> {
            List<Long> files = f.released(2, 100);
            List<Boolean> seen = new ArrayList<>();
            f.storage.cold = _ -> !seen.add(stager.isStaging(files.getLast()));
            f.request(ALICE, files);

            assertThat(queue.drain()).isTrue();

            assertThat(seen).containsExactly(true);
        });
    }
}
