package org.scoutfs.tape.device;

/** How a caller should react to a failed command. {@link SenseTable} gives the reaction for each sense code. */
public enum Reaction {
    /** The device has not begun the command, and nothing that matters has changed: send it again. */
    REPEAT,
    /** The device is busy with something that ends by itself, such as loading or cleaning. */
    WAIT,
    /** The drive is probably at fault. */
    DRIVE,
    /** The cartridge is probably at fault. A dirty drive gives the same answers, so a second drive has to decide. */
    CARTRIDGE,
    /**
     * Neither drive nor cartridge is at fault. Nothing works until something outside, such as a key server, is
     * available again.
     */
    OUTAGE,
    /** A normal outcome that callers handle themselves, such as the end of data or a reset. */
    NONE
}
