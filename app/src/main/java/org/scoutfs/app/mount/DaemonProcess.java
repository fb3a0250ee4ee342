package org.scoutfs.app.mount;

import java.io.FileDescriptor;
import java.io.FileInputStream;
import java.io.FileOutputStream;
import java.io.PrintWriter;
import java.util.List;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;
import org.scoutfs.common.output.ByteText;
import org.scoutfs.common.system.ProcessText;
import org.scoutfs.error.Errno;
import org.scoutfs.error.FsException;
import org.scoutfs.error.Reason;
import org.scoutfs.host.MountIdent;
import org.scoutfs.ledger.LedgerFile;
import org.scoutfs.libc.CFunction;
import org.scoutfs.libc.NameText;
import org.scoutfs.mount.MountOptions;

/** The process of a {@link MountDaemon} in the background: its arguments, its session, and its last words. */
final class DaemonProcess {
    private static final System.Logger LOG = System.getLogger(DaemonProcess.class.getName());

    private DaemonProcess() {}

    /** Tells the process that has started this one how it went; its end of the pipe is standard output. */
    static void run(String[] args) {
        PrintWriter pipe = new PrintWriter(ByteText.writer(new FileOutputStream(FileDescriptor.out)), true);
        try {
            String[] given = ProcessText.arguments(args);
            MountWords words = MountWords.split(List.of(given[1]));
            MountOptions options = MountOptions.parse(words.options());
            MemoryPressure.prepare();
            Consumer<String> waits = reason -> pipe.println(DaemonLauncher.WAITS + reason);
            MountDaemon daemon =
                    new MountDaemon(options, words, NameText.path(given[2]), NameText.path(given[3]), waits);
            if (Successor.isThis()) {
                leaveSession();
                Successor.run(daemon, pipe);
                return;
            }
            MountCaller.watch(new FileInputStream(FileDescriptor.in), () -> System.exit(1));
            DaemonScope.enter();
            daemon.run(newLedger(), warning -> pipe.println(DaemonLauncher.WARNS + warning), line -> {
                leaveSession();
                pipe.println(DaemonLauncher.READY + line);
                pipe.close();
            });
        } catch (FsException e) {
            fail(pipe, e);
        } catch (RuntimeException | Error e) {
            fail(pipe, new FsException(Errno.EIO, "the daemon failed: " + Reason.of(e), e));
        }
    }

    private static @Nullable LedgerFile newLedger() {
        try {
            return LedgerFile.create();
        } catch (FsException e) {
            LOG.log(System.Logger.Level.WARNING, "this mount ends with its daemon: {0}", e.getMessage());
            return null;
        }
    }

    /** From here on no terminal's hangup or interrupt reaches this process. */
    private static void leaveSession() {
        long session = CFunction.ofInt("setsid").call(0);
        if (session < 0) {
            LOG.log(
                    System.Logger.Level.WARNING,
                    "no session of its own, the daemon ends with the terminal: {0}",
                    Errno.of((int) -session).text());
        }
    }

    /** Ends the process, whatever threads are left: the command waits for the end of the pipe. */
    private static void fail(PrintWriter pipe, FsException e) {
        MountIdent.run(MountDaemon.NO_VOLUME_YET, () -> LOG.log(System.Logger.Level.ERROR, e.getMessage(), defect(e)));
        String oneLine = String.valueOf(e.getMessage()).replace('\n', ' ');
        pipe.println(
                (Successor.isThis() ? "" : DaemonLauncher.FAILED + e.errno().number() + " ") + oneLine);
        halt(1);
    }

    /** Ends the process at once, as if it were killed. */
    static void halt(int status) {
        try {
            CFunction.ofInt("_exit").call(status);
        } finally {
            Runtime.getRuntime().halt(status);
        }
    }

    /** What a developer has to look at with its stack trace; null if the message is for an administrator. */
    private static @Nullable Throwable defect(FsException e) {
        return e.getCause() instanceof RuntimeException || e.getCause() instanceof Error ? e : null;
    }
}
