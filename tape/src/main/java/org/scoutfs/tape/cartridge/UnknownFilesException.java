package org.scoutfs.tape.cartridge;

import java.io.IOException;

/**
 * More than a torn tar file follows the tar file that the caller named as the last one. Nothing was written.
 *
 * <p>This is normal after a writer was killed before it had recorded a confirmation. Call
 * {@link Cartridge#scan(TarLocation, java.util.function.Consumer)} to find what is there, and then append after the
 * last tape file. If that is not a tar file with an index, nothing more can be appended to the cartridge.
 */
public final class UnknownFilesException extends IOException {
    private static final long serialVersionUID = 1;

    UnknownFilesException(Label label, TapeFile first) {
        super("cartridge " + label.barcode() + ": tape file " + first.number() + " follows the last known tar file"
                + (first.problem().isEmpty() ? " and is sound" : " (" + first.problem() + ")")
                + "; scan the cartridge from there before appending");
    }
}
