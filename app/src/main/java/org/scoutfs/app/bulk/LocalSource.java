package org.scoutfs.app.bulk;

import java.io.IOException;
import java.lang.foreign.Arena;
import java.lang.foreign.MemorySegment;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.List;
import org.jspecify.annotations.Nullable;
import org.scoutfs.bulk.FileStat;
import org.scoutfs.bulk.Outcome;
import org.scoutfs.common.system.DepthFirstWalk;
import org.scoutfs.error.FsException;
import org.scoutfs.format.VolumeLayout;
import org.scoutfs.fs.Modes;
import org.scoutfs.libc.NameText;
import org.scoutfs.libc.OpenFlags;
import org.scoutfs.libc.PageMemory;

/**
 * Trees of any file system of this machine, read with the rights of this process. Symbolic links are copied, not
 * followed.
 */
final class LocalSource implements AutoCloseable {
    /** Contents that go along with the rest. */
    private static final int SMALL_BYTES = 256 << 10;

    private final Arena arena = Arena.ofConfined();
    private final MemorySegment small = PageMemory.allocate(arena, SMALL_BYTES + 1L);
    private final CopyTask task;
    private final DepthFirstWalk walk = new DepthFirstWalk();

    LocalSource(CopyTask task) {
        this.task = task;
    }

    /** Something in an open directory, with the way there for whoever is told of a failure. */
    private record Place(int dir, @Nullable Place above, byte[] name) {
        String text() {
            Deque<String> names = new ArrayDeque<>();
            for (Place at = this; at != null; at = at.above) {
                String own = NameText.decode(at.name);
                names.push(names.isEmpty() || own.endsWith("/") ? own : own + "/");
            }
            return String.join("", names);
        }
    }

    /**
     * What was found there.
     *
     * @param type as in {@link FileStat#type}
     * @param item without contents; of a file or directory that need not be compared nothing but its name
     */
    private record Seen(Place place, int type, Item item) {}

    /** Copies something into the directory that the target is in, where there may be something already. */
    void copy(byte[] path, byte[] as) {
        List<Seen> seen = new ArrayList<>();
        stat(new Place(Calls.HERE, null, path), as, 0, seen);
        compare(seen, true).forEach(this::take);
        walk.run();
    }

    /** @param type if that is all that has to be known, else 0 */
    private void stat(Place place, byte[] as, int type, List<Seen> seen) {
        if (type == Modes.S_IFREG || type == Modes.S_IFDIR) {
            seen.add(new Seen(place, type, Item.bare(as, FileStat.NONE, 0)));
            return;
        }
        try {
            Calls.Found found = task.calls().stat(place.dir, place.name);
            Item item = Item.bare(as, found.stat(), found.device());
            if (found.stat().isSymlink()) {
                item = item.withData(MemorySegment.ofArray(task.calls().readlink(place.dir, place.name)));
            }
            seen.add(new Seen(place, found.stat().type(), item));
        } catch (FsException e) {
            task.report().failed(place.text(), e);
        }
    }

    /** @param outcome of the comparison with the target */
    private record Compared(Seen seen, int outcome) {}

    /** @param exists whether there may be something already: asks first, so that only what is missing is read */
    private List<Compared> compare(List<Seen> seen, boolean exists) {
        // what is verified is read in any case, and the target finds out what is there
        int[] outcomes = exists && !seen.isEmpty() && !task.target().verifies()
                ? task.target().compare(seen.stream().map(Seen::item).toList())
                : seen.stream().mapToInt(_ -> Outcome.MISSING).toArray();
        List<Compared> compared = new ArrayList<>();
        for (int i = 0; i < outcomes.length && !task.report().isStopped(); i++) {
            compared.add(new Compared(seen.get(i), outcomes[i]));
        }
        return compared;
    }

    private void take(Compared next) {
        Seen each = next.seen;
        if (each.type == Modes.S_IFDIR) {
            enter(each.place, each.item.name(), next.outcome != Outcome.MISSING);
        } else if (next.outcome == Outcome.SAME) {
            task.target().kept(each.item);
        } else {
            put(each.place, each.item, each.type == Modes.S_IFREG);
        }
    }

    private void enter(Place place, byte[] as, boolean exists) {
        int fd = -1;
        try {
            fd = task.calls().openDirectory(place.dir, place.name);
            Calls.Found found = task.calls().stat(fd);
            if (!task.isEnd(found, place::text)) {
                Item item = Item.bare(as, found.stat(), found.device())
                        .withXattrs(task.calls().xattrs(fd));
                task.target().enter(as);
                walk.enter(new Directory(place, fd, exists, item));
                fd = -1;
            }
        } catch (FsException e) {
            task.report().failed(place.text(), e);
        } finally {
            Calls.close(fd);
        }
    }

    /** A directory that is being copied. It owns its descriptor. */
    private final class Directory implements DepthFirstWalk.Level {
        private final Place place;
        private final int fd;
        private final boolean exists;
        private final Deque<Compared> left = new ArrayDeque<>();
        private final Item item;

        Directory(Place place, int fd, boolean exists, Item item) {
            this.place = place;
            this.fd = fd;
            this.exists = exists;
            this.item = item;
        }

        @Override
        public boolean step() {
            if (task.report().isStopped() || left.isEmpty() && !readNames()) {
                task.target().leave(task.report().isStopped() ? null : item);
                return false;
            }
            if (!left.isEmpty()) {
                take(left.remove());
            }
            return true;
        }

        /** Returns false at the end of the directory. */
        private boolean readNames() {
            try {
                List<Calls.Name> names = task.calls().names(fd);
                List<Seen> seen = new ArrayList<>();
                for (Calls.Name each : names) {
                    String name = NameText.decode(each.name());
                    if (!name.equals(".") && !name.equals("..")) {
                        // in a new directory nothing is compared
                        stat(new Place(fd, place, each.name()), each.name(), exists ? 0 : each.type(), seen);
                    }
                }
                left.addAll(compare(seen, exists));
                return !names.isEmpty();
            } catch (FsException e) {
                task.report().failed(place.text(), e);
                return false;
            }
        }

        @Override
        public void leave() {
            Calls.close(fd);
        }
    }

    /** Anything but a directory. */
    private void put(Place place, Item item, boolean regular) {
        int fd = -1;
        try {
            fd = task.calls().open(place.dir, place.name, regular ? OpenFlags.O_RDONLY : OpenFlags.O_PATH, 0);
            if (!regular) {
                task.target().put(item.withXattrs(task.calls().xattrs(fd)));
                return;
            }
            Calls.Found found = task.calls().statOffline(fd);
            Item opened = Item.bare(item.name(), found.stat(), found.device());
            if (task.offline().take(opened, _ -> place.text())) {
                task.offline().settle(_ -> place.text());
            } else {
                task.target().put(read(fd, place, opened.withXattrs(task.calls().xattrs(fd))));
            }
        } catch (FsException | IOException e) {
            task.report().failed(place.text(), e);
        } finally {
            Calls.close(fd);
        }
    }

    /** With contents, or what they are to be read from. */
    private Item read(int fd, Place place, Item item) throws FsException {
        FileStat stat = item.stat();
        // there are holes, or the contents are in an archive
        boolean few = stat.onlineBlocks() << VolumeLayout.SMALL_BLOCK_SHIFT < stat.size();
        // blocks are counted late by some file systems, and not at all where contents are in the inode
        if (stat.size() <= SMALL_BYTES && !(few && Calls.nextHole(fd, 0) < stat.size())) {
            MemorySegment to = small.asSlice(0, stat.size() + 1);
            long n = few ? task.reads().read(fd, place.text(), 0, to) : Calls.read(fd, 0, to);
            if (n == stat.size()) {
                return item.withData(small.asSlice(0, n));
            }
        }
        return item.withContents(task.reads().contents(fd, stat.size(), place.text()));
    }

    @Override
    public void close() {
        walk.close();
        arena.close();
    }
}
