package org.scoutfs.bulk;

import java.io.ByteArrayOutputStream;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.Iterator;
import java.util.List;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;
import org.scoutfs.error.Errno;
import org.scoutfs.error.FsException;
import org.scoutfs.format.Limits;
import org.scoutfs.fs.Attributes;
import org.scoutfs.fs.Credentials;
import org.scoutfs.fs.DirectoryVisitor;
import org.scoutfs.fs.Modes;
import org.scoutfs.fs.OpenFile;
import org.scoutfs.vfs.Vfs;

/**
 * Goes through a tree, a directory before what is in it, until the visitor has enough; {@link #place} says where
 * another one goes on. Names are in the order in which they were made, so whoever removes them on the way misses none.
 * Symbolic links are not followed.
 */
final class TreeWalk implements AutoCloseable {
    private static final long FIRST_NAME = 2;
    private static final int READ_AND_SEARCH = 5;

    /** Of a {@link #place}: room for it is kept in every answer. */
    private static final int MAX_PLACE_BYTES = 256 << 10;

    /** What a visitor made of something. */
    enum Taken {
        YES,
        /** Something of it is left and stands in the way of who removes the directory. */
        FLAWED,
        /** No room: it comes again. */
        NO
    }

    /**
     * Sees everything below the start. Called with no lock held; names are in the directory with the number
     * {@code dir}.
     */
    interface Visitor {
        Taken file(long dir, byte[] name, Attributes found);

        Taken enter(byte[] name, Attributes found);

        /** @param flawed whether something in it was */
        Taken leave(long dir, byte[] name, boolean flawed);

        /** @param name empty: the directory that was entered last cannot be read */
        Taken failed(byte[] name, FsException why);

        /** The caller has something mounted on this name, so the walk leaves it out. */
        default Taken mountPoint(byte[] name) {
            return failed(name, new FsException(Errno.EXDEV));
        }
    }

    private final Vfs vfs;
    private final Credentials who;
    private final CallerNames names;
    private final Visitor visitor;
    private final Deque<Frame> frames = new ArrayDeque<>();
    private final long root;
    private long placeBytes;
    private boolean enough;

    /** A directory on the way; without a number it has gone. */
    private static final class Frame {
        final byte[] name;
        final long ino;
        long offset;
        boolean flawed;

        @Nullable
        OpenFile open;

        Frame(byte[] name, long ino, long offset, boolean flawed) {
            this.name = name;
            this.ino = ino;
            this.offset = offset;
            this.flawed = flawed;
        }

        int placeBytes() {
            return WalkPlace.HEADER + name.length;
        }
    }

    /** @param place where it begins or goes on; what has gone since is left */
    TreeWalk(
            Vfs vfs,
            Credentials who,
            CallerNames names,
            long root,
            WalkPlace place,
            Function<TreeWalk, Visitor> visitor)
            throws FsException {
        this.vfs = vfs;
        this.who = who;
        this.names = names;
        this.root = root;
        this.visitor = visitor.apply(this);
        boolean begins = place.steps().size() == 1 && place.steps().getFirst().offset() == 0;
        boolean done = false;
        try {
            for (WalkPlace.Step step : place.steps()) {
                push(new Frame(step.name(), number(step, begins), step.offset(), step.flawed()));
            }
            done = true;
        } finally {
            if (!done) {
                close();
            }
        }
    }

    private long number(WalkPlace.Step step, boolean begins) throws FsException {
        long dir = dir();
        if (frames.isEmpty() && step.name().length == 0) {
            return root;
        }
        try {
            if (dir == 0) {
                return 0;
            }
            names.check(dir, step.name());
            Attributes found = vfs.lookup(who, dir, step.name());
            if (Modes.isDirectory(found.mode())) {
                return found.ino();
            }
            vfs.forget(found.ino(), 1);
            throw new FsException(Errno.ENOTDIR);
        } catch (FsException e) {
            if (begins) {
                throw e;
            }
            return 0;
        }
    }

    private void push(Frame frame) {
        frames.push(frame);
        placeBytes += frame.placeBytes();
    }

    /** What {@link #place} needs at most, in a directory further, too. */
    long placeBytes() {
        return placeBytes + 2 * Limits.NAME_MAX;
    }

    /** The one that is being read. */
    private long dir() {
        Frame top = frames.peek();
        return top == null ? root : top.ino;
    }

    /** @return whether everything was seen */
    boolean run() throws FsException {
        while (!frames.isEmpty()) {
            Batch.stopIfKilled();
            if (!step(frames.element())) {
                return false;
            }
        }
        return true;
    }

    /** Reads on in a directory until it ends, another one begins or the visitor has enough. @return false: enough */
    private boolean step(Frame frame) throws FsException {
        Listing listing = new Listing(frame);
        if (frame.ino != 0) {
            try {
                vfs.readdir(open(frame), Math.max(frame.offset, FIRST_NAME), true, listing);
            } catch (FsException e) {
                if (e.errno() == Errno.EINTR || visitor.failed(new byte[0], e) == Taken.NO) {
                    return false;
                }
                frame.flawed = true;
            }
        }
        if (enough) {
            return false;
        }
        if (listing.child != null) {
            push(listing.child);
            return true;
        }
        return leave(frame);
    }

    private OpenFile open(Frame frame) throws FsException {
        if (frame.open == null) {
            vfs.access(who, frame.ino, READ_AND_SEARCH);
            frame.open = vfs.open(who, frame.ino, Modes.O_NOATIME);
        }
        return frame.open;
    }

    private boolean leave(Frame frame) {
        boolean isRoot = frame.name.length == 0;
        frames.pop();
        Taken taken = isRoot ? Taken.YES : visitor.leave(dir(), frame.name, frame.flawed);
        if (taken == Taken.NO) {
            frames.push(frame);
            return false;
        }
        Frame parent = frames.peek();
        if (parent != null && (taken == Taken.FLAWED || frame.flawed)) {
            parent.flawed = true;
        }
        end(frame);
        return true;
    }

    private void end(Frame frame) {
        placeBytes -= frame.placeBytes();
        if (frame.open != null) {
            vfs.release(frame.open);
        }
        if (frame.ino != 0 && frame.name.length != 0) {
            vfs.forget(frame.ino, 1);
        }
    }

    /** Where to go on. */
    WalkPlace place() {
        List<WalkPlace.Step> steps = new ArrayList<>();
        for (Iterator<Frame> i = frames.descendingIterator(); i.hasNext(); ) {
            Frame frame = i.next();
            // 0 stands for a walk that has not begun
            steps.add(new WalkPlace.Step(frame.name, Math.max(frame.offset, FIRST_NAME), frame.flawed));
        }
        return new WalkPlace(steps);
    }

    /** The names on the way from the start to the directory that is being read, with a slash after each. */
    byte[] path() {
        ByteArrayOutputStream path = new ByteArrayOutputStream();
        for (Iterator<Frame> i = frames.descendingIterator(); i.hasNext(); ) {
            byte[] name = i.next().name;
            if (name.length > 0) {
                path.writeBytes(name);
                path.write('/');
            }
        }
        return path.toByteArray();
    }

    /** Ends where it is. */
    @Override
    public void close() {
        while (!frames.isEmpty()) {
            end(frames.pop());
        }
    }

    /** Hands entries on until one is a directory. */
    private final class Listing implements DirectoryVisitor {
        private final Frame frame;

        @Nullable
        Frame child;

        Listing(Frame frame) {
            this.frame = frame;
        }

        @Override
        public boolean entry(byte[] name, long ino, int mode, long nextOffset, @Nullable Attributes attributes) {
            if (child != null) {
                return false;
            }
            Taken taken = attributes == null ? lookUp(name) : visit(name, attributes);
            if (taken == Taken.NO) {
                enough = true;
                return false;
            }
            if (attributes != null && child == null) {
                vfs.forget(ino, 1);
            }
            frame.flawed |= taken == Taken.FLAWED;
            frame.offset = nextOffset;
            return true;
        }

        private Taken visit(byte[] name, Attributes found) {
            if (names.isMountPoint(frame.ino, name)) {
                return visitor.mountPoint(name);
            }
            if (!Modes.isDirectory(found.mode())) {
                return visitor.file(frame.ino, name, found);
            }
            if (placeBytes > MAX_PLACE_BYTES) {
                return visitor.failed(name, new FsException(Errno.ENAMETOOLONG));
            }
            Taken taken = visitor.enter(name, found);
            if (taken != Taken.NO) {
                child = new Frame(name, found.ino(), 0, false);
            }
            return taken;
        }

        /** Gone, or busy when it was listed. */
        private Taken lookUp(byte[] name) {
            try {
                Attributes found = vfs.lookup(who, frame.ino, name);
                Taken taken = visit(name, found);
                if (child == null) {
                    vfs.forget(found.ino(), 1);
                }
                return taken;
            } catch (FsException e) {
                return e.errno() == Errno.ENOENT ? Taken.YES : visitor.failed(name, e);
            }
        }
    }
}
