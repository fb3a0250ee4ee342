package org.scoutfs.archive.tape;

import java.io.IOException;
import java.util.List;
import java.util.Objects;
import org.jspecify.annotations.Nullable;
import org.scoutfs.archive.backend.DamagedObjectException;
import org.scoutfs.archive.backend.ObjectException;
import org.scoutfs.archive.space.Staging;
import org.scoutfs.archive.store.ArchiveRecord;
import org.scoutfs.archive.store.ArchiveStore;
import org.scoutfs.archive.store.CopyLocation;
import org.scoutfs.archive.store.DamageNotes;
import org.scoutfs.archive.store.DamagedCopies;
import org.scoutfs.archive.store.ObjectName;
import org.scoutfs.archive.volume.Volume;
import org.scoutfs.tape.cartridge.Address;
import org.scoutfs.tape.cartridge.SourceFile;

/**
 * Keeps the store's notes about damaged copies up to date when cartridges change. The records of the files do not
 * change in that case.
 */
public final class TapeDamage {
    private TapeDamage() {}

    /**
     * Notes the copy that an unreadable piece belongs to as damaged, unless the piece is now read from another address,
     * or a later data version already has a note.
     */
    public static void note(ArchiveStore store, TapePiece piece, DamagedObjectException why) throws IOException {
        Address origin = piece.origin();
        List<TapePiece> pieces = TapeStores.data(store).pieces(origin);
        if (pieces.stream().noneMatch(other -> other.address().equals(piece.address()))) {
            return;
        }
        SourceFile file = piece.member().file();
        CopyLocation other = locationOf(store.damage().get(file.inode()));
        if (other == null || other.name().version() <= file.dataVersion()) {
            CopyLocation location = TapeObject.of(pieces).location(origin);
            store.damage()
                    .add(new DamageNotes.Note(
                            file.inode(), location.toString(), "/" + file.path() + ": " + why.getMessage()));
        }
    }

    /**
     * Notes a file's copy as damaged because no usable cartridge has it, and marks the file. The job must have a
     * volume.
     *
     * @return false if the store takes no more notes. The file then gets no mark, because {@link #removeRepaired} would
     *     not find it
     */
    public static boolean noteMissing(JobContext job, ArchiveRecord record) throws IOException {
        Volume volume = Objects.requireNonNull(job.staging()).volume();
        long ino = record.object().ino();
        String why = "its copy is on a cartridge that is lost or cannot be read";
        job.store()
                .damage()
                .add(new DamageNotes.Note(ino, record.location().toString(), volume.name(ino) + ": " + why));
        if (job.store().damage().get(ino) == null) {
            return false;
        }
        DamagedCopies.note(volume, job.store(), record, new DamagedObjectException(why));
        return true;
    }

    private static @Nullable CopyLocation locationOf(DamageNotes.@Nullable Note note) {
        String[] words = note == null ? new String[0] : note.place().split(" ", -1);
        ObjectName name = words.length == 2 ? ObjectName.parse(words[0]) : null;
        return name == null ? null : new CopyLocation(name, CopyLocation.Part.parse(words[1]));
    }

    /**
     * Removes the damage notes of copies that are now on sound cartridges, and the marks of their files. Without a
     * volume the notes stay, because only they lead to the marks.
     */
    public static void removeRepaired(JobContext job) throws IOException {
        ArchiveStore store = job.store();
        Staging staging = job.staging();
        for (long ino : store.damage().inos()) {
            CopyLocation location = locationOf(store.damage().get(ino));
            if (location == null || !isTrusted(store, location)) {
                continue;
            }
            if (staging == null) {
                job.line("some copies are sound again, but count as damaged until 'scoutfs archive verify --all' has"
                        + " seen them");
                return;
            }
            DamagedCopies.clear(staging.volume(), store, ino);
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
