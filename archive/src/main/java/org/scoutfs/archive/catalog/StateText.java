package org.scoutfs.archive.catalog;

import static java.nio.charset.StandardCharsets.ISO_8859_1;

import java.util.HexFormat;
import java.util.List;
import java.util.zip.CRC32C;
import org.scoutfs.archive.backend.DamagedObjectException;
import org.scoutfs.archive.backend.LaterFormatException;

/** Encodes and decodes the object of a state: lines of text, which the package page describes. */
public final class StateText {
    private static final String MAGIC = "scoutfs-catalog-state ";
    private static final String VERSION = "1";
    private static final String CHECKSUM = "crc32c ";
    private static final int CHECKSUM_BYTES = CHECKSUM.length() + 8 + 1;

    private StateText() {}

    public static byte[] encode(CatalogState state, List<Segment> newestFirst) {
        StringBuilder text = new StringBuilder(MAGIC).append(VERSION).append('\n');
        text.append(state.name()).append('\n');
        newestFirst.forEach(segment -> text.append(segment.text()).append('\n'));
        String lines = text.toString();
        return (lines + CHECKSUM + checksum(lines) + "\n").getBytes(ISO_8859_1);
    }

    private static String checksum(String text) {
        CRC32C crc = new CRC32C();
        crc.update(text.getBytes(ISO_8859_1));
        return HexFormat.of().toHexDigits((int) crc.getValue());
    }

    /**
     * Parses the object of a state, and returns its segments, newest first.
     *
     * @param where the store, for messages
     */
    public static List<Segment> decode(String name, byte[] bytes, String where) throws DamagedObjectException {
        String text = new String(bytes, ISO_8859_1);
        String mark = text.lines().findFirst().orElse("");
        if (mark.matches(MAGIC + "\\d{1,9}") && !mark.equals(MAGIC + VERSION)) {
            throw new LaterFormatException(
                    "%s in %s has format version %s, which this scoutfs does not know: use a newer one"
                            .formatted(name, where, mark.substring(MAGIC.length())));
        }
        int end = text.length() - CHECKSUM_BYTES;
        if (end < 0
                || !text.substring(end).equals(CHECKSUM + checksum(text.substring(0, end)) + "\n")
                || !text.startsWith(MAGIC + VERSION + "\n" + name + "\n")) {
            throw new DamagedObjectException(
                    "%s in %s is damaged: 'scoutfs archive verify --all --repair' replaces it if it can"
                            .formatted(name, where));
        }
        return text.substring(0, end).lines().skip(2).map(Segment::parse).toList();
    }
}
