package org.scoutfs.tape.device;

import java.io.IOException;
import java.util.Optional;

/**
 * The identity that a device reports (INQUIRY). All text is printable ASCII.
 *
 * @param serial empty if the device has no serial number
 */
public record Identity(Type type, String vendor, String product, String revision, String serial) {
    /** The peripheral device types that matter here. */
    public enum Type {
        DRIVE,
        CHANGER,
        OTHER
    }

    private static final int STANDARD_BYTES = 36;
    private static final int PAGE_BYTES = 252;
    private static final int SERIAL_PAGE = 0x80;

    static Identity of(Unit unit) throws IOException {
        Answer standard = unit.query(Command.INQUIRY.cdb().with(4, 1, STANDARD_BYTES), STANDARD_BYTES);
        Type type = switch (standard.u8(0)) {
            case 0x01 -> Type.DRIVE;
            case 0x08 -> Type.CHANGER;
            default -> Type.OTHER;
        };
        return new Identity(type, standard.text(8, 8), standard.text(16, 16), standard.text(32, 4), serial(unit));
    }

    private static String serial(Unit unit) throws IOException {
        Optional<Answer> answer = unit.queryIfSupported(
                Command.INQUIRY.cdb().with(1, 1, 1).with(2, 1, SERIAL_PAGE).with(4, 1, PAGE_BYTES), PAGE_BYTES);
        if (answer.isEmpty()) {
            return "";
        }
        Answer page = answer.get();
        if (page.u8(1) != SERIAL_PAGE) {
            throw page.malformed("page 0x%02x instead of the serial number".formatted(page.u8(1)));
        }
        return page.text(4, page.u8(3));
    }
}
