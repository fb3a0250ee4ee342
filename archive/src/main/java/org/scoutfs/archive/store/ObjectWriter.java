package org.scoutfs.archive.store;

import java.io.IOException;
import java.lang.foreign.Arena;
import java.lang.foreign.MemorySegment;
import java.nio.ByteBuffer;
import java.util.function.BooleanSupplier;
import org.jspecify.annotations.Nullable;
import org.scoutfs.archive.Digests;
import org.scoutfs.archive.backend.ObjectStorage;
import org.scoutfs.archive.backend.RejectedObjectException;
import org.scoutfs.archive.store.ObjectTable.Form;

/** Writes one object, part by part. Closing it before {@link #finish} discards the object. Not thread-safe. */
public final class ObjectWriter implements AutoCloseable {
    /** The number of parts of zeros that are hashed between two checks for a stop request. */
    public static final int HOLE_STEP_PARTS = 64;

    private final FileVersion file;
    private final Form form;
    private final ObjectStorage storage;
    private final String name;
    private final boolean needsFreeName;
    private final ObjectStorage.Upload upload;
    private final Reserve reserve;
    private final ObjectTable.Builder table;
    private long size;
    /** The length of the object so far, in bytes. */
    private long written;

    /** How many of these bytes are zeros that were not sent yet. */
    private long zeros;

    private boolean ended;
    private @Nullable ContentsSum sum;

    /** @param needsFreeName whether the name is predictable, so that another process may have taken it in the end */
    ObjectWriter(
            FileVersion file,
            Form form,
            ObjectStorage storage,
            String name,
            long maxBytes,
            boolean needsFreeName,
            Reserve reserve)
            throws IOException {
        this.file = file;
        this.form = form;
        this.table = new ObjectTable.Builder(form);
        this.storage = storage;
        this.name = name;
        this.needsFreeName = needsFreeName;
        this.upload = storage.create(name, maxBytes);
        this.reserve = reserve;
    }

    /** Makes the writer also compute the file's {@link ContentsSum}. Call it before the first part is added. */
    public void beginSum() {
        assert size == 0 : "a sum begins after " + size + " bytes";
        sum = new ContentsSum();
    }

    /** Returns the SHA-256 of the contents added so far. It is empty if {@link #beginSum} was not called. */
    public String sha256() {
        return sum == null ? "" : sum.text();
    }

    /**
     * Adds the next part of the file. Each part but the last has {@link ArchiveStore#PART_BYTES} bytes. A part of zeros
     * is added as a hole.
     */
    public void addPart(MemorySegment part) throws IOException {
        long bytes = part.byteSize();
        if (ended || bytes == 0 || bytes > ArchiveStore.PART_BYTES) {
            throw new IllegalArgumentException("a part of " + bytes + " bytes");
        }
        boolean zero = Digests.isZero(part);
        if (zero && (form != Form.FULL || bytes == ArchiveStore.PART_BYTES)) {
            addHole(bytes);
            return;
        }

        if (sum != null) {
            sum.add(part);
        }

        if (form == Form.BLOCKS) {
            writeBlocks(part);

        } else if (zero) {
            written += bytes;
            zeros += bytes;
        } else {
            write(part.asByteBuffer());
        }
        // The sum of the first part is also its digest.
        table.add(size / ArchiveStore.PART_BYTES, sum != null && size == 0 ? sum.digest() : Digests.of(part), written);
        add(bytes, 0);
    }

    private void writeBlocks(MemorySegment part) throws IOException {
        DataBlocks blocks = DataBlocks.of(part);
        if (blocks.storedBytes() < part.byteSize()) {
            blocks.forEachRun((run, _) -> write(run.asByteBuffer()));
            write(blocks.map());
        } else {
            write(part.asByteBuffer());
        }
    }

    private void write(ByteBuffer bytes) throws IOException {
        int count = bytes.remaining();
        reserve.requireRoom(count);
        for (byte[] filler = new byte[(int) Math.min(1 << 20, zeros)]; zeros > 0; ) {
            int some = (int) Math.min(filler.length, zeros);
            upload.write(ByteBuffer.wrap(filler, 0, some));
            zeros -= some;
        }
        upload.write(bytes);
        written += count;
    }

    /**
     * Adds all contents of another object.
     *
     * @return false if {@code stop} ended the copy early
     */
    public boolean addAll(CopyReader source, BooleanSupplier stop) throws IOException {
        try (Arena arena = Arena.ofConfined()) {
            MemorySegment buffer = arena.allocate(Math.min(ArchiveStore.PART_BYTES, source.size()));
            source.expect(source.endPart());
            for (long part = 0; part < source.endPart(); ) {
                if (stop.getAsBoolean()) {
                    return false;
                }
                long next = Math.min(source.nextStored(part), sum == null ? Long.MAX_VALUE : part + HOLE_STEP_PARTS);
                if (next > part) {
                    addHole((next == source.endPart() ? source.size() : next * ArchiveStore.PART_BYTES) - size);
                    part = next;
                } else {
                    addPart(source.readPart(part++, buffer));
                }
            }
            return true;
        }
    }

    /** Adds a hole. It must consist of whole parts, or reach to the end of the file. */
    public void addHole(long bytes) throws IOException {
        if (ended || bytes <= 0) {
            throw new IllegalArgumentException("a hole of " + bytes + " bytes");
        }
        if (sum != null) {
            sum.addZeros(bytes);
        }
        if (form != Form.FULL) {
            add(bytes, 0);
            return;
        }
        for (long part = 0; part < bytes / ArchiveStore.PART_BYTES; part++) {
            table.add(0, Digests.ofZeros(), 0);
        }
        int rest = (int) (bytes % ArchiveStore.PART_BYTES);
        if (rest > 0) {
            table.add(0, Digests.of(MemorySegment.ofArray(new byte[rest])), 0);
        }
        add(bytes, bytes);
    }

    private void add(long bytes, long inObject) {
        ended = bytes % ArchiveStore.PART_BYTES != 0;
        size += bytes;
        written += inObject;
        zeros += inObject;
    }

    /** Writes the table, makes the object durable, and returns its location. */
    public CopyLocation finish() throws IOException {
        ObjectTable end = table.finish(file.ino(), file.version(), size);
        write(ByteBuffer.wrap(end.bytes()));
        if (needsFreeName && storage.info(name) != null) {
            throw new RejectedObjectException(
                    "another process has written " + Storages.where(storage.location(), name) + " meanwhile");
        }
        upload.finish();
        if (TableCopy.isKept(file.size(), upload.checksum())) {
            new TableCopy(written, upload.checksum(), end.bytes()).write(storage, name);
        }
        return new CopyLocation(end.name(), new CopyLocation.Part(name, 0, written));
    }

    @Override
    public void close() throws IOException {
        upload.close();
    }
}
