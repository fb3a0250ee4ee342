package org.scoutfs.fuse;

/** What the kernel may keep (spec/fuse/coherence.md#cache-modes). */
public enum CacheMode {
    /** Nothing but pages of mapped files, which are taken back like all: a request for every other access. */
    NONE,
    /** Attributes and pages; names are looked up each time. */
    ATTRIBUTES,
    /** Names too, each for a moment: the kernel asks again by itself. */
    LEASED
}
