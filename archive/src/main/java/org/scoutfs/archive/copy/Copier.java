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
import org.scoutfs.archive.store.FileVersion;
import org.scoutfs.archive.store.ObjectWriter;
import org.scoutfs.archive.store.PackWriter;
import org.scoutfs.archive.store.PartSource;
import org.scoutfs.archive.stores.CopyReader;
import org.scoutfs.archive.volume.VolumeFile;
import org.scoutfs.error.FsException;
import org.scoutfs.format.Timespec;

/** Copies contents into the store. Threads may share it; each copy has a buffer of one part, or of a small file. */
public final class Copier {
    private static final long PART = ArchiveStore.PART_BYTES;

    /** So many zeros are hashed between two checks whether to stop. */
    private static final long HOLE_STEP_BYTES = ObjectWriter.HOLE_STEP_PARTS * PART;

    private final ArchiveStore store;
    private final BooleanSupplier stop;

    /**
     * Contents in the store.
     *
     * @param sha256 their {@link ContentsSum}; empty if the holes are too large for that
     */
    public record Copied(CopyLocation place, String sha256) {}

    /** @param stop when true, copies end without a result */
    public Copier(ArchiveStore store, BooleanSupplier stop) {
        this.store = store;
        this.stop = stop;
    }

    /**
     * Copies a file at one version.
     *
     * @return the object; null if the file changed meanwhile, or it is to stop
     * @throws IOException if the store cannot be written
     * @throws FsException if the file cannot be read
     */
    public @Nullable CopyLocation copy(long ino, VolumeFile file, VolumeFile.State state)
            throws IOException, FsException {
        Copied copy = copy(version(ino, state), file, true, false);
        return copy == null ? null : copy.place();
    }

    /**
     * As the other, with the sum.
     *
     * @param unchanged false: the object is made even if the file changes meanwhile, unless it becomes shorter
     * @param given whether the user has given a sum
     */
    public @Nullable Copied copy(FileVersion as, VolumeFile file, boolean unchanged, boolean given)
            throws IOException, FsException {
        long size = as.size();
        boolean summed = ContentsSum.isAffordable(size, as.holeBytes(), given);
        try (Arena arena = Arena.ofConfined();
                ObjectWriter writer = store.write(counted(as, file))) {
            if (summed) {
                writer.beginSum();
            }
            MemorySegment buffer = arena.allocate(VolumeFile.wholeBlocks(Math.min(PART, size)), VolumeFile.BLOCK);
            for (long at = 0; at < size; ) {
                if (stop.getAsBoolean()) {
                    return null;
                }
                long hole = Math.min(hole(file, at, size), summed ? HOLE_STEP_BYTES : size);
                if (hole > 0) {
                    writer.hole(hole);
                    at += hole;
                    continue;
                }
                MemorySegment part = buffer.asSlice(0, Math.min(PART, size - at));
                if (!file.readFully(at, buffer, part.byteSize())) {
                    return null;
                }
                writer.part(part);
                at += part.byteSize();
            }
            // once before the object gets its name, so that most changes leave nothing in the store
            VolumeFile.State now = file.state();
            return (unchanged ? now.version() == as.version() : now.size() >= size)
                    ? new Copied(writer.finish(), writer.sha256())
                    : null;
        }
    }

    /**
     * Counts the parts with data where that matters: a huge sparse file is a small object, and a file that is mostly
     * holes may have them within its parts.
     */
    private static FileVersion counted(FileVersion file, VolumeFile contents) throws FsException {
        if (file.holeBytes() < (file.size() < FileVersion.HUGE_BYTES ? file.size() / 2 : PART)) {
            return file;
        }
        long stored = 0;
        for (long at = 0; at < file.size(); ) {
            long hole = hole(contents, at, file.size());
            long data = hole == 0 ? Math.min(PART, file.size() - at) : 0;
            stored += data;
            at += hole + data;
        }
        return new FileVersion(file.ino(), file.version(), file.size(), file.holeBytes(), file.mtime(), stored);
    }

    /**
     * Copies an object of another store.
     *
     * @param state of the file now, which may know of holes that the object has as zeros; null if it is gone
     * @return null if it is to stop
     * @throws SourceException if the other stores fail; any other failure is of this store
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
            return writer.addAll(new Source(source), stop) ? new Copied(writer.finish(), writer.sha256()) : null;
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

    private record Source(CopyReader reader) implements PartSource {
        @Override
        public long size() {
            return reader.size();
        }

        @Override
        public long endPart() {
            return reader.endPart();
        }

        @Override
        public long nextStored(long part) {
            return reader.nextStored(part);
        }

        @Override
        public void expect(long endPart) {
            reader.expect(endPart);
        }

        @Override
        public MemorySegment readPart(long part, MemorySegment buffer) throws SourceException {
            try {
                return reader.readPart(part, buffer);
            } catch (IOException e) {
                throw new SourceException(e);
            }
        }
    }

    /** Of a file that is online. */
    public static FileVersion version(long ino, VolumeFile.State state) {
        long holes = state.size() - state.online() * VolumeFile.BLOCK;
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
     * @param unchanged as for a copy
     * @return null if the file changed meanwhile
     */
    PackWriter.@Nullable Encoded encode(long ino, VolumeFile file, VolumeFile.State state, boolean unchanged)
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

    /** How many bytes from a place on are a hole, in whole parts or up to the end: one call for the largest hole. */
    private static long hole(VolumeFile file, long from, long size) throws FsException {
        long data = file.nextData(from);
        return data < 0 || data >= size ? size - from : (data - from) / PART * PART;
    }
}
