package org.scoutfs.archive.prune;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;
import org.scoutfs.archive.store.CopyLocation;
import org.scoutfs.archive.store.DamageNotes;
import org.scoutfs.archive.upkeep.Prune;

/** A state that has vanished is damage, and prune keeps what it may need. */
class LostStatesTest {
    private PruneFixture f;
    private CopyLocation removed;

    /** Makes three states, of which only the second has a file. */
    @BeforeEach
    void make(@TempDir Path dir) throws Exception {
        f = new PruneFixture(dir, 4);
        f.catalog.expected().begin();
        f.publish();
        long ino = f.archived(100);
        removed = f.place(ino);
        f.publish();
        f.volume.unlink(ino);
        f.publish();
    }

    private long damaged() throws Exception {
        Verifier verifier = f.agent.verifier(f.store, List.of(f.store), false);
        verifier.verifyAll();
        verifier.finish();
        return verifier.damaged();
    }

    private void lose(int state) throws IOException {
        Files.delete(f.path(f.names("catalog/states/").get(state)));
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
        assertThat(f.store.damage().inos()).isEmpty();
        assertThat(damaged()).isZero();
    }

    @Test
    void aStoreWithoutItsCatalogIsDamaged() throws Exception {
        f.storage.delete(f.names("catalog/"));
        assertThat(damaged()).isEqualTo(3);
        assertThat(f.store.damage().inos()).containsExactly(DamageNotes.CATALOG, DamageNotes.LOST_STATES);
        PruneOptions discarding = new PruneOptions(0, PruneFixture.DAY, false, Long.MAX_VALUE, true);
        assertThat(new Prune(f.volume, f.store, f.agent.host, f.agent.log, discarding)
                        .run()
                        .objects())
                .isZero();
        assertThat(f.catalog.isRebuildRequested()).isTrue();
        assertThat(damaged()).isEqualTo(3);
    }

    @Test
    void anAdministratorCanGiveLostStatesUp() throws Exception {
        lose(0);
        f.flipByte(f.names("catalog/states/").getFirst(), 30);
        PruneOptions options = new PruneOptions(0, PruneFixture.DAY, false, Long.MAX_VALUE, true);
        assertThat(new Prune(f.volume, f.store, f.agent.host, f.agent.log, options)
                        .run()
                        .objects())
                .isOne();
        assertThat(f.output()).contains("giving up lost states", "is missing", "is damaged");
        assertThat(damaged()).isZero();
    }

    @ParameterizedTest
    @ValueSource(strings = {"expected/kept", "expected/latest"})
    void theLossOfANoteMakesNoPrunedStateMissing(String note) throws Exception {
        f.prune();
        Files.delete(f.path(note));
        assertThat(damaged()).isZero();
    }

    @Test
    void aStateOfALaterFormatIsNotGivenUp() throws Exception {
        Path state = f.path(f.names("catalog/states/").get(1));
        Files.writeString(state, Files.readString(state).replace("state 1", "state 2"));
        PruneOptions options = new PruneOptions(0, PruneFixture.DAY, false, Long.MAX_VALUE, true);
        assertThat(new Prune(f.volume, f.store, f.agent.host, f.agent.log, options)
                        .run()
                        .problems())
                .isOne();
        assertThat(state).exists();
        assertThat(f.contents(removed)).hasSize(100);
        assertThat(damaged()).isOne();
        assertThat(f.store.damage().inos()).containsExactly(DamageNotes.LOST_STATES);
    }

    @Test
    void theLossOfTheEndedNamesIsDamageToo() throws Exception {
        f.pass(40 * PruneFixture.DAY);
        f.prune(0, 90 * PruneFixture.DAY);
        assertThat(damaged()).isZero();
        f.storage.delete(f.names("catalog/ended/"));
        assertThat(damaged()).isOne();
        assertThat(f.prune(0, 90 * PruneFixture.DAY).problems()).isOne();
        assertThat(f.contents(removed)).hasSize(100);
    }
}
