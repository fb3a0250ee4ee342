package org.scoutfs.app.demo;

import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.nio.ByteBuffer;
import java.nio.channels.FileChannel;
import java.nio.file.DirectoryNotEmptyException;
import java.nio.file.DirectoryStream;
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
 * What the demonstration makes in its directory: two sparse files, and a mount point and a log for each mount.
 *
 * @param directory as the mount table has it
 */
record DemoFiles(Path directory) {
    /** Of the only mount; several are {@code m0}, {@code m1} and so on. */
    static final String MOUNT = "mnt";

    /** The usual size of both files. */
    static final long DEVICE_BYTES = MkfsParameters.MIN_DEVICE_BYTES;

    static final String AGENT_LOG = "agent.log";

    private static final String OWN = "{" + AGENT_LOG + "," + FailureDomain.DEMO_MARK
            + ",meta.img,data.img,mnt,mnt.log,m[0-9],m[0-9].log,m1[0-4],m1[0-4].log}";

    Path meta() {
        return directory.resolve("meta.img");
    }

    Path data() {
        return directory.resolve("data.img");
    }

    String mountOptions(int slot) {
        return "metadev_path=" + NameText.of(meta()) + ",quorum_slot_nr=" + slot;
    }

    /** The command that mounts the volume on the only mount point. */
    String mountCommand() {
        return Launcher.name() + " mount -o " + mountOptions(0) + " " + NameText.of(data()) + " "
                + NameText.of(directory.resolve(MOUNT));
    }

    /**
     * Makes the two files, a volume on them, and mount points.
     *
     * @param neededBytes of contents that will be copied in
     * @param dataBytes the size of the data file
     * @param mountPoints one for each quorum member
     * @return the members' ports on the loopback address
     * @throws FsException EEXIST if there is a volume, ENOSPC if the contents will not fit
     */
    List<Integer> make(long neededBytes, long dataBytes, List<String> mountPoints) throws IOException, FsException {
        if (Files.exists(meta()) || Files.exists(data())) {
            throw new FsException(
                    Errno.EEXIST,
                    NameText.of(directory) + " has a volume already; mount it with '" + mountCommand()
                            + "', or remove it, or give another DIR");
        }
        // metadata and log need some, too
        long wantedBytes = neededBytes + neededBytes / 10 + (256L << 20);
        long usable = Files.getFileStore(directory).getUsableSpace();
        if (usable < wantedBytes) {
            throw new FsException(
                    Errno.ENOSPC,
                    NameText.of(directory) + " has room for " + ByteSizes.humanSpaced(usable) + ", the copy needs "
                            + ByteSizes.humanSpaced(wantedBytes) + "; give another DIR or a smaller --source");
        }
        for (String mountPoint : mountPoints) {
            Files.createDirectories(directory.resolve(mountPoint));
        }
        if (FailureDomain.of(meta()).equals(FailureDomain.MEMORY)) {
            // The volume is gone after the next boot, so its store may be too.
            Files.write(directory.resolve(FailureDomain.DEMO_MARK), new byte[0]);
        }
        List<Integer> ports = FreePorts.find(mountPoints.size());
        NewVolume.create(
                meta(),
                data(),
                dataBytes,
                ports.stream()
                        .map(port -> new InetSocketAddress(InetAddress.getLoopbackAddress(), port))
                        .toArray(InetSocketAddress[]::new));
        return ports;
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

    /** Removes what {@link #make} and the mounts have made; the directory too if nothing else is in it. */
    void remove() throws IOException {
        try (DirectoryStream<Path> own = Files.newDirectoryStream(directory, OWN)) {
            for (Path file : own) {
                Files.delete(file);
            }
            Files.delete(directory);
        } catch (DirectoryNotEmptyException e) {
            // the user's own files
        }
    }
}
