package org.scoutfs.archive.agent;

import static org.assertj.core.api.Assertions.assertThat;

import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.concurrent.Callable;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.scoutfs.archive.catalog.Catalog;
import org.scoutfs.archive.catalog.CatalogLookup;
import org.scoutfs.archive.rules.RuledVolume;
import org.scoutfs.archive.space.ReleasePolicy;
import org.scoutfs.archive.store.ArchiveStore;
import org.scoutfs.format.IndexMark;

/** Storing changes a file once, so the catalog that is written with its copies stays current. */
class SingleChangeTest {
    private static final ReleasePolicy NEVER = new ReleasePolicy(-1, 101, 101, 0);

    @Test
    void noFileChangesAfterTheStateThatHasItsCopies(@TempDir Path directory) throws Exception {
        try (RuledVolume v = new RuledVolume(directory)) {
            Callable<Boolean> test = () -> {
                List<Long> inos = new ArrayList<>();
                for (int i = 0; i < 20; i++) {
                    inos.add(v.create("/d/" + i, i == 0 ? 2 << 20 : 100));
                }
                v.vfs.syncfs();
                assertThat(v.agent(NEVER, v.stores, true, false).run()).isTrue();
                for (ArchiveStore store : v.stores) {
                    Catalog catalog = new Catalog(store.storage());
                    CatalogLookup state = catalog.lookup(Objects.requireNonNull(catalog.latest()));
                    for (long ino : inos) {
                        assertThat(v.copies(ino)).hasSize(2);
                        assertThat(v.facts(ino).marks(IndexMark.Kind.ONLINE)).hasSize(1);
                        assertThat(v.facts(ino).metaSeq())
                                .isEqualTo(Objects.requireNonNull(state.inode(ino))
                                        .item()
                                        .metaSeq());
                    }
                }
                return true;
            };
            v.cluster.together(List.of(test), 3600);
        }
    }
}
