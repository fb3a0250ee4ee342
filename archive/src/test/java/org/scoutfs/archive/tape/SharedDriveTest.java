package org.scoutfs.archive.tape;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.scoutfs.archive.tape.TapeFixture.MIB;
import static org.scoutfs.archive.tape.TapeFixture.SMALL;

import java.lang.reflect.InvocationHandler;
import java.lang.reflect.InvocationTargetException;
import java.lang.reflect.Proxy;
import java.nio.file.Path;
import java.util.List;
import java.util.concurrent.Future;
import java.util.concurrent.FutureTask;
import java.util.concurrent.atomic.AtomicBoolean;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;
import org.scoutfs.archive.TestContexts;
import org.scoutfs.archive.backend.ObjectStorage;
import org.scoutfs.archive.space.BulkStage;
import org.scoutfs.archive.store.ArchiveStore;
import org.scoutfs.archive.volume.Volume;
import org.scoutfs.archive.volume.VolumeFile;
import org.scoutfs.tape.sim.Timing;

/** Recalls while the only drive is in other hands. */
@Tag("slow")
class SharedDriveTest {
    @TempDir
    private Path directory;

    @ParameterizedTest
    @ValueSource(strings = {"nextData", "readFully"})
    void theWriterDoesNotWaitWithItsDriveForAFileThatWasReleased(String call) throws Exception {
        TapeFixture site = new TapeFixture(directory, Timing.NONE, 1);
        site.run(() -> {
            site.addStore("A", 1, 20 * MIB, SMALL);
            long ino = site.create("f", 5 * MIB);
            site.archive();
            site.addStore("B", 1, 40 * MIB, SMALL);
            long version = site.facts(ino).version();
            AtomicBoolean released = new AtomicBoolean();
            site.start(
                    0,
                    _ -> before(Volume.class, site.volume(0), call, () -> {
                        if (Thread.currentThread().getName().equals("archive-tape") && !released.getAndSet(true)) {
                            try (VolumeFile file = site.volume.open(ino, Volume.Access.WRITE)) {
                                file.release(version);
                            }
                        }
                    }));
            site.await("the second copy", () -> site.copies(ino) == 2);
            assertThat(released).isTrue();
            site.assertRight(List.of(ino));
        });
    }

    /** Runs a step before a call of a volume or its files. */
    private static <T> T before(Class<T> type, T object, String call, TapeFixture.Step step) {
        InvocationHandler handler = (_, method, arguments) -> {
            if (method.getName().equals(call)) {
                step.run();
            }
            try {
                Object result = method.invoke(object, arguments);
                return result instanceof VolumeFile file ? before(VolumeFile.class, file, call, step) : result;
            } catch (InvocationTargetException e) {
                throw e.getCause();
            }
        };
        return type.cast(Proxy.newProxyInstance(type.getClassLoader(), new Class<?>[] {type}, handler));
    }

    @Test
    void stageOutlastsAHandoverOfTheLockButNotAMissingAgent() throws Exception {
        TapeFixture site = new TapeFixture(directory, Timing.NONE, 1);
        site.run(() -> {
            site.addStore("A", 1, 20 * MIB, SMALL);
            long ino = site.create("f", 100);
            site.archive();
            site.release(List.of(ino));

            Future<Long> abandoned = stageWhileLocked(site, ino);
            site.await("stage gives up", abandoned::isDone);
            assertThatThrownBy(abandoned::get).hasMessageContaining("come when an agent of this volume runs");

            Future<Long> served = stageWhileLocked(site, ino);
            site.pause(30);
            site.start(0);
            site.await("stage ends", served::isDone);
            assertThat(served.get()).isZero();
            assertThat(site.lines.toString())
                    .contains("waiting for 1 file, such as /f on the cartridge A0;")
                    .doesNotContain("cold storage");
            assertThat(site.facts(ino).stat().offlineBlocks()).isZero();
        });
    }

    /** On return the lock has just become free. */
    private static Future<Long> stageWhileLocked(TapeFixture site, long ino) throws Exception {
        FutureTask<Long> command = new FutureTask<>(() -> {
            try (BulkStage stage =
                    new BulkStage(TestContexts.of(site.volume, site.stores(), site.host, site.log), false)) {
                stage.add(ino, null);
                return stage.finish();
            }
        });
        try (ObjectStorage.Held _ = site.stores().getFirst().storage().tryLock(ArchiveStore.LOCK)) {
            site.host.threads().platform("stage", command);
            site.pause(10);
        }
        return command;
    }
}
