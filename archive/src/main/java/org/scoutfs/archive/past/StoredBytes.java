package org.scoutfs.archive.past;

import java.io.IOException;
import java.lang.foreign.MemorySegment;
import java.util.Collections;
import java.util.Comparator;
import java.util.List;
import org.jspecify.annotations.Nullable;
import org.scoutfs.archive.backend.DamagedObjectException;
import org.scoutfs.archive.past.ContentsChoice.Choice;
import org.scoutfs.archive.store.ArchiveStore;
import org.scoutfs.archive.store.BatchReader;
import org.scoutfs.archive.store.Copy;
import org.scoutfs.archive.store.CopyAccess;
import org.scoutfs.archive.store.CopyReader;
import org.scoutfs.archive.store.Read;
import org.scoutfs.archive.store.StoreSet;
import org.scoutfs.catalog.CatalogInode.Run;

/**
 * Reads the contents of a restored file from the stores. Reads fail like those of a {@link CopyReader}. A block of only
 * zeros counts as a hole, unless the state says that it was allocated. Only one thread may use it at a time.
 */
public final class StoredBytes implements EarlierFile.Bytes {
    private static final int BLOCK = 4096;
    private static final MemorySegment ZEROS = MemorySegment.ofArray(new byte[BLOCK]);

    private final StoreSet.Call<Read> opener;
    private final long size;
    private final List<Run> allocated;
    private @Nullable Read read;
    private @Nullable MemorySegment buffer;
    private MemorySegment part = MemorySegment.NULL;
    private long partAt = -1;

    /** Creates the contents of a file that is in no batch. The first read opens a copy. */
    public StoredBytes(StoreSet stores, Choice chosen) {
        this(chosen, () -> stores.read(item(chosen), CopyAccess.EARLIER));
    }

    /**
     * Creates the contents of a file.
     *
     * @param opener is called by the first read, for example to take the file's {@link #item} from a batch
     */
    public StoredBytes(Choice chosen, StoreSet.Call<Read> opener) {
        this.opener = opener;
        this.size = chosen.inode().item().size();
        List<Run> runs = chosen.inode().runs();
        this.allocated = runs != null
                ? runs
                : chosen.outcome() == Outcome.EXACT ? List.of(new Run(0, Math.ceilDiv(size, BLOCK))) : List.of();
    }

    /** Returns what a reader is asked for to get the contents of a file. */
    public static BatchReader.Item item(Choice chosen) {
        List<Copy> copies = chosen.copies().stream()
                .map(copy -> new Copy(copy.store(), copy.record().location()))
                .toList();
        return new BatchReader.Item(copies, chosen.inode().item().size());
    }

    private CopyReader reader() throws IOException {
        if (read == null) {
            read = opener.run();
        }
        CopyReader reader = read.orThrow();
        reader.expect(reader.endPart());
        if (reader.size() != size) {
            throw new DamagedObjectException("its copy has " + reader.size() + " bytes, and its record says " + size);
        }
        return reader;
    }

    /** Loads the part that contains an offset into {@link #part}. */
    private void load(long offset) throws IOException {
        long number = offset / ArchiveStore.PART_BYTES;
        if (partAt != number * ArchiveStore.PART_BYTES) {
            if (buffer == null) {
                buffer = MemorySegment.ofArray(new byte[(int) Math.min(size, ArchiveStore.PART_BYTES)]);
            }
            partAt = -1;
            part = reader().readPart(number, buffer);
            partAt = number * ArchiveStore.PART_BYTES;
        }
    }

    /** Returns whether the block at an offset is a hole. The offset must be within {@link #part}. */
    private boolean isHole(long offset) {
        long from = (offset & -BLOCK) - partAt;
        long to = Math.min(from + BLOCK, part.byteSize());
        return !isAllocated(offset / BLOCK) && MemorySegment.mismatch(part, from, to, ZEROS, 0, to - from) < 0;
    }

    private boolean isAllocated(long block) {
        int found = Collections.binarySearch(allocated, new Run(block, 0), Comparator.comparingLong(Run::first));
        int before = found >= 0 ? found : -found - 2;
        return before >= 0
                && block - allocated.get(before).first() < allocated.get(before).count();
    }

    private static long nextBlock(long offset) {
        return (offset & -BLOCK) + BLOCK;
    }

    /** Returns the first offset at or after the given one that is not in a hole; the file's size if there is none. */
    @Override
    public long nextData(long offset) throws IOException {
        long at = offset;
        while (at < size) {
            long stored = reader().nextStored(at / ArchiveStore.PART_BYTES);
            if (stored > (size - 1) / ArchiveStore.PART_BYTES) {
                break;
            }
            at = Math.max(at, stored * ArchiveStore.PART_BYTES);
            load(at);
            for (; at - partAt < part.byteSize(); at = nextBlock(at)) {
                if (!isHole(at)) {
                    return at;
                }
                if (size - at <= BLOCK - at % BLOCK) {
                    return size;
                }
            }
        }
        return size;
    }

    /** Reads bytes from an offset, stopping before the next hole, and returns their number. */
    @Override
    public long read(long offset, MemorySegment to) throws IOException {
        if (offset >= size) {
            return 0;
        }
        load(offset);
        long most = Math.min(to.byteSize(), part.byteSize() - (offset - partAt));
        long count = BLOCK - offset % BLOCK;
        while (count < most && !isHole(offset + count)) {
            count += BLOCK;
        }
        count = Math.min(count, most);
        MemorySegment.copy(part, offset - partAt, to, 0, count);
        return count;
    }

    @Override
    public void close() {
        if (read != null) {
            read.close();
        }
    }
}
