package org.scoutfs.app.archive;

import java.io.IOException;
import java.util.SortedSet;
import org.scoutfs.archive.AgentTroubles;
import org.scoutfs.archive.store.ArchiveStore;
import org.scoutfs.archive.store.DamageNotes;
import org.scoutfs.common.output.NamedValues;

/** Shows the damage that verification has noted in a store. */
final class VerifyReport {
    private VerifyReport() {}

    /** Adds the number of a store's notes of damage, and the texts of the first ones. */
    static void addDamage(NamedValues values, ArchiveStore store, SortedSet<Long> inos) throws IOException {
        values.unsigned("damaged_files", inos.size());
        int named = 0;
        for (long ino : inos.stream().limit(AgentTroubles.MAX_NAMED).toList()) {
            DamageNotes.Note note = store.damage().get(ino);
            if (note != null) {
                values.text("damaged_file_" + ++named, note.text());
            }
        }
    }
}
