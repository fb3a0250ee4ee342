package org.scoutfs.archive.catalog;

import java.io.IOException;
import java.lang.foreign.Arena;
import java.lang.foreign.MemorySegment;
import java.lang.foreign.ValueLayout;
import java.nio.ByteBuffer;
import java.nio.channels.FileChannel;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;
import org.scoutfs.catalog.TemporaryFile;

/**
 * A set of inode numbers with one bit each, in groups of 65536 numbers that take 8 KiB. Volumes assign numbers in
 * sequence, so a billion files take about 128 MiB. Groups beyond {@link #GROUPS_IN_MEMORY} are kept in a mapped
 * temporary file. Not thread-safe.
 */
public final class InodeSet {
    /** The number of groups that are kept on the heap. They take 128 MiB. */
    static final int GROUPS_IN_MEMORY = 16 << 10;

    private static final int GROUP_BITS = 16;
    private static final int WORDS = 1 << (GROUP_BITS - 6);
    private static final int GROUP_BYTES = WORDS * Long.BYTES;
    private static final int GROUPS_AT_ONCE = 1024;

    private final int inMemory;
    private final TreeMap<Long, MemorySegment> groups = new TreeMap<>(Long::compareUnsigned);
    private long lastNumber;
    private @Nullable MemorySegment lastGroup;
    private MemorySegment mapped = MemorySegment.NULL;
    private long mappedUsed;

    public InodeSet() {
        this(GROUPS_IN_MEMORY);
    }

    InodeSet(int inMemory) {
        this.inMemory = inMemory;
    }

    private static long word(MemorySegment group, int word) {
        return group.getAtIndex(ValueLayout.JAVA_LONG, word);
    }

    private @Nullable MemorySegment group(long number) {
        if (lastGroup == null || lastNumber != number) {
            lastGroup = groups.get(number);
            lastNumber = number;
        }
        return lastGroup;
    }

    public boolean contains(long ino) {
        MemorySegment group = group(ino >>> GROUP_BITS);
        return group != null && (word(group, wordOf(ino)) & 1L << ino) != 0;
    }

    private static int wordOf(long ino) {
        return (int) (ino >>> 6) & WORDS - 1;
    }

    /** Adds an inode number. Returns whether it was new to the set. */
    public boolean add(long ino) throws IOException {
        MemorySegment group = group(ino >>> GROUP_BITS);
        if (group == null) {
            group = newGroup();
            groups.put(ino >>> GROUP_BITS, group);
            lastGroup = group;
        }
        long before = word(group, wordOf(ino));
        group.setAtIndex(ValueLayout.JAVA_LONG, wordOf(ino), before | 1L << ino);
        return (before & 1L << ino) == 0;
    }

    InodeSet copy() throws IOException {
        InodeSet copy = new InodeSet(inMemory);
        for (Map.Entry<Long, MemorySegment> group : groups.entrySet()) {
            copy.groups.put(group.getKey(), copy.newGroup().copyFrom(group.getValue()));
        }
        return copy;
    }

    void remove(long ino) {
        MemorySegment group = group(ino >>> GROUP_BITS);
        if (group != null) {
            group.setAtIndex(ValueLayout.JAVA_LONG, wordOf(ino), word(group, wordOf(ino)) & ~(1L << ino));
        }
    }

    /** Returns the lowest number in the set that is at least {@code from}, or 0 if there is none. */
    public long next(long from) {
        int word = wordOf(from);
        long mask = -1L << from;
        for (Map.Entry<Long, MemorySegment> group :
                groups.tailMap(from >>> GROUP_BITS, true).entrySet()) {
            if (group.getKey() != from >>> GROUP_BITS) {
                word = 0;
                mask = -1;
            }
            for (; word < WORDS; word++) {
                long bits = word(group.getValue(), word) & mask;
                if (bits != 0) {
                    return (group.getKey() << GROUP_BITS) + ((long) word << 6) + Long.numberOfTrailingZeros(bits);
                }
                mask = -1;
            }
        }
        return 0;
    }

    /** Returns the lowest numbers in the set that are at least {@code from}. */
    public List<Long> list(long from, int limit) {
        List<Long> inos = new ArrayList<>();
        for (long ino = next(from); ino != 0 && inos.size() < limit; ino = ino == -1 ? 0 : next(ino + 1)) {
            inos.add(ino);
        }
        return inos;
    }

    private MemorySegment newGroup() throws IOException {
        if (groups.size() < inMemory) {
            return MemorySegment.ofArray(new long[WORDS]);
        }
        if (mappedUsed == mapped.byteSize()) {
            mapMore();
        }
        MemorySegment group = mapped.asSlice(mappedUsed, GROUP_BYTES);
        mappedUsed += GROUP_BYTES;
        return group;
    }

    /**
     * Maps a new temporary file for more groups. Fills it with zeros first, so that a full disk causes an exception
     * here and not a fault in a later memory access.
     */
    private void mapMore() throws IOException {
        try (TemporaryFile file = new TemporaryFile()) {
            ByteBuffer zeros = ByteBuffer.allocate(GROUP_BYTES * GROUPS_AT_ONCE);
            file.write(zeros);
            // The mapping stays until this set is garbage collected.
            mapped = file.channel().map(FileChannel.MapMode.READ_WRITE, 0, zeros.capacity(), Arena.ofAuto());
            mappedUsed = 0;
        }
    }
}
