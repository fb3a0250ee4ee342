package org.scoutfs.archive.copy;

import java.io.IOException;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.SequencedMap;
import java.util.function.BooleanSupplier;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;
import org.scoutfs.archive.backend.DamagedObjectException;
import org.scoutfs.archive.backend.ObjectException;
import org.scoutfs.archive.backend.StoreLink;
import org.scoutfs.archive.copy.Result.Outcome;
import org.scoutfs.archive.space.OfflineFile;
import org.scoutfs.archive.space.Staging;
import org.scoutfs.archive.store.ArchiveStore;
import org.scoutfs.archive.store.BatchReader;
import org.scoutfs.archive.store.CopyAccess;
import org.scoutfs.archive.store.CopyReader;
import org.scoutfs.archive.store.PackWriter;
import org.scoutfs.archive.store.Read;
import org.scoutfs.archive.volume.Volume;
import org.scoutfs.archive.volume.VolumeFile;
import org.scoutfs.error.FsException;
import org.scoutfs.error.Reason;

/** Copies one file into an object of its own, or reads it for a pack. Thread-safe. */
final class ObjectCopies {
    /** The most memory that one copy reserves: it holds one part of the file and one part of an upload. */
    private static final long MAX_MEMORY_BYTES = 20L << 20;

    /**
     * Only files up to this size are used to measure the link, because the time of a larger file depends on how many of
     * its parts were in flight.
     */
    private static final long MAX_MEASURED_BYTES = 16L << 20;

    private final Staging staging;
    private final ArchiveStore store;
    private final Copier copier;
    private final FileResults files;
    private final BooleanSupplier stop;

    /**
     * The outcome of copying one file: either a result, or contents for a pack.
     *
     * @param small the file as it was read for a pack; if it is set, there is no result yet
     */
    record Step(@Nullable Result result, Packer.@Nullable Small small) {}

    ObjectCopies(Staging staging, ArchiveStore store, FileResults files) {
        this.staging = staging;
        this.store = store;
        this.stop = staging.context().stop();
        this.copier = new Copier(store, stop);
        this.files = files;
    }

    boolean isPacked(VolumeFile.State state) {
        return copier.isPacked(state);
    }

    /**
     * Reads the small released files of a group from other stores. It leaves those to {@link #copy} that have changed,
     * or whose copies are damaged, so that others have to be sought.
     */
    Map<Long, Step> readReleased(List<StoreWriter.Item> group) throws FsException, IOException {
        Map<Long, VolumeFile.State> states = new LinkedHashMap<>();
        group.stream()
                .filter(file -> file.elsewhere() && !file.avoidsDevice() && isPacked(file.state()))
                .forEach(file -> states.put(file.ino(), file.state()));
        Map<Long, Step> steps = new HashMap<>();
        if (states.isEmpty() || stop.getAsBoolean()) {
            return steps;
        }
        SequencedMap<Long, BatchReader.Item> items = new LinkedHashMap<>();
        staging.files().facts(List.copyOf(states.keySet()), (_, _) -> {}).stream()
                .map(staging::offline)
                .filter(OfflineFile::simple)
                .forEach(file -> items.put(file.ino(), staging.item(file)));
        try (BatchReader<Long, Read> reader = BatchReader.of(staging.stores(), CopyAccess.BACKGROUND, items)) {
            for (long ino : items.keySet()) {
                try (Read read = reader.take(ino)) {
                    Step step = step(ino, Objects.requireNonNull(states.get(ino)), read);
                    if (step != null) {
                        steps.put(ino, step);
                    }
                }
            }
        }
        return steps;
    }

    private @Nullable Step step(long ino, VolumeFile.State state, Read read) throws FsException, IOException {
        return switch (read) {
            case CopyReader source ->
                FileResults.isOf(source, state) ? new Step(null, small(ino, state, source)) : null;
            case Read.Failed(DamagedObjectException _) -> null;
            case Read.Failed(IOException why) ->
                new Step(files.withFile(ino, Volume.Access.READ, _ -> files.unavailable(ino, why)), null);
        };
    }

    private static Packer.Small small(long ino, VolumeFile.State state, CopyReader source) {
        return Packer.Small.of(ino, state, Objects.requireNonNull(source.whole()));
    }

    Step copy(StoreWriter.Item item) throws FsException, IOException {
        if (copier.isPacked(item.state())) {
            return copyNow(item);
        }
        long bytes = item.bytes();
        try (StoreLink.Slot slot = store.links().up().take(Math.min(2 * bytes, MAX_MEMORY_BYTES))) {
            Step step = copyNow(item);
            if (bytes <= MAX_MEASURED_BYTES && step.result != null && step.result.written() != null) {
                slot.moved(bytes);
            }
            return step;
        }
    }

    private Step copyNow(StoreWriter.Item item) throws FsException, IOException {
        if (stop.getAsBoolean()) {
            return new Step(Result.of(Outcome.STOPPED), null);
        }
        List<Packer.Small> read = new ArrayList<>();
        // Read the device, because the cache has the bytes of a write before the volume has them and their data
        // version.
        Result result = files.withFile(item.ino(), Volume.Access.READ_DEVICE, file -> copy(item, file, read::add));
        return result.outcome() == Outcome.IN_FLIGHT ? new Step(null, read.getFirst()) : new Step(result, null);
    }

    private Result copy(StoreWriter.Item item, VolumeFile file, Consumer<Packer.Small> pack)
            throws FsException, IOException {
        long ino = item.ino();
        VolumeFile.State state = file.state();
        boolean changed = state.version() != item.state().version();
        boolean offline = FileResults.isOffline(file, state);
        if (state.size() == 0 || changed && (item.unchanged() || offline)) {
            return files.interrupted();
        }
        if (offline && item.elsewhere() || item.avoidsDevice()) {
            return fromOtherStore(ino, file, state, pack);
        }
        if (offline) {
            Result unstaged = files.stageFirst(ino, file);
            if (unstaged != null) {
                return unstaged;
            }
            state = file.state();
            // A truncate to 0 does not wait for the staging, and an object without contents could not be read.
            if (state.size() == 0) {
                return files.interrupted();
            }
        }
        if (copier.isPacked(state)) {
            PackWriter.Encoded object = copier.encode(ino, file, state, item.unchanged());
            return object == null ? files.interrupted() : packed(new Packer.Small(ino, state, object), pack);
        }
        try {
            return written(ino, state, copier.copy(Copier.version(ino, state), file, item.unchanged(), item.given()));
        } catch (IOException e) {
            return refused(ino, state, e);
        }
    }

    private static Result packed(Packer.Small file, Consumer<Packer.Small> pack) {
        pack.accept(file);
        return Result.of(Outcome.IN_FLIGHT);
    }

    private Result written(long ino, VolumeFile.State state, Copier.@Nullable Copied copy) {
        return copy == null ? files.interrupted() : Result.written(ino, state, copy);
    }

    /** Copies a released file directly from another store. Staging it first would fill the data device. */
    private Result fromOtherStore(long ino, VolumeFile file, VolumeFile.State state, Consumer<Packer.Small> pack)
            throws FsException, IOException {
        CopyReader source;
        try {
            source = files.openElsewhere(ino, file, state);
        } catch (IOException e) {
            return files.unavailable(ino, e);
        }
        try (source) {
            return copier.isPacked(state)
                    ? packed(small(ino, state, source), pack)
                    : written(ino, state, copier.copy(ino, source, state.mtime(), state));
        } catch (Copier.SourceException e) {
            return files.unavailable(ino, e.why());
        } catch (IOException e) {
            return refused(ino, state, e);
        }
    }

    /**
     * Turns a store's failure at one large file into a failure of that file, because the store may still take other
     * files. It rethrows any other failure.
     */
    private Result refused(long ino, VolumeFile.State state, IOException why) throws IOException {
        if (why instanceof ObjectException || Copier.isSmall(state) || !store.acceptsSmallObject()) {
            throw why;
        }
        return files.failed(ino, "the store " + store.location() + " does not take it: " + Reason.of(why));
    }
}
