package org.scoutfs.archive.agent;

import java.io.IOException;
import java.util.Comparator;
import java.util.HashMap;
import java.util.HashSet;
import java.util.Map;
import java.util.Set;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;
import org.scoutfs.archive.hosts.ArchiveContext;
import org.scoutfs.archive.rules.FileStatus;
import org.scoutfs.archive.space.LastingCopies;
import org.scoutfs.archive.store.ArchiveRecord;
import org.scoutfs.archive.store.ArchiveStore;
import org.scoutfs.archive.store.DamageNotes;
import org.scoutfs.archive.store.MediumState;
import org.scoutfs.archive.store.Need;
import org.scoutfs.archive.store.StoreSet;
import org.scoutfs.archive.volume.Volume;
import org.scoutfs.archive.volume.VolumeFile;
import org.scoutfs.error.FsException;

/**
 * The known problems that may keep an agent from archiving, staging or releasing one file.
 *
 * @param down the ids of the stores that do not answer
 * @param damaged the ids of the stores that have a damage note for the file's copy, which need not have a mark
 * @param roomBytes the space on the data device that a stage request for the file may use
 * @param media the state of the medium that holds the copy, by store id; trusted media are left out
 * @param lacksKeyCopy whether the key of one of the file's stores has no second copy
 * @param shortage why the file has too few lasting copies for a release; null if it has enough
 */
public record Obstacles(
        Set<Long> down,
        Set<Long> damaged,
        long roomBytes,
        Map<Long, MediumState> media,
        boolean lacksKeyCopy,
        LastingCopies.@Nullable Shortage shortage) {
    private record OfStore(boolean damaged, MediumState medium) {}

    /**
     * Asks the stores and the volume what may keep a file from being archived, staged or released.
     *
     * @param isFailing selects stores that count as down without being asked, since asking could take minutes
     */
    public static Obstacles of(ArchiveContext context, FileStatus file, Predicate<ArchiveStore> isFailing)
            throws FsException {
        StoreSet stores = context.stores();
        Set<Long> down = new HashSet<>();
        Set<Long> damaged = new HashSet<>();
        Map<Long, MediumState> media = new HashMap<>();
        for (ArchiveStore store : stores.all()) {
            try {
                if (isFailing.test(store)) {
                    down.add(store.id());
                    continue;
                }
                OfStore found = stores.callBriefly(store, () -> ask(store, file));
                if (found.damaged) {
                    damaged.add(store.id());
                }
                media.put(store.id(), found.medium);
            } catch (IOException e) {
                down.add(store.id());
            }
        }
        stores.missing().forEach(store -> down.add(store.id()));
        media.values().removeIf(MediumState.TRUSTED::equals);
        Volume.Space space = context.volume().space();
        long leftFree = context.pressure().leftFreeByRequest(space, file.state().offline() * VolumeFile.BLOCK);
        LastingCopies.Shortage shortage = down.isEmpty() && file.isInAllStores()
                ? new LastingCopies(stores, stores.wanted(context.volume())).shortage(file)
                : null;
        return new Obstacles(
                down,
                damaged,
                space.freeBytes() - leftFree,
                media,
                file.wanted().stream().anyMatch(id -> stores.settings().key(id).lacksCopy()),
                shortage);
    }

    private static OfStore ask(ArchiveStore store, FileStatus file) throws IOException {
        store.check(Need.READ);
        ArchiveRecord record = ArchiveRecord.of(file.facts(), store);
        DamageNotes.Note note = record == null ? null : store.damage().get(file.ino());
        ArchiveRecord current = file.current(store);
        return new OfStore(
                record != null
                        && note != null
                        && note.place().equals(record.location().toString()),
                current == null ? MediumState.TRUSTED : store.layout().mediumState(current.location()));
    }

    /** Returns whether the file's copy in a store is known to be damaged or on a lost medium. */
    boolean isGone(long store) {
        return damaged.contains(store) || media.get(store) == MediumState.LOST;
    }

    /** Returns a phrase for the worst state among the media that hold the file's copies; empty if all are trusted. */
    String mediaText() {
        return switch (media.entrySet().stream()
                .filter(copy -> copy.getValue() == MediumState.LOST || !damaged.contains(copy.getKey()))
                .map(Map.Entry::getValue)
                .max(Comparator.naturalOrder())
                .orElse(MediumState.TRUSTED)) {
            case TRUSTED -> "";
            case SUSPECT -> "a copy is on a suspect cartridge";
            case DISABLED -> "a copy is on a disabled cartridge";
            case UNSEEN -> "a copy is on a cartridge that was not seen since the store was rebuilt";
            case LOST -> "a copy is on a lost cartridge";
        };
    }
}
