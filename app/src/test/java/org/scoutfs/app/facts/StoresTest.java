package org.scoutfs.app.facts;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.atomic.AtomicLong;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.scoutfs.archive.status.ArchiveBacklog;
import org.scoutfs.archive.status.ArchiveProgress;
import org.scoutfs.archive.status.FormerOwners;
import org.scoutfs.archive.store.Storages;
import org.scoutfs.cli.mounts.MountFacts;
import org.scoutfs.cli.mounts.MountFiles;
import org.scoutfs.cli.mounts.Stall;

@Timeout(60)
class StoresTest {
    private static final List<String> BUCKET = List.of("s3://tape/one");
    private static final long MINUTE_MS = 60_000;

    private final Store store = new Store();

    private static final class Store extends Stores.Source {
        final AtomicInteger polls = new AtomicInteger();
        final AtomicLong seconds = new AtomicLong();
        volatile CompletableFuture<Boolean> sound = CompletableFuture.completedFuture(true);
        volatile Map<Long, String> volumes = Map.of();
        long startTimeoutMs = MINUTE_MS;

        @Override
        ArchiveProgress progress(Stores.Target target) throws IOException {
            polls.incrementAndGet();
            if (!sound.join()) {
                throw new IOException("down");
            }
            return new ArchiveProgress(1, ArchiveProgress.Agent.RUNNING);
        }

        @Override
        ArchiveBacklog backlog(Stores.Target target, Map<Long, String> mountPoints) {
            volumes = mountPoints;
            return new ArchiveBacklog(1, 0, 0, 0);
        }

        @Override
        Stores.Known stores(String mountPoint) {
            List<Stores.Target> usable = Stream.of("s3://tape/one?region=there", "no-such-directory")
                    .map(place -> new Stores.Target(
                            Storages.withoutOptions(place), place, new StoreFacts.Owner(mountPoint, "one")))
                    .toList();
            return new Stores.Known(usable, false);
        }

        @Override
        Map<Long, FormerOwners.Finding> formerOwners(Stores.Target target, Map<Long, String> mountPoints) {
            return Map.of();
        }

        @Override
        long nanos() {
            return TimeUnit.SECONDS.toNanos(seconds.get());
        }

        @Override
        long startTimeoutMs() {
            return startTimeoutMs;
        }
    }

    @AfterEach
    void endPolls() {
        store.sound.complete(true);
    }

    /** A request to such a volume could keep the command from ending. */
    @Test
    void volumeWhoseDevicesHangIsNotAsked() throws InterruptedException {
        String hung = new Stall(Stall.Kind.DEVICE, 1, "", "device", Stall.THIS_HOST, "hangs").line();
        List<MountFacts> mounts =
                List.of(mount("1", Stall.FILE, ""), mount("2", Stall.FILE, hung), mount("3", "unreadable", ""));

        new Stores(List.of("no-such-directory"), MINUTE_MS, 0, 0, store).read(mounts);

        assertThat(store.volumes).containsOnlyKeys(1L);
    }

    private static MountFacts mount(String fsid, String file, String contents) {
        return new MountFacts(
                fsid, new MountFiles(Map.of("rid", "1", "fsid", fsid, file, contents)), Map.of(), Map.of());
    }

    private static boolean isUp(Stores stores) throws InterruptedException {
        return stores.read(List.of()).getFirst().progress() != null;
    }

    @Test
    void slowStartIsNoBucketThatIsDown() throws Exception {
        store.sound = new CompletableFuture<Boolean>().completeOnTimeout(true, 200, TimeUnit.MILLISECONDS);
        assertThat(isUp(new Stores(BUCKET, 0, 0, 0, store))).isTrue();
    }

    @Test
    void slowStartIsNoDirectoryThatIsDown() throws Exception {
        store.sound = new CompletableFuture<Boolean>().completeOnTimeout(true, 200, TimeUnit.MILLISECONDS);
        assertThat(isUp(new Stores(List.of("no-such-directory"), 0, 0, 0, store)))
                .isTrue();
    }

    @Test
    void bucketThatHangsIsDownAndIsNotAskedAgain() throws Exception {
        store.sound = new CompletableFuture<>();
        store.startTimeoutMs = 10;
        Stores stores = new Stores(BUCKET, 10, 0, 0, store);
        assertThat(isUp(stores)).isFalse();
        assertThat(isUp(stores)).isFalse();
        assertThat(store.polls).hasValueLessThan(2);
    }

    @Test
    void lastAnswerOfABucketExpires() throws Exception {
        Stores stores = new Stores(BUCKET, 10, MINUTE_MS, MINUTE_MS, store);
        assertThat(isUp(stores)).isTrue();
        store.sound = new CompletableFuture<>();
        store.seconds.set(60);
        assertThat(isUp(stores)).isTrue();
        store.seconds.set(121);
        assertThat(isUp(stores)).isFalse();
    }

    @Test
    void bucketIsPolledOnceAMinuteAlsoWhileItIsDown() throws Exception {
        Stores stores = new Stores(BUCKET, MINUTE_MS, MINUTE_MS, MINUTE_MS, store);
        for (; store.seconds.get() < 180; store.seconds.addAndGet(5)) {
            assertThat(isUp(stores)).isEqualTo(store.seconds.get() < 60);
            store.sound = CompletableFuture.completedFuture(false);
        }
        assertThat(store.polls).hasValue(3);
    }

    /** The metrics service names no store, and is scraped every few seconds. */
    @Test
    void servicePollsTheBucketOfAVolumeEveryFiveMinutes() throws Exception {
        Stores stores = new Stores(List.of(), MINUTE_MS, 0, Stores.SERVICE_REST_MS, store);
        List<MountFacts> mounts = List.of(mount("0000000000000001", Stall.FILE, ""));
        int scrapes = 0;
        for (; store.seconds.get() <= 600; store.seconds.addAndGet(15), scrapes++) {
            assertThat(stores.read(mounts))
                    .allMatch(facts -> facts.progress() != null)
                    .extracting(StoreFacts::path)
                    .containsExactly("s3://tape/one", "no-such-directory");
        }
        assertThat(store.polls)
                .as("the directory each time, the bucket at 0, 5 and 10 min")
                .hasValue(scrapes + 3);
    }

    @Test
    void directoryIsPolledEachTime() throws Exception {
        Stores stores = new Stores(List.of("no-such-directory"), MINUTE_MS, MINUTE_MS, MINUTE_MS, store);
        assertThat(isUp(stores)).isTrue();
        store.sound = CompletableFuture.completedFuture(false);
        assertThat(isUp(stores)).isFalse();
    }
}
