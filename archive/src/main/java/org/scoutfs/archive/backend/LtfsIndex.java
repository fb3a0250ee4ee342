package org.scoutfs.archive.backend;

import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.nio.file.FileSystemException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.FileTime;
import java.nio.file.attribute.UserDefinedFileAttributeView;
import java.time.Instant;
import java.time.format.DateTimeParseException;
import org.jspecify.annotations.Nullable;
import org.scoutfs.libc.NameText;

/**
 * Makes sure that the index of an LTFS cartridge includes a file. Only files in the last index survive a power loss,
 * and fsync writes no index. The root directory of the cartridge has two attributes for this: one has the time of the
 * last index, and setting the other writes an index if anything has changed.
 */
final class LtfsIndex {
    private static final String TIME = "ltfs.indexTime";
    private static final String SYNC = "ltfs.sync";

    /**
     * How much newer than a file the index of a cartridge must be to count as including that file. This allows for
     * small steps of the clock.
     */
    private static final long MARGIN_SECONDS = 60;

    private LtfsIndex() {}

    /**
     * Writes an index to tape unless the last one already includes the file. One index covers all files that got their
     * names before it.
     */
    static void ensureIndexed(Path file, long nowSeconds) throws IOException {
        Path real = file.toRealPath();
        // Search upwards for the root of the cartridge: in a tape library, each cartridge is a directory below the
        // mount point.
        for (Path folder = real.getParent(); folder != null; folder = folder.getParent()) {
            String time = time(folder);
            if (time != null) {
                if (!isIndexed(real, time, nowSeconds)) {
                    write(folder);
                }
                return;
            }
        }
        throw new RejectedObjectException(
                "cannot write the LTFS index for " + NameText.of(file) + ": no directory above it has the attribute "
                        + TIME + "; mount the whole cartridge, not a part of it");
    }

    /** Returns the time of the last index, or null if the folder is not the root of a cartridge. */
    private static @Nullable String time(Path folder) throws IOException {
        ByteBuffer value = ByteBuffer.allocate(64);
        try {
            int length = attributes(folder).read(TIME, value);
            return new String(value.array(), 0, length, StandardCharsets.US_ASCII);
        } catch (FileSystemException e) {
            return null;
        }
    }

    /**
     * Whether the last index was written after the file got its name, which sets its change time. An index from the
     * future shows that the clock went back, and proves nothing.
     */
    private static boolean isIndexed(Path file, String indexTime, long nowSeconds) throws IOException {
        try {
            long indexed = Instant.parse(indexTime.trim()).getEpochSecond();
            long named = ((FileTime) Files.getAttribute(file, "unix:ctime"))
                    .toInstant()
                    .getEpochSecond();
            return named + MARGIN_SECONDS < indexed && indexed <= nowSeconds;
        } catch (DateTimeParseException e) {
            return false;
        }
    }

    /** Makes LTFS write an index. The value of the attribute becomes the comment of the index. */
    private static void write(Path root) throws IOException {
        try {
            attributes(root).write(SYNC, StandardCharsets.US_ASCII.encode("scoutfs release"));
        } catch (FileSystemException e) {
            throw new IOException(
                    "cannot write the LTFS index of " + NameText.of(root) + " (" + e.getReason()
                            + "): check the cartridge and the log of LTFS",
                    e);
        }
    }

    private static UserDefinedFileAttributeView attributes(Path folder) {
        return Files.getFileAttributeView(folder, UserDefinedFileAttributeView.class);
    }
}
