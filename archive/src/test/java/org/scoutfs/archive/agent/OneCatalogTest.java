package org.scoutfs.archive.agent;

import static org.assertj.core.api.Assertions.assertThat;
import static org.scoutfs.archive.agent.CatalogSite.A;
import static org.scoutfs.archive.agent.CatalogSite.B;
import static org.scoutfs.archive.agent.CatalogSite.C;
import static org.scoutfs.archive.agent.CatalogSite.INTERVAL;

import java.io.PrintWriter;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.FileTime;
import java.util.HashSet;
import java.util.List;
import java.util.Objects;
import java.util.Set;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;
import org.junit.jupiter.params.provider.ValueSource;
import org.scoutfs.archive.AgentLog;
import org.scoutfs.archive.TestContexts;
import org.scoutfs.archive.TestUpkeep;
import org.scoutfs.archive.agent.CatalogSite.Fault;
import org.scoutfs.archive.backend.ObjectStorage;
import org.scoutfs.archive.catalog.CatalogState;
import org.scoutfs.archive.catalog.PathHistory;
import org.scoutfs.archive.catalog.Segment;
import org.scoutfs.archive.catalog.StateObjects;
import org.scoutfs.archive.past.ContentsChoice;
import org.scoutfs.archive.store.ArchiveStore;
import org.scoutfs.archive.store.CatalogMark;
import org.scoutfs.libc.NameText;

/** All stores get the same states, whichever of them is written. */
@Tag("slow")
@SuppressWarnings("NullAway.Init")
class OneCatalogTest {
    private CatalogSite site;

    @BeforeEach
    void make(@TempDir Path directory) throws Exception {
        site = new CatalogSite(directory);
    }

    @AfterEach
    void close() {
        site.close();
    }

    @Test
    void eachSingleRunLeavesTheSameStatesInAllStores() throws Exception {
        site.buckets.add(A);
        site.run(() -> {
            site.add(A, B);
            for (int i = 0; i < 8; i++) {
                site.write("f" + i, "text");
                site.first.runOnce();
                site.assertSameStates(A, B);
            }
            site.add(C);
            site.first.runOnce();
            site.assertSameStates(A, B, C);
            assertThat(site.undelete(C, "f0")).isEqualTo("text");

            List<CatalogState> states = site.catalog(A).allStates();
            site.first.runOnce();
            assertThat(site.catalog(A).allStates()).isEqualTo(states);
        });
    }

    @Test
    void anOrderlyStopLeavesTheLastChangesInAllStores() throws Exception {
        site.run(() -> {
            site.add(A, B, C);
            site.first.start();
            site.save("early", A, B, C);
            site.write("late", "text");
            site.volume().sync();
            site.first.stop();

            site.assertSameStates(A, B, C);
            assertThat(site.undelete(C, "late")).isEqualTo("text");
        });
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void aStoreThatIsAddedOrComesBackGetsThePast(boolean isAdded) throws Exception {
        site.run(() -> {
            site.add(A, B);
            site.first.start();
            site.save("first", A, B);
            if (!isAdded) {
                site.add(C);
                site.save("second", C);
                site.faults.put(C, Fault.AWAY);
            }
            site.save("brief", A, B);
            site.remove("brief");
            site.save("last", A, B);

            site.faults.clear();
            site.add(C);
            site.awaitSameStates(A, B, C);
            assertThat(new PathHistory(site.catalog(C), List.of(NameText.encode("brief")), ContentsChoice::stored)
                            .moments(Set.of())
                            .getLast()
                            .change())
                    .isEqualTo(PathHistory.Change.REMOVED);
        });
    }

    @ParameterizedTest
    @EnumSource(Fault.class)
    void anotherStoreGoesOnForAWriterThatFails(Fault fault) throws Exception {
        site.buckets.addAll(List.of(B, C));
        site.run(() -> {
            site.add(A, B, C);
            site.first.start();
            site.save("before", A, B, C);
            assertThat(site.mark().writer()).isEqualTo(A);

            site.faults.put(A, fault);
            long start = site.now();
            site.write("trigger", "text");
            site.await("the next state", () -> site.latestInode(B, "trigger") != null);
            assertThat(site.now() - start).isLessThan(3 * INTERVAL);
            site.save("during", B, C);
            site.remove("during");
            assertThat(writersWhileFilesChange()).hasSize(1).doesNotContain(A);

            site.faults.clear();
            site.save("after", A, B, C);
            site.awaitSameStates(A, B, C);
            site.await("the directory is written again", () -> site.mark().writer() == A);
            assertThat(site.undelete(B, "during")).isEqualTo("during");
            assertThat(site.catalog(A).histories()).hasSize(1);
            if (fault == Fault.HANGS_AT_A_TOKEN) {
                assertThat(site.catalog(B).allStates().stream()
                                .map(CatalogState::seq)
                                .toList())
                        .isSorted();
            }
        });
    }

    @Test
    void aFullDirectoryDoesNotKeepTheTurnFromABucket() throws Exception {
        site.buckets.add(B);
        site.intervalSeconds = 5;
        site.run(() -> {
            site.add(A, B);
            site.first.start();
            site.save("before", A, B);

            site.faults.put(A, Fault.FULL);
            long start = site.now();
            site.save("during", B);

            assertThat(site.now() - start).isLessThan(45);
        });
    }

    /** Returns the stores that the mark names within five intervals. */
    private Set<Long> writersWhileFilesChange() throws Exception {
        Set<Long> writers = new HashSet<>();
        for (int i = 0; i < 5 * INTERVAL * 2; i++) {
            if (i % 40 == 0) {
                site.write("at" + site.now(), "text");
            }
            writers.add(site.mark().writer());
            site.pause(0.5);
        }
        return writers;
    }

    @Test
    void aDirectoryIsWrittenRatherThanABucket() throws Exception {
        site.buckets.add(A);
        site.run(() -> {
            site.add(A);
            site.first.start();
            site.save("first", A);
            site.add(B, C);
            site.save("second", A, B, C);

            assertThat(writersWhileFilesChange()).hasSize(1).doesNotContain(A);
            site.awaitSameStates(A, B, C);
        });
    }

    @Test
    void idleAgentsLeaveTheMarkAndTheStatesOfBucketsAlone() throws Exception {
        site.buckets.addAll(List.of(A, B));
        site.run(() -> {
            site.add(A, B);
            site.first.start();
            site.second.start();
            site.save("file", A, B);
            // The first verification and the first prune read the catalog.
            site.pause(25 * INTERVAL);
            CatalogMark mark = site.mark();
            site.requests.clear();
            site.pause(30 * INTERVAL);

            assertThat(site.mark()).isEqualTo(mark);
            assertThat(site.requests)
                    .filteredOn(line -> line.matches(".* (catalog|expected)/.*"))
                    .hasSizeLessThanOrEqualTo(2 * 3)
                    .allMatch(line -> line.endsWith("info catalog/rebuild"));
        });
    }

    private void startOneAgentForEachStore(Fault secondAtA) throws Exception {
        site.add(A, B);
        site.first.ownFaults.put(B, Fault.READ_ONLY);
        site.second.ownFaults.put(A, secondAtA);
        site.first.start();
        site.second.start();
        site.save("first", A, B);
    }

    @Test
    void storesOfDifferentAgentsGetTheSameStates() throws Exception {
        site.buckets.add(B);
        site.run(() -> {
            startOneAgentForEachStore(Fault.READ_ONLY);
            assertThat(writersWhileFilesChange()).containsExactly(A);
            site.awaitSameStates(A, B);

            site.first.stop();
            site.save("alone", B);
            site.first.start();
            site.awaitSameStates(A, B);
        });
    }

    @Test
    void aBucketWhoseAgentCannotReadTheDirectoryStaysTheWriter() throws Exception {
        site.buckets.add(B);
        site.run(() -> {
            startOneAgentForEachStore(Fault.AWAY);
            writersWhileFilesChange();
            assertThat(writersWhileFilesChange()).containsExactly(B);
            site.save("last", A, B);

            site.second.ownFaults.put(A, Fault.READ_ONLY);
            site.awaitSameStates(A, B);
        });
    }

    @Test
    void storesThatNoAgentSeesTogetherEachGetAllChanges() throws Exception {
        site.run(() -> {
            site.add(A, B);
            site.first.ownFaults.put(B, Fault.AWAY);
            site.second.ownFaults.put(A, Fault.AWAY);
            site.first.start();
            site.second.start();
            for (int i = 0; i < 3; i++) {
                site.save("f" + i, A, B);
                site.remove("f" + i);
            }
            // The first verification finds the gaps.
            site.pause(25 * INTERVAL);
            CatalogMark idle = site.mark();
            site.pause(5 * INTERVAL);
            assertThat(site.mark()).isEqualTo(idle);
            assertThat(List.of(site.undelete(A, "f1"), site.undelete(B, "f1"))).containsOnly("f1");

            site.first.ownFaults.clear();
            site.second.ownFaults.clear();
            site.awaitSameStates(A, B);
        });
    }

    @ParameterizedTest
    @ValueSource(longs = {A, B})
    void aCatalogThatVanishesIsCopiedBack(long id) throws Exception {
        site.buckets.add(B);
        site.run(() -> {
            site.add(A, B);
            site.first.start();
            site.save("before", A, B);
            site.pause(2 * INTERVAL);
            site.lose(site.path(id).resolve("catalog"));

            site.write("after", "text");
            site.pause(4 * INTERVAL);
            site.assertSameStates(A, B);
            assertThat(site.undelete(id, "after")).isEqualTo("text");
        });
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void theOnlyCatalogLeavesAGapIfItVanishesWithItsNotes(boolean running) throws Exception {
        site.run(() -> {
            site.add(A);
            site.first.start();
            site.save("before", A);
            if (!running) {
                site.first.stop();
            }
            int lost = site.catalog(A).allStates().size();
            site.lose(site.path(A).resolve("catalog"));
            site.lose(site.path(A).resolve("expected"));
            if (!running) {
                site.first.start();
            }
            site.save("after", A);

            assertThat(site.catalog(A).missing().get(site.mark().history()).cardinality())
                    .isEqualTo(lost);
            assertThat(site.undelete(A, "before")).isEqualTo("before");
        });
    }

    @Test
    void aCompleteStateThatOneStoreAsksForGoesToAll() throws Exception {
        site.buckets.add(B);
        site.run(() -> {
            site.add(A, B);
            site.first.start();
            site.save("file", A, B);
            CatalogState before = Objects.requireNonNull(site.mark().state());
            site.catalog(B).requestRebuild();
            site.await("the complete state", () -> !site.catalog(B).isRebuildRequested());

            site.awaitSameStates(A, B);
            ObjectStorage storage = site.store(A).storage();
            assertThat(StateObjects.read(
                                    storage, Objects.requireNonNull(site.mark().state()))
                            .segments())
                    .doesNotContainKeys(StateObjects.read(storage, before)
                            .segments()
                            .keySet()
                            .toArray(String[]::new));
        });
    }

    @Test
    void theSegmentOfAKilledAgentIsPruned() throws Exception {
        site.run(() -> {
            site.add(A);
            site.first.runOnce();
            Path left = site.path(A).resolve(new Segment(7, 0, 0, 0).name());
            Files.setLastModifiedTime(Files.write(left, new byte[10]), FileTime.fromMillis(0));

            ArchiveStore store = site.store(A);
            AgentLog log = new AgentLog(new PrintWriter(site.lines), new PrintWriter(site.lines), false);
            TestUpkeep.prune(TestContexts.of(site.volume(), List.of(store), site.host(), log), store, TestUpkeep.now());
            assertThat(left).doesNotExist();
            site.assertSameStates(A);
        });
    }
}
