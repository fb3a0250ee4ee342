package org.scoutfs.archive.verify;

import java.io.IOException;
import java.util.List;
import java.util.Set;
import org.jspecify.annotations.Nullable;
import org.scoutfs.archive.record.ArchiveRecord;
import org.scoutfs.archive.record.GivenSum;
import org.scoutfs.archive.record.Ownership;
import org.scoutfs.archive.report.AgentLog;
import org.scoutfs.archive.store.ArchiveStore;
import org.scoutfs.archive.store.CopyLocation;
import org.scoutfs.archive.store.ReadTimes;
import org.scoutfs.archive.store.VerifyRound;
import org.scoutfs.archive.volume.Volume;
import org.scoutfs.archive.volume.VolumeFile;
import org.scoutfs.bulk.RecordChange;
import org.scoutfs.common.command.Failures;
import org.scoutfs.common.value.ByteSizes;
import org.scoutfs.error.Counted;
import org.scoutfs.error.Errno;
import org.scoutfs.error.FsException;
import org.scoutfs.error.Reason;
import org.scoutfs.host.HostClock;

/**
 * Counts the copies that were found intact, records when they were verified, and adds missing checksums to their
 * records. Not thread-safe.
 */
final class SoundCopies {
    /** The number of verification times that are buffered before they are written; about 15 MiB of memory. */
    private static final int MAX_UNWRITTEN = 100_000;

    private static final int RECORDED_TOGETHER = 1024;

    private final Volume volume;
    private final ArchiveStore store;
    private final HostClock clock;
    private final AgentLog log;
    private final ReadTimes times;

    private boolean notesTimes;
    private boolean addsSums;
    private long copies;
    private long sizeBytes;
    private long storedBytes;
    private long cold;
    private long wrongSums;

    SoundCopies(Volume volume, ArchiveStore store, HostClock clock, AgentLog log) {
        this.volume = volume;
        this.store = store;
        this.clock = clock;
        this.log = log;
        this.times = new ReadTimes(store.storage());
        this.notesTimes = Ownership.isOwner(volume, store);
        this.addsSums = notesTimes;
    }

    /**
     * Counts a copy that was read and found intact.
     *
     * @param stored its size without holes
     */
    void countRead(CopyLocation location, long size, long stored) {
        copies++;
        sizeBytes += size;
        storedBytes += stored;
        note(location, new ReadTimes.Times(clock.wallTime().seconds(), 0));
    }

    /** Counts a copy that was not read, but still has the length and the checksum with which it was written. */
    void countCompared(CopyLocation location) {
        cold++;
        // A tape store keeps one date per cartridge instead of one per copy.
        if (!store.layout().needsDrives()) {
            note(location, new ReadTimes.Times(0, clock.wallTime().seconds()));
        }
    }

    private void note(CopyLocation location, ReadTimes.Times when) {
        if (notesTimes) {
            times.add(location, when);
            if (times.unwritten() >= MAX_UNWRITTEN) {
                writeTimes();
            }
        }
    }

    /** Writes the buffered verification times. A failure is only logged, so that a read-only store can be verified. */
    void writeTimes() {
        try {
            times.write();
        } catch (IOException e) {
            notesTimes = false;
            log.problem("cannot save the verification times in " + store.location() + ": " + Reason.of(e));
        }
    }

    /** Reports a checksum that a user gave after the file was archived, if it differs from that of the copy. */
    void compareGivenSum(@Nullable String attribute, ArchiveRecord record) {
        if (GivenSum.differs(attribute, record)) {
            wrongSums++;
            log.problem(volume.name(record.object().ino()) + ": "
                    + GivenSum.whyRejected(GivenSum.of(attribute), record.sha256()));
        }
    }

    /**
     * Returns whether missing checksums are added to records. False if the volume does not own the store, or cannot be
     * written.
     */
    boolean addsSums() {
        return addsSums;
    }

    /** Stores records with added checksums, in the files that still have these records without them. */
    void addSums(List<ArchiveRecord> records) throws FsException {
        for (int first = 0; addsSums && first < records.size(); first += RECORDED_TOGETHER) {
            List<ArchiveRecord> some = records.subList(first, Math.min(records.size(), first + RECORDED_TOGETHER));
            Set<Long> done =
                    volume.replaceRecords(some.stream().map(this::addition).toList());
            for (ArchiveRecord record : some) {
                if (!done.contains(record.object().ino())) {
                    addSum(record);
                }
            }
        }
    }

    /**
     * Stores a record with an added checksum, unless the file has got another record meanwhile. A failure is only
     * logged, since the copy is intact anyway.
     */
    void addSum(ArchiveRecord record) throws FsException {
        if (!addsSums) {
            return;
        }
        long ino = record.object().ino();
        try (VolumeFile file = volume.open(ino, Volume.Access.READ)) {
            boolean _ = file.replaceRecord(addition(record));
        } catch (FsException e) {
            if (!volume.isAlive()) {
                throw e;
            }
            if (e.errno() == Errno.EROFS || e.errno() == Errno.ENOSPC) {
                addsSums = false;
                log.problem("cannot add the SHA-256 to files that lack it: " + Failures.reason(e));
            } else if (!Volume.isGone(e)) {
                log.problem("cannot add the SHA-256 to " + volume.name(ino) + ": " + Failures.reason(e));
            }
        }
    }

    private RecordChange addition(ArchiveRecord withSum) {
        return withSum.replacing(withSum.withSums("", withSum.earlierSum()).text(), store, withSum.version());
    }

    /**
     * Shows the progress line.
     *
     * @param bytes how much of the current copy has been read
     */
    void showProgress(long bytes) {
        log.progress("verified " + Counted.of(copies, "object") + ", " + ByteSizes.humanSpaced(sizeBytes + bytes));
    }

    VerifyRound.Counts counts(long damaged) {
        return new VerifyRound.Counts(copies, storedBytes, cold, damaged, wrongSums);
    }

    /** Returns the total size, including holes, of the files whose copies were read. */
    long sizeBytes() {
        return sizeBytes;
    }
}
