package org.scoutfs.archive.upkeep;

import static org.assertj.core.api.Assertions.assertThat;
import static org.scoutfs.archive.store.StoresFixture.A;
import static org.scoutfs.archive.store.StoresFixture.B;
import static org.scoutfs.archive.store.StoresFixture.C;

import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicInteger;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;
import org.scoutfs.archive.TestContexts;
import org.scoutfs.archive.TestUpkeep;
import org.scoutfs.archive.backend.ObjectStorage;
import org.scoutfs.archive.catalog.Catalog;
import org.scoutfs.archive.catalog.CatalogState;
import org.scoutfs.archive.catalog.ExpectedStates;
import org.scoutfs.archive.rules.RuledVolume;
import org.scoutfs.archive.store.ArchiveStore;
import org.scoutfs.archive.store.CatalogMark;
import org.scoutfs.archive.store.DamageNotes;
import org.scoutfs.archive.store.KnownStore;
import org.scoutfs.archive.store.StoresFixture;

/** Each store has all states, unless an agent is about to copy them. */
@SuppressWarnings("NullAway.Init")
class CatalogRepairTest {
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

    private void twoStates() throws Exception {
        f.add(A, B);
        f.start();
        for (String name : List.of("/first", "/second")) {
            v.awaitCopies(v.create(name, 100), A, B);
            f.awaitState(B);
        }
    }

    private List<CatalogState> states(long store) throws IOException {
        return new Catalog(f.store(store).storage()).allStates();
    }

    private void deleteWithNotes(long store, String folder) throws IOException {
        List<String> names = new ArrayList<>(ExpectedStates.NOTES);
        f.store(store).storage().forEach(folder, object -> names.add(object.name()));
        f.store(store).storage().delete(names);
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void aCatalogThatIsLostWithItsNotesIsReportedAndCopied(boolean agentRuns) throws Exception {
        f.run(() -> {
            twoStates();
            if (!agentRuns) {
                v.stop();
            }
            deleteWithNotes(B, "catalog/");

            assertThat(f.verify(A, false).damaged()).isZero();
            Findings found = f.verify(B, false);
            assertThat(found.damaged()).as("%s", v.lines).isEqualTo(states(A).size());
            assertThat(found.mayRepairHelp()).isTrue();
            assertThat(f.store(B).damage().inos()).containsExactly(DamageNotes.CATALOG, DamageNotes.LOST_STATES);

            assertThat(f.verify(B, true).damaged()).isZero();
            assertThat(states(B)).containsAll(states(A).subList(0, 2));
            assertThat(f.store(B).damage().inos()).isEmpty();
            assertThat(f.verify(B, false).damaged()).isZero();
        });
    }

    @Test
    void theLatestStateMayBeLackingOnlyForAMoment() throws Exception {
        f.run(() -> {
            twoStates();
            v.stop();
            v.pause(120);
            deleteWithNotes(B, "none/");
            f.store(B).storage().delete(List.of(states(B).getLast().name()));

            assertThat(f.verify(B, false).damaged()).isOne();
            assertThat(f.verify(B, true).damaged()).isZero();
            assertThat(states(B)).isEqualTo(states(A));
        });
    }

    @Test
    void aStoreWhoseAgentWasStoppedFirstIsNotDamaged() throws Exception {
        f.run(() -> {
            twoStates();
            v.stop();
            v.pause(5);
            CatalogState last = states(A).getLast();
            CatalogState later = new Catalog(f.store(A).storage()).republish(last, last.history(), last.seq(), v.now());
            v.pause(120);

            assertThat(f.verify(B, false).damaged()).as("%s", v.lines).isZero();

            assertThat(f.verify(B, true).damaged()).isZero();
            assertThat(states(B)).contains(later);
            f.store(B).storage().delete(List.of(later.name()));
            assertThat(f.verify(B, false).damaged()).as("what it had is missed").isOne();
        });
    }

    @Test
    void aStopSavesTheLastStateInAStoreThatHasJustRecovered() throws Exception {
        f.run(() -> {
            f.add(A);
            f.start();
            v.awaitCopies(v.create("/first", 100), A);
            f.awaitState(A);
            AtomicBoolean failed = new AtomicBoolean();
            f.failing = request -> request.startsWith(A + " put position") && failed.compareAndSet(false, true);
            v.create("/second", 100);
            v.await("the failure", failed::get);
            v.create("/third", 0);
            v.volume.sync();
            CatalogState latest = states(A).getLast();

            v.stop();

            assertThat(states(A).getLast()).as("%s", v.lines).isGreaterThan(latest);
            assertThat(v.lines.toString()).doesNotContain("may lack the last changes");
        });
    }

    @Test
    void statesThatOnlyAStoreThatIsAwayHasAreAwaitedForAnHour() throws Exception {
        f.run(() -> {
            twoStates();
            v.stop();
            f.store(B).storage().delete(List.of(states(B).getFirst().name()));
            f.switchOff(A);
            assertThat(f.verify(B, true).damaged()).as("%s", v.lines).isZero();

            v.pause(3600);

            assertThat(f.verify(B, true).damaged()).isOne();
            assertThat(v.lines.toString())
                    .contains("repeat this when all stores answer")
                    .doesNotContain("no store has");
        });
    }

    @Test
    void theStatesThatOnlyALostStoreHadAreGivenUpWithIt() throws Exception {
        f.run(() -> {
            twoStates();
            v.stop();
            f.store(B).storage().delete(List.of(states(B).getLast().name()));
            f.set(A, KnownStore.State.LOST);

            assertThat(LostVersions.settle(A, f.context())).contains("given up with the store");

            f.start();
            f.awaitState(B);
            v.pause(3700);
            assertThat(f.verify(B, false).damaged()).as("%s", v.lines).isZero();
            assertThat(f.prune(B).problems()).isZero();
        });
    }

    @Test
    void theStatesThatAFullStoreHasPrunedAreNotCopiedBack() throws Exception {
        f.run(() -> {
            twoStates();
            v.stop();
            CatalogState first = states(B).getFirst();
            f.keepPast(0);
            v.pause(10);
            f.failing = request -> request.startsWith(B + " put ") && !request.contains("tmp/");
            assertThat(f.prune(B).states()).as("%s", v.lines).isPositive();

            f.failing = _ -> false;
            f.start();
            v.pause(30);

            assertThat(states(A)).contains(first);
            assertThat(states(B)).doesNotContain(first);
        });
    }

    @Test
    void prunedStatesAreNeitherCopiedBackNorMissedAfterTheirNoteWentBack() throws Exception {
        f.run(() -> {
            twoStates();
            v.stop();
            CatalogState first = states(B).getFirst();
            byte[] note = f.store(B).storage().get(ExpectedStates.STATES);
            f.keepPast(0);
            v.pause(10);
            assertThat(f.prune(B).states()).as("%s", v.lines).isPositive();
            f.store(B).storage().put(ExpectedStates.STATES, note);
            f.keepPast(3600);

            assertThat(f.verify(B, false).damaged()).as("%s", v.lines).isZero();
            f.start();
            v.pause(30);

            assertThat(states(A)).contains(first);
            assertThat(states(B)).doesNotContain(first);
        });
    }

    @Test
    void aPruneIsUndoneByPuttingTheStatesBackWithTheirNote() throws Exception {
        f.run(() -> {
            f.add(A);
            f.start();
            for (String name : List.of("/first", "/second")) {
                v.awaitCopies(v.create(name, 100), A);
                f.awaitState(A);
            }
            v.stop();
            List<CatalogState> all = states(A);
            ObjectStorage storage = f.store(A).storage();
            Map<String, byte[]> backup = new HashMap<>();
            for (String folder : List.of("catalog/", "expected/")) {
                storage.forEach(folder, object -> backup.put(object.name(), storage.get(object.name())) == null);
            }
            f.keepPast(0);
            v.pause(10);
            assertThat(f.prune(A).states()).as("%s", v.lines).isPositive();

            for (Map.Entry<String, byte[]> object : backup.entrySet()) {
                storage.put(object.getKey(), object.getValue());
            }
            f.keepPast(3600);
            f.add(B);
            f.start();
            v.pause(45);

            assertThat(states(B)).containsAll(all);
            assertThat(all)
                    .noneMatch(new Past(v.volume, List.of(f.store(A), f.store(B)), v.host(), v.now())::isDropped);
        });
    }

    @Test
    void aStoreThatIsBehindARunningAgentIsNotDamaged() throws Exception {
        f.run(() -> {
            twoStates();
            long behind = Objects.requireNonNull(CatalogMark.read(v.volume)).writer() == A ? B : A;
            AtomicBoolean slow = new AtomicBoolean(true);
            f.failing = request -> {
                while (slow.get() && request.startsWith(behind + " put " + CatalogState.FOLDER)) {
                    v.pause(1);
                }
                return false;
            };
            v.create("/third", 0);
            v.await("a state", () -> !states(A).equals(states(B)));

            assertThat(f.verify(behind, false).damaged()).as("%s", v.lines).isZero();
            ArchiveStore alone = f.store(behind);
            assertThat(TestUpkeep.verify(
                                    TestContexts.of(v.volume, List.of(alone), v.host(), v.log),
                                    alone,
                                    new Verification.Options(false, true, null))
                            .damaged())
                    .as("without the store that is ahead: %s", v.lines)
                    .isZero();
            assertThat(alone.damage().inos()).isEmpty();
            slow.set(false);
        });
    }

    @Test
    void aStoreThatWasJustAddedIsNotDamaged() throws Exception {
        f.run(() -> {
            twoStates();
            v.stop();
            v.pause(120);
            f.add(C);
            assertThat(f.verify(C, false).damaged())
                    .as("before its first agent")
                    .isZero();

            AtomicInteger copied = new AtomicInteger();
            f.failing = request -> {
                if (request.startsWith(C + " put " + CatalogState.FOLDER) && copied.incrementAndGet() <= 2) {
                    for (int seen = copied.get(); copied.get() == seen; ) {
                        v.pause(1);
                    }
                }
                return false;
            };
            f.start();
            v.await("the first copy", () -> copied.get() > 0);
            v.pause(10);
            assertThat(f.verify(C, false).damaged()).as("%s", v.lines).isZero();
            copied.set(10);
        });
    }

    @Test
    void anAgentThatIsStoppedLeavesNoStoreBehind() throws Exception {
        f.run(() -> {
            twoStates();
            v.awaitCopies(v.create("/third", 100), A, B);
            v.stop();
            v.pause(120);

            assertThat(f.verify(A, false).damaged() + f.verify(B, false).damaged())
                    .as("%s", v.lines)
                    .isZero();
        });
    }
}
