package org.scoutfs.tape.scsi;

import java.nio.ByteBuffer;
import java.util.Locale;
import java.util.Optional;

/**
 * Why a command ended with CHECK CONDITION, from either format of sense data.
 *
 * <pre>
 * fixed (70h, deferred 71h)       0 valid, code   2 flags, key   3 information (4)   7 length   12 ASC   13 ASCQ
 * descriptor (72h, deferred 73h)  0 code   1 key   2 ASC   3 ASCQ   7 length   8 descriptors:
 *   information (00h)             1 length   2 valid   4 information (8)
 *   stream commands (04h)         1 length   3 flags
 * </pre>
 *
 * @param code the additional sense code and its qualifier, as {@code 0x3a00}
 * @param deferred whether it is about an earlier command that had been answered with GOOD; this one was not executed
 * @param residue the information field: what was asked for less what was done; 0 if the device gave none
 */
public record Sense(
        Key key, int code, boolean deferred, boolean filemark, boolean endOfMedium, boolean wrongLength, long residue) {
    /** The sense keys, in the order of their numbers. */
    public enum Key {
        NO_SENSE,
        RECOVERED_ERROR,
        NOT_READY,
        MEDIUM_ERROR,
        HARDWARE_ERROR,
        ILLEGAL_REQUEST,
        UNIT_ATTENTION,
        DATA_PROTECT,
        BLANK_CHECK,
        VENDOR_SPECIFIC,
        COPY_ABORTED,
        ABORTED_COMMAND,
        RESERVED,
        VOLUME_OVERFLOW,
        MISCOMPARE,
        COMPLETED
    }

    private static final Key[] KEYS = Key.values();
    private static final int HEADER_BYTES = 8;

    /** Parses sense data. Returns nothing if the bytes are not sense data, or are incomplete. */
    public static Optional<Sense> parse(byte[] bytes) {
        if (bytes.length < HEADER_BYTES) {
            return Optional.empty();
        }
        int end = Math.min(bytes.length, HEADER_BYTES + (bytes[7] & 0xff));
        return switch (bytes[0] & 0x7f) {
            case 0x70, 0x71 -> Optional.of(fixed(ByteBuffer.wrap(bytes), end));
            case 0x72, 0x73 -> descriptors(ByteBuffer.wrap(bytes), end);
            default -> Optional.empty();
        };
    }

    private static Sense fixed(ByteBuffer data, int end) {
        int code = end >= 14 ? data.getChar(12) : 0;
        return of(data.get(0), data.get(2), code, data.get(2), data.get(0) < 0 ? data.getInt(3) : 0);
    }

    private static Optional<Sense> descriptors(ByteBuffer data, int end) {
        int flags = 0;
        long residue = 0;
        for (int at = HEADER_BYTES; at < end; ) {
            int length = at + 1 < end ? 2 + (data.get(at + 1) & 0xff) : 2;
            if (at + length > end) {
                // Rejects the sense data, because the truncated descriptor may have held the filemark flag or the
                // length of a block.
                return Optional.empty();
            }
            if (data.get(at) == 0x00 && length >= 12 && data.get(at + 2) < 0) {
                residue = data.getLong(at + 4);
            } else if (data.get(at) == 0x04 && length >= 4) {
                flags = data.get(at + 3);
            }
            at += length;
        }
        return Optional.of(of(data.get(0), data.get(1), data.getChar(2), flags, residue));
    }

    private static Sense of(int response, int key, int code, int flags, long residue) {
        return new Sense(
                KEYS[key & 0xf],
                code,
                (response & 1) != 0,
                (flags & 0x80) != 0,
                (flags & 0x40) != 0,
                (flags & 0x20) != 0,
                residue);
    }

    /** The additional sense code without its qualifier. */
    public int asc() {
        return code >> 8;
    }

    /** Returns key, code and qualifier as the makers' manuals list them, such as {@code 3/11/00}. */
    @SuppressWarnings("EnumOrdinal") // the ordinals are the numbers in the standard
    public String number() {
        return "%X/%02X/%02X".formatted(key.ordinal(), asc(), code & 0xff);
    }

    /** Returns a text such as {@code medium error, sense 3/11/00}. */
    @Override
    public String toString() {
        return (deferred ? "deferred " : "")
                + key.name().toLowerCase(Locale.ROOT).replace('_', ' ') + ", sense " + number();
    }
}
