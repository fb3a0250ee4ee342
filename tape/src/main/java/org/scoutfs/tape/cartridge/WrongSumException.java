package org.scoutfs.tape.cartridge;

import java.io.IOException;

/** The drive has read a part without an error, but its SHA-256 differs from the one in the index. */
public final class WrongSumException extends IOException {
    private static final long serialVersionUID = 1;

    WrongSumException(Label label, TarLocation location, Member member, Member.Part part) {
        super("cartridge " + label.barcode() + ", tape file " + location.fileNumber() + ": part " + part.number()
                + " of " + member.file().path() + " has the wrong SHA-256");
    }
}
