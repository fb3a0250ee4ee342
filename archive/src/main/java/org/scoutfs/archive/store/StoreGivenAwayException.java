package org.scoutfs.archive.store;

import java.io.IOException;

/** The store no longer belongs to this volume: it was retired, or given to a volume that was restored from it. */
public final class StoreGivenAwayException extends IOException {
    private static final long serialVersionUID = 1L;

    StoreGivenAwayException(String location, long fsid) {
        super(
                fsid == 0
                        ? location + " was retired, and belongs to no volume"
                        : "%s belongs to the volume with fsid %016x now; 'scoutfs archive store accept' gives it back"
                                .formatted(location, fsid));
    }
}
