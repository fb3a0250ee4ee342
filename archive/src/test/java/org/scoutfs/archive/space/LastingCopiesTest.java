package org.scoutfs.archive.space;

import static org.assertj.core.api.Assertions.assertThat;
import static org.scoutfs.archive.store.StoresFixture.A;
import static org.scoutfs.archive.store.StoresFixture.B;
import static org.scoutfs.archive.store.StoresFixture.C;

import java.nio.file.Path;
import java.util.List;
import java.util.Objects;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;
import org.scoutfs.archive.agent.Obstacles;
import org.scoutfs.archive.backend.DamagedObjectException;
import org.scoutfs.archive.rules.RuledVolume;
import org.scoutfs.archive.space.Releaser.Outcome;
import org.scoutfs.archive.store.ArchiveSettings;
import org.scoutfs.archive.store.ArchiveSettings.MinCopies;
import org.scoutfs.archive.store.DamagedCopies;
import org.scoutfs.archive.store.FailureDomain;
import org.scoutfs.archive.store.KnownStore;
import org.scoutfs.archive.store.Setting;
import org.scoutfs.archive.store.StoresFixture;
import org.scoutfs.format.FailureMark;
import org.scoutfs.format.IndexMark;

/** A release needs min-copies copies that no single failure destroys. */
@SuppressWarnings("NullAway.Init")
class LastingCopiesTest {
    private static final String REMEDY = "'scoutfs archive settings --min-copies 1'";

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

    private void minCopies(long value) throws Exception {
        f.change(settings -> settings.with(Setting.MIN_COPIES, value));
    }

    private void useDefault() throws Exception {
        f.change(settings -> settings.with(Setting.MIN_COPIES, null));
    }

    private ArchiveSettings settings() throws Exception {
        return ArchiveSettings.read(v.volume);
    }

    private long archived(String path, Long... stores) throws Exception {
        f.start();
        long ino = v.create(path, 100);
        v.awaitCopies(ino, stores);
        v.stop();
        return ino;
    }

    private Outcome release(long ino) throws Exception {
        return new Releaser(f.context(), _ -> false, false)
                .releaseAll(List.of(f.status(ino).forRelease(true)), _ -> 0, Long.MAX_VALUE)
                .getFirst()
                .outcome();
    }

    @Test
    void anAgentWithOneStoreReleasesNothingAndSaysWhatToDo() throws Exception {
        f.run(() -> {
            useDefault();
            f.add(A);
            f.change(settings -> settings.with(Setting.RELEASE_AFTER, 0L));
            f.start();
            long ino = v.create("/file", 100);
            v.await("the mark", () -> !HeldUp.read(v.volume, settings()).isEmpty());
            assertThat(HeldUp.read(v.volume, settings())).contains("store add", REMEDY);
            v.mark(ino, IndexMark.Kind.RELEASE, 1000, v.now());
            v.await("the request ends", () -> v.facts(ino).attribute(FailureMark.NAME) != null);

            assertThat(v.facts(ino).attribute(FailureMark.NAME)).isEqualTo(FailureMark.TOO_FEW_COPIES.value());
            assertThat(v.online(ino)).isPositive();
            assertThat(v.lines.toString()).containsOnlyOnce(REMEDY);
            assertThat(Objects.requireNonNull(Obstacles.of(f.context(), f.status(ino), _ -> false)
                                    .shortage())
                            .text())
                    .contains(REMEDY);

            minCopies(1L);
            assertThat(HeldUp.read(v.volume, settings())).isEmpty();
            v.awaitReleased(ino);
        });
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void storesOnOneFileSystemCountOnce(boolean apart) throws Exception {
        f.apart = apart;
        f.run(() -> {
            useDefault();
            f.add(A, B);
            assertThat(release(archived("/file", A, B))).isEqualTo(apart ? Outcome.RELEASED : Outcome.TOO_FEW_COPIES);
        });
    }

    @ParameterizedTest
    @CsvSource({
        "s3://b/one, s3://b/two, true",
        "s3://b, s3://b/two?region=r, true",
        "s3://b/one?endpoint=http://h:1/, s3://b/two?region=r&endpoint=http://h:1&x=y, true",
        "s3://b/one?endpoint=http://127.0.0.1:1, s3://b/two?endpoint=http://localhost:1, true",
        "s3://b/one, s3://bb/one, false"
    })
    void prefixesOfOneBucketCountOnce(String one, String other, boolean same) {
        assertThat(FailureDomain.ofPlace(one).equals(FailureDomain.ofPlace(other)))
                .isEqualTo(same);
    }

    /** A key that is typed at the console, or piped into {@code store set --key-copy}, comes through a name in /dev. */
    @Test
    void aDeviceIsNotInMemoryAlthoughItsNameIs() {
        assertThat(FailureDomain.of(Path.of("/dev/null"))).isNotEqualTo(FailureDomain.MEMORY);
    }

    @Test
    void aRuleThatNamesOneStoreIsADecision() throws Exception {
        f.run(() -> {
            useDefault();
            f.add(A, B);
            v.setRules("""
                [[rule]]
                path = '/one'
                stores = ['tape']
                [[rule]]
                path = '/two'
                stores = ['tape', 'disk']
                [[rule]]
                path = '/merged'
                stores = ['tape', 'tape']
                """);
            assertThat(release(archived("/merged", A))).isEqualTo(Outcome.TOO_FEW_COPIES);
            assertThat(release(archived("/one", A))).isEqualTo(Outcome.RELEASED);
            assertThat(release(archived("/two", A, B))).isEqualTo(Outcome.TOO_FEW_COPIES);
        });
    }

    @ParameterizedTest
    @CsvSource({"sound, RELEASED", "damaged, TOO_FEW_COPIES", "LOST, TOO_FEW_COPIES", "RETIRING, TOO_FEW_COPIES"})
    void aRecalledFileNeedsItsOtherCopy(String other, Outcome expected) throws Exception {
        f.apart = true;
        f.run(() -> {
            useDefault();
            f.add(A, B);
            long ino = archived("/file", A, B);
            f.release(ino);
            f.set(B, KnownStore.State.LOST);
            new Staging(f.context()).stageNow(ino);
            f.add(B);
            if (other.equals("damaged")) {
                DamagedCopies.note(
                        v.volume,
                        f.store(B),
                        Objects.requireNonNull(f.status(ino).current(f.store(B))),
                        new DamagedObjectException("a test says so"));
            } else if (!other.equals("sound")) {
                f.set(B, KnownStore.State.valueOf(other));
            }
            assertThat(release(ino)).isEqualTo(expected);
        });
    }

    @Test
    void anEarlierVolumeWithReleasedFilesGoesOnUntilItHasEnoughStores() throws Exception {
        f.apart = true;
        f.run(() -> {
            f.add(A);
            f.release(archived("/old", A));
            useDefault();
            f.change(settings -> settings.with(MinCopies.EARLIER));

            assertThat(release(archived("/new", A))).isEqualTo(Outcome.RELEASED);
            assertThat(settings().wantsMinCopiesDecision()).isTrue();

            f.add(C);
            archived("/later", A, C);
            assertThat(settings().wantsMinCopiesDecision()).isFalse();
            assertThat(settings().value(Setting.MIN_COPIES)).isEqualTo(2);

            f.set(C, KnownStore.State.LOST);
            assertThat(release(archived("/last", A))).isEqualTo(Outcome.TOO_FEW_COPIES);
        });
    }

    @Test
    void settingTheSameValueIsADecision() {
        ArchiveSettings upgraded =
                ArchiveSettings.NONE.with(Setting.MIN_COPIES, 1L).with(MinCopies.UNDECIDED);
        assertThat(upgraded.with(Setting.KEEP, 1L).wantsMinCopiesDecision()).isTrue();
        assertThat(upgraded.with(Setting.MIN_COPIES, 1L).wantsMinCopiesDecision())
                .isFalse();
    }

    @Test
    void anEarlierVolumeWithoutReleasedFilesGetsTheDefault() throws Exception {
        f.run(() -> {
            f.add(A);
            archived("/old", A);
            useDefault();
            f.change(settings -> settings.with(MinCopies.EARLIER));

            assertThat(release(archived("/new", A))).isEqualTo(Outcome.TOO_FEW_COPIES);
            assertThat(settings().minCopies()).isEqualTo(MinCopies.DECIDED);
        });
    }
}
