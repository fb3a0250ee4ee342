package org.scoutfs.tape.library;

import java.util.List;
import org.scoutfs.tape.device.TapeAlert;

/**
 * What a {@link Library} knew at one moment. Lists of barcodes are sorted.
 *
 * @param alerts the TapeAlert flags of the changer
 * @param barcodes see {@link Library#barcodes}
 * @param inMailSlots the barcodes of the cartridges in mail slots
 * @param leftOut one sentence for each cartridge that is in the library, but not in {@code barcodes}
 * @param leftOutBarcodes the barcodes of the left-out cartridges that have one
 * @param loads the number of cartridge loads since the library was opened
 * @param problem why the devices cannot be reached; otherwise empty
 */
public record LibraryState(
        List<DriveState> drives,
        List<TapeAlert> alerts,
        List<String> barcodes,
        List<String> inMailSlots,
        List<String> wanted,
        List<String> stuck,
        List<String> leftOut,
        List<String> leftOutBarcodes,
        long loads,
        String problem) {
    /** What a drive is doing. A drive that is being drained counts as in use until its mount ends. */
    public enum Use {
        IN_USE,
        IDLE,
        DRAINED,
        FAILED
    }

    /**
     * The status of one drive.
     *
     * @param cartridge the barcode of the cartridge in the drive; otherwise empty
     * @param why why the drive has failed; otherwise empty
     * @param errors the number of errors since the library was opened
     * @param alerts the TapeAlert flags of the last day
     */
    public record DriveState(
            String serial,
            String device,
            String cartridge,
            Use use,
            String why,
            long errors,
            boolean needsCleaning,
            List<TapeAlert> alerts) {}
}
