package org.scoutfs.mount;

import java.io.IOException;
import java.net.Inet4Address;
import java.net.InetSocketAddress;
import java.nio.ByteBuffer;
import java.nio.channels.FileChannel;
import java.nio.file.FileAlreadyExistsException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.UUID;
import org.jspecify.annotations.Nullable;
import org.scoutfs.block.SecureSwitch;
import org.scoutfs.device.Access;
import org.scoutfs.device.BlockDevice;
import org.scoutfs.device.FileDevice;
import org.scoutfs.device.PrivateImages;
import org.scoutfs.device.Sharing;
import org.scoutfs.format.InetAddr;
import org.scoutfs.format.MkfsImage;
import org.scoutfs.format.MkfsParameters;
import org.scoutfs.format.MkfsParameters.QuorumSlot;
import org.scoutfs.format.SuperBlock;
import org.scoutfs.format.Timespec;
import org.scoutfs.format.VolumeLayout;
import org.scoutfs.format.VolumeSecret;
import org.scoutfs.host.Host;
import org.scoutfs.host.HostRandom;
import org.scoutfs.host.NewSecret;
import org.scoutfs.host.WallTime;

/** Makes empty volumes, each with ids of its own. */
public final class NewVolume {
    /** The reason why no new configuration may have exactly two quorum slots. */
    public static final String TWO_SLOTS =
            "two quorum slots are unsafe, because both members can lead at once and then fence each other";

    private static final int DEFAULT_ZONE_BLOCKS = 0;

    private NewVolume() {}

    /**
     * Makes an empty, secure volume of two new files with mode 600. Each has 64 GiB, but takes up room only as it
     * fills.
     *
     * @param members of the quorum slots 0, 1 and so on: an IPv4 address of the host that will mount with this slot,
     *     and a port that is free there
     * @throws IllegalArgumentException if there are no such members, or exactly two
     * @throws FileAlreadyExistsException if one of the files is there. Whatever is thrown, nothing new is left
     */
    public static void create(Path meta, Path data, InetSocketAddress... members) throws IOException {
        create(meta, data, MkfsParameters.MIN_DEVICE_BYTES, members);
    }

    /** As the other, with a data file of another size. */
    public static void create(Path meta, Path data, long dataBytes, InetSocketAddress... members) throws IOException {
        if (members.length == 2) {
            throw new IllegalArgumentException(TWO_SLOTS + "; give one member, or three or more");
        }
        List<QuorumSlot> slots = new ArrayList<>();
        for (InetSocketAddress member : members) {
            slots.add(new QuorumSlot(slots.size(), address(member)));
        }
        long bytes = MkfsParameters.MIN_DEVICE_BYTES;
        MkfsParameters parameters =
                parameters(bytes, dataBytes, slots, VolumeLayout.FORMAT_VERSION_MAX, DEFAULT_ZONE_BLOCKS);
        List<String> problems = parameters.problems(true);
        if (!problems.isEmpty()) {
            throw new IllegalArgumentException(String.join("; ", problems));
        }
        List<Path> made = new ArrayList<>();
        try {
            for (Path file : List.of(meta, data)) {
                try (FileChannel channel = PrivateImages.create(file)) {
                    made.add(file);
                    channel.write(ByteBuffer.allocate(1), (file.equals(data) ? dataBytes : bytes) - 1);
                }
            }
            try (BlockDevice metaDevice = FileDevice.open(meta, Access.READ_WRITE, Sharing.EXCLUSIVE);
                    BlockDevice dataDevice = FileDevice.open(data, Access.READ_WRITE, Sharing.EXCLUSIVE)) {
                write(metaDevice, dataDevice, parameters, NewSecret.generate());
            }
            made.clear();
        } finally {
            for (Path file : made) {
                Files.deleteIfExists(file);
            }
        }
    }

    private static InetAddr address(InetSocketAddress member) {
        if (member.getAddress() instanceof Inet4Address address) {
            return InetAddr.parse(address.getHostAddress(), member.getPort());
        }
        throw new IllegalArgumentException("quorum slots have IPv4 addresses, not " + member);
    }

    /**
     * @param metaSizeBytes of the metadata device to use
     * @param dataSizeBytes of the data device to use
     * @param zoneBlocks 4 KiB blocks of a data allocation zone, 0 = not set
     */
    public static MkfsParameters parameters(
            long metaSizeBytes, long dataSizeBytes, List<QuorumSlot> slots, long formatVersion, long zoneBlocks) {
        try (Host host = Host.system()) {
            HostRandom random = host.random();
            ByteBuffer uuid = ByteBuffer.allocate(16);
            byte[] bytes = uuid.array();
            random.fill(bytes);
            bytes[6] = (byte) (bytes[6] & 0x0f | 0x40);
            bytes[8] = (byte) (bytes[8] & 0x3f | 0x80);
            WallTime now = host.clock().wallTime();
            return new MkfsParameters(
                    metaSizeBytes,
                    dataSizeBytes,
                    random.nextNonZeroLong(),
                    new UUID(uuid.getLong(0), uuid.getLong(8)),
                    new Timespec(now.seconds(), now.nanos() / 1000 * 1000),
                    formatVersion,
                    slots,
                    zoneBlocks);
        }
    }

    /**
     * Writes all of an empty volume; durable on return. The super blocks go last, each after what it stands for is
     * stable. What the devices held before goes first: if this is cut off, nothing is left that looks whole.
     *
     * @param secret makes the volume secure from its first moment; null makes an open one
     */
    public static void write(
            BlockDevice meta, BlockDevice data, MkfsParameters parameters, @Nullable VolumeSecret secret)
            throws IOException {
        MkfsImage image = MkfsImage.of(parameters);
        for (BlockDevice device : List.of(meta, data)) {
            FormerContents.clear(device);
        }
        for (MkfsImage.Write write : image.blocks()) {
            apply(meta, data, write);
        }
        if (secret != null) {
            SecureSwitch.writeSecret(meta, parameters.fsid(), secret);
            SuperBlock marked = SuperBlock.read(image.metaSuper().bytes(), 0);
            marked.setSecure(true);
            marked.writeBlock(image.metaSuper().bytes(), 0);
        }
        meta.flush();
        data.flush();
        apply(meta, data, image.dataSuper());
        data.flush();
        apply(meta, data, image.metaSuper());
        meta.flush();
    }

    private static void apply(BlockDevice meta, BlockDevice data, MkfsImage.Write write) throws IOException {
        BlockDevice device = switch (write.device()) {
            case META -> meta;
            case DATA -> data;
        };
        device.write(write.offsetBytes(), write.bytes());
    }
}
