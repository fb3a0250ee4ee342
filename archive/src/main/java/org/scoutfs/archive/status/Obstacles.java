package org.scoutfs.archive.status;

import java.io.IOException;
import java.util.Comparator;
import java.util.HashMap;
import java.util.HashSet;
import java.util.Map;
import java.util.Set;
import java.util.function.Predicate;
import org.scoutfs.archive.files.FileStatus;
import org.scoutfs.archive.record.ArchiveRecord;
import org.scoutfs.archive.store.ArchiveStore;
import org.scoutfs.archive.store.DamageNotes;
import org.scoutfs.archive.store.MediumState;
import org.scoutfs.archive.stores.StoreSet;
import org.scoutfs.archive.volume.Volume;
import org.scoutfs.error.FsException;

/**
 * What an agent knows to be in the way of one file.
 *
 * @param down ids of the stores that do not answer
 * @param damaged ids of the stores that have a note of damage for the copy; earlier releases set no mark in the file
 * @param roomBytes what may still be staged
 * @param media by the id of a store, the state of the medium with its copy, unless that is trusted
 */
public record Obstacles(Set<Long> down, Set<Long> damaged, long roomBytes, Map<Long, MediumState> media) {
    private record OfStore(boolean damaged, MediumState medium) {}

    public Obstacles(Set<Long> down, Set<Long> damaged, long roomBytes) {
        this(down, damaged, roomBytes, Map.of());
    }

    /** @param isFailing such stores are not asked: that could take minutes */
    public static Obstacles of(Volume volume, FileStatus file, StoreSet stores, Predicate<ArchiveStore> isFailing)
            throws FsException {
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
        Volume.Space space = volume.space();
        return new Obstacles(down, damaged, space.freeBytes() - space.reserveBytes(), media);
    }

    private static OfStore ask(ArchiveStore store, FileStatus file) throws IOException {
        store.checkPresent();
        ArchiveRecord record = ArchiveRecord.of(file.facts(), store);
        DamageNotes.Note note = record == null ? null : store.damage().get(file.ino());
        ArchiveRecord current = file.current(store);
        return new OfStore(
                record != null
                        && note != null
                        && note.place().equals(record.place().toString()),
                current == null ? MediumState.TRUSTED : store.layout().mediumState(current.place()));
    }

    /** Whether the copy in a store is known to be of no use. */
    boolean isGone(long store) {
        return damaged.contains(store) || media.get(store) == MediumState.LOST;
    }

    /** Returns the worst that is known of the media with copies, as a phrase; empty if they are trusted. */
    String mediaText() {
        return switch (media.entrySet().stream()
                .filter(copy -> copy.getValue() == MediumState.LOST || !damaged.contains(copy.getKey()))
                .map(Map.Entry::getValue)
                .max(Comparator.naturalOrder())
                .orElse(MediumState.TRUSTED)) {
            case TRUSTED -> "";
            case SUSPECT -> "a copy is on a suspect cartridge";
            case UNSEEN -> "a copy is on a cartridge that was not seen since the store was rebuilt";
            case LOST -> "a copy is on a lost cartridge";
        };
    }
}
