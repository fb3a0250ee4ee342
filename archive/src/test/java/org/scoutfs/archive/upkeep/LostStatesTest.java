package org.scoutfs.archive.upkeep;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;
import org.scoutfs.archive.catalog.CatalogState;
import org.scoutfs.archive.store.CopyLocation;
import org.scoutfs.archive.store.DamageNotes;

/** A state that has vanished is damage, and prune keeps what it may need. */
class LostStatesTest {
    private PruneFixture f;
    private CopyLocation removed;

    /** Makes three states, of which only the second has a file. */
    @BeforeEach
    void make(@TempDir Path dir) throws Exception {
        f = new PruneFixture(dir, 4);

        f.publish();
        long ino = f.archived(100);
        removed = f.place(ino);
        f.publish();
        f.volume.unlink(ino);
        f.publish();
    }

    private long damaged() throws Exception {
        return f.verify(false).damaged();
    }

    private void lose(int state) throws IOException {
        Files.delete(f.path(f.names("catalog/histories/").get(state)));
    }

    @ParameterizedTest
    @ValueSource(ints = {0, 1, 2})
    void itCountsUntilItIsOldAlthoughNewStatesCome(int state) throws Exception {
        lose(state);
        assertThat(damaged()).isOne();
        f.publish();
        assertThat(damaged()).isOne();
        assertThat(f.prune(0, PruneFixture.HOUR).problems()).isOne();
        assertThat(f.contents(removed)).hasSize(100);
        assertThat(f.store.damage().inos()).containsExactly(DamageNotes.LOST_STATES);
        f.pass(PruneFixture.HOUR);
        assertThat(f.prune(0, PruneFixture.HOUR).objects()).isOne();
        assertThat(damaged()).isZero();
        assertThat(f.store.damage().inos()).isEmpty();
    }

    @Test
    void aStoreWithoutItsCatalogIsDamaged() throws Exception {
        f.storage.delete(f.names("catalog/"));
        assertThat(damaged()).isEqualTo(3);
        assertThat(f.store.damage().inos()).containsExactly(DamageNotes.CATALOG, DamageNotes.LOST_STATES);
        f.keepPast(PruneFixture.DAY);
        assertThat(f.discardLost().objects()).isZero();
        assertThat(f.catalog.isRebuildRequested()).isTrue();
        assertThat(damaged()).isEqualTo(3);
    }

    @Test
    void anAdministratorCanGiveLostStatesUp() throws Exception {
        lose(0);
        f.flipByte(f.names("catalog/histories/").getFirst(), 30);
        f.keepPast(PruneFixture.DAY);
        assertThat(f.discardLost().problems()).isZero();
        assertThat(f.output()).contains("giving up lost states", "is missing", "is damaged");
        assertThat(f.stateNumbers()).containsExactly(2);
        assertThat(damaged()).isZero();
        f.pass(PruneFixture.DAY);
        assertThat(f.prune(0, PruneFixture.DAY).objects()).isOne();
    }

    @ParameterizedTest
    @ValueSource(strings = {"expected/states", "expected/latest-state"})
    void theLossOfANoteMakesNoPrunedStateMissing(String note) throws Exception {
        f.prune();
        Files.delete(f.path(note));
        assertThat(damaged()).isZero();
    }

    @Test
    void aStateOfALaterFormatIsNotGivenUp() throws Exception {
        Path state = f.path(f.names("catalog/histories/").get(1));
        Files.writeString(state, Files.readString(state).replace("state 1", "state 2"));
        f.keepPast(PruneFixture.DAY);
        assertThat(f.discardLost().problems()).isOne();
        assertThat(state).exists();
        assertThat(f.contents(removed)).hasSize(100);
        assertThat(damaged()).isOne();
        assertThat(f.store.damage().inos()).containsExactly(DamageNotes.LOST_STATES);
    }

    @Test
    void theLossOfAStateThatThinningHasLeftIsDamageToo() throws Exception {
        f.pass(40 * PruneFixture.DAY);
        assertThat(f.prune(0, 90 * PruneFixture.DAY).states()).isOne();
        assertThat(damaged()).isZero();

        lose(0);

        assertThat(damaged()).isOne();
        assertThat(f.prune(0, 90 * PruneFixture.DAY).problems()).isOne();
        assertThat(f.contents(removed)).hasSize(100);
    }

    /** As when the store is unmounted for a moment. */
    @Test
    void aStateThatIsAwayWhilePruneReadsItKeepsItsSegmentsAndContents() throws Exception {
        Path state = f.path(f.names(CatalogState.FOLDER).get(1));
        Path away = f.path("away");
        f.storage.before = (method, name) -> {
            if (method.equals("get") && f.path(name).equals(state) && !Files.exists(away)) {
                Files.move(state, away);
            }
        };

        assertThat(f.run(0, PruneFixture.DAY, false).problems()).isOne();

        assertThat(f.output()).contains("nothing is removed", "have vanished");
    }
}
