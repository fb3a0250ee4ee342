package org.scoutfs.fuse.linux;

import static org.scoutfs.fuse.linux.SystemCalls.PAGE_BYTES;

import java.util.ArrayList;
import java.util.List;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;
import org.scoutfs.error.Errno;
import org.scoutfs.fuse.mount.Kernel;
import org.scoutfs.fuse.mount.MountTable;
import org.scoutfs.fuse.protocol.InitFlag;
import org.scoutfs.fuse.transport.FuseDevice;
import org.scoutfs.host.Host;
import org.scoutfs.libc.ProcessFiles;

/**
 * A model of Linux with one FUSE mount, which has {@code default_permissions} and {@code allow_other}. Give it to
 * {@code FuseMount.serve}; its INIT is ready to be read. Only for the threads of one {@code Simulation}, and for the
 * thread that drives it while nothing runs.
 */
public final class SimulatedKernel implements Kernel {
    /** A thread that sleeps for a reply or a lock, or a request in the background that is not answered. */
    public record Wait(String thread, String what, long sinceNanos) {}

    private final Superblock sb;
    private final ProcFiles proc;
    private final Device device;
    private boolean mounted = true;

    /**
     * @param byChance whether threads are preempted, calls take time, caches shrink and dirty pages are written
     *     unasked, all as the seed decides
     */
    public SimulatedKernel(LinuxVersion version, Host host, long seed, boolean byChance) {
        sb = new Superblock(version, new Scheduler(host.clock(), seed, byChance));
        proc = new ProcFiles(host.clock());
        device = new Device(sb, proc);
    }

    public LinuxVersion version() {
        return sb.version;
    }

    /** A new process with one thread. Any one thread of the simulation may make its calls. */
    public SystemCalls newThread(String name, int uid, int gid) {
        return new SimulatedThread(sb, proc, proc.add(name, uid, gid));
    }

    /** Memory pressure: evicts a random part of the unused dentries, inodes and clean pages. Never waits. */
    public void reclaim() {
        sb.housekeeping.reclaim();
    }

    /** Evicts all of them. */
    public void dropCaches() {
        sb.housekeeping.evict(() -> true);
    }

    /** Starts to write all dirty pages. May wait for their locks, so only for a thread of the simulation. */
    public void writeBack() {
        sb.housekeeping.writeBack();
    }

    /** Threads of programs, of the kernel and of the daemon inside a notification; then requests in the background. */
    public List<Wait> waits() {
        List<Wait> waits = new ArrayList<>();
        for (Task task : sb.scheduler.waiting()) {
            waits.add(new Wait(task.name, task.waitsFor.get(), task.waitsSinceNanos));
        }
        for (Message message : sb.connection.unanswered()) {
            if (message.end != null) {
                waits.add(new Wait("background", "the reply to " + message, message.queuedNanos));
            }
        }
        return waits;
    }

    /** The longest time from queueing a request to its reply so far. */
    public long longestWaitNanos() {
        return sb.journal.longestWaitNanos;
    }

    /** That request. */
    public String longestWait() {
        return sb.journal.longestWait;
    }

    /** The sum of all preemptions so far. A wait that overlaps them is longer by no fault of the daemon. */
    public long preemptedNanos() {
        return sb.scheduler.preemptedNanos();
    }

    /** Gets a line for each request, reply and notification from now on. */
    public void trace(Consumer<String> listener) {
        sb.journal.listener = listener;
    }

    /** What the daemon has sent that a kernel refuses or cannot use, or for which the model has no rules. */
    public List<String> violations() {
        return List.copyOf(sb.journal.violations);
    }

    /** The sysctl {@code fs.protected_hardlinks}; on at first. */
    void protectHardLinks(boolean on) {
        sb.protectsHardLinks = on;
    }

    /**
     * A thread gets no processor for so long: the one of this name when it is woken next, or the next one that comes to
     * {@code fuse_copy_pages} (the daemon has taken a WRITE), {@code fuse_dev_do_write} (it sends a reply) or
     * {@code fuse_write_update_attr} (a direct write is over).
     */
    public void stall(String threadOrFunction, long nanos) {
        sb.scheduler.stalls.put(threadOrFunction, nanos);
    }

    public void listen(RaceListener races) {
        sb.journal.races = races;
    }

    /** Adds to 6.18 what Linux 7.3 was seen to do otherwise. */
    void behaveAsLinux73() {
        sb.isLinux73 = true;
    }

    void keepAclOfRoot(boolean keeps) {
        sb.keepsAclOfRoot = keeps;
    }

    /** Inode numbers of files with copies of pages that a truncation or a sync keeps from being sent. */
    public List<Long> suspendedWriteBacks() {
        return sb.inodes.all().stream()
                .filter(inode -> inode.writeBack.hasQueued())
                .map(inode -> inode.told.ino())
                .toList();
    }

    @Override
    public FuseDevice device() {
        return device;
    }

    @Override
    public ProcessFiles processes() {
        return proc;
    }

    @Override
    public long tickLagNanos() {
        return sb.scheduler.tickLagNanos();
    }

    @Override
    public MountTable.@Nullable Entry entry() {
        return null;
    }

    @Override
    public boolean isBlockDevice() {
        return false;
    }

    @Override
    public boolean isInPlace() {
        return mounted;
    }

    /** A lazy unmount ends the connection at once, too. */
    @Override
    public int unmount(boolean lazy) {
        if (!mounted || (sb.openFiles > 0 && !lazy)) {
            return -(mounted ? Errno.EBUSY : Errno.EINVAL).number();
        }
        mounted = false;
        end(Errno.ENODEV);
        return 0;
    }

    @Override
    public void force() {
        mounted = false;
        abort();
    }

    @Override
    public void setReadahead(int kiB) {
        sb.features.readaheadPages = kiB * 1024 / PAGE_BYTES;
    }

    @Override
    public void closeDevice() {
        abort();
        device.close();
    }

    private void abort() {
        end(sb.features.has(InitFlag.ABORT_ERROR) ? Errno.ECONNABORTED : Errno.ENODEV);
    }

    private void end(Errno forReaders) {
        sb.housekeeping.stop();
        sb.connection.end(forReaders);
    }
}
