package org.scoutfs.tape.device;

/**
 * A slot, mail slot, drive or robot of a library, as the changer last saw it.
 *
 * @param accessible whether the robot can reach it; false for a drive whose cartridge is threaded, or for an open mail
 *     slot
 * @param abnormal whether the library reports an exception, such as a missing drive or an unreadable barcode
 * @param barcode empty if there is no cartridge, or the cartridge has no barcode
 * @param cleaning whether it holds a cleaning cartridge
 * @param source the address that the cartridge came from, or {@link #NOWHERE}
 * @param identifier the library's name for a drive, usually vendor, product and serial number; otherwise empty
 */
public record Element(
        Type type,
        int address,
        boolean full,
        boolean accessible,
        boolean abnormal,
        String barcode,
        boolean cleaning,
        int source,
        String identifier) {
    public static final int NOWHERE = -1;

    /** The types of element, with their SCSI element type codes. */
    public enum Type {
        ROBOT(1),
        SLOT(2),
        MAIL_SLOT(3),
        DRIVE(4);

        final int code;

        Type(int code) {
            this.code = code;
        }
    }

    /** Returns whether this element is the drive with the given identity, judged by its serial number. */
    public boolean isDrive(Identity drive) {
        String serial = drive.serial();
        if (type != Type.DRIVE || serial.isEmpty() || !identifier.endsWith(serial)) {
            return false;
        }
        // The serial number must not be the end of a longer one. A product name of full length has no space after it.
        String before = identifier.substring(0, identifier.length() - serial.length());
        return before.isEmpty()
                || before.endsWith(" ")
                || !drive.product().isEmpty() && before.endsWith(drive.product());
    }

    /** Returns this element as it is after its cartridge has been taken out. */
    public Element emptied() {
        return new Element(type, address, false, true, false, "", false, NOWHERE, identifier);
    }

    public Element withBarcode(String spelling) {
        return new Element(type, address, full, accessible, abnormal, spelling, cleaning, source, identifier);
    }

    public Element withIdentifier(String name) {
        return new Element(type, address, full, accessible, abnormal, barcode, cleaning, source, name);
    }
}
