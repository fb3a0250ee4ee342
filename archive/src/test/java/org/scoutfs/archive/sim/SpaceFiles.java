package org.scoutfs.archive.sim;

import static org.scoutfs.archive.volume.EmbeddedVolume.CALLER;

import java.lang.foreign.MemorySegment;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import org.jspecify.annotations.Nullable;
import org.scoutfs.archive.volume.EmbeddedVolume;
import org.scoutfs.error.Errno;
import org.scoutfs.error.FsException;
import org.scoutfs.fs.Modes;
import org.scoutfs.fs.OpenFile;
import org.scoutfs.vfs.Vfs;

/**
 * The files of a seed whose data device fills, and the calls of its programs. Most files take their room by fallocate
 * beyond their ends, which costs the simulation nothing. Methods run in the simulation.
 */
final class SpaceFiles {
    static final int MIB = 1 << 20;

    private final World world;
    private final List<File> complete = new ArrayList<>();
    private int names;

    /** A file whose contents follow from its inode number. One program at a time uses it. */
    static final class File {
        final String name;
        final long ino;
        long size;

        /** It begins with a hole of so many bytes, which nothing reads. */
        long holeBytes;

        File(String name, long ino) {
            this.name = name;
            this.ino = ino;
        }
    }

    @FunctionalInterface
    interface Call {
        void with(OpenFile open) throws FsException, InterruptedException;
    }

    SpaceFiles(World world) {
        this.world = world;
    }

    /** Returns a file that no program uses until {@link #put}; null if there is none. */
    @Nullable
    File take() {
        return complete.isEmpty() ? null : complete.remove(world.random.nextInt(complete.size()));
    }

    void put(File file) {
        complete.add(file);
    }

    File create(Machine machine) throws FsException {
        String name = "f" + ++names;
        Vfs vfs = machine.node.vfs();
        long ino = vfs.mknod(CALLER, Vfs.ROOT_INO, EmbeddedVolume.bytes(name), Modes.S_IFREG | 0644, 0)
                .ino();
        vfs.forget(ino, 1);
        world.wishes.unruled.add(ino);
        return new File(name, ino);
    }

    void remove(Machine machine, File file) throws FsException {
        machine.node.vfs().unlink(CALLER, Vfs.ROOT_INO, EmbeddedVolume.bytes(file.name));
    }

    static void open(Machine machine, File file, int flags, Call call) throws FsException, InterruptedException {
        Vfs vfs = machine.node.vfs();
        vfs.lookup(CALLER, file.ino, EmbeddedVolume.bytes("."));
        OpenFile open = vfs.open(CALLER, file.ino, flags);
        try {
            call.with(open);
        } finally {
            vfs.release(open);
            vfs.forget(file.ino, 1);
        }
    }

    /** Gives a file room behind its coming end, and appends some bytes. No write may be cut short. */
    void grow(Machine machine, File file, long bytes, long room) throws FsException, InterruptedException {
        Vfs vfs = machine.node.vfs();
        world.note(machine + " adds " + bytes + " bytes and " + room + " of room to " + file.name);
        open(machine, file, Modes.O_WRONLY | (world.oneIn(2) ? Modes.O_APPEND : 0), open -> {
            for (long done = 0; done < room; done += 4 * MIB) {
                vfs.fallocate(
                        open, Vfs.FALLOC_KEEP_SIZE, file.size + bytes + MIB + done, Math.min(4 * MIB, room - done));
            }
            for (long end = file.size + bytes; file.size < end; ) {
                byte[] piece = contents(file, file.size, (int) Math.min(MIB, end - file.size));
                int written = vfs.write(open, file.size, MemorySegment.ofArray(piece), false);
                file.size += written;
                if (written < piece.length) {
                    throw new FsException(Errno.ENOSPC, "a write has taken " + written + " of " + piece.length);
                }
            }
        });
    }

    /** Reads all of a file in order, with a pause after each mebibyte. */
    void read(Machine machine, File file, long pauseNanos) throws FsException, InterruptedException {
        world.note(machine + " reads " + file.name);
        open(machine, file, 0, open -> {
            for (long at = file.holeBytes; at < file.size; at += MIB) {
                byte[] found = new byte[(int) Math.min(MIB, file.size - at)];
                int count = machine.node.vfs().read(open, at, MemorySegment.ofArray(found));
                world.require(
                        count == found.length && Arrays.equals(found, contents(file, at, count)),
                        "%s has other bytes at %d",
                        file.name,
                        at);
                machine.node.clock.sleep(pauseNanos);
            }
        });
    }

    /** One byte in 512 is not zero, and tells files and places apart. */
    private static byte[] contents(File file, long offset, int count) {
        byte[] bytes = new byte[count];
        for (long at = Math.ceilDiv(offset, 512) * 512; at < offset + count; at += 512) {
            bytes[(int) (at - offset)] = (byte) (((file.ino << 32) + at) * 0x9e3779b97f4a7c15L >>> 56 | 1);
        }
        return bytes;
    }
}
