package org.scoutfs.archive.upkeep;

import static org.assertj.core.api.Assertions.assertThat;
import static org.scoutfs.archive.AgentFixture.PART;
import static org.scoutfs.archive.AgentFixture.bytes;
import static org.scoutfs.archive.upkeep.FixityFixture.sha256;
import static org.scoutfs.bulk.FileFacts.GIVEN_SUM;

import java.lang.foreign.MemorySegment;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Arrays;
import java.util.List;
import java.util.Locale;
import java.util.Objects;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;
import org.scoutfs.archive.TestStatus;
import org.scoutfs.archive.TestStores;
import org.scoutfs.archive.store.ArchiveRecord;
import org.scoutfs.archive.store.ArchiveStore;
import org.scoutfs.archive.store.GivenSum;
import org.scoutfs.archive.store.PackWriter;
import org.scoutfs.archive.volume.Volume;
import org.scoutfs.archive.volume.VolumeFile;

/** Records have the plain SHA-256, and a sum that a user has given is compared with it. */
@SuppressWarnings("NullAway.Init")
class SumsTest {
    private static final String WRONG = "ab".repeat(32);

    private FixityFixture f;

    @BeforeEach
    void make(@TempDir Path dir) throws Exception {
        f = new FixityFixture(dir);
    }

    @AfterEach
    void close() {
        f.close();
    }

    @ParameterizedTest
    @ValueSource(ints = {100, PART, PART + 100})
    void eachWayToARecordGivesTheSum(int size) throws Exception {
        f.cluster.run(() -> {
            byte[] contents = bytes(1, size);
            long ino = f.create(contents);
            f.archive(f.packed);
            assertThat(f.record(ino, f.packed).sha256()).isEqualTo(sha256(contents));
            repairWithoutSum(ino, f.packed);
            assertThat(f.record(ino, f.packed).sha256()).isEqualTo(sha256(contents));
            f.release(ino);
            f.archive(f.plain);
            assertThat(f.record(ino, f.plain).sha256()).isEqualTo(sha256(contents));
            repairWithoutSum(ino, f.packed);
            assertThat(f.record(ino, f.packed).sha256()).isEqualTo(sha256(contents));
        });
    }

    private void repairWithoutSum(long ino, ArchiveStore store) throws Exception {
        ArchiveRecord record = f.record(ino, store);
        f.set(ino, store.recordName(), record.withSums("", "").text());
        Files.delete(TestStores.path(store, record.location()));
        assertThat(f.verify(store, true, ino).summary()).contains("made anew 1");
        assertThat(f.verify(store, false, ino).damaged()).isZero();
    }

    @Test
    void holesCountAsZerosUnlessTheyAreVeryLarge() throws Exception {
        f.cluster.run(() -> {
            byte[] contents = new byte[5 * PART + 7];
            Arrays.fill(contents, 2 * PART, 2 * PART + 10, (byte) 1);
            long ino = f.create(new byte[1]);
            f.write(ino, 2L * PART, Arrays.copyOfRange(contents, 2 * PART, 2 * PART + 10));
            f.truncate(ino, contents.length);
            long huge = f.create(bytes(1, 10));
            f.truncate(huge, 1L << 50);
            long given = f.create(bytes(1, 10));
            f.truncate(given, 1L << 50);
            f.set(given, GIVEN_SUM, WRONG);
            assertThat(f.archive(f.packed)).isOne();
            f.release(ino);
            f.archive(f.plain);
            for (ArchiveStore store : List.of(f.packed, f.plain)) {
                assertThat(f.record(ino, store).sha256()).isEqualTo(sha256(contents));
                assertThat(f.record(huge, store).sha256()).isEmpty();
            }
            assertThat(f.lines.toString()).contains("/f2: its holes are too large");
        });
    }

    @ParameterizedTest
    @ValueSource(ints = {100, PackWriter.FILE_BYTES + 1})
    void aWrongSumKeepsAFileFromTheArchiveUntilItIsCorrected(int size) throws Exception {
        f.cluster.run(() -> {
            byte[] contents = bytes(1, size);
            long ino = f.create(contents);
            f.set(ino, GIVEN_SUM, WRONG);
            assertThat(f.archive(f.packed)).isOne();
            assertThat(ArchiveRecord.copies(f.facts(ino))).isEmpty();
            assertThat(f.facts(ino).attribute(GivenSum.WRONG_MARK)).isEqualTo(sha256(contents));
            assertThat(f.lines.toString()).contains("/f0", sha256(contents), WRONG);
            assertThat(TestStatus.troubles(f.log)).contains("/f0", WRONG);
            String interim = f.facts(ino).attribute(ArchiveRecord.interimName(f.packed));
            assertThat(interim).contains(sha256(contents));

            f.storage.maxBytes = 0;
            assertThat(f.archive(f.packed)).isOne();
            f.set(ino, GIVEN_SUM, "secret");
            assertThat(f.archive(f.packed)).isOne();
            assertThat(f.lines.toString()).contains("is not a SHA-256").doesNotContain("secret", "does not take");
            f.storage.maxBytes = Long.MAX_VALUE;

            f.set(ino, GIVEN_SUM, sha256(contents).toUpperCase(Locale.ROOT) + "  f0\r\n");
            assertThat(f.archive(f.packed)).isZero();
            assertThat(ArchiveRecord.copies(f.facts(ino))).hasSize(1);
            assertThat(f.facts(ino).attribute(GivenSum.WRONG_MARK)).isNull();
        });
    }

    @Test
    void theInterimCopyOfAFileWithAWrongSumIsVerifiedToo() throws Exception {
        f.cluster.run(() -> {
            long ino = f.create(bytes(1, 10));
            f.archive(f.packed);
            f.write(ino, 0, bytes(2, 10));
            f.set(ino, GIVEN_SUM, WRONG);
            assertThat(f.archive(f.packed)).isOne();
            ArchiveRecord interim = ArchiveRecord.parse(f.facts(ino).attribute(ArchiveRecord.interimName(f.packed)));
            Files.delete(
                    TestStores.path(f.packed, Objects.requireNonNull(interim).location()));

            assertThat(f.verify(f.packed, false).damaged()).isOne();
        });
    }

    @Test
    void theMarkGoesWithTheSumOrWithTheContents() throws Exception {
        f.cluster.run(() -> {
            List<Long> inos = List.of(f.create(bytes(1, 10)), f.create(bytes(2, 10)));
            for (long ino : inos) {
                f.set(ino, GIVEN_SUM, WRONG);
            }
            assertThat(f.archive(f.packed)).isEqualTo(2);
            f.set(inos.getFirst(), GIVEN_SUM, null);
            f.truncate(inos.getLast(), 0);
            assertThat(f.archive(f.packed)).isZero();
            for (long ino : inos) {
                assertThat(f.facts(ino).attribute(GivenSum.WRONG_MARK)).isNull();
            }
        });
    }

    @Test
    void theSumOfAnEarlierVersionKeepsNoLaterOneFromAnyStore() throws Exception {
        f.cluster.run(() -> {
            long ino = f.create(bytes(1, 10));
            f.set(ino, GIVEN_SUM, sha256(bytes(1, 10)));
            f.archive(f.packed);
            for (int seed = 2; seed < 4; seed++) {
                f.write(ino, 0, bytes(seed, 10));
                assertThat(f.archive(f.packed) + f.archive(f.plain)).isZero();
                assertThat(ArchiveRecord.copies(f.facts(ino)))
                        .hasSize(2)
                        .noneMatch(copy -> copy.earlierSum().isEmpty());
            }
            f.write(ino, 0, bytes(4, 10));
            f.set(ino, GIVEN_SUM, WRONG);
            assertThat(f.archive(f.packed)).isOne();
        });
    }

    @Test
    void repairDoesNotRecordOtherContentsOfTheSameVersion() throws Exception {
        f.cluster.run(() -> {
            long ino = f.create(bytes(1, 10));
            f.archive(f.packed);
            ArchiveRecord record = f.record(ino, f.packed).withSums(WRONG, "");
            f.set(ino, f.packed.recordName(), record.text());
            Files.delete(TestStores.path(f.packed, record.location()));
            assertThat(f.verify(f.packed, true, ino).damaged()).isOne();
            assertThat(f.record(ino, f.packed)).isEqualTo(record);
        });
    }

    /** Puts other bytes on the data device, at the same data version. */
    private void decay(long ino, int size) throws Exception {
        f.release(ino);
        try (VolumeFile file = f.volume.open(ino, Volume.Access.WRITE)) {
            file.stage(file.state().version(), 0, MemorySegment.ofArray(bytes(2, size)));
        }
    }

    @ParameterizedTest
    @ValueSource(ints = {10, PackWriter.FILE_BYTES + 1})
    void aFurtherStoreGetsTheFirstCopyOfAFileThatHasDecayed(int size) throws Exception {
        f.cluster.run(() -> {
            long ino = f.create(bytes(1, size));
            f.archive(f.plain);
            decay(ino, size);
            assertThat(f.archive(f.packed)).isZero();
            assertThat(f.record(ino, f.packed).sha256()).isEqualTo(sha256(bytes(1, size)));
            assertThat(f.lines.toString()).contains("its bytes on the data device differ");
        });
    }

    @Test
    void verifyFindsACopyThatDiffersFromTheFirst() throws Exception {
        f.cluster.run(() -> {
            long ino = f.create(bytes(1, 10));
            f.archive(f.plain);
            String first = f.record(ino, f.plain).text();
            f.set(ino, f.plain.recordName(), null);
            decay(ino, 10);
            f.archive(f.packed);
            f.set(ino, f.plain.recordName(), first);
            Findings verifier = f.verify(f.packed, false, ino);
            assertThat(verifier.damaged()).isOne();
            assertThat(verifier.summary()).contains("different from their first copy 1");
            assertThat(f.packed.damage().inos()).containsExactly(ino);

            f.set(ino, f.plain.recordName(), null);
            f.verify(1, false);
            assertThat(f.packed.damage().inos()).isEmpty();
        });
    }
}
