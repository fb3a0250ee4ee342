package org.scoutfs.app.mount;

import java.io.BufferedReader;
import java.io.File;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;
import org.scoutfs.common.ioctl.IoctlFile;
import org.scoutfs.common.system.ProcessText;
import org.scoutfs.error.Errno;
import org.scoutfs.error.FsException;
import org.scoutfs.error.Reason;
import org.scoutfs.libc.NameText;
import org.scoutfs.libc.OpenFlags;
import org.scoutfs.mount.DeviceCheck;
import org.scoutfs.mount.MountOptions;

/** Starts the daemon of a mount, which takes a session of its own later, and waits until it says how it went. */
public final class DaemonLauncher {
    static final String READY = "ready ";
    static final String FAILED = "failed ";
    static final String WAITS = "waits ";
    static final String WARNS = "warns ";

    /** As long as the daemon tries to leave the cluster. */
    private static final long ABANDON_SECONDS = 25;

    private DaemonLauncher() {}

    /** Mounts with the options of a mount command's {@code -o}. The daemon has ended if this fails. */
    public static void launch(String options, Path data, Path directory, Path log) throws FsException {
        launch(MountWords.split(List.of(options)), data, directory, log, reason -> {}, warning -> {});
    }

    /**
     * @param log where it logs, null for the default
     * @param waits is told what the mount waits for, a phrase; empty if that is nothing unusual
     * @param warnings gets the warnings of the daemon about a mount that succeeds
     * @return what the daemon says when the mount answers
     * @throws FsException why it does not; the daemon has ended
     */
    static String launch(
            MountWords words,
            Path data,
            Path directory,
            @Nullable Path log,
            Consumer<String> waits,
            Consumer<String> warnings)
            throws FsException {
        MountOptions options = MountOptions.parse(words.options());
        // A start of a daemon takes a second, and what it says about its devices can be said at once.
        if (options.metadevPath() != null) {
            DeviceCheck.check(NameText.path(options.metadevPath()), data, options.readOnly());
        }
        Path logFile = log == null ? defaultLog(data, directory) : log.toAbsolutePath();
        Process daemon = start(words, data, directory, logFile);
        Thread abandon = new Thread(() -> abandon(daemon), "scoutfs-mount-abandon");
        Runtime.getRuntime().addShutdownHook(abandon);
        String word = word(daemon, logFile, waits, warnings);
        try {
            Runtime.getRuntime().removeShutdownHook(abandon);
        } catch (IllegalStateException e) {
            throw new FsException(Errno.EINTR, "ended by a signal before the mount was ready", e);
        }
        if (word.startsWith(READY)) {
            try {
                MountCaller.sayHeard(daemon.getOutputStream());
                return word.substring(READY.length());
            } catch (IOException e) {
                throw new FsException(
                        Errno.EIO, "the daemon ended as soon as it had mounted; see " + NameText.of(logFile), e);
            }
        }
        if (word.startsWith(FAILED)) {
            String[] failure = word.split(" ", 3);
            throw new FsException(Errno.of(Integer.parseInt(failure[1])), failure[2]);
        }
        throw new FsException(
                Errno.EIO,
                "the daemon ended before it had mounted; see " + NameText.of(logFile)
                        + (word.isEmpty() ? "" : ": " + word));
    }

    private static Path defaultLog(Path data, Path directory) throws FsException {
        try {
            return LogPlace.of(data, directory);
        } catch (IOException e) {
            throw new FsException(
                    Errno.EIO, "cannot find a place for the log; name one with --log: " + Reason.of(e), e);
        }
    }

    /** How it went, in the daemon's words; the last line that it wrote if it ended without saying so. */
    private static String word(Process daemon, Path logFile, Consumer<String> waits, Consumer<String> warnings)
            throws FsException {
        String last = "";
        try (BufferedReader lines = daemon.inputReader(StandardCharsets.ISO_8859_1)) {
            for (String bytes = lines.readLine(); bytes != null; bytes = lines.readLine()) {
                String line = NameText.decode(bytes.getBytes(StandardCharsets.ISO_8859_1));
                if (line.startsWith(READY) || line.startsWith(FAILED)) {
                    return line;
                } else if (line.startsWith(WAITS)) {
                    waits.accept(line.substring(WAITS.length()));
                } else if (line.startsWith(WARNS)) {
                    warnings.accept(line.substring(WARNS.length()));
                } else {
                    last = line;
                }
            }
            return last;
        } catch (IOException e) {
            throw new FsException(Errno.EIO, "lost the daemon while it mounted; see " + NameText.of(logFile), e);
        }
    }

    /** This process ends before the mount is ready: so does the daemon, and is gone on return unless it hangs. */
    private static void abandon(Process daemon) {
        try {
            daemon.getOutputStream().close();
            daemon.waitFor(ABANDON_SECONDS, TimeUnit.SECONDS);
        } catch (IOException | InterruptedException e) {
            daemon.destroy();
        }
    }

    /** The command line of a daemon. */
    static List<String> command(
            MountWords words, Path data, Path directory, Path logFile, Map<String, String> environment)
            throws FsException {
        List<String> command = new ArrayList<>();
        command.add(Path.of(System.getProperty("java.home"), "bin", "java").toString());
        command.addAll(DaemonFlags.forDaemon(logFile, MountOptions.parse(words.options()), environment));
        command.addAll(List.of("-cp", ClassPath.ofCommand()));
        command.addAll(MountDaemon.commandLine(words, data, directory));
        return command;
    }

    private static Process start(MountWords words, Path data, Path directory, Path logFile) throws FsException {
        // In our process group until it has mounted: of an automount's users, that is the only one that the kernel lets
        // pass.
        List<String> command = command(words, data, directory, logFile, System.getenv());
        String log = NameText.of(logFile);
        if (NameText.isAscii(log)) {
            return start(command, new File(log));
        }
        // Java's files lose bytes that the locale does not have. Calls of C functions cost time at each start, though.
        int logFlags = OpenFlags.O_WRONLY | OpenFlags.O_CREAT | OpenFlags.O_APPEND;
        try (IoctlFile opened = IoctlFile.open(log, logFlags, 0666)) {
            return start(command, opened.inProc());
        }
    }

    private static Process start(List<String> command, File log) throws FsException {
        try {
            return new ProcessBuilder(ProcessText.command(command))
                    .directory(new File("/"))
                    .redirectError(ProcessBuilder.Redirect.appendTo(log))
                    .start();
        } catch (IOException e) {
            throw new FsException(Errno.EIO, "cannot start the daemon: " + Reason.of(e), e);
        }
    }
}
