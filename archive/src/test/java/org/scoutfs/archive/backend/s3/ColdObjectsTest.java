package org.scoutfs.archive.backend.s3;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.assertj.core.api.Assertions.catchThrowableOfType;

import java.io.IOException;
import java.nio.file.NoSuchFileException;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;
import org.scoutfs.archive.backend.ColdObjectException;
import org.scoutfs.archive.backend.ObjectException;
import org.scoutfs.archive.backend.ObjectStorage;

/** Objects in classes from which they have to be brought back. */
@Tag("slow")
class ColdObjectsTest extends S3Fixture {
    private static final byte[] CONTENTS = random(1000, 1);

    /** Orders its restore first. */
    private static ColdObjectException refused(ObjectStorage storage, String name) throws IOException {
        storage.orderRestore(name);
        return catchThrowableOfType(ColdObjectException.class, () -> read(storage, name, 10));
    }

    @ParameterizedTest
    @ValueSource(strings = {"packs/1", "objects/1", "tables/1"})
    void readsOfContentsOrderNoRestore(String name) throws IOException {
        try (ObjectStorage storage = client.open(store)) {
            write(storage, name, CONTENTS);
            ColdClass cold = new ColdClass(faulty, "GLACIER", name);
            assertThatThrownBy(() -> read(storage, name, 10)).isInstanceOf(ColdObjectException.class);
            assertThatThrownBy(() -> storage.get(name)).isInstanceOf(ColdObjectException.class);
            assertThat(cold.wishes()).isZero();
            assertThat(storage.pendingRestores()).isEmpty();
        }
    }

    @Test
    void coldControlDataIsRestoredAndTheRuleIsBlamed() throws IOException {
        try (ObjectStorage storage = client.open(store)) {
            storage.put("store", CONTENTS);
            ColdClass cold = new ColdClass(faulty, "GLACIER", "store");
            for (int i = 0; i < 2; i++) {
                assertThatThrownBy(() -> storage.get("store"))
                        .isInstanceOf(ColdObjectException.class)
                        .hasMessageContainingAll("restore is ordered", "lifecycle rule to objects/ and packs/");
            }
            assertThat(cold.wishes()).isEqualTo(1);
        }
    }

    @ParameterizedTest
    @ValueSource(strings = {"GLACIER", "DEEP_ARCHIVE", "INTELLIGENT_TIERING", "CLOUDTIER"})
    void infoSaysWhetherAnObjectCanBeReadNow(String storageClass) throws IOException {
        try (ObjectStorage storage = client.open(store)) {
            write(storage, "packs/1", CONTENTS);
            assertThat(storage.info("packs/1").cold()).isFalse();
            ColdClass cold = new ColdClass(faulty, storageClass);
            assertThat(storage.info("packs/1").cold()).isTrue();
            storage.orderRestore("packs/1");
            assertThat(storage.info("packs/1").cold()).isTrue();
            cold.arrive();
            assertThat(storage.info("packs/1").cold()).isFalse();
        }
    }

    private static List<Boolean> listedAsCold(ObjectStorage storage) throws IOException {
        List<Boolean> cold = new ArrayList<>();
        storage.forEach("packs/", object -> cold.add(object.cold()));
        return cold;
    }

    @ParameterizedTest
    @CsvSource({"GLACIER,false", "GLACIER,true", "CLOUDTIER,false", "CLOUDTIER,true", "STANDARD,false"})
    void aListingLearnsAColdClassFromOneObject(String storageClass, boolean firstIsRestored) throws IOException {
        try (ObjectStorage one = client.open(store);
                ObjectStorage other = client.open(store)) {
            write(one, "packs/1", CONTENTS);
            write(one, "packs/2", CONTENTS);
            ColdClass cold = new ColdClass(faulty, storageClass);
            if (firstIsRestored) {
                one.orderRestore("packs/1");
                cold.arrive();
            }
            faulty.heard();

            assertThat(listedAsCold(other)).containsExactly(true, true);
            assertThat(faulty.heard()).noneMatch(request -> request.contains("packs/2") || request.startsWith("POST"));
        }
    }

    /** A read of such an object may be billed, or count as an access. */
    @Test
    void ofAClassThatCanBeReadOnlyOneObjectIsTried() throws IOException {
        try (ObjectStorage storage = client.open(store)) {
            write(storage, "packs/1", CONTENTS);
            write(storage, "packs/2", CONTENTS);
            faulty.filter("HEAD", "", request -> faulty.forward(request).with("x-amz-storage-class: GLACIER"));

            assertThat(storage.info("packs/1").cold()).isFalse();
            assertThat(storage.info("packs/2").cold()).isFalse();
            assertThat(faulty.heard())
                    .filteredOn(request -> request.startsWith("GET"))
                    .hasSize(1);
        }
    }

    @Test
    void aRestoreThatTheServerCallsNeedlessIsAFailureOnlyIfTheObjectCannotBeRead() throws IOException {
        try (ObjectStorage storage = client.open(store)) {
            write(storage, "packs/1", CONTENTS);
            faulty.filter("POST", "restore", request -> HttpMessage.error(403, "InvalidObjectState", ""));
            storage.orderRestore("packs/1");
            new ColdClass(faulty, "CLOUDTIER");

            assertThatThrownBy(() -> storage.orderRestore("packs/1")).isInstanceOf(ObjectException.class);
        }
    }

    @Test
    void aRestoredObjectIsNotOrderedAgain() throws IOException {
        try (ObjectStorage one = client.open(store);
                ObjectStorage other = client.open(store)) {
            write(one, "packs/1", CONTENTS);
            ColdClass cold = new ColdClass(faulty, "GLACIER");
            one.orderRestore("packs/1");
            cold.arrive();
            other.orderRestore("packs/1");
            assertThat(cold.wishes()).isEqualTo(1);
            assertThatThrownBy(() -> other.orderRestore("packs/2")).isInstanceOf(NoSuchFileException.class);
        }
    }

    @Test
    void deepArchiveGetsItsFastestTierInsteadOfExpedited() throws IOException {
        try (ObjectStorage storage = client.open(store + "?restore-tier=Expedited")) {
            write(storage, "packs/1", CONTENTS);
            ColdClass cold = new ColdClass(faulty, "DEEP_ARCHIVE");
            assertThat(refused(storage, "packs/1").aboutSeconds())
                    .isEqualTo(clock.wallTime().seconds() + TimeUnit.HOURS.toSeconds(12));
            assertThat(cold.lastWish()).contains("<Tier>Standard</Tier>");
        }
    }

    @Test
    void aRefusedRestoreIsAFailureOfTheObjectAndAnOutageIsNot() throws IOException {
        try (ObjectStorage storage = client.open(store)) {
            write(storage, "packs/1", CONTENTS);
            faulty.answer(1, "POST", "restore", request -> HttpMessage.error(403, "AccessDenied", ""));
            faulty.answer(100, "POST", "restore", request -> HttpMessage.error(503, "SlowDown", ""));
            new ColdClass(faulty, "GLACIER");
            assertThatThrownBy(() -> storage.orderRestore("packs/1")).isInstanceOf(ObjectException.class);
            assertThatThrownBy(() -> storage.orderRestore("packs/1")).isNotInstanceOf(ObjectException.class);
            assertThat(storage.pendingRestores()).isEmpty();
        }
    }

    @Test
    void anObjectIsAskedForOnceAndThenRead() throws IOException {
        try (ObjectStorage storage = client.open(store + "?restore-days=3&restore-tier=bulk")) {
            write(storage, "packs/1", CONTENTS);
            ColdClass cold = new ColdClass(faulty, "GLACIER");
            long now = clock.wallTime().seconds();

            ColdObjectException first = refused(storage, "packs/1");
            assertThat(first.name()).isEqualTo("packs/1");
            assertThat(first.sinceSeconds()).isEqualTo(now);
            assertThat(first.aboutSeconds()).isEqualTo(now + TimeUnit.HOURS.toSeconds(12));
            assertThat(cold.lastWish()).contains("<Days>3</Days>").contains("<Tier>Bulk</Tier>");

            clock.pass(3600);
            faulty.heard();
            assertThat(refused(storage, "packs/1").sinceSeconds()).isEqualTo(now);
            assertThat(faulty.heard()).hasSize(1);
            clock.pass(24 * 3600);
            assertThat(refused(storage, "packs/1").sinceSeconds()).isEqualTo(now);
            assertThat(cold.wishes()).isEqualTo(1);
            assertThat(storage.pendingRestores())
                    .extracting(ColdObjectException::name)
                    .containsExactly("packs/1");

            cold.arrive();
            assertThat(read(storage, "packs/1", CONTENTS.length)).isEqualTo(CONTENTS);
            assertThat(storage.pendingRestores()).isEmpty();
        }
    }

    @Test
    void whatAnotherProcessHasAskedForIsNotAskedForAgain() throws IOException {
        try (ObjectStorage one = client.open(store);
                ObjectStorage other = client.open(store)) {
            write(one, "packs/1", CONTENTS);
            ColdClass cold = new ColdClass(faulty, "DEEP_ARCHIVE");
            assertThat(refused(one, "packs/1").aboutSeconds())
                    .isEqualTo(clock.wallTime().seconds() + TimeUnit.HOURS.toSeconds(12));
            assertThat(refused(other, "packs/1").sinceSeconds()).isZero();
            assertThat(other.pendingRestores()).hasSize(1);
            assertThat(cold.wishes()).isEqualTo(1);
        }
    }

    @Test
    void manyMayBeAwaited() throws IOException {
        try (ObjectStorage storage = client.open(store)) {
            for (int i = 0; i < 20; i++) {
                write(storage, "packs/" + i, CONTENTS);
            }
            ColdClass cold = new ColdClass(faulty, "GLACIER");
            for (int i = 0; i < 20; i++) {
                assertThat(refused(storage, "packs/" + i)).isNotNull();
            }
            assertThat(storage.pendingRestores()).hasSize(20);
            assertThat(cold.wishes()).isEqualTo(20);
        }
    }

    /** These stay where they have come to. */
    @Test
    void objectsThatAServerMovesByItselfAreAskedForWithoutATime() throws IOException {
        try (ObjectStorage storage = client.open(store)) {
            write(storage, "packs/1", CONTENTS);
            ColdClass cold = new ColdClass(faulty, "INTELLIGENT_TIERING");
            assertThat(refused(storage, "packs/1")).isNotNull();
            assertThat(cold.lastWish()).doesNotContain("Days");
        }
    }

    @Test
    void aTierWithoutCapacityIsSaid() throws IOException {
        try (ObjectStorage storage = client.open(store + "?restore-tier=Expedited")) {
            write(storage, "packs/1", CONTENTS);
            faulty.answer(
                    1,
                    "POST",
                    "restore",
                    request -> HttpMessage.error(503, "GlacierExpeditedRetrievalNotAvailable", ""));
            new ColdClass(faulty, "GLACIER");
            assertThatThrownBy(() -> storage.orderRestore("packs/1"))
                    .isInstanceOf(ObjectException.class)
                    .hasMessageContaining("use --restore-tier Standard");
            assertThat(clock.seconds()).isZero();
        }
    }

    /** What the agent reads all the time must not go into a cold class. */
    @Test
    void onlyContentsGetTheClassOfTheOption() throws IOException {
        try (ObjectStorage storage = client.open(store + "?storage-class=GLACIER")) {
            faulty.heard();
            write(storage, "catalog/1", CONTENTS);
            storage.put("position", CONTENTS);
            assertThat(faulty.classes()).containsExactly("", "");
            write(storage, "packs/1", CONTENTS);
            write(storage, "objects/1", random(17 * MIB, 2));
            assertThat(faulty.classes()).contains("GLACIER");
        }
    }
}
