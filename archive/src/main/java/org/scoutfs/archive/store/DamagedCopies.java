package org.scoutfs.archive.store;

import java.io.IOException;
import java.util.HexFormat;
import java.util.List;
import java.util.Objects;
import org.jspecify.annotations.Nullable;
import org.scoutfs.archive.backend.DamagedObjectException;
import org.scoutfs.archive.volume.Volume;
import org.scoutfs.archive.volume.VolumeFile;
import org.scoutfs.archive.volume.VolumeIndexes;
import org.scoutfs.bulk.AttributeChange;
import org.scoutfs.bulk.FileFacts;
import org.scoutfs.error.FsException;
import org.scoutfs.format.Marks;

/**
 * Keeps track of damaged copies in two ways. The store has {@link DamageNotes}, which {@code status} shows. The file
 * has a mark, so that callers who cannot ask the store also stop counting the copy. When the file no longer uses the
 * copy, its note stays for the earlier states until a verification has checked them.
 */
public final class DamagedCopies {
    private static final String MARK = Marks.PLAIN + "damaged.";

    /** The place in a note that names no location. */
    public static final String NO_PLACE = "other";

    private DamagedCopies() {}

    private static String markName(long store) {
        return MARK + HexFormat.of().toHexDigits(store);
    }

    /**
     * Returns the value of the damage mark for a copy. A new copy has another location or time, so an old mark does not
     * match it.
     */
    private static String markValue(ArchiveRecord record) {
        return record.archivedSeconds() + " " + record.location();
    }

    /** Whether the copy that a record of this file refers to is marked as damaged. */
    public static boolean isMarked(FileFacts file, ArchiveRecord record) {
        String mark = file.attribute(markName(record.store()));
        return mark != null && mark.equals(markValue(record));
    }

    /** Whether any copy that a record of this file refers to is marked as damaged. */
    public static boolean isAnyMarked(FileFacts file) {
        return ArchiveRecord.copies(file).stream().anyMatch(copy -> isMarked(file, copy));
    }

    /** Whether the file has a mark of damage for a store, be it for its present copy or for a former one. */
    public static boolean hasMark(FileFacts file, ArchiveStore store) {
        return file.attribute(markName(store.id())) != null;
    }

    /**
     * Notes a record's copy as damaged, if the failure shows that it is. Does nothing for a store that is only lent to
     * the volume, or if the file has another copy by now, whose note must stay.
     */
    public static void note(Volume volume, ArchiveStore store, ArchiveRecord record, IOException failure) {
        if (failure instanceof DamagedObjectException
                && Ownership.isOwner(volume, store)
                && !isReplaced(volume, store, record)) {
            long ino = record.object().ino();
            store.damage()
                    .add(new DamageNotes.Note(
                            ino, record.location().toString(), volume.name(ino) + ": " + failure.getMessage()));
            mark(volume, store, ino, markValue(record));
        }
    }

    /** Whether a file is gone or has another copy by now, so that prune may have removed the one in a record. */
    public static boolean isReplaced(Volume volume, ArchiveStore store, ArchiveRecord record) {
        long ino = record.object().ino();
        try (VolumeFile file = volume.open(ino, Volume.Access.READ)) {
            ArchiveRecord present = ArchiveRecord.of(ino, file, store);
            return present != null && !markValue(present).equals(markValue(record));
        } catch (FsException e) {
            return Volume.isGone(e);
        }
    }

    /** Writes a note about another copy than a file's present one, unless that one has a note. */
    public static void noteOther(Volume volume, ArchiveStore store, DamageNotes.Note note) {
        try {
            DamageNotes.Note old = store.damage().get(note.ino());
            if (old == null || !stillApplies(volume, store, old)) {
                store.damage().add(note);
            }
        } catch (IOException e) {
            // The caller reports the damage anyway.
        }
    }

    /** Returns the note of an inode unless it is about the file's present copy; otherwise null. */
    public static DamageNotes.@Nullable Note otherNote(Volume volume, ArchiveStore store, long ino) throws IOException {
        DamageNotes.Note note = DamageNotes.isOfFile(ino) ? store.damage().get(ino) : null;
        return note == null || stillApplies(volume, store, note) ? null : note;
    }

    /** Removes the mark after a file's copy was found sound, but keeps the note for the earlier states. */
    public static void keepForStates(Volume volume, ArchiveStore store, long ino) throws IOException {
        DamageNotes.Note note = store.damage().get(ino);
        if (note != null && stillApplies(volume, store, note)) {
            store.damage().replace(new DamageNotes.Note(ino, NO_PLACE, note.text()));
        }
        mark(volume, store, ino, null);
    }

    /** Removes the note and the mark, after the copy was found sound or was replaced. */
    public static void clear(Volume volume, ArchiveStore store, long ino) throws IOException {
        mark(volume, store, ino, null);
        store.damage().remove(ino);
    }

    private static void mark(Volume volume, ArchiveStore store, long ino, @Nullable String value) {
        try {
            VolumeIndexes indexes = volume.indexes();
            String name = markName(store.id());
            // Skip an unchanged mark. Setting it changes the inode, so each failed read would cause a new state of the
            // catalog, which is then written to tape.
            if (indexes.facts(List.of(ino), false, (_, _) -> {}).stream()
                    .noneMatch(file -> Objects.equals(file.attribute(name), value))) {
                indexes.change(List.of(new AttributeChange(ino, name, value)), (_, _) -> {});
            }
        } catch (FsException e) {
            // The caller reports the damage, and the next call of removeObsolete sets the mark.
        }
    }

    /**
     * Sets any missing marks. In a store with drives, it also removes the notes of files that are gone or have another
     * copy now, because the state of the cartridge shows that damage.
     */
    public static void removeObsolete(Volume volume, ArchiveStore store) throws FsException, IOException {
        for (long ino : store.damage().inos()) {
            DamageNotes.Note note = otherNote(volume, store, ino);
            if (note != null && store.layout().needsDrives() && !note.place().equals(NO_PLACE)) {
                clear(volume, store, ino);
            }
        }
    }

    /** Returns whether a note is about the file's present copy, and if so makes sure that the file has its mark. */
    private static boolean stillApplies(Volume volume, ArchiveStore store, DamageNotes.Note note) {
        try (VolumeFile file = volume.open(note.ino(), Volume.Access.READ)) {
            ArchiveRecord record = ArchiveRecord.of(note.ino(), file, store);
            if (record == null
                    || file.state().size() == 0
                    || !record.location().toString().equals(note.place())) {
                return false;
            }
            if (!markValue(record).equals(file.record(markName(store.id())))) {
                mark(volume, store, note.ino(), markValue(record));
            }
            return true;
        } catch (FsException e) {
            return !Volume.isGone(e);
        }
    }
}
