package org.scoutfs.archive.restore;

import static org.assertj.core.api.Assertions.assertThat;

import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.scoutfs.archive.AgentFixture;
import org.scoutfs.archive.store.ArchiveStore;
import org.scoutfs.catalog.CatalogInode;
import org.scoutfs.format.InodeItem;

class StoredVersionsTest {
    @TempDir
    private Path dir;

    @Test
    void aFileThatWasEmptiedStaysEmpty() throws Exception {
        AgentFixture f = new AgentFixture(dir, true);
        long ino = f.volume.create(AgentFixture.bytes(1, 5000));
        f.archiver().pass(false);
        try (ArchiveStore store = f.store()) {
            String record = f.record(ino).text();
            InodeItem item = new InodeItem();
            CatalogInode inode = new CatalogInode(
                    item,
                    List.of(new CatalogInode.Xattr(
                            store.recordName().getBytes(StandardCharsets.UTF_8),
                            record.getBytes(StandardCharsets.UTF_8))),
                    null,
                    null);
            StoredVersions versions = new StoredVersions(List.of(store));
            // being written: what the store has is older
            item.setSize(1);
            assertThat(versions.of(ino, inode)).isNull();
        }
    }
}
