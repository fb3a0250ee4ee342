package org.scoutfs.archive.hosts;

import java.io.IOException;

/** The place of a store lacks the latest stamp, so it is a clone or a replica, or has gone back in time. */
public final class OtherCopyException extends IOException {
    private static final long serialVersionUID = 1L;

    OtherCopyException(String location, Stamp stamp) {
        super(location + " lacks what was last written to the store on " + stamp.host()
                + ", so it is a clone or a replica, or went back in time. " + Stamps.ADVICE);
    }
}
