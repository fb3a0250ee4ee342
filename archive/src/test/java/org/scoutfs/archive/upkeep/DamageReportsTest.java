package org.scoutfs.archive.upkeep;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.scoutfs.archive.AgentFixture.PART;
import static org.scoutfs.archive.AgentFixture.bytes;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;
import org.scoutfs.archive.TestStores;
import org.scoutfs.archive.rules.FileStatus;
import org.scoutfs.archive.space.BulkStage;
import org.scoutfs.archive.store.ArchiveStore;
import org.scoutfs.archive.store.CopyLocation;
import org.scoutfs.archive.store.DamageNotes;
import org.scoutfs.archive.store.DamagedCopies;
import org.scoutfs.archive.store.PackWriter;
import org.scoutfs.archive.store.VerifyState;

/** Marks and notes of damage begin when a copy is found damaged, and end when it is found sound. */
@SuppressWarnings("NullAway.Init")
class DamageReportsTest {
    private static final int SMALL = 5000;
    private static final int LARGE = PackWriter.FILE_BYTES + 1;

    private FixityFixture f;

    @BeforeEach
    void make(@TempDir Path dir) throws Exception {
        f = new FixityFixture(dir);
    }

    @AfterEach
    void close() {
        f.close();
    }

    private long released(int size) throws Exception {
        long ino = f.create(bytes(1, size));
        assertThat(f.archive(f.packed) + f.archive(f.plain)).isZero();
        f.release(ino);
        return ino;
    }

    /** A second call puts the byte right again. */
    private void flip(ArchiveStore store, long ino, int offset) throws Exception {
        CopyLocation location = f.record(ino, store).location();
        Path object = TestStores.path(store, location);
        byte[] bytes = Files.readAllBytes(object);
        bytes[offset + (location.in() == null ? 0 : (int) location.in().offset())] ^= 1;
        Files.write(object, bytes);
    }

    private boolean runDaily() throws Exception {
        return f.verify(1L << 40, false).damaged() == 0;
    }

    @ParameterizedTest
    @ValueSource(ints = {SMALL, LARGE})
    void aSoundCopyLosesItsMarkAlthoughItsNoteIsGone(int size) throws Exception {
        f.cluster.run(() -> {
            long ino = released(size);
            for (boolean daily : List.of(false, true)) {
                flip(f.packed, ino, 100);
                assertThat(f.verify(f.packed, false, ino).mayRepairHelp()).isTrue();
                assertThat(FileStatus.seenByUser(f.facts(ino)).hasDamagedCopy()).isTrue();
                flip(f.packed, ino, 100);
                f.packed.damage().remove(ino);

                assertThat(daily ? runDaily() : f.verify(f.packed, false, ino).damaged() == 0)
                        .isTrue();

                assertThat(DamagedCopies.hasMark(f.facts(ino), f.packed)).isFalse();
            }
        });
    }

    @Test
    @Tag("slow")
    void aLongLivedProcessNotesDamageAgainAfterAnotherHasRemovedItsNotes() throws IOException {
        DamageNotes own = f.packed.damage();
        DamageNotes other = f.storage.open().damage();
        DamageNotes.Note note = new DamageNotes.Note(2, "place", "bad");
        own.add(note);
        other.remove(2);
        own.add(note);
        assertThat(other.inos()).containsExactly(2L);

        for (long ino = 3; ino < 10 + DamageNotes.MAX_NOTES; ino++) {
            own.add(new DamageNotes.Note(ino, "place", "bad"));
        }
        assertThat(other.inos()).hasSize(DamageNotes.MAX_NOTES);
        for (long ino : other.inos()) {
            other.remove(ino);
        }
        own.add(note);
        assertThat(other.inos()).containsExactly(2L);
    }

    @Test
    void copiesThatAreDamagedInDifferentPartsRepairEachOther() throws Exception {
        f.cluster.run(() -> {
            long ino = released(2 * PART);
            flip(f.packed, ino, PART / 2);
            flip(f.plain, ino, PART + PART / 2);
            for (ArchiveStore store : f.stores()) {
                assertThat(f.verify(store, true, ino).summary()).contains("missing 0", "made anew 1");
                assertThat(f.verify(store, false, ino).damaged()).isZero();
            }
        });
    }

    @ParameterizedTest
    @ValueSource(ints = {SMALL, LARGE})
    void aRecallReportsTheDamagedCopyThatItHasPassedOver(int size) throws Exception {
        f.cluster.run(() -> {
            long neighbour = f.create(bytes(2, SMALL));
            long ino = released(size);
            if (size == SMALL) {
                f.release(neighbour);
            }
            flip(f.packed, ino, 100);
            // After its first answer, the damaged store is no longer the fastest.
            f.storage.delay = _ -> f.clock.sleep(TimeUnit.MILLISECONDS.toNanos(500));
            try (BulkStage stage = new BulkStage(f.context(), false)) {
                stage.addAll();
                assertThat(stage.finish()).isZero();
            }
            assertThat(f.packed.damage().inos()).containsExactly(ino);
            assertThat(f.lines.toString()).contains("a copy of /f1 is damaged, so another store is used");
        });
    }

    @ParameterizedTest
    @ValueSource(booleans = {true, false})
    void aNoteStaysWhileAnyVersionOfItsFileIsCold(boolean listingTellsCold) throws Exception {
        f.cluster.run(() -> {
            long ino = f.create(bytes(1, LARGE));
            f.archive(f.packed);
            f.publish();
            String first = f.record(ino, f.packed).location().object();
            f.write(ino, 0, new byte[1]);
            f.archive(f.packed);
            f.publish();
            f.packed
                    .damage()
                    .add(new DamageNotes.Note(
                            ino, f.record(ino, f.packed).location().toString(), "bad"));
            f.remove(ino);
            f.storage.cold = first::equals;
            f.storage.tellsCold = listingTellsCold;

            assertThat(runDaily()).isTrue();
            assertThat(f.packed.damage().inos()).containsExactly(ino);
            f.storage.cold = _ -> false;
            assertThat(runDaily()).isTrue();
            assertThat(f.packed.damage().inos()).isEmpty();
        });
    }

    @Test
    void aRepairThatFailsLeavesItsNotesAndEndsItsRound() throws Exception {
        f.cluster.run(() -> {
            long ino = released(SMALL);
            flip(f.packed, ino, 100);
            f.storage.maxBytes = 0;

            assertThatThrownBy(() -> f.verify(f.packed, true)).hasMessageContaining("No space left");
            assertThat(f.packed.damage().inos()).containsExactly(ino);
            assertThat(f.saved().complete())
                    .as("the rounds go on")
                    .extracting(VerifyState.Round::damaged)
                    .isEqualTo(1L);

            f.storage.maxBytes = Long.MAX_VALUE;
            assertThat(f.verify(f.packed, true).damaged()).isZero();
            assertThat(f.packed.damage().inos()).isEmpty();
        });
    }

    @Test
    void aSoundCopyLosesItsMarkAlthoughAnEarlierOneIsLost() throws Exception {
        f.cluster.run(() -> {
            long ino = f.create(bytes(1, LARGE));
            f.archive(f.packed);
            f.publish();
            flip(f.packed, ino, 100);
            f.write(ino, 0, new byte[1]);
            f.archive(f.packed);
            flip(f.packed, ino, 100);
            assertThat(f.verify(f.packed, false).damaged()).isEqualTo(2);

            flip(f.packed, ino, 100);

            assertThat(f.verify(f.packed, false).damaged()).isOne();
            assertThat(DamagedCopies.hasMark(f.facts(ino), f.packed)).isFalse();
            assertThat(f.packed.damage().inos()).containsExactly(ino);
        });
    }
}
