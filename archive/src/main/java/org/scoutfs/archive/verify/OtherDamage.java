package org.scoutfs.archive.verify;

import java.io.IOException;
import org.scoutfs.archive.store.DamageNotes;
import org.scoutfs.host.HostClock;

/**
 * Keeps the note about damage that no file's note can hold: a damaged copy that only earlier states need, or a copy
 * that differs from the first one of its version. The note has the time of the last such finding. Only a complete
 * verification that began after that time removes it, because any other may not have read the copy again. Not
 * thread-safe.
 */
final class OtherDamage {
    private final DamageNotes notes;
    private final HostClock clock;
    private final boolean mayWrite;
    private boolean found;

    /** @param mayWrite false for a store that belongs to another volume */
    OtherDamage(DamageNotes notes, HostClock clock, boolean mayWrite) {
        this.notes = notes;
        this.clock = clock;
        this.mayWrite = mayWrite;
    }

    /** Notes the first finding of this verification. The log has the others. */
    void note(String text) {
        if (mayWrite && !found) {
            notes.add(new DamageNotes.Note(
                    DamageNotes.OTHER_COPIES, Long.toString(clock.wallTime().seconds()), text));
        }
        found = true;
    }

    /** Removes the note if it was written before a Unix time, and this verification has found nothing. */
    void removeIfBefore(long seconds) throws IOException {
        DamageNotes.Note note = mayWrite && !found ? notes.get(DamageNotes.OTHER_COPIES) : null;
        if (note != null && (!note.place().matches("\\d{1,15}") || Long.parseLong(note.place()) < seconds)) {
            notes.remove(DamageNotes.OTHER_COPIES);
        }
    }
}
