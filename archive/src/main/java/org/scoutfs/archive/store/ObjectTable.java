package org.scoutfs.archive.store;

import java.io.ByteArrayOutputStream;
import java.nio.ByteBuffer;
import java.util.HexFormat;
import java.util.SequencedMap;
import org.scoutfs.archive.Digests;

/** Builds the table of checksums that would end an object, for a layout that keeps the checksums elsewhere. */
public final class ObjectTable {
    private final byte[] bytes;
    private final ObjectName name;

    /**
     * Builds the table from the checksums of a file's parts.
     *
     * @param storedBytes the total size of the parts that are not holes
     * @param sums the SHA-256 of each of these parts, by its number
     */
    public ObjectTable(long ino, long version, long size, long storedBytes, SequencedMap<Long, String> sums) {
        ObjectFooter.Form form = storedBytes == size ? ObjectFooter.Form.FULL : ObjectFooter.Form.SPARSE;
        ByteArrayOutputStream out = new ByteArrayOutputStream();
        sums.forEach((number, sum) -> {
            if (form == ObjectFooter.Form.SPARSE) {
                out.writeBytes(ObjectWriter.number(number));
            }
            out.writeBytes(HexFormat.of().parseHex(sum));
        });
        if (form == ObjectFooter.Form.SPARSE) {
            out.writeBytes(ObjectWriter.number(sums.size()));
        }
        out.writeBytes(new ObjectFooter(form, size, ino, version).bytes());
        this.bytes = out.toByteArray();
        this.name = new ObjectName(ino, version, Digests.hex(Digests.sha256().digest(bytes)));
    }

    /** Returns the name of the object that ends with this checksum table. The name contains the table's digest. */
    public ObjectName name() {
        return name;
    }

    public int length() {
        return bytes.length;
    }

    /** Fills a buffer with the bytes of the table, starting at an offset. */
    public void read(ByteBuffer to, int offset) {
        to.put(bytes, offset, to.remaining());
    }
}
