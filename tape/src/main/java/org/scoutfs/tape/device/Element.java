package org.scoutfs.tape.device;

/**
 * A place for a cartridge in a library, as the changer last saw it.
 *
 * @param accessible whether the robot can reach it; not so a drive whose cartridge is threaded, or an open mail slot
 * @param abnormal whether the library reports an exception, such as a missing drive or an unreadable barcode
 * @param barcode empty if there is no cartridge, or it has none
 * @param cleaning whether it holds a cleaning cartridge
 * @param source the address that the cartridge came from, or {@link #NOWHERE}
 * @param identifier what the library calls the drive, mostly vendor, product and serial number; else empty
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

    /** With their element type codes. */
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

    /** Whether this is the drive with that serial number. */
    public boolean isDrive(Identity drive) {
        String serial = drive.serial();
        if (type != Type.DRIVE || serial.isEmpty() || !identifier.endsWith(serial)) {
            return false;
        }
        // Not the end of a longer number. A product name of full length has no blank behind it.
        String before = identifier.substring(0, identifier.length() - serial.length());
        return before.isEmpty()
                || before.endsWith(" ")
                || !drive.product().isEmpty() && before.endsWith(drive.product());
    }

    /** The same after its cartridge has left it. */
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
