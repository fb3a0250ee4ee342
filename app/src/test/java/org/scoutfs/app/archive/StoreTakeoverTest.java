package org.scoutfs.app.archive;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.nio.file.Path;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.scoutfs.archive.backend.ObjectStorage;
import org.scoutfs.archive.catalog.CatalogState;
import org.scoutfs.archive.past.WrittenStates;
import org.scoutfs.archive.store.ArchiveStore;
import org.scoutfs.host.Host;

/** A volume that shows itself alive only while a restore runs keeps all its stores. */
class StoreTakeoverTest {
    @TempDir
    private Path dir;

    @Test
    void checksAgainBeforeItGives() throws Exception {
        WrittenStates states = new WrittenStates(dir.resolve("one"), dir.resolve("two"));
        CatalogState state = states.publish();
        long owner = states.stores.getFirst().fsid();
        try (Host host = Host.system()) {
            StoreTakeover takeover = new StoreTakeover(host, states.stores);
            try (ObjectStorage.Held _ = states.stores.getLast().tryLock()) {
                assertThatThrownBy(() -> takeover.give(state, owner + 1, _ -> {}))
                        .hasMessageContaining("an agent archives into");
            }
            states.publish();
            assertThatThrownBy(() -> takeover.give(state, owner + 1, _ -> {})).hasMessageContaining("meanwhile");
        }
        assertThat(ArchiveStore.open(dir.resolve("one"), 1).fsid()).isEqualTo(owner);
    }
}
