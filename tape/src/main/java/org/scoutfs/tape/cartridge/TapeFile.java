package org.scoutfs.tape.cartridge;

import org.jspecify.annotations.Nullable;

/**
 * What was found in one tape file.
 *
 * @param archive present if a sound index was found, also among damaged blocks
 * @param problem empty if it is sound
 */
public record TapeFile(int number, State state, @Nullable TarFile archive, String problem) {
    /** Only a torn file is ever overwritten. */
    public enum State {
        /** Every block was read and is as it was written, and the filemark is there. */
        SOUND,
        /** An archive that was finished, or may have been. */
        DAMAGED,
        /** The data ends before the filemark, so it was never confirmed. */
        TORN,
        /** It does not begin with the header that belongs here. */
        FOREIGN
    }
}
