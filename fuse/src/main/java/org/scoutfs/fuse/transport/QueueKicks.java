package org.scoutfs.fuse.transport;

import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import org.scoutfs.error.Reason;
import org.scoutfs.fuse.protocol.Opcode;
import org.scoutfs.host.Uninterruptibly;
import org.scoutfs.libc.NameText;

/**
 * Fetches the requests that have come while no daemon served the queues of io_uring (spec/fuse/restarts.md#io_uring).
 * The kernel gives such a request out only in exchange for a reply on its queue. So a process on each processor calls
 * statfs(2) of the mount, which needs no lock of the kernel, and is answered at once with an error. Safe for all
 * threads.
 *
 * <p>A thread of the daemon must not make these calls: it would keep a killed daemon from ending.
 */
public final class QueueKicks {
    private static final System.Logger LOG = System.getLogger(QueueKicks.class.getName());

    private final Set<Long> pids = ConcurrentHashMap.newKeySet();

    /** Whether a request is one of these calls. */
    public boolean isKick(Exchange x) {
        return x.request().opcode() == Opcode.STATFS
                && pids.contains((long) x.request().pid());
    }

    /** On a thread of its own, which ends afterwards. */
    public void run(Path mountPoint, int queues) {
        String script = script(mountPoint);
        List<Process> callers = new ArrayList<>();
        try {
            for (int queue = 0; queue < queues; queue++) {
                // A process begins with the processors of the thread that starts it.
                if (TransportCalls.bindToProcessor(queue) == 0) {
                    callers.add(start(script));
                }
            }
        } catch (IOException e) {
            LOG.log(
                    System.Logger.Level.WARNING,
                    "calls from the time of the restart wait until the next call on their processor: {0}",
                    Reason.of(e));
        }
        callers.forEach(caller -> Uninterruptibly.await(caller::waitFor));
        pids.clear();
    }

    /**
     * It waits for the end of its input, by when its process id is known. Most entries go on fetching by themselves.
     * One whose request waits does not: so there is a call for each entry.
     */
    private static String script(Path mountPoint) {
        return """
            place=$(printf '%s.')
            set -- "${place%%.}"
            while [ $# -lt %s ]; do set -- "$@" "$@"; done
            read -r go
            exec stat -f -- "$@"
            """.formatted(NameText.octal(NameText.of(mountPoint)), RingQueue.ENTRIES);
    }

    private Process start(String script) throws IOException {
        ProcessBuilder builder = new ProcessBuilder("/bin/sh", "-c", script)
                .redirectOutput(ProcessBuilder.Redirect.DISCARD)
                .redirectError(ProcessBuilder.Redirect.DISCARD);
        builder.environment().put("PATH", "/usr/bin:/bin");
        Process caller = builder.start();
        pids.add(caller.pid());
        caller.getOutputStream().close();
        return caller;
    }
}
