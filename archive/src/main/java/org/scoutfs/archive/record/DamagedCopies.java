package org.scoutfs.archive.record;

import java.io.IOException;
import org.scoutfs.archive.store.ArchiveStore;
import org.scoutfs.archive.store.DamageNotes;
import org.scoutfs.archive.store.DamagedObjectException;
import org.scoutfs.archive.volume.Volume;
import org.scoutfs.archive.volume.VolumeFile;
import org.scoutfs.error.FsException;

/** Keeps a store's {@link DamageNotes} true. */
public final class DamagedCopies {
    private DamagedCopies() {}

    /** Notes the copy that a record names, if the failure shows that it is damaged. A lent store is not written. */
    public static void note(Volume volume, ArchiveStore store, ArchiveRecord record, IOException failure) {
        if (failure instanceof DamagedObjectException && Ownership.isOwner(volume, store)) {
            long ino = record.object().ino();
            store.damage()
                    .add(new DamageNotes.Note(
                            ino, record.place().toString(), volume.name(ino) + ": " + failure.getMessage()));
        }
    }

    /** Removes the notes of files that are gone or have another copy now. */
    public static void removeObsolete(Volume volume, ArchiveStore store) throws FsException, IOException {
        for (long ino : store.damage().inos()) {
            DamageNotes.Note note =
                    ino == DamageNotes.CATALOG ? null : store.damage().get(ino);
            if (note != null && !isCurrent(volume, store, note)) {
                store.damage().remove(ino);
            }
        }
    }

    private static boolean isCurrent(Volume volume, ArchiveStore store, DamageNotes.Note note) throws FsException {
        try (VolumeFile file = volume.open(note.ino(), Volume.Access.READ)) {
            ArchiveRecord record = ArchiveRecord.of(note.ino(), file, store);
            return record != null
                    && file.state().size() > 0
                    && record.place().toString().equals(note.place());
        } catch (FsException e) {
            return !Volume.isGone(e);
        }
    }
}
