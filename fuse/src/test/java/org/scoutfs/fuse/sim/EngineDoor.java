package org.scoutfs.fuse.sim;

import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.lang.foreign.MemorySegment;
import org.scoutfs.error.FsException;
import org.scoutfs.fs.AttributeChanges;
import org.scoutfs.fs.Credentials;
import org.scoutfs.fs.OpenFile;
import org.scoutfs.libc.NameText;
import org.scoutfs.vfs.HeldEntry;
import org.scoutfs.vfs.LocalVfs;
import org.scoutfs.vfs.PathFiles;
import org.scoutfs.vfs.PathWalk;
import org.scoutfs.vfs.SimpleCredentials;
import org.scoutfs.vfs.Vfs;

/**
 * Changes beside the kernel, as root, through the same mount: so programs that embed the engine and ioctls make them.
 */
record EngineDoor(String name, LocalVfs vfs) implements Door {
    private static final Credentials ROOT = SimpleCredentials.root().withUmask(0);

    @Override
    public int uid() {
        return 0;
    }

    @Override
    public void write(String path, int flags, long offset, byte[] bytes) throws FsException {
        OpenFile file = files().open(path, flags);
        try {
            if (bytes.length > 0) {
                KernelDoor.whole(vfs.write(file, offset, MemorySegment.ofArray(bytes), false), bytes);
            }
        } finally {
            vfs.release(file);
        }
    }

    /** A whole file. */
    byte[] read(String path) throws FsException, IOException {
        ByteArrayOutputStream bytes = new ByteArrayOutputStream();
        files().copyOut(path, bytes);
        return bytes.toByteArray();
    }

    @Override
    public void truncate(String path, long sizeBytes) throws FsException {
        vfs.setattr(ROOT, ino(path), AttributeChanges.NONE.withSize(sizeBytes));
    }

    @Override
    public void chmod(String path, int mode) throws FsException {
        vfs.setattr(ROOT, ino(path), AttributeChanges.NONE.withMode(mode));
    }

    @Override
    public void mkdir(String path, int mode) throws FsException {
        vfs.forget(vfs.mkdir(ROOT, ino(Walk.parent(path)), last(path), mode).ino(), 1);
    }

    @Override
    public void rmdir(String path) throws FsException {
        vfs.rmdir(ROOT, ino(Walk.parent(path)), last(path));
    }

    @Override
    public void unlink(String path) throws FsException {
        vfs.unlink(ROOT, ino(Walk.parent(path)), last(path));
    }

    @Override
    public void rename(String from, String to) throws FsException {
        try (HeldEntry source = PathWalk.of(vfs, ROOT, Vfs.ROOT_INO, NameText.encode(from))
                        .walk(false);
                HeldEntry target = PathWalk.of(vfs, ROOT, Vfs.ROOT_INO, NameText.encode(to))
                        .walk(false)) {
            vfs.rename(ROOT, source.dir(), source.name(), target.dir(), target.name(), 0);
        }
    }

    @Override
    public void link(String existing, String path) throws FsException {
        vfs.forget(
                vfs.link(ROOT, ino(existing), ino(Walk.parent(path)), last(path))
                        .ino(),
                1);
    }

    private PathFiles files() {
        return new PathFiles(vfs, ROOT);
    }

    private long ino(String path) throws FsException {
        return files().stat(path).ino();
    }

    private static byte[] last(String path) {
        return NameText.encode(Walk.last(path));
    }
}
