package org.scoutfs.archive.store;

import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.lang.foreign.MemorySegment;
import java.nio.ByteBuffer;
import java.nio.ByteOrder;
import org.jspecify.annotations.Nullable;
import org.scoutfs.archive.store.ObjectFooter.Form;

/** Writes one object. One thread. Closing it before {@link #finish} leaves nothing behind. */
public final class ObjectWriter implements AutoCloseable {
    private final FileVersion file;
    private final Form form;
    private final ObjectTarget target;
    private final BeforeSparse beforeSparse;
    private final ByteArrayOutputStream table = new ByteArrayOutputStream();
    private long size;
    /** Bytes in the object so far. */
    private long written;

    private boolean ended;
    private @Nullable ContentsSum sum;

    /** What has to happen before a sparse object can be seen. */
    @FunctionalInterface
    interface BeforeSparse {
        void run() throws IOException;
    }

    ObjectWriter(FileVersion file, Form form, ObjectTarget target, BeforeSparse beforeSparse) {
        this.file = file;
        this.form = form;
        this.target = target;
        this.beforeSparse = beforeSparse;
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
        if (zero && (form == Form.SPARSE || bytes == ArchiveStore.PART_BYTES)) {
            hole(bytes);
            return;
        }
        if (form == Form.SPARSE) {
            table.writeBytes(number(size / ArchiveStore.PART_BYTES));
        }
        table.writeBytes(sum == null ? Digests.of(part) : sum.addAndDigest(part));
        if (!zero) {
            target.write(part.asByteBuffer(), written);
        }
        add(bytes, bytes);
    }

    /** Adds zeros: whole parts, or all up to the end of the file. */
    public void hole(long bytes) throws IOException {
        if (ended || bytes <= 0) {
            throw new IllegalArgumentException("a hole of " + bytes + " bytes");
        }
        if (sum != null) {
            sum.addZeros(bytes);
        }
        if (form == Form.SPARSE) {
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
    public Place finish() throws IOException {
        if (form == Form.SPARSE) {
            table.writeBytes(number(table.size() / PartTable.Sparse.ENTRY_BYTES));
            beforeSparse.run();
        }
        table.writeBytes(new ObjectFooter(form, size, file.ino(), file.version()).bytes());
        byte[] whole = table.toByteArray();
        target.write(ByteBuffer.wrap(whole), written);
        return target.finish(
                new ObjectName(
                        file.ino(), file.version(), Digests.hex(Digests.sha256().digest(whole))),
                whole);
    }

    @Override
    public void close() throws IOException {
        target.close();
    }
}
