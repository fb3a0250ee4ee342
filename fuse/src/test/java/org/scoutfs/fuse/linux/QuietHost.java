package org.scoutfs.fuse.linux;

import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.atomic.AtomicInteger;
import org.jspecify.annotations.Nullable;
import org.scoutfs.host.ForwardingHost;
import org.scoutfs.host.Host;
import org.scoutfs.libc.ProcessFiles;

/**
 * A host on which the daemon does nothing merely because time has passed, and which on a real machine can tell when the
 * daemon has done all that it was given to do.
 */
final class QuietHost extends ForwardingHost {
    /** It tells the kernel sizes some milliseconds after a revocation. READs and the next revocation do so, too. */
    private static final String TIMED_THREAD = "fuse-sizes";

    /** In a simulation: longer than all waits for callers during one call. */
    private static final long IDLE_NANOS = 10_000;

    private static final long HANG_NANOS = 300_000_000_000L;

    private final boolean real;
    private final Set<Integer> tids = ConcurrentHashMap.newKeySet();
    private final AtomicInteger starting = new AtomicInteger();

    /** @param real whether its threads are those of this machine */
    QuietHost(Host host, boolean real) {
        super(host);
        this.real = real;
    }

    /**
     * Waits until all threads of the daemon sleep, one of them in a read of the device, and none has run between two
     * looks. In a simulation time passes only when no thread can run.
     */
    void awaitIdle(int deviceFd) throws InterruptedException {
        if (!real) {
            clock().sleep(IDLE_NANOS);
            return;
        }
        long start = clock().nanoTime();
        List<String> before = null;
        for (List<String> now = sleepers(deviceFd); now == null || !now.equals(before); now = sleepers(deviceFd)) {
            if (clock().nanoTime() - start > HANG_NANOS) {
                throw new AssertionError("the daemon does not come to rest, or no longer reads requests");
            }
            before = now;
            if (now == null) {
                Thread.yield();
            }
        }
    }

    /** Waits until a program's thread does not run. */
    void awaitAsleep(int tid) {
        if (!real) {
            try {
                clock().sleep(1);
            } catch (InterruptedException e) {
                Thread.currentThread().interrupt();
            }
        }
        while (real && proc(tid, "status").contains("\nState:\tR")) {
            Thread.yield();
        }
    }

    /** How often each thread has left its processor; null if one runs or could, or if none waits for a request. */
    private @Nullable List<String> sleepers(int deviceFd) {
        String firstArgument = "\\d+ 0x" + Integer.toHexString(deviceFd) + " .*\n";
        List<String> switches = new ArrayList<>();
        boolean reads = false;
        for (int tid : tids) {
            String status = proc(tid, "status");
            if (!status.contains("\nState:\tS")) {
                return null;
            }
            switches.add(status.substring(status.indexOf("voluntary_ctxt_switches")));
            // A reader that has a request may sleep too, for a lock of the JVM.
            reads = reads || proc(tid, "syscall").matches(firstArgument);
        }
        return reads && starting.get() == 0 ? switches : null;
    }

    /** {@code /proc/TID/NAME}; empty if the thread has ended. */
    private static String proc(int tid, String name) {
        try {
            return ProcessFiles.PROC.read(tid, name);
        } catch (IOException e) {
            return "";
        }
    }

    @Override
    public Thread platform(String name, Runnable body) {
        if (name.equals(TIMED_THREAD)) {
            return super.platform(name, () -> {});
        } else if (!real) {
            return super.platform(name, body);
        }
        starting.incrementAndGet();
        return super.platform(name, () -> {
            int tid = ProcessFiles.PROC.ownThread();
            tids.add(tid);
            starting.decrementAndGet();
            try {
                body.run();
            } finally {
                tids.remove(tid);
            }
        });
    }

    /** /proc does not show virtual threads. */
    @Override
    public Thread virtual(String name, Runnable body) {
        return platform(name, body);
    }
}
