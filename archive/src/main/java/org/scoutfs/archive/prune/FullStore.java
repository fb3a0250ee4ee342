package org.scoutfs.archive.prune;

import java.io.IOException;
import java.util.List;
import org.scoutfs.archive.storage.ObjectStorage;
import org.scoutfs.archive.store.ArchiveStore;
import org.scoutfs.error.Counted;
import org.scoutfs.error.FsException;

/**
 * Frees space in a store that may be too full for a new state of the catalog.
 *
 * <p>The copy of a removed file is normally deleted only after a state without that file is published. A directory
 * store reserves room for that state, but a bucket with a quota cannot, and a directory without that reserve may be
 * completely full. The latest state would then keep the copies of all removed files forever. So if a store accepts no
 * more contents and no past is to be kept, these copies are deleted at once. A {@linkplain GivenUpObjects note} is
 * written before each deletion. Not thread-safe.
 */
final class FullStore {
    /**
     * The maximum number of objects that one run deletes although the latest or next state may need them, since each
     * needs a note in the store. This frees enough room for a state, after which the rest is pruned normally.
     */
    private static final int MAX_OBJECTS = 10_000;

    private final ArchiveStore store;
    private final FileNeeds files;
    private final Report report;
    private final Deletions deletions;
    private final boolean dryRun;
    private final Room assumed;
    private Mode mode;
    private int objects;

    private enum Mode {
        UNCHECKED,
        ON,
        OFF
    }

    FullStore(PruneContext run, FileNeeds files, Deletions deletions) {
        this.deletions = deletions;
        this.store = run.store();
        this.files = files;
        this.report = run.report();
        this.dryRun = run.options().dryRun();
        this.assumed = run.room();
        this.mode = run.options().keepStatesSeconds() == 0 ? Mode.UNCHECKED : Mode.OFF;
    }

    /**
     * Returns whether an object that would normally stay is to be deleted because the store is full, and if so notes
     * that in the store.
     *
     * @param inos the files whose copies in the object are needed
     */
    boolean givesUp(ObjectStorage.Info object, List<Long> inos) throws FsException, IOException {
        if (mode == Mode.OFF || objects == MAX_OBJECTS || !areRemoved(inos)) {
            return false;
        }
        if (mode == Mode.UNCHECKED) {
            // What prune has deleted so far may have made room, so the store is probed again.
            Room room = dryRun ? assumed : Room.probe(store);
            if (room == Room.NONE && !dryRun) {
                reportNoRoom();
            }
            mode = room == Room.EMPTY_OBJECTS ? Mode.ON : Mode.OFF;
        }
        if (mode == Mode.OFF || !dryRun && !note(object)) {
            return false;
        }
        objects++;
        deletions.giveUp(object);
        return true;
    }

    private boolean areRemoved(List<Long> inos) throws FsException {
        for (long ino : inos) {
            if (!files.isRemoved(ino)) {
                return false;
            }
        }
        return true;
    }

    private boolean note(ObjectStorage.Info object) throws IOException {
        try {
            store.givenUp().add(object.name());
            return true;
        } catch (IOException e) {
            store.checkPresent();
            mode = Mode.OFF;
            reportNoRoom();
            return false;
        }
    }

    private void reportNoRoom() {
        report.problem("copies of removed files stay, since the latest state of the catalog may refer to them and "
                + store.location()
                + " does not accept even an empty object; if it is full, give it a little more room or quota, and"
                + " prune again");
    }

    /**
     * Reports how many objects of removed files were deleted early because the store is full. Call it after the last
     * {@link #givesUp}.
     */
    void reportGivenUp() {
        if (objects > 0) {
            report.line("the store is full, so prune " + (dryRun ? "would give up " : "gave up ")
                    + Counted.of(objects, "object")
                    + " of removed files without waiting for the next state of the catalog; a restore from the"
                    + " present state lacks their contents");
        }
    }
}
