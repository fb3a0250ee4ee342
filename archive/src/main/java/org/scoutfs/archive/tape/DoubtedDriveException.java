package org.scoutfs.archive.tape;

import java.io.IOException;
import org.scoutfs.tape.library.Mount;

/** A read has failed, and the drive may be to blame. The next mount of the cartridge uses another drive. */
final class DoubtedDriveException extends IOException {
    private static final long serialVersionUID = 1L;

    DoubtedDriveException(Mount mount, String why) {
        super("cartridge " + mount.barcode() + " cannot be read in "
                + mount.drive().name() + ", which may be dirty: " + why);
    }
}
