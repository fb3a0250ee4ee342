package org.scoutfs.archive.verify;

import java.io.IOException;
import java.lang.foreign.Arena;
import java.lang.foreign.MemorySegment;
import java.util.List;
import org.jspecify.annotations.Nullable;
import org.scoutfs.archive.record.ArchiveRecord;
import org.scoutfs.archive.report.AgentLog;
import org.scoutfs.archive.stage.Sources;
import org.scoutfs.archive.store.ArchiveStore;
import org.scoutfs.archive.store.DamagedObjectException;
import org.scoutfs.archive.store.StoredObject;
import org.scoutfs.archive.volume.Volume;
import org.scoutfs.archive.volume.VolumeFile;
import org.scoutfs.common.ByteSizes;
import org.scoutfs.common.Failures;
import org.scoutfs.error.Counted;
import org.scoutfs.error.Errno;
import org.scoutfs.error.FsException;
import org.scoutfs.vfs.ArchiveQueries.SeqEntry;

/** Reads back what the records of files name and compares checksums. One thread. */
public final class Verifier {
    private static final int BATCH = 1024;

    private final Volume volume;
    private final ArchiveStore store;
    private final AgentLog log;
    private final @Nullable Mender mender;

    private long verified;
    private long bytes;
    private long unarchived;
    private long damaged;
    private long mended;

    /** @param mender null if what is damaged is to stay so */
    public Verifier(Volume volume, ArchiveStore store, AgentLog log, @Nullable Mender mender) {
        this.volume = volume;
        this.store = store;
        this.log = log;
        this.mender = mender;
    }

    /** All files of the volume, in the order of their changes. */
    public void verifyAll() throws FsException, IOException {
        List<SeqEntry> batch = volume.changed(new SeqEntry(0, 0), BATCH);
        while (!batch.isEmpty()) {
            for (SeqEntry entry : batch) {
                verify(entry.ino());
            }
            SeqEntry last = batch.getLast();
            batch = volume.changed(new SeqEntry(last.seq(), last.ino() + 1), BATCH);
        }
    }

    /** What a file would come back from; of a file that is online and has changed since, what its record names. */
    public void verify(long ino) throws FsException, IOException {
        // what is made anew is copied as the archiver does it
        try (VolumeFile file = volume.open(ino, Volume.Access.READ_DEVICE)) {
            VolumeFile.State state = file.state();
            if (!state.regular() || state.size() == 0) {
                return;
            }
            ArchiveRecord record = ArchiveRecord.of(ino, file, store);
            if (state.offline() == 0 && (record == null || !record.covers(state))) {
                unarchived++;
                return;
            }
            try (StoredObject object = Sources.open(ino, file, state, store);
                    Arena arena = Arena.ofConfined()) {
                read(object, arena.allocate(ArchiveStore.PART_BYTES));
            } catch (DamagedObjectException e) {
                damaged(ino, file, state, e);
            }
        } catch (FsException e) {
            if (e.errno() != Errno.ESTALE && e.errno() != Errno.ENOENT) {
                throw new FsException(
                        e.errno(), "cannot look at " + volume.name(ino) + ": " + Failures.text(e.errno()), e);
            }
        }
    }

    private void damaged(long ino, VolumeFile file, VolumeFile.State state, DamagedObjectException why)
            throws IOException, FsException {
        String problem = volume.name(ino) + ": " + why.getMessage();
        if (mender != null) {
            try {
                mender.mend(ino, file, state, store);
                mended++;
                log.plain(problem + "; made anew");
                return;
            } catch (DamagedObjectException e) {
                problem += "; not made anew: " + e.getMessage();
            }
        }
        damaged++;
        log.problem(problem);
    }

    private void read(StoredObject object, MemorySegment buffer) throws IOException {
        long done = 0;
        for (long part = object.nextStored(0); part < object.endPart(); part = object.nextStored(part + 1)) {
            long end = part * ArchiveStore.PART_BYTES
                    + object.readPart(part, buffer).byteSize();
            bytes += end - done;
            done = end;
            log.progress("verified " + Counted.of(verified, "object") + ", " + ByteSizes.humanSpaced(bytes));
        }
        bytes += object.size() - done;
        verified++;
    }

    public long damaged() {
        return damaged;
    }

    public String summary() {
        return "verified " + verified + " objects, " + bytes + " bytes; damaged or missing " + damaged
                + "; not archived at their present version " + unarchived
                + (mender == null ? "" : "; made anew " + mended);
    }
}
