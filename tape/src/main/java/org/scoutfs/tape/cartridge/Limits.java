package org.scoutfs.tape.cartridge;

/**
 * The sizes by which an appender cuts its work.
 *
 * @param partBytes what one SHA-256 covers; a multiple of 512, up to the 4 MiB of the store
 * @param pieceBytes a file with more data is cut into pieces of this much; whole parts, up to 4 GiB. So much may still
 *     be written after the early warning
 * @param archiveBytes an archive ends with the member that reaches this
 * @param batchBytes a batch is confirmed behind the member that reaches this
 * @param ringBlocks buffers between source and drive
 */
public record Limits(int partBytes, long pieceBytes, long archiveBytes, long batchBytes, int ringBlocks) {
    public static final Limits DEFAULT = new Limits(4 << 20, 1L << 30, 4L << 30, 32L << 30, 128);

    private static final int MAX_PARTS_OF_PIECE = 1 << 16;

    public Limits {
        if (partBytes <= 0 || partBytes % Tar.RECORD != 0 || partBytes > Member.MAX_PART_BYTES) {
            throw new IllegalArgumentException("parts of " + partBytes + " bytes; use a multiple of 512 up to 4 MiB");
        }
        if (pieceBytes <= 0
                || pieceBytes % partBytes != 0
                || pieceBytes > Math.min(4L << 30, (long) MAX_PARTS_OF_PIECE * partBytes)) {
            throw new IllegalArgumentException("pieces of " + pieceBytes + " bytes; use 1 to " + MAX_PARTS_OF_PIECE
                    + " whole parts, and at most 4 GiB");
        }
        if (archiveBytes <= 0 || batchBytes <= 0 || ringBlocks < 1) {
            throw new IllegalArgumentException("archives of " + archiveBytes + " bytes, batches of " + batchBytes
                    + " and a ring of " + ringBlocks + " blocks; each must be positive");
        }
    }
}
