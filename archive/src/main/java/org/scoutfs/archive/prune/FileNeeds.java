package org.scoutfs.archive.prune;

import java.io.IOException;
import java.util.Arrays;
import java.util.List;
import org.jspecify.annotations.Nullable;
import org.scoutfs.archive.record.ArchiveRecord;
import org.scoutfs.archive.record.OfflineContents;
import org.scoutfs.archive.storage.ObjectException;
import org.scoutfs.archive.store.ArchiveStore;
import org.scoutfs.archive.store.CopyLocation;
import org.scoutfs.archive.volume.Volume;
import org.scoutfs.archive.volume.VolumeFile;
import org.scoutfs.cli.command.Failures;
import org.scoutfs.error.FsException;

/**
 * What the files of the volume need now. A record counts only in the file that it was written for, so each copy is
 * decided by one file. For copies that were listed before this was made. One thread.
 */
final class FileNeeds {
    /** For so long a repair may be about to record a second copy of the same version. */
    private static final long REPAIR_SECONDS = 3600;

    /** For so long a copy of an earlier version may become an interim copy. An empty file gets no later one. */
    private static final long INTERIM_SECONDS = 24 * 3600;

    private static final int GROUP = 1024;

    private final Volume volume;
    private final ArchiveStore store;
    private final MoveChains chains;
    private final Report report;
    private final long now;

    private long groupNumber = -1;
    private long[] group = new long[0];

    enum Verdict {
        NEEDED,
        /** The file is gone, or has another copy. */
        OBSOLETE,
        /** The file has never had this version: the copy is of another history. */
        FOREIGN
    }

    FileNeeds(Volume volume, ArchiveStore store, MoveChains chains, Report report, long now) {
        this.volume = volume;
        this.store = store;
        this.chains = chains;
        this.report = report;
        this.now = now;
    }

    Verdict decide(Copy copy) throws FsException, IOException {
        long ino = copy.ino();
        try {
            return exists(ino) ? open(copy) : Verdict.OBSOLETE;
        } catch (FsException e) {
            if (!volume.isAlive()) {
                throw e;
            }
            report.problem(volume.name(ino) + ": " + Failures.line(e) + "; its copies stay");
            return Verdict.NEEDED;
        }
    }

    /** Whether the volume is known to have no such inode any more. */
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

    /** Also without a name. */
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
            // a program may still read a file that has no name, and its records cannot be read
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
        // its record or its interim record may be about to be set
        boolean present = copy.version() == state.version() && state.size() > 0;
        boolean recordable = present || now - copy.object().modifiedSeconds() < INTERIM_SECONDS;
        if (recordable && !copy.isSupersededBy(record) && !copy.isSupersededBy(interim)) {
            return Verdict.NEEDED;
        }
        if (record != null && record.version() == copy.version()) {
            return mayReplace(copy, record) ? Verdict.NEEDED : Verdict.OBSOLETE;
        }
        // the offline blocks have no record here: another store's record, or an administrator, can lead to this copy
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
        if (packed == null) {
            return record.place().object().equals(copy.object().name());
        }
        CopyLocation.Part named = record.place().in();

        if (named == null || !record.object().equals(packed.name())) {
            return false;
        }
        // If the record does not lead to its contents, a list of moves is lost or damaged, and this may be the only
        // copy.
        return named.equals(packed.in())
                || named.isInPack()
                        && (chains.from(named).contains(packed.in())
                                || !chains.leadsTo(named, StateNeeds.digest(packed.name())));
    }

    /** Whether a repair may be about to put this copy in the place of a record's. Repairs write no packs. */
    private boolean mayReplace(Copy copy, ArchiveRecord record) throws IOException {
        long written = copy.object().modifiedSeconds();
        if (copy.packed() != null || now - written >= REPAIR_SECONDS) {
            return false;
        }
        try {
            return store.inspect(record.place()).modifiedSeconds() <= written;
        } catch (ObjectException e) {
            return true;
        }
    }
}
