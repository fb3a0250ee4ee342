package org.scoutfs.archive.restore;

import java.io.IOException;
import java.lang.foreign.MemorySegment;
import java.lang.foreign.ValueLayout;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.SequencedMap;
import org.jspecify.annotations.Nullable;
import org.scoutfs.archive.pool.Copy;
import org.scoutfs.archive.pool.CopyAccess;
import org.scoutfs.archive.pool.CopyReader;
import org.scoutfs.archive.pool.StoreSet;
import org.scoutfs.archive.store.ArchiveStore;
import org.scoutfs.archive.store.CopyLocation;
import org.scoutfs.archive.store.SmallObjects;
import org.scoutfs.archive.transfer.Ahead;
import org.scoutfs.archive.transfer.ListAhead;

/**
 * Reads the contents of files ahead while the files are restored one after another. This is only an optimization, which
 * saves a round trip per file with a distant bucket. It covers files that consist of one part, and reads neighbours in
 * a pack with one request. It orders no cold objects and reports no errors: {@link StoredBytes} reads whatever is
 * missing here. Not thread-safe.
 */
public final class ContentsAhead implements AutoCloseable {
    private final StoreSet stores;
    private final List<Step> steps = new ArrayList<>();
    private final Map<Long, Integer> stepOf = new HashMap<>();
    private final Ahead<Map<Long, byte[]>> ahead;
    private int current = -1;
    private Map<Long, byte[]> read = Map.of();

    /** One read-ahead step: several files in one pack, or one file with an object of its own. */
    private static final class Step {
        final CopyLocation first;
        final Map<Long, List<Copy>> files = new LinkedHashMap<>();
        long bytes;

        Step(CopyLocation first) {
            this.first = first;
        }
    }

    /** @param files the files by inode number, in the order in which they are restored */
    public ContentsAhead(StoreSet stores, SequencedMap<Long, ContentsChoice.Choice> files) {
        this.stores = stores;
        files.forEach(this::add);
        this.ahead = new Ahead<>(stores.slowestLink(), new ListAhead<>(steps, step -> step.bytes, this::read));
    }

    private void add(long ino, ContentsChoice.Choice file) {
        long size = file.inode().item().size();
        List<Copy> copies = StoredBytes.copies(file).stream()
                .filter(copy -> !copy.store().layout().needsDrives())
                .toList();
        if (copies.isEmpty() || size > ArchiveStore.PART_BYTES) {
            return;
        }
        CopyLocation location = copies.getFirst().location();
        Step last = steps.isEmpty() ? null : steps.getLast();
        if (last == null
                || !last.first.object().equals(location.object())
                || last.bytes + size > ArchiveStore.PART_BYTES) {
            last = new Step(location);
            steps.add(last);
        }
        last.files.put(ino, copies);
        last.bytes += size;
        stepOf.put(ino, steps.size() - 1);
    }

    private Map<Long, byte[]> read(Step step) {
        Map<Long, byte[]> contents = new HashMap<>();
        if (SmallObjects.isGrouped(step.first)) {
            stores.readSmall(step.files).forEach((ino, one) -> contents.put(ino, one.bytes()));
            return contents;
        }
        step.files.forEach((ino, copies) -> {
            try (CopyReader reader = stores.read(copies, CopyAccess.CHECK)) {
                byte[] bytes = new byte[(int) Math.min(reader.size(), ArchiveStore.PART_BYTES)];
                contents.put(
                        ino, reader.readPart(0, MemorySegment.ofArray(bytes)).toArray(ValueLayout.JAVA_BYTE));
            } catch (IOException e) {
                // The file is read again when it is restored, and that read reports the error.
            }
        });
        return contents;
    }

    /**
     * Returns the contents of a file, and starts reading the files that follow it. Returns null if the caller must read
     * the file itself.
     */
    public byte @Nullable [] take(long ino) throws IOException {
        int step = stepOf.getOrDefault(ino, -1);
        if (step > current) {
            current = step;
            Map<Long, byte[]> early = ahead.take(step);
            read = early == null ? read(steps.get(step)) : early;
        }
        return read.get(ino);
    }

    @Override
    public void close() {
        ahead.close();
    }
}
