package org.scoutfs.fuse.linux;

import java.io.IOException;
import java.nio.file.NoSuchFileException;
import java.util.HashMap;
import java.util.Map;
import java.util.TreeMap;
import org.scoutfs.host.HostClock;
import org.scoutfs.libc.ProcessFiles;

/** {@code /proc} for the threads of programs, in the formats of proc(5) as far as the daemon reads them. */
final class ProcFiles implements ProcessFiles {
    private static final int FIRST_TID = 1000;

    /** USER_HZ is 100. */
    private static final long TICK_NANOS = 10_000_000;

    private final HostClock clock;
    private final Map<Integer, Task> tasks = new TreeMap<>();

    /** Those of the daemon that have asked for their ids. For looking up only. */
    private final Map<Thread, Task> ofDaemon = new HashMap<>();

    private int nextTid = FIRST_TID;

    ProcFiles(HostClock clock) {
        this.clock = clock;
    }

    Task add(String name, int uid, int gid) {
        Task task = new Task(nextTid++, name, uid, gid);
        tasks.put(task.tid, task);
        return task;
    }

    void remove(Task task) {
        tasks.remove(task.tid);
    }

    /** The calling thread of the daemon. */
    Task ofDaemon() {
        Task known = ofDaemon.get(Thread.currentThread());
        return known != null ? known : new Task(0, Thread.currentThread().getName(), 0, 0);
    }

    @Override
    public int ownThread() {
        return ofDaemon.computeIfAbsent(Thread.currentThread(), thread -> add(thread.getName(), 0, 0)).tid;
    }

    @Override
    public String read(long tid, String name) throws IOException {
        Task task = tasks.get((int) tid);
        if (task == null) {
            throw new NoSuchFileException("/proc/" + tid + "/" + name);
        }
        long userNanos = task.userNanos(clock.nanoTime());
        return switch (name) {
            case "comm" -> task.name + "\n";
            case "stat" ->
                tid + " (" + task.name + ") " + state(task) + " 1 " + tid + " " + tid + " 0 -1 0 0 0 0 0 "
                        + userNanos / TICK_NANOS + " " + task.systemNanos() / TICK_NANOS + " 0 0 20 0 1 0\n";
            case "schedstat" -> userNanos + task.systemNanos() + " 0 0\n";
            case "syscall" -> systemCall(task);
            case "wchan" -> task.sleep == null ? "0" : task.sleep.wchan();
            case "status" -> status(task);
            default -> throw new IllegalArgumentException("the model has no /proc/TID/" + name);
        };
    }

    @Override
    public boolean sharesUserNamespace(int tid) {
        return tasks.containsKey(tid);
    }

    private static char state(Task task) {
        return task.sleep == null ? 'R' : task.sleep.state();
    }

    /** proc_pid_syscall: says nothing of a thread that could run. */
    private static String systemCall(Task task) {
        if (task.sleep == null) {
            return "running\n";
        }
        String arguments =
                task.call == SystemCall.NONE ? "" : " 0x" + Integer.toHexString(task.arguments) + " 0x0".repeat(5);
        return task.call.number + arguments + " 0x7ffc00000000 0x7f0000000000\n";
    }

    private static String status(Task task) {
        String none = "0000000000000000";
        String capabilities = task.isCapable() ? "000001ffffffffff" : none;
        return String.join(
                "\n",
                "Name:\t" + task.name,
                "Umask:\t0000",
                "State:\t" + state(task),
                "Tgid:\t" + task.tid,
                "Pid:\t" + task.tid,
                "TracerPid:\t0",
                "Uid:" + ("\t" + task.uid).repeat(4),
                "Gid:" + ("\t" + task.gid).repeat(4),
                "Groups:\t",
                "SigPnd:\t" + none,
                "ShdPnd:\t" + none,
                "SigBlk:\t" + none,
                "SigIgn:\t" + none,
                "SigCgt:\t" + none,
                "CapPrm:\t" + capabilities,
                "CapEff:\t" + capabilities,
                "");
    }
}
