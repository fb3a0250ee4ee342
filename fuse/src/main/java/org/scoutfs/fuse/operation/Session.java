package org.scoutfs.fuse.operation;

import java.nio.file.Files;
import org.jspecify.annotations.Nullable;
import org.scoutfs.counter.Counter;
import org.scoutfs.counter.Counters;
import org.scoutfs.counter.Troubles;
import org.scoutfs.error.FsException;
import org.scoutfs.filelock.FileLocks;
import org.scoutfs.fs.Attributes;
import org.scoutfs.fuse.cache.DirectoryNodes;
import org.scoutfs.fuse.cache.Grants;
import org.scoutfs.fuse.cache.KernelCache;
import org.scoutfs.fuse.cache.KernelGroup;
import org.scoutfs.fuse.cache.KernelGroups;
import org.scoutfs.fuse.caller.CallerAccess;
import org.scoutfs.fuse.caller.MemoryCopies;
import org.scoutfs.fuse.file.OpenFiles;
import org.scoutfs.fuse.ioctl.TiedMarks;
import org.scoutfs.fuse.protocol.Terms;
import org.scoutfs.host.Host;
import org.scoutfs.libc.ProcessFiles;
import org.scoutfs.vfs.Vfs;

/** What the operations of one mount share. Safe for all threads. */
public final class Session {
    final Vfs vfs;
    final Terms terms;
    final Host host;

    /** Null if the kernel keeps the file locks. */
    final @Nullable FileLocks locks;

    final OpenFiles files;
    final KernelCache cache;
    final KernelGroups groups;
    final DirectoryNodes directories;
    final Grants grants;
    final RequestWatch watch;
    final ListedDirectories listed;
    final CallerAccess callerAccess = new CallerAccess();
    final MemoryCopies copies;
    final TiedMarks ties;
    final Troubles troubles;
    final Counter repeatedReads;

    /** The attributes of the root that were seen last. */
    volatile @Nullable Attributes lastOfRoot;

    /** The kernel has let go: callers wait no more, and their thread ids may be those of others. */
    private volatile boolean disconnected;

    public Session(
            Vfs vfs,
            Terms terms,
            OpenFiles files,
            KernelGroups groups,
            DirectoryNodes directories,
            KernelCache cache,
            RequestWatch watch,
            Host host,
            Counters counters) {
        this.watch = watch;
        this.vfs = vfs;
        this.terms = terms;
        this.host = host;
        this.locks = terms.sendsLocks() ? vfs.fileLocks() : null;
        this.files = files;
        this.cache = cache;
        this.groups = groups;
        this.directories = directories;
        this.grants = cache.grants();
        this.listed = new ListedDirectories(host.clock());
        this.copies = new MemoryCopies(host.threads());
        this.ties = new TiedMarks(vfs, host, Session::isThreadAlive);
        this.troubles = counters.troubles();
        this.repeatedReads = counters.get("fuse_repeated_reads");
    }

    /** So that umount(8) can be answered without a leader. May wait for the lock of the root. */
    public void statRoot() {
        try {
            lastOfRoot = vfs.getattr(Vfs.ROOT_INO);
        } catch (FsException e) {
            // The first GETATTR gets the failure, too.
        }
    }

    /** Notes something that the kernel may have of an inode, by a flag of {@link KernelGroup}. */
    void mark(long ino, long flag) {
        groups.of(ino).mark(ino, flag);
    }

    static boolean isThreadAlive(int id) {
        return Files.exists(ProcessFiles.path(id, ""));
    }

    boolean disconnected() {
        return disconnected;
    }

    public void disconnect() {
        disconnected = true;
        cache.disconnect();
    }

    /** Gives back everything that the kernel still had when it went away. */
    public void releaseEverything() {
        files.releaseAll();
        grants.forgetAll();
    }

    /** When no request is executed any more. */
    public void close() {
        ties.close();
        copies.close();
    }
}
