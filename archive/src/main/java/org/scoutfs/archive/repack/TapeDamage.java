package org.scoutfs.archive.repack;

import java.io.IOException;
import org.scoutfs.archive.storage.ObjectException;
import org.scoutfs.archive.store.ArchiveStore;
import org.scoutfs.archive.store.DamageNotes;
import org.scoutfs.archive.store.ObjectName;
import org.scoutfs.archive.store.Place;

/** Keeps the notes of damaged copies true when cartridges change. The records of their files do not. */
final class TapeDamage {
    private TapeDamage() {}

    /** Removes the notes of copies that are on sound cartridges now. */
    static void removeHealed(ArchiveStore store) throws IOException {
        for (long ino : store.damage().inos()) {
            DamageNotes.Note note = store.damage().get(ino);
            String[] words = note == null ? new String[0] : note.place().split(" ", -1);
            ObjectName name = words.length == 2 ? ObjectName.parse(words[0]) : null;
            if (name != null && isTrusted(store, new Place(name, Place.Part.parse(words[1])))) {
                store.damage().remove(ino);
            }
        }
    }

    private static boolean isTrusted(ArchiveStore store, Place place) throws IOException {
        try {
            store.requireTrusted(place);
            return true;
        } catch (ObjectException e) {
            return false;
        }
    }
}
