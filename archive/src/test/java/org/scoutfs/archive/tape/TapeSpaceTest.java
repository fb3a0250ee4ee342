package org.scoutfs.archive.tape;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.scoutfs.archive.tape.TapeFixture.MIB;
import static org.scoutfs.archive.volume.EmbeddedVolume.CALLER;

import java.lang.foreign.MemorySegment;
import java.nio.file.Path;
import java.util.Arrays;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.scoutfs.archive.AgentCount;
import org.scoutfs.archive.AgentFixture;
import org.scoutfs.archive.space.ReleasePolicy;
import org.scoutfs.archive.store.ArchiveSettings;
import org.scoutfs.archive.store.Setting;
import org.scoutfs.archive.volume.Volume;
import org.scoutfs.archive.volume.VolumeFile;
import org.scoutfs.archive.volume.VolumeIndexes;
import org.scoutfs.bulk.AttributeChange;
import org.scoutfs.error.Errno;
import org.scoutfs.error.FsException;
import org.scoutfs.format.IndexMark;
import org.scoutfs.format.SpaceOffer;
import org.scoutfs.fs.Modes;
import org.scoutfs.fs.OpenFile;
import org.scoutfs.mount.Cluster;
import org.scoutfs.tape.cartridge.Limits;
import org.scoutfs.tape.sim.Timing;
import org.scoutfs.vfs.Vfs;

/** A volume whose only store is on tape holds more than its data device. */
@Tag("slow")
class TapeSpaceTest {
    private static final int DEVICE_BYTES = 96 * MIB;

    @Test
    void aFileThatWasSmallWhenItBeganToWaitStartsABatchAboveTheHighWatermark(@TempDir Path directory) throws Exception {
        TapeFixture f = new TapeFixture(directory, Timing.LTO9, 1, Cluster.withFsid(1, 1, 7, DEVICE_BYTES));
        f.policy = new ReleasePolicy(-1, 5, 2, 0);
        f.waitSeconds = 3600;
        f.run(() -> {
            f.addStore("A", 2, 1024L * MIB, new Limits(4 * MIB, 8 * MIB, 12 * MIB, 1024L * MIB, 8));
            f.start(0);
            long growing = f.create("growing", 1);
            f.pause(30);
            OpenFile file = f.vfs.open(CALLER, growing, Modes.O_WRONLY);
            for (int at = 0; at < 8 * MIB; at += MIB) {
                f.vfs.write(file, at, MemorySegment.ofArray(AgentFixture.bytes(at, MIB)), false);
            }
            f.vfs.release(file);

            f.pause(600);

            assertThat(f.facts(growing).stat().onlineBlocks()).isZero();
        });
    }

    @Test
    void aWriterFailsWithTheRemedyIfOneCopyIsNotEnough(@TempDir Path directory) throws Exception {
        TapeFixture f = new TapeFixture(directory, Timing.LTO9, 1, Cluster.withFsid(1, 1, 7, DEVICE_BYTES));
        f.policy = new ReleasePolicy(-1, 85, 75, 0);
        f.run(() -> {
            ArchiveSettings.change(f.volume, f.host.clock(), settings -> settings.with(Setting.MIN_COPIES, 2L));
            f.addDirectoryStore("disk");
            f.start(0);
            f.create("first", 1);
            f.pause(30);
            OpenFile ballast = f.vfs.open(CALLER, f.create("ballast", 1), Modes.O_WRONLY);
            f.vfs.fallocate(ballast, Vfs.FALLOC_KEEP_SIZE, 0, 70 * MIB);
            f.vfs.release(ballast);

            assertThatThrownBy(() -> f.create("more", 30 * MIB))
                    .isInstanceOfSatisfying(
                            FsException.class, e -> assertThat(e.errno()).isEqualTo(Errno.ENOSPC));
            assertThat(f.volume.rootMarks(SpaceOffer.NAME).get(SpaceOffer.NAME)).contains("--min-copies 1");
        });
    }

    @Test
    void writersWaitForBatchesAndAFileLargerThanTheFreeSpaceIsReadOnAnotherHost(@TempDir Path directory)
            throws Exception {
        TapeFixture f = new TapeFixture(directory, Timing.LTO9, 1, Cluster.withFsid(1, 1, 7, DEVICE_BYTES));
        f.policy = new ReleasePolicy(-1, 85, 75, 0);
        f.run(() -> {
            // No batch ever fills.
            f.addStore("A", 2, 1024L * MIB, new Limits(4 * MIB, 8 * MIB, 12 * MIB, 1024L * MIB, 8));
            f.start(0);
            f.start(1);
            f.pause(10);
            long large = f.create("large", 48 * MIB);
            long pinned = f.create("pinned", 1);
            f.indexes()
                    .change(
                            List.of(AttributeChange.add(
                                    pinned, new IndexMark(IndexMark.Kind.PIN, IndexMark.MAX_NUMBER, 0))),
                            VolumeIndexes.Failed.THROW);
            OpenFile ballast = f.vfs.open(CALLER, pinned, Modes.O_WRONLY);
            f.vfs.fallocate(ballast, Vfs.FALLOC_KEEP_SIZE, 0, 56 * MIB);
            f.vfs.release(ballast);
            assertThat(f.facts(large).stat().onlineBlocks()).isZero();

            byte[] whole = new byte[48 * MIB];
            try (VolumeFile _ = f.volume(1).open(large, Volume.Access.READ)) {
                OpenFile file = f.nodes.get(1).vfs().open(CALLER, large, 0);
                for (int at = 0; at < whole.length; at += MIB) {
                    f.nodes
                            .get(1)
                            .vfs()
                            .read(file, at, MemorySegment.ofArray(whole).asSlice(at, MIB));
                }
                f.nodes.get(1).vfs().release(file);
            }

            assertThat(Arrays.equals(whole, f.contents(large))).isTrue();
            assertThat(f.log.get(AgentCount.BYTES_STAGED)).isLessThan(whole.length * 3L / 2);
            f.await("the requests end", () -> !f.hasRequests());
        });
    }
}
