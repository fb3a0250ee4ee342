package org.scoutfs.app.control;

import java.io.IOException;
import java.util.HashMap;
import java.util.Map;
import org.scoutfs.filelock.ListedLock;
import org.scoutfs.libc.ProcessFiles;

/** Programs and users of the processes in one list of locks, each read once. One thread. */
final class LockingProcesses {

    private record Found(int uid, String program) {}

    private static final Found UNKNOWN = new Found(ListedLock.NO_USER, "");

    private final Map<Integer, Found> known = new HashMap<>();

    /** With its program, and its user if it had none. A lock can outlive the process that took it. */
    ListedLock describe(ListedLock lock) {
        Found found = lock.pid() <= 0 ? UNKNOWN : known.computeIfAbsent(lock.pid(), LockingProcesses::read);
        return lock.withProcess(lock.uid() == ListedLock.NO_USER ? found.uid : lock.uid(), found.program);
    }

    private static Found read(int pid) {
        try {
            // The last id is the one for files, which FUSE sends, too.
            String ids = ProcessFiles.PROC.status(pid, "Uid");
            int uid = Integer.parseUnsignedInt(ids.substring(ids.lastIndexOf('\t') + 1));
            return new Found(uid, ProcessFiles.PROC.name(pid));
        } catch (IOException | NumberFormatException e) {
            return UNKNOWN;
        }
    }
}
