package org.scoutfs.tape.library;

import java.util.List;
import org.scoutfs.tape.device.TapeAlert;

/**
 * What a {@link Library} knew at one moment. Lists of barcodes are sorted.
 *
 * @param alerts of the changer
 * @param barcodes as {@link Library#barcodes}
 * @param inMailSlots barcodes
 * @param leftOut a sentence for each cartridge that is there, but not among the barcodes
 * @param leftOutBarcodes of those among them that have one
 * @param loads since the library was opened
 * @param problem why the devices cannot be reached; else empty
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
    /** A drive that is being drained is in use until its mount ends. */
    public enum Use {
        IN_USE,
        IDLE,
        DRAINED,
        FAILED
    }

    /**
     * @param cartridge its barcode; else empty
     * @param why empty unless it has failed
     * @param errors since the library was opened
     * @param alerts those of the last day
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
