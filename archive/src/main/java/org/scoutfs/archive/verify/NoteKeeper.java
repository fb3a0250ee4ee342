package org.scoutfs.archive.verify;

import java.io.IOException;
import java.util.HashSet;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import org.scoutfs.archive.catalog.InodeSet;
import org.scoutfs.archive.record.DamagedCopies;
import org.scoutfs.archive.record.Ownership;
import org.scoutfs.archive.store.ArchiveStore;
import org.scoutfs.archive.store.DamageNotes;
import org.scoutfs.archive.volume.Volume;

/**
 * Keeps the damage notes of one verification that are not about a file's present copy. Such a note outlasts the repair
 * or removal of its file, because earlier states may need the damaged copy. It is removed when a verification has
 * checked the other copies of that inode. Not thread-safe.
 */
final class NoteKeeper {
    /** A long repair has to leave room for the notes of the files that it cannot repair. */
    private static final int MAX_KEPT = DamageNotes.MAX_NOTES / 2;

    private static final String UNCHECKED =
            "many files had damage, and the copies that their earlier states need have not been verified since";

    private final Volume volume;
    private final ArchiveStore store;
    private final boolean mayWrite;

    /** The inodes for which this verification has found other damage than that of a present copy. */
    private final Set<Long> found = new HashSet<>();

    /** The inodes that had damage, and whose present copy this verification has found sound or has replaced. */
    private InodeSet sound = new InodeSet();

    /** Those of them whose note was kept. */
    private final Set<Long> kept = new TreeSet<>();

    /** Whether one note stands in for those of the further files. */
    private boolean standsIn;

    NoteKeeper(Volume volume, ArchiveStore store) {
        this.volume = volume;
        this.store = store;
        this.mayWrite = Ownership.isOwner(volume, store);
    }

    /** Notes damage, unless the inode's note is about its present copy: that is more urgent. */
    void add(DamageNotes.Note note) {
        if (mayWrite && found.size() < DamageNotes.MAX_NOTES && found.add(note.ino())) {
            DamagedCopies.noteOther(volume, store, note);
        }
    }

    /** Call this when the present copy of a file that may have a note was found sound, or was replaced. */
    void presentCopyIsSound(long ino) throws IOException {
        if (!mayWrite) {
            return;
        }
        boolean _ = sound.add(ino);
        if (kept.size() >= MAX_KEPT) {
            if (!standsIn && store.damage().get(DamageNotes.UNCHECKED) == null) {
                store.damage().replace(new DamageNotes.Note(DamageNotes.UNCHECKED, "store", UNCHECKED));
                standsIn = true;
            }
            DamagedCopies.clear(volume, store, ino);
        } else if (DamagedCopies.keepForStates(volume, store, ino)) {
            kept.add(ino);
        }
    }

    /** Returns the inodes that {@link #presentCopyIsSound} was called for since the last call. */
    InodeSet takeSound() {
        InodeSet taken = sound;
        sound = new InodeSet();
        return taken;
    }

    /**
     * Returns the notes that need a check of their inodes' other copies, by inode number: those of the files that were
     * verified since the last call, and those of the given inodes.
     */
    Map<Long, DamageNotes.Note> toCheck(Set<Long> more) throws IOException {
        Set<Long> inos = new TreeSet<>(kept);
        inos.addAll(more);
        kept.clear();
        Map<Long, DamageNotes.Note> notes = new TreeMap<>();
        for (long ino : inos) {
            DamageNotes.Note note = found.contains(ino) ? null : DamagedCopies.otherNote(volume, store, ino);
            if (note != null) {
                notes.put(ino, note);
            }
        }
        return notes;
    }

    /**
     * Removes the note that stands in for others, after a check that has left nothing out.
     *
     * @param ofAll whether the earlier copies of all files were checked, so that the note of a killed run ends too
     */
    void removeStandIn(boolean ofAll) {
        if (standsIn || ofAll && mayWrite) {
            store.damage().set(DamageNotes.UNCHECKED, "");
        }
        standsIn = false;
    }

    /** Removes a note after that check, unless this verification or another process has found damage meanwhile. */
    void remove(DamageNotes.Note note) throws IOException {
        if (found.size() < DamageNotes.MAX_NOTES
                && !found.contains(note.ino())
                && note.equals(store.damage().get(note.ino()))) {
            DamagedCopies.clear(volume, store, note.ino());
        }
    }
}
