package org.scoutfs.check;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.UUID;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.scoutfs.device.MemoryDevice;
import org.scoutfs.format.InetAddr;
import org.scoutfs.format.MkfsImage;
import org.scoutfs.format.MkfsParameters;
import org.scoutfs.format.Timespec;
import org.scoutfs.format.VolumeLayout;
import org.scoutfs.host.Host;
import org.scoutfs.host.Pace;
import org.scoutfs.image.MetadataImage;

/** A metadata device as a trillion files need it: its block numbers do not fit into an int. */
class LargeDeviceTest {
    private static final long BYTES = 1L << 51;
    private static final long BLOCKS = BYTES / VolumeLayout.LARGE_BLOCK_SIZE;

    private final MemoryDevice meta = MemoryDevice.create("meta", BYTES);
    private final MemoryDevice data = MemoryDevice.create("data", BYTES);

    @BeforeEach
    void makeVolume() throws IOException {
        var slots = List.of(new MkfsParameters.QuorumSlot(0, InetAddr.parse("10.0.0.1", 42000)));
        var parameters = new MkfsParameters(BYTES, BYTES, 1, new UUID(1, 1), Timespec.ZERO, 2, slots, 0);
        for (MkfsImage.Write write : MkfsImage.of(parameters).writes()) {
            (write.device() == MkfsImage.Device.META ? meta : data).write(write.offsetBytes(), write.bytes());
        }
    }

    @Test
    void aScrubFindsDamageAndNothingElse() throws Exception {
        assertThat(scrub()).isEmpty();
        SmallVolume.flip(meta, VolumeLayout.largeOffset(1030) + 5000);
        assertThat(scrub()).anyMatch(problem -> problem.contains("block 1030: checksum"));
    }

    @Test
    void aScrubSeesExtentsBeyondTheEndAndCyclesOfLists() {
        CheckReport report = new CheckReport();
        MetaSpace space = MetaSpace.forScrub(report, BLOCKS);
        space.claim(2, BLOCKS - 2, "whole");
        space.claim(2, BLOCKS, "longer");
        assertThat(space.claim(BLOCKS - 1, "a" + AllocatorCheck.LIST_BLOCK)).isTrue();
        assertThat(space.claim(BLOCKS - 1, "a" + AllocatorCheck.LIST_BLOCK)).isFalse();
        assertThat(report.problems())
                .containsExactly(
                        "longer: block 34359738368 is outside of [2, 34359738368)",
                        "block 34359738367 belongs to an earlier place in a list and to a list block");
    }

    @Test
    void checkAndImageNameTheirLimit() {
        try (Host host = Host.system()) {
            assertThatThrownBy(() -> VolumeCheck.run(host, meta, data))
                    .isInstanceOf(IOException.class)
                    .hasMessageContaining("can look at 2147483647 at most");
            MetadataImage image = new MetadataImage(host, meta, MemoryDevice.create("to", BYTES), CheckProgress.NONE);
            assertThatThrownBy(() -> image.copy(false))
                    .isInstanceOf(IOException.class)
                    .hasMessageContaining("can look at 2147483647 at most");
        }
    }

    private List<String> scrub() throws Exception {
        List<String> problems = new ArrayList<>();
        try (Host host = Host.system();
                VolumeScrub scrub = new VolumeScrub(host, meta, data, new Pace(host.clock(), 1L << 30))) {
            for (ScrubPlace at = ScrubPlace.START; !at.isDone(); ) {
                VolumeScrub.Piece piece = scrub.read(at);
                problems.addAll(piece.problems());
                at = piece.next();
            }
        }
        return problems;
    }
}
