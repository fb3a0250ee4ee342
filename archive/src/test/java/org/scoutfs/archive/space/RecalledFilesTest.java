package org.scoutfs.archive.space;

import static org.assertj.core.api.Assertions.assertThat;
import static org.scoutfs.archive.store.StoresFixture.A;
import static org.scoutfs.archive.store.StoresFixture.B;
import static org.scoutfs.archive.store.StoresFixture.C;
import static org.scoutfs.archive.volume.EmbeddedVolume.CALLER;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Objects;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;
import org.scoutfs.archive.AgentCount;
import org.scoutfs.archive.TestStores;
import org.scoutfs.archive.hosts.ArchiveContext;
import org.scoutfs.archive.rules.RuledVolume;
import org.scoutfs.archive.store.ArchiveSettings;
import org.scoutfs.archive.store.PackWriter;
import org.scoutfs.archive.store.StoreOpener;
import org.scoutfs.archive.store.StoreSet;
import org.scoutfs.archive.store.StoresFixture;
import org.scoutfs.fs.AttributeChanges;

/** Dropping the blocks of a file that was staged is not a first release. */
@SuppressWarnings("NullAway.Init")
class RecalledFilesTest {
    private StoresFixture f;
    private RuledVolume v;

    @BeforeEach
    void make(@TempDir Path directory) throws Exception {
        f = new StoresFixture(directory);
        v = f.v;
    }

    @AfterEach
    void close() {
        f.close();
    }

    /** Returns a file that both stores have, and that was staged from the first. */
    private long recalled(int size) throws Exception {
        f.add(A, B);
        f.start();
        long ino = v.create("/file", size);
        v.awaitCopies(ino, A, B);
        v.stop();
        f.release(ino);
        new Staging(new ArchiveContext(v.volume, onlyFirst(), v.log)).stageNow(ino);
        return ino;
    }

    private StoreSet onlyFirst() throws Exception {
        ArchiveSettings settings = ArchiveSettings.read(v.volume);
        return new StoreOpener(
                        place -> {
                            if (!place.equals(f.path(A).toString())) {
                                throw new IOException("it is away");
                            }
                            return f.store(A);
                        },
                        v.host(),
                        TimeUnit.SECONDS.toNanos(10))
                .openKnown(settings)
                .toSet(settings);
    }

    private Releaser.Outcome release(long ino, boolean lastResort) throws Exception {
        return new Releaser(f.context(), _ -> false, false)
                .releaseAll(List.of(f.status(ino).forRelease(lastResort)), _ -> 0, Long.MAX_VALUE)
                .getFirst()
                .outcome();
    }

    @ParameterizedTest
    @ValueSource(ints = {100, PackWriter.FILE_BYTES + 1})
    void nothingIsReadFromTheOtherStore(int size) throws Exception {
        f.run(() -> {
            long ino = recalled(size);
            assertThat(f.count(B + " \\w+ (objects|packs|tables)/.*", () -> f.release(ino)))
                    .isZero();
            assertThat(f.requests).anyMatch(request -> request.startsWith(A + " read "));
            assertThat(v.facts(ino).attributes().keySet()).noneMatch(name -> name.endsWith("recalled"));
        });
    }

    @Test
    void theOtherStoreMayBeAwayButTheSourceHasToBeSound() throws Exception {
        f.run(() -> {
            long ino = recalled(PackWriter.FILE_BYTES + 1);
            f.switchOff(B);
            f.release(ino);
            new Staging(f.context()).stageNow(ino);
            Path source = TestStores.path(
                    f.store(A),
                    Objects.requireNonNull(f.status(ino).current(f.store(A))).location());
            byte[] bytes = Files.readAllBytes(source);
            bytes[0]++;
            Files.write(source, bytes);
            assertThat(release(ino, true)).isEqualTo(Releaser.Outcome.REFUSED);
        });
    }

    @Test
    void aFileThatLacksACopyGoesOnlyAsALastResort() throws Exception {
        f.run(() -> {
            long ino = recalled(100);
            f.add(C);
            assertThat(release(ino, false)).isEqualTo(Releaser.Outcome.NOT_ARCHIVED);
            assertThat(release(ino, true)).isEqualTo(Releaser.Outcome.RELEASED);
        });
    }

    @Test
    void aChangedFileNeedsAllStoresAgain() throws Exception {
        f.run(() -> {
            long ino = recalled(100);
            v.vfs.setattr(CALLER, ino, AttributeChanges.NONE.withSize(50));
            f.start();
            v.awaitCopies(ino, A, B);
            v.stop();
            f.switchOff(B);
            assertThat(release(ino, true)).isEqualTo(Releaser.Outcome.STORE_DOWN);
        });
    }

    @Test
    void aFileThatWasStagedForACopyIsReleasedAtOnce() throws Exception {
        f.run(() -> {
            long ino = recalled(100);
            f.release(ino);
            long staged = v.log.get(AgentCount.FILES_STAGED);
            new Staging(f.context()).requestLoadDaily(ino);
            f.start();
            v.await("its staging", () -> v.log.get(AgentCount.FILES_STAGED) > staged);
            v.awaitReleased(ino);
        });
    }
}
