package org.scoutfs.archive.prune;

import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import org.scoutfs.archive.storage.ObjectStorage;
import org.scoutfs.archive.store.ArchiveStore;
import org.scoutfs.error.FsException;
import org.scoutfs.error.Reason;

/** Deletes objects in batches, or in a dry run only reports them. One thread. */
final class Deletions {
    private static final int BATCH = 1000;

    /** After so many in a row, the store refuses all. */
    private static final int MAX_FAILURES = 10;

    private final ArchiveStore store;
    private final Report report;
    private final Guard guard;
    private final boolean dryRun;
    private final List<Entry> batch = new ArrayList<>();

    /** Runs between decisions and deletions, and throws if the decisions no longer hold. */
    @FunctionalInterface
    interface Guard {
        void check() throws FsException, IOException;
    }

    /**
     * An object to delete.
     *
     * @param objects copies of files that go with it
     * @param bytes that are freed
     * @param moved copies in it that another pack has now
     */
    record Entry(ObjectStorage.Info object, long objects, long bytes, long moved) {}

    Deletions(ArchiveStore store, Report report, Guard guard, boolean dryRun) {
        this.store = store;
        this.report = report;
        this.guard = guard;
        this.dryRun = dryRun;
    }

    /** An object with so many copies of files. */
    void add(ObjectStorage.Info object, long objects) throws FsException, IOException {
        add(new Entry(object, objects, object.bytes(), 0));
    }

    /** Control data, which is not reported. */
    void addUncounted(ObjectStorage.Info object) throws FsException, IOException {
        add(new Entry(object, 0, 0, 0));
    }

    void add(Entry entry) throws FsException, IOException {
        batch.add(entry);
        if (batch.size() >= BATCH) {
            flush();
        }
    }

    void flush() throws FsException, IOException {
        List<Entry> entries = List.copyOf(batch);
        batch.clear();
        if (!dryRun && !entries.isEmpty()) {
            check();
            if (store.reusesNames() || !tryDelete(entries)) {
                deleteEach(entries);
                return;
            }
        }
        entries.forEach(this::count);
    }

    /** Throws if the decisions so far no longer hold. */
    void check() throws FsException, IOException {
        guard.check();
    }

    private void count(Entry entry) {
        if (entry.objects + entry.moved > 0) {
            report.removed(entry);
        }
    }

    private boolean tryDelete(List<Entry> entries) throws IOException {
        try {
            store.storage()
                    .delete(entries.stream().map(entry -> entry.object.name()).toList());
            return true;
        } catch (IOException e) {
            store.checkPresent();
            return false;
        }
    }

    private void deleteEach(List<Entry> entries) throws IOException {
        int failures = 0;
        for (Entry entry : entries) {
            try {
                if (isRewritten(entry.object)) {
                    report.kept(entry.objects);
                } else {
                    store.storage().delete(List.of(entry.object.name()));
                    count(entry);
                }
                failures = 0;
            } catch (IOException e) {
                store.checkPresent();
                if (++failures == MAX_FAILURES) {
                    throw e;
                }
                report.problem("cannot remove " + report.where(entry.object.name()) + ": " + Reason.of(e));
            }
        }
    }

    /** A volume that went back may make the same contents at the same number and version again. */
    private boolean isRewritten(ObjectStorage.Info listed) throws IOException {
        ObjectStorage.Info now = store.reusesNames() ? store.storage().info(listed.name()) : null;
        return now != null && now.modifiedSeconds() != listed.modifiedSeconds();
    }
}
