package org.scoutfs.fuse.caller;

import java.io.IOException;
import org.scoutfs.libc.ProcessFiles;
import org.scoutfs.libc.ShownText;

/**
 * The process to which a thread belongs that sent a request.
 *
 * @param pid 0: the kernel itself, or a process that this one cannot see
 * @param name as it calls itself, fit to be shown
 */
public record CallingProcess(int pid, String name) {

    /** @param tid as it came with the request */
    public static CallingProcess of(int tid) {
        if (tid == 0) {
            return new CallingProcess(0, "kernel");
        }
        try {
            int pid = Integer.parseInt(ProcessFiles.PROC.status(tid, "Tgid"));
            return new CallingProcess(pid, ShownText.of(ProcessFiles.PROC.name(pid)));
        } catch (IOException | RuntimeException e) {
            // it has ended
            return new CallingProcess(tid, "?");
        }
    }
}
