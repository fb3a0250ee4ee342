package org.scoutfs.app.mount;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.TimeUnit;
import org.scoutfs.common.mounts.MountOwner;
import org.scoutfs.common.system.ProcessText;
import org.scoutfs.error.Errno;
import org.scoutfs.error.FsException;
import org.scoutfs.fuse.mount.MountCalls;
import org.scoutfs.ledger.Ledger;
import org.scoutfs.ledger.LedgerFile;
import org.scoutfs.libc.Descriptors;
import org.scoutfs.libc.NameText;
import org.scoutfs.libc.OpenFlags;
import org.scoutfs.libc.ProcessFiles;
import org.scoutfs.mount.MountOptions;

/**
 * The daemon of a mount on this host, as {@code scoutfs restart} finds it in {@code /proc}.
 *
 * @param words its command line
 */
record RunningDaemon(long pid, List<String> words) {
    /** From the end of the command line: the main class, {@code -o}, the options, the data device, the directory. */
    private static final int OWN_WORDS = 5;

    private static final long PAUSE_MS = 20;

    /** All that this user may see, by their directories. Successors that wait are among them. */
    static List<RunningDaemon> all() {
        return ProcessHandle.allProcesses()
                .map(process -> new RunningDaemon(process.pid(), ProcessText.commandLine(process.pid())))
                .filter(daemon -> daemon.words.size() > OWN_WORDS
                        && daemon.fromEnd(OWN_WORDS).equals(MountDaemon.class.getName()))
                .filter(RunningDaemon::seesOurMounts)
                .sorted(Comparator.comparing(RunningDaemon::directory))
                .toList();
    }

    private String fromEnd(int count) {
        return words.get(words.size() - count);
    }

    /** As it was given to the mount command. */
    Path directory() {
        return NameText.path(fromEnd(1));
    }

    /** One in a container has other files under the paths of this program. */
    private boolean seesOurMounts() {
        try {
            return Files.isSameFile(ProcessFiles.path(pid, "root"), Path.of("/"));
        } catch (IOException e) {
            return false;
        }
    }

    /** Whether the user of this process is its user. */
    boolean isOurs() {
        try {
            return ProcessFiles.uid(pid) == MountCalls.geteuid();
        } catch (IOException e) {
            return false;
        }
    }

    /**
     * Has it hand its mount over to a daemon of this program.
     *
     * @return the process id of that
     * @throws FsException why not
     */
    long restart(long timeoutSeconds) throws FsException, IOException, InterruptedException {
        LedgerFile file = openLedger();
        Ledger ledger = Ledger.of(file);
        if (ledger.get(Ledger.Word.PID) == 0) {
            throw new FsException(
                    Errno.EOPNOTSUPP,
                    "it is not mounted yet, or has io_uring and a request timeout of the kernel: for that, mount it"
                            + " again with transport=device");
        }
        if (!file.take(LedgerFile.Role.COMMAND) || RestartRequest.isOpen(ledger)) {
            throw new FsException(Errno.EBUSY, "another restart of it is under way");
        }
        RestartRequest.ask(ledger, successor());
        long deadline = System.nanoTime() + TimeUnit.SECONDS.toNanos(timeoutSeconds);
        while (RestartRequest.isOpen(ledger)) {
            if (System.nanoTime() - deadline > 0) {
                throw new FsException(
                        Errno.ETIMEDOUT,
                        "no new daemon after " + timeoutSeconds + " s; the log says what it waits for");
            }
            TimeUnit.MILLISECONDS.sleep(PAUSE_MS);
        }
        String failure = ledger.get(Ledger.Text.OUTCOME);
        if (!failure.isEmpty()) {
            throw new FsException(Errno.EIO, failure);
        }
        return ledger.get(Ledger.Word.PID);
    }

    private LedgerFile openLedger() throws FsException, IOException {
        try {
            int fd = Descriptors.open(MountOwner.ledger(pid).toString(), OpenFlags.O_RDWR | OpenFlags.O_CLOEXEC);
            if (fd < 0) {
                throw new IOException(
                        "its ledger cannot be opened: " + Errno.of(-fd).text());
            }
            return LedgerFile.of(fd);
        } catch (NoSuchFileException e) {
            throw new FsException(
                    Errno.EOPNOTSUPP, "its daemon has no ledger, and its log says why: unmount and mount again", e);
        }
    }

    /** With its options, its log, and the settings for its JVM. */
    private List<String> successor() throws FsException, IOException {
        Map<String, String> environment = new HashMap<>();
        for (String entry : ProcessText.environment(pid)) {
            String[] parts = entry.split("=", 2);
            environment.put(parts[0], parts[parts.length - 1]);
        }
        Path log = Files.readSymbolicLink(ProcessFiles.path(pid, "fd/2"));
        MountWords options = MountWords.split(List.of(fromEnd(3)));
        try {
            MountOptions _ = MountOptions.parse(options.options());
        } catch (FsException e) {
            throw new FsException(e.errno(), e.getMessage() + ". Unmount, and mount again without that option", e);
        }
        return DaemonLauncher.command(
                options,
                NameText.path(fromEnd(2)),
                directory(),
                log.isAbsolute() ? log : LogPlace.NOWHERE,
                environment);
    }
}
