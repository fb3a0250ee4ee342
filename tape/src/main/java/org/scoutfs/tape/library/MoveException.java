package org.scoutfs.tape.library;

import java.io.IOException;
import org.scoutfs.tape.device.TapeException;

/** The changer works, but a cartridge cannot be moved to its destination. */
final class MoveException extends IOException {
    private static final long serialVersionUID = 1;

    MoveException(String message) {
        super(message);
    }

    MoveException(TapeException cause) {
        super(cause.getMessage(), cause);
    }
}
