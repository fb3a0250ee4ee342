package org.scoutfs.archive;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.Future;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

@Timeout(60)
class WorkersTest {
    @Test
    void threadsAreStartedUpToTheLimitAndMostEndWithTheWork() throws Exception {
        List<Thread> threads = new CopyOnWriteArrayList<>();
        CountDownLatch ended = new CountDownLatch(12);
        CompletableFuture<Boolean> gate = new CompletableFuture<>();
        try (Workers workers = new Workers(
                "test",
                16,
                (_, work) -> threads.add(Thread.ofPlatform().start(() -> {
                    work.run();
                    ended.countDown();
                })))) {
            List<Future<Boolean>> tasks = new ArrayList<>();
            for (int i = 0; i < 40; i++) {
                tasks.add(workers.submit(gate::join));
            }
            assertThat(threads).hasSize(16);

            gate.complete(true);
            ended.await();

            for (Future<Boolean> task : tasks) {
                assertThat(task.get()).isTrue();
            }
            assertThat(workers.submit(() -> true).get()).isTrue();
        }
    }
}
