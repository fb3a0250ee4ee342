package org.scoutfs.repair;

import java.io.BufferedInputStream;
import java.io.BufferedOutputStream;
import java.io.DataInputStream;
import java.io.DataOutputStream;
import java.io.EOFException;
import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.lang.foreign.Arena;
import java.lang.foreign.MemorySegment;
import java.lang.foreign.ValueLayout;
import java.nio.channels.Channels;
import java.nio.channels.FileChannel;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.security.DigestInputStream;
import java.security.DigestOutputStream;
import java.security.MessageDigest;
import java.security.NoSuchAlgorithmException;
import java.util.Arrays;
import java.util.Map;
import java.util.NavigableMap;
import org.scoutfs.device.BlockDevice;
import org.scoutfs.device.PrivateImages;
import org.scoutfs.format.SuperBlock;
import org.scoutfs.format.VolumeLayout;

/**
 * What a repair changes on a metadata device, before and after, so that it can be taken back. All numbers are
 * big-endian.
 *
 * <pre>
 * off len field
 *   0   8 magic   "scoutUND"
 *   8   8 units   how many follow
 *  16     units   ascending, of each: 8 offset on the device, 4096 bytes before the repair, 4096 after it
 *  ..  32 SHA-256 of all that
 * </pre>
 *
 * <p>A device is changed only while each of its sectors that is concerned is as before the repair or as after it: else
 * somebody has used it since.
 */
public final class UndoFile {
    private static final long MAGIC = 0x73636f7574554e44L;
    private static final int HEADER_BYTES = 16;
    private static final int UNIT = BlockDevice.ALIGNMENT;
    private static final int DIGEST_BYTES = 32;
    /** What a device writes whole or not at all. */
    private static final int SECTOR = 512;

    /** One changed unit. */
    private record Change(long offset, MemorySegment before, MemorySegment after) {
        boolean isSuperBlock() {
            return offset == VolumeLayout.SUPER_OFFSET;
        }
    }

    private interface Visitor {
        void change(Change change) throws IOException;
    }

    private final Path path;
    private final long units;

    private UndoFile(Path path, long units) {
        this.path = path;
        this.units = units;
    }

    /** Writes a file for changes that are going to be made; stable on return. There is none if that fails. */
    static UndoFile create(Path path, BlockDevice meta, NavigableMap<Long, MemorySegment> changes) throws IOException {
        try (FileChannel channel = PrivateImages.create(path)) {
            try {
                write(channel, meta, changes);
                channel.force(true);
            } catch (IOException e) {
                Files.deleteIfExists(path);
                throw e;
            }
        }
        try (FileChannel folder = FileChannel.open(path.toAbsolutePath().getParent(), StandardOpenOption.READ)) {
            folder.force(true);
        }
        // Read back: whoever needs it later has nothing else.
        return open(path);
    }

    private static void write(FileChannel channel, BlockDevice meta, Map<Long, MemorySegment> changes)
            throws IOException {
        MessageDigest digest = sha256();
        OutputStream file = new BufferedOutputStream(Channels.newOutputStream(channel), 1 << 16);
        DataOutputStream out = new DataOutputStream(new DigestOutputStream(file, digest));
        out.writeLong(MAGIC);
        out.writeLong(changes.size());
        try (Arena arena = Arena.ofConfined()) {
            MemorySegment before = arena.allocate(UNIT, UNIT);
            for (Map.Entry<Long, MemorySegment> change : changes.entrySet()) {
                meta.read(change.getKey(), before);
                out.writeLong(change.getKey());
                out.write(before.toArray(ValueLayout.JAVA_BYTE));
                out.write(change.getValue().toArray(ValueLayout.JAVA_BYTE));
            }
        }
        out.flush();
        file.write(digest.digest());
        file.flush();
    }

    /**
     * Opens a file that a repair has kept.
     *
     * @throws IOException if it is none, or is not whole
     */
    public static UndoFile open(Path path) throws IOException {
        MessageDigest digest = sha256();
        try (InputStream file = new BufferedInputStream(Files.newInputStream(path), 1 << 16);
                DataInputStream in = new DataInputStream(new DigestInputStream(file, digest))) {
            long size = Files.size(path);
            if (size > 0 && (size < Long.BYTES || in.readLong() != MAGIC)) {
                throw new IOException("'" + path + "' is no undo file of a repair");
            }
            if (size < HEADER_BYTES + DIGEST_BYTES) {
                throw notWhole(path);
            }
            long units = in.readLong();
            byte[] unit = new byte[Long.BYTES + 2 * UNIT];
            long expected = (size - HEADER_BYTES - DIGEST_BYTES) / unit.length;
            for (long i = 0; i < units && i < expected; i++) {
                in.readFully(unit);
            }
            byte[] sum = digest.digest();
            if (units != expected || !Arrays.equals(sum, file.readAllBytes())) {
                throw notWhole(path);
            }
            return new UndoFile(path, units);
        } catch (EOFException e) {
            throw new IOException("the undo file '" + path + "' has become shorter", e);
        }
    }

    private static IOException notWhole(Path path) {
        return new IOException("the undo file '" + path
                + "' is not whole. If the repair was ended while it wrote the file, the volume is as before");
    }

    private static MessageDigest sha256() {
        try {
            return MessageDigest.getInstance("SHA-256");
        } catch (NoSuchAlgorithmException e) {
            throw new IllegalStateException(e);
        }
    }

    private void forEach(Visitor visitor) throws IOException {
        try (DataInputStream in = new DataInputStream(new BufferedInputStream(Files.newInputStream(path), 1 << 16))) {
            in.skipNBytes(HEADER_BYTES);
            for (long i = 0; i < units; i++) {
                long offset = in.readLong();
                MemorySegment before = MemorySegment.ofArray(in.readNBytes(UNIT));
                visitor.change(new Change(offset, before, MemorySegment.ofArray(in.readNBytes(UNIT))));
            }
        }
    }

    /** How many bytes of the device it brings back. */
    public long bytes() {
        return units * UNIT;
    }

    /** The super block before the repair. */
    public SuperBlock superBlock() throws IOException {
        SuperBlock[] found = {null};
        forEach(change -> {
            if (change.isSuperBlock()) {
                found[0] = SuperBlock.read(change.before(), 0);
            }
        });
        if (found[0] == null) {
            throw new IOException("the undo file '" + path + "' has no super block");
        }
        return found[0];
    }

    /**
     * Makes the device what it was before the repair; stable on return. Can be cut short and done again.
     *
     * @throws IOException also if somebody has used the volume since: then nothing has changed
     */
    public void undo(BlockDevice meta) throws IOException {
        requireUntouched(meta);
        forEach(change -> write(meta, change, change.isSuperBlock(), change.before()));
        meta.flush();
        forEach(change -> write(meta, change, !change.isSuperBlock(), change.before()));
        meta.flush();
    }

    /**
     * Makes the device what it is to be after the repair. The super block comes last: until then the volume is as
     * before.
     */
    void redo(BlockDevice meta) throws IOException {
        requireUntouched(meta);
        forEach(change -> write(meta, change, !change.isSuperBlock(), change.after()));
        meta.flush();
        forEach(change -> write(meta, change, change.isSuperBlock(), change.after()));
        meta.flush();
    }

    private static void write(BlockDevice meta, Change change, boolean wanted, MemorySegment bytes) throws IOException {
        if (wanted) {
            meta.write(change.offset(), bytes);
        }
    }

    private void requireUntouched(BlockDevice meta) throws IOException {
        MemorySegment now = MemorySegment.ofArray(new byte[UNIT]);
        forEach(change -> {
            meta.read(change.offset(), now);
            for (int at = 0; at < UNIT; at += SECTOR) {
                if (!isSame(now, change.before(), at) && !isSame(now, change.after(), at)) {
                    throw new IOException(
                            "%s is not as the repair found or left it, at byte %d: it is another device, or was used since. Nothing was changed"
                                    .formatted(meta.name(), change.offset() + at));
                }
            }
        });
    }

    private static boolean isSame(MemorySegment a, MemorySegment b, int sector) {
        return MemorySegment.mismatch(a, sector, sector + SECTOR, b, sector, sector + SECTOR) == -1;
    }
}
