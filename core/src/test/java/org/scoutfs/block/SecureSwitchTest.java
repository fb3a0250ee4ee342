package org.scoutfs.block;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.io.IOException;
import java.lang.foreign.MemorySegment;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.HashSet;
import java.util.HexFormat;
import java.util.List;
import java.util.Random;
import java.util.Set;
import java.util.UUID;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;
import org.scoutfs.device.BlockDevice;
import org.scoutfs.device.FaultDisk;
import org.scoutfs.device.MemoryDevice;
import org.scoutfs.device.Seeds;
import org.scoutfs.error.Errno;
import org.scoutfs.format.BlockHeader;
import org.scoutfs.format.Magic;
import org.scoutfs.format.SuperBlock;
import org.scoutfs.format.SuperBlockCheck;
import org.scoutfs.format.VolumeLayout;
import org.scoutfs.format.VolumeSecret;

class SecureSwitchTest {
    private static final long FSID = 0x1122334455667788L;
    private static final int BYTES = 128 << 10;
    private static final VolumeSecret OLD = secret(0xaa);
    private static final VolumeSecret NEW = secret(0xbb);

    private final long seed = Seeds.next("SecureSwitchTest");
    private final MemoryDevice meta = MemoryDevice.create("meta", BYTES);

    private interface Change {
        void apply(BlockDevice device) throws IOException;
    }

    SecureSwitchTest() throws IOException {
        SuperBlock superBlock = new SuperBlock();
        superBlock.setHeader(new BlockHeader(0, Magic.SUPER, FSID, 1, VolumeLayout.SUPER_BLKNO));
        superBlock.setFormatVersion(2);
        superBlock.setFlags(SuperBlock.FLAG_META_DEVICE);
        superBlock.setUuid(new UUID(1, 2));
        MemorySegment block = MemorySegment.ofArray(new byte[VolumeLayout.SMALL_BLOCK_SIZE]);
        superBlock.writeBlock(block, 0);
        meta.write(VolumeLayout.SUPER_OFFSET, block);
    }

    private static VolumeSecret secret(int fill) {
        byte[] bytes = new byte[VolumeSecret.BYTES];
        Arrays.fill(bytes, (byte) fill);
        return new VolumeSecret(bytes);
    }

    private static byte[] bytes(BlockDevice device) throws IOException {
        byte[] bytes = new byte[BYTES];
        device.read(0, MemorySegment.ofArray(bytes));
        return bytes;
    }

    /** What a mount would find. */
    private static String state(BlockDevice device) throws IOException {
        MemorySegment all = MemorySegment.ofArray(bytes(device));
        assertThat(SuperBlockCheck.problems(all, VolumeLayout.SUPER_OFFSET)).isEmpty();
        if (!SuperBlock.read(all, VolumeLayout.SUPER_OFFSET).isSecure()) {
            return "open";
        }
        VolumeSecret found = SecretCopies.read(device, FSID).secret();
        return OLD.equals(found) ? "old" : NEW.equals(found) ? "new" : "lost";
    }

    /** The states after crashes before each write and flush. From each of them the change is finished. */
    private Set<String> crashes(Change change, String end) throws IOException {
        Random random = new Random(seed);
        FaultDisk disk = new FaultDisk(meta, seed);
        List<MemoryDevice> images = new ArrayList<>();
        disk.inject(request -> {
            for (int i = 0; i < 20 && request.operation() != FaultDisk.Operation.READ; i++) {
                images.add(disk.crashImage(random.nextLong()));
            }
            return null;
        });
        try (BlockDevice device = disk.open("tool")) {
            change.apply(device);
        }
        assertThat(disk.unflushedWrites()).isZero();
        assertThat(state(disk.image())).isEqualTo(end);
        Set<String> states = new HashSet<>();
        for (MemoryDevice image : images) {
            states.add(state(image));
            change.apply(image);
            assertThat(state(image)).isEqualTo(end);
        }
        return states;
    }

    private void damage(long blkno) throws IOException {
        MemorySegment garbage = MemorySegment.ofArray(new byte[VolumeLayout.SMALL_BLOCK_SIZE]);
        meta.write(VolumeLayout.smallOffset(blkno), garbage.fill((byte) 7));
    }

    @Test
    void aCrashWhileSwitchingOnLeavesAnOpenOrASecureVolume() throws IOException {
        assertThat(crashes(device -> SecureSwitch.on(device, NEW), "new"))
                .isSubsetOf("open", "new")
                .contains("open");
    }

    @Test
    void aCrashWhileSwitchingOffLeavesASecureOrAnOpenVolume() throws IOException {
        SecureSwitch.on(meta, OLD);
        assertThat(crashes(SecureSwitch::off, "open")).containsExactlyInAnyOrder("old", "open");
    }

    @ParameterizedTest
    @ValueSource(longs = {0, 12, 14})
    void aCrashWhileTheSecretChangesLeavesTheOldOrTheNewOne(long damagedBlkno) throws IOException {
        SecureSwitch.on(meta, OLD);
        damage(damagedBlkno);
        assertThat(crashes(device -> SecureSwitch.on(device, NEW), "new"))
                .isSubsetOf("old", "new")
                .contains("old");
    }

    @Test
    void switchingOffLeavesNothingOfTheSecret() throws IOException {
        SecureSwitch.on(meta, OLD);
        SecureSwitch.off(meta);
        assertThat(Arrays.copyOf(bytes(meta), (int) VolumeLayout.SUPER_OFFSET)).containsOnly(0);
    }

    /** These bytes are stored, and have to stay readable. */
    @Test
    void markAndSecretAreStoredAsSpecified() throws IOException {
        SecureSwitch.on(meta, OLD);
        byte[] all = bytes(meta);
        HexFormat hex = HexFormat.of();
        assertThat(hex.formatHex(all, 65536 + 40, 65536 + 48)).isEqualTo("0200000000000040");
        for (int blkno : new int[] {12, 14}) {
            int at = blkno * 4096;
            assertThat(hex.formatHex(all, at + 4, at + 4096))
                    .isEqualTo("c7521f6d" + "8877665544332211" + "0100000000000000"
                            + "%02x00000000000000".formatted(blkno) + "aa".repeat(32) + "00".repeat(4032));
            assertThat(BlockHeader.crcMatches(MemorySegment.ofArray(all), at, 4096))
                    .isTrue();
        }
    }

    @Test
    void anUnreadableCopyIsSkipped() throws IOException {
        SecureSwitch.on(meta, OLD);
        FaultDisk disk = new FaultDisk(meta, seed);
        disk.inject(request -> request.offset() == VolumeLayout.smallOffset(12) ? Errno.EIO : null);
        try (BlockDevice device = disk.open("mount")) {
            SecretCopies copies = SecretCopies.read(device, FSID);
            assertThat(copies.secret()).isEqualTo(OLD);
            assertThat(copies.problem()).contains("the copy in block 12 cannot be read");
        }
    }

    @Test
    void theSecretOfAnotherVolumeIsNone() throws IOException {
        SecureSwitch.on(meta, OLD);
        assertThatThrownBy(SecretCopies.read(meta, FSID + 1)::require).hasMessageContaining("is lost");
    }
}
