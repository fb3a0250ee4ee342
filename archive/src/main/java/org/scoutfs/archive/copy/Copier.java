package org.scoutfs.archive.copy;

import java.io.IOException;
import java.lang.foreign.Arena;
import java.lang.foreign.MemorySegment;
import java.util.Objects;
import java.util.function.BooleanSupplier;
import org.jspecify.annotations.Nullable;
import org.scoutfs.archive.store.ArchiveStore;
import org.scoutfs.archive.store.ContentsSum;
import org.scoutfs.archive.store.CopyLocation;
import org.scoutfs.archive.store.CopyReader;
import org.scoutfs.archive.store.FileVersion;
import org.scoutfs.archive.store.ObjectWriter;
import org.scoutfs.archive.store.PackWriter;
import org.scoutfs.archive.volume.VolumeFile;
import org.scoutfs.error.FsException;
import org.scoutfs.format.Timespec;

/**
 * Copies the contents of files into a store. Thread-safe: each copy has its own buffer, of the size of one part or of a
 * small file.
 */
public final class Copier {
    private static final long PART = ArchiveStore.PART_BYTES;

    /** The number of zero bytes that are hashed between two checks for a stop request. */
    private static final long HOLE_STEP_BYTES = ObjectWriter.HOLE_STEP_PARTS * PART;

    private final ArchiveStore store;
    private final BooleanSupplier stop;

    /**
     * A finished copy: its location in the store, and its sum.
     *
     * @param sha256 the {@link ContentsSum} of the contents; empty if the holes are too large to hash
     */
    public record Copied(CopyLocation location, String sha256) {}

    /**
     * Creates a copier.
     *
     * @param stop when it returns true, running copies end without a result
     */
    public Copier(ArchiveStore store, BooleanSupplier stop) {
        this.store = store;
        this.stop = stop;
    }

    /**
     * Copies one data version of a file.
     *
     * @return the location of the copy; null if the file changed meanwhile, or after a stop request
     * @throws IOException if the store cannot be written
     * @throws FsException if the file cannot be read
     */
    public @Nullable CopyLocation copy(long ino, VolumeFile file, VolumeFile.State state)
            throws IOException, FsException {
        Copied copy = copy(version(ino, state), file, true, false);
        return copy == null ? null : copy.location();
    }

    /**
     * Copies a file, and returns the location and sum of the copy; null if the file changed meanwhile, or after a stop
     * request.
     *
     * @param unchanged if false, the copy is kept even if the file changes meanwhile, unless the file becomes shorter
     * @param given whether the user has given a sum for the file
     */
    public @Nullable Copied copy(FileVersion as, VolumeFile file, boolean unchanged, boolean given)
            throws IOException, FsException {
        long size = as.size();
        boolean summed = ContentsSum.isAffordable(size, as.holeBytes(), given);
        try (Arena arena = Arena.ofConfined();
                ObjectWriter writer = store.write(withStoredBytes(as, file))) {
            if (summed) {
                writer.beginSum();
            }
            MemorySegment buffer = arena.allocate(VolumeFile.wholeBlocks(Math.min(PART, size)), VolumeFile.BLOCK);
            for (long at = 0; at < size; ) {
                if (stop.getAsBoolean()) {
                    return null;
                }
                long hole = Math.min(holeLength(file, at, size), summed ? HOLE_STEP_BYTES : size);
                if (hole > 0) {
                    writer.addHole(hole);
                    at += hole;
                    continue;
                }
                MemorySegment part = buffer.asSlice(0, Math.min(PART, size - at));
                if (!file.readFully(at, buffer, part.byteSize())) {
                    return null;
                }
                writer.addPart(part);
                at += part.byteSize();
            }
            // Check for a change before the object gets its name, so that most changes leave nothing in the store.
            VolumeFile.State now = file.state();
            if (unchanged ? now.version() != as.version() : now.size() < size) {
                return null;
            }
            return new Copied(writer.finish(), writer.sha256());
        }
    }

    /**
     * Adds the number of bytes in parts with data to the description of a sparse file. The store needs it, because a
     * huge sparse file makes a small object, and a file that is mostly holes may have them within its parts.
     */
    private static FileVersion withStoredBytes(FileVersion file, VolumeFile contents) throws FsException {
        if (file.holeBytes() < (file.size() < FileVersion.HUGE_BYTES ? file.size() / 2 : PART)) {
            return file;
        }
        long stored = 0;
        for (long at = 0; at < file.size(); ) {
            long hole = holeLength(contents, at, file.size());
            long data = hole == 0 ? Math.min(PART, file.size() - at) : 0;
            stored += data;
            at += hole + data;
        }
        return new FileVersion(file.ino(), file.version(), file.size(), file.holeBytes(), file.mtime(), stored);
    }

    /**
     * Copies contents from other stores into this store.
     *
     * @param source a reader that has not failed yet
     * @param state the file's present state, which may show holes that the source has as zeros; null if the file is
     *     gone
     * @return the new copy; null after a stop request
     * @throws SourceException if the other stores fail; any other exception is a failure of this store
     */
    public @Nullable Copied copy(long ino, CopyReader source, Timespec mtime, VolumeFile.@Nullable State state)
            throws IOException {
        long size = source.size();
        long stored = source.storedBytes();
        long data = source.dataBytes();
        if (state != null && state.version() == source.version() && state.size() == size) {
            data = Math.min(data, (state.online() + state.offline()) * VolumeFile.BLOCK);
        }
        try (ObjectWriter writer =
                store.write(new FileVersion(ino, source.version(), size, size - data, mtime, stored))) {
            if (ContentsSum.isAffordable(size, size - stored, false)) {
                writer.beginSum();
            }
            return writer.addAll(source, stop) ? new Copied(writer.finish(), writer.sha256()) : null;
        } catch (IOException e) {
            throw source.hasFailed() ? new SourceException(e) : e;
        }
    }

    /** The contents could not be read from the other stores. */
    public static final class SourceException extends IOException {
        private static final long serialVersionUID = 1L;

        public SourceException(IOException why) {
            super(why.getMessage(), why);
        }

        public IOException why() {
            return (IOException) Objects.requireNonNull(getCause());
        }
    }

    /** Returns the {@link FileVersion} that describes an online file in the given state. */
    public static FileVersion version(long ino, VolumeFile.State state) {
        long holes = state.size() - state.online() * VolumeFile.BLOCK;
        return new FileVersion(ino, state.version(), state.size(), holes, state.mtime());
    }

    /** Whether a file goes into a pack, and not into an object of its own. */
    boolean isPacked(VolumeFile.State state) {
        return store.isPacked() && isSmall(state);
    }

    static boolean isSmall(VolumeFile.State state) {
        return state.size() <= PackWriter.FILE_BYTES;
    }

    /**
     * Reads a small file and encodes its object in memory, without using the store.
     *
     * @param unchanged if false, the object is returned even if the file changes meanwhile
     * @return the object; null if the file changed meanwhile
     */
    public PackWriter.@Nullable Encoded encode(long ino, VolumeFile file, VolumeFile.State state, boolean unchanged)
            throws FsException {
        try (Arena arena = Arena.ofConfined()) {
            MemorySegment buffer = arena.allocate(VolumeFile.wholeBlocks(state.size()), VolumeFile.BLOCK);
            if (!file.readFully(0, buffer, state.size())
                    || unchanged && file.state().version() != state.version()) {
                return null;
            }
            return PackWriter.encode(version(ino, state), buffer.asSlice(0, state.size()));
        }
    }

    /**
     * Returns the length of the hole at an offset, in whole parts or up to the end of the file. It needs only one call,
     * however large the hole is.
     */
    private static long holeLength(VolumeFile file, long from, long size) throws FsException {
        long data = file.nextData(from);
        return data < 0 || data >= size ? size - from : (data - from) / PART * PART;
    }
}
