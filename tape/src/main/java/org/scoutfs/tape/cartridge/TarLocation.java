package org.scoutfs.tape.cartridge;

/**
 * Which archive, and where. The caller keeps it to read the archive, and that of the last one to append behind it.
 *
 * @param fileNumber counted from the label at 0
 * @param id random; tells the archive from another that had the same number
 * @param position of its first block, a shortcut only; {@link #UNKNOWN} if the drive reported none
 * @param blocks its length, without the filemark
 */
public record TarLocation(long labelling, int fileNumber, long id, long position, long blocks) {
    public static final long UNKNOWN = -1;

    public TarLocation {
        if (fileNumber < 0) {
            throw new IllegalArgumentException("tape file " + fileNumber + "; they are counted from 0");
        }
    }
}
