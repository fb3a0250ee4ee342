package org.scoutfs.archive.prune;

import java.io.IOException;
import java.util.Arrays;
import java.util.List;
import java.util.Set;
import org.jspecify.annotations.Nullable;
import org.scoutfs.archive.catalog.LatestState;
import org.scoutfs.archive.inventory.Inventory;
import org.scoutfs.archive.inventory.NeedReader;
import org.scoutfs.archive.pool.ArchiveContext;
import org.scoutfs.archive.pool.StoreSet;
import org.scoutfs.archive.record.ArchiveRecord;
import org.scoutfs.archive.record.OfflineContents;
import org.scoutfs.archive.storage.ObjectException;
import org.scoutfs.archive.storage.ObjectStorage;
import org.scoutfs.archive.store.ArchiveStore;
import org.scoutfs.archive.store.CopyLocation;
import org.scoutfs.archive.volume.Volume;
import org.scoutfs.archive.volume.VolumeFile;
import org.scoutfs.common.command.Failures;
import org.scoutfs.error.FsException;

/**
 * Asks the files of the volume about the copies that no kept state needs. Agents set records while prune runs, so each
 * file is read only when its copy is about to go. A record is valid only in the file that it was written for. Use it
 * only for copies that were listed before this instance was created. Not thread-safe.
 */
final class FileNeeds implements AutoCloseable {
    /** The most inode numbers that are searched. A restored volume skips trillions of them, which would take years. */
    private static final long MAX_INO = 1L << 32;

    private static final int GROUP = 1024;

    private final Volume volume;
    private final ArchiveStore store;
    private final PruneContext run;
    private final Survey survey;
    private final @Nullable LatestState latest;
    private final Report report;
    private final long now;

    /** The files whose copies in this store are noted as damaged. */
    private final Set<Long> damaged;

    private long groupNumber = -1;
    private long[] group = new long[0];

    /** What all files need. It is read only for a pack without an index. */
    private final Inventory ofAllFiles;

    private Inventory.@Nullable Cursor cursor;
    /** Why {@link #ofAllFiles} may lack files; empty if it is complete. */
    private String incomplete = "";

    enum Verdict {
        NEEDED,
        /** The file is gone, or has another copy. */
        OBSOLETE,
        /** The file has never had this data version, so the copy belongs to another history. */
        FOREIGN
    }

    /** @param latest the latest state; null if the current history has none */
    FileNeeds(PruneContext run, Survey survey, @Nullable LatestState latest) throws IOException {
        this.run = run;
        this.survey = survey;
        this.latest = latest;
        this.volume = run.volume();
        this.store = run.store();
        this.report = run.report();
        this.now = run.now();
        this.damaged = store.damage().inos();
        this.ofAllFiles = new Inventory(Inventory.BY_LOCATION, run.memoryBytes());
    }

    Verdict decide(Copy copy) throws FsException, IOException {
        long ino = copy.ino();
        try {
            return exists(ino) ? open(copy) : Verdict.OBSOLETE;
        } catch (FsException e) {
            if (!volume.isAlive()) {
                throw e;
            }
            report.problem(volume.name(ino) + ": " + Failures.reason(e) + "; its copies stay");
            return Verdict.NEEDED;
        }
    }

    /** Returns true if the inode is known to be gone from the volume; false if it exists or cannot be checked. */
    boolean isRemoved(long ino) throws FsException {
        try {
            return !exists(ino);
        } catch (FsException e) {
            if (!volume.isAlive()) {
                throw e;
            }
            return false;
        }
    }

    /** Returns whether an inode exists, even if it has no name any more. */
    private boolean exists(long ino) throws FsException {
        if (Long.divideUnsigned(ino, GROUP) != groupNumber) {
            group = volume.group(ino);
            groupNumber = Long.divideUnsigned(ino, GROUP);
        }
        return Arrays.binarySearch(group, ino) >= 0;
    }

    private Verdict open(Copy copy) throws FsException, IOException {
        try (VolumeFile file = volume.open(copy.ino(), Volume.Access.READ)) {
            return decide(copy, file);
        } catch (FsException e) {
            if (!Volume.isGone(e)) {
                throw e;
            }
            // A file without a name cannot be opened to read its records, but a program may still be reading it. So its
            // copies stay while its inode exists.
            groupNumber = -1;
            return exists(copy.ino()) ? Verdict.NEEDED : Verdict.OBSOLETE;
        }
    }

    private Verdict decide(Copy copy, VolumeFile file) throws FsException, IOException {
        long ino = copy.ino();
        ArchiveRecord record = ArchiveRecord.of(ino, file, store);
        ArchiveRecord interim = ArchiveRecord.interim(ino, file, store);
        if (isNamed(copy, record) || isNamed(copy, interim)) {
            return Verdict.NEEDED;
        }
        VolumeFile.State state = file.state();
        if (!state.regular() || Long.compareUnsigned(copy.version(), state.version()) > 0) {
            return Verdict.FOREIGN;
        }
        // The copy stays if an agent may be about to set a record or an interim record for it.
        boolean present = copy.version() == state.version() && state.size() > 0;
        boolean recordable = present || now - copy.object().modifiedSeconds() < Margins.INTERIM_SECONDS;
        if (recordable && !copy.isSupersededBy(record) && !copy.isSupersededBy(interim)) {
            return Verdict.NEEDED;
        }
        if (record != null && record.version() == copy.version()) {
            return mayReplace(copy, record) ? Verdict.NEEDED : Verdict.OBSOLETE;
        }
        // A copy of the released contents stays even without a record for this store, because another store's record or
        // an administrator can still lead to it.
        boolean released = state.offline() > 0
                && OfflineContents.of(ino, file, state, List.of(store)).version() == copy.version();
        return released ? Verdict.NEEDED : Verdict.OBSOLETE;
    }

    private boolean isNamed(Copy copy, @Nullable ArchiveRecord record) throws IOException {
        if (record == null) {
            return false;
        }
        if (copy.naming() != null) {
            return copy.naming().isNamedBy(record);
        }
        CopyLocation packed = copy.packed();
        return packed == null
                ? record.location().object().equals(copy.object().name())
                : survey.resolver().mayLeadTo(record, packed);
    }

    /**
     * Returns whether a repair may replace the recorded copy with this one: the recorded copy is missing or damaged, so
     * that this one may be the last, or a repair has just written this one.
     */
    private boolean mayReplace(Copy copy, ArchiveRecord record) throws IOException {
        long written = copy.object().modifiedSeconds();
        try {
            long recorded = store.inspect(record.location()).modifiedSeconds();
            return copy.packed() == null && now - written < Margins.REPAIR_SECONDS && recorded <= written
                    || damaged.contains(copy.ino());
        } catch (ObjectException e) {
            return true;
        }
    }

    /**
     * Returns why a pack without a readable index has to stay, as a phrase; empty if it may be deleted. These are
     * damaged packs, and cold packs without an object in {@code tables/}.
     *
     * @param pack a pack that no state needs; packs must come in the order of their names
     */
    String whyKeepUnindexed(ObjectStorage.Info pack) throws FsException, IOException {
        if (latest == null || pack.modifiedSeconds() + Margins.RECORDED_SECONDS > latest.readAfterSeconds()) {
            return "the catalog has no state yet that is recent enough to show that no file needs it";
        }
        if (cursor == null) {
            incomplete = findNameless(latest);
            if (incomplete.isEmpty()) {
                incomplete = readAllFiles();
            }
            cursor = ofAllFiles.cursor();
        }
        return cursor.needsObject(pack.name()) ? "a file needs it" : incomplete;
    }

    /** Neither the inventory nor a state has the files without a name. */
    private String findNameless(LatestState state) throws FsException, IOException {
        long end = state.nextIno();
        if (Long.compareUnsigned(end, MAX_INO) > 0) {
            return "the volume has too many inode numbers to search for files without a name, which may need it";
        }
        for (long first = 0; first < end; first += GROUP) {
            for (long ino : volume.group(first)) {
                if (!state.exists(ino) && !volume.name(ino).startsWith("/")) {
                    return "inode " + Long.toUnsignedString(ino) + ", which has no name, may need it";
                }
            }
        }
        return "";
    }

    private String readAllFiles() throws FsException, IOException {
        try {
            NeedReader.brief(survey.resolver(), run.host().clock(), ofAllFiles::add)
                    .readFiles(new ArchiveContext(volume, StoreSet.of(List.of(store), run.host()), report.log()));
        } catch (FsException e) {
            if (!volume.isAlive()) {
                throw e;
            }
            return "a file that cannot be read may need it (" + Failures.reason(e) + ")";
        }
        survey.resolver().locate(ofAllFiles, survey.contents(), survey.lists());
        return ofAllFiles.hasUnresolved() ? "it may hold the missing copy of a file" : "";
    }

    @Override
    public void close() throws IOException {
        ofAllFiles.close();
    }
}
