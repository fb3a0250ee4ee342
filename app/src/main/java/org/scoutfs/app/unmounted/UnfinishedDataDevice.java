package org.scoutfs.app.unmounted;

import java.io.IOException;
import java.lang.foreign.MemorySegment;
import java.nio.file.Path;
import org.scoutfs.device.Access;
import org.scoutfs.device.BlockDevice;
import org.scoutfs.device.Sharing;
import org.scoutfs.error.Errno;
import org.scoutfs.error.FsException;
import org.scoutfs.error.Reason;
import org.scoutfs.format.BlockHeader;
import org.scoutfs.format.Le;
import org.scoutfs.format.Magic;
import org.scoutfs.format.VolumeLayout;
import org.scoutfs.host.Host;
import org.scoutfs.mount.Mount;
import org.scoutfs.mount.MountOptions;

/**
 * The data device of a volume that is being restored. From its first write until {@link #finish}, its super block has
 * {@link Magic#UNFINISHED}, and only this view shows the right magic. So however a restore ends, no other mount takes a
 * part of the volume for the whole, nor does the kernel module.
 */
public final class UnfinishedDataDevice implements BlockDevice {
    private static final int MAGIC_OFFSET = 4;

    private final BlockDevice below;

    UnfinishedDataDevice(BlockDevice below) {
        this.below = below;
    }

    /** Mounts what {@link MkfsCommand#unfinished} has made. */
    public static Mount mount(Host host, Path metaPath, Path dataPath, MountOptions options) throws FsException {
        BlockDevice meta = UnmountedDevices.open("meta", metaPath, Access.READ_WRITE, Sharing.SHARED);
        BlockDevice data;
        try {
            data = UnmountedDevices.open("data", dataPath, Access.READ_WRITE, Sharing.SHARED);
        } catch (FsException e) {
            try {
                meta.close();
            } catch (IOException closing) {
                e.addSuppressed(closing);
            }
            throw e;
        }
        return Mount.open(host, meta, new UnfinishedDataDevice(data), options);
    }

    /** Makes it a volume for all; stable on return. The two blocks differ in one sector, so the write cannot tear. */
    public static void finish(Path dataPath) throws FsException {
        try (BlockDevice data = UnmountedDevices.open("data", dataPath, Access.READ_WRITE, Sharing.SHARED)) {
            data.write(VolumeLayout.SUPER_OFFSET, UnmountedDevices.superBytes(new UnfinishedDataDevice(data)));
            data.flush();
        } catch (IOException e) {
            throw new FsException(Errno.EIO, "cannot write the super block of the data device: " + Reason.of(e), e);
        }
    }

    /** Whether a path is the data device of a volume that was never finished. */
    public static boolean isUnfinished(Path dataPath) {
        try (BlockDevice data = UnmountedDevices.open("data", dataPath, Access.READ_ONLY, Sharing.SHARED)) {
            return isSuper(VolumeLayout.SUPER_OFFSET, UnmountedDevices.superBytes(data), Magic.UNFINISHED);
        } catch (FsException | IOException e) {
            // The command that formats the device says what is wrong with it.
            return false;
        }
    }

    private static boolean isSuper(long offset, MemorySegment bytes, int magic) {
        return offset == VolumeLayout.SUPER_OFFSET && BlockHeader.magic(bytes, 0) == magic;
    }

    @Override
    public void read(long offset, MemorySegment dst) throws IOException {
        below.read(offset, dst);
        if (isSuper(offset, dst, Magic.UNFINISHED)) {
            Le.put32(dst, MAGIC_OFFSET, Magic.SUPER);
        }
    }

    @Override
    public void write(long offset, MemorySegment src) throws IOException {
        MemorySegment bytes = src;
        if (isSuper(offset, src, Magic.SUPER)) {
            bytes = MemorySegment.ofArray(new byte[Math.toIntExact(src.byteSize())])
                    .copyFrom(src);
            Le.put32(bytes, MAGIC_OFFSET, Magic.UNFINISHED);
        }
        below.write(offset, bytes);
    }

    @Override
    public void readScatter(long offset, MemorySegment... dsts) throws IOException {
        below.readScatter(offset, dsts);
    }

    @Override
    public void writeGather(long offset, MemorySegment... srcs) throws IOException {
        below.writeGather(offset, srcs);
    }

    @Override
    public String name() {
        return below.name();
    }

    @Override
    public long sizeBytes() {
        return below.sizeBytes();
    }

    @Override
    public boolean isBlockSpecial() {
        return below.isBlockSpecial();
    }

    @Override
    public boolean readOnly() {
        return below.readOnly();
    }

    @Override
    public void flush() throws IOException {
        below.flush();
    }

    @Override
    public void close() throws IOException {
        below.close();
    }
}
