package org.scoutfs.archive.copy;

import java.io.IOException;
import java.lang.foreign.Arena;
import java.lang.foreign.MemorySegment;
import java.util.function.BooleanSupplier;
import org.jspecify.annotations.Nullable;
import org.scoutfs.archive.store.ArchiveStore;
import org.scoutfs.archive.store.FileVersion;
import org.scoutfs.archive.store.ObjectWriter;
import org.scoutfs.archive.store.PackWriter;
import org.scoutfs.archive.store.Place;
import org.scoutfs.archive.volume.VolumeFile;
import org.scoutfs.error.FsException;

/**
 * Copies the contents of one file at one version into the store. Threads may share it; each copy has a buffer of one
 * part, or of a small file.
 */
public final class Copier {
    static final int BLOCK = 4096;
    private static final long PART = ArchiveStore.PART_BYTES;

    private final ArchiveStore store;
    private final BooleanSupplier stop;

    /** @param stop when true, copies end without a result */
    public Copier(ArchiveStore store, BooleanSupplier stop) {
        this.store = store;
        this.stop = stop;
    }

    /**
     * @return the object; null if the file changed meanwhile, or it is to stop
     * @throws IOException if the store cannot be written
     * @throws FsException if the file cannot be read
     */
    @Nullable
    public Place copy(long ino, VolumeFile file, VolumeFile.State state) throws IOException, FsException {
        try (Arena arena = Arena.ofConfined();
                ObjectWriter writer = store.write(version(ino, state))) {
            MemorySegment buffer = arena.allocate(blocks(Math.min(PART, state.size())), BLOCK);
            for (long at = 0; at < state.size(); ) {
                if (stop.getAsBoolean()) {
                    return null;
                }
                long hole = hole(file, at, state.size());
                if (hole > 0) {
                    writer.hole(hole);
                    at += hole;
                    continue;
                }
                MemorySegment part = buffer.asSlice(0, Math.min(PART, state.size() - at));
                if (!fill(file, at, buffer, part.byteSize())) {
                    return null;
                }
                writer.part(part);
                at += part.byteSize();
            }
            // once before the object gets its name, so that most changes leave nothing in the store
            if (file.state().version() != state.version()) {
                return null;
            }
            return writer.finish();
        }
    }

    static FileVersion version(long ino, VolumeFile.State state) {
        long holes = state.size() - state.online() * BLOCK;
        return new FileVersion(ino, state.version(), state.size(), holes, state.mtime());
    }

    /** Whether a file shares an object with others. */
    boolean isPacked(VolumeFile.State state) {
        return store.isPacked() && isSmall(state);
    }

    static boolean isSmall(VolumeFile.State state) {
        return state.size() <= PackWriter.FILE_BYTES;
    }

    /**
     * Makes the object of a small file, without the store.
     *
     * @return null if the file changed meanwhile
     */
    PackWriter.@Nullable Encoded encode(long ino, VolumeFile file, VolumeFile.State state) throws FsException {
        try (Arena arena = Arena.ofConfined()) {
            MemorySegment buffer = arena.allocate(blocks(state.size()), BLOCK);
            if (!fill(file, 0, buffer, state.size()) || file.state().version() != state.version()) {
                return null;
            }
            return PackWriter.encode(version(ino, state), buffer.asSlice(0, state.size()));
        }
    }

    /**
     * How many bytes from a place on are a hole, in whole parts or up to the end: one question for the largest hole.
     */
    private static long hole(VolumeFile file, long from, long size) throws FsException {
        long data = file.nextData(from);
        return data < 0 || data >= size ? size - from : (data - from) / PART * PART;
    }

    /** So many bytes in whole blocks, as reads past the cache want them. */
    private static long blocks(long bytes) {
        return bytes + BLOCK - 1 & -BLOCK;
    }

    /**
     * Reads at least so many bytes.
     *
     * @return false if the file has become shorter
     */
    private static boolean fill(VolumeFile file, long offset, MemorySegment buffer, long bytes) throws FsException {
        MemorySegment wanted = buffer.asSlice(0, blocks(bytes));
        for (long done = 0; done < bytes; ) {
            int count = file.read(offset + done, wanted.asSlice(done));
            if (count == 0) {
                return false;
            }
            done += count;
        }
        return true;
    }
}
