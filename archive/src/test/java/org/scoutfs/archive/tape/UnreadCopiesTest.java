package org.scoutfs.archive.tape;

import static org.assertj.core.api.Assertions.assertThat;
import static org.scoutfs.archive.tape.TapeFixture.MIB;
import static org.scoutfs.archive.tape.TapeFixture.SMALL;

import java.nio.file.Path;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;
import org.scoutfs.archive.space.ReleasePolicy;
import org.scoutfs.archive.space.Releaser.Outcome;
import org.scoutfs.tape.sim.Timing;

/** A copy on tape that was never read back is never the only one. */
class UnreadCopiesTest {
    @TempDir
    private Path directory;

    @ParameterizedTest
    @ValueSource(ints = {1, 2})
    void unreadCopiesAllowNoRelease(int stores) throws Exception {
        TapeFixture f = new TapeFixture(directory, Timing.LTO9, 2);
        f.run(() -> {
            for (int i = 0; i < stores; i++) {
                f.addStore(i == 0 ? "A" : "B", 1, 64L * MIB, SMALL);
            }
            long ino = f.create("file", 1000);
            f.archive();

            assertThat(f.tryReleaseAsItIs(ino)).isEqualTo(Outcome.NOT_READ_BACK);
            assertThat(f.lines.toString())
                    .contains("'scoutfs archive verify --cartridge "
                            + f.origin(ino, 0).barcode() + "'");
        });
    }

    @Test
    void anUnreadCopyCountsBesideAnotherKind() throws Exception {
        TapeFixture f = new TapeFixture(directory, Timing.LTO9, 1);
        f.run(() -> {
            f.addStore("A", 1, 64L * MIB, SMALL);
            f.addDirectoryStore("disk");
            long ino = f.create("file", 1000);
            f.archive();

            assertThat(f.tryReleaseAsItIs(ino)).isEqualTo(Outcome.RELEASED);
        });
    }

    @Test
    void theAgentReadsBackWhatItReleasesAndNoLaterCopyCountsAsRead() throws Exception {
        TapeFixture f = new TapeFixture(directory, Timing.LTO9, 1);
        f.policy = new ReleasePolicy(0, 101, 101, 0);
        f.run(() -> {
            f.addStore("A", 1, 64L * MIB, SMALL);
            long first = f.create("first", 1000);
            f.start(0);
            f.await("the release", () -> f.facts(first).stat().onlineBlocks() == 0);
            // The agent would abandon a drive that is still writing the catalog.
            f.pause(3600);
            f.stopAgents();

            long later = f.create("later", 1000);
            f.policy = ReleasePolicy.NEVER;
            f.archive();

            assertThat(f.tryReleaseAsItIs(later)).isEqualTo(Outcome.NOT_READ_BACK);
        });
    }

    @Test
    void aCopyThatTheDriveHasOnlyConfirmedIsFoundBad() throws Exception {
        TapeFixture f = new TapeFixture(directory, Timing.LTO9, 2);
        f.run(() -> {
            f.addStore("A", 1, 64L * MIB, SMALL);
            long ino = f.create("file", MIB);
            f.archive();
            TapePiece piece = TapeStores.data(f.stores().getFirst())
                    .pieces(f.origin(ino, 0))
                    .getFirst();
            f.cartridges.get("A0").corrupt(piece.archive().position() + 2, 100);
            f.policy = new ReleasePolicy(0, 101, 101, 0);
            f.start(0);

            f.await("the refusal", () -> f.lines.toString().contains("it is suspect"));
            assertThat(f.facts(ino).stat().onlineBlocks()).isPositive();
        });
    }
}
