package org.scoutfs.tape.device;

/** What a failure of a command asks for. {@link SenseTable} gives it for each sense code. */
public enum Reaction {
    /** The device has not begun the command, and nothing that matters has changed: send it again. */
    REPEAT,
    /** The device is busy with something that ends by itself, such as loading or cleaning. */
    WAIT,
    /** The drive is probably at fault. */
    DRIVE,
    /** The cartridge is probably at fault. A dirty drive gives the same answers, so a second drive settles that. */
    CARTRIDGE,
    /** Neither of them is at fault, and nothing works until something outside is back. */
    OUTAGE,
    /** It is an answer that callers go on from, such as the end of data or a reset. */
    NONE
}
