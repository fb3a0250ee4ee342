package org.scoutfs.archive.tape.maintenance;

import java.io.IOException;
import java.util.List;
import java.util.Objects;
import org.jspecify.annotations.Nullable;
import org.scoutfs.archive.record.DamagedCopies;
import org.scoutfs.archive.stage.Staging;
import org.scoutfs.archive.storage.ObjectException;
import org.scoutfs.archive.store.ArchiveStore;
import org.scoutfs.archive.store.CopyLocation;
import org.scoutfs.archive.store.DamageNotes;
import org.scoutfs.archive.store.DamagedObjectException;
import org.scoutfs.archive.store.ObjectName;
import org.scoutfs.archive.tape.cartridges.TapePiece;
import org.scoutfs.archive.tape.jobs.JobContext;
import org.scoutfs.archive.tape.layout.TapeObject;
import org.scoutfs.archive.tape.layout.TapeStores;
import org.scoutfs.tape.cartridge.Address;
import org.scoutfs.tape.cartridge.SourceFile;

/**
 * Keeps the store's notes about damaged copies up to date when cartridges change. The records of the files do not
 * change in that case.
 */
final class TapeDamage {
    private TapeDamage() {}

    /**
     * Notes the copy that an unreadable piece belongs to as damaged, unless the piece is now read from another address,
     * or a later data version already has a note.
     */
    static void note(ArchiveStore store, TapePiece piece, DamagedObjectException why) throws IOException {
        Address origin = Objects.requireNonNullElse(piece.member().origin(), piece.address());
        List<TapePiece> pieces = TapeStores.data(store).pieces(origin);
        if (pieces.stream().noneMatch(other -> other.address().equals(piece.address()))) {
            return;
        }
        SourceFile file = piece.member().file();
        CopyLocation other = locationOf(store.damage().get(file.inode()));
        if (other == null || other.name().version() <= file.dataVersion()) {
            CopyLocation location =
                    new TapeObject(pieces.stream().map(TapePiece::member).toList()).location(origin);
            store.damage()
                    .add(new DamageNotes.Note(
                            file.inode(), location.toString(), "/" + file.path() + ": " + why.getMessage()));
        }
    }

    private static @Nullable CopyLocation locationOf(DamageNotes.@Nullable Note note) {
        String[] words = note == null ? new String[0] : note.place().split(" ", -1);
        ObjectName name = words.length == 2 ? ObjectName.parse(words[0]) : null;
        return name == null ? null : new CopyLocation(name, CopyLocation.Part.parse(words[1]));
    }

    /**
     * Removes the damage notes of copies that are now on sound cartridges. If a volume is mounted, also removes the
     * marks of their files.
     */
    static void removeRepaired(JobContext job) throws IOException {
        ArchiveStore store = job.store();
        Staging staging = job.staging();
        for (long ino : store.damage().inos()) {
            CopyLocation location = locationOf(store.damage().get(ino));
            if (location == null || !isTrusted(store, location)) {
                continue;
            }
            if (staging == null) {
                store.damage().remove(ino);
            } else {
                DamagedCopies.clear(staging.volume(), store, ino);
            }
        }
    }

    private static boolean isTrusted(ArchiveStore store, CopyLocation location) throws IOException {
        try {
            store.requireTrusted(location);
            return true;
        } catch (ObjectException e) {
            return false;
        }
    }
}
