package org.scoutfs.tape.cartridge;

import static java.nio.charset.StandardCharsets.ISO_8859_1;

import java.io.ByteArrayOutputStream;
import java.lang.foreign.MemorySegment;
import java.lang.foreign.ValueLayout;
import java.util.zip.CRC32C;
import org.jspecify.annotations.Nullable;

/**
 * Finds the index in the blocks of a tar file. It searches for the index's name instead of following the tar headers,
 * so damage to earlier blocks does not matter. The last match counts, because an earlier one would be part of a file's
 * contents.
 */
final class IndexFinder {
    private final long labelling;
    private final int fileNumber;
    private final String name;
    private final CRC32C crc = new CRC32C();
    private final ByteArrayOutputStream text = new ByteArrayOutputStream();
    private long missingBytes;
    private long crcBeforeText;
    private @Nullable Index index;
    private boolean intact;

    IndexFinder(long labelling, int fileNumber) {
        this.labelling = labelling;
        this.fileNumber = fileNumber;
        this.name = MemberNames.ofOwn(labelling, fileNumber, Index.NAME);
    }

    @Nullable
    Index index() {
        return index;
    }

    /** Returns whether all bytes before the index match the checksum in the index. */
    boolean isIntact() {
        return intact;
    }

    void add(MemorySegment block) {
        long summed = 0;
        for (long at = 0; at + Tar.RECORD <= block.byteSize(); at += Tar.RECORD) {
            long textBytes = Tar.textBytes(block, at, name);
            if (textBytes > 0 && textBytes <= Index.MAX_BYTES) {
                crc.update(block.asSlice(summed, at - summed).asByteBuffer());
                summed = at;
                crcBeforeText = crc.getValue();
                missingBytes = textBytes;
                text.reset();
            } else if (missingBytes > 0) {
                collect(block.asSlice(at, Math.min(Tar.RECORD, missingBytes)));
            }
        }
        crc.update(block.asSlice(summed).asByteBuffer());
    }

    private void collect(MemorySegment bytes) {
        text.writeBytes(bytes.toArray(ValueLayout.JAVA_BYTE));
        missingBytes -= bytes.byteSize();
        if (missingBytes == 0) {
            try {
                index = Index.parse(text.toString(ISO_8859_1), labelling, fileNumber);
                intact = index.crc32c() == crcBeforeText;
            } catch (IllegalArgumentException damaged) {
                index = null;
            }
        }
    }
}
