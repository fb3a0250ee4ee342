package org.scoutfs.check;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.lang.foreign.MemorySegment;
import java.util.Arrays;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.scoutfs.error.Errno;
import org.scoutfs.error.FsException;
import org.scoutfs.fs.Modes;
import org.scoutfs.fs.OpenFile;
import org.scoutfs.fs.StatfsResult;
import org.scoutfs.host.Host;
import org.scoutfs.mount.Mount;
import org.scoutfs.vfs.Vfs;

/** A full device gives ENOSPC; what is there stays readable, deleting makes room, and the volume is sound all along. */
@Tag("slow")
class FullVolumeTest {
    private static final int PORT = 26160;
    private static final int CHUNK = 256 << 10;
    private static final int REFUSALS = 500;
    /** No whole number of them fits into what is free. */
    private static final int LARGE_WRITE = 3 << 20;

    private static final long DATA_BYTES = 128L << 20;

    /** The least that a volume may have; only blocks that were written take memory. */
    private static final long META_BYTES = 64L << 30;

    @Test
    @Timeout(180)
    void aFullDataDeviceRefusesUntilSomethingIsDeleted() throws Exception {
        try (Host host = Host.system()) {
            SmallVolume volume = SmallVolume.create(META_BYTES, DATA_BYTES, 0x55667788L, PORT);
            int fits;
            try (Mount mount = volume.mount(host)) {
                Vfs vfs = mount.vfs();
                long dir = SmallVolume.mkdir(vfs, "full");
                fits = fill(vfs, dir, "a");
                assertThat((long) fits * CHUNK).isGreaterThan(DATA_BYTES / 2);
                assertThatThrownBy(() -> writeFile(vfs, dir, "more", 0))
                        .isInstanceOfSatisfying(
                                FsException.class, e -> assertThat(e.errno()).isEqualTo(Errno.ENOSPC));
                // Names and attributes need no data blocks.
                SmallVolume.mkdir(vfs, "still");
                verify(vfs, dir, "a", 0, fits);
                vfs.syncfs();
                refusesWithoutCommits(mount, dir);
                assertThat(vfs.statfs().availableBlocks()).isZero();
                assertThat(vfs.statfs().freeBlocks()).isPositive();
                for (int i = 0; i < fits / 2; i++) {
                    remove(vfs, dir, "a" + i);
                }
                // Not committed yet, and nobody waits for that; who deletes until there is room must see at once what
                // it has won.
                long won = fits / 2 * (long) CHUNK / StatfsResult.BLOCK_SIZE;
                assertThat(vfs.statfs().availableBlocks()).isGreaterThanOrEqualTo(won);
                writeFile(vfs, dir, "room", 1);
                assertThat(vfs.statfs().availableBlocks()).isLessThan(won);
                verify(vfs, dir, "a", fits / 2, fits);
            }
            assertThat(volume.check(host).problems()).isEmpty();
            try (Mount mount = volume.mount(host)) {
                long dir = mount.vfs()
                        .lookup(SmallVolume.ROOT, 1, SmallVolume.name("full"))
                        .ino();
                verify(mount.vfs(), dir, "a", fits / 2, fits);
            }
        }
    }

    /**
     * A write whose first blocks are the last free ones takes the others from what was deleted: programs take a short
     * write for a full volume.
     */
    @Test
    @Timeout(180)
    void writesAreWholeWhileDeletedSpaceIsLeft() throws Exception {
        try (Host host = Host.system()) {
            SmallVolume volume = SmallVolume.create(META_BYTES, DATA_BYTES, 0x55667789L, PORT);
            try (Mount mount = volume.mount(host)) {
                Vfs vfs = mount.vfs();
                long dir = SmallVolume.mkdir(vfs, "again");
                for (int round = 0; round < 4; round++) {
                    long ino = SmallVolume.write(vfs, dir, "most", new byte[0]);
                    OpenFile file = vfs.open(SmallVolume.ROOT, ino, Modes.O_WRONLY);
                    for (long offset = 0; offset < DATA_BYTES * 3 / 4; offset += LARGE_WRITE) {
                        assertThat(vfs.write(file, offset, MemorySegment.ofArray(new byte[LARGE_WRITE]), false))
                                .as("bytes written at %d in round %d", offset, round)
                                .isEqualTo(LARGE_WRITE);
                    }
                    vfs.release(file);
                    remove(vfs, dir, "most");
                }
            }
            assertThat(volume.check(host).problems()).isEmpty();
        }
    }

    private static void refusesWithoutCommits(Mount mount, long dir) throws FsException {
        long ino = SmallVolume.write(mount.vfs(), dir, "refused", new byte[0]);
        OpenFile file = mount.vfs().open(SmallVolume.ROOT, ino, Modes.O_WRONLY);
        long commits = commits(mount);
        for (int i = 0; i < REFUSALS; i++) {
            assertThatThrownBy(() -> mount.vfs().write(file, 0, MemorySegment.ofArray(contents(1)), false))
                    .isInstanceOfSatisfying(
                            FsException.class, e -> assertThat(e.errno()).isEqualTo(Errno.ENOSPC));
        }
        assertThat(commits(mount) - commits).isLessThan(REFUSALS / 10);
        mount.vfs().release(file);
        remove(mount.vfs(), dir, "refused");
    }

    private static long commits(Mount mount) {
        return mount.counters().get("trans_commit_written").get();
    }

    private static int fill(Vfs vfs, long dir, String prefix) throws FsException {
        for (int i = 0; ; i++) {
            try {
                writeFile(vfs, dir, prefix + i, i);
            } catch (FsException e) {
                assertThat(e.errno()).isEqualTo(Errno.ENOSPC);
                remove(vfs, dir, prefix + i);
                return i;
            }
        }
    }

    private static void writeFile(Vfs vfs, long dir, String name, int seed) throws FsException {
        vfs.forget(SmallVolume.write(vfs, dir, name, contents(seed)), 1);
        if (seed % 32 == 0) {
            vfs.syncfs();
        }
    }

    /**
     * A name whose lookups, also that of a creation that failed later, are all forgotten: only then the blocks are
     * free.
     */
    private static void remove(Vfs vfs, long dir, String name) throws FsException {
        long ino = vfs.lookup(SmallVolume.ROOT, dir, SmallVolume.name(name)).ino();
        vfs.unlink(SmallVolume.ROOT, dir, SmallVolume.name(name));
        vfs.forget(ino, 3);
    }

    private static void verify(Vfs vfs, long dir, String prefix, int from, int to) throws FsException {
        for (int i = from; i < to; i++) {
            assertThat(SmallVolume.read(vfs, dir, prefix + i)).isEqualTo(contents(i));
        }
    }

    private static byte[] contents(int file) {
        byte[] bytes = new byte[CHUNK];
        Arrays.fill(bytes, (byte) (file + 1));
        return bytes;
    }
}
