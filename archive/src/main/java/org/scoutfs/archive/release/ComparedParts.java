package org.scoutfs.archive.release;

import java.lang.foreign.Arena;
import java.lang.foreign.MemorySegment;
import java.util.HashMap;
import java.util.Map;
import org.jspecify.annotations.Nullable;
import org.scoutfs.archive.files.FileStatus;
import org.scoutfs.archive.store.ArchiveStore;
import org.scoutfs.archive.store.ObjectName;
import org.scoutfs.archive.store.PackWriter;
import org.scoutfs.archive.store.PartSource;
import org.scoutfs.archive.volume.Volume;
import org.scoutfs.archive.volume.VolumeFile;
import org.scoutfs.error.FsException;

/**
 * Compares one file on the data device with the parts of its copies as they are read back, byte by byte. Once a
 * verified part has equalled the device, neither the device nor a further copy needs a hash. This optimization leaves a
 * release one pass of SHA-256 for any number of stores ({@code bench/run transfers two-stores}). It reports no
 * difference: the checksums decide about each part that was not found equal. Not thread-safe.
 */
final class ComparedParts implements AutoCloseable {
    private static final long PART = ArchiveStore.PART_BYTES;

    private final Volume volume;
    private final FileStatus status;

    /** The device has equalled all stored parts of these contents before this one. */
    private final Map<ObjectName, Long> ends = new HashMap<>();

    private @Nullable VolumeFile file;
    private @Nullable Arena arena;
    private MemorySegment buffer = MemorySegment.NULL;

    ComparedParts(Volume volume, FileStatus status) {
        this.volume = volume;
        this.status = status;
    }

    /** Returns the part before which all stored parts of some contents have equalled the device. */
    long end(ObjectName contents) {
        return ends.getOrDefault(contents, 0L);
    }

    /** Compares a part whose checksum was verified, if it is the next one. */
    void addVerified(ObjectName contents, PartSource copy, long part, MemorySegment bytes) throws FsException {
        if (part == copy.nextStored(end(contents)) && equalsDevice(part, bytes)) {
            ends.put(contents, copy.nextStored(part + 1));
        }
    }

    /** Whether the device has equalled all stored parts of some contents. */
    boolean hasAll(ObjectName contents) {
        return end(contents) >= Math.ceilDiv(status.state().size(), PART);
    }

    @SuppressWarnings("MustBeClosedChecker") // close() closes the file and the arena.
    boolean equalsDevice(long part, MemorySegment bytes) throws FsException {
        if (status.state().offline() > 0 || status.state().size() <= PackWriter.FILE_BYTES) {
            return false;
        }
        if (file == null) {
            file = volume.open(status.ino(), Volume.Access.READ_DEVICE);
            arena = Arena.ofConfined();
            buffer = arena.allocate(
                    VolumeFile.wholeBlocks(Math.min(PART, status.state().size())), VolumeFile.BLOCK);
        }
        // If another process has released the file meanwhile, the read would wait for a recall.
        return file.state().offline() == 0
                && file.readFully(part * PART, buffer, bytes.byteSize())
                && buffer.asSlice(0, bytes.byteSize()).mismatch(bytes) < 0;
    }

    @Override
    public void close() {
        try (Arena _ = arena;
                VolumeFile _ = file) {
            buffer = MemorySegment.NULL;
        }
    }
}
