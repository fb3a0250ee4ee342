package org.scoutfs.archive.sim;

import java.io.IOException;
import org.scoutfs.tape.device.Drive;

/** A mistake that {@link TapeMistakesTest} plants. */
public final class EarlyFilemarks {
    private EarlyFilemarks() {}

    /** The drive answers while the batch is still in its buffer. */
    public static Drive.Written writeFilemark(Drive drive) throws IOException {
        return drive.writeFilemarkImmediate();
    }
}
