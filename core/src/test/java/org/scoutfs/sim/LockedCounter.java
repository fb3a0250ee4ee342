package org.scoutfs.sim;

import static org.scoutfs.sim.Program.ROOT;

import java.lang.foreign.MemorySegment;
import org.jspecify.annotations.Nullable;
import org.scoutfs.error.FsException;
import org.scoutfs.fs.Modes;
import org.scoutfs.fs.OpenFile;
import org.scoutfs.mount.Mount;
import org.scoutfs.vfs.Vfs;

/** A number in a file that holders of a lock raise, without a sync. The next holder has to read it. */
final class LockedCounter {
    private static final byte[] NAME = Program.bytes("counter");

    private final LockModel model;
    private long value;

    /** Null if the last write has failed. */
    private @Nullable Written last;

    private record Written(LockHost host, Mount daemon) {}

    LockedCounter(LockModel model) {
        this.model = model;
    }

    static void create(Vfs vfs) throws FsException {
        Vfs.Created created = vfs.create(ROOT, Vfs.ROOT_INO, NAME, Tree.FILE_MODE, Modes.O_WRONLY);
        vfs.release(created.file());
        vfs.forget(created.attributes().ino(), 1);
        vfs.syncfs();
    }

    void raise(LockHost host, Mount daemon) {
        Vfs vfs = daemon.vfs();
        try {
            long ino = vfs.lookup(ROOT, Vfs.ROOT_INO, NAME).ino();
            try {
                OpenFile file = vfs.open(ROOT, ino, Modes.O_RDWR);
                try {
                    raise(host, daemon, file);
                } finally {
                    vfs.release(file);
                }
            } finally {
                vfs.forget(ino, 1);
            }
        } catch (FsException e) {
            // Which calls may fail is judged with the other programs.
            model.count("failed counts");
        }
    }

    private void raise(LockHost host, Mount daemon, OpenFile file) throws FsException {
        long[] number = new long[1];
        daemon.vfs().read(file, 0, MemorySegment.ofArray(number));
        if (host.daemon() != daemon) {
            return;
        }
        // A daemon that has died may have lost its write.
        if (last != null && last.host.daemon() == last.daemon) {
            model.count("counts read by " + (last.host == host ? "the same host" : "another host"));
            if (number[0] != value) {
                model.found("%s reads %d under the lock, and %s wrote %d"
                        .formatted(host.node.name, number[0], last.host.node.name, value));
            }
        }
        last = null;
        number[0] = ++value;
        daemon.vfs().write(file, 0, MemorySegment.ofArray(number), false);
        last = number[0] == value ? new Written(host, daemon) : null;
    }
}
