package org.scoutfs.archive.upkeep;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.scoutfs.archive.upkeep.PruneFixture.DAY;

import java.nio.file.Path;
import java.util.List;
import java.util.Set;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;
import org.scoutfs.archive.store.ArchiveStore;
import org.scoutfs.archive.store.CopyLocation;
import org.scoutfs.archive.store.Table;

/** Packs shrink, no record changes, and no file loses its contents. */
@SuppressWarnings("NullAway.Init")
class RepackTest {
    @TempDir
    private Path dir;

    private PruneFixture f;
    private List<Long> inos;
    private String pack;

    /** A pack of twenty files, of which the first four live. */
    private void make(Path directory, int version) throws Exception {
        f = new PruneFixture(directory, version);
        inos = f.archived(20, 1000);
        pack = f.place(inos.getFirst()).object();
        f.publish();
        inos.subList(4, 20).forEach(f.volume::unlink);
        f.publish();
    }

    @ParameterizedTest
    @ValueSource(ints = {3, 4})
    void aPackThatIsMostlyDeadShrinksInOneRunAndAgain(int version) throws Exception {
        make(dir, version);
        // only the state needs this one
        f.volume.unlink(inos.get(3));
        assertThat(f.prune().summary(false))
                .matches("removed 16 objects, \\d+ bytes, and 1 state; kept 4; moved 4 into fuller packs");
        assertThat(f.names("packs/")).hasSize(1).doesNotContain(pack);
        assertThat(f.place(inos.getFirst()).object()).isEqualTo(pack);
        assertThat(f.store.version()).isEqualTo(ArchiveStore.VERSION);
        assertThat(f.prune().summary(false)).isEqualTo("removed 0 objects, 0 bytes; kept 4");
        f.assertNothingIsLost();

        inos.subList(1, 3).forEach(f.volume::unlink);
        f.publish();
        assertThat(f.prune().moved()).isOne();

        f.volume.unlink(inos.getFirst());
        assertThat(f.prune().summary(false)).isEqualTo("removed 0 objects, 0 bytes; kept 1");
        f.assertNothingIsLost();

        f.publish();
        assertThat(f.prune().objects()).isOne();
        assertThat(f.names("")).noneMatch(name -> name.contains("packs/"));
        f.prune();
        assertThat(f.names(Table.FOLDER)).isEmpty();
    }

    @Test
    void theRecordsOfFilesThatNoStateHasAreFollowed() throws Exception {
        f = new PruneFixture(dir, 4);
        f.publish();
        f.archived(20, 1000).subList(4, 20).forEach(f.volume::unlink);

        assertThat(f.prune().moved()).isEqualTo(4);
        assertThat(f.prune().objects()).isZero();

        f.assertNothingIsLost();
    }

    @Test
    void manySmallPacksBecomeOneWhichDoesNotMoveWithTheNextOnes() throws Exception {
        f = new PruneFixture(dir, 4);
        f.publish();
        for (int round = 1; round <= 2; round++) {
            for (int i = 1; i < PackShrinker.SMALL_PACKS; i++) {
                f.archived(100);
            }
            assertThat(f.prune().moved()).isZero();
            f.archived(100);
            assertThat(f.prune().moved()).isEqualTo(PackShrinker.SMALL_PACKS);
            assertThat(f.names("packs/")).hasSize(round);
        }
        f.assertNothingIsLost();
    }

    @Test
    void onlyTheCommandMergesTheSmallPacksOfABucket() throws Exception {
        f = new PruneFixture(dir, 4);
        for (int i = 0; i < PackShrinker.SMALL_PACKS; i++) {
            f.archived(100);
        }
        f.publish();
        f.pass(2 * PruneFixture.DAY);
        f.storage.remote = true;

        assertThat(Prune.ofAgent(f.agent.context(f.stores)).run(f.stores).values())
                .singleElement()
                .satisfies(
                        result -> assertThat(result.moved() + result.problems()).isZero());
        assertThat(f.usual().moved()).isEqualTo(PackShrinker.SMALL_PACKS);
        f.assertNothingIsLost();
    }

    @Test
    void aCopyThatALateListingLacksIsNotMissing() throws Exception {
        f = new PruneFixture(dir, 4);
        f.archived(10, 100);
        f.publish();
        f.storage.unlisted.addAll(f.names("packs/"));

        try (Wants wants = Wants.of(f.agent.context(f.stores), _ -> true)) {
            wants.readFiles(f.volume, (_, _) -> {}, _ -> {});
            try (Join join = Join.of(f.store, wants, _ -> Promise.Duty.HAVE, true)) {
                assertThat(join.held.count()).isEqualTo(10);
                assertThat(join.missing.count()).isZero();
            }
        }
    }

    @Test
    void theSpareOfADamagedCopyMovesWithoutAnAlert() throws Exception {
        f = new PruneFixture(dir, 4);
        inos = f.archived(10, 10_000);
        long ino = inos.getFirst();
        CopyLocation spare = f.place(ino);
        inos.subList(1, inos.size()).forEach(f.volume::unlink);
        // An agent was killed before it set the record, and the next one archives the file again.
        f.volume.inode(ino).record = null;
        f.volume.inode(ino).moreRecords.clear();
        f.volume.write(ino, f.volume.inode(ino).bytes);
        f.volume.inode(ino).version = spare.name().version();
        f.archive();
        f.publish();
        assertThat(f.place(ino)).isNotEqualTo(spare);
        f.flipByte(f.place(ino).object(), 5000);
        f.store.damage().set(ino, "damaged");

        f.run(0, 0, false);

        assertThat(f.output()).doesNotContain("about to be destroyed");
        assertThat(f.path(spare.object())).doesNotExist();
        assertThat(f.contents(spare)).isEqualTo(f.volume.inode(ino).bytes);
    }

    @Test
    void aPackWithADamagedCopyStays() throws Exception {
        make(dir, 3);
        f.flipByte(pack, 0);
        assertThat(f.run(0, 0, false).problems()).isOne();
        assertThat(f.names("packs/")).containsExactly(pack);
    }

    @Test
    void aNewPackThatReadsBackWrongIsNotUsed() throws Exception {
        make(dir, 3);
        f.storage.before = (method, name) -> {
            if (method.equals("makeDurable")) {
                f.flipByte(name, 0);
            }
        };
        assertThat(f.run(0, 0, false).problems()).isOne();

        assertThat(f.names("packs/")).contains(pack);
        f.assertNothingIsLost();
        f.storage.before = (_, _) -> {};
        f.pass(DAY);
        assertThat(f.run(0, 0, false).problems()).isZero();
        assertThat(f.names("packs/")).hasSize(1);
        f.assertNothingIsLost();
    }

    private Findings repair() throws Exception {
        return f.verify(true);
    }

    @ParameterizedTest
    @CsvSource({"false,false", "true,false", "false,true", "true,true"})
    void contentsStayAndAreFoundAgainIfTheTableFails(boolean onlyInState, boolean lost) throws Exception {
        make(dir, 4);
        f.prune();
        CopyLocation first = f.place(inos.getFirst());
        byte[] contents = f.contents(first);
        List<String> packs = f.names("packs/");
        if (onlyInState) {
            inos.subList(0, 4).forEach(f.volume::unlink);
        }
        if (lost) {
            f.storage.delete(f.names(Table.FOLDER));
        } else {
            f.flipByte(f.names(Table.FOLDER).getFirst(), 10);
        }
        ArchiveStore reader = f.agent.store();
        assertThatThrownBy(() -> reader.open(first)).hasMessageContaining("packs/");

        assertThat(f.prune().summary(false)).isEqualTo("removed 0 objects, 0 bytes; kept 4");
        assertThat(repair().damaged()).isZero();

        assertThat(f.names("packs/")).as("nothing is copied anew").isEqualTo(packs);
        assertThat(f.contents(first)).isEqualTo(contents);
        reader.open(first).close();
        f.assertNothingIsLost();
    }

    @Test
    void aPackStaysIfTheTableReadsBackWrong() throws Exception {
        make(dir, 4);
        f.storage.before = (method, name) -> {
            if (method.equals("makeDurable") && name.startsWith(Table.FOLDER)) {
                f.flipByte(name, 0);
            }
        };

        assertThat(f.run(0, 0, false).problems()).isOne();

        assertThat(f.names("packs/")).contains(pack);

        f.storage.before = (_, _) -> {};
        f.pass(DAY);
        f.run(0, 0, false);
        assertThat(f.names("packs/")).doesNotContain(pack);
        f.assertNothingIsLost();
    }

    @Test
    void aRepairWritesLostAndDamagedTablesAgain() throws Exception {
        make(dir, 4);
        String large = "tables/" + f.place(f.archived(PruneFixture.LARGE)).object();
        for (String table : List.of(large, "tables/" + pack)) {
            byte[] written = f.storage.get(table);
            f.storage.delete(List.of(table));
            repair();
            assertThat(f.storage.get(table)).isEqualTo(written);
            f.flipByte(table, written.length - 1);
            repair();
            assertThat(f.storage.get(table)).isEqualTo(written);
        }
    }

    @Test
    void aPruneThatHasLostItsLockDeletesNothing() throws Exception {
        make(dir, 4);
        f.storage.before = (method, _) -> {
            if (method.equals("makeDurable")) {
                f.storage.locks.clear();
            }
        };
        assertThatThrownBy(() -> f.run(0, 0, false)).hasMessageContaining("may have taken over");

        assertThat(f.names("packs/")).contains(pack);
    }

    /** Unlike an exception, it is not handled. */
    private static final class Killed extends Error {
        private static final long serialVersionUID = 1L;
    }

    @Test
    void aKillAtAnyStepLosesNothingAndTheNextPruneFinishes() throws Exception {
        int steps = 0;
        while (killAfter(steps)) {
            steps++;
        }
        assertThat(steps).isGreaterThan(10);
    }

    /** @return whether prune had more steps that change the store */
    private boolean killAfter(int steps) throws Exception {
        make(dir.resolve("kill" + steps), 3);
        int[] left = {steps};
        f.storage.before = (method, _) -> {
            if (Set.of("put", "create", "delete", "makeDurable").contains(method) && left[0]-- <= 0) {
                throw new Killed();
            }
        };
        try {
            f.run(0, 0, false);
            return false;
        } catch (Killed e) {
            f.storage.before = (_, _) -> {};
        }
        f.assertNothingIsLost();
        f.pass(DAY);
        f.prune();
        f.assertNothingIsLost();
        assertThat(f.names("packs/"))
                .as("killed after %d steps", steps)
                .hasSize(1)
                .doesNotContain(pack);
        assertThat(f.names("tables/")).hasSize(1);
        assertThat(f.names("tmp/")).isEmpty();
        return true;
    }
}
