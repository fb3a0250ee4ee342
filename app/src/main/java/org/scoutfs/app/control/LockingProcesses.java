package org.scoutfs.app.control;

import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.util.HashMap;
import java.util.Map;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.scoutfs.filelock.ListedLock;
import org.scoutfs.fuse.caller.ProcessFiles;
import org.scoutfs.libc.NameText;

/** Programs and users of the processes in one list of locks, each read once. One thread. */
final class LockingProcesses {
    /** The fourth id is the one for files, which FUSE sends, too. */
    private static final Pattern UID = Pattern.compile("\nUid:(?:\t\\d+){3}\t(\\d+)");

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
            Matcher uid = UID.matcher(ProcessFiles.PROC.read(pid, "status"));
            String name = ProcessFiles.PROC.read(pid, "comm").replaceFirst("\n\\z", "");
            return new Found(
                    uid.find() ? Integer.parseUnsignedInt(uid.group(1)) : ListedLock.NO_USER,
                    NameText.decode(name.getBytes(StandardCharsets.ISO_8859_1)));
        } catch (IOException e) {
            return UNKNOWN;
        }
    }
}
