package org.scoutfs.app.bulk;

import java.io.IOException;
import java.lang.foreign.Arena;
import java.lang.foreign.MemorySegment;
import java.util.ArrayDeque;
import java.util.Arrays;
import java.util.Deque;
import java.util.EnumSet;
import java.util.Iterator;
import java.util.List;
import java.util.Set;
import java.util.concurrent.CompletionException;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;
import org.scoutfs.bulk.BulkEntry;
import org.scoutfs.bulk.BulkEntry.Kind;
import org.scoutfs.bulk.BulkOrder;
import org.scoutfs.bulk.FileStat;
import org.scoutfs.bulk.Outcome;
import org.scoutfs.bulk.Xattr;
import org.scoutfs.error.FsException;
import org.scoutfs.format.Le;
import org.scoutfs.libc.NameText;

/**
 * The directory in which copies are made, by batches. Used by one thread, in the order of a walk: items are made in the
 * directory that was entered last. What cannot be made is reported and left out; a {@link CompletionException} comes
 * where nothing more can succeed.
 *
 * <p>Batches may be run in any order: each one begins at the top and enters the directories on its way, which makes
 * them if need be. What must come later waits in {@link #later} until everything before it is done: attributes of
 * directories and large files whose contents were in several batches.
 */
final class Target implements AutoCloseable {
    private static final int PIECE_BYTES = 512 << 10;

    /** An unfinished new file under its own name would keep its room while the next run replaces it. */
    private static final long PART_FROM_BYTES = 256 << 20;

    /** Of a file's name, in the name under which its replacement is written. */
    private static final int MAX_PART_NAME_BYTES = 200;

    /** More than there are processors: on a busy machine each batch waits for its turn several times. */
    private static final int BATCHES_AT_ONCE = 4;

    /**
     * A directory on the way.
     *
     * @param batch in which it was entered first
     */
    private record Level(byte[] name, long batch) {}

    /** To be done when all batches up to one have ended. */
    private record Later(long batch, List<byte[]> path, BulkEntry entry) {}

    private final Arena arena = Arena.ofConfined();
    private final MemorySegment piece = arena.allocate(PIECE_BYTES, 4096);
    private final BatchRunner runner;
    private final Set<BulkOrder> orders;
    private final BatchReport made;
    private final BatchSender sender;
    private final Deque<Level> levels = new ArrayDeque<>();
    private final Deque<Later> later = new ArrayDeque<>();
    private final HardLinks links = new HardLinks();
    private BatchSender.Batch batch;

    /** The same directory for renames, which batches lack; null if the kernel does not reach it. */
    private @Nullable LocalDirectory renames;

    /**
     * @param runner closed with this
     * @param path of its directory, for messages
     * @param orders WRITE to make copies, VERIFY to compare them with what they are copies of
     */
    Target(BatchRunner runner, String path, Set<BulkOrder> orders, Report report) {
        this.runner = runner;
        this.orders = orders;
        this.made = new BatchReport(path, orders.iterator().next(), report);
        this.sender = new BatchSender(runner, orders, runner instanceof LocalDirectory ? 1 : BATCHES_AT_ONCE, made);
        this.batch = sender.begin();
    }

    /** A directory of this machine, in a mounted volume or elsewhere. */
    static Target open(String path, boolean verifies, Report report) throws FsException {
        VolumeDirectory volume = new VolumeDirectory(path);
        BatchRunner runner = volume;
        if (!volume.takesBatches()) {
            volume.close();
            runner = new LocalDirectory(path);
        }
        Set<BulkOrder> orders = verifies ? EnumSet.of(BulkOrder.WRITE, BulkOrder.VERIFY) : EnumSet.of(BulkOrder.WRITE);
        Target target = new Target(runner, path, orders, report);
        try {
            target.renames = runner instanceof LocalDirectory local ? local : new LocalDirectory(path);
            return target;
        } catch (FsException e) {
            target.close();
            throw e;
        }
    }

    /** Why nothing more can succeed. */
    static FsException reason(CompletionException e) {
        if (e.getCause() instanceof FsException reason) {
            return reason;
        }
        throw e;
    }

    /** Whether everything is to be read, also what is the same by its attributes. */
    boolean verifies() {
        return orders.contains(BulkOrder.VERIFY);
    }

    /** Into a directory, which is made if it is missing. */
    void enter(byte[] name) {
        add(BulkEntry.enter(name));
        levels.addLast(new Level(name, batch.number));
    }

    /**
     * Out of it again; it gets its attributes when everything in it is there.
     *
     * @param made null leaves them as they are
     */
    void leave(@Nullable Item made) {
        add(BulkEntry.leave());
        Level level = levels.removeLast();
        if (made != null) {
            set(level.name, made.stat(), made.xattrs(), level.batch);
        }
    }

    /** Attributes of something that was begun in an earlier batch come later. */
    private void set(byte[] name, FileStat stat, List<Xattr> xattrs, long since) {
        BulkEntry entry = BulkEntry.of(Kind.SET, name, stat, xattrs, Item.NOTHING);
        reserve(entry.bytes());
        if (since == batch.number) {
            batch.add(entry);
        } else {
            later.addLast(
                    new Later(batch.number, levels.stream().map(Level::name).toList(), entry));
        }
    }

    /** From the top. */
    private byte[] path(byte[] name) {
        StringBuilder path = new StringBuilder();
        levels.forEach(level -> path.append(NameText.decode(level.name)).append('/'));
        return NameText.encode(path + NameText.decode(name));
    }

    /**
     * Makes anything but a directory. What is there with this name is left alone if it is the same, else replaced.
     *
     * @throws IOException if its contents cannot be read, as FsException
     */
    void put(Item item) throws FsException, IOException {
        HardLinks.Copy copy = links.find(item);
        if (copy != null) {
            link(item.name(), item.stat(), copy.path(), copy.batch());
            return;
        }
        if (item.contents() != null) {
            putLarge(item, item.contents());
        } else {
            FileStat stat = item.stat();
            Kind kind = stat.isRegular() ? Kind.FILE : stat.isSymlink() ? Kind.SYMLINK : Kind.SPECIAL;
            add(BulkEntry.of(kind, item.name(), stat, item.xattrs(), item.data()));
        }
        links.remember(item, () -> path(item.name()), batch.number);
    }

    /** Another name for a file that is there or was put before, by its path from the top. */
    void link(byte[] name, FileStat stat, byte[] existing) {
        // nobody knows in which batch that one was made
        link(name, stat, existing, Long.MAX_VALUE);
    }

    /** @param since the batch that makes the other name; a later one if it is not known */
    private void link(byte[] name, FileStat stat, byte[] existing, long since) {
        BulkEntry entry = BulkEntry.of(Kind.LINK, name, stat, List.of(), MemorySegment.ofArray(existing));
        reserve(entry.bytes());
        if (since != batch.number) {
            sender.await(Math.min(since, batch.number - 1));
        }
        batch.add(entry);
    }

    /** An item that {@link #compare} has found the same: a further name of the same file will be a link to it. */
    void kept(Item item) {
        if (links.find(item) == null) {
            links.remember(item, () -> path(item.name()), 0);
        }
    }

    private void putLarge(Item item, Contents contents) throws FsException, IOException {
        int there = orders.contains(BulkOrder.WRITE) ? compare(List.of(item))[0] : Outcome.MISSING;
        if (there == Outcome.SAME && verifies()) {
            copy(item, contents, data -> ask(BulkOrder.VERIFY, List.of(data)));
        }
        if (there == Outcome.SAME || there == Outcome.LEFT_OUT) {
            return;
        }
        boolean replaces = there == Outcome.DIFFERENT;
        if (renames != null
                && (replaces || there == Outcome.MISSING && item.stat().size() >= PART_FROM_BYTES)) {
            writeAsPart(item, contents, renames, replaces);
        } else if (there == Outcome.MISSING
                || ask(BulkOrder.WRITE, List.of(BulkEntry.of(Kind.REMOVE, item.name())))[0] >= 0) {
            long since = batch.number;
            set(item.name(), write(item, contents), item.xattrs(), since);
        }
    }

    /** @return its attributes, with the size that it has got */
    private FileStat write(Item item, Contents contents) throws FsException, IOException {
        // also makes a file that has nothing but holes
        add(data(item.name(), 0, Item.NOTHING));
        return item.stat().withSize(copy(item, contents, this::add));
    }

    /**
     * Under another name first, so that what is there stays until its replacement is complete. The same command removes
     * what a killed one leaves.
     */
    private void writeAsPart(Item item, Contents contents, LocalDirectory directory, boolean replaces)
            throws FsException, IOException {
        byte[] start = Arrays.copyOf(item.name(), Math.min(item.name().length, MAX_PART_NAME_BYTES));
        Item part = item.withName(NameText.encode("." + NameText.decode(start) + ".scoutfs-part"));
        flush();
        removeIfThere(part.name());
        long failed = made.failedBatches();
        try {
            FileStat written = write(part, contents);
            flush();
            if (made.failedBatches() != failed) {
                return;
            }
            set(part.name(), written, part.xattrs(), batch.number);
            flush();
            // a new file is of use also where owners cannot be set
            if (!replaces || made.failedBatches() == failed) {
                directory.rename(path(new byte[] {'.'}), part.name(), item.name(), replaces);
            }
        } finally {
            flush();
            removeIfThere(part.name());
        }
    }

    private void removeIfThere(byte[] name) {
        if (compare(List.of(Item.bare(name, FileStat.NONE, 0)))[0] == Outcome.DIFFERENT) {
            ask(BulkOrder.WRITE, List.of(BulkEntry.of(Kind.REMOVE, name)));
        }
    }

    /** @return how long it is: it may have been cut off meanwhile */
    private long copy(Item item, Contents contents, Consumer<BulkEntry> to) throws FsException, IOException {
        long size = item.stat().size();
        for (long at = contents.nextData(0); at < size; at = contents.nextData(at)) {
            long end = Math.min(size, contents.nextHole(at));
            while (at < end) {
                long n = contents.read(at, piece.asSlice(0, Math.min(PIECE_BYTES, end - at)));
                if (n == 0) {
                    return at;
                }
                to.accept(data(item.name(), at, piece.asSlice(0, n)));
                at += n;
            }
        }
        return size;
    }

    private static BulkEntry data(byte[] name, long offset, MemorySegment bytes) {
        return BulkEntry.of(Kind.DATA, name, FileStat.NONE.withSize(offset), List.of(), bytes);
    }

    /**
     * Looks what is there in the directory that was entered last.
     *
     * @param items without contents; links with their targets
     * @return an {@link Outcome} for each: SAME, DIFFERENT, MISSING, DIRECTORY or an error
     */
    int[] compare(List<Item> items) {
        return ask(
                BulkOrder.WRITE,
                items.stream()
                        .map(item -> BulkEntry.of(
                                Kind.COMPARE,
                                item.name(),
                                item.stat(),
                                List.of(),
                                item.stat().isSymlink() ? item.data() : Item.NOTHING))
                        .toList());
    }

    /** In the directory that was entered last, at once. */
    private int[] ask(BulkOrder order, List<BulkEntry> entries) {
        BatchSender.Batch asked = sender.begin();
        try {
            levels.forEach(level -> asked.add(BulkEntry.enter(level.name)));
            entries.forEach(asked::add);
            sender.run(asked, order);
            int[] outcomes = new int[entries.size()];
            for (int i = 0; i < outcomes.length; i++) {
                outcomes[i] = Le.i32(asked.outcomes(), (long) (levels.size() + i) * Outcome.BYTES);
            }
            return outcomes;
        } finally {
            sender.end(asked);
        }
    }

    private void add(BulkEntry entry) {
        reserve(entry.bytes());
        batch.add(entry);
    }

    /** Sends the batch if there is no room for so many bytes, and begins another. */
    private void reserve(long bytes) {
        if (!batch.hasRoom(bytes)) {
            sender.send(batch);
            batch = sender.begin();
            addLater();
            levels.forEach(level -> batch.add(BulkEntry.enter(level.name)));
        }
    }

    /** What has waited long enough, as much as fits with room to go on. */
    private void addLater() {
        for (Iterator<Later> i = later.iterator(); i.hasNext(); ) {
            Later next = i.next();
            long bytes = next.entry.bytes() + 2L * next.path.size() * (BulkEntry.HEADER + 255);
            if (!sender.isDone(next.batch) || !batch.hasRoom(bytes + BatchSender.BATCH_BYTES / 2)) {
                return;
            }
            next.path.forEach(name -> batch.add(BulkEntry.enter(name)));
            batch.add(next.entry);
            next.path.forEach(name -> batch.add(BulkEntry.leave()));
            i.remove();
        }
    }

    /** Waits until everything is done. @return what that was */
    BatchReport finish() {
        flush();
        return made;
    }

    /** Waits for all that was added, and goes on in the same directory. */
    private void flush() {
        do {
            sender.send(batch);
            sender.await(batch.number);
            batch = sender.begin();
            addLater();
        } while (!batch.isEmpty());
        levels.forEach(level -> batch.add(BulkEntry.enter(level.name)));
    }

    /** The copies are durable when this returns. */
    @Override
    public void close() throws FsException {
        sender.close();
        arena.close();
        try {
            if (renames != null && !renames.equals(runner)) {
                renames.close();
            }
        } finally {
            runner.close();
        }
    }
}
