package org.scoutfs.archive.prune;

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
import org.scoutfs.archive.store.ArchiveStore;
import org.scoutfs.archive.store.CopyLocation;
import org.scoutfs.archive.upkeep.Prune;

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

    private void assertNothingIsGivenUp() throws Exception {
        f.assertNothingIsLost();
        assertThat(f.store.givenUp().notes()).isEmpty();
    }

    @ParameterizedTest
    @ValueSource(ints = {1, 4})
    void copiesOfRemovedFilesGoAndTheStoreSaysSo(int version) throws Exception {
        make(version);
        assertThat(f.run(0, 0, false).bytes()).isGreaterThan(PruneFixture.LARGE);
        assertThat(f.output()).contains("the store is full, so prune gave up");
        for (CopyLocation location : present) {
            assertThat(f.contents(location)).isNotEmpty();
        }
        f.pass(2 * PruneFixture.DAY);
        f.run(0, 0, false);
        for (CopyLocation location : removed) {
            assertThatThrownBy(() -> f.contents(location))
                    .isInstanceOf(GivenUpObjectException.class)
                    .hasMessageContaining("to make room");
        }
        Verifier verifier = f.agent.verifier(f.store, List.of(f.store), false);
        verifier.verifyAll();
        verifier.finish();
        assertThat(verifier.damaged()).isZero();

        f.storage.atQuota = false;
        f.publish();
        f.prune();
        assertNothingIsGivenUp();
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

        assertThat(f.prune().problems()).isOne();
        assertThat(f.output()).contains("deleting 1 state of its past would free 1.0");
        assertThat(f.names("")).isEqualTo(before);

        PruneOptions discarding = f.keepPast(0, 0);
        Prune.Result result = new Prune(f.volume, f.store, f.agent.host, f.agent.log, discarding).run();
        assertThat(result.states()).isOne();
    }

    @Test
    void aPastThatHasExpiredGoesFromSuchABucket() throws Exception {
        makePast(PruneFixture.LARGE);
        f.storage.atQuota = false;
        f.pass(2 * PruneFixture.DAY);
        f.publish();
        f.storage.remote = true;
        refuseAllWrites();

        PruneOptions ordinary = f.keepPast(0, PruneFixture.DAY);
        Prune.Result result = new Prune(f.volume, f.store, f.agent.host, f.agent.log, ordinary).run();
        assertThat(result.states()).isOne();
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void aPastThatGivesRoomGoes(boolean bucket) throws Exception {
        makePast(PruneFixture.LARGE);
        f.storage.remote = bucket;
        if (!bucket) {
            refuseAllWrites();
        }

        assertThat(f.run(0, 0, false).bytes()).isGreaterThan(PruneFixture.LARGE);
    }

    @ParameterizedTest
    @CsvSource({"100,'',would free only", "2000000,it keeps old versions,would free nothing: it keeps old versions"})
    void aPastThatGivesNoRoomStays(int bytes, String keepsDeleted, String why) throws Exception {
        List<String> before = makePast(bytes);
        f.storage.keepsDeleted = keepsDeleted;

        assertThat(f.run(0, 0, false).problems()).isOne();
        assertThat(f.output()).contains(why);
        assertThat(f.names("")).isEqualTo(before);
    }

    @Test
    void copiesThatCanBeGivenUpCountAsRoom() throws Exception {
        makePast(100);
        f.storage.remote = true;
        f.volume.unlink(Collections.max(f.volume.inodes.keySet()));

        assertThat(f.run(0, 0, false).bytes()).isGreaterThan(PruneFixture.LARGE);
    }

    @Test
    void aPastThatIsToBeKeptStays() throws Exception {
        make(4);
        f.pass(PruneFixture.DAY);
        assertThat(f.run(0, 1, false).objects()).isZero();
        assertNothingIsGivenUp();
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
        assertThat(f.run(0, 0, false).objects()).isZero();
        assertNothingIsGivenUp();
    }

    @ParameterizedTest
    @ValueSource(strings = {"", "catalog/"})
    void nothingGoesWithoutItsNote(String refused) throws Exception {
        make(4);
        f.storage.before = (method, name) -> {
            if (method.equals("put") && name.startsWith(refused)) {
                throw new IOException("the quota is exceeded");
            }
        };
        assertThat(f.run(0, 0, false).problems()).isOne();
        assertThat(f.output()).contains("give it a little more room or quota");
        assertNothingIsGivenUp();
    }
}
