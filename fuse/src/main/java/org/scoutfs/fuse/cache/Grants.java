package org.scoutfs.fuse.cache;

import java.util.List;
import java.util.function.BooleanSupplier;
import java.util.function.LongPredicate;
import org.scoutfs.fs.Attributes;
import org.scoutfs.fs.Modes;
import org.scoutfs.fuse.caller.CallerState;
import org.scoutfs.fuse.file.OpenFiles;
import org.scoutfs.fuse.protocol.NodeId;
import org.scoutfs.fuse.protocol.Opcode;
import org.scoutfs.fuse.protocol.Terms;
import org.scoutfs.fuse.protocol.Wire;
import org.scoutfs.fuse.transport.Exchange;
import org.scoutfs.host.CallerThread;
import org.scoutfs.vfs.Vfs;

/**
 * Gives the kernel lookups, attributes and names: asks their {@link KernelGroup} for how long, and writes that into the
 * reply. "The window is open" means that {@link #openWindow} was called, and that nothing waits from there to the
 * reply. Safe for all threads.
 */
public final class Grants {
    /** How long the kernel keeps attributes. They are taken back by notifications. */
    public static final long ATTRIBUTE_SECONDS = 86_400;

    private final Vfs vfs;
    private final Terms terms;
    private final KernelGroups groups;
    private final OpenFiles files;
    private final DirectoryNodes directories;
    private final NameLeases leases;
    private final PendingReplies pending;
    private final RepliesInFlight replies;
    private final OvertakenAttributes overtaken;
    private final IdleInodes idle;
    private final NameLoops loops;
    private final CallerState callers;
    private final FileSizes sizes;

    Grants(
            Vfs vfs,
            Terms terms,
            KernelGroups groups,
            OpenFiles files,
            DirectoryNodes directories,
            NameLeases leases,
            PendingReplies pending,
            RepliesInFlight replies,
            OvertakenAttributes overtaken,
            IdleInodes idle,
            NameLoops loops,
            CallerState callers,
            FileSizes sizes) {
        this.vfs = vfs;
        this.terms = terms;
        this.groups = groups;
        this.files = files;
        this.directories = directories;
        this.leases = leases;
        this.pending = pending;
        this.replies = replies;
        this.overtaken = overtaken;
        this.idle = idle;
        this.loops = loops;
        this.callers = callers;
        this.sizes = sizes;
    }

    /**
     * What a reply says of one lookup.
     *
     * @param sizeIsNews the caller may have to wait for pages before it applies the name, for however long (rule L3)
     */
    public record Given(long attributeSeconds, boolean sizeIsNews) {}

    public void openWindow(Exchange x) {
        x.openWindow(groups.now());
    }

    /** Puts an attribute reply into the body; opens the window. @return body length */
    public int attributes(Exchange x, Attributes attributes) {
        sizes.give(x, attributes);
        openWindow(x);
        return x.reply().attrOut(attributeSeconds(x, attributes.ino()), attributes);
    }

    /** For how long the kernel may keep the attributes that the current operation has found. The window is open. */
    public long attributeSeconds(Exchange x, long ino) {
        assert x.window() != 0 : "attributes of inode " + ino + " are given outside of a window";
        boolean keeps = keepsAttributes(ino) && canFollow(x) && groups.of(ino).giveAttributes(ino, x.since());
        if (keeps) {
            follow(x, ino);
        }
        return keeps && !overtaken.isOvertaken(ino, x.since()) ? ATTRIBUTE_SECONDS : 0;
    }

    /** Takes the timeout from the attributes of an entry if the kernel has made them old. The reply is pending. */
    public void checkOvertaken(Exchange x, int entryAt, long ino) {
        if (overtaken.isOvertaken(ino, x.since())) {
            x.reply().put64(entryAt + Wire.EntryOut.ATTR_VALID, 0);
        }
    }

    /** Whether the kernel may believe attributes that a caller applies after it was told to forget them. */
    private boolean believesOldReplies() {
        return terms.minor() < Wire.MINOR_OUTDATES_REPLIES;
    }

    /** Callers that cannot be seen from here cannot be waited for. */
    private boolean canFollow(Exchange x) {
        return x.request().pid() != 0 || !believesOldReplies();
    }

    private void follow(Exchange x, long ino) {
        if (x.request().pid() != 0) {
            pending.addAttributes(x.request().pid(), ino, new ReplyTaker(callers, x)::hasAppliedName);
        }
    }

    /**
     * Returns when callers have applied the attributes that they were given of these inodes (rule A2). Else the kernel
     * would drop such a reply and check permissions by the mode of before, which for the root is none at first. An old
     * kernel would keep the reply instead, also that to a lookup or a listing.
     */
    void awaitAttributes(LongPredicate inos, Runnable help) {
        if (believesOldReplies()) {
            pending.awaitCallers(any -> true, help);
        } else {
            pending.awaitThreads(inos);
        }
    }

    /** The kernel does not know that two node ids are one directory, so it must keep nothing of them. */
    private boolean keepsAttributes(long ino) {
        return terms.keepsAttributes() && !directories.isSplit(ino);
    }

    /** Puts an entry reply at the start of the body; opens the window. @return body length */
    public int entry(Exchange x, long dir, byte[] name, Attributes attributes) {
        long ino = attributes.ino();
        long node = Modes.isDirectory(attributes.mode())
                ? directories.give(ino, x.request().nodeId(), name)
                : NodeId.of(ino);
        Given given = writeEntry(x, node, attributes);
        long nanos = given.sizeIsNews ? 0 : nameNanos(x, dir, name);
        x.reply().entryNanos(0, nanos);
        return finishEntry(x, attributes, given, nanos != 0);
    }

    /** The same for an inode that was not reached by a name. */
    public int entryWithoutName(Exchange x, long node, Attributes attributes) {
        return finishEntry(x, attributes, writeEntry(x, node, attributes), false);
    }

    /** @param isPending its name has made the reply pending already */
    private int finishEntry(Exchange x, Attributes attributes, Given given, boolean isPending) {
        if (given.attributeSeconds != 0 && isPending) {
            pending.hasAttributes(x.request().pid(), attributes.ino());
        } else if (given.attributeSeconds != 0 && overtaken.isPossible(attributes.mode())) {
            follow(x, attributes.ino());
        }
        checkOvertaken(x, 0, attributes.ino());
        return Wire.EntryOut.SIZE;
    }

    private Given writeEntry(Exchange x, long node, Attributes attributes) {
        sizes.give(x, attributes);
        openWindow(x);
        x.givesLookup(node);
        Given given = lookup(x, attributes.ino(), Modes.isRegular(attributes.mode()), canFollow(x));
        x.reply().entry(0, node, 0, given.attributeSeconds, attributes);
        return given;
    }

    /**
     * Counts a lookup that the reply gives. The window is open: a revocation waits until the kernel knows what is
     * counted.
     */
    public Given lookup(Exchange x, long ino, boolean regular, boolean withAttributes) {
        assert x.window() != 0 : "a lookup of inode " + ino + " is given outside of a window";
        KernelGroup.Lookup lookup = groups.giveLookup(ino, x.since(), withAttributes && keepsAttributes(ino));
        if (!lookup.known()) {
            idle.added(ino);
        }
        boolean news = regular && lookup.known() && (!lookup.hadAttributes() || files.isBeingWritten(ino));
        return new Given(lookup.keepsAttributes() ? ATTRIBUTE_SECONDS : 0, news);
    }

    /** Whether names of this directory could have a timeout now. */
    public boolean mayGiveNames(Exchange x, long dir) {
        return keepsNames(dir) && groups.of(dir).mayGiveNames(x.since());
    }

    private boolean keepsNames(long dir) {
        return terms.keepsNames() && !directories.isSplit(dir);
    }

    /**
     * For how long the kernel may keep a name, existing or not, that the current operation has found. The window is
     * open. Another mount may have to wait so long, so beside one only a large loop gets the long lease.
     */
    public long nameNanos(Exchange x, long dir, byte[] name) {
        assert x.window() != 0 : "a name in directory " + dir + " is given outside of a window";
        if (!keepsNames(dir)) {
            return 0;
        }
        boolean lasting = vfs.isOnlyMount()
                || (x.request().opcode() == Opcode.LOOKUP && mayGiveNames(x, dir) && loops.isRunning(dir, name));
        return leases.give(x.request().pid(), dir, x.since(), lasting, new ReplyTaker(callers, x)::hasAppliedName);
    }

    /**
     * A part of a listing is about to be sent of which the kernel keeps something. The window is open.
     *
     * @return for how long it may keep the names, if {@code withNames}
     */
    public long listing(Exchange x, long fh, long dir, boolean withNames) {
        int tid = x.request().pid();
        ReplyTaker taker = new ReplyTaker(callers, x);
        BooleanSupplier applied =
                () -> taker.hasAppliedListing(() -> !directories.isSplit(dir) && replies.isLockedExclusively(dir));
        pending.addListing(fh, tid, dir, 0, applied);
        return withNames && keepsNames(dir)
                ? leases.giveListed(fh, tid, dir, x.since(), vfs.isOnlyMount(), applied)
                : 0;
    }

    /** The caller asks for more of an open directory, or closes it: it is through with what it had. */
    public void listingApplied(long fh) {
        pending.appliedListing(fh);
    }

    /**
     * This mount has moved a name to another directory, and the kernel will move its entry when it has the reply (rule
     * L4).
     */
    public void moved(Exchange x, long dir, long newDir) {
        if (!terms.keepsNames() || dir == newDir) {
            return;
        }
        pending.appliedByThread(x.request().pid());
        leases.move(dir, newDir);
        openWindow(x);
        if (groups.of(newDir).isRevokedSince(x.since())) {
            // A revocation may not have known that a name comes with its time: that has to be over first.
            x.closeWindow();
            CallerThread.beforeBlocking();
            groups.of(dir).wantNames();
            pending.awaitCallers(one -> one == dir, () -> {});
            leases.awaitExpiry(List.of(groups.of(dir)));
        }
    }

    /** The kernel gives lookups of a node back, or never got them. */
    public void forget(long node, long lookups) {
        long ino = NodeId.ino(node);
        if (ino != Vfs.ROOT_INO) {
            directories.forget(node, lookups);
            groups.of(ino).forget(ino, lookups);
            vfs.forget(ino, lookups);
        }
    }

    /** The kernel has gone: the file system gets back all lookups that it had. */
    public void forgetAll() {
        for (KernelGroup group : groups.all()) {
            group.takeAll(0).forEach(known -> forget(NodeId.of(known.ino()), known.lookups()));
        }
    }
}
