package org.scoutfs.archive.status;

import java.io.IOException;
import java.util.Comparator;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.function.Predicate;
import org.scoutfs.archive.record.ArchiveRecord;
import org.scoutfs.archive.store.ArchiveStore;
import org.scoutfs.archive.store.DamageNotes;
import org.scoutfs.archive.store.TapeObject;
import org.scoutfs.archive.tape.cartridges.CartridgeRecord.State;
import org.scoutfs.archive.tape.cartridges.TapeData;
import org.scoutfs.archive.volume.Volume;
import org.scoutfs.bulk.FileFacts;
import org.scoutfs.error.FsException;
import org.scoutfs.tape.cartridge.Address;

/**
 * What an agent knows to be in the way of one file.
 *
 * @param down ids of the stores that do not answer
 * @param damaged ids of the stores whose copy of the file was found damaged
 * @param roomBytes what may still be staged
 * @param cartridges by the id of a tape store, the worst state of the cartridges with its copy, unless they are trusted
 */
public record Obstacles(Set<Long> down, Set<Long> damaged, long roomBytes, Map<Long, State> cartridges) {
    public Obstacles(Set<Long> down, Set<Long> damaged, long roomBytes) {
        this(down, damaged, roomBytes, Map.of());
    }

    /** @param isDown stores that are known to be down are not asked: that could take minutes */
    public static Obstacles of(Volume volume, FileFacts file, List<ArchiveStore> stores, Predicate<ArchiveStore> isDown)
            throws FsException {
        Set<Long> down = new HashSet<>();
        Set<Long> damaged = new HashSet<>();
        Map<Long, State> cartridges = new HashMap<>();
        for (ArchiveStore store : stores) {
            try {
                if (isDown.test(store)) {
                    down.add(store.id());
                    continue;
                }
                store.checkPresent();
                ArchiveRecord record = ArchiveRecord.of(file, store);
                DamageNotes.Note note = record == null ? null : store.damage().get(file.ino());
                if (record != null
                        && note != null
                        && note.place().equals(record.place().toString())) {
                    damaged.add(store.id());
                }
                Address origin = record != null && ArchiveRecord.copies(file).contains(record)
                        ? TapeObject.origin(record.place())
                        : null;
                if (origin != null) {
                    // not what this agent remembers: another host may have changed it
                    cartridges.put(store.id(), new TapeData(store.storage(), store.id()).stateOf(origin));
                }
            } catch (IOException e) {
                down.add(store.id());
            }
        }
        cartridges.values().removeIf(State::isTrusted);
        Volume.Space space = volume.space();
        return new Obstacles(down, damaged, space.freeBytes() - space.reserveBytes(), cartridges);
    }

    /** Whether the copy in a store is known to be of no use. */
    boolean isGone(long store) {
        return damaged.contains(store) || cartridges.get(store) == State.LOST;
    }

    /** The worst that is known of the cartridges with copies, as a phrase; empty if they are trusted. */
    String cartridgeText() {
        return switch (cartridges.entrySet().stream()
                .filter(copy -> copy.getValue() == State.LOST || !damaged.contains(copy.getKey()))
                .map(Map.Entry::getValue)
                .max(Comparator.naturalOrder())
                .orElse(State.OPEN)) {
            case OPEN, FULL -> "";
            case SUSPECT -> "a copy is on a suspect cartridge";
            case UNSEEN -> "a copy is on a cartridge that was not seen since the store was rebuilt";
            case LOST -> "a copy is on a lost cartridge";
        };
    }
}
