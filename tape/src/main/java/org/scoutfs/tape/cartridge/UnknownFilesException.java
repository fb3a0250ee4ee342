package org.scoutfs.tape.cartridge;

import java.io.IOException;

/**
 * Behind the archive that the caller named as the last one lies more than a torn archive. Nothing was written.
 *
 * <p>That is usual after a writer was killed before it had recorded a confirmation. {@link Cartridge#scan(Place,
 * java.util.function.Consumer)} gives what is there; then append behind the last of it. If that is no archive with an
 * index, the cartridge takes no more.
 */
public final class UnknownFilesException extends IOException {
    private static final long serialVersionUID = 1;

    UnknownFilesException(Label label, TapeFile first) {
        super("cartridge " + label.barcode() + ": tape file " + first.number() + " lies behind the last known archive"
                + (first.problem().isEmpty() ? " and is sound" : " (" + first.problem() + ")")
                + "; scan the cartridge from there before appending");
    }
}
