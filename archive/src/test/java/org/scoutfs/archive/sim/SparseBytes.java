package org.scoutfs.archive.sim;

import static org.scoutfs.archive.volume.EmbeddedVolume.CALLER;

import java.io.IOException;
import java.lang.foreign.MemorySegment;
import java.util.Arrays;
import java.util.Collections;
import java.util.List;
import java.util.NavigableMap;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.stream.Stream;
import org.scoutfs.archive.store.ArchiveStore;
import org.scoutfs.archive.store.StoredObject;
import org.scoutfs.error.Errno;
import org.scoutfs.error.FsException;
import org.scoutfs.fs.Modes;
import org.scoutfs.fs.OpenFile;
import org.scoutfs.vfs.Vfs;

/** The bytes of a file of any size. Never changes. */
final class SparseBytes {
    static final int BLOCK = 4096;
    static final SparseBytes EMPTY = new SparseBytes(0, new TreeMap<>());

    private static final byte[] ZEROS = new byte[BLOCK];

    final long size;

    /** By offset; whole blocks, and none of only zeros. */
    private final NavigableMap<Long, byte[]> blocks;

    private SparseBytes(long size, NavigableMap<Long, byte[]> blocks) {
        this.size = size;
        this.blocks = blocks;
    }

    /** The blocks that are not zero, by offset. */
    SortedMap<Long, byte[]> blocks() {
        return Collections.unmodifiableSortedMap(blocks);
    }

    /** With some bytes written; it grows if they end behind it. */
    SparseBytes with(long offset, byte[] bytes) {
        NavigableMap<Long, byte[]> next = new TreeMap<>(blocks);
        for (int done = 0; done < bytes.length; ) {
            int within = (int) ((offset + done) % BLOCK);
            long at = offset + done - within;
            int count = Math.min(BLOCK - within, bytes.length - done);
            if (next.containsKey(at) || !Arrays.equals(bytes, done, done + count, ZEROS, 0, count)) {
                byte[] block = next.getOrDefault(at, ZEROS).clone();
                System.arraycopy(bytes, done, block, within, count);
                next.compute(at, (_, _) -> Arrays.equals(block, ZEROS) ? null : block);
            }
            done += count;
        }
        return new SparseBytes(Math.max(size, offset + bytes.length), next);
    }

    SparseBytes withSize(long next) {
        SparseBytes cut = next < size ? with(next, new byte[(int) (-next & BLOCK - 1)]) : this;
        return new SparseBytes(next, new TreeMap<>(cut.blocks.headMap(next)));
    }

    /** What a store needs for it: whole parts, but for those that are holes. */
    long storedBytes() {
        long part = ArchiveStore.PART_BYTES;
        return size % part
                + part
                        * blocks.keySet().stream()
                                .map(at -> at / part)
                                .distinct()
                                .filter(nr -> nr < size / part)
                                .count();
    }

    /** Whether its size, and each block, is that of one of some others: as when a file changes while it is read. */
    boolean isMixOf(List<SparseBytes> others) {
        List<SparseBytes> cut =
                others.stream().map(other -> other.withSize(size)).toList();
        return others.stream().anyMatch(other -> other.size == size)
                && Stream.concat(Stream.of(this), cut.stream())
                        .flatMap(bytes -> bytes.blocks.keySet().stream())
                        .distinct()
                        .allMatch(at -> cut.stream().anyMatch(other -> hasSameBlock(other, at)));
    }

    private boolean hasSameBlock(SparseBytes other, long at) {
        return Arrays.equals(blocks.get(at), other.blocks.get(at));
    }

    @Override
    public boolean equals(Object object) {
        return object instanceof SparseBytes other
                && size == other.size
                && blocks.keySet().equals(other.blocks.keySet())
                && blocks.keySet().stream().allMatch(at -> hasSameBlock(other, at));
    }

    @Override
    public int hashCode() {
        return blocks.values().stream().mapToInt(Arrays::hashCode).sum();
    }

    @Override
    public String toString() {
        return "%d bytes, %d blocks, %08x".formatted(size, blocks.size(), hashCode());
    }

    /** Reads a file as {@code cp --sparse} does, waiting for what is offline. */
    static SparseBytes read(Vfs vfs, long ino) throws FsException {
        OpenFile file = vfs.open(CALLER, ino, Modes.O_NOATIME);
        try {
            long size = vfs.getattr(ino).size();
            SparseBytes all = EMPTY.withSize(size);
            for (long at = seek(vfs, file, 0, Vfs.SEEK_DATA); at < size; at = seek(vfs, file, at, Vfs.SEEK_DATA)) {
                long end = Math.min(size, seek(vfs, file, at, Vfs.SEEK_HOLE));
                byte[] bytes = new byte[Math.clamp(end - at, 1, ArchiveStore.PART_BYTES)];
                all = vfs.read(file, at, MemorySegment.ofArray(bytes)) > 0 ? all.with(at, bytes) : all;
                at += bytes.length;
            }
            return all;
        } finally {
            vfs.release(file);
        }
    }

    private static long seek(Vfs vfs, OpenFile file, long from, int whence) throws FsException {
        try {
            return vfs.seek(file, from, whence);
        } catch (FsException e) {
            if (e.errno() == Errno.ENXIO) {
                return Long.MAX_VALUE;
            }
            throw e;
        }
    }

    static SparseBytes read(StoredObject object) throws IOException {
        SparseBytes all = EMPTY.withSize(object.size());
        for (long part = object.nextStored(0); part < object.endPart(); part = object.nextStored(part + 1)) {
            long at = part * ArchiveStore.PART_BYTES;
            byte[] bytes = new byte[(int) Math.min(ArchiveStore.PART_BYTES, object.size() - at)];
            object.readPart(part, MemorySegment.ofArray(bytes));
            all = all.with(at, bytes);
        }
        return all;
    }
}
