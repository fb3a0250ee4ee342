package org.scoutfs.archive.store;

/** How far the medium with a copy can be relied on. The worst state comes last. */
public enum MediumState {
    TRUSTED,
    /** It has had read errors. */
    SUSPECT,
    /** It was not read since the store was rebuilt. */
    UNSEEN,
    LOST
}
