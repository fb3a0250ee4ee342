package org.scoutfs.catalog;

import static org.assertj.core.api.Assertions.assertThat;

import java.lang.foreign.Arena;
import java.lang.foreign.MemorySegment;
import java.lang.foreign.ValueLayout;
import java.util.HashMap;
import java.util.HashSet;
import java.util.Map;
import java.util.Random;
import java.util.Set;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.scoutfs.check.UsedBlocks;
import org.scoutfs.device.BlockDevice;
import org.scoutfs.device.Seeds;
import org.scoutfs.error.Errno;
import org.scoutfs.error.FsException;
import org.scoutfs.format.VolumeLayout;
import org.scoutfs.host.Host;
import org.scoutfs.mount.Mount;

/** A damaged block is named, unless nothing is needed from it. */
@Tag("slow")
class DamagedCatalogTest {
    private static final int PORT = 26317;

    /** Blocks of each owner that are damaged. */
    private static final int OF_EACH = 4;

    @Test
    void namesDamagedBlocks() throws Exception {
        long seed = Seeds.next("DamagedCatalogTest");
        RandomChanges changes = new RandomChanges(new Random(seed), 300);
        CatalogVolume volume = CatalogVolume.create(PORT, 2);
        try (Host host = Host.system()) {
            try (Mount mount = volume.mount(host)) {
                for (int i = 0; i < 3000; i++) {
                    changes.change(mount.vfs());
                }
            }
            Map<String, String> sound = CatalogVolume.tree(host, volume.meta());
            UsedBlocks used = UsedBlocks.of(volume.meta(), host);
            Map<String, Integer> seen = new HashMap<>();
            Set<String> needed = new HashSet<>();
            for (long blkno : used.all()) {
                String owner = used.owner(blkno);
                if (seen.merge(owner, 1, Integer::sum) > OF_EACH) {
                    continue;
                }
                CatalogVolume damaged = volume.copy();
                flip(damaged.meta(), VolumeLayout.largeOffset(blkno) + 5000);
                try {
                    assertThat(CatalogVolume.tree(host, damaged.meta()))
                            .as(owner)
                            .isEqualTo(sound);
                } catch (FsException e) {
                    assertThat(e.errno()).as(owner).isEqualTo(Errno.EIO);
                    assertThat(e).as(owner).hasMessageContaining("block " + blkno + ": checksum does not match");
                    needed.add(owner.endsWith("item_root") ? "item_root" : owner);
                }
            }
            // No other is, and of these not every block: some have only entries by name, or the change index.
            assertThat(needed).containsExactlyInAnyOrder("fs_root", "logs_root", "item_root");
            assertThat(seen.keySet()).anyMatch(owner -> owner.endsWith("bloom block"));
        }
    }

    private static void flip(BlockDevice device, long offset) throws Exception {
        long start = offset / BlockDevice.ALIGNMENT * BlockDevice.ALIGNMENT;
        try (Arena arena = Arena.ofConfined()) {
            MemorySegment bytes = arena.allocate(BlockDevice.ALIGNMENT, BlockDevice.ALIGNMENT);
            device.read(start, bytes);
            byte before = bytes.get(ValueLayout.JAVA_BYTE, offset - start);
            bytes.set(ValueLayout.JAVA_BYTE, offset - start, (byte) (before ^ 0x5a));
            device.write(start, bytes);
        }
    }
}
