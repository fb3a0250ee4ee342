package org.scoutfs.archive.agent;

import static org.assertj.core.api.Assertions.assertThat;
import static org.scoutfs.archive.store.StoresFixture.A;

import java.nio.file.Files;
import java.nio.file.Path;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.scoutfs.archive.backend.ObjectStorage;
import org.scoutfs.archive.store.ArchiveStore;
import org.scoutfs.archive.store.StoresFixture;

@Tag("slow")
class StoreVersionTest {
    @Test
    void anAgentRaisesTheVersionEvenWhileAnotherProcessHasTheStore(@TempDir Path directory) throws Exception {
        try (StoresFixture f = new StoresFixture(directory)) {
            f.run(() -> {
                Files.writeString(
                        f.path(A).resolve("store"),
                        "scoutfs-archive 4 id=%016x fsid=%016x\n".formatted(A, f.v.volume.fsid()));
                f.add(A);
                try (ObjectStorage.Held held = f.store(A).tryLock()) {
                    assertThat(held).isNotNull();
                    assertThat(f.store(A).version()).isEqualTo(4);

                    f.start();

                    f.v.await(
                            "the version", () -> ArchiveStore.open(f.path(A), 1).version() == ArchiveStore.VERSION);
                }
                f.v.awaitCopies(f.v.create("/file", 100), A);
            });
        }
    }
}
