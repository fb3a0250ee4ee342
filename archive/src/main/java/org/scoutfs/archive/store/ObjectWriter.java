package org.scoutfs.archive.store;

import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.lang.foreign.Arena;
import java.lang.foreign.MemorySegment;
import java.nio.ByteBuffer;
import java.nio.ByteOrder;
import java.util.function.BooleanSupplier;
import org.jspecify.annotations.Nullable;
import org.scoutfs.archive.store.ObjectFooter.Form;

/** Writes one object. One thread. Closing it before {@link #finish} leaves nothing behind. */
public final class ObjectWriter implements AutoCloseable {
    /** So many parts of zeros are hashed between two checks whether to stop. */
    public static final int HOLE_STEP_PARTS = 64;

    private final FileVersion file;
    private final Form form;
    private final ObjectTarget target;
    private final Reserve reserve;
    private final ByteArrayOutputStream table = new ByteArrayOutputStream();
    private long size;
    /** Bytes in the object so far. */
    private long written;

    private boolean ended;
    private @Nullable ContentsSum sum;

    ObjectWriter(FileVersion file, Form form, ObjectTarget target, Reserve reserve) {
        this.file = file;
        this.form = form;
        this.target = target;
        this.reserve = reserve;
    }

    /** Has the {@link ContentsSum} computed. Before the first part. */
    public void beginSum() {
        assert size == 0 : "a sum begins after " + size + " bytes";
        sum = new ContentsSum();
    }

    /** Of what was added; empty without {@link #beginSum}. */
    public String sha256() {
        return sum == null ? "" : sum.text();
    }

    /** Adds the next part: {@link ArchiveStore#PART_BYTES} of them, except for the last. Zeros take no room. */
    public void part(MemorySegment part) throws IOException {
        long bytes = part.byteSize();
        if (ended || bytes == 0 || bytes > ArchiveStore.PART_BYTES) {
            throw new IllegalArgumentException("a part of " + bytes + " bytes");
        }
        boolean zero = Digests.isZero(part);
        if (zero && (form != Form.FULL || bytes == ArchiveStore.PART_BYTES)) {
            hole(bytes);
            return;
        }
        if (form != Form.FULL) {
            table.writeBytes(number(size / ArchiveStore.PART_BYTES));
        }
        table.writeBytes(sum == null ? Digests.of(part) : sum.addAndDigest(part));
        if (form == Form.BLOCKS) {
            writeBlocks(part);
            table.writeBytes(number(written));
        } else if (zero) {
            written += bytes;
        } else {
            write(part.asByteBuffer());
        }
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
        reserve.allow(count);
        target.write(bytes, written);
        written += count;
    }

    /**
     * Adds all contents of another object.
     *
     * @return false if it was told to stop
     */
    public boolean addAll(PartSource source, BooleanSupplier stop) throws IOException {
        try (Arena arena = Arena.ofConfined()) {
            MemorySegment buffer = arena.allocate(Math.min(ArchiveStore.PART_BYTES, source.size()));
            source.expect(source.endPart());
            for (long part = 0; part < source.endPart(); ) {
                if (stop.getAsBoolean()) {
                    return false;
                }
                long next = Math.min(source.nextStored(part), sum == null ? Long.MAX_VALUE : part + HOLE_STEP_PARTS);
                if (next > part) {
                    hole((next == source.endPart() ? source.size() : next * ArchiveStore.PART_BYTES) - size);
                    part = next;
                } else {
                    part(source.readPart(part++, buffer));
                }
            }
            return true;
        }
    }

    /** Adds zeros: whole parts, or all up to the end of the file. */
    public void hole(long bytes) throws IOException {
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
            table.writeBytes(Digests.ofZeros());
        }
        int rest = (int) (bytes % ArchiveStore.PART_BYTES);
        if (rest > 0) {
            table.writeBytes(Digests.of(MemorySegment.ofArray(new byte[rest])));
        }
        add(bytes, bytes);
    }

    private void add(long bytes, long inObject) {
        ended = bytes % ArchiveStore.PART_BYTES != 0;
        size += bytes;
        written += inObject;
    }

    static byte[] number(long value) {
        return ByteBuffer.allocate(Long.BYTES)
                .order(ByteOrder.LITTLE_ENDIAN)
                .putLong(value)
                .array();
    }

    /** Makes the object durable. */
    public CopyLocation finish() throws IOException {
        byte[] end = endTable();
        return finish(name(end), end);
    }

    /** As {@link #finish()}, but only if the object has a certain name. Returns whether it has. */
    boolean finishAs(ObjectName name) throws IOException {
        byte[] end = endTable();
        boolean same = name(end).equals(name);
        if (same) {
            finish(name, end);
        }
        return same;
    }

    private byte[] endTable() {
        if (form != Form.FULL) {
            table.writeBytes(number(table.size() / form.entryBytes));
        }
        table.writeBytes(new ObjectFooter(form, size, file.ino(), file.version()).bytes());
        return table.toByteArray();
    }

    private ObjectName name(byte[] end) {
        return new ObjectName(
                file.ino(), file.version(), Digests.hex(Digests.sha256().digest(end)));
    }

    private CopyLocation finish(ObjectName name, byte[] end) throws IOException {
        write(ByteBuffer.wrap(end));
        return target.finish(name, end);
    }

    @Override
    public void close() throws IOException {
        target.close();
    }
}
