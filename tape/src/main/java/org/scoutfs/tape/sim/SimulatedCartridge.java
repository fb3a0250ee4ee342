package org.scoutfs.tape.sim;

import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.lang.foreign.MemorySegment;
import java.lang.foreign.ValueLayout;
import java.nio.IntBuffer;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Random;
import org.jspecify.annotations.Nullable;

/**
 * A simulated cartridge: a sequence of blocks and filemarks. Tests may change it only while no command is in flight.
 */
public final class SimulatedCartridge {
    public static final long LTO9_BYTES = 18_000_000_000_000L;

    private static final byte[] NOTHING = {};
    private static final int HEAD_BYTES = 4096;
    private static final MemorySegment ZEROS = MemorySegment.ofArray(new byte[HEAD_BYTES]);

    /**
     * One block or filemark on the tape.
     *
     * @param length 0 for a filemark
     * @param kept the first bytes of the block; the rest are zeros
     */
    record Recorded(int length, byte[] kept, int file, long endBytes, boolean readable) {
        boolean isFilemark() {
            return length == 0;
        }
    }

    final List<Recorded> objects = new ArrayList<>();
    final long earlyWarningBytes;
    final long capacityBytes;
    boolean endIsMarked = true;
    boolean writeProtected;
    boolean stuck;
    boolean loadable = true;
    boolean partitioned;
    int loads;

    /** The number of blocks and filemarks that were on the tape when the drive last reported an empty buffer. */
    int flushed;

    private final String barcode;
    private boolean keepsContents = true;

    /** The folder that holds the blocks; null if they are kept in memory. */
    private @Nullable CartridgeFolder folder;

    /** For each tape file, the number of bytes before it. Used only with a folder. */
    private final List<Long> fileStarts = new ArrayList<>(List.of(0L));

    public SimulatedCartridge(String barcode) {
        this(barcode, LTO9_BYTES - (16L << 30), LTO9_BYTES);
    }

    public SimulatedCartridge(String barcode, long earlyWarningBytes, long capacityBytes) {
        this.barcode = barcode;
        this.earlyWarningBytes = earlyWarningBytes;
        this.capacityBytes = capacityBytes;
    }

    /** Returns a cartridge whose blocks are kept in a folder. */
    static SimulatedCartridge in(Path path, long earlyWarningBytes, long capacityBytes) throws IOException {
        SimulatedCartridge cartridge =
                new SimulatedCartridge(path.getFileName().toString(), earlyWarningBytes, capacityBytes);
        cartridge.folder = new CartridgeFolder(path);
        for (IntBuffer lengths = cartridge.folder.lengths(); lengths.hasRemaining(); ) {
            cartridge.add(lengths.get(), NOTHING);
        }
        cartridge.flushed = cartridge.size();
        return cartridge;
    }

    public String barcode() {
        return barcode;
    }

    /**
     * Makes the cartridge keep only the first 4 KiB of each tape file, which hold the label or header. This saves
     * memory in huge test runs.
     */
    public SimulatedCartridge withoutContents() {
        keepsContents = false;
        return this;
    }

    public void setWriteProtected(boolean on) {
        writeProtected = on;
    }

    /** Sets whether the cartridge is stuck, so that neither a drive nor the robot can move it. */
    public void setStuck(boolean on) {
        stuck = on;
    }

    /** Sets whether the cartridge can be loaded. If not, every drive fails to thread it, as with a broken leader. */
    public void setLoadable(boolean on) {
        loadable = on;
    }

    /**
     * Gives the cartridge the two partitions of LTFS. Until it is formatted, the early warning comes after a hundredth
     * of its capacity.
     */
    public void partition() {
        partitioned = true;
    }

    boolean isProtected() {
        return writeProtected || folder != null && folder.isProtected();
    }

    long warningBytes() {
        return partitioned ? earlyWarningBytes / 100 : earlyWarningBytes;
    }

    /** Reads the beginning of a block. Returns false if the block is damaged. */
    boolean read(int position, MemorySegment into) {
        Recorded block = objects.get(position);
        if (folder != null) {
            return folder.read(block.file, bytesBefore(position) - fileStarts.get(block.file), into);
        }
        int kept = (int) Math.min(into.byteSize(), block.kept.length);
        MemorySegment.copy(MemorySegment.ofArray(block.kept), 0, into, 0, kept);
        into.asSlice(kept).fill((byte) 0);
        return block.readable;
    }

    /** Makes every read of the block or filemark at a position fail with a medium error. */
    public void damage(long position) {
        Recorded old = objects.get((int) position);
        objects.set((int) position, new Recorded(old.length, old.kept, old.file, old.endBytes, false));
    }

    public boolean hasBadBlock() {
        return objects.stream().anyMatch(object -> !object.readable);
    }

    /** Changes a byte of a block without the drive noticing. */
    public void corrupt(long position, int offset) {
        Recorded old = objects.get((int) position);
        byte[] changed = Arrays.copyOf(old.kept, old.length);
        changed[offset] ^= 1;
        objects.set((int) position, new Recorded(old.length, changed, old.file, old.endBytes, old.readable));
    }

    /**
     * Spreads the tape files to random offsets within the given number of bytes, as if other files lay between them.
     */
    public void spread(long bytes, Random random) {
        long[] gaps = random.longs(filemarks(), 0, bytes).sorted().toArray();
        objects.replaceAll(old -> {
            int marks = old.file + (old.isFilemark() ? 1 : 0);
            long end = old.endBytes + (marks == 0 ? 0 : gaps[marks - 1]);
            return new Recorded(old.length, old.kept, old.file, end, old.readable);
        });
    }

    public int loads() {
        return loads;
    }

    /** Returns the number of blocks and filemarks. */
    public int size() {
        return objects.size();
    }

    public int filemarks() {
        return fileAt(size());
    }

    public long usedBytes() {
        return bytesBefore(size());
    }

    /** Returns the bytes of a tape file, as {@code dd} would read them. */
    public byte[] tapeFile(int number) {
        ByteArrayOutputStream bytes = new ByteArrayOutputStream();
        for (Recorded object : objects) {
            if (object.file == number) {
                bytes.writeBytes(Arrays.copyOf(object.kept, object.length));
            }
        }
        return bytes.toByteArray();
    }

    /** Returns the number of tape files that a drive has confirmed, including their filemarks. */
    public int confirmedFiles() {
        return fileAt(flushed);
    }

    /**
     * Returns whether a tape file is confirmed, or ends in a bad block, which no reader can distinguish from a bad
     * filemark.
     */
    public boolean isOnTape(int file) {
        return file < confirmedFiles() || file == confirmedFiles() && flushed > 0 && !objects.get(flushed - 1).readable;
    }

    /** Returns the position of the first block of a tape file. */
    public int positionOf(int file) {
        int position = 0;
        while (position < size() && objects.get(position).file < file) {
            position++;
        }
        return position;
    }

    /**
     * Reads bytes of a tape file without a drive. Returns false if they are in a bad block, or if the file is not on
     * tape or is too short.
     */
    public boolean peek(int file, long offset, MemorySegment to) {
        if (!isOnTape(file)) {
            return false;
        }
        to.fill((byte) 0);
        long end = offset + to.byteSize();
        long start = 0;
        for (int position = positionOf(file); start < end; position++) {
            Recorded block = objects.get(position);
            if (block.isFilemark() || !block.readable && start + block.length > offset) {
                return false;
            }
            long from = Math.max(start, offset);
            long count = Math.min(start + block.kept.length, end) - from;
            if (count > 0) {
                MemorySegment.copy(MemorySegment.ofArray(block.kept), from - start, to, from - offset, count);
            }
            start += block.length;
        }
        return true;
    }

    long bytesBefore(int position) {
        return position == 0 ? 0 : objects.get(position - 1).endBytes;
    }

    int fileAt(int position) {
        if (position == 0) {
            return 0;
        }
        Recorded before = objects.get(position - 1);
        return before.file + (before.isFilemark() ? 1 : 0);
    }

    /** Appends a block. An empty block stands for a filemark. */
    void append(MemorySegment block) {
        if (folder != null) {
            folder.append(filemarks(), usedBytes() - fileStarts.getLast(), block);
            add((int) block.byteSize(), NOTHING);
            return;
        }
        boolean first = objects.isEmpty() || objects.getLast().isFilemark();
        long keep = keepsContents ? block.byteSize() : first ? Math.min(HEAD_BYTES, block.byteSize()) : 0;
        while (keep >= HEAD_BYTES && MemorySegment.mismatch(block, keep - HEAD_BYTES, keep, ZEROS, 0, HEAD_BYTES) < 0) {
            keep -= HEAD_BYTES;
        }
        while (keep > 0 && block.get(ValueLayout.JAVA_BYTE, keep - 1) == 0) {
            keep--;
        }
        byte[] kept = keep == 0 ? NOTHING : block.asSlice(0, keep).toArray(ValueLayout.JAVA_BYTE);
        add((int) block.byteSize(), kept);
    }

    private void add(int length, byte[] kept) {
        objects.add(new Recorded(length, kept, filemarks(), usedBytes() + length, true));
        endIsMarked = true;
        if (length == 0 && folder != null) {
            fileStarts.add(usedBytes());
        }
    }

    /** Removes all blocks and filemarks from a position onwards, and returns them. */
    List<Recorded> cutAt(int position) {
        List<Recorded> tail = objects.subList(position, size());
        List<Recorded> cut = List.copyOf(tail);
        tail.clear();
        flushed = Math.min(flushed, position);
        if (folder != null) {
            folder.cutAt(position, filemarks());
            fileStarts.subList(filemarks() + 1, fileStarts.size()).clear();
        }
        return cut;
    }
}
