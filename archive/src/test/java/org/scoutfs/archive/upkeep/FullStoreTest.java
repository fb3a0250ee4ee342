package org.scoutfs.archive.upkeep;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;
import org.scoutfs.archive.TestUpkeep;
import org.scoutfs.archive.backend.DamagedObjectException;
import org.scoutfs.archive.catalog.CatalogState;
import org.scoutfs.archive.store.ArchiveStore;
import org.scoutfs.archive.store.CopyLocation;

/** A store that has no room for the next state of its catalog. */
@SuppressWarnings("NullAway.Init")
class FullStoreTest {
    @TempDir
    private Path dir;

    private PruneFixture f;
    private final List<CopyLocation> removed = new ArrayList<>();
    private final List<CopyLocation> present = new ArrayList<>();

    /**
     * The latest state names a large file and a pack that are removed, and a large file and a pack that partly are not.
     */
    private void make(int version) throws Exception {
        f = new PruneFixture(dir, version);
        List<Long> gone = new ArrayList<>(f.archived(2, 100));
        gone.add(f.archived(PruneFixture.LARGE));
        List<Long> mixed = f.archived(2, 100);
        present.add(f.place(mixed.getFirst()));
        present.add(f.place(f.archived(PruneFixture.LARGE)));
        f.publish();
        for (long ino : gone) {
            removed.add(f.place(ino));
            f.volume.unlink(ino);
        }
        f.volume.unlink(mixed.getLast());
        f.storage.locks.add(ArchiveStore.LOCK);
        f.storage.atQuota = true;
    }

    @ParameterizedTest
    @ValueSource(ints = {1, 4})
    void copiesOfRemovedFilesGoAndTheStoreSaysSo(int version) throws Exception {
        make(version);
        assertThat(f.discardPast().bytes()).isGreaterThan(PruneFixture.LARGE);
        assertThat(f.output()).contains("the store is full, so prune does not wait for the next state");
        for (CopyLocation location : present) {
            assertThat(f.contents(location)).isNotEmpty();
        }
        f.pass(2 * PruneFixture.DAY);
        f.discardPast();
        for (CopyLocation location : removed) {
            assertThatThrownBy(() -> f.contents(location)).isInstanceOf(DamagedObjectException.class);
        }
        assertThat(f.verify(false).damaged()).as(f::output).isZero();

        f.storage.atQuota = false;
        f.publish();
        f.discardPast();
        f.assertNothingIsLost();
    }

    /** Makes a store whose earlier state alone has a file of some size, and returns the names of its objects. */
    private List<String> makePast(int bytes) throws Exception {
        f = new PruneFixture(dir, 4);
        long earlier = f.archived(bytes);
        f.archived(PruneFixture.LARGE);
        f.publish();
        f.volume.unlink(earlier);
        f.publish();
        f.pass(PruneFixture.HOUR);
        f.storage.atQuota = true;
        return f.names("");
    }

    private void refuseAllWrites() {
        f.storage.before = (method, _) -> {
            if (List.of("put", "create", "lock").contains(method)) {
                throw new IOException("the quota is exceeded");
            }
        };
    }

    @Test
    void aBucketThatRefusesEvenEmptyObjectsKeepsItsPastUnlessKeepPastIsShortened() throws Exception {
        List<String> before = makePast(PruneFixture.LARGE);
        f.storage.remote = true;
        refuseAllWrites();

        assertThat(f.discardPast().problems()).isOne();
        assertThat(f.output()).contains("deleting its past would free 1.0");
        assertThat(f.names("")).isEqualTo(before);

        assertThat(f.run(0, 0, false).states()).isOne();
    }

    @Test
    void aPastThatHasExpiredGoesFromSuchABucket() throws Exception {
        makePast(PruneFixture.LARGE);
        f.storage.atQuota = false;
        f.pass(2 * PruneFixture.DAY);
        f.publish();
        f.storage.remote = true;
        refuseAllWrites();

        assertThat(f.run(0, PruneFixture.DAY, false).states()).isOne();
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void aPastThatGivesRoomGoes(boolean bucket) throws Exception {
        makePast(PruneFixture.LARGE);
        f.storage.remote = bucket;
        if (!bucket) {
            refuseAllWrites();
        }

        assertThat(f.discardPast().bytes()).isGreaterThan(PruneFixture.LARGE);
    }

    @ParameterizedTest
    @CsvSource({"100,'',would free only", "2000000,it keeps old versions,would free nothing: it keeps old versions"})
    void aPastThatGivesNoRoomStays(int bytes, String keepsDeleted, String why) throws Exception {
        List<String> before = makePast(bytes);
        f.storage.keepsDeleted = keepsDeleted;

        assertThat(f.discardPast().problems()).isOne();
        assertThat(f.output()).contains(why);
        assertThat(f.names("")).isEqualTo(before);

        f.storage.atQuota = false;
        assertThat(f.run(TestUpkeep.now()).states())
                .as("the past is still kept")
                .isZero();
    }

    @Test
    void copiesThatCanBeGivenUpCountAsRoom() throws Exception {
        makePast(100);
        f.storage.remote = true;
        f.volume.unlink(Collections.max(f.volume.inodes.keySet()));

        assertThat(f.discardPast().bytes()).isGreaterThan(PruneFixture.LARGE);
    }

    @Test
    void aPastThatIsToBeKeptStays() throws Exception {
        make(4);
        f.pass(PruneFixture.DAY);
        assertThat(f.run(new Prune.Options(0, 1, false, true, true, false)).objects())
                .isZero();
        f.assertNothingIsLost();
    }

    @Test
    void aStoreThatFailsNowAndThenIsNotFull() throws Exception {
        make(4);
        f.storage.atQuota = false;
        int[] failures = {3};
        f.storage.before = (method, name) -> {
            if (method.equals("put") && name.startsWith("objects/") && failures[0]-- > 0) {
                throw new IOException("timed out");
            }
        };
        assertThat(f.discardPast().objects()).isZero();
        f.assertNothingIsLost();
    }

    @Test
    void anOrdinaryPruneDeletesNothingAndNamesTheWayOut() throws Exception {
        List<String> before = makePast(PruneFixture.LARGE);
        f.keepPast(0);

        for (int run = 0; run < 2; run++) {
            f.pass(PruneFixture.WAIT);
            assertThat(f.usual().problems()).isPositive();
            assertThat(f.names("")).containsAll(before);
        }

        assertThat(f.output()).contains("'scoutfs archive prune --now' deletes at once");
        Prune.Result result = f.run(TestUpkeep.now());
        assertThat(result.bytes()).isGreaterThan(PruneFixture.LARGE);
        assertThat(result.problems()).isZero();
        assertThat(f.verify(false).damaged()).as(f::output).isZero();
    }

    @Test
    void whatWasCondemnedBeforeTheStoreGotFullGoesWhenItIsDue() throws Exception {
        makePast(PruneFixture.LARGE);
        f.storage.atQuota = false;
        f.keepPast(0);
        f.pass(PruneFixture.DAY);
        f.usual();
        f.storage.atQuota = true;
        f.pass(PruneFixture.WAIT);

        assertThat(f.usual().bytes()).isGreaterThan(PruneFixture.LARGE);
    }

    @Test
    void aRefusedPruneGivesUpNoPastForLaterOnes() throws Exception {
        makePast(PruneFixture.LARGE);
        f.storage.atQuota = false;
        String latest = f.names(CatalogState.FOLDER).getLast();
        f.flipByte(latest, 30);
        assertThat(f.discardPast().problems()).isOne();
        assertThat(f.output()).contains("nothing is removed");
        f.flipByte(latest, 30);

        assertThat(f.run(TestUpkeep.now()).states()).isZero();

        f.assertNothingIsLost();
    }

    @Test
    void aClockThatWasAheadGivesUpNoFuture() throws Exception {
        makePast(PruneFixture.LARGE);
        f.storage.atQuota = false;
        f.pass(365 * PruneFixture.DAY);
        f.discardPast();
        f.pass(-365 * PruneFixture.DAY);
        long ino = f.archived(100);
        f.publish();
        f.volume.unlink(ino);
        f.publish();

        assertThat(f.run(TestUpkeep.now()).problems()).isOne();
        assertThat(f.output()).contains("up to a time in the future");

        f.run(new Prune.Options(0, PruneFixture.DAY, false, true, true, false));
        assertThat(f.run(TestUpkeep.now()).problems()).isZero();
        assertThat(f.stateNumbers()).containsExactly(1, 2, 3);
        f.assertNothingIsLost();
    }
}
