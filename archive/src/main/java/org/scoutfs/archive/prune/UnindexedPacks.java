package org.scoutfs.archive.prune;

import java.io.IOException;
import java.util.Arrays;
import java.util.List;
import org.jspecify.annotations.Nullable;
import org.scoutfs.archive.catalog.LatestState;
import org.scoutfs.archive.catalog.SortedLines;
import org.scoutfs.archive.record.ArchiveRecord;
import org.scoutfs.archive.storage.ObjectStorage;
import org.scoutfs.archive.store.ArchiveStore;
import org.scoutfs.archive.store.CopyLocation;
import org.scoutfs.archive.volume.ChangeIndex;
import org.scoutfs.archive.volume.Volume;
import org.scoutfs.archive.volume.VolumeFile;
import org.scoutfs.error.FsException;

/**
 * Decides packs whose index cannot be read, by the records of all files: cold packs of earlier releases, and damaged
 * ones. The volume is read once, and only if no state needs such a pack. One thread.
 *
 * <p>The change index leaves out files that are being written, and the latest state those without a name. So the
 * records of both count, and no file may be without a name.
 */
final class UnindexedPacks implements AutoCloseable {
    /** By then all records that name a pack are set. */
    private static final long RECORDED_SECONDS = 3600;

    private static final int GROUP = 1024;

    private final Volume volume;
    private final ArchiveStore store;
    private final MoveChains chains;
    private final @Nullable LatestState latest;

    /** The names of the packs that records lead to, each with a space behind it. */
    private final SortedLines recorded;

    /** Null until the volume is read. */
    private SortedLines.@Nullable Cursor cursor;

    /** Why the records that were read may not be all; empty if they are. */
    private String incomplete = "";

    /** @param latest null if the present history has no state */
    UnindexedPacks(
            Volume volume, ArchiveStore store, MoveChains chains, @Nullable LatestState latest, long memoryBytes) {
        this.volume = volume;
        this.store = store;
        this.chains = chains;
        this.latest = latest;
        this.recorded = new SortedLines(memoryBytes);
    }

    /**
     * Is asked in the order of names.
     *
     * @param pack no state needs it
     * @return why it has to stay, as a phrase; empty if it may go
     */
    String whyKeep(ObjectStorage.Info pack) throws FsException, IOException {
        if (latest == null || pack.modifiedSeconds() + RECORDED_SECONDS > latest.readAfterSeconds()) {
            return "the catalog has no state yet that is late enough to show that no file needs it";
        }
        if (cursor == null) {
            findNameless(latest);
            readRecords();
            cursor = recorded.cursor();
        }
        return cursor.seek(pack.name() + " ") ? "a file needs it" : incomplete;
    }

    private void findNameless(LatestState state) throws FsException, IOException {
        long end = state.nextIno();
        for (long first = 0; Long.compareUnsigned(first, end) < 0 && incomplete.isEmpty(); first += GROUP) {
            for (long ino : volume.group(first)) {
                if (!state.exists(ino) && !volume.name(ino).startsWith("/")) {
                    incomplete = "inode " + Long.toUnsignedString(ino) + ", which has no name, may need it";
                }
            }
        }
    }

    private void readRecords() throws FsException, IOException {
        ChangeIndex index = new ChangeIndex(volume, ChangeIndex.START);
        for (List<Long> inos = index.nextInos(); !inos.isEmpty() && incomplete.isEmpty(); inos = index.nextInos()) {
            for (long ino : inos) {
                readRecords(ino);
            }
        }
    }

    private void readRecords(long ino) throws FsException, IOException {
        try (VolumeFile file = volume.open(ino, Volume.Access.READ)) {
            add(ArchiveRecord.of(ino, file, store));
            add(ArchiveRecord.interim(ino, file, store));
        } catch (FsException e) {
            if (!volume.isAlive()) {
                throw e;
            }
            if (!Volume.isGone(e) || Arrays.binarySearch(volume.group(ino), ino) >= 0) {
                incomplete = volume.name(ino) + ", which cannot be opened, may need it";
            }
        }
    }

    private void add(@Nullable ArchiveRecord record) throws IOException {
        CopyLocation.Part in = record == null ? null : record.place().in();
        if (in != null && in.isInPack()) {
            for (CopyLocation.Part part : chains.from(in)) {
                recorded.add(part.object() + " ");
            }
        }
    }

    @Override
    public void close() throws IOException {
        recorded.close();
    }
}
