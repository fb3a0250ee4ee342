package org.scoutfs.archive.verify;

import java.io.IOException;
import java.util.ArrayList;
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
import org.scoutfs.bulk.FileRequest;
import org.scoutfs.cli.command.Failures;
import org.scoutfs.cli.value.ByteSizes;
import org.scoutfs.error.Counted;
import org.scoutfs.error.Errno;
import org.scoutfs.error.FsException;
import org.scoutfs.error.Reason;
import org.scoutfs.host.HostClock;
import org.scoutfs.libc.NameText;

/** Counts the copies that were found sound, notes when, and gives records the sums that they lack. One thread. */
final class SoundCopies {
    /** Some 15 MiB. */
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

    /** @param stored bytes that are no holes */
    void read(CopyLocation place, long size, long stored) {
        copies++;
        sizeBytes += size;
        storedBytes += stored;
        note(place, new ReadTimes.Times(clock.wallTime().seconds(), 0));
    }

    /** A cold copy has the length and the checksum with which it was written. */
    void compared(CopyLocation place) {
        cold++;
        // Media in drives have one date each.
        if (!store.layout().needsDrives()) {
            note(place, new ReadTimes.Times(0, clock.wallTime().seconds()));
        }
    }

    private void note(CopyLocation place, ReadTimes.Times when) {
        if (notesTimes) {
            times.add(place, when);
            if (times.unwritten() >= MAX_UNWRITTEN) {
                writeTimes();
            }
        }
    }

    /** A read-only store can be verified. */
    void writeTimes() {
        try {
            times.write();
        } catch (IOException e) {
            notesTimes = false;
            log.problem("cannot note in " + store.location() + " when copies were read: " + Reason.of(e));
        }
    }

    /** Reports a sum that was given after the file was archived, if it is not that of the copy. */
    void compareGivenSum(@Nullable String attribute, ArchiveRecord record) {
        if (GivenSum.differs(attribute, record)) {
            wrongSums++;
            log.problem(volume.name(record.object().ino()) + ": "
                    + GivenSum.whyNot(GivenSum.of(attribute), record.sha256()));
        }
    }

    /** Not for a store that is only lent to the volume, nor on a volume that cannot be written. */
    boolean addsSums() {
        return addsSums;
    }

    /** Replaces the records of files that are still at the versions that these name. */
    void addSums(List<ArchiveRecord> records) throws FsException {
        for (int first = 0; addsSums && first < records.size(); first += RECORDED_TOGETHER) {
            List<ArchiveRecord> some = records.subList(first, Math.min(records.size(), first + RECORDED_TOGETHER));
            List<FileRequest.Item> items = new ArrayList<>();
            some.forEach(one ->
                    items.add(new FileRequest.Item(one.object().ino(), one.version(), NameText.encode(one.text()))));
            Set<Long> done = volume.setRecords(store.recordName(), items);
            for (ArchiveRecord record : some) {
                if (!done.contains(record.object().ino())) {
                    addSum(record);
                }
            }
        }
    }

    /** Unless the file has got another record meanwhile. A failure does not make the copy less sound. */
    void addSum(ArchiveRecord record) throws FsException {
        if (!addsSums) {
            return;
        }
        long ino = record.object().ino();
        try (VolumeFile file = volume.open(ino, Volume.Access.READ)) {
            if (record.withSums("", record.earlierSum()).equals(ArchiveRecord.of(ino, file, store))) {
                boolean _ = record.setIn(volume, file, store, record.version());
            }
        } catch (FsException e) {
            if (!volume.isAlive()) {
                throw e;
            }
            if (e.errno() == Errno.EROFS || e.errno() == Errno.ENOSPC) {
                addsSums = false;
                log.problem("cannot add the SHA-256 to files that lack it: " + Failures.line(e));
            } else if (!Volume.isGone(e)) {
                log.problem("cannot add the SHA-256 to " + volume.name(ino) + ": " + Failures.line(e));
            }
        }
    }

    /** @param bytes of a copy that is being read */
    void showProgress(long bytes) {
        log.progress("verified " + Counted.of(copies, "object") + ", " + ByteSizes.humanSpaced(sizeBytes + bytes));
    }

    VerifyRound.Counts counts(long damaged) {
        return new VerifyRound.Counts(copies, storedBytes, cold, damaged, wrongSums);
    }

    /** Of the files whose copies were read, with their holes. */
    long sizeBytes() {
        return sizeBytes;
    }
}
