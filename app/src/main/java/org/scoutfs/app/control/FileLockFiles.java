package org.scoutfs.app.control;

import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.concurrent.TimeUnit;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.scoutfs.common.mounts.ClusterLocks;
import org.scoutfs.common.mounts.ClusterLocks.Member;
import org.scoutfs.common.mounts.LockReach;
import org.scoutfs.common.system.HostName;
import org.scoutfs.device.DeviceNumber;
import org.scoutfs.device.KernelLocks;
import org.scoutfs.error.FsException;
import org.scoutfs.filelock.FileLocks;
import org.scoutfs.filelock.ListedLock;
import org.scoutfs.filelock.LockReport;
import org.scoutfs.format.wire.RangeLock;
import org.scoutfs.fs.Capability;
import org.scoutfs.fs.Credentials;
import org.scoutfs.fuse.FuseMount;
import org.scoutfs.host.Host;
import org.scoutfs.libc.NameText;
import org.scoutfs.mount.Mount;
import org.scoutfs.vfs.SimpleCredentials;

/** Files from which {@code scoutfs locks} has the file locks of the cluster, and {@code status} how far they hold. */
final class FileLockFiles {
    /** Other mounts have three seconds for their answers. */
    private static final long LIST_TIMEOUT_NANOS = TimeUnit.SECONDS.toNanos(6);

    private static final long LIST_CACHE_NANOS = TimeUnit.MILLISECONDS.toNanos(200);
    private static final long PATHS_TIMEOUT_NANOS = TimeUnit.SECONDS.toNanos(3);

    private static final int MAX_KERNEL_LINES = 50_000;

    private final Mount mount;
    private final FileLocks locks;
    private final String mountPoint;
    private final DeviceNumber device;
    private final TimedRead<List<Member>> cluster;
    private final PathSearch search;

    FileLockFiles(Mount mount, FuseMount fuse, Host host) {
        this.mount = mount;
        this.locks = Objects.requireNonNull(mount.vfs().fileLocks());
        this.mountPoint = NameText.of(fuse.mountPoint());
        this.device = fuse.device();
        this.cluster = new TimedRead<>(
                host,
                LIST_TIMEOUT_NANOS,
                LIST_CACHE_NANOS,
                () -> LockCollector.collect(mount, locks, this::report, host));
        this.search = new PathSearch(host, PATHS_TIMEOUT_NANOS);
        mount.client().setFileLockList(() -> report().text());
    }

    Map<String, ControlNode> files() {
        return Map.of(
                LockReach.FILE,
                ControlNode.file(() -> LockReach.text(locks.reach(), locks.isLocal(), device)),
                ClusterLocks.FILE,
                new ControlNode.Personal(this::list));
    }

    /** The kernel keeps the locks of directories on every mount. */
    private LockReport report() {
        LockingProcesses processes = new LockingProcesses();
        KernelLocks ofKernel =
                KernelLocks.read(KernelLocks.FILE, MAX_KERNEL_LINES, lock -> device.equals(lock.device()));
        boolean local = locks.isLocal();
        Stream<ListedLock> all = Stream.concat(
                locks.list().stream().map(entry -> ListedLock.of(entry, local)),
                ofKernel.locks().stream().map(FileLockFiles::listed).map(processes::describe));
        LockReport report = LockReport.of(HostName.now(), mountPoint, local, all);
        return report.withLocks(
                report.locks().stream().map(processes::describe).toList(), report.cut() || ofKernel.cut());
    }

    static ListedLock listed(KernelLocks.Lock lock) {
        boolean flock = lock.kind().equals("FLOCK");
        RangeLock range = new RangeLock(RangeLock.FOREIGN, flock, lock.exclusive(), lock.first(), lock.last());
        return new ListedLock(lock.ino(), range, lock.waits(), true, lock.pid(), ListedLock.NO_USER, "");
    }

    private String list(Credentials caller) throws FsException {
        // As for ioctls: uid 0 alone means nothing, and root of a container has no capability here.
        boolean root = caller.capable(Capability.SYS_ADMIN) && caller.capable(Capability.DAC_READ_SEARCH);
        Credentials who = root
                ? SimpleCredentials.root()
                : SimpleCredentials.user(caller.uid(), caller.gid(), caller.groups(), 0);
        List<Member> members = cluster.get().stream()
                .map(member -> root ? member : member.with(ofUser(member.report(), who.uid())))
                .toList();
        Set<Long> inodes = ClusterLocks.inodes(members);
        Map<Long, String> paths = mount.options().onlyRoot() && who.uid() != 0
                ? inodes.stream().collect(Collectors.toMap(ino -> ino, _ -> ClusterLocks.HIDDEN))
                : search.find(inodes, () -> new LockedPaths(mount.vfs(), who)::of);
        return new ClusterLocks(members, paths).text();
    }

    private static LockReport ofUser(LockReport report, int uid) {
        return report.withLocks(
                report.locks().stream()
                        .filter(lock -> lock.uid() == uid && uid != ListedLock.NO_USER)
                        .toList(),
                report.cut());
    }
}
