package org.scoutfs.fuse.cache;

import org.scoutfs.counter.Counter;
import org.scoutfs.counter.Counters;
import org.scoutfs.error.Errno;
import org.scoutfs.error.FsException;
import org.scoutfs.fs.Attributes;
import org.scoutfs.fs.Modes;
import org.scoutfs.fuse.caller.CallerState;
import org.scoutfs.fuse.file.Handle;
import org.scoutfs.fuse.file.KernelSize;
import org.scoutfs.fuse.file.OpenFiles;
import org.scoutfs.fuse.file.WritableFile;
import org.scoutfs.fuse.notify.NotificationBatch;
import org.scoutfs.fuse.notify.Notifier;
import org.scoutfs.fuse.protocol.Opcode;
import org.scoutfs.fuse.protocol.Terms;
import org.scoutfs.fuse.protocol.Wire;
import org.scoutfs.fuse.transport.Exchange;
import org.scoutfs.host.CallerThread;
import org.scoutfs.host.HostClock;
import org.scoutfs.libc.Platform;
import org.scoutfs.vfs.Vfs;

/**
 * Keeps one rule for the files that are open for reading: <b>the kernel knows the size of a file before it gets
 * anything that lies behind its old size</b> (spec/fuse/coherence.md#sizes).
 *
 * <p>The kernel trusts its own size without asking. It sends SIGBUS behind it, zeroes pages behind it when it writes
 * them back, and zeroes them behind a new size from a reply. A message makes its size larger and touches no byte; so
 * that message goes before each page, reply or return of a write that shows more of the file. Nothing but a reply makes
 * the size smaller; so no page is filled until such a reply is applied ({@link Cuts}).
 *
 * <p>Safe for all threads.
 */
public final class FileSizes {
    private static final long PAGE = Platform.pageBytes();

    private static final int MAX_REFUSED = 16;

    private final Vfs vfs;
    private final Terms terms;
    private final OpenFiles files;
    private final KernelGroups groups;
    private final Notifier notifier;
    private final SizeSender sender;
    private final InodeDropper inodes;
    private final CallerState callers;
    private final HostClock clock;
    private final Cuts cuts;
    private final Counter refusals;

    FileSizes(
            Vfs vfs,
            Terms terms,
            OpenFiles files,
            KernelGroups groups,
            Notifier notifier,
            SizeSender sender,
            InodeDropper inodes,
            CallerState callers,
            HostClock clock,
            Counters counters) {
        this.vfs = vfs;
        this.terms = terms;
        this.files = files;
        this.groups = groups;
        this.notifier = notifier;
        this.sender = sender;
        this.inodes = inodes;
        this.callers = callers;
        this.clock = clock;
        this.cuts = new Cuts(callers, clock);
        this.refusals = counters.get("fuse_reads_refused");
    }

    /**
     * A file was opened, and {@link OpenFiles} has counted it. Its size is read under the cluster lock after that, so a
     * mount that makes it longer later on will say so.
     *
     * @param known whether the kernel was given the attributes that the file has now
     */
    public void opened(long ino, boolean known) throws FsException {
        KernelSize file = files.size(ino);
        if (file == null) {
            return;
        }
        long since = groups.now();
        Attributes now = vfs.getattr(ino);
        file.rights = rights(now.mode(), now.uid(), now.gid());
        KernelGroup group = groups.of(ino);
        boolean old = group.has(ino, KernelGroup.OLD_SIZE);
        if (grow(ino, file, now.size(), since, old || !known || !group.has(ino, KernelGroup.ATTRIBUTES)) && old) {
            group.sentSize(ino, since);
        }
    }

    /** Another mount has made a file longer, and still has the lock. */
    void grownElsewhere(long ino, long sizeBytes) {
        KernelSize file = files.size(ino);
        if (file == null) {
            return;
        }
        cuts.awaitSizes(ino, true);
        file.lock.lock();
        try {
            // Each message for a page that a READ has locked would take a thread. That READ brings the size.
            boolean samePage = Math.ceilDiv(sizeBytes, PAGE) == Math.ceilDiv(file.leastBytes, PAGE);
            if (!samePage || !file.isStuck.getAsBoolean()) {
                grow(ino, file, sizeBytes, Long.MAX_VALUE, true);
            }
        } finally {
            file.lock.unlock();
        }
    }

    /** This mount has changed a file, and the kernel does not learn its size from that. */
    public void changed(long ino) {
        KernelSize file = files.size(ino);
        if (file == null) {
            return;
        }
        try {
            long since = groups.now();
            Attributes now = vfs.getattr(ino);
            if (Modes.isRegular(now.mode())) {
                growAfterChange(ino, file, now.size(), since);
            }
        } catch (FsException ignored) {
            // The file is deleted, its writer is being killed, or the mount ends. The next page brings the size.
        }
    }

    private void growAfterChange(long ino, KernelSize file, long sizeBytes, long since) {
        file.lock.lock();
        try {
            if (file.assumed) {
                // An open during the change has taken the new size for the one that the kernel knows.
                file.assumed = false;
                file.leastBytes = 0;
            }
            grow(ino, file, sizeBytes, since, true);
        } finally {
            file.lock.unlock();
        }
    }

    /** The kernel is about to make its size at least {@code endBytes}, because it has written up to there. */
    public void written(Exchange x, long ino, long endBytes, boolean append) throws FsException {
        KernelSize file = files.size(ino);
        if (file == null) {
            return;
        }
        cuts.end(x, ino);
        file.lock.lock();
        try {
            file.mostBytes = Math.max(file.mostBytes, endBytes);
            file.changed = groups.advance();
        } finally {
            file.lock.unlock();
        }
        if (append && vfs.getattr(ino).size() > endBytes) {
            changed(ino);
        }
    }

    /** The current reply will have these attributes. No window is open. */
    public void give(Exchange x, Attributes attributes) {
        give(x, attributes.ino(), attributes.size(), rights(attributes.mode(), attributes.uid(), attributes.gid()));
    }

    /** As {@link #give(Exchange, Attributes)}, with the {@link #rights} of the file. */
    public void give(Exchange x, long ino, long sizeBytes, int rights) {
        KernelSize file = files.size(ino);
        if (file == null) {
            return;
        }
        // The kernel drops a reply that a size has overtaken, and would check permissions by the mode of before.
        if (rights == file.rights && sizeBytes > file.leastBytes && !isOld(ino, sizeBytes)) {
            grow(ino, file, sizeBytes, x.since(), true);
        }
        file.rights = rights;
        if (sizeBytes != file.leastBytes || sizeBytes != file.mostBytes) {
            cuts.add(x, ino, sizeBytes, false);
            if (isOld(ino, sizeBytes)) {
                // A page with the new end may have been filled before the cut was noted.
                file.changed = groups.advance();
                inodes.dropAttributes(new long[] {ino});
                if (isDroppedIfOld(x)) {
                    // Its caller may go on to wait for a page, and stores into that would be left out in vain.
                    cuts.end(x, ino);
                }
            }
            mayBecome(file, sizeBytes);
        }
    }

    /** Whether the kernel drops the attributes of the current reply if it was told to forget them since it asked. */
    private boolean isDroppedIfOld(Exchange x) {
        int opcode = x.request().opcode();
        return terms.minor() >= Wire.MINOR_OUTDATES_REPLIES
                && (opcode == Opcode.GETATTR || opcode == Opcode.LOOKUP || opcode == Opcode.READDIRPLUS);
    }

    public static int rights(int mode, int uid, int gid) {
        return (mode * 65_599 + uid) * 65_599 + gid;
    }

    private boolean isOld(long ino, long sizeBytes) {
        try {
            return vfs.getattr(ino).size() != sizeBytes;
        } catch (FsException e) {
            return true;
        }
    }

    /** The current request is about to truncate a file. */
    public void truncating(Exchange x, long ino) {
        cuts.add(x, ino, Cuts.UNKNOWN, false);
    }

    /** The kernel takes this size from the current reply, whatever it has heard since it asked. */
    public void set(Exchange x, long ino, long sizeBytes) {
        KernelSize file = files.size(ino);
        if (file == null) {
            return;
        }
        cuts.add(x, ino, sizeBytes, true);
        file.lock.lock();
        try {
            file.truncated = groups.advance();
            file.leastBytes = sizeBytes;
            file.mostBytes = sizeBytes;
            file.changed = file.truncated;
        } finally {
            file.lock.unlock();
        }
    }

    /**
     * Pages were read for the current READ, and its window is open.
     *
     * @return false: they must be read again, after {@link #awaitCuts}
     */
    public boolean mayFill(Exchange x, long ino, long sizeBytes) {
        cuts.end(x, ino);
        if (cuts.isPending(ino)) {
            return false;
        }
        KernelSize file = files.size(ino);
        return file == null || grow(ino, file, sizeBytes, x.since(), true);
    }

    /** No window is open. */
    public void awaitCuts(long ino) {
        CallerThread.beforeBlocking();
        cuts.awaitSizes(ino, false);
    }

    /**
     * The current READ is about to fill pages with these bytes. A caller may have been waiting for one of the pages
     * since the file was shorter, and will zero the new bytes in it. Nothing can stop that. So those bytes are not
     * taken back from the kernel, and the page is dropped as soon as the caller is through.
     */
    public void guardAgainstCuts(long ino, long start, long end) {
        for (Cuts.Cut cut : cuts.blocked(ino)) {
            long at = cut.sizeBytes();
            if (start <= at && at < end && at % PAGE != 0) {
                WritableFile writable = files.writable.get(ino);
                if (writable != null) {
                    writable.overwrite(at, at - at % PAGE + PAGE);
                }
                notifier.submit(1, (kernel, _) -> {
                    cuts.awaitDone(cut);
                    kernel.invalidatePages(ino, at, 1);
                });
            }
        }
    }

    /**
     * The current READ for pages has met the end of the file. The kernel fills the rest with zeros, and takes the end
     * for its size only if its inode has not changed since it asked. Where its size may be too large and that is in
     * doubt, the READ is refused. Nobody sees an error of read-ahead, and a page behind the end is to give SIGBUS. A
     * program that reads through the pages gets EINTR and asks again (rule S4).
     *
     * @throws FsException EINTR
     */
    public void checkEnd(Exchange x, Handle handle, long offset, long lengthBytes, long sizeBytes) throws FsException {
        long ino = handle.ino();
        KernelSize file = files.size(ino);
        if (file == null || file.mostBytes <= sizeBytes) {
            return;
        }
        file.lock.lock();
        try {
            file.truncated = Math.max(file.truncated, x.since());
            file.leastBytes = Math.min(file.leastBytes, sizeBytes);
            // The lock of a page keeps its READs in order, so this one was sent after any refusal of that page.
            if (file.refused.stream()
                    .anyMatch(before -> before.has(offset) && isUnchanged(ino, file, before.sequence()))) {
                file.mostBytes = Math.max(offset, sizeBytes);
            } else if (lengthBytes > PAGE
                    || offset >= sizeBytes
                    || !(handle.direct || callers.isFaulting(x.request().pid()))) {
                refuse(file, offset, lengthBytes);
            }
            file.changed = groups.advance();
        } finally {
            file.lock.unlock();
        }
    }

    private void refuse(KernelSize file, long offset, long lengthBytes) throws FsException {
        if (file.refused.size() == MAX_REFUSED) {
            file.refused.removeFirst();
        }
        file.refused.add(new KernelSize.Refused(offset, offset + lengthBytes, groups.now()));
        refusals.increment();
        throw new FsException(Errno.EINTR);
    }

    /** Returns whether the kernel believes the answer to a request that it has sent at that sequence number. */
    private boolean isUnchanged(long ino, KernelSize file, long since) {
        return file.changed <= since && !groups.of(ino).isRevokedSince(since);
    }

    /**
     * The kernel drops a reply for reasons that the daemon does not see, such as another reply that it applies first.
     */
    private static void mayBecome(KernelSize file, long sizeBytes) {
        file.lock.lock();
        try {
            file.leastBytes = Math.min(file.leastBytes, sizeBytes);
            file.mostBytes = Math.max(file.mostBytes, sizeBytes);
        } finally {
            file.lock.unlock();
        }
    }

    /**
     * Makes the kernel's size at least this.
     *
     * @param since the sequence number from before the size was read
     * @param send false if the kernel has it already
     * @return false: the file was truncated since, or the message could not be sent
     */
    private boolean grow(long ino, KernelSize file, long sizeBytes, long since, boolean send) {
        if (sizeBytes <= file.leastBytes) {
            return true;
        }
        file.lock.lock();
        try {
            if (since < file.truncated) {
                return false;
            }
            if (send && sizeBytes > file.leastBytes) {
                file.changed = groups.advance();
                // A size that does not grow by the message would leave replies with a smaller one valid.
                NotificationBatch message = sender.send(ino, sizeBytes, file.mostBytes >= sizeBytes);
                if (message == null) {
                    return false;
                }
                file.isStuck = () -> !message.await(clock, 0);
            }
            file.assumed |= !send;
            file.leastBytes = Math.max(file.leastBytes, sizeBytes);
            file.mostBytes = Math.max(file.mostBytes, sizeBytes);
            return true;
        } finally {
            file.lock.unlock();
        }
    }
}
