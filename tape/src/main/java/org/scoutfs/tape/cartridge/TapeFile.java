package org.scoutfs.tape.cartridge;

import org.jspecify.annotations.Nullable;

/**
 * The result of scanning one tape file.
 *
 * @param tarFile the tar file if a sound index was found, even among damaged blocks; otherwise null
 * @param problem what is wrong; empty if the tape file is sound
 */
public record TapeFile(int number, State state, @Nullable TarFile tarFile, String problem) {
    /** The condition of a tape file. Only a torn file is ever overwritten. */
    public enum State {
        /** Every block was read and is as it was written, and the filemark is there. */
        SOUND,
        /** A damaged tar file that was, or may have been, completely written. */
        DAMAGED,
        /** The data ends before the filemark, so the tar file was never confirmed. */
        TORN,
        /** The tape file does not begin with the header that belongs at this position. */
        FOREIGN
    }
}
