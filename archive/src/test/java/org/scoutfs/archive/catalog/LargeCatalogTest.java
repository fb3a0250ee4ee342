package org.scoutfs.archive.catalog;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.scoutfs.archive.store.StoresFixture.A;
import static org.scoutfs.archive.volume.EmbeddedVolume.CALLER;

import java.io.IOException;
import java.io.InterruptedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.FileTime;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Objects;
import java.util.Set;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.scoutfs.archive.TestUpkeep;
import org.scoutfs.archive.hosts.ArchiveContext;
import org.scoutfs.archive.rules.RuledVolume;
import org.scoutfs.archive.store.StoresFixture;
import org.scoutfs.archive.volume.CommittedChanges;
import org.scoutfs.catalog.CatalogRecord;
import org.scoutfs.catalog.CatalogSource;
import org.scoutfs.catalog.CommittedCatalog;
import org.scoutfs.error.FsException;
import org.scoutfs.libc.NameText;
import org.scoutfs.vfs.Vfs;

/** The catalog of a large volume: its first state, its large directories, its merges and its many states. */
@SuppressWarnings("NullAway.Init")
class LargeCatalogTest {
    private StoresFixture f;
    private RuledVolume v;
    private Catalog catalog;

    @BeforeEach
    void make(@TempDir Path directory) throws Exception {
        f = new StoresFixture(directory);
        v = f.v;
        catalog = new Catalog(f.store(A).storage());
    }

    @AfterEach
    void close() {
        f.close();
    }

    /** An agent that ends when it has read some inodes. */
    private final class Agent implements FirstState.Source {
        private final CommittedChanges changes = Objects.requireNonNull(v.volume.changes());
        private String history;
        private final int limit;
        private int read;

        /** Whether the first read fails to reach one commit, and the history then changes. */
        private boolean beginsAgain;

        Agent(String history, int limit) throws Exception {
            this.history = history;
            this.limit = limit;
        }

        CatalogState run() throws Exception {
            v.volume.sync();
            try (changes;
                    CatalogKeeper keeper = new CatalogKeeper(
                            catalog,
                            TestCatalogs.HISTORY,
                            null,
                            changes,
                            v.clock(),
                            new FirstState(catalog, this, 20),
                            new RemovalIndexer(catalog, _ -> Set.of(), v.clock()))) {
                return Objects.requireNonNull(TestCatalogs.update(keeper));
            }
        }

        @Override
        public String history() {
            return history;
        }

        @Override
        public long stableSeq() throws FsException {
            return v.volume.stableSeq();
        }

        @Override
        public long inodes() {
            return 0;
        }

        @Override
        public CommittedCatalog.Progress readRest(long seq, long firstIno, CatalogSource.Visitor visitor)
                throws FsException, IOException {
            CommittedCatalog.Progress progress = changes.readRest(seq, firstIno, record -> {
                if (record.kind() == CatalogRecord.Kind.INODE && ++read > limit) {
                    throw new InterruptedIOException("killed");
                }
                visitor.record(record);
            });
            if (beginsAgain) {
                beginsAgain = false;
                history += " again";
                return new CommittedCatalog.Progress(0, false);
            }
            return progress;
        }

        @Override
        public void confirm() {}

        @Override
        public void progress(long done, long all) {}
    }

    private List<String> records(CatalogState state) throws Exception {
        List<String> all = new ArrayList<>();
        catalog.source(state).forEach(record -> {
            if (record.ino() != 0) {
                all.add(record.ino() + " " + record.kind() + " " + record.part() + " "
                        + Arrays.hashCode(record.value()));
            }
        });
        return all;
    }

    private void awaitStable() throws Exception {
        long seq = v.volume.stableSeq();
        v.volume.sync();
        v.pause(30);
        assertThat(v.volume.stableSeq()).isGreaterThan(seq);
    }

    private List<String> recordsOfVolume() throws Exception {
        return records(new Agent("whole", Integer.MAX_VALUE).run());
    }

    @Test
    void aFirstStateThatDropsItsSegmentsReadsAllOfThemAgain() throws Exception {
        f.run(() -> {
            for (int i = 0; i < 100; i++) {
                v.create("/f" + i, 0);
            }
            awaitStable();
            Agent agent = new Agent("one", Integer.MAX_VALUE);
            agent.beginsAgain = true;

            assertThat(records(agent.run())).isEqualTo(recordsOfVolume());
        });
    }

    @Test
    void theFirstStateGoesOnWhereItStoppedWithWhatHasChangedSince() throws Exception {
        f.run(() -> {
            for (int i = 0; i < 200; i++) {
                v.create("/f" + i, 0);
            }
            awaitStable();
            assertThatThrownBy(new Agent("one", 170)::run).hasMessage("killed");
            List<Segment> written = catalog.unfinishedSegments();
            assertThat(written).isNotEmpty();
            for (Segment segment : written) {
                Files.setLastModifiedTime(f.path(A).resolve(segment.name()), FileTime.fromMillis(0));
            }
            f.add(A);
            ArchiveContext context = f.context();
            TestUpkeep.prune(context, context.stores().all().getFirst(), TestUpkeep.now());
            assertThat(written).allMatch(segment -> Files.exists(f.path(A).resolve(segment.name())));
            v.vfs.unlink(CALLER, Vfs.ROOT_INO, NameText.encode("f3"));
            v.move("/f4", "/moved");
            v.create("/new", 0);
            Agent next = new Agent("one", Integer.MAX_VALUE);
            assertThat(records(next.run())).isEqualTo(recordsOfVolume());
            assertThat(next.read).isLessThan(60);
            assertThat(f.path(A).resolve("catalog/unfinished")).doesNotExist();

            assertThatThrownBy(new Agent("one", 170)::run).hasMessage("killed");
            Agent afterRollback = new Agent("two", Integer.MAX_VALUE);
            afterRollback.run();
            assertThat(afterRollback.read).isGreaterThan(200);
        });
    }

    @Test
    void aNewNameCostsOnlyTheEndOfItsDirectory() throws Exception {
        f.run(() -> {
            long file = v.create("/file", 0);
            long wide = v.directory("/wide");
            for (int i = 0; i < 2000; i++) {
                v.vfs.link(CALLER, file, wide, NameText.encode(i + "x".repeat(50)));
            }
            int[] parts = {0};
            try (CommittedChanges changes = Objects.requireNonNull(v.volume.changes());
                    CatalogKeeper keeper = TestCatalogs.keeper(
                            catalog,
                            (seq, visitor) -> changes.read(seq, record -> {
                                parts[0] += record.ino() == wide && record.kind() == CatalogRecord.Kind.ENTRIES ? 1 : 0;
                                visitor.record(record);
                            }),
                            v.clock())) {
                for (int round = 0; round < 6; round++) {
                    v.create("/wide/" + round + "y".repeat(50), 0);
                    boolean removes = round == 3;
                    if (removes) {
                        // The size of the directory stays the same.
                        v.vfs.unlink(CALLER, wide, NameText.encode(1 + "x".repeat(50)));
                    }
                    awaitStable();
                    parts[0] = 0;
                    CatalogState state = Objects.requireNonNull(TestCatalogs.update(keeper));
                    assertThat(parts[0] > 2).as("round %d", round).isEqualTo(round == 0 || removes);
                    assertThat(records(state)).isEqualTo(recordsOfVolume());
                }
            }
        });
    }

    private CatalogState publish(long firstIno, int count) throws FsException, IOException {
        try (CatalogUpdate update = catalog.update(TestCatalogs.HISTORY, catalog.latest())) {
            for (long ino = firstIno; ino < firstIno + count; ino++) {
                update.add(new CatalogRecord(0, CatalogRecord.Kind.VOLUME, 100 + ino, new byte[1]));
            }
            return update.publish(1, v.now());
        }
    }

    @Test
    void smallMergesRunDuringALargeOne() throws Exception {
        int quarter = CatalogMerger.PAUSE_RECORDS / 4;
        for (int i = 0; i < 4; i++) {
            publish(i * (long) quarter, quarter);
        }
        CatalogMerger merger = catalog.merger();
        CatalogMerger.Merged large = merger.merge(Objects.requireNonNull(catalog.latest()), List.of(), busy -> {
            CatalogState latest = publish(1 << 20, 1);
            for (int i = 0; i < 4; i++) {
                latest = publish(1 << 20, 1);
            }
            merger.replace(latest, Objects.requireNonNull(merger.merge(latest, busy, _ -> {})));
        });
        CatalogState last = merger.replace(Objects.requireNonNull(catalog.latest()), Objects.requireNonNull(large));
        assertThat(StateObjects.read(f.store(A).storage(), last).segments()).hasSize(2);
    }

    @Test
    void aCatalogThatRemembersItsStatesListsOnlyTheNewOnes() throws Exception {
        publish(0, 1);
        Catalog remembering = Catalog.remembering(f.store(A).storage(), v.clock(), true);
        assertThat(remembering.allStates()).hasSize(1);
        publish(1, 1);
        assertThat(f.count(
                        ".* forEach .*",
                        () -> assertThat(remembering.allStates()).hasSize(2)))
                .isZero();

        CatalogState pruned = publish(2, 1);
        publish(3, 1);
        Files.delete(f.path(A).resolve(pruned.name()));
        assertThat(remembering.allStates()).isEqualTo(catalog.allStates());
    }
}
