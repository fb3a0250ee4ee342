package org.scoutfs.check;

import static java.nio.charset.StandardCharsets.US_ASCII;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.scoutfs.format.VolumeLayout.ROOT_INO;

import java.nio.file.Path;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.scoutfs.device.MemoryDevice;
import org.scoutfs.error.Errno;
import org.scoutfs.error.FsException;
import org.scoutfs.format.Hashes;
import org.scoutfs.format.InodeItem;
import org.scoutfs.format.Key;
import org.scoutfs.format.Keys;
import org.scoutfs.format.RepairMark;
import org.scoutfs.host.Host;
import org.scoutfs.mount.Mount;
import org.scoutfs.repair.RepairPlan;
import org.scoutfs.repair.UndoFile;

/** A repair that changes files leaves a new mark on the root directory. */
class RepairMarkTest {
    private static final int PORT = 26193;
    private static final byte[] NAME = SmallVolume.name(RepairMark.NAME);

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

    private static void wrongLinkCount(EditedVolume volume) throws FsException {
        InodeItem inode = volume.inode(sound.file());
        inode.setNlink(7);
        volume.put(sound.file(), inode);
    }

    private RepairPlan repair(SmallVolume volume, String undoFile) throws Exception {
        RepairPlan plan =
                RepairPlan.make(host, volume.meta(), volume.data(), CheckLimits.standard(), CheckProgress.NONE);
        assertThat(plan.repairs()).isNotEmpty();
        plan.apply(dir.resolve(undoFile));
        assertThat(volume.check(host).problems()).isEqualTo(plan.left().problems());
        return plan;
    }

    private void repairWhole(SmallVolume volume, String undoFile) throws Exception {
        RepairPlan plan = repair(volume, undoFile);
        assertThat(plan.left().problems()).isEmpty();
        assertThat(plan.markFailure()).isEmpty();
    }

    private static String mark(SmallVolume volume) throws Exception {
        try (Mount mount = volume.copy().mount(host)) {
            return new String(mount.vfs().getxattr(SmallVolume.ROOT, ROOT_INO, NAME), US_ASCII);
        }
    }

    @Test
    void eachRepairLeavesAnotherMarkAndUndoTakesItBack() throws Exception {
        SoundVolume once = sound.changed(host, RepairMarkTest::wrongLinkCount);
        repairWhole(once.volume(), "first");
        SoundVolume twice = once.changed(host, RepairMarkTest::wrongLinkCount);
        MemoryDevice before = twice.volume().meta().copy("before");
        repairWhole(twice.volume(), "second");

        String first = mark(once.volume());
        assertThat(first).matches("[0-9a-f]{16}");
        assertThat(mark(twice.volume())).matches("[0-9a-f]{16}").isNotEqualTo(first);
        UndoFile.open(dir.resolve("second")).undo(twice.volume().meta());
        assertThat(twice.volume().meta().hasSameContents(before)).isTrue();
    }

    @Test
    void replacesALongValueInALogTree() throws Exception {
        SmallVolume fresh = SmallVolume.create(64L << 30, 64L << 30, 0x98, PORT + 1);
        try (Mount mount = fresh.mount(host)) {
            mount.vfs().setxattr(SmallVolume.ROOT, ROOT_INO, NAME, new byte[3000], 0, false);
        }
        try (EditedVolume edited = new EditedVolume(fresh.meta(), host)) {
            edited.put(Keys.orphan(100_000), new byte[0]);
            edited.commit();
        }
        repairWhole(fresh, "undo");
        assertThat(mark(fresh)).matches("[0-9a-f]{16}");
    }

    @Test
    void repairsAnEarlierMarkBeforeItReplacesIt() throws Exception {
        SoundVolume once = sound.changed(host, RepairMarkTest::wrongLinkCount);
        repairWhole(once.volume(), "first");
        SoundVolume broken = once.changed(host, volume -> {
            wrongLinkCount(volume);
            long id = volume.inode(ROOT_INO).nextXattrId() - 1;
            Key key = Keys.xattr(ROOT_INO, Hashes.xattrNameHash(NAME), id, 0);
            volume.put(Keys.xattr(ROOT_INO, key.second() ^ 1, id, 0), volume.value(key));
            volume.delete(key);
        });
        repairWhole(broken.volume(), "second");
        assertThat(mark(broken.volume())).isNotEqualTo(mark(once.volume()));
    }

    @Test
    void repairOfFreeSpaceLeavesNoMark() throws Exception {
        SoundVolume broken = sound.changed(host, volume -> volume.allocator.allocate());
        repairWhole(broken.volume(), "undo");
        assertThatThrownBy(() -> mark(broken.volume()))
                .isInstanceOfSatisfying(
                        FsException.class, e -> assertThat(e.errno()).isEqualTo(Errno.ENODATA));
    }

    @Test
    void repairsWithoutAMarkIfTheRootIsMissingAndSaysSo() throws Exception {
        SoundVolume broken = sound.changed(host, volume -> {
            volume.delete(Keys.inode(ROOT_INO));
            volume.put(Keys.orphan(sound.file()), new byte[0]);
        });
        assertThat(repair(broken.volume(), "undo").markFailure()).contains("root directory");
    }
}
