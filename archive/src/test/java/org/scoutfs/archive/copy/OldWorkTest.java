package org.scoutfs.archive.copy;

import static org.assertj.core.api.Assertions.assertThat;
import static org.scoutfs.archive.store.StoresFixture.A;
import static org.scoutfs.archive.store.StoresFixture.B;

import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.TreeSet;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.scoutfs.archive.rules.RuledVolume;
import org.scoutfs.archive.store.PackWriter;
import org.scoutfs.archive.store.StorePosition;
import org.scoutfs.archive.store.StoresFixture;

/** A new store, in which each object takes 20 seconds. */
class OldWorkTest {
    private static final int LARGE = PackWriter.FILE_BYTES + 1;

    @Test
    void newFilesAndThoseOnDiskGoBeforeReleasedOnesAlsoAfterARestart(@TempDir Path directory) throws Exception {
        try (StoresFixture f = new StoresFixture(directory)) {
            RuledVolume v = f.v;
            f.run(() -> {
                f.add(A);
                List<Long> released = new ArrayList<>();
                for (int i = 0; i < 24; i++) {
                    released.add(v.create("/old" + i, LARGE));
                }
                long onDisk = v.create("/on disk", 100);
                f.start();
                v.awaitCopies(onDisk, A);
                v.pause(5);
                v.stop();
                for (long ino : released) {
                    f.release(ino);
                }

                f.add(B);
                f.slow.put(B, 20L);
                f.start();
                v.awaitCopies(onDisk, A, B);
                v.awaitCopies(v.create("/new", 100), A, B);
                v.await("a position is saved", () -> f.store(B).position().lead() != null);
                v.stop();

                assertThat(v.copies(released.getLast())).containsExactly(A);

                long meanwhile = v.create("/meanwhile", 100);
                f.start();
                v.awaitCopies(meanwhile, A, B);
                assertThat(v.copies(released.getLast())).containsExactly(A);

                f.slow.clear();
                for (long ino : released) {
                    v.awaitCopies(ino, A, B);
                    assertThat(v.online(ino)).isZero();
                }
                v.pause(10);
                v.stop();
                assertThat(f.store(B).position().lead()).isNull();
            });
        }
    }

    @Test
    void theLatestFilesGoFirstAndThenTheOthersOnDisk(@TempDir Path directory) throws Exception {
        try (StoresFixture f = new StoresFixture(directory)) {
            RuledVolume v = f.v;
            f.run(() -> {
                f.add(A);
                long released = v.create("/released", LARGE);
                long onDisk = v.create("/on disk", LARGE);
                v.volume.sync();
                for (int i = 0; i < OldWork.RECENT_FILES; i++) {
                    v.create("/" + i, 0);
                }
                v.volume.sync();
                long latest = v.create("/latest", LARGE);
                f.start();
                v.awaitCopies(latest, A);
                v.pause(15);
                v.stop();
                f.release(released);

                f.add(B);
                f.slow.put(B, 3L);
                f.start();
                v.awaitCopies(latest, A, B);
                assertThat(v.copies(onDisk)).containsExactly(A);
                v.awaitCopies(onDisk, A, B);
                assertThat(v.copies(released)).containsExactly(A);
                v.awaitCopies(released, A, B);
                v.stop();
            });
        }
    }

    @Test
    void anEarlierReleaseReadsThePositionOfTheOldWork() {
        StorePosition position = new StorePosition(
                5,
                6,
                new TreeSet<>(Set.of(9L)),
                new StorePosition.Skipped(1, 2, 3),
                new StorePosition.Lead(70, 8, 70, -1));
        assertThat(position.text()).startsWith("5 6 skipped 1 2 3 ");
        assertThat(StorePosition.parse(position.text())).isEqualTo(position);
    }
}
