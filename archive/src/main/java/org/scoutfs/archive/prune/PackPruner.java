package org.scoutfs.archive.prune;

import java.io.IOException;
import java.lang.foreign.Arena;
import java.lang.foreign.MemorySegment;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Objects;
import org.jspecify.annotations.Nullable;
import org.scoutfs.archive.record.ArchiveRecord;
import org.scoutfs.archive.record.OfflineContents;
import org.scoutfs.archive.report.AgentLog;
import org.scoutfs.archive.storage.ObjectStorage;
import org.scoutfs.archive.store.ArchiveStore;
import org.scoutfs.archive.store.DamagedObjectException;
import org.scoutfs.archive.store.FileVersion;
import org.scoutfs.archive.store.LargeName;
import org.scoutfs.archive.store.PackIndex;
import org.scoutfs.archive.store.PackWriter;
import org.scoutfs.archive.store.Place;
import org.scoutfs.archive.store.StoredObject;
import org.scoutfs.archive.volume.Volume;
import org.scoutfs.archive.volume.VolumeFile;
import org.scoutfs.error.FsException;
import org.scoutfs.format.Timespec;
import org.scoutfs.host.HostClock;

/**
 * Removes from a packed store what no file can come back from, now or in a state of the catalog that is kept. Packs
 * that are mostly dead, and small ones if there are many, are written anew: what lives in them goes into a new pack,
 * then the records of its files, and the next prune removes the old pack. So an agent that has read a record before
 * finds its object there still. What is young stays: its record may be about to be written. One thread.
 */
public final class PackPruner extends Pruning {
    /** So many small packs become one. Fewer stay, or each prune would write the same files again. */
    static final int SMALL_PACKS = 16;

    private long moved;
    private @Nullable PackWriter pack;
    private final List<Moved> moves = new ArrayList<>();

    /** What lives in small packs that are still to be written anew, or stay. */
    private final List<List<Place>> small = new ArrayList<>();

    /** An object that is also in the new pack. */
    private record Moved(Place from, Place to) {}

    /** @param history what states of the catalog need */
    public PackPruner(
            Volume volume,
            ArchiveStore store,
            HostClock clock,
            AgentLog log,
            KeptObjects history,
            long minAgeSeconds,
            boolean dryRun) {
        super(volume, store, clock, log, history, minAgeSeconds, dryRun);
    }

    @Override
    public void prune() throws FsException, IOException {
        try {
            for (ObjectStorage.Info pack : old(PackWriter.PREFIX)) {
                prunePack(pack);
                progress();
            }
            finishPack();
        } finally {
            closePack();
        }
        for (ObjectStorage.Info large : old(LargeName.PREFIX)) {
            pruneLarge(large);
            progress();
        }
    }

    private List<ObjectStorage.Info> old(String prefix) throws IOException {
        long before = clock.wallTime().seconds() - minAgeSeconds;
        List<ObjectStorage.Info> old = new ArrayList<>();
        store.storage().forEach(prefix, object -> object.modifiedSeconds() > before || old.add(object));
        return old;
    }

    private void prunePack(ObjectStorage.Info info) throws FsException, IOException {
        List<Place> objects;
        try {
            objects = PackIndex.read(store.storage(), info);
        } catch (DamagedObjectException e) {
            log.problem(e.getMessage() + "; it is left as it is");
            return;
        }
        List<Place> living = new ArrayList<>();
        long bytes = 0;
        long livingBytes = 0;
        boolean past = false;
        for (Place object : objects) {
            Place.Part part = Objects.requireNonNull(object.in());
            bytes += part.bytes();
            if (isRecorded(object.name().ino(), object.name().version(), part)) {
                living.add(object);
                livingBytes += part.bytes();
            } else {
                past |= history.contains(object.name().ino(), object.name().version());
            }
        }
        kept += living.size();
        if (living.isEmpty() && !past) {
            remove(info, objects.size());
        } else if (!past && !dryRun) {
            if (livingBytes < bytes / 2) {
                move(living);
            } else if (bytes < PackWriter.FULL_BYTES / 2) {
                small.add(living);
            }
            if (small.size() == SMALL_PACKS) {
                for (List<Place> one : small) {
                    move(one);
                }
                small.clear();
            }
        }
    }

    private void move(List<Place> objects) throws FsException, IOException {
        for (Place object : objects) {
            move(object);
        }
    }

    private void pruneLarge(ObjectStorage.Info object) throws FsException, IOException {
        LargeName name = LargeName.parse(object.name());
        Place.Part part = new Place.Part(object.name(), 0, object.bytes());
        if (name == null
                || isRecorded(name.ino(), name.version(), part)
                || history.contains(name.ino(), name.version())) {
            kept++;
        } else {
            remove(object, 1);
        }
    }

    /** Whether a file comes back from an object: its record names it, or an older record was written over that one. */
    private boolean isRecorded(long ino, long version, Place.Part part) throws FsException {
        if (Arrays.binarySearch(volume.group(ino), ino) < 0) {
            return false;
        }
        try (VolumeFile file = volume.open(ino, Volume.Access.READ)) {
            ArchiveRecord record = ArchiveRecord.of(ino, file, store);
            VolumeFile.State state = file.state();
            long needed = state.offline() == 0
                    ? state.version()
                    : OfflineContents.of(ino, file, state, List.of(store)).version();
            boolean covered = record != null && record.object().version() == needed;
            return record != null && part.equals(record.place().in()) || !covered && version == needed;
        } catch (FsException e) {
            if (Volume.isGone(e)) {
                // it has no name, and may get one
                return true;
            }
            throw e;
        }
    }

    private void remove(ObjectStorage.Info object, int objects) throws IOException {
        removed(objects, object.bytes());
        if (dryRun) {
            log.plain("would remove " + store.location() + "/" + object.name());
        } else {
            store.storage().delete(List.of(object.name()));
        }
    }

    private void move(Place object) throws FsException, IOException {
        PackWriter.Encoded copy;
        try (StoredObject stored = store.open(object);
                Arena arena = Arena.ofConfined()) {
            MemorySegment contents = stored.readPart(0, arena.allocate(ArchiveStore.PART_BYTES));
            copy = PackWriter.encode(
                    new FileVersion(object.name().ino(), object.name().version(), stored.size(), 0, Timespec.ZERO),
                    contents);
        } catch (DamagedObjectException e) {
            log.problem(volume.name(object.name().ino()) + ": " + e.getMessage());
            return;
        }
        PackWriter open = pack;
        if (open == null) {
            open = store.newPack(clock.wallTime().seconds());
            pack = open;
        }
        moves.add(new Moved(object, open.add(copy)));
        if (open.isFull()) {
            finishPack();
        }
    }

    private void finishPack() throws FsException, IOException {
        PackWriter open = pack;
        if (open == null) {
            return;
        }
        open.finish();
        for (Moved one : moves) {
            record(one);
        }
        moved += moves.size();
        volume.sync();
        closePack();
    }

    private void closePack() throws IOException {
        PackWriter open = pack;
        pack = null;
        moves.clear();
        if (open != null) {
            open.close();
        }
    }

    private void record(Moved one) throws FsException {
        long ino = one.from().name().ino();
        try (VolumeFile file = volume.open(ino, Volume.Access.READ)) {
            ArchiveRecord record = ArchiveRecord.of(ino, file, store);
            if (record != null && record.place().equals(one.from())) {
                file.setRecord(store.recordName(), record.at(one.to()).text());
            }
        } catch (FsException e) {
            if (!Volume.isGone(e)) {
                throw e;
            }
        }
    }

    @Override
    public String summary() {
        return super.summary() + (moved == 0 ? "" : "; moved " + moved + " into fuller packs");
    }
}
