package org.scoutfs.tape.cartridge;

/**
 * Identifies a tar file and says where it is on its cartridge. The caller keeps it to read the tar file, or to append
 * after the last one.
 *
 * @param fileNumber the number of the tape file; the label is 0
 * @param id a random number that distinguishes the tar file from an earlier one with the same file number
 * @param position the tape position of its first block, used only as a shortcut; {@link #UNKNOWN} if the drive reported
 *     none
 * @param blocks its length, without the filemark
 */
public record TarLocation(long labelling, int fileNumber, long id, long position, long blocks) {
    public static final long UNKNOWN = -1;

    public TarLocation {
        if (fileNumber < 0) {
            throw new IllegalArgumentException(
                    "there is no tape file " + fileNumber + "; tape files are counted from 0");
        }
    }
}
