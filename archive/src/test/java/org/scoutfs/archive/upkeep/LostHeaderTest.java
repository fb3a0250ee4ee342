package org.scoutfs.archive.upkeep;

import static org.assertj.core.api.Assertions.assertThat;

import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.scoutfs.archive.backend.DirectoryStorage;
import org.scoutfs.archive.backend.ObjectStorage;
import org.scoutfs.archive.catalog.HistoryId;
import org.scoutfs.archive.past.Handover;
import org.scoutfs.archive.store.ArchiveStore;
import org.scoutfs.archive.store.HeaderKeeper;

/** Only a place that proves to be the store gets its header back. */
class LostHeaderTest {
    private PruneFixture f;
    private String header;

    @BeforeEach
    void make(@TempDir Path dir) throws Exception {
        f = new PruneFixture(dir, 4);
        f.archived(100);
        header = Files.readString(f.path("store"));
    }

    private boolean repair(ObjectStorage place) throws Exception {
        return HeaderKeeper.repair(f.volume, f.store.id(), place, _ -> place);
    }

    @Test
    void aMissingOrEmptyHeaderComesBack() throws Exception {
        Files.delete(f.path("store"));
        assertThat(repair(f.storage)).isTrue();
        Files.write(f.path("store"), new byte[0]);
        assertThat(repair(f.storage)).isTrue();
        assertThat(f.path("store")).hasContent(header);
    }

    @Test
    void theHeaderOfALaterReleaseStays() throws Exception {
        Files.writeString(f.path("store"), header.replace("archive " + ArchiveStore.VERSION, "archive 99"));
        assertThat(repair(f.storage)).isFalse();
    }

    @Test
    void anEmptyMountPointGetsNone(@TempDir Path empty) throws Exception {
        assertThat(repair(new DirectoryStorage(empty, 1))).isFalse();
        assertThat(empty).isEmptyDirectory();
    }

    @Test
    void aStoreThatWasGivenAwayIsNotTakenBack() throws Exception {
        f.publish();
        Handover.giveToRestored(f.agent.host, f.store, f.catalog.latest(), new HistoryId(1L << 60, 0), List.of(), 99);
        Files.delete(f.path("store"));
        assertThat(repair(f.storage)).isFalse();
    }
}
