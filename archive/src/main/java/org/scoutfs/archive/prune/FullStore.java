package org.scoutfs.archive.prune;

import java.io.IOException;
import java.util.List;
import org.scoutfs.archive.storage.ObjectStorage;
import org.scoutfs.archive.store.ArchiveStore;
import org.scoutfs.error.Counted;
import org.scoutfs.error.FsException;

/**
 * Makes room in a store in which no new state of the catalog may fit.
 *
 * <p>The copy of a removed file normally goes after a state without that file. A directory keeps room for that state,
 * but a bucket with a quota cannot, and an earlier release may have filled a directory. Then the latest state would
 * keep the copies of all removed files for ever. So if a store takes no more contents and no past is to be kept, they
 * are given up at once, each after a {@linkplain GivenUpObjects note} that says so. One thread.
 */
final class FullStore {
    /** Each costs a note. So many make room for a state, after which the others go in the usual way. */
    private static final int MAX_OBJECTS = 10_000;
    /**
     * A store that fails now and then is not full. A full one refuses contents each time, and takes an empty object.
     */
    private static final int PROBES = 8;

    private final ArchiveStore store;
    private final FileNeeds files;
    private final Report report;
    private final boolean dryRun;
    private Mode mode;
    private int objects;

    private enum Mode {
        UNCHECKED,
        ON,
        OFF
    }

    FullStore(ArchiveStore store, FileNeeds files, Report report, PruneOptions options) {
        this.store = store;
        this.files = files;
        this.report = report;
        this.dryRun = options.dryRun();
        this.mode = options.keepStatesSeconds() == 0 ? Mode.UNCHECKED : Mode.OFF;
    }

    /**
     * Decides an object that would stay, and notes it if it is to go.
     *
     * @param inos the files whose copies in it are needed
     */
    boolean givesUp(ObjectStorage.Info object, List<Long> inos) throws FsException, IOException {
        if (mode == Mode.OFF || objects == MAX_OBJECTS || !areRemoved(inos)) {
            return false;
        }
        if (mode == Mode.UNCHECKED) {
            // A dry run writes no probe.
            mode = (dryRun ? store.isFull() : isFull()) ? Mode.ON : Mode.OFF;
        }
        if (mode == Mode.OFF || !dryRun && !note(object)) {
            return false;
        }
        objects++;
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

    private boolean isFull() throws IOException {
        for (int i = 0; i < PROBES; i++) {
            if (store.takesObjects()) {
                return false;
            }
            if (store.clockSeconds().isEmpty()) {
                reportNoRoom();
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
        report.problem("copies of removed files stay, since the latest state of the catalog may name them and "
                + store.location()
                + " takes not even an empty object; if it is full, give it a little more room or quota, and"
                + " prune again");
    }

    /** Is called after the last decision. */
    void reportGivenUp() {
        if (objects > 0) {
            report.line("the store is full, so prune " + (dryRun ? "would give up " : "gave up ")
                    + Counted.of(objects, "object")
                    + " of removed files without waiting for the next state of the catalog; a restore from the"
                    + " present state lacks their contents");
        }
    }
}
