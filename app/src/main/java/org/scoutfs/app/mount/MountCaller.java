package org.scoutfs.app.mount;

import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.util.List;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.LockSupport;
import org.scoutfs.common.system.ProcessEnd;
import org.scoutfs.libc.ProcessFiles;

/**
 * Whoever waits for a mount, and may be killed meanwhile.
 *
 * <p>The daemon's is the mount command, at the other end of its standard input. The command says there that it has
 * heard that the mount is ready. If it ends before, by whatever signal, the kernel closes the pipe, and the daemon
 * knows that nobody waits for its mount.
 *
 * <p>The command's may be mount(8), which runs it through its helper. If that or the helper is killed, nobody tells the
 * command; but a process that has lost its parent gets another one.
 */
final class MountCaller {
    private static final int HEARD = '\n';

    /** Set by the helper: the process id of mount(8). */
    private static final String VARIABLE = "SCOUTFS_MOUNT_CALLER";

    private static final long POLL_NANOS = TimeUnit.MILLISECONDS.toNanos(200);

    private MountCaller() {}

    /** The command: from here on the mount stays whatever happens to this process. */
    static void sayHeard(OutputStream toDaemon) throws IOException {
        toDaemon.write(HEARD);
        toDaemon.close();
    }

    /**
     * The daemon.
     *
     * @param gone called by a thread of its own if the command has ended without having heard that the mount is ready
     */
    static void watch(InputStream fromCommand, Runnable gone) {
        Thread.ofPlatform().daemon().name("scoutfs-caller").start(() -> {
            if (!hasHeard(fromCommand)) {
                gone.run();
            }
        });
    }

    private static boolean hasHeard(InputStream fromCommand) {
        try (fromCommand) {
            return fromCommand.read() == HEARD;
        } catch (IOException e) {
            // not a pipe: nobody there who could say more
            return false;
        }
    }

    /**
     * The command.
     *
     * @param gone called once by a thread of its own when mount(8), or a process between it and this one, has ended
     */
    static void watchMount8(Runnable gone) {
        String caller = System.getenv(VARIABLE);
        if (caller == null || !caller.matches("[0-9]{1,10}")) {
            return;
        }
        long pid = Long.parseLong(caller);
        Thread.ofPlatform().daemon().name("scoutfs-mount-caller").start(() -> {
            while (isAncestor(pid)) {
                LockSupport.parkNanos(POLL_NANOS);
            }
            gone.run();
        });
    }

    /**
     * Whether this process descends from another one without a gap. {@link ProcessHandle} does not name a parent that
     * this user may not look at, such as a set-uid mount(8).
     */
    static boolean isAncestor(long pid) {
        long ancestor = ProcessHandle.current().pid();
        while (ancestor > 1 && ancestor != pid) {
            List<String> stat = ProcessEnd.stat(ancestor);
            ancestor = stat.isEmpty() ? 0 : Long.parseLong(stat.get(ProcessFiles.PARENT));
        }
        return ancestor == pid;
    }
}
