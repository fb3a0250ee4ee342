package org.scoutfs.app.demo;

import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.nio.ByteBuffer;
import java.nio.channels.FileChannel;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.util.Comparator;
import java.util.List;
import java.util.stream.Stream;
import org.scoutfs.archive.store.FailureDomain;
import org.scoutfs.common.system.FreePorts;
import org.scoutfs.common.value.ByteSizes;
import org.scoutfs.error.Errno;
import org.scoutfs.error.FsException;
import org.scoutfs.format.MkfsParameters;
import org.scoutfs.libc.NameText;
import org.scoutfs.mount.NewVolume;

/**
 * What the demo makes in its directory: two sparse files, stores, logs and mount points.
 *
 * @param directory as the mount table has it
 */
record DemoFiles(Path directory) {
    /** The usual size of both files. */
    static final long DEVICE_BYTES = MkfsParameters.MIN_DEVICE_BYTES;

    private static final long NEEDED_BYTES = 320L << 20;

    static String mountName(int slot) {
        return slot == 0 ? "mnt" : "mnt" + slot;
    }

    Path mountPoint() {
        return directory.resolve(mountName(0));
    }

    Path store() {
        return directory.resolve("store");
    }

    Path library() {
        return directory.resolve("library");
    }

    Path warm() {
        return directory.resolve("warm");
    }

    Path agentLog() {
        return directory.resolve("agent.log");
    }

    Path meta() {
        return directory.resolve("meta.img");
    }

    Path data() {
        return directory.resolve("data.img");
    }

    String mountOptions(int slot) {
        return "metadev_path=" + NameText.of(meta()) + ",quorum_slot_nr=" + slot;
    }

    /** The command that mounts the volume on the first mount point. */
    String mountCommand() {
        return Launcher.name() + " mount -o " + mountOptions(0) + " " + NameText.of(data()) + " "
                + NameText.of(mountPoint());
    }

    /**
     * Makes the two files, a volume on them, and a mount point for each of its slots.
     *
     * @throws FsException EEXIST unless the directory is empty, ENOSPC if the contents will not fit
     */
    void make(int slots) throws IOException, FsException {
        try (Stream<Path> present = Files.list(directory)) {
            if (present.findAny().isPresent()) {
                throw new FsException(Errno.EEXIST, NameText.of(directory) + " is not empty; give another DIR");
            }
        }
        long usable = Files.getFileStore(directory).getUsableSpace();
        if (usable < NEEDED_BYTES) {
            throw new FsException(
                    Errno.ENOSPC,
                    NameText.of(directory) + " has room for " + ByteSizes.humanSpaced(usable) + ", and the demo needs "
                            + ByteSizes.humanSpaced(NEEDED_BYTES) + "; give another DIR");
        }
        for (int slot = 0; slot < slots; slot++) {
            Files.createDirectory(directory.resolve(mountName(slot)));
        }
        if (FailureDomain.of(meta()).equals(FailureDomain.MEMORY)) {
            // The volume is gone after the next boot, so its store may be too.
            Files.write(directory.resolve(FailureDomain.DEMO_MARK), new byte[0]);
        }
        // Each mount keeps free space for itself, so only a single one can use a tiny data device.
        NewVolume.create(
                meta(),
                data(),
                slots == 1 ? ArchiveSteps.DISK_BYTES : DEVICE_BYTES,
                FreePorts.find(slots).stream()
                        .map(port -> new InetSocketAddress(InetAddress.getLoopbackAddress(), port))
                        .toArray(InetSocketAddress[]::new));
    }

    /** Replaces both files by empty ones. */
    void wipeDevices() throws IOException {
        for (Path device : List.of(meta(), data())) {
            try (FileChannel file = FileChannel.open(device, StandardOpenOption.WRITE)) {
                file.truncate(0).write(ByteBuffer.allocate(1), DEVICE_BYTES - 1);
            }
        }
    }

    /** Does nothing if it is not there. */
    static void removeTree(Path top) throws IOException {
        try (Stream<Path> tree = Files.exists(top) ? Files.walk(top) : Stream.empty()) {
            for (Path path : tree.sorted(Comparator.reverseOrder()).toList()) {
                Files.delete(path);
            }
        }
    }

    /** Gives the data file its usual size. */
    void growData() throws IOException {
        try (FileChannel file = FileChannel.open(data(), StandardOpenOption.WRITE)) {
            file.write(ByteBuffer.allocate(1), DEVICE_BYTES - 1);
        }
    }
}
