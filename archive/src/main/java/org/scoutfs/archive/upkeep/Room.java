package org.scoutfs.archive.upkeep;

import java.io.IOException;
import org.scoutfs.archive.store.ArchiveStore;
import org.scoutfs.archive.store.PackWriter;
import org.scoutfs.common.value.ByteSizes;

/** What a store still takes. A store that takes no contents is full. */
enum Room {
    CONTENTS,
    EMPTY_OBJECTS,
    NONE;

    /**
     * The number of test writes that must all fail before the store counts as full. A full store refuses contents every
     * time; a store that fails now and then is not full.
     */
    private static final int PROBES = 8;

    /** Finds out by test writes what a store takes. */
    static Room probe(ArchiveStore store) throws IOException {
        for (int i = 0; i < PROBES; i++) {
            if (store.acceptsSmallObject()) {
                return CONTENTS;
            }
            if (store.clockSeconds().isEmpty()) {
                return NONE;
            }
        }
        return EMPTY_OBJECTS;
    }

    /**
     * Returns why deleting some bytes may give a full store no room, as words that complete "deleting them ..."; empty
     * if it gives room.
     */
    String whyNotMadeBy(long bytes, ArchiveStore store) throws IOException {
        String kept = store.storage().whyDeleteFreesNothing();
        if (!kept.isEmpty()) {
            return "would free nothing: " + kept;
        }
        if (bytes < PackWriter.FILE_BYTES) {
            return "would free only " + ByteSizes.humanSpaced(bytes) + " of contents";
        }
        if (this == NONE && store.storage().isRemote()) {
            return "would free " + ByteSizes.humanSpaced(bytes) + ", which may not be enough: it refuses even empty"
                    + " objects, does not tell how far it is over its quota, and has to keep the removed files that"
                    + " its latest state still has";
        }
        return "";
    }
}
