package org.scoutfs.fuse.mount;

import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.FutureTask;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.concurrent.locks.LockSupport;
import org.scoutfs.device.DeviceNumber;
import org.scoutfs.error.Errno;
import org.scoutfs.error.Reason;
import org.scoutfs.libc.Descriptors;
import org.scoutfs.libc.NameText;
import org.scoutfs.libc.OpenFlags;

/**
 * A block device that somebody on this machine has mounted through FUSE already.
 *
 * <p>The kernel has one super block for a device. Whoever mounts the device again gets that one, from whatever mount
 * namespace and by whatever path, and a new connection is left alone: so a second mount is a further place of the
 * first, as with every file system on a block device, and needs no daemon. The kernel does so for a super block whose
 * daemon is dead, too. That one can be put aside, so that it is not found any more; but as long as a process stands in
 * it, it claims the device, and no other can.
 */
public final class MountedDevice {
    private static final System.Logger LOG = System.getLogger(MountedDevice.class.getName());
    private static final String TYPE = "fuseblk." + KernelMount.SUBTYPE;
    private static final Path CONNECTIONS = Path.of("/sys/fs/fuse/connections");
    private static final DeviceNumber NO_DEVICE = new DeviceNumber(0, 0);
    private static final long ANSWER_MS = 5_000;
    private static final long PAUSE_NANOS = 10_000_000;

    /**
     * The daemon refuses it without waiting for anything, and the kernel passes it on without looking at permissions.
     */
    private static final String PROBE = "system.scoutfs";

    private MountedDevice() {}

    /**
     * Shows the volume at one more directory, if it is mounted.
     *
     * @param device as the mount command was given it; a regular file, too, if its mount is seen in our mount namespace
     * @param directory an existing one
     * @param mountFlags of mount(2), for the new place; those that belong to the file system as a whole stay as they
     *     are
     * @return false if nobody has it mounted
     * @throws IOException if it is mounted and cannot be shown in this way, naming the reason
     */
    public static boolean showAt(Path device, Path directory, long mountFlags) throws IOException {
        String source = NameText.of(device.toAbsolutePath());
        String target = NameText.of(directory.toRealPath());
        return isBlockDevice(source) && showBlockDevice(source, target, mountFlags)
                || showElsewhere(device, target, mountFlags);
    }

    private static boolean showBlockDevice(String source, String target, long mountFlags) throws IOException {
        long others = mountFlags & ~MountFlag.READ_ONLY.bit();
        boolean readOnly = false;
        int result = attach(source, target, others);
        if (result == -Errno.EBUSY.number()) {
            readOnly = true;
            result = attach(source, target, others | MountFlag.READ_ONLY.bit());
        }
        if (result != 0) {
            return false;
        }
        boolean done = false;
        try {
            MountTable table = MountTable.read();
            MountTable.Entry entry = table.at(target);
            if (entry == null || !entry.type().equals(TYPE)) {
                throw new IOException("'" + source + "' is mounted as another file system already");
            }
            if (isDead(target)) {
                return false;
            }
            if (readOnly && !MountFlag.READ_ONLY.in(mountFlags)) {
                throw new IOException("'" + source + "' is mounted read-only already" + elsewhere(table, entry)
                        + ": 'mount -o remount,rw' there, or mount it with ro here");
            }
            setFlags(target, mountFlags);
            done = true;
            return true;
        } finally {
            if (!done) {
                leave(target);
            }
        }
    }

    /** A mount that does not claim its device is nothing to the kernel but a place in the tree. */
    private static boolean showElsewhere(Path device, String target, long mountFlags) throws IOException {
        for (MountTable.Entry entry : MountTable.read().entries()) {
            if (entry.type().equals("fuse." + KernelMount.SUBTYPE)
                    && entry.root().equals("/")
                    && entry.source().startsWith("/")
                    && isSame(device, NameText.path(entry.source()))
                    && !isDead(entry.mountPoint())) {
                check(target, MountCalls.mount(entry.mountPoint(), target, "", MountCalls.MS_BIND, ""));
                boolean done = false;
                try {
                    setFlags(target, mountFlags);
                    done = true;
                    return true;
                } finally {
                    if (!done) {
                        leave(target);
                    }
                }
            }
        }
        return false;
    }

    /** Whether two names are of one block device or one regular file. */
    public static boolean isSame(Path one, Path other) {
        DeviceNumber device = MountCalls.deviceBehind(NameText.of(one));
        if (device != null && !device.equals(NO_DEVICE)) {
            return device.equals(MountCalls.deviceBehind(NameText.of(other)));
        }
        try {
            return Files.isSameFile(one, other);
        } catch (IOException e) {
            // One of them was renamed or removed.
            return false;
        }
    }

    private static boolean isBlockDevice(String source) {
        DeviceNumber number = MountCalls.deviceBehind(source);
        return number != null && !number.equals(NO_DEVICE);
    }

    /** Those of a place are set as for a new mount, whatever the other places have. */
    private static void setFlags(String target, long mountFlags) throws IOException {
        check(target, remount(target, mountFlags, true));
    }

    /**
     * Changes the flags of a mount, as {@code mount -o remount} does. mount(8) may call the kernel's newer functions
     * for that, which refuse what mount tables say of a FUSE mount; mount(2) is the one that takes it.
     *
     * @param directory where a volume is mounted
     * @param set flags of mount(2) to add
     * @param cleared flags to take away before
     * @param here only at this directory, not for the file system as a whole
     * @throws IOException naming the reason, as if files are open for writing that would be read-only
     */
    public static void remount(Path directory, long set, long cleared, boolean here) throws IOException {
        String target = NameText.of(directory);
        MountTable.Entry entry = MountTable.read().at(target);
        if (entry == null) {
            throw new IOException("nothing is mounted on '" + target + "'");
        }
        long flags = entry.flags() & ~cleared;
        for (MountFlag flag : MountFlag.values()) {
            flags = flag.in(set) ? flag.addTo(flags) : flags;
        }
        int result = remount(target, flags, here);
        if (result < 0) {
            throw new IOException("cannot remount '" + target + "': "
                    + (result == -Errno.EBUSY.number()
                            ? "files are open for writing; 'fuser -vm DIR' shows by whom"
                            : Errno.of(-result).text()));
        }
    }

    private static int remount(String target, long flags, boolean here) {
        long how = MountCalls.MS_REMOUNT | (here ? MountCalls.MS_BIND : 0);
        return MountCalls.mount("", target, "", MountFlag.complete(flags) | how, "");
    }

    private static void check(String target, int result) throws IOException {
        if (result < 0) {
            throw new IOException(
                    "cannot show it at '" + target + "': " + Errno.of(-result).text());
        }
    }

    private static String elsewhere(MountTable table, MountTable.Entry entry) {
        return table.entries().stream()
                .filter(other -> other.device().equals(entry.device()) && other.id() != entry.id())
                .findFirst()
                .map(other -> ", on '" + other.mountPoint() + "'")
                .orElse("");
    }

    /**
     * Makes a place of the super block that the kernel has for the device. Without a descriptor of {@code /dev/fuse} it
     * can find one but not make one.
     *
     * @return 0 or a negated errno: EINVAL if there is none, EBUSY if it is read-only and was not asked for so, or the
     *     other way round
     */
    static int attach(String source, String target, long mountFlags) {
        DeviceNumber device = MountCalls.deviceBehind(source);
        if (device == null || (areConnectionsShown() && !isClaimedByConnection(device))) {
            // New kernels would complain of the question in their log.
            return -Errno.EINVAL.number();
        }
        String data = "rootmode=40000,user_id=0,group_id=0";
        int result = MountCalls.mount(source, target, TYPE, mountFlags, data);
        if (result != -Errno.EINVAL.number()) {
            return result;
        }
        // Old kernels want any descriptor, new ones take no other than one of /dev/fuse.
        int nobody = Descriptors.open("/dev/null", OpenFlags.O_RDWR | OpenFlags.O_CLOEXEC);
        if (nobody < 0) {
            return nobody;
        }
        try {
            return MountCalls.mount(source, target, TYPE, mountFlags, "fd=" + nobody + "," + data);
        } finally {
            Descriptors.close(nobody);
        }
    }

    /**
     * Has the kernel show FUSE connections, as an init system does at each boot. Does nothing where it does so already,
     * and for users who may not mount.
     */
    public static void showConnections() {
        if (!areConnectionsShown()) {
            MountCalls.mount("fusectl", CONNECTIONS.toString(), "fusectl", 0, "");
        }
    }

    private static boolean areConnectionsShown() {
        try {
            MountTable.Entry entry = MountTable.read().at(CONNECTIONS.toString());
            return entry != null && entry.type().equals("fusectl");
        } catch (IOException e) {
            return false;
        }
    }

    /**
     * Takes away a place that was just made of somebody else's super block: by force only if nothing is left to be
     * ended, which puts the super block aside.
     *
     * @return whether it is dead
     */
    static boolean leave(String target) {
        boolean dead = isDead(target);
        int force = dead ? MountCalls.MNT_FORCE : 0;
        MountCalls.umount2(target, MountCalls.UMOUNT_NOFOLLOW | MountCalls.MNT_DETACH | force);
        return dead;
    }

    /** Takes what is mounted on a directory away, without a question to its daemon. */
    public static void detach(Path directory) {
        MountCalls.umount2(NameText.of(directory), MountCalls.UMOUNT_NOFOLLOW | MountCalls.MNT_DETACH);
    }

    /**
     * Whether the daemon of what is mounted on a directory is dead. One that does not answer is not, and is waited for
     * some seconds only.
     */
    public static boolean isDead(Path directory) {
        return isDead(NameText.of(directory));
    }

    private static boolean isDead(String target) {
        FutureTask<Integer> question = new FutureTask<>(() -> {
            int answer = MountCalls.getxattr(target, PROBE);
            // Over io_uring, when the thread that would have answered has ended: the daemon may have others.
            while (answer == -Errno.ECANCELED.number() && !Thread.interrupted()) {
                LockSupport.parkNanos(PAUSE_NANOS);
                answer = MountCalls.getxattr(target, PROBE);
            }
            return answer;
        });
        Thread.ofPlatform().daemon().name("fuse-mounted-device").start(question);
        try {
            int answer = question.get(ANSWER_MS, TimeUnit.MILLISECONDS);
            return answer == -Errno.ENOTCONN.number() || answer == -Errno.ECONNABORTED.number();
        } catch (TimeoutException | ExecutionException e) {
            question.cancel(true);
            return false;
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            return false;
        }
    }

    /** Ends the FUSE connection of a file system, as far as the kernel shows connections. */
    static void abort(DeviceNumber device) {
        Path file = CONNECTIONS
                .resolve(Long.toString(MountTable.connection(device)))
                .resolve("abort");
        try {
            Files.writeString(file, "1", StandardCharsets.US_ASCII);
        } catch (NoSuchFileException e) {
            // It has ended already.
        } catch (IOException e) {
            LOG.log(System.Logger.Level.WARNING, "a FUSE connection cannot be ended: {0}", Reason.of(e));
        }
    }

    /** Whether the kernel has a FUSE connection for this device, dead or alive: then that is what claims it. */
    static boolean isClaimedByConnection(DeviceNumber device) {
        return Files.exists(CONNECTIONS.resolve(Long.toString(MountTable.connection(device))));
    }
}
