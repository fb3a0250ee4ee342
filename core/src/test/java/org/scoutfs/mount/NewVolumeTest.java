package org.scoutfs.mount;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.io.IOException;
import java.lang.foreign.MemorySegment;
import java.lang.reflect.InvocationTargetException;
import java.lang.reflect.Proxy;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.nio.file.FileAlreadyExistsException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.scoutfs.device.Access;
import org.scoutfs.device.BlockDevice;
import org.scoutfs.device.FileDevice;
import org.scoutfs.device.MemoryDevice;
import org.scoutfs.device.Sharing;
import org.scoutfs.format.InetAddr;
import org.scoutfs.format.MkfsParameters;
import org.scoutfs.format.MkfsParameters.QuorumSlot;
import org.scoutfs.format.SuperBlock;
import org.scoutfs.format.SuperBlockCheck;
import org.scoutfs.format.VolumeLayout;
import org.scoutfs.host.NewSecret;

class NewVolumeTest {
    private static final long BYTES = 64L << 30;

    private final MemoryDevice meta = MemoryDevice.create("meta", BYTES);
    private final MemoryDevice data = MemoryDevice.create("data", BYTES);
    private int writesLeft;

    /** Its super blocks would still be good, and a mount would meet blocks of neither volume. */
    @Test
    void nothingIsLeftOfTheVolumeBeforeWhenItIsCutOff() throws Exception {
        NewVolume.write(meta, data, parameters(), NewSecret.generate());
        assertThat(isMountable()).isTrue();

        int cutOff = 1;
        for (writesLeft = cutOff; !isWritten(); writesLeft = ++cutOff) {
            assertThat(isMountable()).as("after %s writes", cutOff).isFalse();
        }
        assertThat(cutOff).isGreaterThan(4);
        assertThat(isMountable()).isTrue();
    }

    @Test
    void madeOfTwoNewFiles(@TempDir Path dir) throws Exception {
        Path metaFile = dir.resolve("meta.img");
        Path dataFile = dir.resolve("data.img");
        NewVolume.create(metaFile, dataFile, new InetSocketAddress(InetAddress.getLoopbackAddress(), 42000));
        try (BlockDevice made = FileDevice.open(metaFile, Access.READ_ONLY, Sharing.SHARED);
                BlockDevice madeData = FileDevice.open(dataFile, Access.READ_ONLY, Sharing.SHARED)) {
            assertThat(isMountable(made, madeData)).isTrue();
            assertThat(SuperBlock.read(superBlock(made), 0).quorumConfig().toString())
                    .contains("42000");
            assertThat(SuperBlock.read(superBlock(made), 0).isSecure()).isTrue();
        }
        for (Path file : List.of(metaFile, dataFile)) {
            assertThat(Files.getPosixFilePermissions(file)).isEqualTo(PosixFilePermissions.fromString("rw-------"));
        }
        assertThat((long) Files.getAttribute(dataFile, "size")).isEqualTo(BYTES);
    }

    @Test
    void leavesFilesAloneThatAreThere(@TempDir Path dir) throws Exception {
        Path metaFile = dir.resolve("meta.img");
        Path dataFile = Files.writeString(dir.resolve("data.img"), "somebody's");
        InetSocketAddress member = new InetSocketAddress(InetAddress.getLoopbackAddress(), 42000);
        assertThatThrownBy(() -> NewVolume.create(metaFile, dataFile, member))
                .isInstanceOf(FileAlreadyExistsException.class)
                .hasMessageContaining("data.img");
        assertThat(metaFile).doesNotExist();
        assertThat(dataFile).hasContent("somebody's");
    }

    @Test
    void wantsAddressesThatMembersCanHave(@TempDir Path dir) {
        Path metaFile = dir.resolve("meta.img");
        Path dataFile = dir.resolve("data.img");
        assertThatThrownBy(() -> NewVolume.create(metaFile, dataFile))
                .isInstanceOf(IllegalArgumentException.class)
                .hasMessageContaining("at least one quorum slot");
        assertThatThrownBy(() -> NewVolume.create(
                        metaFile, dataFile, new InetSocketAddress(InetAddress.getByAddress(new byte[16]), 42000)))
                .isInstanceOf(IllegalArgumentException.class)
                .hasMessageContaining("IPv4");
        InetSocketAddress first = new InetSocketAddress(InetAddress.getLoopbackAddress(), 42000);
        InetSocketAddress second = new InetSocketAddress(InetAddress.getLoopbackAddress(), 42001);
        assertThatThrownBy(() -> NewVolume.create(metaFile, dataFile, first, second))
                .isInstanceOf(IllegalArgumentException.class)
                .hasMessageContaining("two quorum slots");
        assertThat(dir).isEmptyDirectory();
    }

    private static MkfsParameters parameters() {
        return NewVolume.parameters(BYTES, BYTES, List.of(new QuorumSlot(0, InetAddr.parse("127.0.0.1", 42000))), 2, 0);
    }

    private boolean isWritten() throws Exception {
        try {
            NewVolume.write(ending(meta), ending(data), parameters(), NewSecret.generate());
            return true;
        } catch (IOException e) {
            return false;
        }
    }

    /** The process is killed after so many writes to both devices. */
    private BlockDevice ending(BlockDevice device) {
        return (BlockDevice) Proxy.newProxyInstance(
                getClass().getClassLoader(), new Class<?>[] {BlockDevice.class}, (proxy, method, arguments) -> {
                    if (method.getName().equals("write") && writesLeft-- == 0) {
                        throw new IOException("killed");
                    }
                    try {
                        return method.invoke(device, arguments);
                    } catch (InvocationTargetException e) {
                        throw e.getCause();
                    }
                });
    }

    private boolean isMountable() throws Exception {
        try (BlockDevice openedMeta = meta.open(Access.READ_ONLY);
                BlockDevice openedData = data.open(Access.READ_ONLY)) {
            return isMountable(openedMeta, openedData);
        }
    }

    private static boolean isMountable(BlockDevice meta, BlockDevice data) throws Exception {
        MemorySegment ofMeta = superBlock(meta);
        MemorySegment ofData = superBlock(data);
        return SuperBlockCheck.problems(ofMeta, 0).isEmpty()
                && SuperBlockCheck.problems(ofData, 0).isEmpty()
                && SuperBlockCheck.pairProblems(SuperBlock.read(ofMeta, 0), SuperBlock.read(ofData, 0))
                        .isEmpty();
    }

    private static MemorySegment superBlock(BlockDevice device) throws IOException {
        MemorySegment block = MemorySegment.ofArray(new byte[VolumeLayout.SMALL_BLOCK_SIZE]);
        device.read(VolumeLayout.SUPER_OFFSET, block);
        return block;
    }
}
