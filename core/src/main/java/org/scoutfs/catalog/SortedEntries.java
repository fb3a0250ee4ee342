package org.scoutfs.catalog;

import java.io.IOException;
import java.lang.foreign.MemorySegment;
import java.nio.ByteBuffer;
import java.nio.ByteOrder;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Objects;
import java.util.PriorityQueue;
import org.jspecify.annotations.Nullable;
import org.scoutfs.format.Dirent;
import org.scoutfs.format.Hashes;
import org.scoutfs.format.Le;

/**
 * Directory entries in another order than that of a catalog: by the inode that an item of theirs belongs to. Those that
 * do not fit into some memory go to a temporary file, as sorted runs.
 *
 * <p>First {@link #addLink} and {@link #addName} in any order, then {@link #sort}, then from the front on
 * {@link #next}.
 *
 * <pre>
 * a record, in chunks of a megabyte, little-endian, from a multiple of 8 on:
 *   position u64 @0   inode or directory u64 @8   type u8 @16   length of the name u8 @17   1 if found by name u8 @18   name @19
 * in a run, it follows its inode u64 and the directory of a link or the hash of a name u64
 * </pre>
 */
final class SortedEntries implements AutoCloseable {
    private static final int CHUNK_SHIFT = 20;
    private static final int CHUNK_BYTES = 1 << CHUNK_SHIFT;
    private static final int UNIT_SHIFT = 3;
    private static final int HEADER = 19;

    /** Beside its record: two words of its place, where the record is, its place in the order, and room to sort. */
    private static final int BYTES_EACH = 2 * Long.BYTES + 3 * Integer.BYTES;

    private static final int FIRST_ROOM = 1024;

    private static final int BUFFER_BYTES = 32 << 10;
    private static final int MAX_RUN_RECORD = 2 * Long.BYTES + HEADER + 255;

    private final long limitBytes;
    private @Nullable TemporaryFile file;
    private long fileBytes;
    private final List<Long> runEnds = new ArrayList<>();
    private final PriorityQueue<Run> runs = new PriorityQueue<>();

    private long[] inos = new long[FIRST_ROOM];
    private long[] seconds = new long[FIRST_ROOM];
    private int[] records = new int[FIRST_ROOM];
    private int count;
    private List<MemorySegment> chunks = new ArrayList<>();
    private int chunkUsed = CHUNK_BYTES;
    private long recordBytes;

    private int[] order = new int[0];

    /** @param limitBytes of memory, roughly */
    SortedEntries(long limitBytes) {
        this.limitBytes = limitBytes;
    }

    private static int compare(long ino, long second, long otherIno, long otherSecond) {
        int byIno = Long.compareUnsigned(ino, otherIno);
        return byIno != 0 ? byIno : Long.compareUnsigned(second, otherSecond);
    }

    /** What the inode of an entry keeps of it. */
    void addLink(long dir, CatalogEntries.Entry entry) throws IOException {
        add(entry.ino(), dir, entry, dir, false);
    }

    /** What a directory finds an entry by. */
    void addName(long dir, CatalogEntries.Entry entry) throws IOException {
        add(dir, Hashes.direntHash(entry.name()), entry, entry.ino(), true);
    }

    private void add(long ino, long second, CatalogEntries.Entry entry, long other, boolean name) throws IOException {
        int length = HEADER + entry.name().length;
        int record = room(length);
        MemorySegment chunk = chunks.getLast();
        long off = offset(record);
        Le.put64(chunk, off, entry.pos());
        Le.put64(chunk, off + 8, other);
        Le.put8(chunk, off + 16, entry.type());
        Le.put8(chunk, off + 17, entry.name().length);
        Le.put8(chunk, off + 18, name ? 1 : 0);
        Le.putBytes(chunk, off + HEADER, entry.name());
        put(ino, second, record);
        if (usedBytes() > limitBytes) {
            spill();
        }
    }

    private void put(long ino, long second, int record) {
        if (count == inos.length) {
            int room = count + (count >> 1);
            inos = Arrays.copyOf(inos, room);
            seconds = Arrays.copyOf(seconds, room);
            records = Arrays.copyOf(records, room);
        }
        inos[count] = ino;
        seconds[count] = second;
        records[count] = record;
        count++;
    }

    private int room(int length) {
        if (chunkUsed + length > CHUNK_BYTES) {
            chunks.add(MemorySegment.ofArray(new byte[CHUNK_BYTES]));
            chunkUsed = 0;
        }
        int record = (chunks.size() - 1) << (CHUNK_SHIFT - UNIT_SHIFT) | chunkUsed >>> UNIT_SHIFT;
        int taken = length + (1 << UNIT_SHIFT) - 1 & -(1 << UNIT_SHIFT);
        chunkUsed += taken;
        recordBytes += taken;
        return record;
    }

    private MemorySegment chunk(int record) {
        return chunks.get(record >>> (CHUNK_SHIFT - UNIT_SHIFT));
    }

    private static long offset(int record) {
        return (long) (record & (1 << (CHUNK_SHIFT - UNIT_SHIFT)) - 1) << UNIT_SHIFT;
    }

    private long usedBytes() {
        return (long) count * BYTES_EACH + recordBytes;
    }

    private void spill() throws IOException {
        TemporaryFile to = file == null ? new TemporaryFile() : file;
        file = to;
        ByteBuffer run = takeSorted();
        fileBytes += run.remaining();
        to.write(run);
        runEnds.add(fileBytes);
    }

    /** Empties the memory into the bytes of a run. */
    private ByteBuffer takeSorted() {
        order = new int[count];
        Arrays.setAll(order, i -> i);
        sort(new int[count], 0, count);
        byte[] bytes = new byte[Math.toIntExact(recordBytes + 2L * Long.BYTES * count)];
        MemorySegment run = MemorySegment.ofArray(bytes);
        int at = 0;
        for (int i : order) {
            MemorySegment chunk = chunk(records[i]);
            int length = HEADER + Le.u8(chunk, offset(records[i]) + 17);
            Le.put64(run, at, inos[i]);
            Le.put64(run, at + Long.BYTES, seconds[i]);
            MemorySegment.copy(chunk, offset(records[i]), run, at + 2L * Long.BYTES, length);
            at += 2 * Long.BYTES + length;
        }
        clear();
        return ByteBuffer.wrap(bytes, 0, at);
    }

    private int compareSorted(int i, int j) {
        return compare(inos[order[i]], seconds[order[i]], inos[order[j]], seconds[order[j]]);
    }

    // ---- sorting

    /** Puts all in order, and begins at the front. */
    void sort() throws IOException {
        long start = 0;
        for (long end : runEnds) {
            enqueue(new Run(start, end, ByteBuffer.allocate(BUFFER_BYTES).limit(0)));
            start = end;
        }
        enqueue(new Run(start, start, takeSorted()));
    }

    private void enqueue(Run run) throws IOException {
        if (run.advance()) {
            runs.add(run);
        }
    }

    private void sort(int[] spare, int first, int behind) {
        if (behind - first < 2) {
            return;
        }
        int middle = (first + behind) >>> 1;
        sort(spare, first, middle);
        sort(spare, middle, behind);
        // Most files were made in the order of their entries.
        if (compareSorted(middle - 1, middle) <= 0) {
            return;
        }
        System.arraycopy(order, first, spare, first, middle - first);
        int left = first;
        int right = middle;
        int to = first;
        while (left < middle) {
            int i = spare[left];
            if (right < behind && compare(inos[order[right]], seconds[order[right]], inos[i], seconds[i]) < 0) {
                order[to++] = order[right++];
            } else {
                order[to++] = i;
                left++;
            }
        }
    }

    private void clear() {
        inos = new long[FIRST_ROOM];
        seconds = new long[FIRST_ROOM];
        records = new int[FIRST_ROOM];
        chunks = new ArrayList<>();
        chunkUsed = CHUNK_BYTES;
        recordBytes = 0;
        count = 0;
        order = new int[0];
    }

    // ---- reading in order

    /** An entry, and where it is written. */
    record Found(long dir, Dirent entry, boolean byName) {
        /** The inode that the item belongs to. */
        long ino() {
            return byName ? dir : entry.ino();
        }
    }

    /** Whether there is another one, of an inode with a number up to {@code ino}. */
    boolean hasNext(long ino) {
        return !runs.isEmpty() && Long.compareUnsigned(runs.element().ino, ino) <= 0;
    }

    Found next() throws IOException {
        Run run = runs.remove();
        Found found = run.take();
        enqueue(run);
        return found;
    }

    @Override
    public void close() throws IOException {
        if (file != null) {
            file.close();
        }
    }

    /** A place in a sorted run. Entries with the same keys keep the order in which they were added. */
    private final class Run implements Comparable<Run> {
        private final long start;
        private final long end;
        private final ByteBuffer buffer;
        private long position;
        private long ino;
        private long second;

        Run(long start, long end, ByteBuffer buffer) {
            this.start = start;
            this.end = end;
            this.buffer = buffer.order(ByteOrder.LITTLE_ENDIAN);
            this.position = start;
        }

        /** Reads the keys of the next entry. Returns false at the end. */
        boolean advance() throws IOException {
            if (buffer.remaining() < MAX_RUN_RECORD && position < end) {
                int more = (int) Math.min(buffer.compact().remaining(), end - position);
                Objects.requireNonNull(file).read(position, buffer.limit(buffer.position() + more));
                position += more;
                buffer.flip();
            }
            if (!buffer.hasRemaining()) {
                return false;
            }
            ino = buffer.getLong();
            second = buffer.getLong();
            return true;
        }

        Found take() {
            long pos = buffer.getLong();
            long other = buffer.getLong();
            int type = Byte.toUnsignedInt(buffer.get());
            byte[] name = new byte[Byte.toUnsignedInt(buffer.get())];
            boolean byName = buffer.get() != 0;
            buffer.get(name);
            Dirent entry = new Dirent(byName ? other : ino, byName ? second : Hashes.direntHash(name), pos, type, name);
            return new Found(byName ? ino : other, entry, byName);
        }

        @Override
        public int compareTo(Run other) {
            int byKeys = compare(ino, second, other.ino, other.second);
            return byKeys != 0 ? byKeys : Long.compare(start, other.start);
        }
    }
}
