package org.scoutfs.archive.upkeep;

import static org.assertj.core.api.Assertions.assertThat;
import static org.scoutfs.archive.AgentFixture.bytes;

import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Optional;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.scoutfs.archive.TestContexts;
import org.scoutfs.archive.TestStores;
import org.scoutfs.archive.TestUpkeep;
import org.scoutfs.archive.hosts.ArchiveContext;
import org.scoutfs.archive.past.WrittenStates;
import org.scoutfs.archive.store.ArchiveStore;
import org.scoutfs.archive.store.CopyLocation;
import org.scoutfs.archive.store.VerifyState;

/** The volume of a drill has stores of its own, and one that is only lent to it, with the states of another volume. */
@SuppressWarnings("NullAway.Init")
class LentStoreTest {
    private FixityFixture f;
    private ArchiveStore lent;
    private CopyLocation removed;
    private ArchiveContext context;

    @BeforeEach
    void make(@TempDir Path dir) throws Exception {
        f = new FixityFixture(dir);
        WrittenStates other = new WrittenStates(dir.resolve("lent"));
        lent = other.stores.getFirst();
        removed = other.create("/removed", "gone").archive(lent);
        other.publish();
        other.remove("/removed");
        other.publish();
        context = TestContexts.of(f.volume, List.of(f.packed, f.plain, lent), f.host, f.log);
        f.cluster.run(() -> {
            f.create(bytes(1, 100));
            f.archive(f.packed);
            f.archive(f.plain);
            f.publish();
        });
    }

    @AfterEach
    void close() {
        f.close();
    }

    private long damaged(ArchiveStore store, boolean repair) throws Exception {
        return TestUpkeep.verify(context, store, new Verification.Options(repair, true, null))
                .damaged();
    }

    @Test
    void theOwnStoresNeitherGetNorMissItsStates() throws Exception {
        f.cluster.run(() -> {
            lent.storage()
                    .delete(List.of(
                            WrittenStates.catalog(lent).allStates().getFirst().name()));

            assertThat(damaged(f.packed, false) + damaged(f.packed, true))
                    .as("%s", f.lines)
                    .isZero();
            assertThat(new Retirement(context, f.plain, f.packed).run().failed())
                    .as("%s", f.lines)
                    .isZero();
            assertThat(f.packed.catalog(f.host).allStates()).hasSize(1);
        });
    }

    @Test
    void itIsVerifiedByItsOwnStatesAndIsNotChanged() throws Exception {
        f.cluster.run(() -> {
            f.packed
                    .storage()
                    .delete(List.of(
                            f.packed.catalog(f.host).allStates().getFirst().name()));
            f.plain
                    .storage()
                    .delete(List.of(
                            f.plain.catalog(f.host).allStates().getFirst().name()));
            assertThat(damaged(lent, false)).as("%s", f.lines).isZero();

            Files.delete(TestStores.path(lent, removed));

            assertThat(damaged(lent, false)).isOne();
            assertThat(lent.damage().inos()).isEmpty();
            assertThat(Optional.ofNullable(VerifyState.read(lent.storage())).map(VerifyState::run))
                    .isEmpty();
        });
    }
}
