package org.scoutfs.app.mount;

import java.io.File;
import java.io.IOException;
import java.lang.foreign.MemorySegment;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.nio.file.Path;
import java.util.Collections;
import java.util.List;
import java.util.jar.JarEntry;
import java.util.jar.JarFile;
import org.scoutfs.block.SecureSwitch;
import org.scoutfs.common.log.LogSetup;
import org.scoutfs.device.Access;
import org.scoutfs.device.BlockDevice;
import org.scoutfs.device.FileDevice;
import org.scoutfs.device.MemoryDevice;
import org.scoutfs.device.Sharing;
import org.scoutfs.error.FsException;
import org.scoutfs.error.Reason;
import org.scoutfs.format.InetAddr;
import org.scoutfs.format.MkfsParameters;
import org.scoutfs.format.VolumeLayout;
import org.scoutfs.fs.Credentials;
import org.scoutfs.fs.Modes;
import org.scoutfs.host.Host;
import org.scoutfs.host.NewSecret;
import org.scoutfs.libc.Platform;
import org.scoutfs.mount.Mount;
import org.scoutfs.mount.MountOptions;
import org.scoutfs.mount.NewVolume;
import org.scoutfs.vfs.SimpleCredentials;
import org.scoutfs.vfs.Vfs;

/**
 * A trick: while its predecessor still serves, a new daemon mounts a volume in memory and uses it. Its JVM has then
 * loaded and linked what the real mount needs, which it would else do while programs wait. Gain: their pause is 0.3
 * instead of 0.6 s, if the kernel knows few files. Measured by {@code conformance/restarts --idle}, with and without
 * {@code SCOUTFS_DAEMON_JAVA_OPTS=-Dscoutfs.no_rehearsal=true}.
 */
final class Rehearsal {
    private static final System.Logger LOG = System.getLogger(Rehearsal.class.getName());
    private static final String OPTIONS = "quorum_slot_nr=0,exclusive,meta_cache=16M,item_cache=16M,data_cache=4M";
    private static final String FUSE_CLASSES = "org/scoutfs/fuse/";
    private static final long CLOSE_NANOS = 5_000_000_000L;

    private Rehearsal() {}

    /** Never fails. With TLS if the volume on {@code metaPath} is secure. */
    static void run(Path metaPath) {
        if (Boolean.getBoolean("scoutfs.no_rehearsal")) {
            return;
        }
        try (Host host = Host.system()) {
            LogSetup.silently(() -> {
                useVolume(host, isSecure(metaPath));
                loadFuse();
                return true;
            });
        } catch (Exception e) {
            LOG.log(System.Logger.Level.WARNING, "programs pause longer, since the warm-up fails: {0}", Reason.of(e));
        }
    }

    private static boolean isSecure(Path metaPath) throws IOException {
        try (BlockDevice meta = FileDevice.open(metaPath, Access.READ_ONLY, Sharing.SHARED)) {
            return SecureSwitch.isOn(meta);
        }
    }

    /** Its server listens on a free loopback port for that moment, and lets no other mount in. */
    private static void useVolume(Host host, boolean secure) throws IOException, FsException {
        int port;
        try (ServerSocket free = new ServerSocket(0, 1, InetAddress.getLoopbackAddress())) {
            port = free.getLocalPort();
        }
        long bytes = MkfsParameters.MIN_DEVICE_BYTES;
        MemoryDevice meta = MemoryDevice.create("meta", bytes);
        MemoryDevice data = MemoryDevice.create("data", bytes);
        List<MkfsParameters.QuorumSlot> slots =
                List.of(new MkfsParameters.QuorumSlot(0, InetAddr.parse("127.0.0.1", port)));
        NewVolume.write(
                meta,
                data,
                NewVolume.parameters(bytes, bytes, slots, VolumeLayout.FORMAT_VERSION_MAX, 0),
                secure ? NewSecret.generate() : null);
        Mount mount = Mount.open(host, meta, data, MountOptions.parse(OPTIONS));
        try {
            useFile(mount.vfs());
        } finally {
            mount.close(CLOSE_NANOS);
        }
    }

    private static void useFile(Vfs vfs) throws FsException {
        Credentials root = SimpleCredentials.root();
        byte[] name = {'a'};
        byte[] other = {'b'};
        MemorySegment bytes = MemorySegment.ofArray(new byte[Platform.pageBytes()]);
        Vfs.Created created = vfs.create(root, Vfs.ROOT_INO, name, 0600, Modes.O_RDWR);
        vfs.write(created.file(), 0, bytes, false);
        vfs.fsync(created.file());
        vfs.read(created.file(), 0, bytes);
        vfs.rename(root, Vfs.ROOT_INO, name, Vfs.ROOT_INO, other, 0);
        vfs.lookup(root, Vfs.ROOT_INO, other);
        vfs.unlink(root, Vfs.ROOT_INO, other);
        vfs.release(created.file());
    }

    /** No kernel can be had for them. */
    private static void loadFuse() throws IOException, ClassNotFoundException {
        for (String jar : ClassPath.ofCommand().split(File.pathSeparator, -1)) {
            if (!jar.endsWith("scoutfs-fuse.jar")) {
                continue;
            }
            try (JarFile file = new JarFile(jar)) {
                for (JarEntry entry : Collections.list(file.entries())) {
                    String name = entry.getName();
                    if (name.startsWith(FUSE_CLASSES) && name.endsWith(".class") && !name.contains("-")) {
                        Class.forName(name.replace(".class", "").replace('/', '.'));
                    }
                }
            }
        }
    }
}
