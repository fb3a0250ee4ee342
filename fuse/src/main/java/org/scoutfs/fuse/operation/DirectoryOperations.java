package org.scoutfs.fuse.operation;

import static java.lang.foreign.ValueLayout.JAVA_BYTE;
import static java.lang.foreign.ValueLayout.JAVA_INT;
import static java.lang.foreign.ValueLayout.JAVA_LONG;

import java.lang.foreign.MemorySegment;
import java.util.Arrays;
import java.util.function.LongConsumer;
import org.jspecify.annotations.Nullable;
import org.scoutfs.error.FsException;
import org.scoutfs.fs.Attributes;
import org.scoutfs.fs.DirectoryVisitor;
import org.scoutfs.fs.Modes;
import org.scoutfs.fs.OpenFile;
import org.scoutfs.fuse.cache.FileSizes;
import org.scoutfs.fuse.cache.Grants;
import org.scoutfs.fuse.cache.KernelGroup;
import org.scoutfs.fuse.file.Handle;
import org.scoutfs.fuse.protocol.NodeId;
import org.scoutfs.fuse.protocol.ReplyBuffer;
import org.scoutfs.fuse.protocol.Request;
import org.scoutfs.fuse.protocol.Wire.Attr;
import org.scoutfs.fuse.protocol.Wire.Dirent;
import org.scoutfs.fuse.protocol.Wire.EntryOut;
import org.scoutfs.fuse.protocol.Wire.OpenIn;
import org.scoutfs.fuse.protocol.Wire.OpenOut;
import org.scoutfs.fuse.protocol.Wire.ReadIn;
import org.scoutfs.fuse.protocol.Wire.ReleaseIn;
import org.scoutfs.fuse.transport.Exchange;

/** Requests on open directories. */
public final class DirectoryOperations {
    private static final int DT_DIR = 4;
    private static final int DT_REG = 8;

    /**
     * Of names. From its cache the kernel gives entries one by one, which for a long listing takes longer than whole
     * replies.
     */
    private static final long MAX_KEPT_BYTES = 64 << 10;

    private final Session session;
    private final Grants grants;

    DirectoryOperations(Session session) {
        this.session = session;
        this.grants = session.grants;
    }

    int opendir(Exchange x) throws FsException {
        boolean small = session.vfs.getattr(x.ino()).size() <= MAX_KEPT_BYTES;
        OpenFile file = session.vfs.open(x.caller(), x.ino(), x.request().int32(OpenIn.FLAGS));
        boolean remembered = session.vfs.remembersRepeatedReads(file);
        boolean kept = small && !remembered && mayBeKept(x);
        long fh = session.files.give(x, new Handle(file, true, !kept, null));
        return x.reply().open(0, fh, OpenOut.KEEP_CACHE | (kept ? OpenOut.CACHE_DIR : 0));
    }

    /**
     * Whether the kernel may list the directory from what it has kept, and keep what it is given: it does so for as
     * long as the handle is open. Not for a caller that cannot be seen from here: a revocation could not tell when it
     * is through.
     */
    private boolean mayBeKept(Exchange x) {
        long dir = x.ino();
        return x.request().pid() != 0
                && grants.mayGiveNames(x, dir)
                && (!session.groups.of(dir).has(dir, KernelGroup.LISTING) || session.listed.isComplete(dir));
    }

    int releasedir(Exchange x) throws FsException {
        long fh = x.request().int64(ReleaseIn.FH);
        grants.listingApplied(fh);
        session.files.release(fh);
        return 0;
    }

    int readdir(Exchange x) throws FsException {
        long fh = x.request().int64(ReadIn.FH);
        Handle handle = begin(x, fh);
        int length;
        do {
            Listing listing = new Listing(x.reply(), limit(x), null, 0);
            session.vfs.readdir(handle.file, x.request().int64(ReadIn.OFFSET), false, listing);
            length = listing.length;
        } while (isOutdated(x, handle, length));
        if (length > 0) {
            session.listed.given(handle.ino(), false, 0);
        }
        if (length > 0 && !handle.direct) {
            grants.listing(x, fh, handle.ino(), false);
        }
        return length > 0 ? length : end(x, handle);
    }

    int readdirplus(Exchange x) throws FsException {
        long fh = x.request().int64(ReadIn.FH);
        Handle handle = begin(x, fh);
        // Attributes are left out if the kernel may not keep them: reading them may wait for locks of other inodes.
        int length = listWithLookups(x, handle, grants.mayGiveNames(x, handle.ino()));
        while (isOutdated(x, handle, length)) {
            giveBack(x, length);
            // During such waits the directory's lock could go again and again.
            length = listWithLookups(x, handle, false);
        }
        x.givesListing(length);
        if (length > 0) {
            give(x, fh, handle, length);
        }
        return length > 0 ? length : end(x, handle);
    }

    private Handle begin(Exchange x, long fh) throws FsException {
        Handle handle = session.files.handles.get(fh);
        grants.listingApplied(fh);
        if (x.request().int64(ReadIn.OFFSET) == 0) {
            handle.listedAt = session.groups.of(handle.ino()).changes();
        }
        return handle;
    }

    /**
     * The reply that ends a listing. An empty one also tells the kernel that the listing which it keeps is complete, if
     * that has come as far. But another caller may have begun that one after this mount has made a name which this
     * listing leaves out. So then the reply has a few bytes, too few for an entry (rule D7).
     *
     * @return body length
     */
    private int end(Exchange x, Handle handle) {
        if (handle.direct) {
            return 0;
        }
        KernelGroup group = session.groups.of(handle.ino());
        if (handle.listedAt == group.changes()) {
            group.finishListing(handle.ino());
            return 0;
        }
        x.reply().put64(0, 0);
        return Long.BYTES;
    }

    private int listWithLookups(Exchange x, Handle handle, boolean withAttributes) throws FsException {
        Listing listing = new Listing(x.reply(), limit(x), session, x.request().nodeId());
        try {
            session.vfs.readdir(handle.file, x.request().int64(ReadIn.OFFSET), withAttributes, listing);
        } catch (FsException | RuntimeException e) {
            giveBack(x, listing.length);
            throw e;
        } finally {
            listing.giveUnusedBack();
        }
        MemorySegment body = x.reply().body();
        forEachNode(body, listing.length, (node, at) -> giveSize(x, NodeId.ino(node), body, at + EntryOut.ATTR));
        return listing.length;
    }

    private void giveSize(Exchange x, long ino, MemorySegment body, int at) {
        int rights = FileSizes.rights(
                body.get(JAVA_INT, at + Attr.MODE),
                body.get(JAVA_INT, at + Attr.UID),
                body.get(JAVA_INT, at + Attr.GID));
        session.cache.sizes().give(x, ino, body.get(JAVA_LONG, at + Attr.SIZE_BYTES), rights);
    }

    /** Lookups of a listing that were not counted yet. */
    private void giveBack(Exchange x, int length) {
        forEachNode(x.reply().body(), length, (node, at) -> session.vfs.forget(NodeId.ino(node), 1));
    }

    /**
     * Opens the window for what was listed. If the kernel is going to keep it, a revocation that comes next drops it;
     * after one that has ended meanwhile it has to be listed again.
     */
    private boolean isOutdated(Exchange x, Handle handle, int length) {
        grants.openWindow(x);
        if (handle.direct || length == 0) {
            return false;
        }
        long dir = handle.ino();
        long flags = KernelGroup.LISTING | KernelGroup.UNFINISHED;
        if (session.groups.of(dir).giveContents(dir, flags, x.since(), false) && !x.isOvertaken()) {
            return false;
        }
        x.closeWindow();
        x.overtaken(0);
        x.since(session.groups.now());
        session.repeatedReads.increment();
        return true;
    }

    /** A READDIRPLUS reply that did not reach the kernel: its lookups were not given. */
    static void takeBack(Session session, MemorySegment body, int length) {
        forEachNode(body, length, (node, at) -> session.grants.forget(node, 1));
    }

    /**
     * Counts the lookups of a listing, and puts timeouts into its entries, which were written without. The window is
     * open.
     */
    private void give(Exchange x, long fh, Handle directory, int length) throws FsException {
        long dir = directory.ino();
        MemorySegment body = x.reply().body();
        boolean kept = grants.mayGiveNames(x, dir);
        boolean withNames = kept;
        boolean complete = true;
        for (int at = 0; at < length; at = next(body, at)) {
            long node = body.get(JAVA_LONG, at + EntryOut.NODEID);
            if (node != 0) {
                int type = body.get(JAVA_INT, at + EntryOut.SIZE + Dirent.TYPE);
                if (type == DT_DIR) {
                    session.directories.giveListed(node, x.request().nodeId(), name(body, at));
                }
                Grants.Given given = grants.lookup(x, NodeId.ino(node), type == DT_REG, kept);
                body.set(JAVA_LONG, at + EntryOut.ATTR_VALID, given.attributeSeconds());
                withNames &= !given.sizeIsNews();
                complete &= given.attributeSeconds() != 0;
            }
        }
        long nanos = kept || !directory.direct ? grants.listing(x, fh, dir, withNames) : 0;
        forEachNode(body, length, (node, at) -> {
            x.reply().entryNanos(at, nanos);
            grants.checkOvertaken(x, at, NodeId.ino(node));
        });
        session.listed.given(dir, x.request().int64(ReadIn.OFFSET) == 0, complete ? nanos : 0);
    }

    private static int next(MemorySegment body, int at) {
        return at + EntryOut.SIZE + Dirent.size(body.get(JAVA_INT, at + EntryOut.SIZE + Dirent.NAMELEN));
    }

    private static byte[] name(MemorySegment body, int at) {
        byte[] name = new byte[body.get(JAVA_INT, at + EntryOut.SIZE + Dirent.NAMELEN)];
        MemorySegment.copy(body, JAVA_BYTE, at + EntryOut.SIZE + Dirent.NAME, name, 0, name.length);
        return name;
    }

    /** The node ids of which the current reply gives a lookup with a listing. */
    public static void forEachListed(Exchange x, LongConsumer action) {
        forEachNode(x.reply().body(), x.givenListing(), (node, at) -> action.accept(node));
    }

    /** An entry with a node id, which begins there in the reply's body. */
    @FunctionalInterface
    private interface Entry {
        void node(long node, int at);
    }

    private static void forEachNode(MemorySegment body, int length, Entry action) {
        for (int at = 0; at < length; at = next(body, at)) {
            long node = body.get(JAVA_LONG, at + EntryOut.NODEID);
            if (node != 0) {
                action.node(node, at);
            }
        }
    }

    private static int limit(Exchange x) throws FsException {
        Request r = x.request();
        int wanted = r.int32(ReadIn.BYTES);
        int room = (int) x.reply().body().byteSize();
        return wanted < 0 ? room : Math.min(wanted, room);
    }

    /** Writes entries into a reply as they come. */
    private static final class Listing implements DirectoryVisitor {
        private final ReplyBuffer reply;
        private final int limit;

        /** Null: names only. */
        private final @Nullable Session plus;

        private final long parent;
        int length;
        private long[] unused = new long[4];
        private int unusedCount;

        /** @param parent node id of the directory */
        Listing(ReplyBuffer reply, int limit, @Nullable Session plus, long parent) {
            this.reply = reply;
            this.limit = limit;
            this.plus = plus;
            this.parent = parent;
        }

        @Override
        public boolean entry(byte[] name, long ino, int mode, long nextOffset, @Nullable Attributes attributes) {
            int direntAt = plus == null ? length : length + EntryOut.SIZE;
            int end = direntAt > limit ? -1 : reply.dirent(direntAt, limit, name, ino, mode, nextOffset);
            if (end < 0) {
                return false;
            }
            if (plus != null) {
                long node = attributes == null ? 0 : node(plus, name, attributes);
                reply.entry(length, node, 0, 0, attributes);
                if (attributes != null && node == 0) {
                    unused(ino);
                }
            }
            length = end;
            return true;
        }

        /**
         * 0 for the dots, of which the kernel takes no lookup whatever the entry says, and for a directory that it has
         * to look up by itself.
         */
        private long node(Session session, byte[] name, Attributes attributes) {
            if (isDots(name)) {
                return 0;
            }
            return Modes.isDirectory(attributes.mode())
                    ? session.directories.listed(attributes.ino(), parent, name)
                    : NodeId.of(attributes.ino());
        }

        /** Lookups that the kernel is not given. Given back after the listing, in which the directory may be locked. */
        void giveUnusedBack() {
            for (int i = 0; plus != null && i < unusedCount; i++) {
                plus.vfs.forget(unused[i], 1);
            }
        }

        private void unused(long ino) {
            if (unusedCount == unused.length) {
                unused = Arrays.copyOf(unused, 2 * unusedCount);
            }
            unused[unusedCount++] = ino;
        }

        private static boolean isDots(byte[] name) {
            return name[0] == '.' && (name.length == 1 || (name.length == 2 && name[1] == '.'));
        }
    }
}
