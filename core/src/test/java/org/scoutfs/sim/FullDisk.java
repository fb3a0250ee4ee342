package org.scoutfs.sim;

import java.util.concurrent.TimeUnit;
import org.scoutfs.error.Errno;
import org.scoutfs.error.FsException;
import org.scoutfs.fs.Modes;
import org.scoutfs.host.HostClock;
import org.scoutfs.vfs.Vfs;

/** A data device without room, and room again. Calls of this run in the simulation. */
final class FullDisk {
    private static final String PREFIX = "full-";
    private static final long CHUNK_BYTES = 1L << 30;
    private static final int PROBE_BYTES = 64 << 10;

    /** So long may it take until what was removed can be used. */
    private static final long TIMEOUT_NANOS = TimeUnit.MINUTES.toNanos(2);

    private FullDisk() {}

    /** One file takes all there is; ends also if something fails. */
    static void fill(Vfs vfs, int number) {
        try {
            Vfs.Created created = vfs.create(
                    Program.ROOT, Vfs.ROOT_INO, Program.bytes(PREFIX + number), Tree.FILE_MODE, Modes.O_RDWR);
            try {
                for (long end = 0; ; end += CHUNK_BYTES) {
                    vfs.fallocate(created.file(), 0, end, CHUNK_BYTES);
                }
            } finally {
                vfs.release(created.file());
                vfs.forget(created.attributes().ino(), 1);
            }
        } catch (FsException e) {
            // it is full now, or the host has other troubles
        }
    }

    /** Removes what fills it. */
    static boolean empty(Vfs vfs) throws FsException {
        for (String name : Seen.names(vfs, Vfs.ROOT_INO)) {
            if (name.startsWith(PREFIX)) {
                vfs.unlink(Program.ROOT, Vfs.ROOT_INO, Program.bytes(name));
            }
        }
        return true;
    }

    /** @throws FsException if there is no room, although there should be some */
    static boolean hasRoom(Vfs vfs, HostClock clock, String name) throws FsException, InterruptedException {
        long limit = clock.nanoTime() + TIMEOUT_NANOS;
        while (!take(vfs, Program.bytes(name), clock.nanoTime() > limit)) {
            clock.sleep(TimeUnit.SECONDS.toNanos(1));
        }
        return true;
    }

    private static boolean take(Vfs vfs, byte[] name, boolean must) throws FsException {
        try {
            Vfs.Created created = vfs.create(Program.ROOT, Vfs.ROOT_INO, name, Tree.FILE_MODE, Modes.O_RDWR);
            try {
                vfs.fallocate(created.file(), 0, 0, PROBE_BYTES);
            } finally {
                vfs.release(created.file());
                vfs.forget(created.attributes().ino(), 1);
                vfs.unlink(Program.ROOT, Vfs.ROOT_INO, name);
            }
            return true;
        } catch (FsException e) {
            if (e.errno() != Errno.ENOSPC || must) {
                throw e;
            }
            return false;
        }
    }
}
