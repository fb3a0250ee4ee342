package org.scoutfs.archive.prune;

import java.io.IOException;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import org.scoutfs.archive.catalog.SortedLines;
import org.scoutfs.archive.gate.Gate;
import org.scoutfs.archive.storage.ObjectStorage;
import org.scoutfs.archive.store.ArchiveStore;
import org.scoutfs.error.FsException;
import org.scoutfs.error.Reason;

/** Deletes objects in batches through the {@link Gate}, or in a dry run only reports them. Not thread-safe. */
final class Deletions {
    private static final int BATCH = 1000;

    /** The number of failed deletions in a row after which the store is assumed to refuse all of them. */
    private static final int MAX_FAILURES = 10;

    private final ArchiveStore store;
    private final Report report;
    private final Gate gate;
    private final Guard guard;
    private final SortedLines deleted;
    private final boolean dryRun;
    private final List<Entry> batch = new ArrayList<>();
    private final Set<String> givenUp = new HashSet<>();

    /**
     * A check that runs just before objects are deleted. It throws if the decisions to delete them are no longer valid.
     */
    @FunctionalInterface
    interface Guard {
        void check() throws FsException, IOException;
    }

    /**
     * An object to delete.
     *
     * @param objects the number of file copies that are deleted with it
     * @param bytes the number of bytes that are freed
     * @param moved the number of copies in it that were moved to another pack
     */
    record Entry(ObjectStorage.Info object, long objects, long bytes, long moved) {}

    /** @param deleted receives the names of deleted contents, as {@link Survey} has them */
    Deletions(ArchiveStore store, Gate gate, Report report, Guard guard, boolean dryRun, SortedLines deleted) {
        this.deleted = deleted;
        this.gate = gate;
        this.store = store;
        this.report = report;
        this.guard = guard;
        this.dryRun = dryRun;
    }

    /**
     * Queues an object for deletion.
     *
     * @param objects the number of file copies in it
     */
    void add(ObjectStorage.Info object, long objects) throws FsException, IOException {
        add(new Entry(object, objects, object.bytes(), 0));
    }

    /** Queues control data or a leftover for deletion. It does not appear in the report. */
    void addUncounted(ObjectStorage.Info object) throws FsException, IOException {
        add(new Entry(object, 0, 0, 0));
    }

    /** Says that a full store gives up the next object to be queued, although a state may need it. */
    void giveUp(ObjectStorage.Info object) {
        givenUp.add(object.name());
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
            // The gate may take long, and would disagree with decisions that are no longer valid. So the guard runs
            // before and after it.
            check();
            entries = admitted(entries);
            check();
            if (store.reusesNames() || !tryDelete(entries)) {
                deleteEach(entries);
                return;
            }
        }
        for (Entry entry : entries) {
            count(entry);
        }
    }

    /** Throws if prune's decisions to delete objects are no longer valid, for example because an agent has started. */
    void check() throws FsException, IOException {
        guard.check();
    }

    private List<Entry> admitted(List<Entry> entries) throws FsException, IOException {
        Set<String> passed = gate.examine(entries.stream().map(Entry::object).toList(), givenUp);
        entries.stream()
                .filter(entry -> !passed.contains(entry.object.name()))
                .forEach(entry -> report.kept(entry.objects));
        return entries.stream()
                .filter(entry -> passed.contains(entry.object.name()))
                .toList();
    }

    private void count(Entry entry) throws IOException {
        if (ObjectStorage.isContents(entry.object.name())) {
            deleted.add(entry.object.name() + " ");
        }
        if (entry.objects + entry.moved > 0) {
            report.removed(entry);
        }
    }

    private boolean tryDelete(List<Entry> entries) throws IOException {
        try {
            gate.delete(entries.stream().map(entry -> entry.object.name()).toList());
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
                    gate.delete(List.of(entry.object.name()));
                    count(entry);
                }
                failures = 0;
            } catch (IOException e) {
                store.checkPresent();
                if (++failures == MAX_FAILURES) {
                    throw e;
                }
                report.problem("cannot remove " + report.fullName(entry.object.name()) + ": " + Reason.of(e));
            }
        }
    }

    /**
     * Returns whether an object was written again since it was listed. A volume that went back to an earlier state may
     * produce the same contents, inode number and data version, and so the same object name.
     */
    private boolean isRewritten(ObjectStorage.Info listed) throws IOException {
        ObjectStorage.Info now = store.reusesNames() ? store.storage().info(listed.name()) : null;
        return now != null && now.modifiedSeconds() != listed.modifiedSeconds();
    }
}
