package org.scoutfs.archive.upkeep;

import static org.assertj.core.api.Assertions.assertThat;
import static org.scoutfs.archive.AgentFixture.bytes;

import java.nio.file.Files;
import java.nio.file.Path;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;
import org.scoutfs.archive.TestStores;

/** Files with holes within their parts, from the real engine into stores and from store to store. */
class ThinFilesTest {
    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void holesTakeNoRoom(boolean fromOtherStore, @TempDir Path dir) throws Exception {
        try (FixityFixture f = new FixityFixture(dir)) {
            f.cluster.run(() -> {
                long ino = f.create(bytes(1, 4096));
                f.write(ino, 5 << 20, bytes(2, 4096));
                f.truncate(ino, 12 << 20);
                if (fromOtherStore) {
                    assertThat(f.archive(f.plain)).isZero();
                    f.release(ino);
                }
                assertThat(f.archive(f.packed)).isZero();

                assertThat(Files.size(TestStores.path(
                                f.packed, f.record(ino, f.packed).location())))
                        .isLessThan(10_000);
                assertThat(f.verify(f.packed, false, ino).counts().copies()).isOne();
            });
        }
    }
}
