package org.scoutfs.catalog;

import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Objects;
import java.util.PriorityQueue;
import org.jspecify.annotations.Nullable;
import org.scoutfs.format.Dirent;
import org.scoutfs.format.Hashes;

/**
 * Directory entries in another order than that of a catalog: by the inode that an item of theirs belongs to. Those that
 * do not fit into some memory go to a temporary file, as sorted runs. Entries with the same keys keep their order.
 *
 * <p>First {@link #addLink} and {@link #addName} in any order, then {@link #sort}, then from the front on
 * {@link #next}.
 *
 * <pre>
 * an entry in a run:
 *   directory u64   inode u64   hash u64   position u64   type u8   1 if found by name u8   length of the name u8   name
 * </pre>
 */
final class SortedEntries implements AutoCloseable {
    private static final int HEADER = 4 * Long.BYTES + 3;

    /** The heap memory that an entry takes in addition to its name. */
    private static final int OBJECT_BYTES = 104;

    private static final int BUFFER_BYTES = 32 << 10;

    private static final Comparator<Found> ORDER = (a, b) ->
            a.ino() != b.ino() ? Long.compareUnsigned(a.ino(), b.ino()) : Long.compareUnsigned(a.second(), b.second());

    /** An entry, and where it is written. */
    record Found(long dir, Dirent entry, boolean byName) {
        /** The inode that the item belongs to. */
        long ino() {
            return byName ? dir : entry.ino();
        }

        private long second() {
            return byName ? entry.hash() : dir;
        }
    }

    /** The next entry of a run. */
    private record Head(Found found, Run run) {}

    private final long limitBytes;
    private final List<Found> recent = new ArrayList<>();
    private long namesBytes;
    private @Nullable TemporaryFile file;
    private long fileBytes;
    private final List<Run> runs = new ArrayList<>();
    private final PriorityQueue<Head> heads =
            new PriorityQueue<>(Comparator.comparing(Head::found, ORDER).thenComparingLong(head -> head.run.start));

    /** @param limitBytes of memory, roughly */
    SortedEntries(long limitBytes) {
        this.limitBytes = limitBytes;
    }

    /** What the inode of an entry keeps of it. */
    void addLink(long dir, CatalogEntries.Entry entry) throws IOException {
        add(dir, entry, false);
    }

    /** What a directory finds an entry by. */
    void addName(long dir, CatalogEntries.Entry entry) throws IOException {
        add(dir, entry, true);
    }

    private void add(long dir, CatalogEntries.Entry entry, boolean byName) throws IOException {
        byte[] name = entry.name();
        recent.add(new Found(
                dir, new Dirent(entry.ino(), Hashes.direntHash(name), entry.pos(), entry.type(), name), byName));
        namesBytes += name.length;
        if ((long) recent.size() * OBJECT_BYTES + namesBytes > limitBytes) {
            ByteBuffer run = takeSorted();
            runs.add(new Run(
                    fileBytes,
                    fileBytes + run.remaining(),
                    ByteBuffer.allocate(BUFFER_BYTES).limit(0)));
            fileBytes += run.remaining();
            file = file == null ? new TemporaryFile() : file;
            file.write(run);
        }
    }

    /** Empties the memory into the bytes of a run. */
    private ByteBuffer takeSorted() {
        recent.sort(ORDER);
        ByteBuffer run = ByteBuffer.allocate(Math.toIntExact((long) recent.size() * HEADER + namesBytes));
        for (Found found : recent) {
            Dirent entry = found.entry;
            run.putLong(found.dir).putLong(entry.ino()).putLong(entry.hash()).putLong(entry.pos());
            run.put((byte) entry.type()).put((byte) (found.byName ? 1 : 0));
            run.put((byte) entry.name().length).put(entry.name());
        }
        recent.clear();
        namesBytes = 0;
        return run.flip();
    }

    /** Puts all in order, and begins at the front. */
    void sort() throws IOException {
        runs.add(new Run(fileBytes, fileBytes, takeSorted()));
        for (Run run : runs) {
            run.advance();
        }
    }

    /** Whether there is another one, of an inode with a number up to {@code ino}. */
    boolean hasNext(long ino) {
        return !heads.isEmpty() && Long.compareUnsigned(heads.element().found.ino(), ino) <= 0;
    }

    Found next() throws IOException {
        Head head = heads.remove();
        head.run.advance();
        return head.found;
    }

    @Override
    public void close() throws IOException {
        if (file != null) {
            file.close();
        }
    }

    /** A place in a sorted run. */
    private final class Run {
        private final long start;
        private final long end;
        private final ByteBuffer buffer;
        private long position;

        Run(long start, long end, ByteBuffer buffer) {
            this.start = start;
            this.end = end;
            this.buffer = buffer;
            this.position = start;
        }

        /** Adds the next entry, if there is one, to the heads. */
        void advance() throws IOException {
            if (buffer.remaining() < HEADER + 255 && position < end) {
                int more = (int) Math.min(buffer.compact().remaining(), end - position);
                Objects.requireNonNull(file).read(position, buffer.limit(buffer.position() + more));
                position += more;
                buffer.flip();
            }
            if (buffer.hasRemaining()) {
                long dir = buffer.getLong();
                long ino = buffer.getLong();
                long hash = buffer.getLong();
                long pos = buffer.getLong();
                int type = Byte.toUnsignedInt(buffer.get());
                boolean byName = buffer.get() != 0;
                byte[] name = new byte[Byte.toUnsignedInt(buffer.get())];
                buffer.get(name);
                heads.add(new Head(new Found(dir, new Dirent(ino, hash, pos, type, name), byName), this));
            }
        }
    }
}
