package org.scoutfs.archive.store;

import java.io.IOException;

/** Raises the version of a store before it gets something that earlier releases would take for damage. */
@FunctionalInterface
interface VersionRaiser {
    /** Returns whether the store has that version, or a later one, now. */
    boolean raiseTo(int version) throws IOException;
}
