package org.scoutfs.archive.restore;

import java.io.IOException;
import java.lang.foreign.Arena;
import java.lang.foreign.MemorySegment;
import java.util.ArrayList;
import java.util.Collections;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import org.jspecify.annotations.Nullable;
import org.scoutfs.archive.restore.ContentsChoice.Choice;
import org.scoutfs.archive.restore.ContentsChoice.Copy;
import org.scoutfs.archive.storage.ColdObjectException;
import org.scoutfs.archive.storage.ObjectException;
import org.scoutfs.archive.store.ArchiveStore;
import org.scoutfs.archive.store.DamagedObjectException;
import org.scoutfs.archive.store.FetchedCopies;
import org.scoutfs.archive.store.StoredObject;
import org.scoutfs.catalog.CatalogInode.Run;
import org.scoutfs.error.Reason;

/**
 * The contents of a restored file. Each part comes from the first copy in which it is sound. A block is a hole if it
 * has only zeros, unless the state says that the file had it. One thread at a time.
 */
public final class StoredBytes implements AutoCloseable {
    private static final int BLOCK = 4096;
    private static final MemorySegment ZEROS = MemorySegment.ofArray(new byte[BLOCK]);

    private final List<Copy> copies;
    private final Set<ArchiveStore> down;
    private final long size;
    private final List<Run> allocated;
    private final Map<Copy, StoredObject> opened = new HashMap<>();
    private final Arena arena = Arena.ofShared();
    private @Nullable MemorySegment buffer;
    private MemorySegment part = MemorySegment.NULL;
    private long partAt = -1;

    @FunctionalInterface
    private interface Read<T> {
        T from(StoredObject object) throws IOException;
    }

    /** @param down stores that did not answer, and are tried last; is kept current */
    public StoredBytes(Choice chosen, Set<ArchiveStore> down) {
        this.copies = chosen.copies();
        this.down = down;
        this.size = chosen.inode().item().size();
        List<Run> runs = chosen.inode().runs();
        this.allocated = runs != null
                ? runs
                : chosen.outcome() == Outcome.EXACT ? List.of(new Run(0, Math.ceilDiv(size, BLOCK))) : List.of();
    }

    /** @throws ColdObjectException if only a cold copy is left; its restore is ordered then */
    private <T> T fromAny(Read<T> read) throws IOException {
        List<Copy> order = new ArrayList<>(copies);
        order.sort(Comparator.comparing(copy -> down.contains(copy.store())));
        Map<Copy, ColdObjectException> cold = new HashMap<>();
        List<String> reasons = new ArrayList<>();
        for (Copy copy : order) {
            try {
                return read.from(open(copy));
            } catch (ColdObjectException e) {
                cold.put(copy, e);
            } catch (IOException e) {
                if (!(e instanceof ObjectException)) {
                    down.add(copy.store());
                }
                reasons.add(Reason.of(e));
            }
        }
        // in the order of the command line, so that each attempt orders the same restore
        for (Copy copy : copies) {
            ColdObjectException object = cold.get(copy);
            if (object != null && order(copy, object, reasons)) {
                throw object;
            }
        }
        throw new IOException(String.join("; ", reasons));
    }

    /** @return false if it would not come */
    private static boolean order(Copy copy, ColdObjectException object, List<String> reasons) throws IOException {
        if (!copy.store().isTape()) {
            copy.store().storage().orderRestore(object.name());
            return true;
        }
        try {
            FetchedCopies.order(copy.store(), copy.record().place());
            return true;
        } catch (IOException e) {
            reasons.add(Reason.of(e));
            return false;
        }
    }

    private StoredObject open(Copy copy) throws IOException {
        StoredObject object = opened.get(copy);
        if (object == null) {
            object = FetchedCopies.open(copy.store(), copy.record().place());
            opened.put(copy, object);
        }
        if (object.size() != size) {
            throw new DamagedObjectException(
                    "object " + object.where() + " has " + object.size() + " bytes, and its record says " + size);
        }
        return object;
    }

    /** Makes {@link #part} the one that has an offset. */
    private void load(long offset) throws IOException {
        long number = offset / ArchiveStore.PART_BYTES;
        if (partAt != number * ArchiveStore.PART_BYTES) {
            if (buffer == null) {
                buffer = arena.allocate(Math.min(size, ArchiveStore.PART_BYTES), BLOCK);
            }
            partAt = -1;
            part = fromAny(object -> object.readPart(number, Objects.requireNonNull(buffer)));
            partAt = number * ArchiveStore.PART_BYTES;
        }
    }

    /** Of the block that has an offset within {@link #part}. */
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

    /** The first offset at or after this one that is in no hole; the size if there is none. */
    public long nextData(long offset) throws IOException {
        long at = offset;
        while (at < size) {
            long number = at / ArchiveStore.PART_BYTES;
            long stored = fromAny(object -> object.nextStored(number));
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

    /** Ends before the next hole. */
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
    public void close() throws IOException {
        arena.close();
        for (StoredObject object : opened.values()) {
            object.close();
        }
    }
}
