package org.scoutfs.tape.cartridge;

/**
 * The sizes by which an appender divides its work.
 *
 * @param partBytes the size of a part, which one SHA-256 covers; a multiple of 512, up to the store's 4 MiB
 * @param pieceBytes a file with more data is cut into pieces of this size; whole parts, up to 4 GiB. This much may
 *     still be written after the early warning
 * @param archiveBytes a tar file ends with the member that reaches this size
 * @param batchBytes a batch is confirmed after the member that reaches this size
 * @param ringBlocks the number of block buffers between source and drive
 */
public record Limits(int partBytes, long pieceBytes, long archiveBytes, long batchBytes, int ringBlocks) {
    public static final Limits DEFAULT = new Limits(4 << 20, 1L << 30, 4L << 30, 32L << 30, 128);

    private static final int MAX_PARTS_OF_PIECE = 1 << 16;

    public Limits {
        if (partBytes <= 0 || partBytes % Tar.RECORD != 0 || partBytes > Member.MAX_PART_BYTES) {
            throw new IllegalArgumentException(
                    "parts of " + partBytes + " bytes are not allowed; use a multiple of 512 up to 4 MiB");
        }
        if (pieceBytes <= 0
                || pieceBytes % partBytes != 0
                || pieceBytes > Math.min(4L << 30, (long) MAX_PARTS_OF_PIECE * partBytes)) {
            throw new IllegalArgumentException("pieces of " + pieceBytes + " bytes are not allowed; use 1 to "
                    + MAX_PARTS_OF_PIECE + " whole parts, and at most 4 GiB");
        }
        if (archiveBytes <= 0 || batchBytes <= 0 || ringBlocks < 1) {
            throw new IllegalArgumentException("tar files of " + archiveBytes + " bytes, batches of " + batchBytes
                    + " and a ring of " + ringBlocks + " blocks; each must be positive");
        }
    }
}
