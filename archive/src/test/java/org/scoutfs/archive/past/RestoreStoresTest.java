package org.scoutfs.archive.past;

import static org.assertj.core.api.Assertions.assertThat;

import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;
import org.scoutfs.archive.AgentFixture;
import org.scoutfs.archive.TestStores;
import org.scoutfs.archive.store.ArchiveSettings;
import org.scoutfs.archive.store.ArchiveStore;
import org.scoutfs.archive.store.KnownStore;
import org.scoutfs.archive.store.KnownStore.State;
import org.scoutfs.archive.store.Setting;
import org.scoutfs.archive.store.StoreOpener;
import org.scoutfs.archive.store.StoreSet;

/** The stores of a volume have missed different changes of its settings. */
class RestoreStoresTest {
    private static final long YEAR = 365 * 86_400;

    private final List<String> remarks = new ArrayList<>();
    private AgentFixture f;
    private Path directory;

    @BeforeEach
    void make(@TempDir Path temporary) throws Exception {
        directory = temporary;
        f = new AgentFixture(directory, true);
        for (long id = 1; id <= 3; id++) {
            TestStores.createPacked(path(id), id, f.volume.fsid());
        }
        change(settings -> settings.with(store(1, State.ACTIVE)).with(store(2, State.ACTIVE)), 1, 2);
    }

    private Path path(long id) {
        return directory.resolve("s" + id);
    }

    private KnownStore store(long id, State state) {
        return new KnownStore(id, "s" + id, path(id).toString(), state, 0, 0);
    }

    private void change(ArchiveSettings.Change change, long... reached) throws Exception {
        ArchiveSettings.change(f.volume, f.clock, change);
        for (long id : reached) {
            ArchiveSettings.copy(f.volume, ArchiveStore.open(path(id), 1));
        }
    }

    private StoreSet open(long named) throws Exception {
        StoreOpener opener =
                new StoreOpener(place -> ArchiveStore.open(Path.of(place), 1), f.realTime, StoreSet.TIMEOUT_NANOS);
        opener.openNamed(List.of(path(named).toString()), ArchiveSettings.NONE);
        return RestoreStores.open(opener, ArchiveSettings.NONE, false, 0, remarks::add);
    }

    @ParameterizedTest
    @ValueSource(longs = {1, 3})
    void theNewestSettingsWinWhicheverStoreIsNamed(long named) throws Exception {
        change(settings -> settings.with(store(3, State.ACTIVE)), 2, 3);
        change(settings -> settings.with(store(2, State.LOST)).with(Setting.KEEP_PAST, 7 * YEAR), 3);
        StoreSet stores = open(named);
        assertThat(stores.settings()).isEqualTo(ArchiveSettings.read(f.volume));
        assertThat(stores.all()).extracting(ArchiveStore::id).containsExactlyInAnyOrder(1L, 3L);
    }

    @Test
    void aNamedStoreThatWasGivenUpIsOnlyRead() throws Exception {
        change(settings -> settings.with(store(1, State.LOST)), 2);
        assertThat(open(1).settings().store(1).state()).isEqualTo(State.RETIRING);
        assertThat(remarks).singleElement().asString().contains("s1", "was lost");
    }

    @Test
    void aStoreIsFoundInItsNewPlace() throws Exception {
        change(settings -> settings.with(store(3, State.ACTIVE).withPlace("/gone")), 1);
        change(settings -> settings.with(store(3, State.ACTIVE)), 2);
        assertThat(open(1).requireAll().all()).hasSize(3);
    }

    @Test
    void theSettingsOfAnotherVolumeDoNotCount() throws Exception {
        change(_ -> ArchiveSettings.NONE.with(store(2, State.ACTIVE)).with(Setting.KEEP_PAST, 0L), 2);
        assertThat(open(1).settings().values()).isEmpty();
    }
}
