package org.scoutfs.app.bulk;

import static org.scoutfs.archive.past.Outcome.EXACT;

import java.io.IOException;
import java.lang.foreign.Arena;
import java.lang.foreign.MemorySegment;
import java.nio.ByteBuffer;
import java.nio.ByteOrder;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HexFormat;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;
import org.scoutfs.archive.Digests;
import org.scoutfs.archive.past.EarlierFile;
import org.scoutfs.archive.store.ArchiveRecord;
import org.scoutfs.archive.store.ContentsSum;
import org.scoutfs.bulk.BulkEntry;
import org.scoutfs.bulk.BulkOrder;
import org.scoutfs.bulk.FileStat;
import org.scoutfs.bulk.Outcome;
import org.scoutfs.bulk.Xattr;
import org.scoutfs.common.ioctl.IoctlFile;
import org.scoutfs.error.FsException;
import org.scoutfs.format.InodeItem;
import org.scoutfs.format.Le;
import org.scoutfs.libc.NameText;
import org.scoutfs.libc.OpenFlags;
import org.scoutfs.libc.PageMemory;
import org.scoutfs.libc.ProcessFiles;

/**
 * Restores or compares the small files of a directory with one call to the daemon of a volume. It takes only plain
 * files, and hands each one back to the {@link RestoredTree} that is not simply added, or not simply the same. Without
 * it, each file takes about ten requests to the daemon ({@code bench/run archive local}). Not thread-safe.
 */
final class SmallRestores implements AutoCloseable {
    private static final int BATCH_BYTES = 1 << 20;

    private final Arena arena = Arena.ofConfined();
    private final MemorySegment entries = PageMemory.allocate(arena, BATCH_BYTES);
    private final MemorySegment outcomes = PageMemory.allocate(arena, BATCH_BYTES / BulkEntry.HEADER * Outcome.BYTES);
    private final MemorySegment contents = MemorySegment.ofArray(new byte[BulkOrder.CONTENT_BYTES]);
    private final Calls calls;
    private final BatchReport made;

    /** Whether a daemon takes batches, by the devices of the file systems that were asked. */
    private final Map<Long, Boolean> daemons = new HashMap<>();

    private List<Gathered> gathered = new ArrayList<>();
    private long used;
    private int directory;
    private BulkOrder order = BulkOrder.VERIFY;

    private record Gathered(FileStat stat, Runnable alone) {}

    SmallRestores(Calls calls, BatchReport made) {
        this.calls = calls;
        this.made = made;
    }

    /** Returns whether the file system of a directory takes batches. */
    boolean reaches(int dir) {
        try {
            return daemons.computeIfAbsent(calls.stat(dir).device(), _ -> send(dir, BulkOrder.VERIFY, 0) == 0);
        } catch (FsException e) {
            return false;
        }
    }

    /**
     * Takes a file, if it is plain. The caller has to {@link #flush} before it does anything else in the directory.
     *
     * @param wanted WRITE to add the file, VERIFY to find out whether it is there as it was
     * @param alone restores the file without a batch
     */
    boolean take(int dir, BulkOrder wanted, Item item, EarlierFile.Version version, Runnable alone)
            throws FsException, IOException {
        FileStat stat = item.stat();
        if (!stat.isRegular()
                || stat.nlink() != 1
                || stat.size() > BulkOrder.CONTENT_BYTES
                || version.outcome() != EXACT
                || (version.inode().item().flags() & InodeItem.FLAG_RETENTION) != 0) {
            return false;
        }
        BulkEntry entry = wanted == BulkOrder.WRITE ? toAdd(item, version) : toMatch(item, version);
        if (entry == null || entry.bytes() > BATCH_BYTES) {
            return false;
        }
        if (used + entry.bytes() > BATCH_BYTES) {
            flush();
        }
        directory = dir;
        order = wanted;
        used = entry.write(entries, used);
        gathered.add(new Gathered(stat, alone));
        return true;
    }

    /** Returns null for a file with holes. */
    private @Nullable BulkEntry toAdd(Item item, EarlierFile.Version version) throws FsException, IOException {
        MemorySegment whole = contents.asSlice(0, item.stat().size());
        if (whole.byteSize() > 0) {
            try (EarlierFile.Bytes bytes = version.contents().open()) {
                if (bytes.nextData(0) != 0 || bytes.read(0, whole) != whole.byteSize()) {
                    return null;
                }
            }
        }
        return BulkEntry.of(BulkEntry.Kind.ADD, item.name(), item.stat(), item.xattrs(), whole);
    }

    /** The record vouches for offline contents, so the file must still have it. */
    private static @Nullable BulkEntry toMatch(Item item, EarlierFile.Version version) {
        List<Xattr> xattrs = new ArrayList<>(item.xattrs());
        String sum = ContentsSum.of(Item.NOTHING);
        if (item.stat().size() > 0) {
            ArchiveRecord record =
                    version.records().isEmpty() ? null : version.records().getFirst();
            if (record == null
                    || record.sha256().length() != 2 * Digests.BYTES
                    || !record.sha256().chars().allMatch(HexFormat::isHexDigit)) {
                return null;
            }
            sum = record.sha256();
            xattrs.add(new Xattr(NameText.encode(ArchiveRecord.name(record.store())), NameText.encode(record.text())));
        }
        ByteBuffer data = ByteBuffer.allocate(Long.BYTES + Digests.BYTES)
                .order(ByteOrder.LITTLE_ENDIAN)
                .putLong(version.inode().item().dataVersion())
                .put(HexFormat.of().parseHex(sum));
        return BulkEntry.of(
                BulkEntry.Kind.MATCH, item.name(), item.stat(), xattrs, MemorySegment.ofArray(data.array()));
    }

    /** Finishes the files that were taken. */
    void flush() {
        if (gathered.isEmpty()) {
            return;
        }
        List<Gathered> files = gathered;
        gathered = new ArrayList<>();
        int answered = send(directory, order, used) / Outcome.BYTES;
        used = 0;
        for (int i = 0; i < files.size(); i++) {
            boolean same = order == BulkOrder.VERIFY;
            if (i < answered && Le.i32(outcomes, (long) i * Outcome.BYTES) == (same ? Outcome.SAME : Outcome.DONE)) {
                made.add(files.get(i).stat, same);
            } else {
                files.get(i).alone.run();
            }
        }
    }

    /** Returns the length of the answer; -1 after a failure, whose cause each file then meets by itself. */
    private int send(int dir, BulkOrder sent, long bytes) {
        try {
            IoctlFile opened =
                    IoctlFile.open(ProcessFiles.descriptor(dir).toString(), OpenFlags.O_RDONLY | OpenFlags.O_DIRECTORY);
            try {
                return opened.bulk(sent, entries.asSlice(0, bytes), outcomes);
            } finally {
                opened.closeWithoutSync();
            }
        } catch (FsException e) {
            return -1;
        }
    }

    @Override
    public void close() {
        arena.close();
    }
}
