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

/** Keeps the notes of damaged copies true when cartridges change. The records of their files do not. */
final class TapeDamage {
    private TapeDamage() {}

    /** Notes the copy of a piece that cannot be read, unless it is read elsewhere or a later version has a note. */
    static void note(ArchiveStore store, TapePiece piece, DamagedObjectException why) throws IOException {
        Address origin = Objects.requireNonNullElse(piece.member().origin(), piece.address());
        List<TapePiece> pieces = TapeStores.data(store).pieces(origin);
        if (pieces.stream().noneMatch(other -> other.address().equals(piece.address()))) {
            return;
        }
        SourceFile file = piece.member().file();
        CopyLocation other = place(store.damage().get(file.inode()));
        if (other == null || other.name().version() <= file.dataVersion()) {
            CopyLocation place =
                    new TapeObject(pieces.stream().map(TapePiece::member).toList()).place(origin);
            store.damage()
                    .add(new DamageNotes.Note(
                            file.inode(), place.toString(), "/" + file.path() + ": " + why.getMessage()));
        }
    }

    private static @Nullable CopyLocation place(DamageNotes.@Nullable Note note) {
        String[] words = note == null ? new String[0] : note.place().split(" ", -1);
        ObjectName name = words.length == 2 ? ObjectName.parse(words[0]) : null;
        return name == null ? null : new CopyLocation(name, CopyLocation.Part.parse(words[1]));
    }

    /** Removes the notes of copies that are on sound cartridges now, and with a volume the marks of their files. */
    static void removeHealed(JobContext job) throws IOException {
        ArchiveStore store = job.store();
        Staging staging = job.staging();
        for (long ino : store.damage().inos()) {
            CopyLocation place = place(store.damage().get(ino));
            if (place == null || !isTrusted(store, place)) {
                continue;
            }
            if (staging == null) {
                store.damage().remove(ino);
            } else {
                DamagedCopies.clear(staging.volume(), store, ino);
            }
        }
    }

    private static boolean isTrusted(ArchiveStore store, CopyLocation place) throws IOException {
        try {
            store.requireTrusted(place);
            return true;
        } catch (ObjectException e) {
            return false;
        }
    }
}
