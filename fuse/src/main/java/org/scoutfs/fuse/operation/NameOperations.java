package org.scoutfs.fuse.operation;

import org.scoutfs.error.Errno;
import org.scoutfs.error.FsException;
import org.scoutfs.fs.Attributes;
import org.scoutfs.fs.Modes;
import org.scoutfs.fuse.cache.DirectoryNodes;
import org.scoutfs.fuse.cache.KernelCache;
import org.scoutfs.fuse.protocol.NodeId;
import org.scoutfs.fuse.protocol.ReplyBuffer;
import org.scoutfs.fuse.protocol.Request;
import org.scoutfs.fuse.protocol.Wire.EntryOut;
import org.scoutfs.fuse.protocol.Wire.LinkIn;
import org.scoutfs.fuse.protocol.Wire.MkdirIn;
import org.scoutfs.fuse.protocol.Wire.MknodIn;
import org.scoutfs.fuse.protocol.Wire.Rename2In;
import org.scoutfs.fuse.protocol.Wire.RenameIn;
import org.scoutfs.fuse.transport.Exchange;

/** Requests on names. Each returns the length of the reply's body; failures are exceptions. */
final class NameOperations {
    private static final int ENOENT = -Errno.ENOENT.number();

    private final Session session;
    private final KernelCache cache;

    NameOperations(Session session) {
        this.session = session;
        this.cache = session.cache;
    }

    /** Also of "." and "..": so NFS and file handles find an inode by its number alone. */
    int lookup(Exchange x) throws FsException {
        byte[] name = x.request().name(0);
        long dir = x.ino();

        x.inFlight().at(DirectoryNodes.place(x.request().nodeId(), name));
        Attributes found = session.vfs.lookupOrNull(x.caller(), dir, name);
        if (found == null) {
            return isDots(name) ? ENOENT : absent(x, dir, name);
        }
        if (found.ino() == dir
                && !Modes.isDirectory(found.mode())
                && !NodeId.isFirst(x.request().nodeId())) {
            session.vfs.forget(dir, 1);
            throw new FsException(Errno.ESTALE, "a file handle of an inode that there cannot be");
        }
        if (isDots(name)) {
            return withoutName(x, found);
        }
        if (Modes.isDirectory(found.mode())
                && session.directories.find(found.ino(), x.request().nodeId(), name)) {
            cache.dropDirectory(found.ino());
        }
        return session.grants.entry(x, dir, name, found);
    }

    int mknod(Exchange x) throws FsException {
        Request r = x.request();
        byte[] name = r.name(MknodIn.SIZE);
        x.caller().creating(r.int32(MknodIn.UMASK), r.supplementaryGroup());
        int device = ReplyBuffer.deviceFromKernel(r.int32(MknodIn.RDEV));
        Attributes made = session.vfs.mknod(x.caller(), x.ino(), name, r.int32(MknodIn.MODE), device);
        cache.changedNames(x, x.ino());
        return session.grants.entry(x, x.ino(), name, made);
    }

    int mkdir(Exchange x) throws FsException {
        Request r = x.request();
        byte[] name = r.name(MkdirIn.SIZE);
        x.caller().creating(r.int32(MkdirIn.UMASK), r.supplementaryGroup());
        Attributes made = session.vfs.mkdir(x.caller(), x.ino(), name, r.int32(MkdirIn.MODE));
        cache.changedNames(x, x.ino());
        return session.grants.entry(x, x.ino(), name, made);
    }

    int symlink(Exchange x) throws FsException {
        Request r = x.request();
        byte[] name = r.name(0);
        byte[] target = r.name(name.length + 1);
        x.caller().creating(0, r.supplementaryGroup());
        Attributes made = session.vfs.symlink(x.caller(), x.ino(), name, target);
        cache.changedNames(x, x.ino());
        return session.grants.entry(x, x.ino(), name, made);
    }

    int link(Exchange x) throws FsException {
        Request r = x.request();
        byte[] name = r.name(LinkIn.SIZE);
        long target = NodeId.ino(r.int64(LinkIn.OLDNODEID));
        Attributes linked = session.vfs.link(x.caller(), target, x.ino(), name);
        cache.changedNames(x, x.ino());
        return session.grants.entry(x, x.ino(), name, linked);
    }

    int unlink(Exchange x) throws FsException {
        session.vfs.unlink(x.caller(), x.ino(), x.request().name(0));
        cache.changedNames(x, x.ino());
        return 0;
    }

    int rmdir(Exchange x) throws FsException {
        session.vfs.rmdir(x.caller(), x.ino(), x.request().name(0));
        cache.changedNames(x, x.ino());
        return 0;
    }

    int rename(Exchange x) throws FsException {
        Request r = x.request();
        return rename(x, r.int64(RenameIn.NEWDIR), RenameIn.SIZE, 0);
    }

    int rename2(Exchange x) throws FsException {
        Request r = x.request();
        return rename(x, r.int64(Rename2In.NEWDIR), Rename2In.SIZE, r.int32(Rename2In.FLAGS));
    }

    int readlink(Exchange x) throws FsException {
        byte[] target = session.vfs.readlink(x.caller(), x.ino());
        return x.reply().bytes(target);
    }

    private int rename(Exchange x, long newParent, int namesAt, int flags) throws FsException {
        byte[] name = x.request().name(namesAt);
        byte[] newName = x.request().name(namesAt + name.length + 1);
        long newDir = NodeId.ino(newParent);
        x.inFlight().alsoOn(newDir);
        long moved = session.vfs.rename(x.caller(), x.ino(), name, newDir, newName, flags);
        cache.changedNames(x, x.ino());
        cache.changedNames(x, newDir);
        if (moved != 0) {
            session.directories.rename(moved, x.request().nodeId(), name, newParent, newName);
        }
        session.grants.moved(x, x.ino(), newDir);
        return 0;
    }

    private int absent(Exchange x, long dir, byte[] name) {
        session.grants.openWindow(x);
        long nanos = session.grants.nameNanos(x, dir, name);
        if (nanos == 0) {
            return ENOENT;
        }
        x.reply().entry(0, 0, 0, 0, null);
        x.reply().entryNanos(0, nanos);
        return EntryOut.SIZE;
    }

    /**
     * Reached by number and not by name: there is no entry that could become wrong. The kernel wants the node that it
     * asked for.
     */
    private int withoutName(Exchange x, Attributes found) {
        long ino = found.ino();
        long node = ino == x.ino() ? x.request().nodeId() : session.directories.of(ino)[0];
        if (Modes.isDirectory(found.mode())) {
            long parent = session.directories.giveByHandle(node);
            if (parent != 0) {
                // The kernel has to ask for the name again, and to keep nothing of a directory with two node ids.
                cache.dropDirectory(parent);
                cache.dropDirectory(ino);
            }
        }
        return session.grants.entryWithoutName(x, node, found);
    }

    private static boolean isDots(byte[] name) {
        return name[0] == '.' && (name.length == 1 || (name.length == 2 && name[1] == '.'));
    }
}
