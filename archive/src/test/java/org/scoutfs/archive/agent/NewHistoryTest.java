package org.scoutfs.archive.agent;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.scoutfs.archive.agent.CatalogSite.A;
import static org.scoutfs.archive.agent.CatalogSite.B;
import static org.scoutfs.archive.agent.CatalogSite.C;

import java.nio.file.Path;
import java.util.Arrays;
import java.util.List;
import java.util.Objects;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;
import org.scoutfs.archive.agent.CatalogSite.Fault;
import org.scoutfs.archive.catalog.Catalog;
import org.scoutfs.archive.catalog.CatalogState;
import org.scoutfs.archive.catalog.HistoryId;
import org.scoutfs.archive.past.Handover;
import org.scoutfs.archive.store.History;
import org.scoutfs.archive.volume.Answerer.Refusal;
import org.scoutfs.format.RepairMark;
import org.scoutfs.host.Simulation;

/** All stores share one new history when the volume goes back, and none begins when only a store does. */
@Tag("slow")
@SuppressWarnings("NullAway.Init")
class NewHistoryTest {
    private CatalogSite site;

    @BeforeEach
    void make(@TempDir Path directory) throws Exception {
        site = new CatalogSite(directory);
    }

    @AfterEach
    void close() {
        site.close();
    }

    /** Returns a snapshot that has the file "kept", and lacks "abandoned". */
    private Runnable snapshotAmidWork(long... later) throws Exception {
        site.run(() -> {
            site.add(A, B, C);
            site.write("kept", "kept");
            site.first.runOnce();
        });
        Runnable snapshot = site.snapshot();
        site.run(() -> {
            List.of(A, B, C).forEach(id -> site.faults.put(id, Fault.AWAY));
            Arrays.stream(later).forEach(site.faults::remove);
            site.first.start();
            site.save("abandoned", later);
            site.first.stop();
        });
        return snapshot;
    }

    private void assertOneNewHistory() throws Exception {
        site.save("new", A, B, C);
        site.awaitSameStates(A, B, C);
        assertThat(site.catalog(A).histories()).hasSize(2);
        for (long id : List.of(A, B, C)) {
            assertThat(site.undelete(id, "kept")).isEqualTo("kept");
            assertThat(site.latestInode(id, "abandoned")).isNull();
            assertThatThrownBy(() -> site.undelete(id, "abandoned")).isInstanceOf(Refusal.class);
        }
    }

    @ParameterizedTest
    @ValueSource(longs = {0, A, C})
    void aVolumeGoesBackToASnapshot(long away) throws Exception {
        site.goBack(snapshotAmidWork(A, B, C));
        site.run(() -> {
            assertThatThrownBy(() -> site.undelete(B, "abandoned")).hasMessageContaining("no catalog");
            // The new history has begun, but has no state yet.
            new History(site.volume(), site.store(B), site.host()).begin();
            assertThatThrownBy(() -> site.undelete(B, "abandoned")).hasMessageContaining("no catalog");

            site.faults.put(away, Fault.AWAY);
            site.first.start();
            site.second.start();
            site.save("meanwhile", B);
            site.faults.clear();
            assertOneNewHistory();
        });
    }

    @Test
    void onlyAStoreThatIsAwayKnowsThatTheVolumeWentBack() throws Exception {
        site.goBack(snapshotAmidWork(A));
        site.run(() -> {
            site.faults.put(A, Fault.AWAY);
            site.first.start();
            // The numbers and the seqs pass those of the abandoned states.
            for (int i = 0; i < 8; i++) {
                site.save("meanwhile" + i, B, C);
            }
            site.faults.clear();
            site.await("a new history", () -> site.catalog(B).histories().size() > 1);
            assertOneNewHistory();
        });
    }

    @ParameterizedTest
    @ValueSource(longs = {0, A})
    void aVolumeIsRepaired(long away) throws Exception {
        site.run(() -> {
            site.add(A, B, C);
            site.write("kept", "kept");
            site.first.runOnce();
            site.volume().setRootMark(RepairMark.NAME, "1");
            site.faults.put(away, Fault.AWAY);
            site.first.start();
            site.save("meanwhile", B);
            site.faults.clear();
            assertOneNewHistory();
        });
    }

    @Test
    void aStateThatIsAheadOfTheVolumeEndsItsHistory() throws Exception {
        site.run(() -> {
            site.add(A);
            site.first.runOnce();
            CatalogState latest = Objects.requireNonNull(site.catalog(A).latest());
            site.catalog(A).republish(latest, latest.history(), latest.seq() + 1_000_000, site.now());

            site.first.start();
            site.save("new", A);
            assertThat(site.catalog(A).histories()).hasSize(2);
        });
    }

    @ParameterizedTest
    @ValueSource(longs = {A, B})
    void aStoreGoesBackByItself(long id) throws Exception {
        site.buckets.add(B);
        site.run(() -> {
            site.add(A, B);
            site.write("gone", "gone");
            site.first.runOnce();
            Simulation.Body goBack = site.copyOf(id);
            site.remove("gone");
            for (int i = 0; i < 5; i++) {
                site.write("f" + i, "text");
                site.first.runOnce();
            }
            goBack.run();
            site.accept(id);
            site.first.start();
            site.save("new", A, B);

            site.awaitSameStates(A, B);
            assertThat(site.catalog(A).histories()).hasSize(1);
            assertThat(List.of(site.undelete(A, "gone"), site.undelete(B, "gone")))
                    .containsOnly("gone");
            assertThat(site.lines.toString())
                    .contains("the store went back in time")
                    .doesNotContain("complete new state");
        });
    }

    @Test
    void aRestoreGivesAllStoresTheSameNewState() throws Exception {
        site.run(() -> {
            site.add(A, B, C);
            site.first.runOnce();
            site.faults.put(A, Fault.AWAY);
            site.first.start();
            site.save("file", B, C);
            site.first.stop();

            CatalogState restored = Objects.requireNonNull(site.catalog(B).latest());
            HistoryId history = HistoryId.after(restored.history(), site.host());
            List<Catalog> all = List.of(site.catalog(A), site.catalog(B), site.catalog(C));
            for (long id : List.of(A, B, C)) {
                Handover.giveToRestored(site.host(), site.store(id), restored, history, all, 78);
                site.pause(2);
            }
            for (long id : List.of(A, B, C)) {
                assertThat(site.catalog(id).histories().getLast())
                        .isEqualTo(site.catalog(A).histories().getLast())
                        .extracting(CatalogState::history)
                        .containsExactly(history);
                assertThat(site.catalog(id).verify(_ -> {})).isEmpty();
                assertThat(site.latestInode(id, "file")).isNotNull();
            }
        });
    }
}
