package org.scoutfs.check;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.lang.foreign.MemorySegment;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Arrays;
import java.util.List;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.scoutfs.device.MemoryDevice;
import org.scoutfs.format.Keys;
import org.scoutfs.format.VolumeLayout;
import org.scoutfs.host.Host;
import org.scoutfs.repair.RepairPlan;
import org.scoutfs.repair.UndoFile;

/** A repair that was cut short, wherever, is taken back byte by byte, or finished by another one. */
@Tag("slow")
class RepairUndoTest {
    private static final int PORT = 26185;

    private static Host host;
    private static SoundVolume sound;

    @TempDir
    private Path dir;

    @BeforeAll
    static void create() throws Exception {
        host = Host.system();
        sound = SoundVolume.create(host, PORT);
    }

    @AfterAll
    static void close() {
        host.close();
    }

    private static RepairPlan plan(SmallVolume volume) throws Exception {
        return RepairPlan.make(host, volume.meta(), volume.data(), CheckLimits.standard(), CheckProgress.NONE);
    }

    private static SmallVolume broken() throws Exception {
        return sound.changed(host, volume -> {
                    volume.put(Keys.orphan(sound.file()), new byte[0]);
                    volume.deleteEntry(sound.dir(), volume.entry(sound.dir(), 5));
                    volume.superBlock.setInodeCount(volume.superBlock.inodeCount() + 5);
                })
                .volume();
    }

    @Test
    void undoesWhatWasCutShortAtAnyWrite() throws Exception {
        SmallVolume broken = broken();
        List<String> found = broken.check(host).problems();
        MemoryDevice before = broken.meta().copy("before");
        boolean whole = false;
        int cuts = 0;
        for (int writes = 0; !whole; writes = writes == 0 ? 1 : writes * 2, cuts++) {
            whole = cutAfter(writes, broken, before, found);
        }
        assertThat(cuts).isGreaterThan(5);
    }

    /** Returns whether nothing was cut. */
    private boolean cutAfter(int writes, SmallVolume broken, MemoryDevice before, List<String> found) throws Exception {
        CutDevice device = new CutDevice(broken.meta(), writes);
        Path undo = dir.resolve("undo" + writes);
        boolean whole = true;
        try {
            RepairPlan.make(host, device, broken.data(), CheckLimits.standard(), CheckProgress.NONE)
                    .apply(undo);
        } catch (CutDevice.Cut e) {
            whole = false;
            assertThat(broken.check(host).problems()).isEqualTo(found);
        }
        UndoFile.open(undo).undo(broken.meta());
        assertThat(broken.meta().hasSameContents(before)).isTrue();
        return whole;
    }

    /** A list of free blocks is changed in place, before the super block says how long it is. */
    @Test
    void finishesWhatWasCutShort() throws Exception {
        long used = sound.volume().superBlock().fsRoot().ref().blkno();
        SmallVolume broken =
                sound.changed(host, volume -> volume.allocator.free(used)).volume();
        MemoryDevice before = broken.meta().copy("before");
        CutDevice device = new CutDevice(broken.meta(), 1);
        RepairPlan cut = RepairPlan.make(host, device, broken.data(), CheckLimits.standard(), CheckProgress.NONE);
        assertThatThrownBy(() -> cut.apply(dir.resolve("first"))).isInstanceOf(CutDevice.Cut.class);
        assertThat(broken.meta().hasSameContents(before)).isFalse();

        plan(broken).apply(dir.resolve("second"));
        assertThat(broken.check(host).problems()).isEmpty();
        UndoFile.open(dir.resolve("second")).undo(broken.meta());
        UndoFile.open(dir.resolve("first")).undo(broken.meta());
        assertThat(broken.meta().hasSameContents(before)).isTrue();
    }

    @Test
    void refusesUndoFilesThatAreNotWhole() throws Exception {
        SmallVolume broken = broken();
        Path undo = dir.resolve("undo");
        plan(broken).apply(undo);
        MemoryDevice mended = broken.meta().copy("mended");
        byte[] whole = Files.readAllBytes(undo);
        byte[] changed = whole.clone();
        changed[5000] ^= 1;
        for (byte[] bytes :
                List.of(new byte[0], Arrays.copyOf(whole, 20), Arrays.copyOf(whole, whole.length - 1), changed)) {
            Files.write(undo, bytes);
            assertThatThrownBy(() -> UndoFile.open(undo)).hasMessageContaining("is not whole");
        }
        assertThat(broken.meta().hasSameContents(mended)).isTrue();
    }

    @Test
    void undoesATornSuperBlock() throws Exception {
        SmallVolume broken = broken();
        MemoryDevice before = broken.meta().copy("before");
        Path undo = dir.resolve("undo");
        plan(broken).apply(undo);
        MemorySegment torn = MemorySegment.ofArray(new byte[VolumeLayout.SMALL_BLOCK_SIZE]);
        MemorySegment old = MemorySegment.ofArray(new byte[VolumeLayout.SMALL_BLOCK_SIZE]);
        broken.meta().read(VolumeLayout.SUPER_OFFSET, torn);
        before.read(VolumeLayout.SUPER_OFFSET, old);
        MemorySegment.copy(old, 512, torn, 512, 512);
        broken.meta().write(VolumeLayout.SUPER_OFFSET, torn);
        assertThat(broken.check(host).isClean()).isFalse();

        UndoFile file = UndoFile.open(undo);
        assertThat(file.superBlock().fsid()).isEqualTo(0x99);
        file.undo(broken.meta());
        assertThat(broken.meta().hasSameContents(before)).isTrue();
    }
}
