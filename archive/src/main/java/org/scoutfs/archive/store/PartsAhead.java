package org.scoutfs.archive.store;

import static org.scoutfs.archive.store.ArchiveStore.PART_BYTES;

import java.io.IOException;
import java.lang.foreign.MemorySegment;
import java.nio.ByteBuffer;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import org.jspecify.annotations.Nullable;
import org.scoutfs.archive.storage.ObjectException;
import org.scoutfs.archive.transfer.Ahead;
import org.scoutfs.archive.transfer.StoreLink;

/**
 * Fetches the parts of a {@link StoredObject} before they are read. One transfer has one part, or several neighbours if
 * the link {@linkplain StoreLink#prefersLongRequests prefers that}. Not thread-safe.
 */
final class PartsAhead implements AutoCloseable {
    private static final int MAX_PARTS_TOGETHER = 4;

    private final StoredObject object;
    private final ObjectBytes bytes;
    private final PartTable table;
    private final ObjectFooter footer;
    private final StoreLink link;
    private final Ahead<Fetched> ahead;

    private Fetched fetched = Fetched.none();
    private long expectedEnd;

    /**
     * The result of a transfer for the parts from {@code first} to just before {@code end}.
     *
     * @param sound those that are not damaged and were not taken yet, by number
     */
    private record Fetched(long first, long end, Map<Long, MemorySegment> sound) {
        static Fetched none() {
            return new Fetched(0, 0, new HashMap<>());
        }
    }

    PartsAhead(StoredObject object, ObjectBytes bytes, PartTable table, ObjectFooter footer, StoreLink link) {
        this.object = object;
        this.bytes = bytes;
        this.table = table;
        this.footer = footer;
        this.link = link;
        this.ahead = new Ahead<>(link, new Steps());
    }

    /** See {@link PartSource#expect}. */
    void expect(long endPart) {
        expectedEnd = Math.min(endPart, footer.parts());
    }

    /** Whether a part is being fetched, or has already been fetched. */
    boolean has(long part) {
        return fetched.sound.containsKey(part) || ahead.has(part);
    }

    /**
     * Starts to fetch the next parts, and returns this one. Its memory is valid until the next call.
     *
     * @return null if the caller has to read the part
     */
    @Nullable
    MemorySegment take(long part) throws IOException {
        if (part < fetched.first || part >= fetched.end) {
            // The memory of the last transfer is about to go back to the link.
            fetched = Fetched.none();
            fetched = Objects.requireNonNullElse(ahead.take(part), fetched);
        }
        return fetched.sound.remove(part);
    }

    @Override
    public void close() {
        fetched = Fetched.none();
        ahead.close();
    }

    private final class Steps implements Ahead.Steps<Fetched> {
        @Override
        public long next(long from) {
            long part = from < expectedEnd ? table.next(from) : expectedEnd;
            return part < expectedEnd ? part : -1;
        }

        @Override
        public long bytes(long part) {
            long maxEnd = Math.min(expectedEnd, part + (link.prefersLongRequests() ? MAX_PARTS_TOGETHER : 1));
            long end = part + 1;
            while (end < maxEnd && isWhole(end - 1) && isWhole(end) && !ahead.has(end)) {
                end++;
            }
            return (end - part) * PART_BYTES;
        }

        /** Whether a part is stored with its full size, so that the next stored part follows it directly. */
        private boolean isWhole(long part) {
            return table.next(part) == part && table.storedBytes(part, footer.partBytes(part)) == PART_BYTES;
        }

        @Override
        public long end(long part, long memoryBytes) {
            return part + memoryBytes / PART_BYTES;
        }

        @Override
        public Fetched run(long first, StoreLink.Slot slot) throws IOException {
            List<byte[]> buffers = slot.buffers(PART_BYTES);
            long end = first + buffers.size();
            Map<Long, MemorySegment> sound = new HashMap<>();
            if (buffers.size() == 1) {
                sound.put(first, object.readStored(first, MemorySegment.ofArray(buffers.getFirst())));
                slot.moved(table.storedBytes(first, footer.partBytes(first)));
            } else if (readTogether(first, buffers)) {
                for (long part = first; part < end; part++) {
                    MemorySegment contents = MemorySegment.ofArray(buffers.get((int) (part - first)));
                    if (object.isSound(part, contents)) {
                        sound.put(part, contents);
                    }
                }
                slot.moved((end - first) * PART_BYTES);
            }
            return new Fetched(first, end, sound);
        }

        /**
         * Returns false if the object is damaged or cold. Each part is then read alone, so that only the damaged ones
         * fail.
         */
        private boolean readTogether(long first, List<byte[]> to) throws IOException {
            try {
                return bytes.read(to.stream().map(ByteBuffer::wrap).toList(), table.position(first));
            } catch (ObjectException e) {
                return false;
            }
        }
    }
}
