package org.scoutfs.check;

import static org.assertj.core.api.Assertions.assertThat;

import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.SplittableRandom;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.scoutfs.btree.BtreeReader;
import org.scoutfs.device.MemoryDevice;
import org.scoutfs.device.Seeds;
import org.scoutfs.format.Key;
import org.scoutfs.host.Host;
import org.scoutfs.repair.RepairPlan;
import org.scoutfs.repair.UndoFile;

/** Whatever items are missing, a repair does what its plan says, makes nothing worse, and can be taken back. */
@Tag("slow")
class RepairOfRandomDamageTest {
    private static final int PORT = 26190;
    private static final int ROUNDS = 10;

    @Test
    void doesWhatItsPlanSays(@TempDir Path dir) throws Exception {
        long seed = Seeds.next("RepairOfRandomDamageTest.doesWhatItsPlanSays");
        SplittableRandom random = new SplittableRandom(seed);
        int mended = 0;
        try (Host host = Host.system()) {
            SoundVolume sound = SoundVolume.create(host, PORT);
            for (int round = 0; round < ROUNDS; round++) {
                List<Key> gone = new ArrayList<>();
                SmallVolume volume = sound.changed(host, edited -> {
                            List<Key> keys = new ArrayList<>();
                            new BtreeReader(edited.cache)
                                    .forEach(
                                            edited.fs.root(),
                                            Key.ZERO,
                                            Key.MAX,
                                            (key, seq, flags, block, off, len) -> keys.add(key));
                            for (int i = random.nextInt(1, 4); i > 0; i--) {
                                Key key = keys.remove(random.nextInt(keys.size()));
                                gone.add(key);
                                edited.delete(key);
                            }
                        })
                        .volume();
                String what = "round " + round + " without " + gone;
                MemoryDevice before = volume.meta().copy("before");
                long problems = volume.check(host).problemCount();
                RepairPlan plan =
                        RepairPlan.make(host, volume.meta(), volume.data(), CheckLimits.standard(), CheckProgress.NONE);
                assertThat(plan.obstacle()).as(what).isEmpty();
                assertThat(plan.hasMore()).as(what).isFalse();
                assertThat(plan.left().problemCount()).as(what).isLessThanOrEqualTo(problems);
                if (!plan.repairs().isEmpty()) {
                    Path undo = dir.resolve("undo" + round);
                    plan.apply(undo);
                    assertThat(volume.check(host).problems())
                            .as(what)
                            .isEqualTo(plan.left().problems());
                    UndoFile.open(undo).undo(volume.meta());
                    assertThat(volume.meta().hasSameContents(before)).as(what).isTrue();
                    mended += plan.left().isClean() ? 1 : 0;
                }
            }
        }
        assertThat(mended).isPositive();
    }
}
