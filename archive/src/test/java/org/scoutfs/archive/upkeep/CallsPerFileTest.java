package org.scoutfs.archive.upkeep;

import static org.assertj.core.api.Assertions.assertThat;
import static org.scoutfs.bulk.FileFacts.GIVEN_SUM;

import java.lang.reflect.InvocationTargetException;
import java.lang.reflect.Proxy;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.Set;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.scoutfs.archive.SameThread;
import org.scoutfs.archive.TestContexts;
import org.scoutfs.archive.copy.Archiver;
import org.scoutfs.archive.copy.CopyOptions;
import org.scoutfs.archive.space.ReleaseRequests;
import org.scoutfs.archive.space.Releaser;
import org.scoutfs.archive.space.RequestedRecalls;
import org.scoutfs.archive.space.Staging;
import org.scoutfs.archive.store.ArchiveRecord;
import org.scoutfs.archive.store.History;
import org.scoutfs.archive.volume.Volume;
import org.scoutfs.archive.volume.VolumeIndexes;
import org.scoutfs.format.IndexMark;
import org.scoutfs.format.IndexMark.Kind;

/** Counts the batch calls that name a file. Each call that changes attributes costs a mount a commit. */
class CallsPerFileTest {
    private static final Set<String> COUNTED = Set.of("facts", "change", "replaceRecords", "recordCopies");

    private final FixityFixture f;
    private final List<String> calls = new ArrayList<>();
    private long ino;
    private Step afterRead = () -> {};

    private interface Step {
        void run() throws Exception;
    }

    CallsPerFileTest(@TempDir Path dir) throws Exception {
        f = new FixityFixture(dir);
        f.cluster.run(() -> ino = f.create(new byte[] {1, 2, 3}));
    }

    @AfterEach
    void close() {
        f.close();
    }

    private <T> T counting(Class<T> type, T object) {
        return type.cast(Proxy.newProxyInstance(
                type.getClassLoader(), new Class<?>[] {type}, (proxy, method, arguments) -> {
                    String name = method.getName();
                    if (COUNTED.contains(name)
                            && arguments[0] instanceof List<?> batch
                            && (batch.contains(ino) || batch.toString().contains("[ino=" + ino + ","))) {
                        calls.add(name);
                    }
                    try {
                        Object result = method.invoke(object, arguments);
                        if (name.equals("readSmall")) {
                            afterRead.run();
                        }
                        return result instanceof VolumeIndexes indexes
                                ? counting(VolumeIndexes.class, indexes)
                                : result;
                    } catch (InvocationTargetException e) {
                        throw e.getCause();
                    }
                }));
    }

    private Staging staging() throws Exception {
        return new Staging(TestContexts.of(counting(Volume.class, f.volume), List.of(f.packed), f.node.host, f.log));
    }

    private long archive() throws Exception {
        f.volume.sync();
        History history = new History(f.volume, f.packed, f.node.host);
        history.begin();
        try (Archiver archiver =
                new Archiver(staging(), f.packed, history, new CopyOptions(0, true, 1), new SameThread())) {
            return archiver.pass(false);
        }
    }

    private void request(Kind kind) throws Exception {
        f.set(ino, new IndexMark(kind, 1000, 7).name(), "");
        Objects.requireNonNull(f.volume.indexes()).refresh();
        calls.clear();
    }

    @Test
    void aNewFileIsReadOnceAndChangedOnce() throws Exception {
        f.cluster.run(() -> {
            assertThat(archive()).isZero();
            assertThat(calls).containsExactly("facts", "recordCopies");
            assertThat(f.facts(ino).marks(Kind.ONLINE)).hasSize(1);
        });
    }

    @Test
    void aWrongSumThatIsGivenDuringTheCopyPreventsTheRecord() throws Exception {
        afterRead = () -> f.set(ino, GIVEN_SUM, "ab".repeat(32));
        f.cluster.run(() -> {
            assertThat(archive()).isOne();
            assertThat(ArchiveRecord.copies(f.facts(ino))).isEmpty();
            assertThat(f.facts(ino).marks(Kind.ONLINE)).isEmpty();
        });
    }

    @Test
    void aRequestEndsInTheCallThatSetsTheOtherMarks() throws Exception {
        f.cluster.run(() -> {
            assertThat(archive()).isZero();
            Staging staging = staging();
            request(Kind.RELEASE);
            ReleaseRequests releases = new ReleaseRequests(
                    new Releaser(staging.context(), _ -> false, false),
                    Objects.requireNonNull(staging.files().book()));
            releases.poll();
            releases.serve();
            assertThat(f.facts(ino).stat().offlineBlocks()).isOne();
            assertThat(f.facts(ino).marks(Kind.RELEASE)).isEmpty();
            assertThat(calls).containsOnlyOnce("change");

            request(Kind.STAGE);
            assertThat(new RequestedRecalls(TestContexts.queue(staging), () -> true).drain())
                    .isTrue();
            assertThat(f.facts(ino).marks(Kind.STAGE)).isEmpty();
            assertThat(f.facts(ino).marks(Kind.ONLINE)).hasSize(1);
            assertThat(calls).containsOnlyOnce("change");
        });
    }
}
