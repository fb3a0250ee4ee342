package org.scoutfs.fuse.mount;

import static java.lang.foreign.ValueLayout.ADDRESS;
import static java.lang.foreign.ValueLayout.JAVA_BYTE;
import static java.lang.foreign.ValueLayout.JAVA_INT;
import static java.lang.foreign.ValueLayout.JAVA_LONG;

import java.io.IOException;
import java.lang.foreign.Arena;
import java.lang.foreign.MemorySegment;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.atomic.AtomicBoolean;
import org.jspecify.annotations.Nullable;
import org.scoutfs.device.DeviceHolders;
import org.scoutfs.device.DeviceNumber;
import org.scoutfs.error.Errno;
import org.scoutfs.error.Reason;
import org.scoutfs.fuse.caller.KernelTicks;
import org.scoutfs.fuse.transport.FuseDevice;
import org.scoutfs.libc.Descriptors;
import org.scoutfs.libc.NameText;
import org.scoutfs.libc.OpenFlags;
import org.scoutfs.libc.ProcessFiles;

/**
 * Attaches a descriptor of {@code /dev/fuse} to a directory and takes it off again (spec/fuse/life-cycle.md#mounting
 * and spec/fuse/life-cycle.md#mounting-without-root): with mount(2) as root, else through the set-uid program
 * fusermount3, which opens and mounts and passes the descriptor back over a socket.
 */
public final class KernelMount implements Kernel {
    static final String SUBTYPE = "scoutfs";

    private static final System.Logger LOG = System.getLogger(KernelMount.class.getName());
    private static final String BLOCK_DEVICE_TYPE = "fuseblk";
    private static final String DEVICE = "/dev/fuse";
    private static final String HELPER = "fusermount3";

    /** Whether SELinux is on. */
    public static final boolean SELINUX = Files.exists(Path.of("/sys/fs/selinux/enforce"));

    private final int fd;
    private final String target;
    private final boolean viaHelper;
    private final boolean blockDevice;
    private final MountTable.@Nullable Entry entry;
    private final AtomicBoolean closed = new AtomicBoolean();

    private KernelMount(int fd, String target, boolean viaHelper, boolean blockDevice) {
        this(fd, target, viaHelper, blockDevice, at(target));
    }

    private KernelMount(
            int fd, String target, boolean viaHelper, boolean blockDevice, MountTable.@Nullable Entry entry) {
        this.fd = fd;
        this.target = target;
        this.viaHelper = viaHelper;
        this.blockDevice = blockDevice;
        this.entry = entry;
    }

    private static MountTable.@Nullable Entry at(String target) {
        MountTable table = table();
        return table == null ? null : table.at(target);
    }

    /**
     * The mount of a connection that another process has made, at the oldest of its places that nothing covers.
     *
     * @param connection its number below {@code /sys/fs/fuse/connections}
     * @return null if the connection has ended, or the mount has no such place any more
     */
    public static @Nullable KernelMount inherit(int fd, long connection) throws IOException {
        MountTable table = MountTable.read();
        // After the table was read: the number is this mount's only as long as the connection lives.
        if (MountCalls.isBroken(fd)) {
            return null;
        }
        return table.entries().stream()
                .filter(entry -> entry.type().startsWith("fuse")
                        && MountTable.connection(entry.number()) == connection
                        && entry.equals(table.at(entry.mountPoint())))
                .findFirst()
                .map(entry -> new KernelMount(
                        fd,
                        entry.mountPoint(),
                        MountCalls.geteuid() != 0,
                        entry.type().startsWith(BLOCK_DEVICE_TYPE),
                        entry))
                .orElse(null);
    }

    /**
     * @param directory absolute, without symbolic links, an existing directory
     * @throws DeviceMountedException if the source is a block device that somebody else has mounted
     * @throws DeviceHeldException if it is one that a program or a driver has for itself
     */
    public static KernelMount mount(Path directory, MountRequest request) throws IOException {
        String target = NameText.of(directory);
        if (request.viaHelper() || MountCalls.geteuid() != 0) {
            return new KernelMount(mountViaHelper(target, request), target, true, false);
        }
        int fd = Descriptors.open(DEVICE, OpenFlags.O_RDWR | OpenFlags.O_CLOEXEC);
        if (fd < 0) {
            throw failure("open " + DEVICE, fd);
        }
        boolean done = false;
        try {
            boolean blockDevice = request.blockDevice() && mountBlockDevice(fd, target, request);
            if (!blockDevice) {
                int result = mount(fd, target, "fuse", request);
                if (result < 0) {
                    throw mountFailure(target, request, result);
                }
            }
            done = true;
            return new KernelMount(fd, target, false, blockDevice);
        } finally {
            if (!done) {
                Descriptors.close(fd);
            }
        }
    }

    /** Whether this process belongs to root of the machine, and not to that of a container with users of its own. */
    public static boolean isRealRoot() {
        return MountCalls.geteuid() == 0 && ProcessFiles.isInInitialUserNamespace();
    }

    /** The connection with the kernel; closed by {@link #closeDevice}. */
    public int fd() {
        return fd;
    }

    @Override
    public FuseDevice device() {
        return FuseDevice.of(fd());
    }

    @Override
    public ProcessFiles processes() {
        return ProcessFiles.PROC;
    }

    @Override
    public long tickLagNanos() {
        return KernelTicks.lagNanos();
    }

    @Override
    public boolean isBlockDevice() {
        return blockDevice;
    }

    @Override
    public MountTable.@Nullable Entry entry() {
        return entry;
    }

    @Override
    public boolean isInPlace() {
        MountTable.@Nullable Entry first = entry;
        if (first == null) {
            return false;
        }
        try {
            MountTable.@Nullable Entry now = MountTable.read().withId(first.id());
            // Its numbers are given to others when it is gone.
            return now != null
                    && now.device().equals(first.device())
                    && now.mountPoint().equals(first.mountPoint())
                    && now.source().equals(first.source());
        } catch (IOException e) {
            LOG.log(System.Logger.Level.WARNING, "cannot read the mount table: {0}", Reason.of(e));
            return false;
        }
    }

    /**
     * Sets how much the kernel reads ahead. A mount of a block device has a place of its own beside the device's, which
     * is others' business.
     */
    @Override
    public void setReadahead(int kiB) {
        if (entry == null) {
            return;
        }
        String suffix = entry.type().startsWith("fuseblk") ? "-fuseblk" : "";
        Path file = Path.of("/sys/class/bdi", entry.device() + suffix, "read_ahead_kb");
        try {
            Files.writeString(file, Integer.toString(kiB), StandardCharsets.US_ASCII);
        } catch (IOException e) {
            // Not root, or sysfs is read-only: slower reads, nothing else.
            LOG.log(
                    System.Logger.Level.INFO,
                    "readahead stays as it is, which makes reading slower: {0}",
                    Reason.of(e));
        }
    }

    @Override
    public int unmount(boolean lazy) {
        List<Place> places = places();
        int result = places.isEmpty() ? -Errno.EINVAL.number() : 0;
        for (Place place : places) {
            int one = place.covered() ? -Errno.EBUSY.number() : unmount(place.directory(), lazy);
            result = result == 0 ? one : result;
        }
        return result;
    }

    private int unmount(String directory, boolean lazy) {
        if (!viaHelper) {
            return MountCalls.umount2(directory, MountCalls.UMOUNT_NOFOLLOW | (lazy ? MountCalls.MNT_DETACH : 0));
        }
        String[] arguments = lazy
                ? new String[] {HELPER, "-u", "-q", "-z", "--", directory}
                : new String[] {HELPER, "-u", "-q", "--", directory};
        int status = run(arguments, environment());
        // The helper does not say why.
        return status == 0 ? 0 : -Errno.EBUSY.number();
    }

    @Override
    public void force() {
        boolean ended = false;
        for (Place place : places()) {
            if (!place.covered()) {
                int flags = MountCalls.UMOUNT_NOFOLLOW | MountCalls.MNT_FORCE | MountCalls.MNT_DETACH;
                ended |= (viaHelper ? unmount(place.directory(), true) : MountCalls.umount2(place.directory(), flags))
                        == 0;
            }
        }
        if (!ended && entry != null && isConnected()) {
            // Unmounted lazily, covered by another mount, or seen in other mount namespaces only.
            MountedDevice.abort(entry.number());
        }
    }

    /** @param covered something else is mounted there too, which is what an unmount by name would hit */
    private record Place(String directory, boolean covered) {}

    /**
     * Where it is seen in our mount namespace, the last one first. When the last place of a mount is gone the kernel
     * may give its device number to the next one, of whomever: the number alone means us only as long as the connection
     * lives.
     */
    private List<Place> places() {
        MountTable table = table();
        if (entry == null || table == null) {
            return List.of(new Place(target, false));
        }
        boolean connected = isConnected();
        return table.entries().reversed().stream()
                .filter(other -> other.device().equals(entry.device())
                        && (connected
                                || other.id() == entry.id()
                                        && other.mountPoint().equals(entry.mountPoint())))
                .map(other -> new Place(other.mountPoint(), !other.equals(table.at(other.mountPoint()))))
                .toList();
    }

    private boolean isConnected() {
        return !closed.get() && !MountCalls.isBroken(fd);
    }

    private static @Nullable MountTable table() {
        try {
            return MountTable.read();
        } catch (IOException e) {
            LOG.log(System.Logger.Level.WARNING, "cannot read the mount table: {0}", Reason.of(e));
            return null;
        }
    }

    @Override
    public void closeDevice() {
        if (!closed.compareAndSet(false, true)) {
            return;
        }
        int result = Descriptors.close(fd);
        if (result < 0) {
            throw new IllegalStateException(DEVICE + " close: errno " + -result);
        }
    }

    /** @param type of the kernel's two */
    private static int mount(int fd, String target, String type, MountRequest request) {
        String data = "fd=" + fd + ",rootmode=40000,user_id=" + MountCalls.geteuid() + ",group_id="
                + (MountCalls.geteuid() == 0 && !request.allowOther() ? 0 : MountCalls.getegid())
                + users(request)
                + (type.equals(BLOCK_DEVICE_TYPE) ? ",blksize=4096" : "")
                + (request.labels().isEmpty() || !SELINUX ? "" : "," + request.labels());
        return MountCalls.mount(request.source(), target, type + "." + SUBTYPE, request.flags(), data);
    }

    /** Without {@code allow_other} the kernel lets in only processes with the user and the group of the mount. */
    private static String users(MountRequest request) {
        return ",default_permissions" + (request.allowOther() ? ",allow_other" : "");
    }

    /**
     * Mounts so that the device is claimed, umount waits for us, and sync reaches us. If there is a super block
     * already, see {@link MountedDevice}: a dead one is put aside.
     *
     * @return false if there can only be a mount that claims nothing: the device is claimed by a dead one that is in
     *     use, or the kernel mounts no device that is open for writing, as the volume's always are
     */
    private static boolean mountBlockDevice(int fd, String target, MountRequest request) throws IOException {
        for (boolean first = true; ; first = false) {
            int result = mount(fd, target, BLOCK_DEVICE_TYPE, request);
            if (result == 0 && !MountCalls.isBroken(fd)) {
                return true;
            }
            if (result != 0 && result != -Errno.EBUSY.number()) {
                throw mountFailure(target, request, result);
            }
            boolean found = result == 0
                    || MountedDevice.attach(request.source(), target, request.flags() ^ MountFlag.READ_ONLY.bit()) == 0;
            if (found && !MountedDevice.leave(target)) {
                throw new DeviceMountedException(request.source());
            }
            DeviceNumber device = MountCalls.deviceBehind(request.source());
            if (device == null) {
                throw mountFailure(target, request, -Errno.EBUSY.number());
            }
            if (!found && !MountedDevice.isClaimedByConnection(device)) {
                if (!isFree(request.source())) {
                    throw new DeviceHeldException(
                            request.source(),
                            DeviceHolders.of(device),
                            mountFailure(target, request, -Errno.EBUSY.number()));
                }
                // Who had it may have let go of it this moment.
                if (!first) {
                    LOG.log(
                            System.Logger.Level.WARNING,
                            "this kernel mounts no device that is open for writing, such as {0}. This mount does"
                                + " without: sync does not reach it, and umount does not wait for it. The boot option"
                                + " bdev_allow_write_mounted=1 changes that",
                            request.source());
                    return false;
                }
            } else if (!found || !first) {
                LOG.log(
                        System.Logger.Level.WARNING,
                        "{0} is claimed by an earlier mount whose daemon is dead: {1}. This mount does without: sync"
                                + " does not reach it, and umount does not wait for it",
                        request.source(),
                        MountUsers.text(MountUsers.of(device)));
                return false;
            }
        }
    }

    /** Whether no mount, array or other program has the device for itself. */
    private static boolean isFree(String source) {
        int fd = Descriptors.open(source, OpenFlags.O_RDONLY | OpenFlags.O_EXCL | OpenFlags.O_CLOEXEC);
        if (fd >= 0) {
            Descriptors.close(fd);
        }
        return fd >= 0;
    }

    private static IOException mountFailure(String target, MountRequest request, int result) {
        return failure("mount " + request.source() + " on " + target, result);
    }

    private static int mountViaHelper(String target, MountRequest request) throws IOException {
        if (request.blockDevice()) {
            throw new IOException("only root can mount a block device: run the command as root");
        }
        try (Arena arena = Arena.ofConfined()) {
            MemorySegment pair = arena.allocate(JAVA_INT, 2);
            int made = MountCalls.socketpair(pair);
            if (made < 0) {
                throw failure("socketpair", made);
            }
            int ours = pair.getAtIndex(JAVA_INT, 0);
            int theirs = pair.getAtIndex(JAVA_INT, 1);
            int fd;
            try {
                List<String> environment = new ArrayList<>(List.of(environment()));
                environment.add("_FUSE_COMMFD=" + theirs);
                String[] arguments = {HELPER, "-o", helperOptions(request), "--", target};
                int status;
                try {
                    status = run(arguments, environment.toArray(String[]::new));
                } finally {
                    Descriptors.close(theirs);
                }
                if (status != 0) {
                    throw new IOException(HELPER + " could not mount on " + target + ": "
                            + (status < 0 ? Errno.of(-status).text() : "wait status " + status));
                }
                fd = receiveDescriptor(arena, ours);
            } finally {
                Descriptors.close(ours);
            }
            return fd;
        }
    }

    private static String helperOptions(MountRequest request) {
        return (MountFlag.READ_ONLY.in(request.flags()) ? "ro" : "rw")
                + ",fsname=" + request.source().replace("\\", "\\\\").replace(",", "\\,")
                + ",subtype=" + SUBTYPE
                + (MountFlag.NOSUID.in(request.flags()) ? ",nosuid" : "")
                + (MountFlag.NODEV.in(request.flags()) ? ",nodev" : "")
                + users(request);
    }

    /**
     * One byte comes with the descriptor attached.
     *
     * <p>{@code msghdr}: name@0 namelen@8 iov@16 iovlen@24 control@32 controllen@40 flags@48; control message: len
     * u64@0 level@8 type@12 descriptor@16.
     */
    private static int receiveDescriptor(Arena arena, int socket) throws IOException {
        MemorySegment iov = arena.allocate(16, 8);
        iov.set(ADDRESS, 0, arena.allocate(JAVA_BYTE, 1));
        iov.set(JAVA_LONG, 8, 1);
        MemorySegment control = arena.allocate(24, 8);
        MemorySegment message = arena.allocate(56, 8);
        message.set(ADDRESS, 16, iov);
        message.set(JAVA_LONG, 24, 1);
        message.set(ADDRESS, 32, control);
        message.set(JAVA_LONG, 40, control.byteSize());
        long n = MountCalls.recvmsg(socket, message);
        if (n < 0) {
            throw failure("recvmsg", (int) n);
        }
        if (n == 0 || control.get(JAVA_LONG, 0) != 20 || control.get(JAVA_INT, 12) != 1) {
            throw new IOException(HELPER + " mounted but passed no descriptor");
        }
        return control.get(JAVA_INT, 16);
    }

    private static int run(String[] arguments, String[] environment) {
        int pid = MountCalls.spawn(arguments[0], arguments, environment);
        if (pid < 0) {
            return pid;
        }
        int status;
        do {
            status = MountCalls.waitpid(pid);
        } while (status == -Errno.EINTR.number());
        return status;
    }

    private static String[] environment() {
        String path = System.getenv("PATH");
        return new String[] {"PATH=" + (path == null ? "/usr/bin:/bin" : path)};
    }

    private static IOException failure(String what, int negatedErrno) {
        return new IOException(what + ": " + Errno.of(-negatedErrno).text() + " (errno " + -negatedErrno + ")");
    }
}
