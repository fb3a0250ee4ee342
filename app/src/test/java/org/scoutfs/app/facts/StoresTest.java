package org.scoutfs.app.facts;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import java.io.IOException;
import java.util.List;
import java.util.Map;
import java.util.TreeSet;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.atomic.AtomicLong;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.scoutfs.archive.agent.ArchiveBacklog;
import org.scoutfs.archive.agent.ArchiveProgress;
import org.scoutfs.archive.agent.DiskOnly;
import org.scoutfs.archive.agent.DiskState;
import org.scoutfs.archive.backend.KeptVersions.Protection;
import org.scoutfs.archive.hosts.Roster;
import org.scoutfs.archive.hosts.StoreView;
import org.scoutfs.archive.store.ArchiveSettings;
import org.scoutfs.archive.store.KnownStore;
import org.scoutfs.archive.store.PruneState;
import org.scoutfs.archive.store.Trend;
import org.scoutfs.archive.upkeep.ProtectionCheck;
import org.scoutfs.archive.upkeep.StoreMarks;
import org.scoutfs.common.mounts.MountFacts;
import org.scoutfs.common.mounts.MountFiles;
import org.scoutfs.common.mounts.Stall;
import org.scoutfs.error.Errno;
import org.scoutfs.error.FsException;

@Timeout(60)
class StoresTest {
    private static final List<String> BUCKET = List.of("s3://tape/one");
    private static final List<MountFacts> VOLUME = List.of(mount("1", "mountpoint", "/mnt/a"));
    private static final long MINUTE_MS = 60_000;

    private final Store store = new Store();

    private interface Step {
        void run() throws FsException;
    }

    private static final class Store extends Stores.Source {
        final AtomicInteger polls = new AtomicInteger();
        final AtomicLong seconds = new AtomicLong();
        volatile CompletableFuture<Boolean> sound = CompletableFuture.completedFuture(true);
        volatile Map<Long, String> volumes = Map.of();
        volatile ArchiveSettings settings = ArchiveSettings.NONE
                .with(TestFacts.active(1, "one", "s3://tape/one?region=there"))
                .with(TestFacts.active(2, "two", "no-such-directory"));
        volatile Map<Long, StoreMarks> marks = Map.of();
        volatile List<String> unreadable = List.of();
        volatile Roster roster = Roster.EMPTY;
        long startTimeoutMs = MINUTE_MS;
        volatile Step beforeList = () -> {};
        volatile Step beforeBacklog = () -> {};
        volatile Step beforeDisk = () -> {};

        @Override
        protected boolean hasArchive(MountFacts mount) throws FsException {
            beforeList.run();
            return true;
        }

        @Override
        DiskState disk(String mountPoint) throws FsException {
            beforeDisk.run();
            return new DiskState(1, 0, null, null, new TreeSet<>());
        }

        @Override
        ArchiveProgress progress(Stores.Target target) throws IOException {
            polls.incrementAndGet();
            if (!sound.join()) {
                throw new IOException("down");
            }
            return new ArchiveProgress(
                    0,
                    1,
                    ArchiveProgress.Agent.RUNNING,
                    Map.of(),
                    new ArchiveProgress.Reports(0, List.of(), unreadable),
                    null,
                    PruneState.NONE,
                    false,
                    null,
                    Trend.NONE);
        }

        @Override
        Comparison compare(Stores.Target target, Map<Long, String> mountPoints, boolean detailed) throws FsException {
            beforeBacklog.run();
            volumes = mountPoints;
            return new Comparison(new ArchiveBacklog(1, 0, 0, DiskOnly.of(0), 0, false, false), Map.of(), null, null);
        }

        @Override
        VolumeArchive archive(String mountPoint, boolean detailed) {
            return new VolumeArchive(mountPoint, settings, roster, marks);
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

    @Test
    void aBucketThatAnswersWithoutKeysIsUrgent() throws InterruptedException {
        ProtectionCheck open =
                new ProtectionCheck(1, Protection.UNKNOWN, Protection.UNKNOWN, ProtectionCheck.Access.PUBLIC);
        store.settings = ArchiveSettings.NONE.with(TestFacts.active(0, "one", "s3://tape/one"));
        store.marks = Map.of(0L, new StoreMarks("", 0, open));

        assertThat(new Stores(List.of(), MINUTE_MS, 0, 0, store).read(VOLUME).problems(List.of(), List.of()))
                .anyMatch(problem -> problem.urgent() && problem.what().endsWith("answers without keys"));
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
        return stores.read(List.of()).stores().getFirst().progress().cause() == null;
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
    void bucketThatHangsIsNotAskedAgain() throws Exception {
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
            assertThat(stores.read(mounts).stores())
                    .allMatch(facts -> facts.progress().cause() == null)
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

    private static Step failing(Errno errno) {
        return () -> {
            throw new FsException(errno, "/home/salaries");
        };
    }

    private Stores ofVolume(long timeoutMs) {
        return new Stores(List.of(), timeoutMs, 0, 0, store);
    }

    @Test
    void aListThatIsLateIsATimeoutAndServesTheNextPoll() throws Exception {
        store.sound = new CompletableFuture<>();
        store.beforeList = store.sound::join;
        store.startTimeoutMs = 0;
        Stores stores = ofVolume(0);
        ArchiveStatus poll = stores.read(VOLUME);
        store.sound.complete(true);
        await().until(() -> stores.read(VOLUME).stores().size() == 2);

        assertThat(poll.unlisted()).containsExactly("1");
        assertThat(poll.warnings().getFirst().what()).endsWith("list of stores has timed out");
        assertThat(stores.read(VOLUME).warnings()).isEmpty();
    }

    @Test
    void aVolumeThatFailsGivesAWarningAndKeepsItsStores() throws Exception {
        Stores stores = ofVolume(MINUTE_MS);
        assertThat(stores.read(VOLUME).warnings()).isEmpty();

        store.beforeList = failing(Errno.EIO);
        ArchiveStatus poll = stores.read(VOLUME);
        assertThat(poll.stores()).hasSize(2);
        assertThat(poll.warnings().getFirst().what()).endsWith("has failed: /home/salaries");
        assertThat(poll.warnings().getFirst().publicWhat()).doesNotContain("salaries");

        store.beforeList = failing(Errno.EPERM);
        assertThat(stores.read(VOLUME).warnings().getFirst().advice()).isEqualTo("run the command as root");
    }

    @Test
    void aVolumeIsAskedThroughAMountThatWorks() throws Exception {
        MountFacts coming = mount("1", "state", "mounting");
        assertThat(ofVolume(MINUTE_MS).read(List.of(coming)).unlisted()).containsExactly("1");
        assertThat(ofVolume(MINUTE_MS).read(List.of(VOLUME.getFirst(), coming)).unlisted())
                .isEmpty();
        assertThat(store.volumes).containsEntry(1L, "/mnt/a");
    }

    @Test
    void eachQuestionWithoutAnAnswerIsNamed() throws Exception {
        Stores stores = ofVolume(MINUTE_MS);
        store.beforeDisk = failing(Errno.EIO);
        assertThat(problems(stores).getFirst().what()).contains("use of space has failed");
        store.beforeBacklog = failing(Errno.ETIMEDOUT);
        assertThat(problems(stores).getFirst().what())
                .isEqualTo("counting the files that the store lacks has timed out");
    }

    @Test
    void aSlowStoreIsNoProblemUntilItsAnswerIsLongOverdue() throws Exception {
        Stores stores = ofVolume(0);
        assertThat(problems(stores)).isEmpty();
        store.sound = new CompletableFuture<>();
        assertThat(problems(stores)).isEmpty();

        store.seconds.set(61);
        assertThat(problems(stores)).hasSize(2).allSatisfy(problem -> {
            assertThat(problem.what()).isEqualTo("reading the state of the store has timed out");
            assertThat(problem.advice()).doesNotContain("lose");
        });
    }

    @Test
    void aVolumeThatHasLostAStoreIsWarnedAlsoWhenAnotherStoreIsNamed() throws Exception {
        store.settings = store.settings.with(TestFacts.active(2, "two", "/two").withState(KnownStore.State.LOST, 1));

        assertThat(new Stores(BUCKET, MINUTE_MS, 0, 0, store).read(VOLUME).warnings())
                .singleElement()
                .satisfies(problem -> {
                    assertThat(problem.what()).endsWith("min-copies is 2, but the volume has 1 active store");
                    assertThat(problem.advice()).contains("settings -p /mnt/a --min-copies");
                });
    }

    @Test
    void aBucketIsComparedAgainAsSoonAsItsVolumeCanBeAsked() throws Exception {
        Stores stores = new Stores(BUCKET, MINUTE_MS, MINUTE_MS, MINUTE_MS, store);
        stores.read(List.of(mount("1", "unreadable", "")));
        assertThat(store.volumes).isEmpty();

        stores.read(VOLUME);
        assertThat(store.volumes).containsOnlyKeys(1L);
    }

    @Test
    void aStoreCanBeGivenByItsName() throws Exception {
        assertThat(new Stores(List.of("one"), MINUTE_MS, 0, 0, store)
                        .read(VOLUME)
                        .stores())
                .extracting(StoreFacts::where)
                .containsExactly("store one of /mnt/a");
    }

    @Test
    void allIsArchivedOnlyWhileEveryAnswerSaysSo() throws Exception {
        Stores stores = ofVolume(MINUTE_MS);
        assertThat(stores.read(VOLUME).unarchived()).isEmpty();
        assertThat(stores.read(List.of()).unarchived()).isNotEmpty();

        store.beforeBacklog = failing(Errno.EIO);
        assertThat(stores.read(VOLUME).unarchived()).hasSize(2);
        store.beforeBacklog = () -> {};
        store.settings = ArchiveSettings.NONE;
        assertThat(stores.read(VOLUME).unarchived()).singleElement().asString().contains("no active store");
        store.beforeList = failing(Errno.EIO);
        assertThat(stores.read(VOLUME).unarchived()).singleElement().asString().contains("not known");
    }

    @Test
    void theUnreadableReportOfARunningAgentIsAProblem() throws Exception {
        Stores stores = ofVolume(MINUTE_MS);
        store.unreadable = List.of("mount of host1");
        assertThat(problems(stores)).as("the agent has ended").isEmpty();

        store.roster = new Roster(List.of(TestFacts.agent("host1", StoreView.Access.WRITES, "")), Map.of());
        assertThat(problems(stores))
                .hasSize(2)
                .allMatch(problem -> problem.what().contains("cannot be read"));
        assertThat(stores.read(VOLUME).unarchived()).hasSize(2);
    }

    private static List<Problem> problems(Stores stores) throws InterruptedException {
        return Problem.of(VOLUME, stores.read(VOLUME).stores(), 0);
    }
}
