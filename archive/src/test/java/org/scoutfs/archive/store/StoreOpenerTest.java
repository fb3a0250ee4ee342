package org.scoutfs.archive.store;

import static org.assertj.core.api.Assertions.assertThat;

import java.nio.file.Path;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import org.scoutfs.archive.TestStores;
import org.scoutfs.archive.backend.DirectoryStorage;
import org.scoutfs.host.Host;

@Timeout(30)
class StoreOpenerTest {
    @Test
    void aStoreThatOpensTooLateIsClosed(@TempDir Path dir) throws Exception {
        TestStores.createPacked(dir.resolve("fast"), 1, 1);
        TestStores.createPacked(dir.resolve("slow"), 2, 1);
        CompletableFuture<Boolean> answers = new CompletableFuture<>();
        CompletableFuture<String> closed = new CompletableFuture<>();
        StoreOpener.Places places = place -> {
            boolean _ = place.equals("fast") || answers.join();
            return ArchiveStore.open(
                    new ForwardingStorage(new DirectoryStorage(dir.resolve(place), 1)) {
                        @Override
                        public void close() {
                            closed.complete(place);
                        }
                    },
                    1);
        };
        try (Host host = Host.system()) {
            StoreOpener opener =
                    new StoreOpener(places, host, 0).openNamed(List.of("fast", "slow"), ArchiveSettings.NONE);
            assertThat(opener.opened()).extracting(ArchiveStore::id).containsExactly(1L);
            assertThat(opener.missing()).extracting(StoreSet.Missing::place).containsExactly("slow");
            answers.complete(true);
            assertThat(closed.get()).isEqualTo("slow");
        }
    }
}
