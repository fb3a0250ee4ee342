package org.scoutfs.archive.store;

import java.io.IOException;

/** Raises the version of a store before something is written that older versions of ScoutFS would treat as damage. */
@FunctionalInterface
interface VersionRaiser {
    /** Tries to raise the store version. Returns whether the store now has at least that version. */
    boolean raiseTo(int version) throws IOException;
}
