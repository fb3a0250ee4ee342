package org.scoutfs.archive.past;

import java.io.IOException;
import java.util.Set;
import org.jspecify.annotations.Nullable;
import org.scoutfs.archive.catalog.RemovalIndex;
import org.scoutfs.catalog.CatalogEntries.Entry;
import org.scoutfs.error.FsException;
import org.scoutfs.format.DirentType;

/**
 * Says which parts of the latest state have lost no name, so that the search for deleted files skips them. This only
 * saves time: see the row "deleted" of {@code bench/run growth}. Not thread-safe.
 */
final class Unchanged {
    private final StateRow states;
    private final PresentFiles present;
    private @Nullable RemovalIndex index;

    /**
     * The inodes that have changed in the volume since the latest state, and all directories above them; null if they
     * are not known.
     */
    private @Nullable Set<Long> recent;

    Unchanged(StateRow states, PresentFiles present) {
        this.states = states;
        this.present = present;
    }

    /**
     * Whether an entry of the latest state still exists, and nothing was removed below it.
     *
     * @param first the index of the first state that is searched
     */
    boolean test(long directory, Entry entry, int first) throws FsException, IOException {
        if (index == null) {
            index = new RemovalIndex(states.lookup(states.last()));
            recent = present.changedSince(states.state(states.last()));
        }
        if (recent == null || recent.contains(entry.ino())) {
            return false;
        }
        if (entry.type() != DirentType.DIRECTORY.code()) {
            return !recent.contains(directory);
        }
        if (recent.contains(directory) && !present.exists(entry.ino())) {
            // It was removed since the latest state, with all that it had.
            recent.add(entry.ino());
            return false;
        }
        return !index.mayHaveLostBelow(entry.ino(), states.state(first));
    }
}
